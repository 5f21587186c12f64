"""Find notifications that match no handler of the play, before anything runs."""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

from pyplay.diagnostics.model import Diagnostic, Severity
from pyplay.diagnostics.suggest import did_you_mean
from pyplay.playbook.model import Block, TaskKind
from pyplay.playbook.walk import tasks_of
from pyplay.run.checks.options import is_unknown
from pyplay.source.shapes import is_list
from pyplay.source.text import origin_of

if TYPE_CHECKING:
    from collections.abc import Iterator, Sequence

    from pyplay.playbook.model import Task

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
            for name in (handler.name, *_flatten(handler.listen)):
                self._all_names_known = self._all_names_known and not is_unknown(name)
                self._names.update(_notification_names(str(name), handler) if name is not None else ())

    def warnings_for(self, task: Task) -> Iterator[Diagnostic]:
        """Warn about each literal notification of the task that matches no handler."""
        if not self._all_names_known or not task.notify:
            return
        for name in _flatten(task.notify):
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


def _flatten(values: Any) -> Iterator[Any]:
    for value in values:
        if is_list(value):
            yield from _flatten(value)
        else:
            yield value


def _notification_names(name: str, handler: Task) -> tuple[str, ...]:
    """Return the names by which a task can notify `name`: as it is, and prefixed with the role's short or full name."""
    role = handler.role
    return (name,) if role is None else (name, f"{role.name} : {name}", f"{role.fqcn} : {name}")
