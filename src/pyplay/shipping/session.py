"""The controller's end of the connection to one Runner, the Python process that runs modules on a host.

A session sends module calls, matches the answers to them, and exchanges heartbeats. Several calls can be in progress at
once. docs/internals/runner.md describes the protocol, which uses these terms:

- A *frame* is one message (`frames`).
- A *part* is one source file of a module (`parts`).
- A *blob* is file content that a module may request during its call.
- A *pipeline* is a sequence of calls that are sent without waiting for results. The Runner runs them in order.
"""

from __future__ import annotations

import asyncio
import time
from contextlib import suppress
from dataclasses import field
from typing import TYPE_CHECKING, Any

from pyplay.diagnostics.errors import HostUnreachable, PyplayError, RunnerEnded, RunnerError
from pyplay.shipping.call_status import CallState, CallStatus, with_running_command
from pyplay.shipping.frames import HEAD, FrameKind, FrameSplitter, encode_frame
from pyplay.shipping.payload import JOB_PARTS, LOGIN_PARTS, later_parts
from pyplay.shipping.quota import cost_of
from pyplay.shipping.result import CallResult
from pyplay.source import inputs
from pyplay.startup.dataclass import dataclass

if TYPE_CHECKING:
    from collections.abc import AsyncIterator, Awaitable, Callable, Mapping

    from pyplay.connection.base import Process
    from pyplay.shipping.build import BuiltModule
    from pyplay.shipping.frames import Frame
    from pyplay.shipping.interpreter import Interpreter
    from pyplay.shipping.login import LoginDescription
    from pyplay.shipping.quota import Quota

PIECE = 1 << 17
MAX_UNACKNOWLEDGED = 16  # chunks of file content that may be in transit for one call
EXTRA_BLOB_REQUESTS = 16  # a call may make two requests per blob, plus this many
MAX_ATTACHED_BLOB = 1 << 16
BLOB_CREDIT = 8  # blobs are attached until this many calls in a row have not needed theirs
MAX_OUTPUT = 1 << 28
MIN_FRAME_COST = 64  # an output frame counts as at least this many bytes, since storing it takes memory
MANY_FRAMES = 500  # in one read; only a flood has more
MAX_FRAMES_PER_SECOND = 50_000
MAX_STDERR = 1 << 24  # bytes that a Runner may write to standard error, which is only for fatal errors

_PROBE_SECONDS = 2.0  # between the pings of `silence`
_MAX_CLOCK_DRIFT = 1.0  # seconds; any more means that this process or machine was suspended
_FINAL_STATES: Mapping[int, CallState] = {
    FrameKind.RESULT: CallState.FINISHED,
    FrameKind.CANCELLED: CallState.CANCELLED,
    FrameKind.BARRED: CallState.NOT_STARTED,
    FrameKind.RENEW: CallState.NOT_STARTED,
}

Blob = bytes | str  # content, or the path of a local file


@dataclass(frozen=True, slots=True)
class SessionLimits:
    """How much silence and output a session tolerates."""

    heartbeat: float = 30.0  # seconds of silence after which an idle Runner exits
    patience: float = 300.0  # seconds of silence after which the controller gives up on the Runner
    grace: float = 30.0  # seconds that the Runner gives running modules to end
    output: int = MAX_OUTPUT  # bytes per call
    tiny_pieces: int = 100_000  # very short pieces that one call may stream; files in /proc can cause many


LIMITS = SessionLimits()


class RunnerStale(Exception):  # noqa: N818  # a normal answer, not an error
    """The Runner did not start the call and must be replaced: its environment has changed, or it was idle too long."""


class CallHeld(Exception):  # noqa: N818  # a normal answer, not an error
    """The Runner did not start a call that was sent ahead, for example because a file that it uses has changed."""


@dataclass(frozen=True, slots=True)
class ModuleCall:
    """A call that is ready to be sent. `RunnerClient.prepare` creates it, and explains `blobs`, `sink` and `on_line`.

    `args` is the JSON for the module's standard input. `plain` is the content of the argument file, if the module reads
    one. `options` go into the frame's header.
    """

    module: BuiltModule
    args: bytes
    plain: bytes
    blobs: Mapping[str, Blob]
    sink: Callable[[bytes], None] | None
    on_line: Callable[[str], None] | None
    options: Mapping[str, Any]
    quota: Quota | None = None
    status: CallStatus = field(default_factory=CallStatus)


@dataclass(frozen=True, slots=True)
class PipelinePlace:
    """A call's position in a pipeline. The Runner starts a pipeline's calls one at a time, in the order of sending.

    Attributes:
        pipeline: The number of the pipeline, starting at 1.
        follows: None if the call starts regardless of earlier calls. Otherwise, a list with (path, ctime in ns, size,
            inode) for each controller file that the call uses. The Runner then holds the call back in these cases:
            - an earlier call was held back, or has found that its host differs from the plan;
            - the host can see one of the files, and the file has changed, as can happen on localhost.
    """

    pipeline: int
    follows: list[list[object]] | None = None

    def header(self) -> dict[str, Any]:
        """Return the pipeline fields for the call's frame header."""
        place = {"pipeline": self.pipeline}
        return place if self.follows is None else {**place, "follows": self.follows}


@dataclass(slots=True)
class _Call:
    """A call that has not been answered yet."""

    answer: asyncio.Future[CallResult]
    status: CallStatus
    blobs: Mapping[str, Blob]
    sink: Callable[[bytes], None] | None
    on_line: Callable[[str], None] | None
    pipeline: int = 0
    ahead: bool = False  # sent before the previous result was known, so the Runner may hold it back
    asked: bool = False  # the Runner has asked whether to start it
    clock_offset: float = 0  # `_clock_offset` when it was sent
    out: list[bytes] = field(default_factory=list[bytes])
    err: list[bytes] = field(default_factory=list[bytes])
    size: int = 0
    quota: Quota | None = None
    cost: int = 0  # what the call has taken from `quota`
    tiny_pieces: int = 0  # streamed pieces smaller than MIN_FRAME_COST
    send_permits: asyncio.Semaphore = field(default_factory=lambda: asyncio.Semaphore(MAX_UNACKNOWLEDGED))
    unacknowledged: int = 0  # chunks that the Runner has not acknowledged yet
    blob_requests: int = 0
    feeders: set[asyncio.Task[None]] = field(default_factory=set["asyncio.Task[None]"])


class RunnerSession:
    """The controller's end of one Runner. Made by `RunnerClient`."""

    def __init__(
        self,
        process: Process,
        interpreter: Interpreter,
        host: str,
        address: str,
        *,
        login: LoginDescription | None,
        compiled: bool,
        rest: bytes,
        limits: SessionLimits = LIMITS,
    ) -> None:
        self._limits = limits
        self._process = process
        self._compiled = compiled  # our sources are sent as bytecode
        self._login_parts = LOGIN_PARTS if login else ()  # a Runner for a single call need not watch its login
        self._sent_as_code: set[str] = set()
        self.interpreter = interpreter
        self._host, self._address = host, address
        self._calls: dict[int, _Call] = {}
        self._number = 0
        self._sent: set[str] = set()
        self._unanswered_pings = 0
        self._discarded_bytes = 0  # received for calls that were cancelled or have failed
        self._blob_credit = 0
        self._splitter = FrameSplitter()
        self._fatal_error: Exception | None = None
        self._interrupted: dict[int, CallStatus] = {}  # the calls that `interrupt` has no answer about yet
        self._all_stopped: asyncio.Event | None = None  # made by `interrupt`
        self.silent = False  # lost because it stopped responding
        self._stderr_tail = bytearray()
        loop = asyncio.get_running_loop()
        self._loop = loop
        self._last_sent = self._last_probe = loop.time()
        self._is_probing = False  # nothing has arrived since the last ping of `silence`
        self._beat = min(limits.heartbeat, limits.patience) / 3
        self._silent_beats = 0  # counted, not timed, so that a pause of this process is not held against the host
        self._timer = loop.call_later(self._beat, self._heartbeat)
        setup = {"heartbeat": limits.heartbeat, "grace": limits.grace, "login": login}
        process.write(encode_frame(FrameKind.SETUP, 0, setup))
        self._tasks = [asyncio.create_task(self._listen(rest)), asyncio.create_task(self._read_stderr())]
        self._tasks[0].add_done_callback(self._on_listener_done)

    @property
    def alive(self) -> bool:
        """Whether the Runner is alive, as far as is known without asking it.

        An interrupted one counts as alive. A task that replaced it would close it before it has said what it started.
        """
        return self._fatal_error is None or self._all_stopped is not None

    @property
    def expired(self) -> bool:
        """Whether the Runner has exited because it was idle and heard nothing from us."""
        return isinstance(self._fatal_error, RunnerStale)

    @property
    def idle(self) -> bool:
        """Whether no call is under way."""
        return not self._calls

    @property
    def host(self) -> str:
        """The name of the Runner's host."""
        return self._host

    def patience_left(self) -> float:
        """Return after how many more seconds of silence the Runner is given up."""
        return self._limits.patience - self._silent_beats * self._beat + self._timer.when() - self._loop.time()

    def silence(self) -> float:
        """Return for how many seconds the Runner has left a ping unanswered. Regular calls keep the pings going."""
        now = self._loop.time()
        if not self._is_probing and self._fatal_error is None and now - self._last_probe >= _PROBE_SECONDS:
            self._is_probing, self._last_probe = True, now
            self._ping()
        return now - self._last_probe if self._is_probing else 0

    async def wait_idle(self) -> None:
        """Wait until every call has been answered, or the Runner is lost."""
        while self._calls and self._fatal_error is None:
            await asyncio.wait([call.answer for call in self._calls.values()])
            await asyncio.sleep(0)  # lets the callers remove their finished calls from `_calls`

    def send(self, request: ModuleCall, place: PipelinePlace | None = None) -> Awaitable[CallResult]:
        """Send a call at once, and return an awaitable for its result. The caller must await it.

        Cancelling the awaitable terminates the module. The awaitable raises:

        - RunnerStale if the Runner must be replaced first;
        - CallHeld if the Runner held the call back;
        - HostUnreachable if the Runner is lost;
        - RunnerError for any other problem.
        """
        if self._fatal_error is not None:
            raise self._fatal_error
        self._number += 1
        options = request.options if place is None else {**request.options, **place.header()}
        call = _Call(self._loop.create_future(), request.status, request.blobs, request.sink, request.on_line)
        call.pipeline, call.ahead, call.quota = options.get("pipeline", 0), "follows" in options, request.quota
        data = self._call_frame(self._number, request, call, options)
        self._calls[self._number] = call
        call.status.state, call.status.session, call.status.received = CallState.SENT, self, 0
        call.clock_offset = self._clock_offset()
        self._write(data)
        return self._wait_for_result(self._number, call, large=len(data) > PIECE)

    async def _wait_for_result(self, number: int, call: _Call, *, large: bool) -> CallResult:
        try:
            if large:
                await self._process.drain()
            return await call.answer
        except asyncio.CancelledError:
            if self._fatal_error is None:
                self._write(encode_frame(FrameKind.CANCEL, number))
            raise
        finally:
            self._calls.pop(number, None)
            for task in call.feeders:
                task.cancel()

    def interrupt(self) -> asyncio.Event:
        """Cancel all calls, except those of modules that set `finish`. The session takes no further calls.

        The status of each call is updated as the Runner answers. The returned event is set once no more is expected.
        """
        if self._all_stopped is None:
            self._all_stopped = asyncio.Event()
            if self._fatal_error is None:
                self._fatal_error = self._unreachable_error("the run was interrupted")
                self._interrupted = {n: call.status for n, call in self._calls.items() if not call.answer.done()}
                self._write(encode_frame(FrameKind.CANCEL, 0))
                self._ping()
            if not self._interrupted:
                self._all_stopped.set()
        return self._all_stopped

    def detach(self) -> None:
        """Tell the Runner to exit once its running calls have ended. No other call starts, and none is cancelled."""
        self._fatal_error = self._fatal_error or self._unreachable_error("the connection was closed")
        self._timer.cancel()
        self._process.write(encode_frame(FrameKind.CLOSE, 0))  # a terminal does not forward end-of-file

    async def close(self) -> None:
        """Detach from the Runner, and release the process."""
        self.detach()
        self._process.write_eof()
        if self.idle and not self._interrupted:
            with suppress(TimeoutError, PyplayError):
                await asyncio.wait_for(self._process.wait(), 2)
        self._fail(self._unreachable_error("the connection was closed"))
        for task in self._tasks:
            task.cancel()
        await asyncio.gather(*self._tasks, return_exceptions=True)

    # -- sending ------------------------------------------------------------------------------------------------

    def _write(self, data: bytes) -> None:
        self._last_sent = self._loop.time()
        self._process.write(data)

    def _call_frame(self, number: int, request: ModuleCall, call: _Call, options: Mapping[str, Any]) -> bytes:
        """Return the frame of a call, including any module parts that this Runner does not have yet."""
        module, args, plain = request.module, request.args, request.plain
        header: dict[str, Any] = {"module": module.digest, "args": len(args), **options}
        body: list[bytes] = []
        new: list[list[Any]] = []
        if module.digest not in self._sent:
            # A module that may restart under another Python cannot use the parts that were sent as bytecode.
            on_host = self._sent - self._sent_as_code if module.may_respawn else self._sent
            new_parts = {part.digest: part for part in (module.main, *module.parts) if part.digest not in on_host}
            header["describe"] = module.description
            for part in new_parts.values():
                as_code = self._compiled and bool(part.code) and not module.may_respawn
                (self._sent_as_code.add if as_code else self._sent_as_code.discard)(part.digest)
                body.append(part.code if as_code else part.packed)
                new.append([part.digest, len(body[-1]), as_code])
            self._sent.update(new_parts, (module.digest,))
        for part in later_parts(self._login_parts + (JOB_PARTS if "job" in options else ())):
            if part.name not in self._sent:
                self._sent.add(part.name)
                header.setdefault("own", {})[part.name] = [part.digest, part.path, False]
                # Modules import some of a job's parts too, and may need their source.
                as_code = self._compiled and bool(part.code) and "job" not in options
                body.append(part.code if as_code else part.packed)
                new.append([part.digest, len(body[-1]), as_code])
        if new:
            header["new"] = new
        body.append(args)
        if plain:
            header["plain"] = True
            body.append(plain)
        elif call.blobs or call.sink or call.on_line:
            header["channel"] = True
            attached = self._blobs_to_attach(call.blobs, everything="job" in options)
            header["blobs"] = [[name, len(content)] for name, content in attached.items()]
            body += attached.values()
        return encode_frame(FrameKind.CALL, number, header, b"".join(body))

    def _blobs_to_attach(self, blobs: Mapping[str, Blob], *, everything: bool) -> dict[str, bytes]:
        """Return the blobs to send together with the call, before the module requests them.

        Small blobs are attached if a recent call has needed one. That way, a run that changes files saves a round trip
        per file, and a run that changes nothing sends no content.

        If `everything` is true, all blobs are attached. An async job needs that, because it cannot request blobs later.
        """
        if not self._blob_credit and not everything:
            return {}
        attached: dict[str, bytes] = {}
        for name, blob in blobs.items():
            if isinstance(blob, bytes):
                if everything or len(blob) <= MAX_ATTACHED_BLOB:
                    attached[name] = blob
            elif everything or inputs.stat(blob).st_size <= MAX_ATTACHED_BLOB:
                attached[name] = inputs.read_bytes(blob)
        return attached

    async def _send_blob(self, number: int, call: _Call, name: str) -> None:
        """Send a requested blob in chunks, no faster than the module reads it."""
        self._blob_credit = BLOB_CREDIT
        blob = call.blobs.get(name)
        if blob is None:
            call.unacknowledged += 1
            self._write(encode_frame(FrameKind.CHUNK, number, {"missing": True}))
            return
        try:
            call.status.sent = 0
            call.status.blob_size = len(blob) if isinstance(blob, bytes) else inputs.stat(blob).st_size
            async for piece in _read_chunks(blob):
                await call.send_permits.acquire()
                call.status.sent += len(piece)
                call.unacknowledged += 1
                self._write(encode_frame(FrameKind.CHUNK, number, None, piece))
                await self._process.drain()
        except OSError as error:
            if not call.answer.done():
                call.answer.set_exception(RunnerError(f"{blob!r}: {error.strerror}"))
            self._write(encode_frame(FrameKind.CANCEL, number))
            return
        call.unacknowledged += 1
        self._write(encode_frame(FrameKind.CHUNK, number))

    def _heartbeat(self) -> None:
        """Send a heartbeat, and detect a Runner that has stopped responding."""
        silence = self._silent_beats * self._beat
        if silence >= self._limits.patience:
            self.silent = True
            self._abandon(self._unreachable_error(f"the host has been silent for {silence:.0f} s"))
            return
        if self._silent_beats or self._loop.time() - self._last_sent >= self._beat * 0.9:
            self._ping()
        self._silent_beats += 1
        self._timer = self._loop.call_later(self._beat, self._heartbeat)

    def _clock_offset(self) -> float:
        """Return how far the wall clock is ahead of the event loop's, which stands still during a suspension."""
        return time.time() - self._loop.time()

    def _ping(self) -> None:
        self._unanswered_pings += 1
        self._write(encode_frame(FrameKind.PING, 0))

    # -- receiving ----------------------------------------------------------------------------------------------

    async def _listen(self, rest: bytes) -> None:
        """Read frames until the Runner exits."""
        try:
            self._receive(rest)
            while data := await self._process.read(1 << 18):
                self._silent_beats, self._is_probing = 0, False
                if (frames := self._receive(data)) > MANY_FRAMES:  # leave the event loop to other hosts
                    await asyncio.sleep(frames / MAX_FRAMES_PER_SECOND)
        except PyplayError as error:
            self._abandon(error)
            return
        status = await self._process.wait()
        with suppress(TimeoutError):
            await asyncio.wait_for(asyncio.shield(self._tasks[1]), 0.2)
        stderr = self._stderr_tail.decode("utf-8", "replace").strip()
        tail = f": {stderr}" if stderr else ""
        self._fail(RunnerEnded(self._host, self._address, f"the Runner exited (status {status}){tail}"))

    def _on_listener_done(self, listening: asyncio.Task[None]) -> None:
        """Fail pending calls if a bug ended the listener, so that none waits forever."""
        error = None if listening.cancelled() else listening.exception()
        if isinstance(error, Exception):
            self._abandon(error)

    async def _read_stderr(self) -> None:
        """Drain standard error and keep its tail, which explains why a Runner died."""
        size = 0
        with suppress(PyplayError):
            while data := await self._process.read_error(65536):
                self._stderr_tail += data
                del self._stderr_tail[:-4096]
                size += len(data)
                if size > MAX_STDERR:
                    self._abandon(RunnerError(f"the Runner wrote more than {MAX_STDERR} bytes to standard error"))
                    return

    def _receive(self, data: bytes) -> int:
        """Handle the frames that `data` completes, and return their number."""
        count = 0
        for frame in self._splitter.feed(data):
            count += 1
            call = self._calls.get(frame.call)
            if frame.call in self._interrupted:
                self._note_stop(frame)
            elif call is not None and not call.answer.done():
                try:
                    self._handle_frame(call, frame)
                except OSError as error:  # raised by the sink
                    call.answer.set_exception(error)
            elif frame.kind == FrameKind.PING and self._unanswered_pings:
                self._unanswered_pings -= 1
                if not self._unanswered_pings:  # the Runner has read everything that `interrupt` sent
                    for status in self._interrupted.values():
                        status.state = CallState.RUNNING
            elif frame.kind == FrameKind.RENEW and not frame.call:  # it has given up waiting for us, while idle
                self._fail(RunnerStale())
            else:
                self._discard(frame)
        return count

    def _note_stop(self, frame: Frame) -> None:
        """Handle a frame about an interrupted call."""
        self._discard(frame)
        if frame.kind in _FINAL_STATES:
            status = self._interrupted.pop(frame.call)
            status.state = _FINAL_STATES[frame.kind]
            if "rc" in frame.header:
                status.result = CallResult(frame.header["rc"], frame.body[: frame.header["out"]], b"", 0)
            if not self._interrupted and self._all_stopped is not None:
                self._all_stopped.set()

    def _discard(self, frame: Frame) -> None:
        """Discard a frame for an abandoned call. Raises RunnerError if there was no such call."""
        self._discarded_bytes += HEAD + len(frame.body)
        if not 0 < frame.call <= self._number or self._discarded_bytes > self._limits.output:
            raise _unexpected_frame_error(frame)

    def _handle_frame(self, call: _Call, frame: Frame) -> None:
        """Handle a frame for a pending call. Raises RunnerError for an unexpected frame."""
        call.status.state = _FINAL_STATES.get(frame.kind, call.status.state)
        match frame.kind:
            case FrameKind.RESULT:
                self._finish(call, frame)
            case FrameKind.OUT | FrameKind.ERR:
                self._collect(call, frame)
            case FrameKind.LINE if call.on_line is not None:
                self._collect(call, frame)
            case FrameKind.NEED:
                call.blob_requests += 1
                if call.blob_requests > 2 * len(call.blobs) + EXTRA_BLOB_REQUESTS:
                    raise _unexpected_frame_error(frame)
                name = frame.body.decode("utf-8", "replace")
                task = asyncio.create_task(self._send_blob(frame.call, call, name))
                call.feeders.add(task)
                task.add_done_callback(call.feeders.discard)
            case FrameKind.ACK if call.unacknowledged:
                call.unacknowledged -= 1
                call.send_permits.release()
            case FrameKind.STREAM if call.sink is not None:
                self._stream(call, call.sink, frame)
            case FrameKind.RENEW:
                self._sent.clear()
                call.answer.set_exception(RunnerStale())
            case FrameKind.PROCEED if call.ahead and not call.asked:
                # After a suspension, the task must wait for its turn: an apply may have lost its locks meanwhile.
                call.asked, allowed = True, self._clock_offset() - call.clock_offset < _MAX_CLOCK_DRIFT
                self._write(
                    encode_frame(FrameKind.PROCEED, frame.call, {"pipeline": call.pipeline, "allowed": allowed})
                )
            case FrameKind.BARRED if call.ahead:
                call.answer.set_exception(CallHeld())
            case _:
                raise _unexpected_frame_error(frame)

    def _stream(self, call: _Call, sink: Callable[[bytes], None], frame: Frame) -> None:
        """Pass a piece of a streamed file to `sink`.

        Raises RunnerError after too many tiny pieces. A hostile host could otherwise send empty pieces forever. Large
        pieces need no limit, because a full disk ends the stream.
        """
        call.tiny_pieces += len(frame.body) < MIN_FRAME_COST
        if call.tiny_pieces > self._limits.tiny_pieces:
            raise _unexpected_frame_error(frame)
        call.status.received += len(frame.body)
        sink(frame.body)

    def _collect(self, call: _Call, frame: Frame) -> None:
        call.size += max(len(frame.body), MIN_FRAME_COST)
        if call.size > self._limits.output:
            self._refuse(call, frame, RunnerError(f"the module wrote more than {self._limits.output} bytes"))
        elif frame.kind == FrameKind.LINE and call.on_line is not None:
            call.on_line(frame.body.decode("utf-8", "replace"))
        elif self._admit(call, frame):
            (call.out if frame.kind == FrameKind.OUT else call.err).append(frame.body)

    def _admit(self, call: _Call, frame: Frame) -> bool:
        """Count the output in `frame` against the host's quota. If it does not fit, fail the call."""
        if call.quota is not None:
            cost = cost_of(frame.body)
            try:
                call.quota.take(cost)
            except RunnerError as error:
                self._refuse(call, frame, error)
                return False
            call.cost += cost
        return True

    def _refuse(self, call: _Call, frame: Frame, error: RunnerError) -> None:
        """Fail a call that has too much output, and throw that output away."""
        self._write(encode_frame(FrameKind.CANCEL, frame.call))
        call.out.clear()
        call.err.clear()
        if call.quota is not None:
            call.quota.give_back(call.cost)
        call.answer.set_exception(error)

    def _finish(self, call: _Call, frame: Frame) -> None:
        if "error" in frame.header:
            call.answer.set_exception(RunnerError(f"the host cannot run the module: {frame.header['error']}"))
            return
        if not self._admit(call, frame):
            return
        if call.blobs:
            was_needed = call.blob_requests or frame.header["used"]
            self._blob_credit = BLOB_CREDIT if was_needed else max(0, self._blob_credit - 1)
        out = frame.header["out"]
        call.out.append(frame.body[:out])
        call.err.append(frame.body[out:])
        call.status.result = CallResult(
            frame.header["rc"], b"".join(call.out), b"".join(call.err), call.status.received
        )
        call.out, call.err = [], []
        call.answer.set_result(call.status.result)

    def _abandon(self, error: Exception) -> None:
        """Abandon the Runner, because its host violated the protocol or is gone."""
        self._fail(error)
        self._process.close()

    def _unreachable_error(self, reason: str) -> HostUnreachable:
        return HostUnreachable(self._host, self._address, reason)

    def _fail(self, error: Exception) -> None:
        """Fail all pending calls with `error`, because the Runner is lost.

        If the Runner is known to have exited, only the first pending call of each pipeline can have started. The later
        calls in the pipeline therefore get CallHeld instead of `error`.
        """
        self._fatal_error = self._fatal_error or error
        self._timer.cancel()
        if self._all_stopped is not None:
            self._all_stopped.set()
        if isinstance(error, HostUnreachable) and not isinstance(error, RunnerEnded):
            error = with_running_command(error)
        started_pipelines = set[int]()
        for call in self._calls.values():
            if call.answer.done():
                continue
            never_started = call.pipeline in started_pipelines and isinstance(error, RunnerEnded)
            call.answer.set_exception(CallHeld() if never_started else error)
            if call.pipeline:
                started_pipelines.add(call.pipeline)


def _unexpected_frame_error(frame: Frame) -> RunnerError:
    """Return the error for an unsolicited frame."""
    return RunnerError(f"the host sent an unexpected frame: {FrameKind(frame.kind).name} of call {frame.call}")


async def _read_chunks(blob: Blob) -> AsyncIterator[bytes]:
    """Yield a blob in chunks, never loading a whole file."""
    if isinstance(blob, bytes):
        for offset in range(0, len(blob), PIECE):
            yield blob[offset : offset + PIECE]
        return
    with inputs.open_bytes(blob) as file:  # a blocking read from a local disk is faster than using a thread
        while piece := file.read(PIECE):
            yield piece
