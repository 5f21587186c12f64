"""Build and print the output of `pyplay graph`.

The analysis of the plays' task dependencies yields the graphs, which are converted to a JSON *document*.
Every output format is rendered from that document.
"""

from collections.abc import Mapping
from pathlib import Path
from typing import Any

from pyplay.base.diagnostics.errors import OptionsError
from pyplay.base.diagnostics.suggest import did_you_mean
from pyplay.cli import options as o
from pyplay.report.shown import printable
from pyplay.run.console import Console
from pyplay.run.dependencies import analyses_of
from pyplay.run.opening import open_quietly
from pyplay.run.project import Project
from pyplay.scheduler.graph.document import document_of
from pyplay.scheduler.graph.formats import format_document
from pyplay.state.plan.model.steps import Plan
from pyplay.state.plan.render.pictures import pictures
lazy from pyplay.commands import plan_and_apply

_OPTIONS_FIXED_BY_PLAN = (
    "inventory",
    "limit",
    "flush_cache",
    "tags",
    "skip_tags",
    "extra_vars",
    "module_path",
    "playbooks",
)


def show_graphs(params: Mapping[str, Any]) -> int:
    """Write the graphs that `params` ask for, and return the exit code. Raises AuthorError."""
    if not params["plan"]:
        return _print_graphs(*open_quietly(o.request(params), o.caller(params)), params, None)
    proposal = plan_and_apply.restore(params["plan"])
    for name in _OPTIONS_FIXED_BY_PLAN:
        if params[name] and params[name] != proposal.options.get(name):
            option_name = "the playbook" if name == "playbooks" else "--" + name.replace("_", "-")
            raise OptionsError.of(
                "plan-option",
                f"{option_name} does not match the plan",
                help="omit this option; the plan already has its value",
            )
    no_login = dict.fromkeys(("ask_pass", "ask_become_pass", "connection_password_file", "become_password_file"))
    overrides = {name: value for name, value in params.items() if value}
    request = o.request({**proposal.options, **no_login, "verbose": 0, **overrides})
    with plan_and_apply.reopened(proposal, lambda: open_quietly(request, o.caller(params))) as (project, console):
        return _print_graphs(project, console, params, proposal.plan)


def _print_graphs(project: Project, console: Console, params: Mapping[str, Any], plan: Plan | None) -> int:
    only_host, audits = params["host"], params["audit"]
    with console.reporting():
        analyses = analyses_of(project, [play for _, plays in project.load_plays() for play in plays])
        project.check_limit()
        hosts = {host for play in analyses.plays for host in analyses.hosts(play)}.union(plan.hosts if plan else ())
        if only_host and only_host not in hosts:
            hint = did_you_mean(only_host, hosts) or "specify its inventory with -i"
            raise OptionsError.of("unknown-host", f"no play includes the host '{only_host}'", help=hint)
        graphs = pictures(analyses, plan, only_host, auditing=project.loader if audits else None)
        document = document_of(
            graphs,
            lambda text: printable(project.secrets.mask(text)),
            str(Path.cwd()),
            reduced=not params["all_edges"],
        )
        console.verbatim_output.out(format_document(document, params["format"]))
    return 2 if params["exit_code"] and any(picture.findings for picture in graphs) else 0
