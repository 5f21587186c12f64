"""Write the journal into the run's log while the run goes on. `recovery` makes the checkpoint from it.

The log is written ahead: a task is in it before it is sent. A task that is not in the log has therefore not run, and
one without a result is in doubt. If the log cannot keep that promise, it is withdrawn.

Each line holds an encrypted list of events, and `recovery` has a method for each kind. Whatever is costly, such as the
digests of variables and files, is added only by a run that stops in good order (see `stops`).
"""

import binascii
import os
import zlib
from collections.abc import Iterator
from contextlib import suppress
from functools import cached_property
from pathlib import Path
from typing import Any

from pyplay.base.dataclass import replace
from pyplay.base.source import inputs
from pyplay.base.user_key import Key, ensure_key
from pyplay.history.journal import JournalFile
from pyplay.language.playbook.action_table import traits_of
from pyplay.language.playbook.model import Task
from pyplay.resume import checkpoint_files, codec
from pyplay.resume.configuration import configuration_of
from pyplay.resume.fingerprints import Fingerprints, environment_digests, include_items, step_address
from pyplay.resume.journal import ProgressJournal, ProgressListener
from pyplay.resume.model import FORMAT, KEY_PURPOSE, Checkpoint, Step
from pyplay.resume.sent_task import SentTask
from pyplay.tasks.contract.events import Reporter
from pyplay.tasks.contract.interrupts import UNINTERRUPTED
from pyplay.tasks.contract.loop_progress import LoopProgress
from pyplay.tasks.contract.messages import TaskResult

_MAX_PLAIN_BYTES = 64 * 1024  # a longer line is compressed


class ProgressLog(ProgressListener, Reporter):
    """Follows `journal`. As a reporter, it learns when the scheduler is about to wait, and writes what has happened.

    Writing begins with the first task that contacts a host, since until then a new run is as good as a resumed one.
    A run that has `resumed` a checkpoint begins at once, because its log is now the only copy of that.
    Without `writes_ahead`, nothing is written unless the run stops.
    """

    def __init__(self, journal: ProgressJournal, resumed: Checkpoint | None, *, writes_ahead: bool) -> None:
        self._writes_ahead = writes_ahead
        self._journal, self._project = journal, journal.project
        self._fingerprints = Fingerprints(journal.context, journal.project.loader.plays)
        self._path: Path | None = None
        self._own_file: JournalFile | None = None
        self._is_needed, self._has_stopped, self._is_closed = resumed is not None, False, False
        self.error: Exception | None = None  # why the log is withdrawn
        self._events: list[list[Any]] = [["began", journal.began, resumed]]
        self._changed: dict[SentTask, str] = {}  # the entries to write, each with its host
        # what the log has so far
        self._numbers: dict[SentTask, int] = {}
        self._loops: dict[SentTask, LoopProgress] = {}
        self._tasks: set[int] = set()
        self._variables: set[str] = set()
        self._secret_count = self._line_count = 0

    def note(self, *event: Any) -> None:
        """Add an event for the next `flush`."""
        self._events.append([*event])

    def entry_changed(self, host: str, entry: SentTask) -> None:
        """Have the next `flush` write `entry` as it is then."""
        self._is_needed = self._is_needed or traits_of(entry.task.resolved_action).contacts_host
        self._changed[entry] = host

    def item_changed(self, host: str, entry: SentTask, position: int) -> None:
        """Have the next `flush` write one item. A loop that is not in the log yet is written whole."""
        if (loop := entry.loop) is not None and loop is self._loops.get(entry):
            self.note("item", self._numbers[entry], position, loop.finished.get(position), position in loop.in_doubt)
        self.entry_changed(host, entry)

    def caught_up(self) -> None:
        """Write the results that have come."""
        self.flush()

    def flush(self) -> None:
        """Write all that has changed as one line, so that a result is never in the log without its notifications."""
        if not (self._has_stopped or (self._writes_ahead and self._is_needed)):
            return
        with UNINTERRUPTED:
            if (self._events or self._changed) and not self._is_closed:
                try:
                    if not self._line_count:
                        self._write(self._head())
                    self._write([*self._events, *self._entries(), *self._surroundings()])
                except Exception as error:  # noqa: BLE001  # results may hold anything, and the run must go on
                    self.error = error
                    self.close()
            self._events, self._changed = [], {}

    def catch_up(self) -> None:
        """Write what has become of the tasks that were running when the run stopped."""
        self._has_stopped = True
        for host, entries in self._journal.entries.items():
            for entry in entries:
                if entry.outcome is None or entry is entries[-1] or entry not in self._numbers:
                    self.entry_changed(host, entry)
        self.flush()

    def note_step(self, entry: SentTask, step: Step) -> None:
        """Add the fingerprint of `entry`, as part of `step`."""
        self.note("step", self._numbers.get(entry), step)

    def _head(self) -> dict[str, Any]:
        """Return how the run was started."""
        return {
            "options": {**self._project.request.options(), "live": self._project.caller.live},
            "directory": str(Path.cwd()),
            "configuration": configuration_of(self._project.settings, inputs.variables_read),
        }

    def _entries(self) -> Iterator[list[Any]]:
        for entry, host in self._changed.items():
            if entry.task.id not in self._tasks:
                yield self._task(entry.task)
            if entry not in self._numbers:
                self._numbers[entry] = len(self._numbers)
                flags = [entry.is_guarded, entry.is_recovering, entry.is_failing]
                yield ["sent", str(host), entry.task.id, entry.batch, flags]
            if entry.is_failed_attempt:
                yield ["void", self._numbers[entry]]
            number = self._numbers[entry]
            has_ended = entry.outcome is not None or self._has_stopped
            if entry.loop is not self._loops.pop(entry, None) or (has_ended and entry.doubt):
                yield ["loop", number, entry.loop]
            if entry.loop is not None:
                self._loops[entry] = entry.loop
            if has_ended:
                yield ["ended", number, _outcome(entry), entry.has_failed, entry.doubt, entry.uncommitted or None]

    def _task(self, task: Task) -> list[Any]:
        self._tasks.add(task.id)
        names = step_address(task, self._project.loader.plays), task.label, task.resolved_action
        return ["task", task.id, *map(str, names), [*include_items(task)], self._fingerprints.definition(task)]

    def _surroundings(self) -> Iterator[list[Any]]:
        if secrets := self._project.secrets.since(self._secret_count):
            self._secret_count += len(secrets)
            yield ["secrets", self._journal.without_passwords(secrets)]
        if names := inputs.variables_read - self._variables:
            self._variables |= names
            yield ["environment", environment_digests(names)]

    @cached_property
    def _key(self) -> Key:
        return ensure_key(os.environ).derive(KEY_PURPOSE)

    @cached_property
    def _file(self) -> JournalFile:
        """The history's log, under a second name among the checkpoints. Failing that, a file of its own there."""
        self._path = Path(checkpoint_files.directory(), checkpoint_files.name_for(self._project.run_id, self._project))
        if (history := self._journal.history) is not None:
            with suppress(OSError):  # not every file system has hard links
                history.journal.link(self._path)
                return history.journal
        self._own_file = JournalFile(self._path)
        return self._own_file

    def _write(self, value: object) -> None:
        data = codec.dumps(value)
        if len(data) > _MAX_PLAIN_BYTES:
            data = zlib.compress(data, 1)
        # The line's number is authenticated too, so that a lost line is noticed.
        encrypted = self._key.encrypt(data, f"{self._project.run_id} {self._line_count}")
        self._line_count += 1
        self._file.add_progress(FORMAT, binascii.b2a_base64(encrypted, newline=False).decode())
        if self._file.error is not None:
            raise self._file.error

    def close(self, *, keep: bool = False) -> None:
        """Write no more. Unless `keep` is set, take the log from among the checkpoints."""
        self._is_closed = True
        path, self._path = self._path, None
        if path is not None and not keep:
            with suppress(OSError):
                path.unlink()
        if self._own_file is not None:
            self._own_file.close()


def _outcome(entry: SentTask) -> object:
    """Return the outcome of `entry` without what a replay does not read. Facts would otherwise be written twice."""
    outcome = entry.outcome
    if not isinstance(outcome, TaskResult):
        return outcome and [outcome[0], outcome[1], [*outcome[2]]]
    is_copy = bool(outcome.store) and not (outcome.register or outcome.failed or outcome.unreachable)
    return replace(outcome, result={} if is_copy else outcome.result, attachments=None, debugger=None)
