"""The Runner: the process that stays on a connected host. It lives in memory and forks per module call.

It gets here through `bootstrap` and `sources`, speaks frames over standard input and output, and knows nothing of
playbooks. A frame is a head of 13 bytes (kind, call id, length of header, length of body: 1+4+4+4, big-endian), a JSON
header (may be empty) and raw bytes; sizes are checked before anything is allocated. `shipping.frames` is the other end.

Calls run concurrently, at most `limit` of them, and answer in the order in which they end. A call ends when its child
exits, not when its pipes do: a daemon that it started may hold them. Without a frame for `heartbeat` seconds, or at the
end of standard input, the Runner ends the calls that still run (SIGTERM to their process groups, `grace` seconds later
SIGKILL; modules marked `finish` run to their end) and itself. `watchdog` does this if the Runner is killed.

Python 3.6 and up, standard library only, few imports: this file is compiled on every host of a run.
"""

import _signal  # `signal` wraps this in enums, which take longer to load than this whole file
import errno
import gc
import os
import select
import sys
import time
import zlib

from pyplay.remote.child import become_module, make_streams, prepare
from pyplay.remote.module_utils import json_text
from pyplay.remote.shared_child import SharedChild, become_shared_child
from pyplay.remote.watchdog import Watchdog, kill_group, kill_one, remove_tree

SETUP, CALL, CANCEL, PING, CHUNK, NEED, RESULT, LINE, ACK, OUT, ERR, STREAM, RENEW, BARRED = range(1, 15)
CHANNEL_KINDS = {ord("N"): NEED, ord("S"): STREAM, ord("L"): LINE}
ENDED = ord("E")
HEAD = 13
MAX_HEADER = 1 << 24
MAX_BODY = 1 << 28
PIECE = 1 << 17
QUEUE = 1 << 20
HELD = 1 << 18
MISSING = 0xFFFFFFFF
HALT = 93  # as in module_utils.module: later items of the same loop are held back, too
WATCHED = (
    "/etc/passwd",
    "/etc/group",
    "/etc/security/limits.conf",
    "/etc/security/limits.d",
    "/etc/environment",
    "/etc/nsswitch.conf",
    "/etc/sudoers",
    "/etc/sudoers.d",
)


def frame(kind, call, header=None, body=b""):
    """Return the bytes of one frame."""
    head = b"" if header is None else json_text.write(header).encode()
    sizes = b"".join([size.to_bytes(4, "big") for size in (call, len(head), len(body))])
    return b"".join((bytes((kind,)), sizes, head, body))


def stamps(paths):
    """Return stamps that detect whether these files were changed or replaced."""
    current = []
    for path in paths:
        try:
            now = os.stat(path)
            current.append((now.st_mtime_ns, now.st_ino, now.st_size))
        except OSError:
            current.append(None)
    return current


class Module:
    """A module as the controller described it: its parts, how it is run, and its preloadable imports."""

    def __init__(self, description):
        self.style = description["style"]
        self.main = description["main"]
        self.path = description["path"]
        self.table = description["parts"]
        self.imports = description["imports"]
        self.needs_site = description["needs_site"]
        self.finish = description["finish"]
        self.ours = description["ours"]
        self.package = description["package"]
        self.ready = None
        self.private = False
        self.warm = False
        self.description = description


class Call:
    """One call of a module, from its frame to its result."""

    def __init__(self, number, header, body):
        self.number = number
        self.header = header
        self.body = body
        self.lane = header.get("lane", 0)
        self.group = header.get("group", 0)
        self.follows = header.get("follows")
        self.parsed_args = None
        self.module = None
        self.pid = 0
        self.slot = None
        self.folder = None
        self.pipes = []
        self.feed = []
        self.feed_fd = -1
        self.deadline = None
        self.used = False


class Pipe:
    """The near end of one of a child's pipes."""

    def __init__(self, runner, call, number, kind):
        self.runner = runner
        self.call = call
        self.number = number
        self.kind = kind
        self.held = []
        self.size = 0
        self.open = True
        os.set_blocking(number, False)
        runner.watch(number, self.ready)

    def ready(self, _event):
        """Read the available data, unless the output queue to the controller is full."""
        if self.runner.out_size > QUEUE:
            self.runner.ignore(self.number)
        elif not self.pull():
            self.close()

    def pull(self):
        """Read once; return False at the end of the pipe."""
        try:
            data = os.read(self.number, PIECE)
        except OSError as error:
            return error.errno in (errno.EAGAIN, errno.EINTR)
        if data:
            self.held.append(data)
            self.size += len(data)
            if self.kind == LINE:
                self.pass_on()
            elif self.size > HELD:
                self.runner.send(frame(self.kind, self.call.number, None, self.taken()))
        return bool(data)

    def taken(self):
        """Return the buffered data and clear the buffer."""
        data = b"".join(self.held)
        self.held, self.size = [], 0
        return data

    def pass_on(self):
        """Forward the module's channel messages (kind, length, bytes) to the controller."""
        data = self.taken()
        at = 0
        while len(data) - at >= 5:
            size = int.from_bytes(data[at + 1 : at + 5], "big")
            if len(data) - at < 5 + size:
                break
            kind = CHANNEL_KINDS.get(data[at])
            if data[at] == ENDED:
                self.runner.answer(self.call, data[at + 5 : at + 5 + size])
            elif kind is None:
                self.call.used = True
            else:
                self.runner.send(frame(kind, self.call.number, None, data[at + 5 : at + 5 + size]))
            at += 5 + size
        if at < len(data):
            self.held, self.size = [data[at:]], len(data) - at

    def drain(self):
        """Read a finished call's remaining output, at most one pipe buffer, since a daemon may keep writing."""
        for _ in range(8):
            size = self.size
            if not self.open or not self.pull() or self.size == size:
                break

    def finish(self):
        """Read an exited child's remaining output and close the pipe."""
        self.drain()
        self.close()

    def close(self):
        """Close the pipe, keeping the buffered data."""
        if self.open:
            self.open = False
            self.runner.forget(self.number)


class Runner:
    """The loop: frames in, children, frames out."""

    def __init__(self, sources):
        self.sources = sources
        self.buffer = bytearray()
        self.out = []
        self.out_size = 0
        self.calls = {}
        self.waiting = []
        self.stopped = {}  # by lane, the groups with failed calls; None marks a call that was held back
        self.modules = {}
        self.shared_child = None
        self.leaving = set()  # dismissed shared children that have not been reaped yet
        self.imported = {name: entry[0] for name, entry in sources.own.items()}
        self.handlers = {}
        self.poll = select.poll()
        self.options = {"heartbeat": 30, "grace": 30, "limit": 64, "become": False}
        self.heard = time.monotonic()
        self.ending = False
        self.asked = False
        self.watchdog = Watchdog()
        self.wake = os.pipe()
        self.watched = [sys.executable, os.__file__]
        self.stamps = stamps(self.watched)
        self.streams = make_streams()

    # -- the loop -----------------------------------------------------------------------------------------------

    def run(self):
        """Serve until the controller is gone and no call runs."""
        _signal.signal(_signal.SIGCHLD, lambda *_: None)
        for number in (0, 1) + self.wake:  # noqa: RUF005  # Python 3.6 reads it
            os.set_blocking(number, False)
        _signal.set_wakeup_fd(self.wake[1])
        for number in (_signal.SIGTERM, _signal.SIGHUP):
            _signal.signal(number, self.on_signal)
        _signal.signal(_signal.SIGINT, _signal.SIG_IGN)
        self.watchdog.start()
        self.watch(self.wake[0], self.on_child)
        self.watch(0, self.on_input)
        while self.calls or not self.ending:
            for number, event in self.poll.poll(self.pause()):
                handler = self.handlers.get(number)
                if handler is not None:
                    handler(event)
            self.check_time()
        os._exit(0)

    def on_signal(self, *_):
        """Record the request to exit; the wakeup descriptor wakes the loop."""
        self.asked = True

    def watch(self, number, handler, events=select.POLLIN):
        """Call `handler` when `number` is ready."""
        self.handlers[number] = handler
        self.poll.register(number, events)

    def ignore(self, number):
        """Stop watching a descriptor."""
        if self.handlers.pop(number, None) is not None:
            self.poll.unregister(number)

    def forget(self, number):
        """Stop watching a descriptor and close it."""
        self.ignore(number)
        os.close(number)

    def descriptors(self):
        """Return every Runner descriptor that a child must not keep."""
        numbers = [self.watchdog.descriptor, self.wake[0], self.wake[1]]
        idle = [self.shared_child] if self.shared_child is not None and self.shared_child.call is None else []
        for call in list(self.calls.values()) + idle:
            numbers += [pipe.number for pipe in call.pipes if pipe.open]
            if call.feed_fd >= 0:
                numbers.append(call.feed_fd)
        return numbers

    def pause(self):
        """Return how long the loop may sleep, in milliseconds."""
        times = [call.deadline for call in self.calls.values() if call.deadline is not None]
        if not self.ending:
            times.append(self.heard + self.options["heartbeat"])
        return max(0, int((min(times) - time.monotonic()) * 1000) + 10) if times else None

    def check_time(self):
        """Kill calls past their deadline, and shut down if the controller has been silent too long."""
        now = time.monotonic()
        if self.asked or now - self.heard > self.options["heartbeat"]:
            self.end()
        for call in self.calls.values():
            if call.deadline is not None and now >= call.deadline:
                kill_group(call.pid, _signal.SIGKILL)
                call.deadline = now + 1

    def end(self):
        """The controller is gone: take no more calls and end those that run."""
        if self.ending:
            return
        self.ending = True
        self.waiting, self.out, self.out_size = [], [], 0
        self.ignore(0)
        self.ignore(1)
        self.resume()
        for call in self.calls.values():
            if not call.module.finish:
                self.terminate(call)

    def terminate(self, call):
        """Ask a call's process group to exit, and set the deadline for killing it."""
        if call.deadline is None:
            if not kill_group(call.pid, _signal.SIGTERM):
                kill_one(call.pid)  # forked a moment ago, no group leader yet
            call.deadline = time.monotonic() + self.options["grace"]

    # -- frames -------------------------------------------------------------------------------------------------

    def on_input(self, _event):
        """Read input from the controller."""
        try:
            data = os.read(0, 1 << 18)
        except OSError as error:
            if error.errno in (errno.EAGAIN, errno.EINTR):
                return
            data = b""
        if not data:
            self.end()
            return
        self.heard = time.monotonic()
        self.buffer += data
        self.split()

    def split(self):
        """Process the complete frames in the buffer."""
        buffer, at = self.buffer, 0
        while len(buffer) - at >= HEAD and not self.ending:
            number, header_size, body_size = (
                int.from_bytes(buffer[at + place : at + place + 4], "big") for place in (1, 5, 9)
            )
            if header_size > MAX_HEADER or body_size > MAX_BODY:
                self.end()
                return
            middle = at + HEAD + header_size
            if len(buffer) < middle + body_size:
                break
            header = json_text.read(buffer[at + HEAD : middle].decode()) if header_size else {}
            self.take(buffer[at], number, header, bytes(buffer[middle : middle + body_size]))
            at = middle + body_size
        del buffer[:at]

    def take(self, kind, number, header, body):
        """Act on one frame."""
        if kind == CALL:
            self.waiting.append(Call(number, header, self.learn(header, body)))
            self.start_waiting()
        elif kind == PING:
            self.send(frame(PING, number))
        elif kind == CHUNK:
            self.feed(number, (MISSING if header.get("missing") else len(body)).to_bytes(4, "big") + body)
        elif kind == CANCEL and not number:
            self.end()
        elif kind == CANCEL:
            if number in self.calls:
                self.terminate(self.calls[number])
            self.waiting = [call for call in self.waiting if call.number != number]
        elif kind == SETUP:
            self.options.update(header)
            if self.options["become"]:
                self.watched += WATCHED
                self.stamps = stamps(self.watched)

    def send(self, data):
        """Queue a frame and write as much as possible without blocking."""
        if not self.ending:
            self.out.append(data)
            self.out_size += len(data)
            if 1 not in self.handlers:
                self.on_output(0)

    def on_output(self, _event):
        """Write queued frames; the output is watched only while it is full."""
        while self.out:
            try:
                size = os.write(1, self.out[0])
            except OSError as error:
                if error.errno not in (errno.EAGAIN, errno.EINTR):
                    self.end()
                elif 1 not in self.handlers:
                    self.watch(1, self.on_output, select.POLLOUT)
                return
            self.out_size -= size
            self.out[0] = self.out[0][size:]
            if not self.out[0]:
                del self.out[0]
        if 1 in self.handlers:
            self.ignore(1)
            self.resume()

    def resume(self):
        """Resume reading from the children that were paused while the output was full."""
        for call in self.calls.values():
            self.listen(call)

    def listen(self, call):
        """Resume reading a call's paused pipes."""
        for pipe in call.pipes:
            if pipe.open and pipe.number not in self.handlers:
                self.watch(pipe.number, pipe.ready)

    # -- modules ------------------------------------------------------------------------------------------------

    def learn(self, header, body):
        """Store the parts and description that came with a call; return the rest of the body."""
        at = 0
        for digest, size, compiled in header.get("new", ()):
            self.sources.take(digest, zlib.decompress(body[at : at + size]), compiled)
            at += size
        if "describe" in header:
            self.modules[header["module"]] = Module(header["describe"])
        return body[at:] if at else body

    def warm(self, module):
        """Preload the module's imports once, before forking.

        A part that came in another version under the same name, or that cannot be imported, is left to the child.
        """
        module.warm = True
        sources = self.sources
        sources.table = table = module.table
        module.private = any(self.imported.get(name, entry[0]) != entry[0] for name, entry in table.items())
        if not module.private:
            for name in module.imports:
                try:
                    __import__(name)
                except BaseException:  # the child will hit the same error and report it
                    continue
            for name, entry in table.items():
                if name in sys.modules and name != "__main__":
                    self.imported[name] = entry[0]
        try:  # noqa: SIM105  # contextlib would be one more import on every host
            sources.code(module.main, module.path)
        except (SyntaxError, ValueError):
            pass  # the child will hit the same error and report it
        if module.ours and not module.private and not module.needs_site:
            module.ready = prepare(module, sources)
        look_up_once()
        if hasattr(gc, "freeze"):
            gc.freeze()  # keeps the children's collectors from touching, and so copying, these pages

    # -- calls --------------------------------------------------------------------------------------------------

    def start_waiting(self):
        """Start waiting calls, up to the limit. Calls are refused if our user or environment has changed.

        Calls in one lane (loop items or tasks that were sent ahead) run one at a time, in order. A following call is
        held back if an earlier call of another group failed or was held back, because its turn may never come.
        """
        busy = {call.lane for call in self.calls.values()} - {0}
        waiting, self.waiting = self.waiting, []
        for call in waiting:
            if len(self.calls) >= self.options["limit"] or call.lane in busy:
                self.waiting.append(call)
                continue
            if call.follows is not None and (self.bars(call) or not unchanged(call.follows)):
                self.stop(call.lane, None)
                self.send(frame(BARRED, call.number))
                continue
            if stamps(self.watched) != self.stamps:
                self.stop(call.lane, None)
                self.send(frame(RENEW, call.number))
                continue
            try:
                self.start(call)
                if call.lane:
                    busy.add(call.lane)
            except OSError as error:
                self.stop(call.lane, call.group)
                self.release(call)
                self.send(frame(RESULT, call.number, {"error": str(error)}))

    def stop(self, lane, group):
        """Record that a call of `group` failed, or with None, that a call was held back."""
        self.stopped.setdefault(lane, set()).add(group)

    def bars(self, call):
        """Whether a call of another group has stopped this call's lane."""
        return bool(self.stopped.get(call.lane, set()) - {call.group})

    def start(self, call):
        """Fork a child for a call, or pass the call to the shared child."""
        call.module = module = self.modules[call.header["module"]]
        if call.header.get("shared") and self.to_shared_child(call):
            return
        python = module.style in ("pyplay", "python")
        if python and not module.warm:
            self.warm(module)
        shared = call.header.get("shared") and module.ready is not None and self.shared_child is None
        if not python or call.header.get("fresh"):
            call.folder = make_folder()
        elif module.ready is not None:  # decoded here, where the decoder is warm
            call.parsed_args = json_text.read(call.body[: call.header["args"]].decode())["ANSIBLE_MODULE_ARGS"]
        pipes = {kind: os.pipe() for kind in ((1, 2, 3, 4) if shared or call.header.get("channel") else (1, 2))}
        pid = os.fork()
        if not pid and shared:
            become_shared_child(self, call, pipes)
        if not pid:
            become_module(self, call, module, pipes)
        call.pid = pid
        call.body = b""
        call.parsed_args = None
        if call.header.get("job"):
            call.folder = None  # the job's from now on
        call.slot = self.watchdog.note(pid, call.folder)
        self.calls[call.number] = call
        for kind, meaning in ((1, OUT), (2, ERR), (3, LINE)):
            if kind in pipes:
                os.close(pipes[kind][1])
                call.pipes.append(Pipe(self, call, pipes[kind][0], meaning))
        if 4 in pipes:
            os.close(pipes[4][0])
            call.feed_fd = pipes[4][1]
            os.set_blocking(call.feed_fd, False)
        if shared:
            self.shared_child = SharedChild(pid, call, self)

    def to_shared_child(self, call):
        """Pass a call to the shared child, if there is an idle one."""
        shared_child = self.shared_child
        if shared_child is None or shared_child.call is not None:
            return False
        if not shared_child.take(call, self.sources):
            self.dismiss()
            return False
        call.body = b""
        call.slot = self.watchdog.note(shared_child.pid, None)
        self.calls[call.number] = call
        self.listen(call)
        return True

    def dismiss(self):
        """Dismiss the idle shared child."""
        shared_child, self.shared_child = self.shared_child, None
        for pipe in shared_child.pipes:
            pipe.close()
        self.forget(shared_child.feed_fd)
        self.leaving.add(shared_child.pid)

    def answer(self, call, text):
        """Answer a call that finished in the shared child, which is now idle."""
        shared_child = self.shared_child
        for pipe in call.pipes[:2]:
            pipe.drain()
        out, err = call.pipes[0].taken() + text, call.pipes[1].taken()
        del self.calls[call.number]
        self.watchdog.clear(call.slot)
        call.slot = None
        self.send(frame(RESULT, call.number, {"rc": 0, "out": len(out), "used": call.used}, out + err))
        if shared_child is not None:
            shared_child.call = None
            if call.deadline is not None:  # it was signalled just as it finished
                self.dismiss()
            self.start_waiting()

    def feed(self, number, data):
        """Queue content for a child; it is acknowledged when the child has taken it."""
        call = self.calls.get(number)
        if call is not None and call.feed_fd >= 0:
            call.feed.append(data)
            if call.feed_fd not in self.handlers:
                self.watch(call.feed_fd, lambda _event: self.on_feed(call), select.POLLOUT)

    def on_feed(self, call):
        """Write content into a child's channel."""
        while call.feed:
            try:
                size = os.write(call.feed_fd, call.feed[0])
            except OSError as error:
                if error.errno not in (errno.EAGAIN, errno.EINTR):
                    self.stop_feed(call)
                return
            call.feed[0] = call.feed[0][size:]
            if not call.feed[0]:
                del call.feed[0]
                self.send(frame(ACK, call.number))
        self.ignore(call.feed_fd)

    def stop_feed(self, call):
        """Close a child's channel."""
        if call.feed_fd >= 0:
            call.feed = []
            self.forget(call.feed_fd)
            call.feed_fd = -1

    def on_child(self, _event):
        """Find out which calls have ended."""
        try:
            os.read(self.wake[0], 4096)
        except OSError:
            return
        if (
            self.shared_child is not None
            and self.shared_child.call is None
            and reaped(self.shared_child.pid) is not None
        ):
            self.dismiss()
        self.leaving = {pid for pid in self.leaving if reaped(pid) is None}
        for call in list(self.calls.values()):
            status = reaped(call.pid)
            if status is not None:
                self.finish(call, status)
        self.start_waiting()

    def finish(self, call, status):
        """Answer a call whose child has exited."""
        if self.shared_child is not None and self.shared_child.call is call:
            self.shared_child = None
        for pipe in call.pipes:
            pipe.finish()
        self.release(call)
        if self.calls.pop(call.number, None) is None:  # a shared child that answered before it was killed
            return
        out, err = call.pipes[0].taken(), call.pipes[1].taken()
        code = -os.WTERMSIG(status) if os.WIFSIGNALED(status) else os.WEXITSTATUS(status)
        if code and call.lane:
            self.stop(call.lane, None if code == HALT else call.group)
        self.send(frame(RESULT, call.number, {"rc": code, "out": len(out), "used": call.used}, out + err))

    def release(self, call):
        """Release a call's resources."""
        self.stop_feed(call)
        self.watchdog.clear(call.slot)
        if call.folder:
            remove_tree(call.folder)


def reaped(pid):
    """Return the status of a child that has exited, None while it runs."""
    try:
        reaped_pid, status = os.waitpid(pid, os.WNOHANG)
    except OSError:
        return 255 << 8
    return status if reaped_pid else None


def unchanged(files):
    """Whether the controller's files that this host shares are unchanged since they were read."""
    for path, *seen in files:
        try:
            status = os.stat(path)
        except OSError:
            continue
        if [status.st_ctime_ns, status.st_size, status.st_ino] != seen:
            return False
    return True


def look_up_once():
    """Make the C library read nsswitch.conf and load its modules, once here and not in every child."""
    for name, look_up in (("pwd", "getpwuid"), ("grp", "getgrgid")):
        if name in sys.modules:
            try:
                getattr(sys.modules[name], look_up)(0)
            except (KeyError, OSError):
                continue


def make_folder():
    """Create a private directory for a program, preferably on a file system that allows execution."""
    home = os.path.expanduser("~")
    places = [os.environ.get("TMPDIR", "/tmp"), "/tmp", "/var/tmp", home, "/dev/shm"]  # 0700 and random
    for noexec in (False, True):
        for place in places:
            try:
                if not noexec and os.statvfs(place).f_flag & os.ST_NOEXEC:
                    continue
                folder = os.path.join(place, ".pyplay-" + os.urandom(12).hex())
                os.mkdir(folder, 0o700)
            except OSError:
                continue
            return folder
    raise OSError("no directory for a temporary program: tried " + ", ".join(places))
