"""Running programs on the host, for modules."""

import _locale  # `locale` imports `re`
import os
import select
import time

from pyplay.remote.module_utils import spawn

SYSTEM_DIRS = ("/usr/local/sbin", "/usr/sbin", "/sbin", "/usr/local/bin", "/usr/bin", "/bin")
_POLL_MS = 50  # milliseconds between exit checks while a program's output stays open
_WAIT_INTERVAL = 0.005  # seconds between exit checks after the program has closed its output


class TimedOut(OSError):
    """A program exceeded its timeout."""


class OutputDropped(Exception):
    """A program has run to its end, but wrote more than could be kept. The argument is its exit status."""


class Prompted(Exception):
    """A program prompted for input that cannot be supplied. `output` is its output so far (bytes)."""

    def __init__(self, output: bytes) -> None:
        """Store the output so far."""
        Exception.__init__(self, "the program is waiting for input")
        self.output = output


def find(name: str, extra: tuple = ()) -> object:
    """Return the path of a program, or None. Searches the directories in `extra`, PATH and the system directories."""
    if os.sep in name:
        return name if os.access(name, os.X_OK) and not os.path.isdir(name) else None
    for directory in list(extra) + os.environ.get("PATH", "").split(os.pathsep) + list(SYSTEM_DIRS):
        path = os.path.join(directory, name)
        if directory and os.access(path, os.X_OK) and not os.path.isdir(path):
            return path
    return None


def locale_fallback() -> dict:
    """Return the variables that select another locale, if the host lacks the one that is set."""
    before = _locale.setlocale(_locale.LC_ALL)
    for name in ("", "C.utf8", "C.UTF-8", "en_US.utf8", "en_US.UTF-8", "C"):
        try:
            _locale.setlocale(_locale.LC_ALL, name)
        except _locale.Error:
            continue
        _locale.setlocale(_locale.LC_ALL, before)
        return dict.fromkeys(("LANG", "LC_ALL", "LC_MESSAGES"), name) if name else {}
    return {}


def plain_environment() -> dict:
    """Return an environment in which programs print English messages in UTF-8, so that their output can be parsed."""
    environment = dict(os.environ)
    environment.update({"LANG": "C.UTF-8", "LC_ALL": "C.UTF-8", "LC_MESSAGES": "C.UTF-8", "LANGUAGE": "C"})
    return environment


def run(
    argv: object,
    stdin: object = None,
    cwd: object = None,
    environment: object = None,
    executable: object = None,
    umask: object = None,
    binary: bool = False,
    plain: bool = True,
    timeout: object = None,
    pass_fds: tuple = (),
    started: object = None,
    prompt: object = None,
    max_output: object = None,
    prepare: object = None,
    on_output: object = None,
    terminal: bool = False,
    max_kept: object = None,
) -> tuple:
    r"""Run a program and return (exit status, stdout, stderr). A program killed by signal N has the status -N.

    This returns when the program exits, not when its output is closed, because a daemon that the program started may
    keep the output open forever.

    Args:
        argv: A list of arguments, or a command line for the shell.
        stdin: The program's input, as bytes or text.
        cwd: The program's working directory.
        environment: Variables to set in addition to those of this process.
        executable: The shell that runs a command line; /bin/sh by default.
        umask: The program's umask.
        binary: Return the output as bytes. By default it is decoded, and bytes that are not UTF-8 appear as \xNN.
        plain: Use the C locale, so that the output can be parsed.
        timeout: Raise TimedOut after this many seconds.
        pass_fds: File descriptors that the program inherits.
        started: A function that is called with the Popen object once the program has started.
        prompt: A compiled bytes pattern. If stdout matches it and there is no `stdin`, Prompted is raised.
        max_output: Raise OSError if the program writes more than this many bytes.
        prepare: A function that is called with `cwd` in the new process, just before the program starts.
        on_output: A function that is called with 1 (stdout) or 2 (stderr) and the bytes, as the program writes them.
        terminal: Without `stdin`, let the program read the call's terminal, if there is one.
        max_kept: If a stream has more bytes than this, let the program finish, and then raise OutputDropped.

    Raises OSError if the program cannot be started.
    """
    env = plain_environment() if plain else dict(os.environ, **locale_fallback())
    env.update(environment or {})
    command = [executable or "/bin/sh", "-c", argv] if isinstance(argv, str) else list(argv)
    has_input = None if stdin is None and terminal and os.isatty(0) else stdin is not None
    if cwd is None and umask is None and started is None and prepare is None and not pass_fds:
        child = spawn.start(command, command[0], env, has_input)
    else:
        preexec = None if umask is None and prepare is None else lambda: _before_start(umask, prepare, cwd)
        child = spawn.start_with_subprocess(command, has_input, cwd=cwd, env=env, preexec_fn=preexec, pass_fds=pass_fds)
    if isinstance(stdin, str):
        stdin = stdin.encode("utf-8", "surrogateescape")
    try:
        if started is not None:
            started(child.popen)
        prompt = prompt if stdin is None else None
        out, err = _communicate(child, stdin, timeout, prompt, max_output, on_output, max_kept)
    except BaseException:
        child.kill()
        child.wait()
        raise
    finally:
        child.close()
    if max_kept is not None and max(len(out), len(err)) > max_kept:
        raise OutputDropped(child.returncode)
    if binary:
        return child.returncode, bytes(out), bytes(err)
    return child.returncode, out.decode("utf-8", "backslashreplace"), err.decode("utf-8", "backslashreplace")


def _before_start(umask: object, prepare: object, cwd: object) -> None:
    if prepare is not None:
        prepare(cwd)
    if umask is not None:
        os.umask(umask)


def _communicate(
    child: object, stdin: object, timeout: object, prompt: object, max_output: object, on_output: object, kept: object
) -> tuple:
    """Write `stdin` to the child and read its output until it exits. Returns (stdout, stderr) as bytearrays."""
    parts = {child.stdout: bytearray(), child.stderr: bytearray()}
    pending = memoryview(stdin or b"")
    deadline = None if timeout is None else time.monotonic() + timeout
    poll, open_fds = select.poll(), set(parts)
    for fd in parts:
        poll.register(fd, select.POLLIN)
    if child.stdin is not None:
        poll.register(child.stdin, select.POLLOUT)
        open_fds.add(child.stdin)
    for fd in open_fds:
        os.set_blocking(fd, False)
    ended = False
    while open_fds:
        ready = poll.poll(0 if ended else _POLL_MS)
        for fd, _ in ready:
            if fd in parts:
                more = _read_available(fd, parts[fd], on_output, 1 if fd == child.stdout else 2, kept)
            else:
                pending = _feed(fd, pending)
                more = bool(pending)
            if not more:
                poll.unregister(fd)
                open_fds.remove(fd)
                if fd not in parts:
                    child.close_stdin()
        if not ready:
            if ended:
                break
            ended = child.poll() is not None
        _check_output(parts[child.stdout], parts[child.stderr], prompt, max_output)
        if deadline is not None and time.monotonic() > deadline:
            raise TimedOut(110, "still running after %s seconds" % timeout)
    if deadline is None:
        child.wait()
    while child.poll() is None:
        if time.monotonic() > deadline:
            raise TimedOut(110, "still running after %s seconds" % timeout)
        time.sleep(_WAIT_INTERVAL)
    return parts[child.stdout], parts[child.stderr]


def _check_output(out: bytearray, err: bytearray, prompt: object, max_output: object) -> None:
    """Raise Prompted if the program asks for input, OSError if it has written more than `max_output` bytes."""
    if prompt is not None and prompt.search(out):
        raise Prompted(bytes(out))
    if max_output is not None and len(out) + len(err) > max_output:
        raise OSError(27, "it wrote more than %d bytes" % max_output)


def _feed(fd: int, pending: memoryview) -> memoryview:
    """Write as much of `pending` as the program accepts, and return the rest. If its stdin is closed, drop the rest."""
    try:
        return pending[os.write(fd, pending[:65536]) :] if pending else pending
    except BrokenPipeError:
        return pending[:0]
    except BlockingIOError:
        return pending


def _read_available(fd: int, output: bytearray, on_output: object, stream: int, kept: object) -> bool:
    """Read the available data, and drop it if `output` has over `kept` bytes. Return False at the end of the stream."""
    try:
        data = os.read(fd, 65536)
    except BlockingIOError:
        return True
    if kept is None or len(output) <= kept:
        output.extend(data)
    if data and on_output is not None:
        on_output(stream, data)
    return bool(data)
