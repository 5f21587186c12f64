"""The controller's end of the connection to one Runner, the Python process that runs modules on a host.

A session sends module calls, matches the answers to them, and exchanges heartbeats. Several calls can be in progress at
once. docs/internals/runner.md describes the protocol, which uses these terms:

- A *frame* is one message (`frames`).
- A *part* is one source file of a module (`parts`).
- A *blob* is file content that a module may request during its call (`upload`).
- A *pipeline* is a sequence of calls that are sent without waiting for results. The Runner runs them in order.
"""

from __future__ import annotations

import asyncio
import time
from collections.abc import Awaitable, Callable, Mapping
from contextlib import suppress
from functools import partial

from pyplay.base.dataclass import dataclass
from pyplay.base.diagnostics.errors import HostUnreachable, PyplayError, RunnerEnded, RunnerError
from pyplay.transport.shipping.call_encoder import CallEncoder
from pyplay.transport.shipping.call_status import CallState, CallStatus, with_running_command
from pyplay.transport.shipping.frames import HEAD, Frame, FrameKind, FrameSplitter, encode_frame
from pyplay.transport.shipping.heartbeat import Heartbeat
from pyplay.transport.shipping.module_call import EARLY_PIPELINE, CallHeld, ModuleCall, PipelinePlace, RunnerStale
from pyplay.transport.shipping.quota import Quota, cost_of
from pyplay.transport.shipping.result import CallResult
from pyplay.transport.shipping.upload import Upload
lazy from pyplay.transport.connection.base import Process
lazy from pyplay.transport.shipping.interpreter import Interpreter
lazy from pyplay.transport.shipping.login import LoginDescription

MAX_OUTPUT = 1 << 28
MANY_FRAMES = 500  # in one read; only a flood has more
MAX_FRAMES_PER_SECOND = 50_000
MAX_STDERR = 1 << 24  # bytes that a Runner may write to standard error, which is only for fatal errors

_MAX_CLOCK_DRIFT = 1.0  # seconds; any more means that this process or machine was suspended
_FINAL_STATES: Mapping[int, CallState] = {
    FrameKind.RESULT: CallState.FINISHED,
    FrameKind.CANCELLED: CallState.CANCELLED,
    FrameKind.BARRED: CallState.NOT_STARTED,
    FrameKind.RENEW: CallState.NOT_STARTED,
}
MIN_FRAME_COST = 64  # an output frame counts as at least this many bytes, since storing it takes memory


@dataclass(frozen=True, slots=True)
class SessionLimits:
    """How much silence and output a session tolerates."""

    heartbeat: float = 30.0  # seconds of silence after which an idle Runner exits
    patience: float = 300.0  # seconds of silence after which the controller gives up on the Runner
    grace: float = 30.0  # seconds that the Runner gives running modules to end
    output: int = MAX_OUTPUT  # bytes per call
    tiny_pieces: int = 100_000  # very short pieces that one call may stream; files in /proc can cause many


LIMITS = SessionLimits()


@dataclass(slots=True)
class _Call:
    """A call that has not been answered yet."""

    answer: asyncio.Future[CallResult]
    status: CallStatus
    upload: Upload
    output: CallOutput
    has_blobs: bool
    sink: Callable[[bytes], None] | None
    on_line: Callable[[str], None] | None
    pipeline: int = 0
    ahead: bool = False  # sent before the previous result was known, so the Runner may hold it back
    asked: bool = False  # the Runner has asked whether to start it
    clock_offset: float = 0  # `_clock_offset` when it was sent
    expects_files: bool = False  # it has a watch, whose report has not arrived
    files: bytes = b""
    tiny_pieces: int = 0  # streamed pieces smaller than MIN_FRAME_COST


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
        is_local: bool = False,
    ) -> None:
        self._limits = limits
        self._process = process
        # A Runner for a single call has no `login` to watch.
        self._encoder = CallEncoder(compiled=compiled, watches_login=bool(login), is_local=is_local)
        self.interpreter = interpreter
        self._host, self._address = host, address
        self._calls: dict[int, _Call] = {}
        self._number = 0
        self._unanswered_pings = 0
        self._discarded_bytes = 0  # received for calls that were cancelled or have failed
        self._splitter = FrameSplitter()
        self._fatal_error: Exception | None = None
        self._interrupted: dict[int, CallStatus] = {}  # the calls that `interrupt` has no answer about yet
        self._all_stopped: asyncio.Event | None = None  # made by `interrupt`
        self._ping_ended = asyncio.Event()  # all pings have been answered, or never will be
        self.silent = False  # lost because it stopped responding
        self._stderr_tail = bytearray()
        self._loop = asyncio.get_running_loop()
        interval = min(limits.heartbeat, limits.patience) / 3
        self._heartbeat = Heartbeat(interval, limits.patience, self._ping, self._give_up)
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
        """Whether no call is under way, apart from early ones."""
        return all(call.pipeline == EARLY_PIPELINE for call in self._calls.values())

    @property
    def host(self) -> str:
        """The name of the Runner's host."""
        return self._host

    def patience_left(self) -> float:
        """Return after how many more seconds of silence the Runner is given up."""
        return self._heartbeat.patience_left()

    def silence(self) -> float:
        """Return for how many seconds the Runner has left a ping unanswered. Regular calls keep the pings going."""
        seconds = self._heartbeat.silence()
        if self._fatal_error is None:
            self._heartbeat.probe()
        return seconds

    async def answers_within(self, seconds: float) -> bool:
        """Whether the Runner answers a ping in time."""
        if self._fatal_error is None:
            self._ping_ended.clear()
            self._ping()
            with suppress(TimeoutError):
                await asyncio.wait_for(self._ping_ended.wait(), seconds)
        return self._fatal_error is None and self._ping_ended.is_set()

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
        call = _Call(
            answer=self._loop.create_future(),
            status=request.status,
            upload=Upload(self._number, request, self._write, self._process.drain),
            output=CallOutput(self._limits.output, request.quota),
            has_blobs=bool(request.blobs),
            sink=request.sink,
            on_line=request.on_line,
            pipeline=options.get("pipeline", 0),
            ahead="follows" in options,
            expects_files="watch" in options,
        )
        data = self._encoder.encode(self._number, request, options)
        self._calls[self._number] = call
        call.status.state, call.status.session, call.status.received = CallState.SENT, self, 0
        call.clock_offset = self._clock_offset()
        self._write(data)
        return self._wait_for_result(self._number, call)

    async def _wait_for_result(self, number: int, call: _Call) -> CallResult:
        try:
            return await call.answer
        except asyncio.CancelledError:
            if self._fatal_error is None:
                self._write(encode_frame(FrameKind.CANCEL, number))
            raise
        finally:
            self._calls.pop(number, None)
            call.upload.cancel()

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
        self._heartbeat.stop()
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
        self._heartbeat.note_sent()
        self._process.write(data)

    def _give_up(self, silence: float) -> None:
        self.silent = True
        self._abandon(self._unreachable_error(f"the host has been silent for {silence:.0f} s"))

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
                self._heartbeat.note_received()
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
                    self._ping_ended.set()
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
            case FrameKind.NEED if call.upload.takes_requests:
                self._encoder.note_blobs(needed=True)
                call.upload.start(frame.body.decode("utf-8", "replace"), partial(self._cancel, frame.call, call))
            case FrameKind.ACK if call.upload.unacknowledged:
                call.upload.acknowledge()
            case FrameKind.STREAM if call.sink is not None:
                self._stream(call, call.sink, frame)
            case FrameKind.FILES if call.expects_files:
                call.expects_files, call.files = False, frame.body
            case FrameKind.RENEW:
                self._encoder.forget_parts()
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
        try:
            call.output.add(frame)
        except RunnerError as error:
            self._cancel(frame.call, call, error)
            return
        if frame.kind == FrameKind.LINE and call.on_line is not None:
            call.on_line(frame.body.decode("utf-8", "replace"))

    def _cancel(self, number: int, call: _Call, error: RunnerError) -> None:
        """Fail one call with `error`, and throw its output away. The session goes on."""
        self._write(encode_frame(FrameKind.CANCEL, number))
        if not call.answer.done():
            call.output.discard()
            call.answer.set_exception(error)

    def _finish(self, call: _Call, frame: Frame) -> None:
        if "error" in frame.header:
            call.answer.set_exception(RunnerError(f"the host cannot run the module: {frame.header['error']}"))
            return
        try:
            out, err = call.output.finish(frame)
        except RunnerError as error:
            self._cancel(frame.call, call, error)
            return
        if call.has_blobs:
            self._encoder.note_blobs(needed=bool(call.upload.requests or frame.header["used"]))
        call.status.result = CallResult(frame.header["rc"], out, err, call.status.received, call.files)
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
        self._heartbeat.stop()
        self._ping_ended.set()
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


class CallOutput:
    """The output of one call, of at most `limit` bytes."""

    def __init__(self, limit: int, quota: Quota | None) -> None:
        self._limit, self._quota = limit, quota
        self._out: list[bytes] = []
        self._err: list[bytes] = []
        self._size = 0
        self._cost = 0  # what the call has taken from the quota

    def add(self, frame: Frame) -> None:
        """Keep an OUT or ERR frame. A LINE frame only counts. Raises RunnerError if there is too much output."""
        self._size += max(len(frame.body), MIN_FRAME_COST)
        if self._size > self._limit:
            raise RunnerError(f"the module wrote more than {self._limit} bytes")
        if frame.kind != FrameKind.LINE:
            self._charge(frame.body)
            (self._out if frame.kind == FrameKind.OUT else self._err).append(frame.body)

    def finish(self, frame: Frame) -> tuple[bytes, bytes]:
        """Return standard output and error, whose ends are in the RESULT `frame`. Raises like `add`."""
        self._charge(frame.body)
        boundary = frame.header["out"]
        out, err = [*self._out, frame.body[:boundary]], [*self._err, frame.body[boundary:]]
        self._out, self._err = [], []
        return b"".join(out), b"".join(err)

    def discard(self) -> None:
        """Throw the output away, and give its cost back to the host's quota."""
        self._out, self._err = [], []
        if self._quota is not None:
            self._quota.give_back(self._cost)

    def _charge(self, data: bytes) -> None:
        if self._quota is not None:
            cost = cost_of(data)
            self._quota.take(cost)
            self._cost += cost
