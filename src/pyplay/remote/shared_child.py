"""The shared child: a child of the Runner that runs one call after another. Python 3.6 and up.

A fork costs more than a small module's work. Built-in modules that leave process state unchanged (declared as `shared`)
avoid that cost. The shared child is forked like any other, so a hang, crash or kill affects only its current call. It
takes another call only if the last one left no trace: it succeeded, its content was fully read, and umask, directory,
descriptors, environment, signals, users, import path, threads, children and memory are unchanged. Otherwise it exits,
which ends the call, and the next call gets a new one.

To the child, over the content pipe: a length (4 bytes), then the marshalled call number, header and body. If the module
arrived after the fork, its description and parts follow, and the child compiles them. From the child, over the channel:
`E`, a length and the result. A large result is written to standard output before exiting instead.
"""

import _signal
import marshal
import os
import sys

from pyplay.remote.child import API, CHANNEL, blobs_of, enter, exit_status, leave, report, run_python
from pyplay.remote.module_utils import json_text
from pyplay.remote.watchdog import kill_one

CALLS = 500
TEXT = 1 << 16
PIPE = 60000
MEMORY = 16 << 20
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

    def take(self, call, sources):
        """Send a call to the child and return whether that worked. If not, the child must be dismissed."""
        header = {key: value for key, value in call.header.items() if key not in ("describe", "new")}
        news = None
        if header["module"] not in self.modules:
            wanted = {entry[0] for entry in call.module.table.values()} - self.parts
            parts = [(digest, sources.parts[digest], digest in sources.compiled) for digest in wanted]
            news = (call.module.description, parts)
        data = marshal.dumps((call.number, header, call.body, news))
        if len(data) > PIPE:
            return False
        try:
            whole = os.write(self.feed_fd, len(data).to_bytes(4, "big") + data) == len(data) + 4
        except OSError:
            return False
        if not whole:  # a small pipe buffer: the child must not run the partial call
            kill_one(self.pid)
            return False
        if news:
            self.modules.add(header["module"])
            self.parts.update(wanted)
        for pipe in self.pipes:
            pipe.call = call
        call.pid, call.pipes, call.feed_fd = self.pid, self.pipes, self.feed_fd
        self.call = call
        return True


def become_shared_child(runner, call, pipes):
    """Run this call and those that come after it; exits with the status of the last one."""
    status = 1
    try:
        enter(runner, pipes)
        status = serve(runner, call, pipes)
    except SystemExit as error:
        status = exit_status(error)
    except BaseException:  # the process's top-level handler
        report(__file__)
    finally:
        leave(status)


def serve(runner, call, pipes):
    """Run calls as long as each leaves this process as it was; returns the status of the last."""
    source, target = pipes[4][0], pipes[3][1]
    api = sys.modules[API]
    api.unwind()
    inputs, before, size, left = call.parsed_args, state(), memory(), CALLS
    while True:
        module = runner.modules[call.header["module"]]
        if not module.warm:
            runner.warm(module)
            before = state()
        if module.ready is None:  # as any child
            return run_python(runner, call, module, pipes if call.header.get("channel") else {})
        runner.sources.table = module.table
        wire = attach(call, source, target, CHANNEL in module.table)
        main = sys.modules["__main__"] = module.ready
        main.__name__ = "__main__"
        sys.argv = [module.path]
        text, status = api.answer(main.run, main.OPTIONS, inputs)
        left -= 1
        unread = wire is not None and wire.unread
        if status or unread or not left or len(text) > TEXT or state() != before or memory() - size > MEMORY:
            sys.stdout.buffer.write(text)
            return status
        write(target, b"E" + len(text).to_bytes(4, "big") + text)
        length = read(source, 4)
        if not length:
            return 0
        call.number, call.header, call.body, news = marshal.loads(read(source, int.from_bytes(length, "big")))
        call.parsed_args = None
        if news:
            runner.modules[call.header["module"]] = type(module)(news[0])
            for part in news[1]:
                runner.sources.take(*part)
        inputs = json_text.read(call.body[: call.header["args"]].decode())["ANSIBLE_MODULE_ARGS"]


def attach(call, source, target, knows):
    """Open and return a call's channel; None if none is offered or the module does not use (`knows`) channels."""
    if not knows:
        return None
    channel = __import__(CHANNEL, None, None, ["attach"])
    offered = call.header.get("channel")
    wire = channel.Channel(source, target, blobs_of(call)) if offered else None
    channel.attach(wire)
    return wire


def write(target, data):
    """Write all of `data`."""
    while data:
        data = data[os.write(target, data) :]


def read(source, size):
    """Read `size` bytes; nothing if the Runner is gone."""
    data = b""
    while len(data) < size:
        piece = os.read(source, size - len(data))
        if not piece:
            return b""
        data += piece
    return data


def state():
    """Return the process state that a call must not change."""
    mask = os.umask(0o77)
    os.umask(mask)
    free = os.dup(0)  # the lowest number that is not in use: a descriptor left open, or closed, changes it
    os.close(free)
    try:
        here = os.stat(".")[1:3]
    except OSError:
        here = None
    try:
        children = os.waitpid(-1, os.WNOHANG)
    except OSError:
        children = None
    threads = sys.modules["threading"].active_count() if "threading" in sys.modules else 1
    ending = sys.modules["atexit"]._ncallbacks() if "atexit" in sys.modules else 0  # noqa: SLF001  # there is no other way
    users = os.getresuid() + os.getresgid() if hasattr(os, "getresuid") else os.getuid()
    signals = [_signal.getsignal(number) for number in SIGNALS]
    python = [list(sys.path), list(sys.meta_path), sys.getrecursionlimit(), id(sys.stdout), id(sys.stderr)]
    return [mask, free, here, children, threads, ending, users, signals, python, dict(os.environ)]


def memory():
    """Return the bytes of memory that this process holds, or 0 if that is unknown."""
    try:
        number = os.open("/proc/self/statm", os.O_RDONLY)
    except OSError:
        return 0
    try:
        return int(os.read(number, 200).split()[1]) * 4096
    finally:
        os.close(number)
