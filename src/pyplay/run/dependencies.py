"""Analyse the dependencies between the tasks of a command's plays.

Only runs that use the graph strategy, `depends_on`, `--target` or similar features import this module.
"""

from collections.abc import Iterator, Sequence

from pyplay.base.dataclass import replace
from pyplay.base.diagnostics.model import Diagnostic, Severity
from pyplay.language.inventory.patterns import HostNames
from pyplay.language.playbook.model import Play
from pyplay.run.variables import LazyVariables
from pyplay.scheduler.graph_run.analyses import PlayAnalyses
lazy from pyplay.run.project import Project
lazy from pyplay.scheduler.context import TemplarSource
lazy from pyplay.scheduler.graph_run.targets import Targets


def analyses_of(project: Project, plays: Sequence[Play], variables: TemplarSource | None = None) -> PlayAnalyses:
    """Return the object that analyses the task dependencies in `plays`."""
    variables = variables or LazyVariables(project, plays)
    return PlayAnalyses(plays, variables, project.inventory, project.options, project.settings.strategy)


def dependency_problems(project: Project, plays: Sequence[Play], variables: TemplarSource) -> Iterator[Diagnostic]:
    """Yield errors for unknown names in `depends_on` and for cycles, and a warning if `--parallelism` has no effect."""
    analyses = analyses_of(project, plays, variables)
    yield from analyses.check_dependencies()
    if project.options.parallelism and not any(map(analyses.uses_graph, plays)):
        message = "--parallelism has no effect: no play has 'strategy: graph'"
        yield Diagnostic(
            "no-effect",
            message,
            help="use --forks to limit the number of hosts at a time",
            severity=Severity.WARNING,
        )


def targets_of(project: Project, hosts: Sequence[str] = ()) -> Targets:
    """Return what selects some of the project's tasks, with those that they need. Raises AuthorError.

    If `hosts` are given, only their variables decide what an include loads.
    """
    # Use a separate loader, because loading an include modifies the play that contains it.
    loader = project.new_loader()
    plays = [play for _, playbook_plays in project.load_plays(loader) for play in playbook_plays]
    analyses = analyses_of(project, plays)
    if hosts:
        analyses = replace(analyses, options=replace(project.options, limit=HostNames(",".join(hosts))))
    return Targets(analyses, loader)
