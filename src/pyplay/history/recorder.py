"""The reporter that writes a run into its log.

Tasks and results are numbered in the order of their arrival, and other entries refer to them by those numbers. Every
name is masked and escaped here, so readers can print it as it is. Failure output and diffs are encrypted.
"""

from __future__ import annotations

import json
import re
from collections.abc import Callable, Collection, Iterable, Mapping, Sequence
from functools import cached_property
from time import time

from pyplay.base.dataclass import dataclass
from pyplay.base.source.shapes import ResultView
from pyplay.history.attempts import BEGUN, FINISHED, INTENDED, WITHDRAWN, Attempts
from pyplay.history.findings import HANDLER, Finding
from pyplay.history.journal import VERSION, JournalFile, journal_path
from pyplay.language.playbook.action_table import traits_of
from pyplay.report.diffs import diff_text
from pyplay.report.failures import failure_reason
from pyplay.report.lines import item_label
from pyplay.report.places import line_of
from pyplay.report.shown import clean, one_line, printable
from pyplay.tasks.contract.events import (
    HostEnd,
    ItemEnd,
    MetaAction,
    PlayEnd,
    PlayStart,
    Reporter,
    RunEnd,
    RunStart,
    TaskStart,
)
lazy from pyplay.history.outputs import Outputs
lazy from pyplay.history.rows import Playbook
lazy from pyplay.tasks.contract.messages import ItemResult, TaskResult

_MAX_NAME = 1000
_MAX_OUTPUT = 64 * 1024
"""The characters that are kept of one result's failure output, and of its diff."""
_EXPLAINING_KEYS = ("rc", "stdout", "stderr", "module_stdout", "module_stderr")
_CREDENTIALS = re.compile(r"(?<=://)[^/@\s]+@")


@dataclass(frozen=True, slots=True, kw_only=True)
class RunHead:
    """What is known about a run when it begins.

    Attributes:
        identities: For each of the `playbooks`, its `origin.playbook_identity`.
        is_whole: Whether no option leaves out tasks.
        job: The URL of the CI job.
        own_name: In a `pull`, the name under which others know this machine.
        destination: Identifies the shared history that is to get the run.
        address_of: Returns the `HostIdentity` of a host, as text.
    """

    id: str
    kind: str
    command: str
    playbooks: Sequence[str]
    directory: str
    user: str
    revision: str
    check_mode: bool
    is_plan: bool
    began: float
    identities: Sequence[tuple[str, str]] = ()
    is_whole: bool = True
    job: str = ""
    own_name: str = ""
    destination: str = ""
    address_of: Callable[[str], str] | None = None


@dataclass(frozen=True, slots=True, kw_only=True)
class OutputRetention:
    """Which output of a run is kept: its `failures` and `diffs`, up to `max_bytes` for all of them."""

    failures: bool
    diffs: bool
    max_bytes: int
    diff_context: int = 3


class Course:
    """What the recorder needs to know of a run's plays. This one serves a run that has none."""

    def intended_hosts(self) -> Mapping[str, Iterable[str]]:
        """Return by playbook the hosts that the run is to change."""
        return {}

    def playbook_of(self, play: int) -> str | None:
        """Return the playbook of the play with this id."""
        del play

    def without_later_play(self, playbook: str, play: int, hosts: Iterable[str]) -> Iterable[str]:
        """Return those of `hosts` that are through `playbook` after this play."""
        del playbook, play, hosts
        return ()

    def announce(self) -> None:
        """Called when the log has the intended hosts, and before any is changed."""


class HistoryRecorder(Reporter):
    """Records one run below the state directory `state`. Call `end` or `discard` when the command is done.

    `describe` is called when the run begins. `mask` removes secrets from a text, as it does for the terminal.
    """

    def __init__(
        self,
        state: str,
        describe: Callable[[], RunHead],
        retention: OutputRetention,
        mask: Callable[[str], str],
        course: Course | None = None,
    ) -> None:
        self._course = course or Course()
        self.attempts = Attempts(self._log_attempt)
        self.begun_plays: set[int] = set()
        self.is_withdrawn = False
        self._state, self._describe, self._retention, self._mask = state, describe, retention, mask
        self._started: _StartedRun | None = None
        self._play = ""
        self._tasks: dict[tuple[int, int], int] = {}  # by the ids of the play and the task
        self._tasks_by_name: dict[str, int] = {}
        self._task_count = self._result_count = 0
        self._out_of_reach: set[str] = set()  # under `ignore_unreachable`, and they have not answered since
        self._free_since: dict[str, float] = {}  # when each host's last task ended
        self._texts: dict[tuple[str, int], dict[str, str]] = {}  # the output so far, by host and task
        self._room = retention.max_bytes  # what is left for further output
        self._playbook: str | None = None
        self._batch: tuple[str, int, list[str]] | None = None  # the playbook, the play and its running hosts
        self._addresses: dict[str, str] = {}  # those that are in the log, by host

    @property
    def _run(self) -> _StartedRun:
        if self._started is None:
            head = self._describe()
            self._started = _StartedRun(head, JournalFile(journal_path(self._state, head.id)))
            self._add_head(head)
        return self._started

    @property
    def journal(self) -> JournalFile:
        """The run's log."""
        return self._run.journal

    @property
    def head(self) -> RunHead:
        """What was known when the run began."""
        return self._run.head

    def _add_head(self, head: RunHead) -> None:
        playbooks = json.dumps([self._name(path) for path in head.playbooks])
        command, directory, user = map(self._name, (head.command, head.directory, head.user))
        row = head.id, head.kind, command, playbooks, directory, user, head.revision
        self.journal.add("run", *row, head.check_mode or head.is_plan, head.began)
        self.journal.add("version", VERSION)
        self.journal.add("scope", head.is_whole, self._name(head.job), self._name(head.own_name))
        for path, identity in zip(head.playbooks, head.identities, strict=False):
            self.journal.add("playbooks", *map(self._name, (path, *identity)))
        if head.destination:
            self.journal.add("share", head.destination)

    def run_started(self, event: RunStart) -> None:
        """Create the journal, and make the run's hosts known."""
        del event
        self.intend()
        self.journal.flush()
        self._course.announce()

    def intend(self) -> None:
        """Record the hosts that the run is meant for, unless it has done so."""
        if not self.attempts.stages:
            for playbook, hosts in self._course.intended_hosts().items():
                self.attempts.move(playbook, hosts, INTENDED)

    def withdraw(self) -> None:
        """Record that the run is meant for no host any more."""
        self.is_withdrawn = True
        for playbook, hosts in self.attempts.stages.items():
            self.attempts.move(playbook, hosts, WITHDRAWN)
        self.journal.flush()

    def _log_attempt(self, playbook: str, host: str, stage: str) -> None:
        self._address_of(host)
        self.journal.add("attempts", self._name(playbook), self._name(host), stage)

    def _address_of(self, host: str) -> str:
        """Return the identity of `host`, and log it if it is new."""
        if host not in self._addresses:
            address_of = self._run.head.address_of
            self._addresses[host] = address_of(host) if address_of else ""
            if self._addresses[host]:
                self.journal.add("addresses", self._name(host), self._addresses[host])
        return self._addresses[host]

    def play_started(self, play: PlayStart) -> None:
        """Note the play's name and playbook, and which hosts it has."""
        self._play = self._name(play.name)
        self._enter(play.subject.play)
        for host in play.hosts:
            self._address_of(host)

    def _enter(self, play: int) -> None:
        """Record the playbook to which the following results belong."""
        self.begun_plays.add(play)
        playbook = self._course.playbook_of(play)
        if playbook and playbook != self._playbook:
            self._playbook = playbook
            self.journal.add("starts", self._name(playbook), self._result_count)

    def hosts_began(self, play: int, hosts: Iterable[str]) -> None:
        """Record that `hosts` begin the play with this id. The batch before them is through its play."""
        self._end_batch()
        self._enter(play)
        if self._playbook and not self._run.head.check_mode:
            self._batch = self._playbook, play, [*hosts]
            self.attempts.move(self._playbook, self._batch[2], BEGUN)
            self.journal.flush()

    def _end_batch(self) -> None:
        batch, self._batch = self._batch, None
        if batch is not None:
            self.attempts.move(batch[0], self._course.without_later_play(*batch), FINISHED)

    def play_ended(self, event: PlayEnd) -> None:
        """Record the hosts that are through. One may have failed without a result, as under `any_errors_fatal`."""
        if self._batch is not None:
            playbook, outcome = self._batch[0], event.outcome
            if outcome.goes_on:
                self._end_batch()
            failed = self.attempts.stages[playbook].keys() & (outcome.failed | outcome.unreachable)
            self.attempts.move(playbook, failed, BEGUN)

    def meta_acted(self, event: MetaAction) -> None:
        """Note the hosts whose play ends early."""
        if self._batch is not None and event.action in ("end_host", "end_batch", "end_play"):
            playbook, _, running = self._batch
            for host in event.hosts or running:
                self.attempts.left_early.add((playbook, host))
                self.journal.add("left_early", self._name(host))

    def concluded(self, unfinished: Collection[str]) -> None:
        """Record that all hosts but the `unfinished` ones have come to the end of the run."""
        self.attempts.conclude(unfinished)

    def mended(self, hosts: Iterable[str]) -> None:
        """Record that what has failed on `hosts` so far has succeeded at a second attempt."""
        for host in hosts:
            self.journal.add("mended", self._name(host), self._result_count)

    def reverting(self, playbooks: Iterable[Playbook], hosts: Collection[str]) -> list[str]:
        """Record that `playbooks` are about to be undone or destroyed on `hosts`. Return their names in `attempts`."""
        head = self._run.head
        paths = dict(zip(head.identities, head.playbooks, strict=True))
        for playbook in playbooks:
            if playbook not in paths:
                paths[playbook] = "/".join(playbook)
                self.journal.add("playbooks", *map(self._name, (paths[playbook], *playbook)))
            self.attempts.move(paths[playbook], hosts, BEGUN)
        self.journal.flush()
        self._course.announce()
        return [*self.attempts.stages]

    def add_finding(self, finding: Finding) -> None:
        """Record a finding as it is."""
        names = map(self._name, (finding.project, finding.playbook, finding.host))
        self.journal.add("notes", *names, finding.address, finding.aspect, self._name(finding.result), finding.number)

    def handler_changed(self, playbook: Playbook, host: str, key: str, name: str, *, is_pending: bool) -> None:
        """Record that a handler is pending on `host`, or is no longer."""
        self.add_finding(Finding(*playbook, host, self._address_of(host), HANDLER + self._name(key), name, is_pending))

    def task_started(self, task: TaskStart) -> None:
        """Record a task. All batches of a play share one record."""
        key = task.subject.play, task.id
        if key not in self._tasks:
            place = line_of(task.path) if task.path else ""
            texts = task.subject.address, task.action, place
            self._tasks[key] = self._add_task(task.name, texts, handler=task.handler)

    def _add_task(self, name: str, texts: Sequence[str] = ("", "", ""), *, handler: bool = False) -> int:
        self._task_count = self._tasks_by_name[name] = self._task_count + 1
        names = map(self._name, (name, *texts))
        self._run.journal.add("tasks", self._task_count, self._play, *names, handler)
        return self._task_count

    def item_ended(self, event: ItemEnd) -> None:
        """Keep the output of a loop item until the task ends. Note a change, in case the task never ends."""
        item, task = event.item, self._tasks.get((event.subject.play, event.item.task_id))
        if task and item.result.get("changed"):
            run, hosts = self._run, map(self._name, (item.host, item.delegate or item.host))
            start = max(0, round((event.time - run.head.began) * 1000))
            run.journal.add("items", task, *hosts, self._result_count, start, run.head.check_mode or run.head.is_plan)
        if not item.retry:
            failed = bool(item.result.get("failed") or item.result.get("unreachable"))
            self._keep_output(item, event.action, f"(item={item_label(item, one_line)}) " if failed else None)

    def host_ended(self, event: HostEnd) -> None:
        """Record a result."""
        self._note_reach(event)
        result = event.result
        traits = traits_of(event.action)
        if self._playbook and (traits.may_manage or traits.runs_command) and not result.skipped:
            self.attempts.worked.add((self._playbook, result.host))
        key = event.subject.play, result.task_id
        if key not in self._tasks:
            self._tasks[key] = self._add_task(result.name or event.action, (event.subject.address, event.action, ""))
        ended = result.ended or event.time
        began = result.began or ended
        self._free_since[result.host] = ended
        note = f"on {result.delegate}" if result.delegate and result.delegate != result.host else ""
        number = self._add_result(self._tasks[key], result.host, _status(result), (began, ended), note)
        if result.changed or result.files:
            predicted = result.check_mode or self._run.head.is_plan
            for host, kind, name in _changed_resources(result):
                self._run.journal.add("changes", number, *map(self._name, (host, kind, name)), predicted)
        failed = result.failed or result.unreachable
        if failed and not self._texts.get((result.host, result.task_id), {}).get("failure"):
            self._keep_output(result, event.action, "")
        elif result.diff and not result.looped:
            self._keep_output(result, event.action, None)
        self._keep_file_diffs(result)
        if self._texts and (texts := self._texts.pop((result.host, result.task_id), None)):
            self._add_output(number, texts)

    def result_withheld(self, event: HostEnd) -> None:
        """Record the result like any other."""
        self.host_ended(event)

    def _note_reach(self, event: HostEnd) -> None:
        result = event.result
        if result.unreachable and result.ignored:
            self._out_of_reach.add(result.host)
        elif self._out_of_reach and traits_of(event.action).contacts_host and not (result.skipped or result.delegate):
            self._out_of_reach.discard(result.host)

    def unanswered(self, host: str, task_id: int, name: str) -> None:
        """Record that an error has ended the run while `host` was running a task."""
        task = next((number for (_, known), number in self._tasks.items() if known == task_id), None)
        times = self._free_since.get(host, self._run.head.began), time()
        self._add_result(task or self._add_task(name), host, "interrupted", times, "may still be running")

    def _add_result(self, task: int, host: str, status: str, times: tuple[float, float], note: str) -> int:
        self._result_count += 1
        run, (began, ended) = self._run, times
        start, duration = (max(0, round(seconds * 1000)) for seconds in (began - run.head.began, ended - began))
        row = task, self._name(host), status, start, duration, note and self._name(note)
        run.journal.add("results", self._result_count, *row)
        return self._result_count

    def _keep_output(self, ended: ItemResult | TaskResult, action: str, failure_prefix: str | None) -> None:
        """Keep the failure output of `ended`, or its diff if `failure_prefix` is None."""
        if ended.private or self._room <= 0:
            return
        values, retention = ended.result, self._retention
        if failure_prefix is not None and retention.failures:
            part, text = "failure", f"{failure_prefix}{_failure_text(values, action)}\n"
        elif failure_prefix is None and retention.diffs and ended.diff and values.get("changed") and values.get("diff"):
            part, text = "diff", diff_text(values["diff"], context=retention.diff_context)
        else:
            return
        texts = self._texts.setdefault((ended.host, ended.task_id), {})
        if text and len(texts.get(part, "")) <= _MAX_OUTPUT:
            texts[part] = texts.get(part, "") + self._mask(text)
        if part == "failure" and values.get("rc") and values.get("stderr"):
            # A command's message has only its status. It is masked first, since a secret may have several lines.
            last_line = self._mask(str(values["stderr"])).strip().rpartition("\n")[2]
            texts.setdefault("stderr", last_line)

    def _keep_file_diffs(self, result: TaskResult) -> None:
        diffs = [file.diff for file in result.files if file.diff]
        if diffs and self._retention.diffs and self._room > 0:
            texts = self._texts.setdefault((result.host, result.task_id), {})
            texts["diff"] = texts.get("diff", "") + self._mask(diff_text(diffs, context=self._retention.diff_context))

    def _add_output(self, result: int, texts: Mapping[str, str]) -> None:
        if encrypted := self._run.outputs.encrypt({part: printable(_shorten(text)) for part, text in texts.items()}):
            self._room -= len(encrypted)
            self._run.journal.add("outputs", result, encrypted)

    def reverted(self, host: str, name: str, action: str, resources: Iterable[Sequence[str]], failure: str) -> None:
        """Record the step `name` of a destroy, undo or prune. It has changed `resources`, or has a `failure`.

        Each resource is a host, a kind and a name.
        """
        task = self._tasks_by_name.get(name) or self._add_task(name, ("", action, ""))
        status, journal = "failed" if failure else "changed", self._run.journal
        number = self._add_result(task, host, status, (time(), time()), "")
        journal.add("reverted", number, task, self._name(host), status)
        for resource in resources:
            journal.add("changes", number, *map(self._name, resource), False)  # noqa: FBT003  # a column
        if failure and self._room > 0:
            self._add_output(number, {"failure": self._mask(failure)})
        journal.flush()

    def caught_up(self) -> None:
        """Write what has happened so far, so that it survives if the process is killed."""
        if self._started is not None:
            self._started.journal.flush()

    def run_ended(self, event: RunEnd) -> None:
        """Record the recap, and the tasks that an interrupt has left without a result."""
        journal = self._run.journal
        for stopped in event.interrupted:
            task = self._tasks_by_name.get(stopped.name) or self._add_task(stopped.name)
            times = self._free_since.get(stopped.host, self._run.head.began), event.time
            number = self._add_result(task, stopped.host, "interrupted", times, stopped.state)
            if stopped.changed and not self._run.head.is_plan:
                journal.add("changes", number, self._name(stopped.host), "", "", self._run.head.check_mode)
        for host in self._out_of_reach:
            journal.add("unreached", self._name(host))
        for host, stats in event.stats.items():
            counts = stats.ok, stats.changed, stats.unreachable, stats.failed, stats.skipped
            journal.add("hosts", self._name(host), *counts, stats.rescued, stats.ignored)
        journal.flush()

    def end(self, outcome: str, exit_code: int | None, *, summary: str = "", error: str = "") -> OSError | None:
        """Complete the journal. `error` is the message that ended the run. Return why writing failed, if it did."""
        journal = self._run.journal
        if outcome == "ok":
            self.attempts.conclude()
        if error and self._retention.max_bytes:
            self._add_output(0, {"failure": error})
        journal.add("end", time(), outcome, exit_code, summary)
        journal.close()
        return journal.error

    def discard(self) -> None:
        """Forget the run."""
        if self._started is not None:
            self._started.journal.close(keep=False)

    def _name(self, text: str) -> str:
        text = self._mask(text)
        return one_line((_CREDENTIALS.sub("...@", text) if "://" in text else text)[:_MAX_NAME])


class _StartedRun:
    def __init__(self, head: RunHead, journal: JournalFile) -> None:
        self.head, self.journal = head, journal

    @cached_property
    def outputs(self) -> Outputs:
        return Outputs(self.head.id)


def _changed_resources(result: TaskResult) -> Iterable[tuple[str, str, str]]:
    """Return the host, kind and name of what a task has changed. A change without a name has only its host."""
    files = [(file.host, "path", file.path) for file in result.files]
    hosts_with_files = {host for host, _, _ in files}
    touched = result.touched or [(result.delegate or result.host, "", "")]
    others = [(host, kind, name) for host, kind, name in touched if name or host not in hosts_with_files]
    return dict.fromkeys((*(others if result.changed else ()), *files))


def _status(result: TaskResult) -> str:
    if result.rescued:
        return "rescued"
    if result.failed or result.unreachable:
        return "ignored" if result.ignored else "unreachable" if result.unreachable else "failed"
    return "skipped" if result.skipped else "changed" if result.changed else "ok"


def _failure_text(result: ResultView, action: str) -> str:
    """Return the parts of a failed result that explain it. Every reporter that shows failures prints these."""
    shown = clean(result, action=action)
    texts = {key: str(shown.get(key, "")).rstrip() for key in _EXPLAINING_KEYS}
    parts = (f"{key}:\n{text}" if "\n" in text else f"{key}: {text}" for key, text in texts.items() if text)
    return "\n".join((failure_reason(result).strip() or "the task failed", *parts))


def _shorten(text: str) -> str:
    half = _MAX_OUTPUT // 2
    return text if len(text) <= _MAX_OUTPUT else f"{text[:half]}\n[... truncated ...]\n{text[-half:]}"
