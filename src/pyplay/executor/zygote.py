"""The zygote: a process that is forked once from the controller, and then forks the workers on request.

It imports the worker code and receives the parsed project (see `send_inputs`), so that workers inherit both. It has no
event loop and no threads, so it can fork safely at any time. Its objects are frozen (`gc.freeze`), so that garbage
collection in a worker does not copy the shared memory pages.

Each fork request carries the new worker's socket (SCM_RIGHTS). The zygote closes its copy after the fork, so no worker
inherits another worker's socket. The zygote and the workers exit at end-of-file on their sockets. They therefore all
end when the controller does, even after `kill -9`.
"""

import gc
import os
import select
import signal
import socket
import sys
import time
from collections.abc import Callable, Sequence
from contextlib import suppress
from weakref import WeakSet

from pyplay.base import fork_safety
from pyplay.base.diagnostics.bugs import (
    BUG_STATUS,
    OUT_OF_RESOURCES_STATUS,
    describe_crash,
    describe_out_of_resources,
    is_out_of_resources,
)
from pyplay.base.diagnostics.errors import WorkerError
from pyplay.tasks.contract.interrupts import UNINTERRUPTED, deferrable_ctrl_c
from pyplay.transport.connection.login.shared_file import open_shared_file

type RunWorker = Callable[[socket.socket], None]

_MESSAGE_SIZE = 64  # Messages are padded to this size, since macOS has no sockets that keep message boundaries.
_REAP_SECONDS = 2.0
_GC_THRESHOLD = 50_000  # objects

# The controller's ends of the sockets to all its zygotes and workers. A new zygote closes its copies, which would keep
# end-of-file from the other ends.
_controller_ends = WeakSet[socket.socket]()


class WorkerHandle:
    """A worker's pid, and the controller's end of its socket."""

    __slots__ = ("pid", "socket")

    def __init__(self, pid: int, channel: socket.socket) -> None:
        self.pid, self.socket = pid, channel


class Zygote:
    """The controller's handle on the zygote. Creating this object forks the zygote.

    The new process first calls `load`, while the controller continues. Later, the controller passes file descriptors to
    `send_setup`, and the zygote calls `set_up` with them. `set_up` returns the workers' main function, which takes a
    worker's socket.
    Raises WorkerError if the process cannot be created.
    """

    def __init__(self, load: Callable[[], object], set_up: Callable[[Sequence[int]], RunWorker]) -> None:
        open_shared_file()
        ours, theirs = _socket_pair()
        _controller_ends.add(ours)
        # Skip the usual collection before freezing. It takes 25 ms and frees little, since early objects last the whole
        # run.
        gc.freeze()
        _flush()
        try:
            # Python would drop a KeyboardInterrupt from a fork hook, such as the one that closes the ledger.
            with deferrable_ctrl_c(), UNINTERRUPTED:
                self._pid = fork_safety.fork()
                if self._pid == 0:
                    _run_and_exit(lambda: _serve(theirs, load, set_up))
        except OSError as error:
            ours.close()
            raise _start_error(error) from error
        finally:
            gc.unfreeze()
            theirs.close()
        self._socket, self._forked = ours, False
        self._directory = _working_directory()
        self._expected: socket.socket | None = None  # our socket to a worker requested in advance
        # Copies of the descriptors that the zygote may not have received yet. macOS can lose a descriptor in transit
        # if the sender closes it.
        self._in_transit: list[int] = []
        self._end: str | None = None  # a description of how the zygote exited, once it has

    @property
    def is_in_working_directory(self) -> bool:
        """Whether it and its workers have the controller's working directory, which an apply or rollback may change."""
        return self._directory == _working_directory()

    def send_setup(self, fds: Sequence[int]) -> None:
        """Send the file descriptors of the worker inputs to the zygote. Call this before a run's first `fork`.

        The zygote processes the inputs while the controller continues. If the zygote has died, `fork` reports that.
        """
        with suppress(OSError):
            self._request("settle", fds)

    def expect(self) -> None:
        """Request a worker in advance; the next `fork` returns it.

        Raises WorkerError if the system refuses a socket, or if the zygote is gone.
        """
        self._expected = self._request_worker()

    def fork(self) -> WorkerHandle:
        """Fork a worker and return its pid and our end of its socket.

        Raises WorkerError if the system refuses, or if the zygote is gone.
        """
        channel = self._expected or self._request_worker()
        self._expected = None
        try:
            kind, text = self._read_answer()
        except OSError as error:
            channel.close()
            raise self._exit_error() from error
        if kind == "errno":
            channel.close()
            raise _start_error(OSError(int(text), os.strerror(int(text))))
        return WorkerHandle(int(text), channel)

    def _request_worker(self) -> socket.socket:
        """Request a worker and return our end of its socket; `_read_answer` reads the reply."""
        ours, theirs = _socket_pair()
        _controller_ends.add(ours)
        self._forked = True
        try:
            self._request("fork", [theirs.fileno()])
        except OSError as error:
            ours.close()
            raise self._exit_error() from error
        finally:
            theirs.close()
        return ours

    def _request(self, text: str, fds: Sequence[int]) -> None:
        with suppress(OSError):  # out of descriptors: the copies are only a precaution
            self._in_transit.extend(map(os.dup, fds))
        _send(self._socket, text, fds)

    def _close_copies(self) -> None:
        while self._in_transit:
            os.close(self._in_transit.pop())

    def _exit_error(self) -> WorkerError:
        end = self._wait()
        message = f"the process that forks pyplay's workers has exited: {end}"
        return WorkerError(message, is_bug=end == _describe_exit(BUG_STATUS))

    def reap(self, pid: int) -> str:
        """Wait for the worker to exit, killing it if it lingers, and describe how it ended."""
        try:
            _send(self._socket, f"reap {pid}")
            return self._read_answer()[1]
        except OSError:
            return "its parent process has exited"

    def close(self) -> None:
        """Stop the zygote; safe to call twice. Workers exit at end-of-file on their own sockets."""
        if self._socket.fileno() < 0:
            return
        self._socket.close()
        self._close_copies()
        if self._expected is not None:
            self._expected.close()
        if not self._forked:
            os.kill(self._pid, signal.SIGTERM)  # it may still be importing code that is no longer needed
        self._wait()

    def _wait(self) -> str:
        """Wait for the zygote to exit, and return a description of how it ended."""
        if self._end is None:
            self._end = _describe_exit(os.waitstatus_to_exitcode(os.waitpid(self._pid, 0)[1]))
        return self._end

    def _read_answer(self) -> tuple[str, str]:
        """Return the kind of an answer (`pid`, `errno`, `end`) and its text."""
        answer, _ = _receive(self._socket)
        self._close_copies()
        if not answer:
            raise ConnectionResetError("the process that forks workers has exited")
        kind, _, text = answer.partition(" ")
        return kind, text


class _Service:
    """A process that the zygote forks when something arrives at `listener`, the other end of `address`."""

    def __init__(self, main: Callable[[socket.socket], None]) -> None:
        self.main = main
        self.address, self.listener = _socket_pair()

    def start_if_needed(self, control: socket.socket) -> None:
        """Wait until either this service or `control` has a request. In the first case, fork."""
        if self.listener.fileno() < 0:
            return
        poll = select.poll()
        poll.register(control, select.POLLIN)
        poll.register(self.listener, select.POLLIN)
        if self.listener.fileno() in dict(poll.poll()):
            _fork(control, self.listener.detach(), self._run)

    def _run(self, listener: socket.socket) -> None:
        self.address.close()
        self.main(listener)


_service: _Service | None = None


def fork_on_demand(main: Callable[[socket.socket], None]) -> socket.socket:
    """Return a socket for the workers to inherit. Call this in the zygote's `set_up`.

    When a worker first writes to it, the zygote forks a process that calls `main` with the other end.
    A later call replaces `main`, and returns the same socket.
    """
    global _service  # noqa: PLW0603  # one for the zygote's process
    _service = _service or _Service(main)
    _service.main = main
    return _service.address


def relax_garbage_collection() -> None:
    """Collect garbage seldom, because most of a run's objects stay alive."""
    gc.set_threshold(_GC_THRESHOLD)


def _working_directory() -> str:
    with suppress(OSError):  # it may have been deleted
        return os.getcwd()  # noqa: PTH109  # importing pathlib takes 3 ms
    return ""


def _socket_pair() -> tuple[socket.socket, socket.socket]:
    """Return a connected socket pair. Raises WorkerError on failure."""
    try:
        return socket.socketpair()
    except OSError as error:
        raise _start_error(error) from error


def _send(channel: socket.socket, text: str, fds: Sequence[int] = ()) -> None:
    data = text.encode().ljust(_MESSAGE_SIZE)
    sent = socket.send_fds(channel, [data], fds) if fds else 0
    if sent < len(data):
        channel.sendall(data[sent:])


def _receive(channel: socket.socket) -> tuple[str, list[int]]:
    """Return the next message and its file descriptors. The message is "" if the other process has exited."""
    data, fds = b"", list[int]()
    while len(data) < _MESSAGE_SIZE:
        try:
            piece, more_fds, _, _ = socket.recv_fds(channel, _MESSAGE_SIZE - len(data), 2)
        except ConnectionResetError:  # it has exited with a message unread
            return "", []
        if not piece:
            return "", []
        data, fds = data + piece, fds + more_fds
    return data.decode().rstrip(), fds


def _start_error(error: OSError) -> WorkerError:
    message, help_ = describe_out_of_resources(f"cannot start a worker process ({error.strerror})")
    return WorkerError(f"{message}\n  = help: {help_}")


def _describe_exit(code: int) -> str:
    """Describe a process's exit `code`, which is negative if a signal killed it."""
    return f"killed by {signal.Signals(-code).name}" if code < 0 else f"exit status {code}"


def _flush() -> None:
    """Flush buffered output, so that the forked child does not write it again."""
    for stream in (sys.stdout, sys.stderr):
        stream.flush()


def _run_and_exit(work: Callable[[], None]) -> None:
    """Run `work` and exit the process, without unwinding the caller's stack or running exit handlers."""
    status = 0
    try:
        work()
    except SystemExit as error:
        status = error.code if isinstance(error.code, int) else 1
    except KeyboardInterrupt:  # Ctrl+C came before SIGINT was ignored; the controller handles it
        status = 1
    except BaseException as error:  # noqa: BLE001  # the process's top-level handler
        sys.stderr.write(f"error[bug]: {'; '.join(describe_crash(error))}\n")
        status = OUT_OF_RESOURCES_STATUS if is_out_of_resources(error) else BUG_STATUS
    finally:
        _flush()
        os._exit(status)


def _serve(control: socket.socket, load: Callable[[], object], set_up: Callable[[Sequence[int]], RunWorker]) -> None:
    """The zygote's main loop: answer requests on `control` until the controller exits."""
    signal.signal(signal.SIGINT, signal.SIG_IGN)
    signal.signal(signal.SIGTERM, signal.SIG_DFL)
    for end in _controller_ends:
        end.close()
    null = os.open(os.devnull, os.O_RDONLY)
    os.dup2(null, 0)
    os.close(null)
    load()
    run_worker: RunWorker | None = None
    while True:
        if _service is not None:
            _service.start_if_needed(control)
        message, fds = _receive(control)
        if not message:
            if _service is not None:
                _service.address.close()
            _reap_all()
            return
        request, _, pid = message.partition(" ")
        if request == "settle":
            run_worker = set_up(fds)
            gc.freeze()
            relax_garbage_collection()
            continue
        if request == "fork":
            assert run_worker is not None  # noqa: S101  # the controller always sends the setup first
            answer = _fork(control, fds[0], run_worker)
        else:
            answer = f"end {_reap(int(pid))}"
        with suppress(BrokenPipeError, ConnectionResetError):  # the controller may have been interrupted meanwhile
            _send(control, answer)


def _fork(control: socket.socket, fd: int, run_worker: RunWorker) -> str:
    channel = socket.socket(fileno=fd)
    try:
        pid = os.fork()
    except OSError as error:
        return f"errno {error.errno}"
    else:
        if pid == 0:
            control.close()
            if _service is not None:
                _service.listener.close()
            _run_and_exit(lambda: run_worker(channel))
        return f"pid {pid}"
    finally:
        channel.close()


def _reap_all() -> None:
    """Wait briefly for exiting workers, so that their resource usage is attributed to the controller."""
    deadline = time.monotonic() + _REAP_SECONDS
    while time.monotonic() < deadline:
        try:
            if os.waitpid(-1, os.WNOHANG) == (0, 0):
                time.sleep(0.002)
        except ChildProcessError:
            return


def _reap(pid: int) -> str:
    deadline = time.monotonic() + _REAP_SECONDS
    while True:
        try:
            reaped_pid, status = os.waitpid(pid, os.WNOHANG)
        except ChildProcessError:
            return "it is gone"
        if reaped_pid:
            return _describe_exit(os.waitstatus_to_exitcode(status))
        if time.monotonic() > deadline:
            os.kill(pid, signal.SIGKILL)
        time.sleep(0.002)
