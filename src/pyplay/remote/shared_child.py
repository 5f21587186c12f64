"""The shared child: a child of the Runner that runs one module call after another.

The Runner, the process that runs modules on a host, normally forks for each call. For a small module, the fork costs
more than the work. Built-in modules that do not alter the state of their process can therefore set `shared` in their
OPTIONS, and reuse this child instead. If the child hangs, crashes or is killed, only its current call fails.

The child accepts another call only if the last call:

- succeeded,
- read all the file content that it requested, and
- left the process unchanged (see `snapshot_state`).

Otherwise the child returns the result and exits, and the Runner forks a new child for the next call.

The Runner sends each call as a 4-byte length, followed by the marshalled call number, header and body. If the child
does not have the module yet, the module's description and source files are included. The child answers over its message
pipe (`module_utils.channel`) with `E`, a length and the result. For its last call, it prints the result to standard
output instead.

Python 3.6 and up.
"""

import _signal
import marshal
import os
import sys

from pyplay.remote.child import (
    API,
    CHANNEL,
    attached_blobs,
    detach_from_runner,
    exit_child,
    exit_status,
    print_traceback,
    run_python,
)
from pyplay.remote.module_utils import json_text
from pyplay.remote.watchdog import kill_one

MAX_CALLS = 500
MAX_RESULT = 1 << 16
MAX_REQUEST = 60000
MAX_MEMORY_GROWTH = 16 << 20
SIGNALS = (_signal.SIGTERM, _signal.SIGHUP, _signal.SIGINT, _signal.SIGCHLD, _signal.SIGPIPE, _signal.SIGALRM)


class SharedChild:
    """The Runner's view of the shared child: its process, the modules that it has, and its current call."""

    def __init__(self, pid, call, runner):
        self.pid = pid
        self.modules = set(runner.modules)
        self.parts = set(runner.sources.parts)
        self.call = call
        self.pipes = call.pipes
        self.feed_fd = call.feed_fd

    def send_call(self, call, sources):
        """Send a call to the child, and return whether that worked.

        After a failure, the Runner must make the child exit (`Runner.dismiss`).
        """
        header = call.header
        new_module = None
        if header["module"] not in self.modules:
            missing = {entry[0] for entry in call.module.table.values()} - self.parts
            parts = [(digest, sources.parts[digest], digest in sources.compiled) for digest in missing]
            new_module = (call.module.description, parts)
        data = marshal.dumps((call.number, header, call.body, new_module))
        if len(data) > MAX_REQUEST:
            return False
        try:
            complete = os.write(self.feed_fd, len(data).to_bytes(4, "big") + data) == len(data) + 4
        except OSError:
            return False
        if not complete:  # the pipe's buffer was too small, and the child must not run a partial call
            kill_one(self.pid)
            return False
        if new_module:
            self.modules.add(header["module"])
            self.parts.update(missing)
        for pipe in self.pipes:
            pipe.call = call
        call.pid, call.pipes, call.feed_fd = self.pid, self.pipes, self.feed_fd
        self.call = call
        return True


def become_shared_child(runner, call, pipes):
    """In a newly forked child, run `call` and the calls that follow it. Exits with the status of the last one."""
    status = 1
    try:
        detach_from_runner(runner, pipes)
        status = serve(runner, call, pipes)
    except SystemExit as error:
        status = exit_status(error)
    except BaseException:  # the process's top-level handler
        print_traceback(__file__)
    finally:
        exit_child(status)


def serve(runner, call, pipes):
    """Run calls for as long as each leaves this process unchanged. Returns the exit status of the last one."""
    source, target = pipes[4][0], pipes[3][1]
    api = sys.modules[API]
    api.exit_on_signals()
    inputs, before, size, calls_left = call.parsed_args, snapshot_state(), memory_usage(), MAX_CALLS
    while True:
        module = runner.modules[call.header["module"]]
        if not module.preloaded:
            runner.preload(module)
            before = snapshot_state()
        if module.prepared is None:  # run it like an ordinary child
            return run_python(runner, call, module, pipes if call.header.get("channel") else {})
        runner.sources.table = module.table
        call_channel = attach_channel(call, source, target, CHANNEL in module.table)
        main = sys.modules["__main__"] = module.prepared
        main.__name__ = "__main__"
        sys.argv = [module.path]
        text, status = api.run_and_encode(main.run, main.OPTIONS, inputs)
        calls_left -= 1
        unread = call_channel is not None and call_channel.unread
        if (
            status
            or unread
            or not calls_left
            or len(text) > MAX_RESULT
            or snapshot_state() != before
            or memory_usage() - size > MAX_MEMORY_GROWTH
        ):
            sys.stdout.buffer.write(text)
            return status
        write(target, b"E" + len(text).to_bytes(4, "big") + text)
        length = read(source, 4)
        if not length:
            return 0
        call.number, call.header, call.body, new_module = marshal.loads(read(source, int.from_bytes(length, "big")))
        call.parsed_args = None
        if new_module:
            runner.modules[call.header["module"]] = type(module)(new_module[0], runner.sources)
            for part in new_module[1]:
                runner.sources.add_part(*part)
        inputs = json_text.read(call.body[: call.header["args"]].decode())["ANSIBLE_MODULE_ARGS"]


def attach_channel(call, source, target, uses_channel):
    """Connect the module to its channel for file content, and return the channel.

    Returns None if the module does not use channels, or if this call has none.
    """
    if not uses_channel:
        return None
    channel = __import__(CHANNEL, None, None, ["attach"])
    offered = call.header.get("channel")
    call_channel = channel.Channel(source, target, attached_blobs(call)) if offered else None
    channel.attach(call_channel)
    return call_channel


def write(target, data):
    """Write all of `data`."""
    while data:
        data = data[os.write(target, data) :]


def read(source, size):
    """Read exactly `size` bytes, or return b"" if the Runner is gone."""
    data = b""
    while len(data) < size:
        piece = os.read(source, size - len(data))
        if not piece:
            return b""
        data += piece
    return data


def snapshot_state():
    """Return the process state that a call must not change."""
    mask = os.umask(0o77)
    os.umask(mask)
    # The lowest unused file descriptor changes if a call leaks a file descriptor or closes one of ours.
    free = os.dup(0)
    os.close(free)
    try:
        cwd = os.stat(".")[1:3]
    except OSError:
        cwd = None
    try:
        children = os.waitpid(-1, os.WNOHANG)
    except OSError:
        children = None
    threads = sys.modules["threading"].active_count() if "threading" in sys.modules else 1
    exit_handlers = sys.modules["atexit"]._ncallbacks() if "atexit" in sys.modules else 0  # noqa: SLF001  # no public API
    users = os.getresuid() + os.getresgid() if hasattr(os, "getresuid") else os.getuid()
    signals = [_signal.getsignal(number) for number in SIGNALS]
    python = [list(sys.path), list(sys.meta_path), sys.getrecursionlimit(), id(sys.stdout), id(sys.stderr)]
    return [mask, free, cwd, children, threads, exit_handlers, users, signals, python, dict(os.environ)]


def memory_usage():
    """Return the bytes of memory that this process holds, or 0 if that is unknown."""
    try:
        fd = os.open("/proc/self/statm", os.O_RDONLY)
    except OSError:
        return 0
    try:
        return int(os.read(fd, 200).split()[1]) * 4096
    finally:
        os.close(fd)
