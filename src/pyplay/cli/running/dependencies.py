"""Task dependencies of a command's plays. Plain runs do not load this."""

from __future__ import annotations

from typing import TYPE_CHECKING

from pyplay.cli.running.variables import LateVariables
from pyplay.diagnostics.model import Diagnostic, Severity
from pyplay.engine.graph.survey import PlaySurvey

if TYPE_CHECKING:
    from collections.abc import Callable, Iterator, Sequence

    from pyplay.cli.running.session import Session
    from pyplay.engine.context import Variables
    from pyplay.playbook.model import Play, Task


def survey_of(session: Session, plays: Sequence[Play], variables: Variables | None = None) -> PlaySurvey:
    """Return the survey of `plays`."""
    variables = variables or LateVariables(session, plays)
    return PlaySurvey(plays, variables, session.inventory, session.options, session.settings.strategy)


def dependency_faults(session: Session, plays: Sequence[Play], variables: Variables) -> Iterator[Diagnostic]:
    """Yield unknown names in `depends_on`, cycles, and a warning if `--parallelism` bounds nothing."""
    survey = survey_of(session, plays, variables)
    yield from survey.check_dependencies()
    if session.options.parallelism and not any(map(survey.uses_graph, plays)):
        message = "--parallelism has no effect: no play has 'strategy: graph'"
        yield Diagnostic(
            "no-effect", message, help="use --forks to limit the number of hosts at a time", severity=Severity.WARNING
        )


def target_selector(session: Session) -> Callable[[Task], bool]:
    """Return a predicate for whether `--target` selects a task. Raises AuthorError."""
    from pyplay.engine.graph.targets import Targets  # noqa: PLC0415  # only with --target

    loader = session.new_loader()  # opening an include changes its play
    plays = [play for _, each in session.load_plays(loader) for play in each]
    return Targets(survey_of(session, plays), loader).selector(session.options.targets, session.warn)
