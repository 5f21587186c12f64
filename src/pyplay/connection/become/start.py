"""Become another user: handle the dialogue between starting a program and its first output.

Each method (one file each: `sudo`, `su`, `doas`) defines its argv, prompt and refusals. The program writes a marker as
soon as it runs; all earlier output, such as lectures and prompts, comes from the method. The password is written to
standard input once, and only when prompted. A second prompt means that it was wrong.
"""

from __future__ import annotations

import asyncio
import re
import secrets
import shlex
from dataclasses import field
from typing import TYPE_CHECKING, Protocol

from pyplay.connection.base import missing_password, wrong_password
from pyplay.connection.become.doas import Doas
from pyplay.connection.become.su import Su
from pyplay.connection.become.sudo import Sudo
from pyplay.connection.stream import GREETING
from pyplay.diagnostics.errors import BecomeError, RunnerError
from pyplay.remote.module_utils.no_log import MASK
from pyplay.source.collection_homes import home_hint
from pyplay.startup.dataclass import dataclass
from pyplay.startup.patterns import late_pattern

if TYPE_CHECKING:
    from collections.abc import Mapping, Sequence

    from pyplay.connection.base import BecomeOptions, Connection, Process

TAIL = 4096
ERRORS = 1 << 20  # bytes of standard error that are kept
SHOWN = 300  # characters of output shown in an error, from its beginning and end
_UNREADABLE = late_pattern(r"[^\x20-\x7e\t\n\u00a0-\ud7ff\ue000-\ufffc]+")


class BecomeMethod(Protocol):
    """One way of becoming another user."""

    name: str
    pty: bool  # whether it must have a terminal from the start

    def command(self, options: BecomeOptions, argv: Sequence[str], key: str) -> list[str]:
        """Return the command that runs `argv` as the user; `key` is a random text for the prompt."""
        ...

    def asks(self, output: bytes, key: str) -> bool:
        """Whether the output since the last answer ends in a password prompt."""
        ...

    def refusal(self, output: bytes) -> str | None:
        """Return the reason if `output` contains a refusal, otherwise None."""
        ...

    def wants_pty(self, output: bytes) -> bool:
        """Whether it refused because it needs a terminal."""
        ...


METHODS: Mapping[str, BecomeMethod] = {method.name: method for method in (Sudo(), Su(), Doas())}


def method_of(become: BecomeOptions) -> BecomeMethod:
    """Return the way of becoming another user that `become` names. Raises BecomeError if there is none of that name."""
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
class Started:
    """A program that has written its marker: `line` is the rest of the marker's line, `rest` what came after it."""

    process: Process
    line: str
    rest: bytes
    output: bytes = b""  # the tail of the output before the marker, from both streams
    errors: bytes = b""  # all of standard error, from before and after the marker


@dataclass(slots=True)
class _Transcript:
    """The output received so far."""

    marker: bytes
    words: Sequence[str]  # the command
    out: bytearray = field(default_factory=bytearray)
    output: bytearray = field(default_factory=bytearray)
    unanswered: bytearray = field(default_factory=bytearray)
    errors: bytearray = field(default_factory=bytearray)
    answered: bool = False
    heard: int = 0  # bytes in all
    at: int = -1  # where the marker is
    passed: int = 0  # how far the marker's line has been searched for its end

    def hear(self, data: bytes, *, out: bool) -> None:
        self.heard += len(data)
        if out:
            self.out += data
            kept = len(self.marker) + 1
            if self.at < 0:
                self.at = self._place()
            if len(self.out) > kept and self.at < 0:  # discard the host's noise, however long
                self.out[:-kept] = b" "  # must not look like the start of a line
        else:
            self.errors += data
            del self.errors[:-ERRORS]
        self.output += data
        self.unanswered += data
        for heard in (self.output, self.unanswered):
            del heard[: -2 * TAIL]

    def marker_line(self) -> tuple[str, bytes] | None:
        """Return the marker's line and what follows it, once the line is complete."""
        at = self.at
        end = self.out.find(b"\n", max(at, self.passed)) if at >= 0 else -1
        if end < 0:
            self.passed = len(self.out)
            return None
        line = bytes(self.out[at + len(self.marker) : end]).decode("utf-8", "surrogateescape").strip()
        return line, bytes(self.out[end + 1 :])

    @property
    def begun(self) -> bool:
        """Whether the marker has arrived, even if its line is incomplete."""
        return self.at >= 0

    def _place(self) -> int:
        """Return where the marker begins a line, or -1 if it does not.

        A marker in the middle of a line is only an echo of our command.
        """
        return 0 if self.out.startswith(self.marker) else self.out.find(b"\n" + self.marker) + 1 or -1


class NotStarted(RunnerError):  # noqa: N818  # named like HostUnreachable
    """The program exited or timed out before its marker. `status` is its exit status, or None if it still runs."""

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
) -> Started:
    """Start `argv`, as another user if `become` is set, and wait for the line that begins with `marker`.

    `first` is written to its standard input: at once without `become`, otherwise after the marker (earlier input could
    be read as the password). `timeout` (seconds) bounds the whole conversation.
    Raises BecomeError if becoming was refused, NotStarted if the program ended without a marker, HostUnreachable.
    """
    if become is None:
        return await _begin(connection, None, None, argv, marker, first, timeout, pty=False)
    method = await method_for(become, argv)
    seconds = become.timeout or timeout
    try:
        return await _begin(connection, method, become, argv, marker, first, seconds, pty=method.pty)
    except _NeedsTerminal:
        return await _begin(connection, method, become, argv, marker, first, seconds, pty=True)


def _asks_in(prompts: Sequence[str], output: bytes) -> bool:
    """Whether the output ends in one of `prompts` and a colon, ASCII or full width."""
    text = output.decode("utf-8", "replace").rstrip()
    return any(text.endswith(prompt.rstrip(": ") + colon) for prompt in prompts for colon in ":：")  # noqa: RUF001  # as said


class _NeedsTerminal(Exception):  # noqa: N818  # control flow, not an error
    """The method wants a terminal."""


async def _begin(  # noqa: PLR0917  # start_program, once or twice
    connection: Connection,
    method: BecomeMethod | None,
    options: BecomeOptions | None,
    argv: Sequence[str],
    marker: str,
    first: bytes,
    timeout: float,  # noqa: ASYNC109  # as above
    *,
    pty: bool,
) -> Started:
    key = secrets.token_hex(8)
    words = method.command(options, argv, key) if method and options else list(argv)
    process = await connection.start(words, pty=pty)
    talk = _Transcript(marker.encode(), argv)
    try:
        if method is None:
            process.write(first)
        async with asyncio.timeout(timeout):
            line, rest = await _converse(process, talk, method, options, key, pty=pty)
    except TimeoutError:
        process.close()
        raise _silence(method, options, talk, timeout) from None
    except BaseException:
        process.close()
        raise
    if method is not None:
        process.write(first)
    return Started(process, line, rest, bytes(talk.output[-TAIL:]), bytes(talk.errors))


async def _converse(
    process: Process,
    talk: _Transcript,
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
                talk.hear(data, out=task is out)
                if data and task is out:
                    out = asyncio.ensure_future(process.read(65536))
                    waiting.add(out)
                elif data:
                    error = asyncio.ensure_future(process.read_error(65536))
                    waiting.add(error)
            started = talk.marker_line()
            if started is not None:
                return started
            if talk.heard > GREETING:
                raise _not_begun(
                    method, options, talk, f"it wrote more than {GREETING} bytes before the command started"
                )
            if method is not None and options is not None:
                _answer(process, talk, method, options, key, pty=pty)
    finally:
        for task in (out, error):
            task.cancel()
    status = await process.wait()
    raise _ended(method, options, talk, status)


def _answer(
    process: Process, talk: _Transcript, method: BecomeMethod, options: BecomeOptions, key: str, *, pty: bool
) -> None:
    """Handle the method's output: a prompt, a refusal, or a demand for a terminal."""
    output = bytes(talk.unanswered)
    if not pty and method.wants_pty(output):
        raise _NeedsTerminal
    reason = method.refusal(output)
    if reason is not None:
        raise BecomeError(method.name, options.user, _elided(reason, talk.words))
    if not method.asks(output, key) and not _asks_in(options.prompts, output):
        return
    if talk.answered:
        raise BecomeError(method.name, options.user, wrong_password(method.name))
    if options.password is None:
        raise BecomeError(method.name, options.user, missing_password(method.name))
    talk.answered = True
    talk.unanswered.clear()
    process.write(options.password.encode() + b"\n")


def _ended(method: BecomeMethod | None, options: BecomeOptions | None, talk: _Transcript, status: int) -> Exception:
    output = _shown(talk, options)
    if method is None or options is None or status in (0, 77) or talk.begun:
        return NotStarted(status, output)
    if talk.words[0] in output and re.search(r"not found|No such file|unable to execute", output):
        return NotStarted(127, output)
    if status == 127 and not talk.answered:  # the shell's "command not found"
        return BecomeError(
            method.name, options.user, f"{options.exe or method.name} was not found on the host: {output}"
        )
    if talk.answered:
        since = _shown(talk, options, talk.unanswered)
        return BecomeError(method.name, options.user, f"refused: {since}" if since else wrong_password(method.name))
    return BecomeError(
        method.name, options.user, f"exited with status {status}: {output}" if output else f"status {status}"
    )


def _silence(
    method: BecomeMethod | None, options: BecomeOptions | None, talk: _Transcript, seconds: float
) -> Exception:
    return _not_begun(method, options, talk, f"no answer within {seconds:g} s")


def _not_begun(
    method: BecomeMethod | None, options: BecomeOptions | None, talk: _Transcript, reason: str
) -> NotStarted | BecomeError:
    """Return the error for a program that was abandoned for `reason`."""
    output = _shown(talk, options)
    reason += f"; last output: {output!r}" if output else "; there was no output"
    if method is None or options is None:
        return NotStarted(None, reason)
    return BecomeError(method.name, options.user, reason)


def _elided(text: str, words: Sequence[str]) -> str:
    """Remove any echo of the command from `text`; a Runner's command is too long to be useful in a message."""
    for command in (shlex.join(words), " ".join(words), *words):  # shells begin their errors with the word for $0
        if len(command) > SHOWN:
            text = text.replace(command, "…")
    return text


def _shown(talk: _Transcript, options: BecomeOptions | None, heard: bytearray | None = None) -> str:
    """Return the tail of the output (or of `heard`), without any echo of the password or of our command."""
    text = (talk.output if heard is None else heard)[-TAIL:].decode("utf-8", "replace")
    if options is not None and options.password:
        text = text.replace(options.password, MASK)
    text = _elided(text.replace("\r", ""), talk.words)
    if 20 * len(_UNREADABLE.findall(text)) > len(text):
        return "binary data"
    text = _UNREADABLE.sub("…", text)
    lines = [line.rstrip() for line in text.splitlines() if len(line) <= SHOWN or talk.marker.decode() not in line]
    text = "\n".join(line for line in lines if line.strip(" \t…^"))
    text = text.strip()
    return text if len(text) <= SHOWN else f"{text[: SHOWN // 2].rstrip()} … {text[-SHOWN // 2 :].lstrip()}"
