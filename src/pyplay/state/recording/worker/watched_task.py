"""For `--skip-unchanged` and prunes, attach to a task's result which variables it has read, also of other hosts."""

from collections.abc import Callable

from pyplay.base.dataclass import replace
from pyplay.language.templating.scope import Scope
from pyplay.language.variables.read_watch import host_of, watched
from pyplay.state.recording.worker.attachments import Attachments, VariableReads
lazy from pyplay.tasks.contract.messages import TaskResult
lazy from pyplay.tasks.run_mode import RunnableTask
lazy from pyplay.tasks.task_run import TaskRun


class WatchedTask:
    """Wraps the task that `create` returns for `run`, and notes each variable that its templates read."""

    def __init__(self, run: TaskRun, create: Callable[[TaskRun], RunnableTask]) -> None:
        self._host = run.host
        self._own_names: set[str] = set()
        self._other_hosts: set[str] = set()
        self._other_names: set[str] = set()
        run.base = watched(run.base, self._note_read)
        self._task = create(run)

    def _note_read(self, scope: Scope, name: str, _raw: object) -> None:
        if (owner := host_of(scope)) in ("", self._host):
            self._own_names.add(name)
        else:
            self._other_hosts.add(owner)
            self._other_names.add(name)

    def skipped(self) -> TaskResult | None:
        """Return the task's result if it can be told at once that `when` skips it."""
        result = self._task.skipped()
        return result and self._with_reads(result)

    async def run(self) -> TaskResult:
        """Run the task."""
        return self._with_reads(await self._task.run())

    def _with_reads(self, result: TaskResult) -> TaskResult:
        sets = self._own_names, self._other_hosts, self._other_names
        reads = VariableReads(*(frozenset(map(str.__str__, names)) for names in sets))
        return replace(result, attachments=(result.attachments or Attachments())._replace(variable_reads=reads))
