"""What the controller asks of the operating system, where Linux, macOS and the BSDs answer differently."""

import fcntl
import os
import resource
import time
from contextlib import suppress
lazy import pwd
lazy import tempfile

USUAL_OPEN_FILES = 1024  # Linux's default; that of macOS is 256
RAISED_OPEN_FILES = 10240  # the most that macOS always grants
_MAX_PATH_BYTES = 1024  # what F_GETPATH needs
_users_limit: list[tuple[int, int]] = []  # the limit on open files, if it was raised


def usable_cpus() -> int:
    """Return the number of CPUs that this process may run on."""
    return len(os.sched_getaffinity(0)) if hasattr(os, "sched_getaffinity") else os.cpu_count() or 1


def allow_enough_open_files() -> None:
    """Raise an unusually low soft limit on open files, as far as the hard limit allows. Each host needs several."""
    soft, hard = resource.getrlimit(resource.RLIMIT_NOFILE)
    if 0 <= soft < USUAL_OPEN_FILES:
        wanted = RAISED_OPEN_FILES if hard == resource.RLIM_INFINITY else min(hard, RAISED_OPEN_FILES)
        with suppress(ValueError, OSError):  # the kernel has a lower limit of its own
            resource.setrlimit(resource.RLIMIT_NOFILE, (wanted, hard))
            _users_limit.append((soft, hard))


def restore_users_limits() -> None:
    """Undo `allow_enough_open_files`, in a process that is about to run a task."""
    if _users_limit:
        resource.setrlimit(resource.RLIMIT_NOFILE, _users_limit[0])


def name_the_user() -> None:
    """Set LOGNAME and HOME for a user id that has neither them nor a passwd entry, as in many containers.

    `getpass.getuser` and `Path.expanduser` raise otherwise, also inside asyncssh.
    """
    has_name = any(map(os.environ.get, ("LOGNAME", "USER", "LNAME", "USERNAME")))
    if has_name and "HOME" in os.environ:
        return
    try:
        pwd.getpwuid(os.getuid())
    except KeyError:
        os.environ.setdefault("HOME", "/")
        if not has_name:
            os.environ["LOGNAME"] = str(os.getuid())


def possible_descriptors() -> set[int]:
    """Return numbers that include all file descriptors of this process. Some of them may not be open."""
    with suppress(OSError):
        listed = set(map(int, os.listdir("/dev/fd")))  # noqa: PTH208  # only the names are needed
        if len(listed) > 3:  # without fdescfs, the BSDs list only 0, 1 and 2, and not even the directory being read
            return listed
    return set(range(RAISED_OPEN_FILES))


def path_of_descriptor(descriptor: int) -> str | None:
    """Return the path of the file that is open as `descriptor`, or None if the system does not tell."""
    with suppress(OSError):
        return os.readlink(f"/proc/self/fd/{descriptor}")  # noqa: PTH115  # importing pathlib takes 3 ms
    command: int | None = getattr(fcntl, "F_GETPATH", None)  # macOS and NetBSD
    if command is not None:
        with suppress(OSError):
            return os.fsdecode(fcntl.fcntl(descriptor, command, bytes(_MAX_PATH_BYTES)).partition(b"\0")[0])
    return None


def anonymous_file(label: str) -> int:
    """Return the descriptor of a new file without a path, in memory if possible. `label` only helps debugging."""
    if hasattr(os, "memfd_create"):
        return os.memfd_create(label)
    with tempfile.TemporaryFile() as stream:
        return os.dup(stream.fileno())


class BusyClock:
    """Measures for how long this process has had work to do, as opposed to sleeping or waiting for an answer.

    That is its CPU time. On Linux, the time for which it waits for a core of a loaded machine is added.
    """

    def __init__(self) -> None:
        self._statistics: int | None = None
        with suppress(OSError):
            self._statistics = os.open("/proc/self/schedstat", os.O_RDONLY)

    def seconds(self) -> float:
        """Return the total so far."""
        waited_ns = 0 if self._statistics is None else int(os.pread(self._statistics, 100, 0).split()[1])
        return time.process_time() + waited_ns / 1e9
