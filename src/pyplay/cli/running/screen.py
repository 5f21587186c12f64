"""Terminal output: reporters, the progress line and prompts."""

from __future__ import annotations

import os
import sys
from contextlib import contextmanager
from functools import cached_property
from typing import TYPE_CHECKING, Any

from pyplay.diagnostics.errors import AuthorError, PyplayError
from pyplay.diagnostics.model import Diagnostic, Severity
from pyplay.startup.dataclass import replace

if TYPE_CHECKING:
    from collections.abc import Callable, Generator, Mapping

    from pyplay.cli.running.run_log import RunLog
    from pyplay.report.events import Fanout, Reporter
    from pyplay.report.names import ReporterChoice
    from pyplay.report.output import Output
    from pyplay.report.reporters.progress import LiveLine
    from pyplay.source.options import RunOptions
    from pyplay.source.settings import Settings
    from pyplay.templating.secrets import SecretTexts
    from pyplay.workers.contract.terminal import Terminal


class Screen:
    """Standard output and standard error of one command.

    `choose` selects the reporters from the settings. By default, they are those of a playbook run. `secrets` are masked
    in all output. With `core_form`, warnings start with ansible-core's prefix, `[WARNING]:`.
    """

    def __init__(
        self,
        settings: Settings,
        options: RunOptions,
        secrets: SecretTexts,
        choose: Callable[[Settings], ReporterChoice] | None = None,
        *,
        core_form: bool = False,
    ) -> None:
        self._core_form = core_form
        self.warned: set[tuple[str, str]] = set()
        self._settings, self._options, self._choose = settings, options, choose
        self._secrets, self._mask = secrets, secrets.mask
        self._reporters: dict[str, Reporter] = {}

    @cached_property
    def choice(self) -> ReporterChoice:
        """Which reporters the command has."""
        from pyplay.report.names import select_reporters  # noqa: PLC0415  # listings have nothing to report

        settings = self._settings
        return (
            self._choose(settings)
            if self._choose
            else select_reporters(settings.stdout_callback, settings.callbacks_enabled)
        )

    @cached_property
    def reporter(self) -> Fanout:
        """The reporters of this command, as one."""
        from pyplay.report.assembly import ReporterFactory, display_options_of  # noqa: PLC0415  # listings have nothing to report
        from pyplay.report.events import Fanout  # noqa: PLC0415  # as above
        from pyplay.report.output import Flusher  # noqa: PLC0415  # as above

        fanout = Fanout(prepare=self._masked)
        look = display_options_of(self._settings, self.output, check=self._options.check)
        assembly = ReporterFactory(self.output, look, self._settings, fanout.warn)
        shows = self.choice.stdout
        self._reporters[shows] = assembly.make(shows)
        self._reporters |= {name: assembly.for_additional(shows).make(name) for name in self.choice.additional}
        fanout.add(*self._reporters.values())
        fanout.add(Flusher(_let_out) if self.live is None else self.live)
        for warning in self.choice.warnings:
            fanout.warn(warning)
        return fanout

    def remove_reporter(self, name: str) -> None:
        """Stop one of the chosen reporters, because a callback plugin takes its place."""
        self.reporter.remove(self._reporters.pop(name))

    def leave_progress(self) -> None:
        """Write past the progress line from now on: this is a fork, and the controller keeps the line."""
        self.live = None

    @property
    def unlogged_output(self) -> Output:
        """`output` for callback plugins, which decide themselves what goes to `log`."""
        return replace(self.output, out=self._complain if self.is_for_programs else self._tell, err=self._complain)

    def log(self, text: str) -> None:
        """Write `text` into the log, if one is kept."""
        if self._log is not None:
            self._log.add(text)

    def _masked(self, value: Any) -> Any:
        """Return a value of an event without secrets, if there are any."""
        if not self._secrets:
            return value
        from pyplay.report.masking import mask_event  # noqa: PLC0415  # few runs have secrets

        return mask_event(value, self._mask)

    @cached_property
    def output(self) -> Output:
        """Where the reporters' text goes; the progress line makes room for it."""
        from pyplay.report.output import Output  # noqa: PLC0415  # as above

        return Output(
            self._logged(self._tell),
            self._logged(self._complain),
            colour=self.coloured(sys.stdout),
            colour_err=self.coloured(sys.stderr),
            exact=not sys.stdout.isatty(),
            exact_err=not sys.stderr.isatty(),
            verbosity=self._options.verbosity,
            width=_columns(),
            mask=self._mask,
            muted=_muted(self._settings),
            palette=_palette(self._settings),
            diff_context=max(0, self._settings.diff_context),
            core_form=self._core_form,
            warned=self.warned,
        )

    def say(self, text: str) -> None:
        """Write finished text to standard output, and into the log."""
        self._logged(self._write)(text)

    def add(self, text: str) -> None:
        """Write text in addition to the reporters' output; to standard error if programs read that output."""
        self._logged(self._complain if self.is_for_programs else self._write)(text)

    @property
    def is_for_programs(self) -> bool:
        """Whether programs read the reporters' output, in which case everything else goes to standard error."""
        from pyplay.report.names import MACHINE_READABLE  # noqa: PLC0415  # listings have nothing to report

        return self.choice.stdout in MACHINE_READABLE or self._options.planning

    @contextmanager
    def keeping_faults(self) -> Generator[None]:
        """Log an error that ends the command; the code that catches it displays it."""
        try:
            yield
        except AuthorError as error:
            for diagnostic in error.diagnostics:
                self._keep(diagnostic)
            raise
        except PyplayError as error:
            self._keep(Diagnostic("error", str(error)))
            raise

    def _keep(self, diagnostic: Diagnostic) -> None:
        """Write a diagnostic into the log."""
        if self._log is not None:
            from pyplay.diagnostics.render import render_text  # noqa: PLC0415  # only needed for errors

            self._log.add(render_text(diagnostic))

    @cached_property
    def _log(self) -> RunLog | None:
        """The output log, if enabled. An unwritable log causes a warning."""
        path = self._settings.log_path
        if not path:
            return None
        from pyplay.cli.running.run_log import RunLog  # noqa: PLC0415  # seldom wanted

        try:
            return RunLog(
                path,
                self._mask,
                on_fault=lambda error: self._tell_no_log(f"logging has stopped: cannot write {path}", error),
            )
        except OSError as error:
            self._tell_no_log(f"logging is disabled: cannot write {path}", error)
            return None

    def _tell_no_log(self, message: str, error: OSError) -> None:
        from pyplay.report.colour import paint  # noqa: PLC0415  # only needed for errors
        from pyplay.report.warner import warning_text  # noqa: PLC0415  # as above

        message += f": {error.strerror}"
        fault = Diagnostic("log-path", message, severity=Severity.WARNING, help="check the setting log_path")
        text, colour = warning_text(fault, core_form=self._core_form), _palette(self._settings)["warn"]
        self._complain((paint(text, colour) if self.coloured(sys.stderr) else text) + "\n")

    def _logged(self, write: Callable[[str], None]) -> Callable[[str], None]:
        return write if self._log is None else self._log.along(write)

    def _tell(self, text: str) -> None:
        """Write a reporter's text. Without a progress line, it is flushed once all pending events are reported."""
        if self.live is not None:
            self.live.write(text)
        else:
            sys.stdout.write(text)

    def _write(self, text: str) -> None:
        self._tell(text)
        _let_out()

    def _complain(self, text: str) -> None:
        if self.live is None:
            _write_err(text)
            return
        with self.live.hidden():
            _write_err(text)

    @cached_property
    def live(self) -> LiveLine | None:
        """The progress line, if there is one."""
        if not self.is_live:
            return None
        from pyplay.report.reporters.progress import LiveLine  # noqa: PLC0415  # only on a terminal

        return LiveLine(coloured=self.coloured(sys.stdout))

    @property
    def beat(self) -> float | None:
        """How often the progress line is redrawn while nothing happens, in seconds; None without one."""
        if self.live is None:
            return None
        from pyplay.report.reporters.progress import REDRAW_SECONDS  # noqa: PLC0415  # only on a terminal

        return REDRAW_SECONDS

    @cached_property
    def terminal(self) -> Terminal:
        """The terminal for prompts, which hides the progress line while asking."""
        from pyplay.cli.running.terminal import QuietTerminal  # noqa: PLC0415  # listings ask nothing
        from pyplay.workers.contract.terminal import ControllerTerminal  # noqa: PLC0415  # as above

        return ControllerTerminal(aside=self.is_for_programs) if self.live is None else QuietTerminal(self.live)

    def remark(self, text: str) -> None:
        """Show a verbose message on standard error, since programs may read standard output."""
        _write_err(f"{self._mask(text)}\n")

    def close(self) -> None:
        """Leave the terminal as it was."""
        if self.live is not None:
            self.live.close()

    @property
    def is_live(self) -> bool:
        """Whether to show a progress line: only on a capable terminal that a person is watching."""
        wanted = self._settings.progress
        if wanted == "never" or not sys.stdout.isatty() or os.environ.get("TERM", "dumb") == "dumb":
            return False
        if wanted == "auto" and not _KEPT_BY.isdisjoint(os.environ):
            return False
        from pyplay.report.names import PROGRESS_LINE_REPORTERS, has_builtin_reporter  # noqa: PLC0415  # as above

        return (
            self.choice.stdout in PROGRESS_LINE_REPORTERS and all(map(has_builtin_reporter, self.choice.names[:1]))
        ) or self._options.planning

    def coloured(self, stream: Any) -> bool:
        """Whether text to `stream` is coloured: forced, forbidden, or a terminal."""
        if self._settings.force_color:
            return True
        return not self._settings.nocolor and stream.isatty()


_KEPT_BY = frozenset({
    "CI", "CONTINUOUS_INTEGRATION", "BUILD_ID", "BUILD_NUMBER", "GITHUB_ACTIONS", "GITLAB_CI", "JENKINS_URL",
    "TF_BUILD", "TEAMCITY_VERSION", "BUILDKITE", "CIRCLECI", "TRAVIS", "DRONE", "BITBUCKET_BUILD_NUMBER",
    "CODEBUILD_BUILD_ID", "AWX_ISOLATED_DATA_DIR", "RUNNER_OMIT_EVENTS", "RUNNER_ONLY_FAILED_EVENTS",
    "ANSIBLE_RUNNER_VERSION",
})  # fmt: skip
"""Environment variables of programs that provide a terminal but record its output: CI services, ansible-runner."""


def _muted(settings: Settings) -> frozenset[str]:
    """Return the codes and severities of the warnings that the settings turn off."""
    switches = {
        "task-warning": settings.action_warnings,
        Severity.DEPRECATION.value: settings.deprecation_warnings,
        "unsafe-config": settings.system_warnings,
    }
    return frozenset(code for code, wanted in switches.items() if not wanted)


_KINDS = {"diff-": "diff_remove", "diff+": "diff_add", "diff@": "diff_lines"}


def _palette(settings: Settings) -> Mapping[str, str]:
    """Return the colours; most runs take them as they are."""
    from pyplay.report.colour import PALETTE, palette  # noqa: PLC0415  # listings have nothing to report

    names = {kind: f"color_{_KINDS.get(kind, kind)}" for kind in PALETTE}
    named = {kind: getattr(settings, name) for kind, name in names.items() if name in settings.origins}
    return palette(named) if named else PALETTE


def _columns() -> int:
    if not sys.stdout.isatty():
        return 79
    return max(79, os.get_terminal_size(sys.stdout.fileno()).columns - 1)


def _let_out() -> None:
    sys.stdout.flush()


def _write_err(text: str) -> None:
    sys.stdout.flush()
    sys.stderr.write(text)
