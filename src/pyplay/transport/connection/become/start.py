"""Start a program on a host, as another user if become is set, and wait until it really runs.

The program prints a *marker*, a line that the caller recognizes, as soon as it starts. Everything before the marker
comes from the login shell or from the become method: greetings, sudo's lecture, prompts and errors. The password is
written to standard input once, and only after a prompt. A second prompt means that the password was wrong.

Each method (`sudo`, `su`, `doas`) has a file of its own, which defines its argv and recognizes its prompt and refusals.
"""

from __future__ import annotations

import asyncio
import re
import secrets
import shlex
from collections.abc import Mapping, Sequence
from dataclasses import field
from functools import partial
from typing import Protocol

from pyplay.base.dataclass import dataclass
from pyplay.base.diagnostics.errors import BecomeError, RunnerError
from pyplay.language.collections.homes import home_hint
from pyplay.remote.module_utils.no_log import MASK
from pyplay.transport.connection.base import BecomeOptions, Connection, Process, missing_password, wrong_password
from pyplay.transport.connection.become.doas import Doas
from pyplay.transport.connection.become.su import Su
from pyplay.transport.connection.become.sudo import Sudo
from pyplay.transport.connection.stream import MAX_STARTUP_OUTPUT

END_PREFIX = "END-"  # `around` may print this, the marker and `:STATUS:` when the program has ended
TAIL_BYTES = 4096
MAX_STDERR_BYTES = 1 << 20
MAX_SHOWN_CHARS = 300  # longer output is shortened in the middle for error messages
_UNREADABLE = r"[^\x20-\x7e\t\n\u00a0-\ud7ff\ue000-\ufffc]+"


class BecomeMethod(Protocol):
    """One way of becoming another user."""

    name: str
    pty: bool  # whether it must have a terminal from the start

    def command(self, options: BecomeOptions, argv: Sequence[str], key: str) -> list[str]:
        """Return the command that runs `argv` as the user. `key` is random text to make the prompt unique."""
        ...

    def has_prompt(self, output: bytes, key: str) -> bool:
        """Whether the output since the last answer ends in a password prompt."""
        ...

    def refusal(self, output: bytes) -> str | None:
        """Return the reason if `output` contains a refusal, otherwise None."""
        ...

    def needs_pty(self, output: bytes) -> bool:
        """Whether `output` shows that the method refused to run without a terminal."""
        ...


METHODS: Mapping[str, BecomeMethod] = {method.name: method for method in (Sudo(), Su(), Doas())}


def method_of(become: BecomeOptions) -> BecomeMethod:
    """Return the built-in method that `become` names. Raises BecomeError if the name is unknown."""
    method = METHODS.get(become.method)
    if method is None:
        hint = "; ".join(
            filter(None, (f"choose from {', '.join(sorted(METHODS))}", home_hint("become", become.method)))
        )
        raise BecomeError(become.method, become.user, f"unknown become method; {hint}")
    return method


async def method_for(become: BecomeOptions, argv: Sequence[str]) -> BecomeMethod:
    """Return the method that starts `argv`: a plugin or a built-in one. Raises BecomeError."""
    return method_of(become) if become.plugin is None else await become.plugin.method(become, argv)


@dataclass(slots=True)
class StartedProgram:
    """A program that has printed its marker.

    `line` is the rest of the marker's line, and `rest` is the standard output that was already read after that line.
    """

    process: Process
    line: str
    rest: bytes
    output: bytes = b""  # the tail of the output before the marker, from both streams
    errors: bytes = b""  # all of standard error, from before and after the marker
    has_terminal: bool = False


@dataclass(slots=True)
class _Transcript:
    """The output of a starting program, and the progress of the search for its marker."""

    marker: bytes
    argv: Sequence[str]  # the program's command, without the become method
    out: bytearray = field(default_factory=bytearray)  # standard output, from the marker on
    output: bytearray = field(default_factory=bytearray)  # the tail of both streams
    unanswered: bytearray = field(default_factory=bytearray)  # the part of `output` since the password was sent
    errors: bytearray = field(default_factory=bytearray)  # standard error
    answered: bool = False  # whether the password was sent
    total_bytes: int = 0
    marker_offset: int = -1  # in `out`; -1 until the marker arrives
    searched_up_to: int = 0  # `out` has been searched up to this offset for the end of the marker's line

    def record(self, data: bytes, *, out: bool) -> None:
        self.total_bytes += len(data)
        if out:
            self.out += data
            keep_bytes = len(self.marker) + 1
            if self.marker_offset < 0:
                self.marker_offset = self._find_marker()
            if len(self.out) > keep_bytes and self.marker_offset < 0:  # drop earlier output, but keep a partial marker
                self.out[:-keep_bytes] = b" "  # the space keeps the remainder from looking like the start of a line
        else:
            self.errors += data
            del self.errors[:-MAX_STDERR_BYTES]
        self.output += data
        self.unanswered += data
        for buffer in (self.output, self.unanswered):
            del buffer[: -2 * TAIL_BYTES]

    def marker_line(self) -> tuple[str, bytes] | None:
        """Return the marker's line and what follows it, once the line is complete."""
        offset = self.marker_offset
        end = self.out.find(b"\n", max(offset, self.searched_up_to)) if offset >= 0 else -1
        if end < 0:
            self.searched_up_to = len(self.out)
            return None
        line = bytes(self.out[offset + len(self.marker) : end]).decode("utf-8", "surrogateescape").strip()
        return line, bytes(self.out[end + 1 :])

    @property
    def has_marker(self) -> bool:
        """Whether the marker has arrived, even if its line is incomplete."""
        return self.marker_offset >= 0

    def _find_marker(self) -> int:
        """Return the offset of the marker in `out`, or -1. Only a marker at the start of a line counts.

        A marker in the middle of a line is only an echo of our command.
        """
        return 0 if self.out.startswith(self.marker) else self.out.find(b"\n" + self.marker) + 1 or -1


class NotStarted(RunnerError):  # noqa: N818  # named like HostUnreachable
    """The program exited or timed out before its marker. `status` is its exit status, or None after a timeout."""

    def __init__(self, status: int | None, output: str) -> None:
        self.status, self.output = status, output
        super().__init__(
            f"exited with status {status} before the command started: {output}" if status is not None else output
        )


async def start_program(
    connection: Connection,
    become: BecomeOptions | None,
    argv: Sequence[str],
    *,
    marker: str,
    first: bytes = b"",
    timeout: float = 15.0,  # noqa: ASYNC109  # limits the dialogue and raises its own error
    pty: bool = False,
    around: Sequence[str] = (),
) -> StartedProgram:
    """Start `argv`, as another user if `become` is set, and wait for the line that begins with `marker`.

    `first` is the data to write to the program's standard input. Without `become`, it is written at once. With
    `become`, it is written after the marker, because earlier input could be read as the password.

    `timeout` limits the wait, in seconds. With `pty`, the program gets a terminal even if the method needs none.
    `around` is a command that runs as the login user, and gets all the rest as its arguments.

    Raises BecomeError if the method refused, NotStarted if the marker never came, and HostUnreachable.
    """
    start = partial(_start_once, connection, around)
    if become is None:
        return await start(None, None, argv, marker, first, timeout, pty=pty)
    method = await method_for(become, argv)
    seconds = become.timeout or timeout
    try:
        return await start(method, become, argv, marker, first, seconds, pty=pty or method.pty)
    except _NeedsTerminal:
        return await start(method, become, argv, marker, first, seconds, pty=True)


def _ends_in_custom_prompt(prompts: Sequence[str], output: bytes) -> bool:
    """Whether the output ends in one of `prompts` followed by an ASCII or full-width colon."""
    text = output.decode("utf-8", "replace").rstrip()
    return any(text.endswith(prompt.rstrip(": ") + colon) for prompt in prompts for colon in ":：")  # noqa: RUF001  # full width on purpose


class _NeedsTerminal(Exception):  # noqa: N818  # control flow, not an error
    """The become method refused to run without a terminal, so the start has to be repeated with one."""


async def _start_once(  # noqa: PLR0917  # takes the arguments of start_program
    connection: Connection,
    around: Sequence[str],
    method: BecomeMethod | None,
    options: BecomeOptions | None,
    argv: Sequence[str],
    marker: str,
    first: bytes,
    timeout: float,  # noqa: ASYNC109  # limits the dialogue and raises its own error
    *,
    pty: bool,
) -> StartedProgram:
    key = secrets.token_hex(8)
    full_argv = method.command(options, argv, key) if method and options else list(argv)
    process = await connection.start([*around, *full_argv], pty=pty)
    transcript = _Transcript(marker.encode(), argv)
    try:
        if method is None:
            process.write(first)
        async with asyncio.timeout(timeout):
            line, rest = await _read_until_marker(process, transcript, method, options, key, pty=pty)
    except TimeoutError:
        process.close()
        raise _timeout_error(method, options, transcript, timeout) from None
    except BaseException:
        process.close()
        raise
    if method is not None:
        process.write(first)
    return StartedProgram(process, line, rest, bytes(transcript.output[-TAIL_BYTES:]), bytes(transcript.errors), pty)


async def _read_until_marker(
    process: Process,
    transcript: _Transcript,
    method: BecomeMethod | None,
    options: BecomeOptions | None,
    key: str,
    *,
    pty: bool,
) -> tuple[str, bytes]:
    """Read both streams until the marker arrives, and answer at most one prompt."""
    out = asyncio.ensure_future(process.read(65536))
    error = asyncio.ensure_future(process.read_error(65536))
    waiting = {out, error}
    try:
        while waiting:
            done, waiting = await asyncio.wait(waiting, return_when=asyncio.FIRST_COMPLETED)
            for task in sorted(done, key=lambda task: task is out):
                data = task.result()
                transcript.record(data, out=task is out)
                if data and task is out:
                    out = asyncio.ensure_future(process.read(65536))
                    waiting.add(out)
                elif data:
                    error = asyncio.ensure_future(process.read_error(65536))
                    waiting.add(error)
            started = transcript.marker_line()
            if started is not None:
                return started
            if transcript.total_bytes > MAX_STARTUP_OUTPUT:
                raise _abandoned_error(
                    method,
                    options,
                    transcript,
                    f"it wrote more than {MAX_STARTUP_OUTPUT} bytes before the command started",
                )
            if method is not None and options is not None:
                _handle_method_output(process, transcript, method, options, key, pty=pty)
    finally:
        for task in (out, error):
            task.cancel()
    status = await process.wait()
    raise _exit_error(method, options, transcript, status)


def _handle_method_output(
    process: Process, transcript: _Transcript, method: BecomeMethod, options: BecomeOptions, key: str, *, pty: bool
) -> None:
    """Handle the method's output: a prompt, a refusal, or a demand for a terminal."""
    output = bytes(transcript.unanswered)
    if not pty and method.needs_pty(output):
        raise _NeedsTerminal
    reason = method.refusal(output)
    if reason is not None:
        raise BecomeError(method.name, options.user, _elide_command(reason, transcript.argv))
    if not method.has_prompt(output, key) and not _ends_in_custom_prompt(options.prompts, output):
        return
    if transcript.answered:
        raise BecomeError(method.name, options.user, wrong_password(method.name))
    if options.password is None:
        raise BecomeError(method.name, options.user, missing_password(method.name))
    transcript.answered = True
    transcript.unanswered.clear()
    process.write(options.password.encode() + b"\n")


def _exit_error(
    method: BecomeMethod | None, options: BecomeOptions | None, transcript: _Transcript, status: int
) -> Exception:
    """Return the error for a program that exited with `status` before its marker's line was complete."""
    output = _output_for_message(transcript, options)
    # Status 77 is `remote.bootstrap.TOO_OLD`: become has worked, but the host's Python is too old.
    if method is None or options is None or status in (0, 77) or transcript.has_marker:
        return NotStarted(status, output)
    if transcript.argv[0] in output and re.search(r"not found|No such file|unable to execute", output):
        return NotStarted(127, output)
    if status == 127 and not transcript.answered:  # the shell's "command not found"
        return BecomeError(
            method.name, options.user, f"{options.exe or method.name} was not found on the host: {output}"
        )
    if transcript.answered:
        later_output = _output_for_message(transcript, options, transcript.unanswered)
        return BecomeError(
            method.name, options.user, f"refused: {later_output}" if later_output else wrong_password(method.name)
        )
    return BecomeError(
        method.name, options.user, f"exited with status {status}: {output}" if output else f"status {status}"
    )


def _timeout_error(
    method: BecomeMethod | None, options: BecomeOptions | None, transcript: _Transcript, seconds: float
) -> Exception:
    return _abandoned_error(method, options, transcript, f"no answer within {seconds:g} s")


def _abandoned_error(
    method: BecomeMethod | None, options: BecomeOptions | None, transcript: _Transcript, reason: str
) -> NotStarted | BecomeError:
    """Return the error for a program that was abandoned for `reason`."""
    output = _output_for_message(transcript, options)
    reason += f"; last output: {output!r}" if output else "; there was no output"
    if method is None or options is None:
        return NotStarted(None, reason)
    return BecomeError(method.name, options.user, reason)


def _elide_command(text: str, argv: Sequence[str]) -> str:
    """Replace any long echo of the command in `text` with an ellipsis, to keep error messages readable."""
    # Single arguments count too, because a shell starts its error messages with its $0 argument.
    for command in (shlex.join(argv), " ".join(argv), *argv):
        if len(command) > MAX_SHOWN_CHARS:
            text = text.replace(command, "…")
    return text


def _output_for_message(transcript: _Transcript, options: BecomeOptions | None, buffer: bytearray | None = None) -> str:
    """Return the tail of the output (or of `buffer`) for an error message.

    Any echo of the password or of our command is removed, and long output is shortened.
    """
    text = (transcript.output if buffer is None else buffer)[-TAIL_BYTES:].decode("utf-8", "replace")
    if options is not None and options.password:
        text = text.replace(options.password, MASK)
    text = re.sub(rf"{END_PREFIX}{re.escape(transcript.marker.decode())}:\d+:", "", text)
    text = _elide_command(text.replace("\r", ""), transcript.argv)
    if 20 * len(re.findall(_UNREADABLE, text)) > len(text):  # more than one unreadable run per 20 characters
        return "binary data"
    text = re.sub(_UNREADABLE, "…", text)
    lines = [
        line.rstrip()
        for line in text.splitlines()
        if len(line) <= MAX_SHOWN_CHARS or transcript.marker.decode() not in line
    ]
    text = "\n".join(line for line in lines if line.strip(" \t…^"))
    text = text.strip()
    return (
        text
        if len(text) <= MAX_SHOWN_CHARS
        else f"{text[: MAX_SHOWN_CHARS // 2].rstrip()} … {text[-MAX_SHOWN_CHARS // 2 :].lstrip()}"
    )
