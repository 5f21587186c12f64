"""A host that breaks the Runner protocol is reported at once with the reason, without hangs or memory growth."""

from __future__ import annotations

import resource
import textwrap
import time
from typing import TYPE_CHECKING, Any

import pytest
from hosts import builder, drive, local_options
from standins import SHEBANG

from pyplay.base.diagnostics.errors import PyplayError, RunnerError
from pyplay.transport.connection.open import Connector
from pyplay.transport.shipping.client import MAX_RENEWALS, RunnerClient
from pyplay.transport.shipping.module_call import PipelinePlace
from pyplay.transport.shipping.session import LIMITS, MAX_FRAMES_PER_SECOND, SessionLimits

if TYPE_CHECKING:
    from pathlib import Path

PROGRAM = """
{shebang}
import os, sys, json, time
def out(data):
    while data:
        data = data[os.write(1, data):]
def frame(kind, call, header=None, body=b""):
    head = b"" if header is None else json.dumps(header).encode()
    return bytes((kind,)) + b"".join(n.to_bytes(4, "big") for n in (call, len(head), len(body))) + head + body
SETUP, CALL, CANCEL, PING, CHUNK, NEED, RESULT, LINE, ACK, OUT, ERR, STREAM, RENEW, BARRED = range(1, 15)
out(("\\n" + sys.argv[-1] + " 3.11.0 x-y /usr/bin/python3\\n").encode())
read = sys.stdin.buffer.read
def wait_for(kind):
    while True:
        head = read(13)
        read(int.from_bytes(head[5:9], "big") + int.from_bytes(head[9:], "big"))
        if head[0] == kind:
            return
def called():
    read(int(read(8), 16))  # the Runner's own code
    wait_for(CALL)
{body}
time.sleep(900)
"""
DONE = 'frame(RESULT, 1, {"rc": 0, "out": 2, "used": False}, b"{}")'


def call_it(
    tmp_path: Path, body: str, place: PipelinePlace | None = None, limits: SessionLimits = LIMITS, **how: Any
) -> Any:
    """Call a module on a fake Runner, which executes `body` when it gets the call."""
    path = tmp_path / "python"
    text = textwrap.dedent(PROGRAM).replace("{shebang}", SHEBANG).replace("{body}", textwrap.dedent(body))
    path.write_text(text.lstrip())
    path.chmod(0o755)

    async def go() -> Any:
        connector = Connector()
        try:
            connection = await connector.open(local_options())
            client = await RunnerClient.start(connection, None, str(path), host="h", address="here", limits=limits)
            try:
                if place is not None:
                    return await (await client.session()).send(client.prepare(builder().build("ping"), {}), place)
                return await client.call(builder().build("ping"), {}, **how)
            finally:
                await client.close()
        finally:
            await connector.close()

    return drive(go())


BREACHES = {
    "an answer to another call": ('out(frame(RESULT, 7, {"rc": 0, "out": 0, "used": False}))', "RESULT of call 7"),
    "an answer to no call": ('out(frame(RESULT, 0, {"rc": 0, "out": 0, "used": False}))', "RESULT of call 0"),
    "a status that is none": (
        'out(frame(RESULT, 1, {"rc": None, "out": 0, "used": False}))',
        "an invalid header",
    ),
    "a list for a header": ('out(bytes((RESULT,)) + b"\\0\\0\\0\\1\\0\\0\\0\\2\\0\\0\\0\\0[]")', "an invalid header"),
    "a name that is no text": ('out(frame(NEED, 1, None, b"\\xff") * 100)', "NEED of call 1"),
    "contents asked for without end": ('while True: out(frame(NEED, 1, None, b"x"))', "NEED of call 1"),
    "acknowledged what was not sent": ("out(frame(ACK, 1))", "ACK of call 1"),
    "pings without end": ("while True: out(frame(PING, 0))", "PING of call 0"),
    "barred what follows nothing": ("out(frame(BARRED, 1))", "BARRED of call 1"),
    "renewed what it was not asked": ("out(frame(RENEW, 99))", "RENEW of call 99"),
    "lines that nobody listens to": ('out(frame(LINE, 1, None, b"x"))', "LINE of call 1"),
    "a stream that nobody takes": ('out(frame(STREAM, 1, None, b"x"))', "STREAM of call 1"),
    "text": ('out(b"Segmentation fault (core dumped)")', "invalid data instead of frames"),
    "zeros": ("while True: out(bytes(65536))", "invalid data instead of frames"),
    "a renewed Runner that wants to be renewed": ("out(frame(RENEW, 1))", f"{MAX_RENEWALS} Runners in a row"),
    "output without end": ('while True: out(frame(OUT, 1, None, b"x" * 65536))', "wrote more than"),
    "errors without end": ("while True: os.write(2, bytes(65536))", "bytes to standard error"),
}


@pytest.mark.parametrize(("body", "reason"), BREACHES.values(), ids=BREACHES)
def test_a_breach_of_the_protocol_ends_the_call_with_its_reason(tmp_path: Path, body: str, reason: str) -> None:
    before = resource.getrusage(resource.RUSAGE_SELF).ru_maxrss
    with pytest.raises(PyplayError, match=reason):
        call_it(tmp_path, f"called()\n{body}")
    assert resource.getrusage(resource.RUSAGE_SELF).ru_maxrss - before < 600_000


def test_the_first_call_of_a_pipeline_cannot_be_barred(tmp_path: Path) -> None:
    with pytest.raises(RunnerError, match="BARRED of call 1"):
        call_it(tmp_path, "called()\nout(frame(BARRED, 1))", PipelinePlace(1))


@pytest.mark.long
def test_frames_for_a_cancelled_call_are_ignored(tmp_path: Path) -> None:
    body = (
        f'called()\nout(frame(OUT, 1, None, b"x" * 9))\nwait_for(CANCEL)\nout(frame(OUT, 1, None, b"x"))\nout({DONE})'
    )
    with pytest.raises(TimeoutError):
        call_it(tmp_path, body, timeout=0.5)


@pytest.mark.parametrize("stream", [1, 2])
def test_endless_output_before_the_greeting_is_given_up_at_once(tmp_path: Path, stream: int) -> None:
    path = tmp_path / "python"
    path.write_text(f"#!/bin/sh\nexec yes aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa >&{stream}\n")
    path.chmod(0o755)

    async def go() -> None:
        connector = Connector()
        try:
            await RunnerClient.start(await connector.open(local_options()), None, str(path), host="h", address="here")
        finally:
            await connector.close()

    before = resource.getrusage(resource.RUSAGE_SELF).ru_maxrss
    with pytest.raises(RunnerError, match="it wrote more than 1048576 bytes before the command started"):
        drive(go())
    assert resource.getrusage(resource.RUSAGE_SELF).ru_maxrss - before < 60_000


def test_empty_frames_count_as_output(tmp_path: Path) -> None:
    with pytest.raises(RunnerError, match="wrote more than"):
        call_it(tmp_path, "called()\nwhile True: out(frame(OUT, 1))", limits=SessionLimits(output=10_000))


def test_a_stream_of_empty_pieces_ends(tmp_path: Path) -> None:
    limits = SessionLimits(tiny_pieces=100)
    with pytest.raises(RunnerError, match="STREAM of call 1"):
        call_it(tmp_path, "called()\nwhile True: out(frame(STREAM, 1))", limits=limits, sink=lambda _: None)


@pytest.mark.long
def test_a_flood_of_frames_is_read_slowly(tmp_path: Path) -> None:
    begin = time.monotonic()
    call_it(tmp_path, f"called()\nout(frame(OUT, 1) * 30_000)\nout({DONE})\nsys.exit()")
    assert time.monotonic() - begin > 10_000 / MAX_FRAMES_PER_SECOND
