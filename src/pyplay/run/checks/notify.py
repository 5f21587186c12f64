"""Find notifications that match no handler of the play, before anything runs."""

from __future__ import annotations

from typing import TYPE_CHECKING

from pyplay.base.diagnostics.model import Diagnostic, Severity
from pyplay.base.diagnostics.suggest import did_you_mean
from pyplay.base.source.text import origin_of
from pyplay.language.playbook.model import Block, TaskKind
from pyplay.language.playbook.walk import tasks_of
from pyplay.run.checks.options import is_unknown
from pyplay.scheduler.handlers import qualified_names
from pyplay.scheduler.render import flattened

if TYPE_CHECKING:
    from collections.abc import Iterator, Sequence

    from pyplay.language.playbook.model import Task

_DYNAMIC_INCLUDES = (TaskKind.INCLUDE_TASKS, TaskKind.INCLUDE_ROLE)


class NotifyCheck:
    """Checks the `notify` keywords of one play against the names and `listen` topics of its handlers.

    Nothing is reported if the play has a dynamic include or a templated handler name, because the names are then not
    all known yet.
    """

    def __init__(self, blocks: Sequence[Block], handlers: Sequence[Block]) -> None:
        self._names: set[str] = set()
        self._all_names_known = not any(task.kind in _DYNAMIC_INCLUDES for task in tasks_of((*blocks, *handlers)))
        for handler in tasks_of(handlers):
            for name in (handler.name, *flattened(handler.listen)):
                self._all_names_known = self._all_names_known and not is_unknown(name)
                self._names.update(qualified_names(str(name), handler) if name is not None else ())

    def warnings_for(self, task: Task) -> Iterator[Diagnostic]:
        """Warn about each literal notification of the task that matches no handler."""
        if not self._all_names_known or not task.notify:
            return
        for name in flattened(task.notify):
            if isinstance(name, str) and not is_unknown(name) and str(name) not in self._names:
                handler_names = sorted(self._names)
                yield Diagnostic(
                    "unknown-handler",
                    f"requested handler '{name}' was not found: no handler has that name or listens to it",
                    origin_of(name) or task.origin,
                    length=len(name) if origin_of(name) else 0,
                    help=did_you_mean(name, handler_names)
                    or (
                        f"handlers here: {', '.join(handler_names[:20])}"
                        if handler_names
                        else "the play has no handlers"
                    ),
                    severity=Severity.WARNING,
                    key="notify",
                )
