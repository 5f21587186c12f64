"""Record a command in the history of runs. The history never makes a command fail.

Nothing that is imported lazily here may be used before the zygote is forked, since the workers would then load it too.
"""

import os
from collections.abc import Callable, Collection, Iterable, Iterator, Sequence
from contextlib import suppress
from functools import cached_property
from time import time
from types import TracebackType
from typing import Self
lazy from pathlib import Path

from pyplay.base.diagnostics.errors import AuthorError, InventoryError, PyplayError
from pyplay.base.state import state_directory
from pyplay.run.request import RunRequest
from pyplay.tasks.contract.exit_codes import INTERRUPTED
lazy from pyplay.base.source.git import git_revision
lazy from pyplay.base.user import who_am_i
lazy from pyplay.history.attempts import INTENDED, WITHDRAWN
lazy from pyplay.history.findings import ERROR, NOT_REACHED, UNREAD, Finding
lazy from pyplay.history.journal import journal_path, read_journal
lazy from pyplay.history.origin import ci_job, command_line, destination_of
lazy from pyplay.history.recorder import HistoryRecorder, OutputRetention, RunHead
lazy from pyplay.history.sharing import Sharing
lazy from pyplay.language.inventory.patterns import HostNames
lazy from pyplay.report.names import LOOKALIKES, has_builtin_reporter
lazy from pyplay.run import status_notes
lazy from pyplay.run.console import Console
lazy from pyplay.run.history_recording.intentions import Intentions
lazy from pyplay.run.history_recording.unopened import open_for_history
lazy from pyplay.run.project import Project
lazy from pyplay.run.stack_names import declared_moves, playbook_name
lazy from pyplay.run.timeouts import without_hanging
lazy from pyplay.tasks.contract.events import is_output_closed

_SHOW_DIFFS = frozenset({"default", "yaml", "debug", "skippy", "actionable", "stderr", "minimal", "json", "jsonl"})
_SHOW_FAILURES = _SHOW_DIFFS | {"default_without_diff", "oneline"}
_REFUSALS = frozenset({
    "prune-option", "plan-option", "no-approval", "no-entry", "max-prune", "prevent-destroy", "stale-plan",
    "ledger-locked",
})  # fmt: skip
"""The codes of the errors with which pyplay declines a command. They say nothing about the hosts or the project."""
_START_SECONDS = 0.6
_MEGABYTE = 1024 * 1024
_MAX_OUTPUT_BYTES = 32 * _MEGABYTE


def recorded(
    project: Project,
    console: Console,
    kind: str,
    work: Callable[[], int],
    words: Sequence[str] | None = None,
    *,
    only: Collection[str] | None = None,
) -> int:
    """Call `work`, record it as a run of the kind `kind`, and return its exit code. Errors are also logged.

    `CommandRecording.watch` explains `words` and `only`.
    """
    with CommandRecording() as run, console.reporting():
        run.watch(project, console, kind, words, only)
        return run.ended(work())


def record_findings(
    project: Project, console: Console, kind: str, findings: Iterable[Finding], words: Sequence[str] | None = None
) -> bool:
    """Record a command that contacts no host, and only has `findings` for the status. Return whether that worked."""
    with CommandRecording() as run:
        run.watch(project, console, kind, words)
        run.ended(0)
        run.note(findings)
    return run.is_recorded


class CommandRecording:
    """A context that records one command. It records nothing until `expect` or `watch` is called."""

    def __init__(self) -> None:
        self._run: _WatchedRun | None = None
        self._ending: tuple[str, int | None, str] = "error", None, ""
        self.is_recorded = False
        self._expected: tuple[RunRequest, str] | None = None

    def expect(self, request: RunRequest, kind: str) -> None:
        """Record the run of `request` even if an error comes before `watch`, as with a broken `ansible.cfg`."""
        self._expected = request, kind

    def watch(
        self,
        project: Project,
        console: Console,
        kind: str,
        words: Sequence[str] | None = None,
        only: Collection[str] | None = None,
    ) -> None:
        """Record what `console` reports, in place of anything before: an apply replaces the plan that it has made.

        `words` begin the command line, if the project's request does not tell them. The options follow, unless the
        request was stored by another command. A resumed run is meant for `only` some hosts.
        """
        if self._run is not None:
            self._run.recorder.discard()
        self._expected = None
        is_recorded = project.settings.history and not is_root_in_users_home()
        self._run = _WatchedRun(project, console, kind, words, only) if is_recorded else None
        console.before_dying = lambda: self._end("interrupted", None, "", None)

    def ended(self, code: int, outcome: str = "") -> int:
        """Note how the command ended, and return `code`. By default, the outcome follows from that exit code."""
        self._ending = outcome or {0: "ok", INTERRUPTED: "interrupted"}.get(code, "failed"), code, ""
        return code

    def planned(self, summary: str, *, complete: bool) -> None:
        """Note that the command has made a plan. Its exit code is not recorded, since that depends on its options."""
        self._ending = "ok" if complete else "failed", None, summary

    def note(self, findings: Iterable[Finding]) -> None:
        """Add `findings` for the status."""
        if self._run is not None:
            for finding in findings:
                self._run.recorder.add_finding(finding)

    def __enter__(self) -> Self:
        return self

    def __exit__(self, kind: object, error: BaseException | None, traceback: TracebackType | None) -> None:
        if isinstance(error, KeyboardInterrupt):
            self.ended(INTERRUPTED)
        elif error is not None:
            self._ending = (
                ("interrupted", None, "The run's output stream was closed.")
                if is_output_closed(error)
                else ("error", None, "")
            )
        if self._expected is not None and isinstance(error, AuthorError):
            self._ending = "error", None, f"The run could not start: error[{error.diagnostics[0].code}]."
            self._watch_unopened(*self._expected)
        self._end(*self._ending, error)

    def _end(self, outcome: str, code: int | None, summary: str, error: BaseException | None) -> None:
        run, self._run = self._run, None
        if run is not None:
            self.is_recorded = run.end(outcome, code, summary, error)

    def _watch_unopened(self, request: RunRequest, kind: str) -> None:
        with suppress(AuthorError, OSError, ImportError):  # the user is to see the run's own error
            self.watch(*open_for_history(request), kind)


def runs_all_tasks(project: Project) -> bool:
    """Whether no option or setting, such as `--tags`, leaves out tasks."""
    options = project.options
    return "all" in options.tags and not (options.skip_tags or options.start_at_task or options.targets or options.step)


def is_root_in_users_home() -> bool:
    """Whether sudo has kept the user's HOME. A history or key that root created there would lock the user out."""
    user = os.environ.get("SUDO_UID")
    try:
        return user is not None and os.geteuid() == 0 and str(os.stat(os.environ["HOME"]).st_uid) == user != "0"  # noqa: PTH116  # str paths
    except KeyError, OSError:
        return False


class _WatchedRun:
    def __init__(
        self, project: Project, console: Console, kind: str, words: Sequence[str] | None, only: Collection[str] | None
    ) -> None:
        self._project, self._console, self._kind, self._words = project, console, kind, words
        self._began, self._state = time(), state_directory(os.environ)
        self._is_real = kind in ("run", "apply", "resume") and not project.request.check
        self._only = only if self._is_real else ()
        console.history = lambda: self.recorder
        console.add_later(console.history)

    @cached_property
    def _intentions(self) -> Intentions:
        return Intentions(self._project, self._only, self._share_start)

    @cached_property
    def recorder(self) -> HistoryRecorder:
        settings, choice = self._project.settings, self._console.choice
        # What a callback plugin prints is unknown.
        is_builtin = all(has_builtin_reporter(name) and name not in LOOKALIKES for name in choice.names[:1])
        room = min(_MAX_OUTPUT_BYTES, max(0, settings.history_max_size) * _MEGABYTE // 2 or _MAX_OUTPUT_BYTES)
        retention = OutputRetention(
            failures=is_builtin and choice.stdout in _SHOW_FAILURES,
            diffs=is_builtin and choice.stdout in _SHOW_DIFFS and not settings.diff_reveal,
            max_bytes=room if settings.history_output else 0,
            diff_context=max(0, settings.diff_context),
        )
        return HistoryRecorder(
            self._state, self._describe, retention, self._project.secrets.mask_originals, self._intentions
        )

    def _describe(self) -> RunHead:
        request, defaults = self._project.request, RunRequest().options()
        options = {name: value for name, value in request.options().items() if value not in (defaults[name], [])}
        arguments = request.playbooks or filter(None, [request.pattern])
        is_stored = self._words and (self._kind in ("apply", "resume") or self._project.restored)
        words = self._words or [*([] if self._kind == "run" else [self._kind]), *arguments]
        try:
            directory = Path.cwd()
        except OSError:
            directory = Path("/")
        checkout = (directory / request.playbooks[0]).parent if request.playbooks else directory
        actor, job = ci_job(os.environ)
        return RunHead(
            id=self._project.run_id,
            kind=self._kind,
            command=self._project.secrets.mask(command_line(words, {} if is_stored else options)),
            playbooks=request.playbooks,
            directory=str(directory),
            user=actor or who_am_i(),
            revision=self._project.restored[1] if self._project.restored else git_revision(checkout),
            check_mode=request.check or self._kind == "drift",
            is_plan=request.planning,
            began=self._began,
            identities=[playbook_name(self._project, str(directory / path)) for path in request.playbooks],
            is_whole=runs_all_tasks(self._project),
            job=job,
            own_name=self._own_name(),
            destination=destination_of(self._project.settings),
            address_of=lambda host: str(self._project.identities.of(host)),
        )

    def _own_name(self) -> str:
        """Return this machine's name if the run is a `pull`, whose limit lists all the names that it may have."""
        limit = self._project.request.limit
        if not isinstance(limit, HostNames):
            return ""
        names = [name for name in limit.split(",") if name not in ("localhost", "127.0.0.1")]
        inventory = vars(self._project).get("inventory")  # the run may have ended before it was loaded
        return next((name for name in names if inventory and name in inventory.hosts), os.uname().nodename)

    def end(self, outcome: str, code: int | None, summary: str, error: BaseException | None) -> bool:
        """Complete the run's log, store it and share it. Return whether the log was written."""
        try:
            from pyplay.history.database import store_journals  # noqa: PLC0415  # needed only now
        except ImportError as missing:  # Python can be built without SQLite
            self.recorder.discard()
            self._remark(f"The run was not recorded in the history: {missing}")
            return False
        settings, message = self._project.settings, ""
        if isinstance(error, AuthorError):
            message = "\n".join(diagnostic.message for diagnostic in error.diagnostics)
        elif error is not None and outcome == "error":
            message = str(error) if isinstance(error, PyplayError) else f"{type(error).__name__}: {error}"
        if self._is_real:
            self.recorder.intend()  # a run that has met an error may not have started
            if isinstance(error, AuthorError) and error.diagnostics[0].code in _REFUSALS and not self._has_begun():
                self.recorder.withdraw()
            summary = summary or ("An inventory source could not be read." if self._unread_sources() else "")
            for finding in self._last_findings(outcome, error):
                self.recorder.add_finding(finding)
        failure = self.recorder.end(outcome, code, summary=summary, error=self._project.secrets.mask(message))
        if failure is not None:
            self._remark(f"The run was not recorded in the history: cannot write in {self._state}: {failure.strerror}")
            return False
        try:
            store_journals(
                self._state,
                self.recorder.head.id,
                max_days=settings.history_max_days,
                max_bytes=settings.history_max_size * _MEGABYTE,
            )
        except AuthorError as problem:
            self._remark(f"The run is not in the history yet: {problem.diagnostics[0].message}")
        else:
            if settings.history_url:
                self._share()
        return True

    def _has_begun(self) -> bool:
        """Whether the command has come to a host, other than to plan."""
        stages = {stage for hosts in self.recorder.attempts.stages.values() for stage in hosts.values()}
        return not stages <= {INTENDED, WITHDRAWN}

    def _unread_sources(self) -> list[str]:
        """Return the inventory sources that could not be read. As in Ansible, a run only warns of them."""
        inventory = vars(self._project).get("inventory")  # the run may have ended before it was loaded
        return [source for source, is_read in inventory.parsed.items() if not is_read] if inventory else []

    def _last_findings(self, outcome: str, error: BaseException | None) -> Iterator[Finding]:
        """Yield what a real run says about the hosts that it has made no attempt on."""
        project, recorder, head = self._project, self.recorder, self.recorder.head
        is_saved_destroy = not project.playbooks and (recorder.attempts.stages or not error)
        if recorder.is_withdrawn or is_saved_destroy:
            return
        if project.playbooks and not head.is_plan:
            yield from status_notes.of_moves(project, declared_moves(project))
        yield from status_notes.of_stack(project)
        unread, have_own_rows = self._unread_sources(), len(set(head.identities)) == len(head.playbooks)
        tells_all_hosts = outcome == "ok" and have_own_rows and not (unread or project.caller.is_pull)
        for path, playbook in zip(head.playbooks, head.identities, strict=True):
            hosts = recorder.attempts.stages[path]
            yield from status_notes.of_unread_sources(project, playbook, unread, UNREAD)
            if not project.playbooks and head.own_name:
                yield Finding(*playbook, head.own_name, "", ERROR, NOT_REACHED, 1)
            elif not project.playbooks and (isinstance(error, InventoryError) or outcome == "interrupted"):
                yield from status_notes.of_unread_sources(project, playbook, project.options.inventory_sources or [""])
            elif self._intentions.has_unknown_hosts(path, recorder.begun_plays) and self._only is None:
                yield from status_notes.of_unknown_plays(project, playbook, hosts)
            elif tells_all_hosts and self._only is None:
                yield from status_notes.of_patterns(project, playbook, self._intentions.patterns_of(path, hosts))

    def _share_start(self) -> None:
        """Send the intended hosts. If that fails, the run says so when it cannot send its end either."""
        head = self.recorder.head
        if not (head.destination and self.recorder.attempts.stages) or head.is_plan:
            return
        with suppress(AuthorError, ImportError, OSError):
            sharing = Sharing(self._state, self._project.settings)
            if tables := read_journal(journal_path(self._state, head.id)):
                without_hanging(self._project, sharing.url, lambda: sharing.announce(tables), _START_SECONDS)

    def _share(self) -> None:
        def upload() -> None:
            with sharing.server() as server:
                sharing.upload(server)

        try:
            sharing = Sharing(self._state, self._project.settings)
            without_hanging(self._project, sharing.url, upload)
        except AuthorError as problem:
            with suppress(OSError):  # the terminal has been closed
                self._console.remark(f"The run is not in the shared history yet: {problem.diagnostics[0].message}")

    def _remark(self, text: str) -> None:
        if self._project.options.verbosity:
            with suppress(OSError):  # the terminal has been closed
                self._console.remark(text)
