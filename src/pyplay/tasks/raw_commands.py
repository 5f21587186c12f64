"""Run a command line on a host without Python, for `raw`, `script` and other actions.

Three shells are involved. The outer one runs as the login user, and reports when the command has ended: a server that
the command has started may keep the output open for days. The middle one runs as the task's user, and prepares the
environment. The inner one, which is the login shell or `executable`, reads the user's line.
"""

from __future__ import annotations

import asyncio
import re
import secrets
import shlex
from collections.abc import Awaitable, Callable, Mapping
from contextlib import suppress

from pyplay.base.dataclass import dataclass
from pyplay.base.diagnostics.errors import PyplayError, RunnerError
from pyplay.transport.connection.base import DEFAULT_SHELL, Completed, Connection
from pyplay.transport.connection.become.start import END_PREFIX, NotStarted, StartedProgram, start_program
from pyplay.transport.connection.kinds import LOGIN_KINDS
from pyplay.transport.connection.shells import exports, run_input_until
from pyplay.transport.shipping.quota import Quota
from pyplay.transport.shipping.session import MAX_OUTPUT
lazy from pyplay.tasks.hosts.connection_options import Destination
lazy from pyplay.tasks.live_output import LineStream, LiveOutput

_CHUNK = 1 << 16
_EXIT_SECONDS = 1.0  # for the outer shell to exit after its report
_STDERR_PREFIX = "E-"  # prefixes the marker that is written to standard error
# The outer shell stays while the command runs, and `pkill -f NAME` must not find the user's line among its arguments.
# So this starts the script `$0` in a new shell, and hands the arguments over in its environment.
_WITH_HIDDEN_ARGUMENTS = (
    "_name=PYPLAY_; _names=; _words=; "
    'for _word do _name=${_name}A; export "$_name=$_word"; '
    '_names="$_names $_name"; _words="$_words \\"\\$$_name\\""; done; '
    'exec /bin/sh -c "set -- $_words; unset $_names; $0"'
)
_USABLE_DIRECTORY = 'test -r "$PWD" && test -x "$PWD" || cd 2>/dev/null || cd /; '
# Lines end in CRLF, and reading gives end-of-file, also if the server has refused the terminal.
_USUAL_TERMINAL = "stty min 0 opost onlcr 2>/dev/null || exec </dev/null; "


def named_shell(destination: Destination) -> str | None:
    """Return the shell that runs `raw` command lines, or None to use the login shell of the SSH user."""
    shell = destination.connection.shell_executable
    logs_in = destination.connection.kind in LOGIN_KINDS and destination.become is None
    return None if logs_in and shell == DEFAULT_SHELL else shell


@dataclass(frozen=True, slots=True)
class RawCommand:
    """A command line, and the shell that reads it: a command line itself, or None for the login shell.

    With `terminal`, the command has one stream of output. If it has `stdin` too, it must not read more than that.
    """

    line: str
    shell: str | None
    environment: Mapping[str, str]
    stdin: bytes = b""
    terminal: bool = False

    async def start(self, connection: Connection, destination: Destination) -> RunningCommand | Completed:
        """Start the command. If the login shell rejects it, return how that ended. Raises like `start_program`."""
        marker, become = f"PYPLAY-{secrets.token_hex(8)}", destination.become
        stdin, reader = self.stdin, ""
        if variables := exports(self.environment):  # other users can read a command line, and sudo logs it
            stdin = f"{variables}\n{marker}\n".encode("utf-8", "surrogateescape") + stdin
            reader = run_input_until(marker)
        argv = self._middle_shell(marker, reader)
        around = (DEFAULT_SHELL, "-c", _WITH_HIDDEN_ARGUMENTS, _outer_script(marker, on_terminal=self.terminal))
        try:
            started = await start_program(
                connection, become, argv, marker=marker, first=stdin, pty=self.terminal, around=around
            )
        except NotStarted as error:
            if error.status is None or become is not None:
                raise
            # Nothing has run. The host may lack /bin/sh, or have a restricted login shell.
            line = _greeting(marker) + reader + self.line
            argv = ["eval", line] if self.shell is None else [*shlex.split(self.shell), "-c", line]
            try:
                started = await start_program(connection, None, argv, marker=marker, first=stdin)
            except NotStarted as again:
                if not again.status:
                    raise
                return Completed(again.status, b"", f"{again.output}\n".encode())
        return RunningCommand(started, marker, filters_errors=self.shell is not None and argv[0] == DEFAULT_SHELL)

    def _middle_shell(self, marker: str, reader: str) -> list[str]:
        """Return the command that prepares the inner shell, and becomes it. `reader` reads the task's environment."""
        prepare = reader + (_USUAL_TERMINAL if self.terminal and not self.stdin else "")
        if self.shell is None:  # its start-up files may print, so the greeting comes after them
            return [DEFAULT_SHELL, "-c", prepare + 'exec "${SHELL:-/bin/sh}" -c "$0"', _greeting(marker) + self.line]
        greetings = f"echo {_STDERR_PREFIX}{marker} >&2; {_greeting(marker)}"
        program = self.shell if "=" in self.shell else f"exec {self.shell}"  # `exec` takes no assignments
        inner_shell = f"{program} -c {shlex.quote(self.line)}"
        return [DEFAULT_SHELL, "-c", greetings + prepare + _USABLE_DIRECTORY + inner_shell]


def _greeting(marker: str) -> str:
    """Return the commands that mark where the output of the user's line begins."""
    return f"echo; echo {marker}; "


def _outer_script(marker: str, *, on_terminal: bool) -> str:
    """Return a script that runs its arguments, and then reports their exit status on both streams."""
    commands = [
        "exec 3>&2 2>/dev/null",  # the shell's own "Killed" goes nowhere
        '(exec "$@" 2>&3 3>&-)',
        "s=$?",
    ]
    if on_terminal:
        outlive_connection = "trap : HUP"
        # This shell's exit hangs up the foreground group. So another shell takes the foreground, and dies there.
        leave_foreground = 'ENV= /bin/sh -ic "kill -9 \\$\\$" >/dev/null'
        commands = [outlive_connection, *commands, leave_foreground]
    report = f"printf %s%s:%s: {END_PREFIX} {marker} $s"  # assembled, so that `ps` does not show it
    return "; ".join([*commands, report, f"{report} >&3", "exit $s"])


@dataclass(frozen=True, slots=True)
class RunningCommand:
    """A command that has started. If `filters_errors`, its standard error begins after a marker."""

    started: StartedProgram
    marker: str
    filters_errors: bool

    async def finish(self, live: LiveOutput | None, quota: Quota) -> Completed:
        """Return the command's status and output once it has ended. Cancelling this hangs up on the command."""
        process, first_errors = self.started.process, f"{_STDERR_PREFIX}{self.marker}\n"
        if live and self.filters_errors:
            live.stderr.start_after(first_errors.strip())
        errors = asyncio.ensure_future(self._read(process.read_error, self.started.errors, live and live.stderr, quota))
        try:
            process.write_eof()
            reading = asyncio.ensure_future(self._read(process.read, self.started.rest, live and live.stdout, quota))
            try:
                await asyncio.wait((reading, errors), return_when=asyncio.FIRST_COMPLETED)
                if errors.done():
                    errors.result()
                out, status = await reading
            finally:
                reading.cancel()
            if status is None:
                status = await process.wait()
            elif not self.started.has_terminal:
                await errors
            with suppress(TimeoutError, PyplayError):  # closing any sooner would hang up on the servers
                async with asyncio.timeout(_EXIT_SECONDS):
                    await process.wait()
                    await errors
        finally:
            errors.cancel()
            process.close()
        text = errors.result()[0] if errors.done() and not errors.cancelled() and not errors.exception() else b""
        before, separator, after = text.partition(first_errors.encode())
        return Completed(status, out, after if separator else before)

    async def _read(
        self, read: Callable[[int], Awaitable[bytes]], data: bytes, lines: LineStream | None, quota: Quota
    ) -> tuple[bytes, int | None]:
        """Read a stream up to the outer shell's report, and return the text and the status. Feed the text to `lines`.

        The status is None if the stream ends first. Raises RunnerError if it exceeds a limit on output.
        """
        start = f"{END_PREFIX}{self.marker}:".encode()
        report, longest = re.compile(start + rb"(\d{1,3}):"), len(start) + 4
        text, shown = bytearray(), 0
        while True:
            searched = max(0, len(text) - longest)
            text += data
            if len(text) > MAX_OUTPUT:
                raise RunnerError(f"the command wrote more than {MAX_OUTPUT} bytes")
            quota.check(len(text))
            match = report.search(text, searched)
            if match:
                status, text = int(match[1]), text[: match.start()]
                break
            if lines:  # the report holds no line break, so no part of it is shown
                end = max(shown, *(text.rfind(mark, searched) + 1 for mark in (b"\n", b"\r")))
                lines.feed(bytes(text[shown:end]))
                shown = end
            if not (data := await read(_CHUNK)):
                status = None
                break
        if lines:
            lines.feed(bytes(text[shown:]))
        return bytes(text), status
