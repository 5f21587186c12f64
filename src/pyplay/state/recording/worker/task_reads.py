"""In a worker, log what each task reads while it decides which resources to manage, and attach that to its result.

A prune needs this to tell why a resource is no longer declared. Only some reads can be the reason:

    - copy:
        dest: "/etc/{{ site }}.conf"    # names the resource
        content: "{{ text }}"           # only fills it, and is ignored
      when: enabled                     # decides, if it is false

`base.source.read_log` collects the reads of each keyword and option, and this module sorts them into a `TaskReads`.
"""

import zlib
from collections import defaultdict
from collections.abc import Callable, Iterator
from typing import Any

from pyplay.base.dataclass import replace
from pyplay.base.source import read_log
from pyplay.base.source.read_log import LOG, Part, Read, ReadLog
from pyplay.base.source.shapes import is_list
from pyplay.language.playbook.action_table import traits_of
from pyplay.language.playbook.model import Task
from pyplay.language.templating.read_hook import Call
from pyplay.state.recording.worker.attachments import NO_READS, Attachments, TaskReads
from pyplay.tasks.context import TaskContext
from pyplay.tasks.contract.messages import Round, TaskResult
from pyplay.tasks.includes import INCLUDES
from pyplay.tasks.run_mode import RunMode, RunnableTask
from pyplay.tasks.task_run import NO_GATE, TaskGate

_NAMING_OPTIONS = frozenset({
    "_raw_params", "_variable_params", "attr", "chain", "db", "dest", "destfile", "entity", "exact_count", "exclude",
    "groups", "include", "key", "line", "marker", "name", "names", "option", "package", "path", "pkg", "port", "regex",
    "regexp", "repo", "rule", "search_string", "section", "service", "source", "state", "unit", "user",
})  # fmt: skip
"""The options that say which resources a task manages."""
_CONTENT_OPTIONS = frozenset({"comment", "content", "group", "mode", "owner", "password", "shell", "validate"})
"""The options that only say what a resource holds. An option in neither set may do either."""
_RESULT_CONDITIONS = ("changed_when", "failed_when", "until")


class ReadLoggingMode(RunMode):
    """Runs tasks as `mode` does, and logs their reads."""

    def __init__(self, mode: RunMode) -> None:
        self._mode = mode
        self.early_answers = mode.early_answers

    def read(self, call: Call, compute: Callable[[], Any]) -> Any:
        """Pass `call` on to the inner mode."""
        return self._mode.read(call, compute)

    def begin(self, work: Round) -> None:
        """Pass `work` on to the inner mode."""
        self._mode.begin(work)

    def task_run(self, context: TaskContext, task: Task, host: str, gate: TaskGate = NO_GATE) -> RunnableTask:
        """Return the inner mode's run, with a log of its own."""
        return _LoggedTask(self._mode.task_run(context, task, host, gate), task)


class _LoggedTask(ReadLog):
    """One task on one host. It is the current `LOG` while the task runs, and so is told of each read.

    Reads are filed under what was being evaluated, a `read_log.Part` such as `("option", "dest")` or `("loop",)`.
    """

    def __init__(self, run: RunnableTask, task: Task) -> None:
        super().__init__()
        self._run = run
        self._task = task
        self._false_conditions = set[Part]()
        self._lists = set[Part]()  # the options whose value is a list

    def skipped(self) -> TaskResult | None:
        token = LOG.set(self)
        try:
            result = self._run.skipped()
        finally:
            LOG.reset(token)
        return None if result is None else self._with_reads(result)

    async def run(self) -> TaskResult:
        outer = LOG.get()
        LOG.set(self)
        try:
            return self._with_reads(await self._run.run())
        finally:
            if LOG.get() is self:  # a coroutine that is dropped may be closed in the context of another task
                LOG.set(outer)

    def evaluate[T](self, part: Part, function: Callable[..., T], *args: Any) -> T:
        value = super().evaluate(part, function, *args)
        self._note_value(part, value)
        return value

    def _note_value(self, part: Part, value: Any) -> None:
        """Note the values that can exclude a resource: a false condition, and a list such as `name: [git, jq]`."""
        if part[0] == "when" and not value.holds:
            self._false_conditions.add(part)
        elif part[0] == "option" and is_list(value):
            self._lists.add(part)

    def _with_reads(self, result: TaskResult) -> TaskResult:
        reads = self._summary(result)
        if reads == NO_READS:
            return result
        return replace(result, attachments=(result.attachments or Attachments())._replace(reads=reads))

    def _summary(self, result: TaskResult) -> TaskReads:
        """Sort the logged reads into the fields of `TaskReads`.

        `deciding` gets the reads that may be why a resource is omitted, and `guards` those that a false condition made.
        `options` gets the reads of the options that may or may not name a resource. `conditions` gets the reads of
        every `when`, whether it is true or false.
        """
        by_field = defaultdict[str, set[Read]](set)
        by_field["deciding"].update(self._loaded_files(result))
        conditions = set[tuple[str, Read]]()
        # If one condition skips the whole task, it does not matter what the others, or the loop, have read.
        is_skipped_whole = result.skipped and "false_condition" in result.result
        for part, logged in self.parts.items():
            keyword = part[0]
            if not logged or keyword in _RESULT_CONDITIONS:
                continue
            reads = logged - {read_log.LOOP_ITEM}  # only `guards` records that the loop variable was read
            if keyword == "when":
                reads = set(map(_as_in_condition, reads))
                conditions.update((_digest(part), read) for read in reads)
            if part in self._false_conditions:
                by_field["deciding"] |= reads
                by_field["guards"] |= reads | (logged & {read_log.LOOP_ITEM})
            elif not is_skipped_whole:
                by_field[self._field_of(part)] |= reads
        return TaskReads(
            deciding=frozenset(by_field["deciding"] | by_field["item_names"]),
            item_names=frozenset(by_field["item_names"] - by_field["deciding"]),
            guards=frozenset(by_field["guards"]),
            options=frozenset(by_field["options"]),
            conditions=frozenset(conditions),
            false_conditions=frozenset(map(_digest, self._false_conditions)),
            loop=frozenset(self.parts.get(("loop",), ())),
        )

    def _field_of(self, part: Part) -> str:
        """Return the field of `TaskReads` for `part`, which is not a false condition, or "" if it decides nothing."""
        traits = traits_of(self._task.resolved_action)
        if traits.layer in ("set_facts", "include_vars") or traits.changes_inventory:
            # Its reads decide for the later tasks that use its variables or groups.
            return "deciding"
        keyword = part[0]
        if keyword == "when":
            return ""  # a condition that holds excludes nothing
        if keyword != "option" or part in self._lists or self._task.kind in INCLUDES:
            return "deciding"  # a loop, a list or an included file says how many resources there are
        _, option = part
        # The name of an archive or patch goes into its identity.
        if option in _NAMING_OPTIONS or (option == "src" and traits.name in ("unarchive", "patch", "synchronize")):
            return "deciding" if self._task.loop is None else "item_names"
        return "" if option in _CONTENT_OPTIONS else "options"

    def _loaded_files(self, result: TaskResult) -> Iterator[Read]:
        """Yield the files that `include_vars` has found in a directory. It does not fail if one of them is gone."""
        if traits_of(self._task.resolved_action).layer != "include_vars" or "dir" not in self._task.args:
            return
        directory = str.__str__(str(self._task.args["dir"]))
        for item_result in result.result.get("results", [result.result]):
            paths = item_result.get("ansible_included_var_files")
            if is_list(paths):
                yield from (Read(read_log.DIRECTORY, directory, path) for path in paths)
                yield Read(read_log.DIRECTORY, directory)  # so that an empty directory is logged, too


def _as_in_condition(read: Read) -> Read:
    """Return `read` as a condition logs it: a read of a file counts as `STATE`, which is not configuration.

    A condition such as `when: marker is not exists` usually tests whether the work is already done.
    """
    if read.kind in (read_log.FILE, read_log.FILES):
        return Read(read_log.STATE, "its condition checks files, and so may depend on the host's state")
    return read


def _digest(condition: Part) -> str:
    """Return a short name for the text of `condition`, which is the same in every run."""
    _, text = condition
    checksum = zlib.crc32(ascii(str.__str__(text)).encode())
    return f"{checksum:08x}"
