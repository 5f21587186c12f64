"""Tell the user and the history how the handlers of removals have ended."""

from pyplay.base.shortening import shorten
from pyplay.language.playbook.model import Task
from pyplay.run.project import Project
from pyplay.scheduler.context import Observer
from pyplay.scheduler.iterator import PlayIterator
from pyplay.state.removal.execute.undo_by_module import MAX_REASON_LENGTH
from pyplay.tasks.contract.messages import TaskResult
lazy from pyplay.state.removal.execute.remover import Remover


class HandlerReport(Observer):
    """Reports the handlers' results. The removals of a prune `follows_apply`."""

    def __init__(self, remover: Remover, *, follows_apply: bool) -> None:
        self._remover = remover
        self._follows_apply = follows_apply
        self._history = remover.console.history() if remover.console.history else None
        self._is_giving_up = False

    def give_up_next(self) -> None:
        """Treat the next result as that of a handler which has failed for lack of something that was removed."""
        self._is_giving_up = True

    def result_received(self, iterator: PlayIterator, task: Task, result: TaskResult) -> None:
        """Report the result of a handler. A failure that is neither ignored nor rescued fails its host's status."""
        name = task.titled(result.name or task.action)
        is_handler = iterator.state(result.host).in_handlers
        is_given_up = self._is_giving_up
        self._is_giving_up = False
        # The plays may also run tasks that set variables. Those are reported only if they fail.
        if not is_handler and (result.ignored or not (result.failed or result.unreachable)):
            return
        if result.failed or result.unreachable:
            kind = "handler" if is_handler else "task"
            failure = f"The {kind} {name} failed on {result.host}{describe_failure(self._remover.project, result)}"
            self._remover.reporter.print_line(failure)
            # A handler is given up if it needs something that was removed. That fails a prune, but not an undo.
            if is_given_up:
                fails_host = self._follows_apply
            else:
                is_rescued = iterator.state(result.host).guarded
                fails_host = not (result.ignored or is_rescued)
            if fails_host and self._history is not None:
                self._history.reverted(result.host, name, task.action, (), failure)
        elif result.skipped and "false_condition" in result.result:
            self._remover.reporter.print_line(f"Skipped the handler {name} on {result.host}, because of its `when`.")
        elif not result.includes:
            verb = "Skipped" if result.skipped else "Ran"
            self._remover.reporter.print_line(f"{verb} the handler {name} on {result.host}.")


def describe_failure(project: Project, result: TaskResult) -> str:
    """Return the end of a sentence about a failed `result`: a colon and its reason, unless that is hidden."""
    reason = " ".join(str(result.result[key]) for key in ("msg", "stderr") if result.result.get(key))
    return "" if result.private else f": {shorten(project.secrets.mask(reason), MAX_REASON_LENGTH)}"
