"""A command's terminal output: its reporters, the live view, prompts and the log file."""

import os
import sys
from collections.abc import Callable, Collection, Generator, Mapping, Sequence
from contextlib import contextmanager
from functools import cached_property
from typing import Any, TextIO

from pyplay.base.dataclass import replace
from pyplay.base.diagnostics.errors import AuthorError, PyplayError
from pyplay.base.diagnostics.model import Diagnostic, Severity
from pyplay.base.diagnostics.repeated_warnings import RepeatedWarnings
from pyplay.base.wrapping import terminal_columns, wrap
lazy from pyplay.base.config.options import RunOptions
lazy from pyplay.base.config.settings import Settings
lazy from pyplay.base.source.diagnostic_text import render_text
lazy from pyplay.history.recorder import HistoryRecorder
lazy from pyplay.language.templating.secrets import SecretTexts
lazy from pyplay.report.assembly import ReporterFactory, display_options_of
lazy from pyplay.report.colour import PALETTE, paint, palette
lazy from pyplay.report.growing import RememberingMask
lazy from pyplay.report.live.run_view import REDRAW_SECONDS, RunView
lazy from pyplay.report.live.screen import QuietTerminal, Screen, screen_of
lazy from pyplay.report.masking import mask_event
lazy from pyplay.report.names import (
    LIVE_VIEW_REPORTERS,
    MACHINE_READABLE,
    ReporterChoice,
    has_builtin_reporter,
    select_reporters,
)
lazy from pyplay.report.output import Flusher, Output
lazy from pyplay.report.warner import warning_text
lazy from pyplay.run.event_diffs import EventDiffs
lazy from pyplay.run.project import Project
lazy from pyplay.run.run_log import RunLog
lazy from pyplay.tasks.contract.events import Fanout, Reporter
lazy from pyplay.tasks.contract.terminal import ControllerTerminal, Terminal

_CI_VARIABLES = frozenset({
    "CI", "CONTINUOUS_INTEGRATION", "BUILD_ID", "BUILD_NUMBER", "GITHUB_ACTIONS", "GITLAB_CI", "JENKINS_URL",
    "TF_BUILD", "TEAMCITY_VERSION", "BUILDKITE", "CIRCLECI", "TRAVIS", "DRONE", "BITBUCKET_BUILD_NUMBER",
    "CODEBUILD_BUILD_ID", "AWX_ISOLATED_DATA_DIR", "RUNNER_OMIT_EVENTS", "RUNNER_ONLY_FAILED_EVENTS",
    "ANSIBLE_RUNNER_VERSION",
})  # fmt: skip
"""Environment variables of programs that provide a terminal but record its output: CI services, ansible-runner."""

_MESSAGE_ACTIONS = frozenset({"ansible.builtin.debug", "ansible.builtin.fail", "ansible.builtin.assert"})


class Console:
    """Standard output and standard error of one command.

    - `secrets` are masked in all output.
    - `choose` selects the reporters from the settings. The default selects the reporters of a playbook run.
    - If `core_form` is true, warnings start with ansible-core's prefix, `[WARNING]:`.
    - If `live` is true, the lines of commands are shown while they run.
    - If `is_brief` is true, the default reporter omits the tasks that change nothing, except in the log and with -v.
    - `warned` collects the warnings that were shown, so that none is shown twice.

    If the command is recorded in the history, the attribute `history` returns its recorder. If it runs tasks,
    `project` knows what their diffs may show.
    """

    def __init__(
        self,
        settings: Settings,
        options: RunOptions,
        secrets: SecretTexts,
        choose: Callable[[Settings], ReporterChoice] | None = None,
        *,
        core_form: bool = False,
        live: bool = False,
        is_brief: bool = False,
        warned: set[tuple[str, str]] | None = None,
    ) -> None:
        self._core_form, self._live, self._is_brief = core_form, live, is_brief
        self._warned = set[tuple[str, str]]() if warned is None else warned
        self._settings, self._options, self._choose = settings, options, choose
        self._secrets, self._mask = secrets, secrets.mask
        self._reporters: dict[str, Sequence[Reporter]] = {}
        self._repeats = RepeatedWarnings(self.log)
        self._later: list[Callable[[], Reporter]] = []
        self.history: Callable[[], HistoryRecorder] | None = None
        self.before_dying: Callable[[], None] = lambda: None  # called if a signal is about to end the process
        self.project: Project | None = None
        self.shows_hidden_values = not options.planning  # whether `debug` prints what a task with `no_log` has set
        self._diffs: EventDiffs | None = None

    @cached_property
    def choice(self) -> ReporterChoice:
        """The names of the command's reporters."""
        settings = self._settings
        return (
            self._choose(settings)
            if self._choose
            else select_reporters(settings.stdout_callback, settings.callbacks_enabled)
        )

    @cached_property
    def reporter(self) -> Fanout:
        """The reporter that forwards each event to all of the command's reporters."""
        fanout = Fanout(prepare=self._mask_event)
        display_options = display_options_of(self._settings, self.output, check=self._options.check)
        factory = ReporterFactory(self.verbatim_output, display_options, self._settings, fanout.warn)
        stdout_name = self.choice.stdout
        additional = factory.for_additional(stdout_name)
        self._reporters[stdout_name] = self._stdout_reporters(factory)
        self._reporters |= {name: [additional.make(name)] for name in self.choice.additional}
        fanout.add(*(reporter for reporters in self._reporters.values() for reporter in reporters))
        if self._live:
            fanout.add(additional.command_lines())
        fanout.add(self._view())
        fanout.add(*(make() for make in self._later))
        for warning in self.choice.warnings:
            fanout.warn(warning)
        return fanout

    def _stdout_reporters(self, factory: ReporterFactory) -> Sequence[Reporter]:
        """Return the main reporter. If it is brief or made for a terminal, a second one writes the usual log."""
        name = self.choice.stdout
        is_brief = self._is_brief and name == "default" and not self._options.verbosity
        is_for_terminal = self._explains_failures or (self._is_for_person and name == "minimal")
        if not (is_brief or is_for_terminal):
            return [factory.make(name)]
        self._repeats.log = lambda _text: None  # the log has a reporter of its own
        unlogged = replace(factory.brief() if is_brief else factory, output=self.unlogged_output)
        shown = unlogged.for_terminal(name) if is_for_terminal else unlogged.make(name)
        if self._log is None:
            return [shown]
        log_only = replace(self.output, out=self.log, err=self.log, warned=set(self._warned), repeats=None)
        return [shown, replace(factory, output=log_only).make(name)]

    @property
    def summarized_hosts(self) -> Collection[str]:
        """The hosts whose failures were listed after the recap."""
        return getattr(next(iter(self._reporters.get("default", ())), None), "summarized", ())

    def _view(self) -> Reporter:
        """Return the reporter that acts when the scheduler waits. It flushes the output, and draws the live view."""
        if self.screen is None:
            return Flusher(_flush_stdout)
        return RunView(self.screen, brief=not self._is_for_person, mask=self._secrets.mask_originals)

    def add_later(self, make: Callable[[], Reporter]) -> None:
        """Add the reporter that `make` returns, without loading the reporters before they are needed."""
        if "reporter" in vars(self):
            self.reporter.add(make())
        else:
            self._later.append(make)

    def warn(self, diagnostic: Diagnostic) -> None:
        """Show a warning."""
        self.reporter.warn(diagnostic)

    def remove_reporter(self, name: str) -> None:
        """Stop one of the chosen reporters, because a callback plugin takes its place."""
        for reporter in self._reporters.pop(name):
            self.reporter.remove(reporter)

    @property
    def unlogged_output(self) -> Output:
        """A variant of `output` that does not write to the log. Callback plugins decide for themselves what to log."""
        return replace(
            self.output,
            out=self._write_stderr if self.is_for_programs else self._write_buffered,
            err=self._write_stderr,
        )

    def log(self, text: str) -> None:
        """Write `text` to the log file, if there is one."""
        if self._log is not None:
            self._log.add(text)

    def _mask_event(self, value: Any) -> Any:
        """Return the event `value` with its secrets masked, and without the old text that its diffs may not show."""
        ended: Any = getattr(value, "item", None) or getattr(value, "result", None)
        if hasattr(ended, "diff") and self.project and (self._secrets or self._options.diff or ended.diff):
            value = self._event_diffs(self.project).shown(value)
        if not (self._secrets or (self._diffs and self._diffs.files.hidden_texts)):
            return value
        is_message = ended is not None and getattr(value, "action", "") in _MESSAGE_ACTIONS
        if is_message and self.shows_hidden_values and self._secrets.has_hidden:
            return mask_event(value, self._remembering_mask.for_messages)
        return mask_event(value, self._remembering_mask)

    def _event_diffs(self, project: Project) -> EventDiffs:
        if self._diffs is None:
            self._diffs = EventDiffs(project, self.remark)
            self._remembering_mask.hidden_texts = self._diffs.files.hidden_texts
        return self._diffs

    @cached_property
    def _remembering_mask(self) -> RememberingMask:
        return RememberingMask(self._secrets)

    @cached_property
    def output(self) -> Output:
        """The streams for text such as a plan. On a terminal, long lines are wrapped between words."""
        return replace(self.verbatim_output, out=self._with_logging(self._write_wrapped))

    @cached_property
    def verbatim_output(self) -> Output:
        """The streams for JSON and for reporters. Their text is also logged, and appears above the live view."""
        return Output(
            self._with_logging(self._write_buffered),
            self._with_logging(self._write_stderr),
            colour=self.is_coloured(sys.stdout),
            colour_err=self.is_coloured(sys.stderr),
            exact=not sys.stdout.isatty(),
            exact_err=not sys.stderr.isatty(),
            verbosity=self._options.verbosity,
            width=_columns(),
            columns=self._wrap_columns(sys.stdout),
            mask=self._secrets.mask_originals,
            mask_all=self._mask,
            muted=_muted_warnings(self._settings),
            palette=_palette(self._settings),
            diff_context=max(0, self._settings.diff_context),
            core_form=self._core_form,
            warned=self._warned,
            # Programs that call ansible-playbook read each warning.
            repeats=None if self._options.verbosity or self._core_form else self._repeats,
        )

    def write(self, text: str) -> None:
        """Write `text` to standard output at once, and to the log."""
        self._with_logging(self._write_flushed)(text)

    def write_note(self, text: str) -> None:
        """Write text that accompanies the reporters' output, such as a summary.

        It goes to standard error if standard output is machine-readable.
        """
        self._with_logging(self._write_stderr if self.is_for_programs else self._write_flushed)(text)

    @property
    def is_for_programs(self) -> bool:
        """Whether standard output is reserved for JSON or a plan, so that other text must go to standard error."""
        return self.choice.stdout in MACHINE_READABLE or self._options.planning

    @contextmanager
    def reporting(self) -> Generator[None]:
        """Run the work of a command. At its end, say how many warnings were only counted.

        If it raises a pyplay error, log that and re-raise it with its secrets masked. `cli.edge` prints it.
        """
        was_counting, self._repeats.is_counting = self._repeats.is_counting, True
        try:
            yield
        except AuthorError as error:
            for diagnostic in error.diagnostics:
                self._log_diagnostic(diagnostic)
            error.diagnostics = tuple(map(self._mask_event, error.diagnostics))
            raise
        except PyplayError as error:
            self._log_diagnostic(Diagnostic("error", str(error)))
            raise
        finally:
            self._repeats.is_counting = was_counting
            self._count_warnings()

    def _count_warnings(self) -> None:
        for line in self._repeats.take_counts():
            output = self.unlogged_output  # the log has each of them
            output.error(output.safe_error(line), "warn")

    def _log_diagnostic(self, diagnostic: Diagnostic) -> None:
        """Write a diagnostic into the log."""
        if self._log is not None:
            self._log.add(self._mask(render_text(diagnostic)))

    @cached_property
    def _log(self) -> RunLog | None:
        """The output log, if enabled. An unwritable log causes a warning."""
        path = self._settings.log_path
        if not path:
            return None
        try:
            return RunLog(
                path,
                self._secrets.mask_originals,
                on_error=lambda error: self._warn_log_failed(f"logging has stopped: cannot write {path}", error),
            )
        except OSError as error:
            self._warn_log_failed(f"logging is disabled: cannot write {path}", error)
            return None

    def _warn_log_failed(self, message: str, error: OSError) -> None:
        message += f": {error.strerror}"
        warning = Diagnostic("log-path", message, severity=Severity.WARNING, help="check the setting log_path")
        text, colour = warning_text(warning, core_form=self._core_form), _palette(self._settings)["warn"]
        self._write_stderr((paint(text, colour) if self.is_coloured(sys.stderr) else text) + "\n")

    def _with_logging(self, write: Callable[[str], None]) -> Callable[[str], None]:
        return write if self._log is None else self._log.tee(write)

    def _write_buffered(self, text: str) -> None:
        """Write a reporter's text. It stays buffered until all pending events are reported."""
        self.erase_view()
        sys.stdout.write(text)

    def _write_wrapped(self, text: str) -> None:
        self._write_buffered(wrap(text, self._wrap_columns(sys.stdout)))

    def _write_flushed(self, text: str) -> None:
        self._write_wrapped(text)
        _flush_stdout()

    def _write_stderr(self, text: str) -> None:
        self.erase_view()
        write_err(wrap(text, self._wrap_columns(sys.stderr)))

    def _wrap_columns(self, stream: TextIO) -> int | None:
        """Return the width to wrap `stream` at. Tools parse the output of Ansible's programs, so that has none."""
        return None if self._core_form else terminal_columns(stream)

    @cached_property
    def screen(self) -> Screen | None:
        """The place of the live view, if there is one. It needs a capable terminal that a person is watching."""
        if not is_watched(sys.stdout, self._settings.progress):
            return None
        choice = self.choice
        has_view = choice.stdout in LIVE_VIEW_REPORTERS and all(map(has_builtin_reporter, choice.names[:1]))
        if has_view or self._options.planning or (self._is_for_person and choice.stdout != "oneline"):
            return screen_of(sys.stdout, coloured=self.is_coloured(sys.stdout))
        return None

    @property
    def _is_for_person(self) -> bool:
        """Whether the output may differ from Ansible's: it goes to a terminal, and nobody has asked for a form."""
        return sys.stdout.isatty() and not self._core_form and "stdout_callback" not in self._settings.origins

    @property
    def _explains_failures(self) -> bool:
        """Whether `TerminalReporter` takes the place of the default reporter."""
        is_redirected = self._settings.display_failed_stderr and not sys.stderr.isatty()
        return self._is_for_person and self.choice.stdout == "default" and not is_redirected

    @property
    def worker_options(self) -> RunOptions:
        """The run's options, extended by what the workers must report for this console."""
        return replace(
            self._options,
            live=self._live,
            reports_activity=self.screen is not None and self._is_for_person,
            explains_failures=self._explains_failures,
        )

    @property
    def beat(self) -> float | None:
        """The seconds between redraws of the live view while nothing happens, or None if there is no view."""
        if self.screen is None:
            return None
        return REDRAW_SECONDS

    @cached_property
    def terminal(self) -> Terminal:
        """The terminal for prompts, which removes the live view before it asks."""
        if self.screen is None:
            return ControllerTerminal(use_stderr=self.is_for_programs)
        return QuietTerminal(self.screen)

    def remark(self, text: str) -> None:
        """Show a verbose message on standard error, since programs may read standard output."""
        self._write_stderr(f"{self._mask(text)}\n")

    def erase_view(self) -> None:
        """Remove the live view until its next redraw, because something else is about to write to the terminal."""
        if self.screen is not None:
            self.screen.erase()

    def close(self) -> None:
        """Remove the live view."""
        if self.screen is not None:
            self.screen.close()

    def is_coloured(self, stream: Any) -> bool:
        """Whether to colour the text written to `stream`.

        The settings may force or forbid colour. By default, only a terminal gets colour.
        """
        if self._settings.force_color:
            return True
        return not self._settings.nocolor and stream.isatty()


def _muted_warnings(settings: Settings) -> frozenset[str]:
    """Return the codes and severities of the warnings that the settings turn off."""
    switches = {
        "task-warning": settings.action_warnings,
        Severity.DEPRECATION.value: settings.deprecation_warnings,
        "unsafe-config": settings.system_warnings,
    }
    return frozenset(code for code, is_enabled in switches.items() if not is_enabled)


_COLOUR_SETTING_NAMES = {"diff-": "diff_remove", "diff+": "diff_add", "diff@": "diff_lines"}


def _palette(settings: Settings) -> Mapping[str, str]:
    """Return the colour palette, with any `color_*` settings applied."""
    names = {kind: f"color_{_COLOUR_SETTING_NAMES.get(kind, kind)}" for kind in PALETTE}
    overrides = {kind: getattr(settings, name) for kind, name in names.items() if name in settings.origins}
    return palette(overrides) if overrides else PALETTE


def _columns() -> int:
    if not sys.stdout.isatty():
        return 79
    return max(79, os.get_terminal_size(sys.stdout.fileno()).columns - 1)


def _flush_stdout() -> None:
    sys.stdout.flush()


def write_err(text: str) -> None:
    """Write to standard error, after everything that was written to standard output."""
    sys.stdout.flush()
    sys.stderr.write(text)


def is_watched(stream: TextIO, progress: str) -> bool:
    """Whether `stream` is a capable terminal that a person is watching. `progress` is the setting of that name."""
    if progress == "never" or not stream.isatty() or os.environ.get("TERM", "dumb") == "dumb":
        return False
    return progress == "always" or _CI_VARIABLES.isdisjoint(os.environ)
