"""Warn when a plain run changes a stack that the ledger knows. The ledger will take those changes for drift."""

from __future__ import annotations

from contextlib import closing, contextmanager
from typing import TYPE_CHECKING

from pyplay.base.diagnostics.errors import AuthorError
from pyplay.base.diagnostics.model import Diagnostic, Severity
from pyplay.language.playbook.action_table import traits_of
from pyplay.recording.controller.used_secrets import noting_secrets
from pyplay.run.timeouts import without_hanging
from pyplay.scheduler.forwarding import ForwardingObserver

if TYPE_CHECKING:
    from collections.abc import Generator

    from pyplay.language.playbook.model import Task
    from pyplay.run.project import Project
    from pyplay.scheduler.context import Observer
    from pyplay.scheduler.iterator import PlayIterator
    from pyplay.tasks.contract.messages import TaskResult


class _ChangeWatch(ForwardingObserver):
    """An observer that forwards to `observer`, and notes whether a task has changed a resource."""

    def __init__(self, observer: Observer) -> None:
        super().__init__(observer)
        self.has_changed = False

    def result_received(self, iterator: PlayIterator, task: Task, result: TaskResult) -> None:
        if result.changed and not result.check_mode and traits_of(task.resolved_action).may_manage:
            self.has_changed = True
        self._observer.result_received(iterator, task, result)


@contextmanager
def warning_of_unrecorded(project: Project, observer: Observer) -> Generator[Observer]:
    """Yield the observer to use in place of `observer`, and warn after the block if there is reason to."""
    watch = _ChangeWatch(observer)
    with noting_secrets(project, None, watch) as noting:
        yield noting
    if watch.has_changed and (stack := _known_stack(project)):
        message = f"this run changed resources of the stack {stack}, but was not recorded in the ledger"
        hint = (
            "until the next `pyplay apply`, the changes count as drift, and prune and destroy skip those resources; "
            "to record regular runs too, set `ledger = always` under [pyplay]"
        )
        project.warn(Diagnostic("unrecorded-run", message, help=hint, severity=Severity.WARNING))


def _known_stack(project: Project) -> str:
    """Return the run's stack if the ledger can be read and has resources of it, and otherwise ""."""
    from pyplay.ledger.projects import has_resources  # noqa: PLC0415  # only a run that changes something reads it
    from pyplay.recording.controller.opening import open_ledger, stack_of  # noqa: PLC0415

    def find() -> str:
        with closing(open_ledger(project)) as ledger:
            return stack if has_resources(ledger, stack := stack_of(project)) else ""

    try:
        return without_hanging(project, project.settings.ledger_url, find)
    except AuthorError:
        return ""
