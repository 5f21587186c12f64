"""Output from a host before login, or before its program starts, is read in linear time."""

from __future__ import annotations

import asyncio
from types import SimpleNamespace
from typing import TYPE_CHECKING, Any, cast

import pytest
from hypothesis import example, given, settings
from hypothesis import strategies as st
from timing import is_linear

from pyplay.base.diagnostics.errors import BecomeError, RunnerError
from pyplay.transport.connection.base import BecomeOptions, ConnectionOptions
from pyplay.transport.connection.become.start import METHODS, _handle_method_output, _output_for_message, _Transcript
from pyplay.transport.connection.containers.connection import _last_lines, _read_until_marker
from pyplay.transport.connection.openssh.askpass import PromptAnswerer
from pyplay.transport.connection.openssh.failures import explain_exit
from pyplay.transport.shipping.interpreter import hit_process_limit, never_ran, parse_hello

if TYPE_CHECKING:
    from collections.abc import Callable, Iterator

PIECES = ["a", "1", " ", "\n", "\r", ":", "'", "(", ")", "@", "[", "{", "key ", "password", "password:", "Password: "]
PIECES += [
    "is not in the sudoers file",
    "I'm sorry ",
    "can't do that",
    "user '",
    "su: ",
    "doas: ",
    "key fingerprint is ",
]
PIECES += ["SHA256:", "Permission denied (", "x@y: ", "connect to host x port 1", "Offending key in ", "for the ", "\0"]
PIECES += ["Connection closed", "REMOTE HOST IDENTIFICATION HAS CHANGED", "Received disconnect from x port 22:", "'s"]
PIECES += ["fork: ", "BlockingIOError", "host '", "é", "\x1b", "MARK"]


class Mute:
    """A fake process that discards its input, and returns its output in pieces of a fixed size."""

    def __init__(self, said: bytes = b"", size: int = 64) -> None:
        self._pieces: Iterator[bytes] = iter([said[at : at + size] for at in range(0, len(said), size)])

    def write(self, data: bytes) -> None:
        del data

    async def read(self, size: int) -> bytes:
        del size
        return next(self._pieces, b"")


def _become(method: str) -> Callable[[str], object]:
    options = BecomeOptions(method=method, password="x")

    def read(text: str) -> object:
        said, talk = text.encode(), _Transcript(b"MARK", ["python3"])
        for at in range(0, len(said), 512):
            for out in (True, False):
                talk.record(said[at : at + 512], out=out)
                talk.marker_line()
                try:
                    _handle_method_output(cast("Any", Mute()), talk, METHODS[method], options, "key", pty=True)
                except BecomeError:
                    return None
        return _output_for_message(talk, options)

    return read


def _answers() -> PromptAnswerer:
    target: Any = SimpleNamespace(
        address="h",
        name="h",
        key_name="h",
        port=22,
        key_port=22,
        user="me",
        connect_timeout=10,
        known_hosts_file="known",
    )

    async def ask(_path: str, _times: int) -> str | None:
        return None

    return PromptAnswerer(ConnectionOptions(password="x"), target, ask_passphrase=ask)


def _prompt(text: str) -> object:
    answers = _answers()
    for prompt in (text, f"passphrase {text}", f"(yes/no {text}"):
        asyncio.run(answers.answer("", prompt))
    return answers.unanswered


def _hello(text: str) -> object:
    try:
        return parse_hello(text, None)
    except RunnerError:
        return never_ran(None, 1), hit_process_limit(text)


def _fault(text: str) -> object:
    return explain_exit(text.splitlines(), 255, _answers())


def _engine(text: str) -> object:
    return _last_lines(text.encode()), asyncio.run(_read_until_marker(cast("Any", Mute(text.encode())), b"MARK"))


READERS: dict[str, Callable[[str], object]] = {
    **{method: _become(method) for method in METHODS},
    "prompts of a login": _prompt,
    "a Runner's first line": _hello,
    "the end of ssh": _fault,
    "an engine's words": _engine,
}


@pytest.mark.parametrize("name", READERS)
@settings(max_examples=10, deadline=None)
@example(["is not in the sudoers file"[:1]])
@example(["password:"])
@example(["MARK", "a"])
@example(["key '", " ("])
@example(["x@"])
@given(st.lists(st.sampled_from(PIECES), min_size=1, max_size=4))
def test_output_of_a_host_is_read_in_linear_time(name: str, pieces: list[str]) -> None:
    unit, head = "".join(pieces), pieces[0]

    def work(size: int) -> object:
        return READERS[name](head + unit * (size // len(unit)))

    assert is_linear(work, small=1 << 13), f"{unit!r} again and again"
