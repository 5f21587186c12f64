"""Fork a process for plugin code, and let the child call back into the parent.

`fork` returns a `Child` object in the parent, and a `Parent` object in the child. The parent waits for the child's
answer in `Child.outcome`. An *outcome* is the pair (return value, exception).

While the parent waits, the child can call methods of one object in the parent. The parent passes that object, the
*served* object, to `Child.outcome`.
"""

import atexit
import gc
import os
import select
import signal
import socket
import stat
import sys
import threading
import weakref
from collections.abc import Callable, Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from functools import partial
from typing import Any

from pyplay.base import fork_safety
from pyplay.base.portable import possible_descriptors
from pyplay.plugins.api.ansible.errors import AnsibleError
from pyplay.plugins.isolation.channel import Channel

ValueOrError = tuple[Any, BaseException | None]
MAX_PRINTED_BYTES = 1 << 14
_PIPE_BYTES = 1 << 16
_PARENT_CHECK_MS = 1000
_CALL, _NOTIFY, _DONE = range(3)


class ChildEndedError(Exception):
    """The child exited or was killed before it answered."""


class Parent:
    """The child's handle on its parent process."""

    def __init__(self, channel: Channel) -> None:
        self._channel, self._pid = channel, os.getpid()
        self._sending, self._receiving = threading.RLock(), threading.Lock()
        # Calls run in a separate thread, where a signal handler cannot raise between a request and its reply.
        self._call_thread = ThreadPoolExecutor(1)

    def start_thread(self) -> None:
        """Start the thread that `call` needs now, rather than at the first call."""
        self._call_thread.submit(int)

    def call(self, method: str, /, *args: Any, **kwargs: Any) -> Any:
        """Call `method` of the parent's served object. Return its result, or raise its exception."""
        if os.getpid() != self._pid:
            raise AnsibleError("a process forked by a plugin cannot reach the host")
        return unwrap_outcome(self._call_thread.submit(self._exchange, (_CALL, method, args, kwargs)).result())

    def tell(self, method: str, /, *args: Any) -> None:
        """Have the parent call `method` of its served object, without waiting for the result."""
        if os.getpid() == self._pid:
            self._send((_NOTIFY, method, args, {}))

    def next_request(self) -> Any:
        """Wait for the parent's next message. Raises EOFError when the parent has closed the channel."""
        with self._receiving:
            return self._channel.receive()

    def answer(self, outcome: ValueOrError, descriptors: Sequence[int] = ()) -> None:
        """Send the final `outcome` to the parent. If this is a process that the plugin has forked, exit instead."""
        self.end_if_forked(outcome[1])
        with self._receiving:  # wait for the reply to any call that the plugin has abandoned
            self._send((_DONE, outcome), descriptors)

    def end_if_forked(self, error: BaseException | None) -> None:
        """If this is a process that the plugin has forked, exit with the status that Python would use after `error`."""
        if os.getpid() != self._pid:
            os._exit(exit_status(error))

    def _send(self, message: Any, descriptors: Sequence[int] = ()) -> None:
        with self._sending:
            self._channel.send(message, descriptors)

    def _exchange(self, request: Any) -> ValueOrError:
        with self._receiving:
            self._send(request)
            return self._channel.receive()


class Child:
    """The parent's handle on a child process. The child is killed when this object is garbage collected.

    `end` kills the child, waits for it and returns its exit code. `output` is a pipe that has what the child prints.
    """

    def __init__(self, pid: int, channel: Channel, end: Callable[[], int], output: int | None = None) -> None:
        self.channel, self._pid, self._output = channel, pid, output
        self._printed = bytearray()
        self._reap = weakref.finalize(self, _reap, os.getpid(), end, channel, output)
        self._reap.atexit = False  # the child exits by itself when the parent does

    def outcome(self, served: Any, deadline: float | None = None) -> ValueOrError:
        """Wait for the child's outcome. Meanwhile, run the methods that the child calls on the object `served`.

        Raises ChildEndedError or TimeoutError.
        """
        try:
            while True:
                self._collect_output()
                kind, *message = self.channel.receive(deadline)
                if kind == _DONE:
                    return message[0]
                method, args, kwargs = message
                if kind == _CALL:
                    self.channel.send(attempt(getattr(served, method), *args, **kwargs))
                else:
                    getattr(served, method)(*args)
        except EOFError, ConnectionError:
            raise self.ended() from None

    def ended(self) -> ChildEndedError:
        """Clean up after a child that has closed its channel, and return an error that describes how it ended.

        The child and the programs that it started are killed.
        """
        self.kill()
        code = self.close()
        return ChildEndedError(f"was killed: {signal.strsignal(-code)}" if code < 0 else f"exited with status {code}")

    def kill(self) -> None:
        """Kill the child. If it runs in its own session, also kill the programs that it started.

        Any thread may call this.
        """
        for target in (self._pid, -self._pid) if self._reap.alive else ():
            with suppress(ProcessLookupError, PermissionError):
                os.kill(target, signal.SIGKILL)

    def close(self) -> int:
        """Kill the child, but not the programs that it started. Return its exit status, or minus the signal number."""
        return self._reap() or 0

    def is_connected(self) -> bool:
        """Whether the child still has its end of the channel open."""
        poll = select.poll()
        poll.register(self.channel.socket, select.POLLHUP)
        return not poll.poll(0)

    def take_printed(self) -> bytearray:
        """Return the beginning of what the child has printed since the last call."""
        printed, self._printed = self._printed, bytearray()
        return printed

    def _collect_output(self) -> None:
        """Read the child's output until a message arrives."""
        if self._output is None:
            return
        poll = select.poll()
        poll.register(self._output, select.POLLIN)
        poll.register(self.channel.socket, select.POLLIN)
        while True:
            ready = dict(poll.poll(0 if self.channel.has_data else None))
            if self._output in ready:
                data = os.read(self._output, _PIPE_BYTES)
                self._printed += data[: MAX_PRINTED_BYTES - len(self._printed)]
                if not data:
                    poll.unregister(self._output)
            if self.channel.has_data or self.channel.socket.fileno() in ready:
                return


def _reap(parent_pid: int, end: Callable[[], int], channel: Channel, output: int | None) -> int:
    """End a child and close its files. Return its exit code."""
    if os.getpid() != parent_pid:  # a later fork has inherited the object
        return 0
    code = end()
    channel.socket.close()
    if output is not None:
        os.close(output)
    return code


def kill_and_wait(pid: int) -> int:
    """Kill the child `pid` and wait for it. Return its exit status, or minus the signal number."""
    with suppress(ProcessLookupError, ChildProcessError):
        os.kill(pid, signal.SIGKILL)
        return os.waitstatus_to_exitcode(os.waitpid(pid, 0)[1])
    return 0


def fork(*, session: bool) -> Child | Parent:
    """Fork. Return a `Child` in the parent process, and a `Parent` in the child. Raises OSError.

    The child exits when its parent does. If `session` is true, the child runs in a new session, without a terminal or
    standard input. It is then killed together with the programs that it starts.
    """
    with suppress(OSError):
        sys.stdout.flush()
    parent_socket, child_socket = socket.socketpair()
    parent = os.getpid()
    pid = fork_safety.fork()
    if pid == 0:
        try:
            _detach(parent, child_socket, session=session)
        except BaseException:  # noqa: BLE001  # the child must not continue in its parent's code
            os._exit(1)
        return Parent(Channel(child_socket))
    child_socket.close()
    return Child(pid, Channel(parent_socket), partial(kill_and_wait, pid))


def _detach(parent: int, channel: socket.socket, *, session: bool) -> None:
    """In the child, drop the parent's exit handlers, sockets and pipes, and set up its own streams and signals.

    If the child kept the parent's sockets open, the parent's connections would not close when it closes them.
    """
    gc.freeze()
    atexit._clear()  # noqa: SLF001  # pyright: ignore[reportPrivateUsage]  # the handlers are the parent's
    signal.set_wakeup_fd(-1)
    devnull = os.open(os.devnull, os.O_RDWR)
    if session:
        os.setsid()
        os.dup2(devnull, 0)
        for number in (signal.SIGINT, signal.SIGTERM, signal.SIGCHLD):
            signal.signal(number, signal.SIG_DFL)
    for fd in possible_descriptors() - {0, 1, 2, devnull, channel.fileno()}:
        with suppress(OSError):  # it is not open
            is_inherited = not session and os.get_inheritable(fd)  # from the program that started pyplay
            if not (is_inherited or stat.S_ISREG(os.fstat(fd).st_mode)):
                os.dup2(devnull, fd, inheritable=False)
    os.register_at_fork(after_in_child=channel.close)
    threading.Thread(target=_end_with_parent, args=(parent, channel.fileno(), session), daemon=True).start()


def _end_with_parent(parent: int, channel: int, session: bool) -> None:  # noqa: FBT001
    """Wait until the parent's end of the channel closes, then kill this process (or its whole process group)."""
    poll = select.poll()
    poll.register(channel, select.POLLHUP)
    # On macOS, arriving data makes `poll` return nothing, or miss the hang-up that follows.
    while not poll.poll(_PARENT_CHECK_MS) and os.getppid() == parent:
        pass
    os.kill(0 if session else os.getpid(), signal.SIGKILL)


def attempt(function: Callable[..., Any], /, *args: Any, **kwargs: Any) -> ValueOrError:
    """Call `function` and return its outcome: (value, None), or (None, exception) if it raises."""
    try:
        return function(*args, **kwargs), None
    except BaseException as error:  # noqa: BLE001  # raised again in the other process
        return None, error


def unwrap_outcome(outcome: ValueOrError) -> Any:
    """Return the value of an outcome, or raise its error."""
    value, error = outcome
    if error is not None:
        raise error
    return value


def exit_status(error: BaseException | None) -> int:
    """Return the status with which Python would exit after `error`."""
    code = error.code or 0 if isinstance(error, SystemExit) else error is not None
    return code if isinstance(code, int) else 1
