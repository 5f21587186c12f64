"""Start a program with pipes for its standard streams, if possible without importing `subprocess`.

Importing `subprocess` takes 4 ms on a host, which is as long as a small program runs. Simple cases therefore use
`os.posix_spawn`. This requires a C library that reports why a program could not be started, as glibc has done since
2.24.

Modules use this file through `process`. Python 3.6 and up.
"""

import _signal
import errno
import os

PIPE_SIGNALS = (_signal.SIGPIPE, _signal.SIGXFSZ)  # Python ignores these, but programs expect the default


class SpawnedProcess:
    """A program that was started with `posix_spawn`.

    `stdin`, `stdout` and `stderr` are our ends of its pipes, as file descriptors. `stdin` is None if it has no input.
    """

    def __init__(self, pid: int, stdin: object, stdout: int, stderr: int) -> None:
        """Store the pid and our ends of its pipes."""
        self.pid = pid
        self.stdin, self.stdout, self.stderr = stdin, stdout, stderr
        self.returncode = None

    def poll(self) -> object:
        """Return the exit status, which is -N after signal N, or None if the program is still running."""
        return self._reap(os.WNOHANG)

    def wait(self) -> object:
        """Wait until it has ended; returns the exit status."""
        return self._reap(0)

    def _reap(self, options: int) -> object:
        if self.returncode is None:
            try:
                reaped_pid, status = os.waitpid(self.pid, options)
            except ChildProcessError:  # it has already been reaped
                reaped_pid, status = self.pid, 0
            if reaped_pid:
                self.returncode = -os.WTERMSIG(status) if os.WIFSIGNALED(status) else os.WEXITSTATUS(status)
        return self.returncode

    def kill(self) -> None:
        """Kill the program."""
        if self.poll() is None:
            os.kill(self.pid, _signal.SIGKILL)

    def close_stdin(self) -> None:
        """Close the program's standard input."""
        fd, self.stdin = self.stdin, None
        if fd is not None:
            os.close(fd)

    def close(self) -> None:
        """Close our ends of its pipes."""
        self.close_stdin()
        os.close(self.stdout)
        os.close(self.stderr)


class PopenProcess:
    """A `subprocess.Popen` with the interface of `SpawnedProcess`."""

    def __init__(self, popen: object) -> None:
        """Wrap `popen`."""
        self.popen = popen
        self.stdin = None if popen.stdin is None else popen.stdin.fileno()
        self.stdout, self.stderr = popen.stdout.fileno(), popen.stderr.fileno()
        self.poll, self.wait, self.kill = popen.poll, popen.wait, popen.kill

    @property
    def returncode(self) -> object:
        """The exit status, None while it is not known."""
        return self.popen.returncode

    def close_stdin(self) -> None:
        """Close the program's standard input."""
        self.stdin = None
        if self.popen.stdin is not None:
            self.popen.stdin.close()

    def close(self) -> None:
        """Close our ends of its pipes."""
        self.close_stdin()
        self.popen.stdout.close()
        self.popen.stderr.close()


def start(argv: list, executable: str, env: dict, has_input: object) -> object:
    """Start `executable` with the arguments `argv`. Raises OSError.

    Its stdin is a pipe if `has_input` is true, /dev/null if that is False, and our own if it is None.
    """
    if not _can_use_posix_spawn():
        return start_with_subprocess(argv, has_input, executable=executable, env=env)
    path = _resolve(executable, env)
    pipes = [os.pipe(), os.pipe()] + ([os.pipe()] if has_input else [])
    actions = [(os.POSIX_SPAWN_DUP2, pipes[0][1], 1), (os.POSIX_SPAWN_DUP2, pipes[1][1], 2)]
    if has_input:
        actions.insert(0, (os.POSIX_SPAWN_DUP2, pipes[2][0], 0))
    elif has_input is not None:
        actions.insert(0, (os.POSIX_SPAWN_OPEN, 0, os.devnull, os.O_RDONLY, 0))
    actions += [(os.POSIX_SPAWN_CLOSE, fd) for fd in _inheritable_descriptors()]
    parent_ends, child_ends = [pipes[0][0], pipes[1][0]], [pipes[0][1], pipes[1][1]]
    if has_input:
        parent_ends.append(pipes[2][1])
        child_ends.append(pipes[2][0])
    try:
        pid = os.posix_spawn(path, argv, env, file_actions=actions, setsigdef=PIPE_SIGNALS)
    except BaseException as error:
        for fd in parent_ends:
            os.close(fd)
        if isinstance(error, OSError):
            raise OSError(error.errno, error.strerror, executable) from None
        raise
    finally:
        for fd in child_ends:
            os.close(fd)
    return SpawnedProcess(pid, parent_ends[2] if has_input else None, parent_ends[0], parent_ends[1])


def start_with_subprocess(argv: list, has_input: object, **options: object) -> PopenProcess:
    """Start a program with `subprocess.Popen`, which receives `options`. Raises OSError."""
    import subprocess  # noqa: PLC0415  # slow to import

    stdin = subprocess.PIPE if has_input else None if has_input is None else subprocess.DEVNULL
    return PopenProcess(subprocess.Popen(argv, stdin=stdin, stdout=subprocess.PIPE, stderr=subprocess.PIPE, **options))


def _can_use_posix_spawn() -> bool:
    """Whether `posix_spawn` is available and reports why a program could not be started."""
    try:
        name, version = os.confstr("CS_GNU_LIBC_VERSION").split()
        numbers = tuple(int(word) for word in version.split("."))
    except (AttributeError, ValueError, OSError):
        return False
    return name == "glibc" and numbers >= (2, 24) and hasattr(os, "posix_spawn") and os.path.isdir("/proc/self/fd")


def _resolve(name: str, env: dict) -> str:
    """Return a program's path. If `name` has no directory, search the PATH in `env`. Raises OSError."""
    if os.path.dirname(name):
        return name
    reason = errno.ENOENT
    for directory in env.get("PATH", os.defpath).split(os.pathsep):
        path = os.path.join(directory, name)
        if os.path.exists(path):
            if os.access(path, os.X_OK) and not os.path.isdir(path):
                return path
            reason = errno.EACCES
    raise OSError(reason, os.strerror(reason), name)


def _inheritable_descriptors() -> list:
    """Return the file descriptors that a program would inherit, other than the standard streams."""
    descriptors = []
    for name in os.listdir("/proc/self/fd"):
        fd = int(name)
        try:
            if fd > 2 and os.get_inheritable(fd):
                descriptors.append(fd)
        except OSError:
            continue  # this was the file descriptor that `listdir` used
    return descriptors
