"""The text of --list-hosts, --list-tasks, --list-tags and --syntax-check."""

from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from pyplay.cli import options as o
from pyplay.commands.loading import load
from pyplay.run.opening import open_project
from pyplay.run.project import Project
from pyplay.run.variables import LazyVariables
from pyplay.scheduler.listing import as_text, check_plays, list_plays
lazy from pyplay.run.checks import static
lazy from pyplay.scheduler.run import LoadedPlaybook


def print_listing(params: Mapping[str, Any]) -> int:
    """Write the listing that `params` ask for. Raises AuthorError."""
    project, console = open_project(o.request(params), o.caller(params))
    with console.reporting():
        playbooks = load(project, run=False)
        if project.request.flush_cache:
            project.open_fact_cache()
        console.write("".join(_lines(project, params, playbooks)))
    return 0


def _lines(project: Project, params: Mapping[str, Any], plays: Sequence[LoadedPlaybook]) -> Iterator[str]:
    sections = {"hosts": params["list_hosts"], "tasks": params["list_tasks"], "tags": params["list_tags"]}
    all_plays = [play for _, playbook_plays in plays for play in playbook_plays]
    variables = LazyVariables(project, all_plays)
    if params["syntax_check"]:
        static.check_syntax(project, all_plays, variables)
    else:
        check_plays(all_plays, variables)
    for playbook, playbook_plays in plays:
        yield f"\nplaybook: {playbook}\n"
        if any(sections.values()):
            warn = project.warn if params["list_hosts"] else None
            for listed in list_plays(playbook_plays, project.inventory, variables, project.options, warn):
                addresses = project.options.verbosity > 0 and not project.caller.core_form
                yield "\n" + as_text(listed, **sections, addresses=addresses)
