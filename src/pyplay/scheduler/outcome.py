"""Results created by the controller, for example when a task cannot be dispatched or an include fails."""

from pyplay.base.diagnostics.errors import AuthorError
from pyplay.tasks.contract.messages import TaskResult
from pyplay.tasks.contract.outcome import unreachable
from pyplay.tasks.contract.values import author_failure as error_result
lazy from pyplay.language.playbook.model import Task
lazy from pyplay.tasks.contract.executor import WorkerLost


def failure(task: Task, host: str, message: str, *, name: str = "") -> TaskResult:
    """Return a failed result with `message` for `task` on `host`."""
    result = {"changed": False, "failed": True, "msg": message}
    return TaskResult(host=host, task_id=task.id, result=result, failed=True, name=name or task.name or "")


def worker_failure(task: Task, host: str, lost: WorkerLost) -> TaskResult:
    """Return the result of `task` on a host whose worker is lost.

    Its command may still be running, so the host is unreachable, and no `rescue` or `always` runs beside that command.
    """
    result = unreachable(f"outcome unknown; {lost.reason}")
    return TaskResult(host=host, task_id=task.id, result=result, unreachable=True, name=task.name or "", in_doubt=True)


def author_failure(task: Task, host: str, error: AuthorError) -> TaskResult:
    """Return a failed result for `error`, a mistake in the playbook, in the form that a worker would produce."""
    result = error_result(error)
    return TaskResult(host=host, task_id=task.id, result=result, failed=True, name=task.name or "")


def skip(task: Task, host: str) -> TaskResult:
    """Return the result for `task` when its conditions skip it on `host`."""
    result = {"changed": False, "skipped": True, "skip_reason": "Conditional result was False"}
    return TaskResult(host=host, task_id=task.id, result=result, skipped=True, name=task.name or "")
