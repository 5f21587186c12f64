"""Tell whether a path can be read without waiting for a file server that is down.

Every access to a hard NFS mount blocks while its server is down, and may not even end on SIGKILL. So before pyplay
reads a path that no task names, a child process tests each mount on the way that is not known to be local. A host
without such mounts pays only for reading the mount table. Without /proc, as on BSD, nothing is tested.
"""

import os
import select

TYPE_CHECKING = False  # `typing` is slow to import
if TYPE_CHECKING:
    from typing import Iterator

LOCAL_FILE_SYSTEMS = (
    "ext2", "ext3", "ext4", "xfs", "btrfs", "zfs", "f2fs", "bcachefs", "jfs", "reiserfs", "tmpfs", "overlay",
)  # fmt: skip
_NEVER_BLOCKING = (*LOCAL_FILE_SYSTEMS, "devtmpfs", "proc", "ramfs", "squashfs", "sysfs", "vfat")
_FIRST_SECONDS, _MIN_SECONDS = 2.0, 0.05
_MAX_LINKS = 40


def mount_table() -> "list[tuple[str, str, int]]":
    """Return the mount point, type and device number of each mount, oldest first. Without /proc, that is []."""
    try:
        with open("/proc/self/mountinfo", "rb") as file:
            lines = file.read().splitlines()
    except OSError:
        return []
    table = []
    for line in lines:
        fields = line.split(b" ")
        point = fields[4].decode("unicode_escape").encode("latin-1") if b"\\" in fields[4] else fields[4]
        file_system = fields[fields.index(b"-") + 1]
        table.append((os.fsdecode(point), os.fsdecode(file_system), os.makedev(*map(int, fields[2].split(b":")))))
    return table


def paths_on_the_way(path: str) -> "Iterator[str]":
    """Yield each path that resolving `path` comes to, before it is accessed. Links are followed."""
    names = path.split("/")[::-1]
    position, links = "/" if path.startswith("/") else os.getcwd(), 0
    while names and links < _MAX_LINKS:
        name = names.pop()
        if name in ("", ".", ".."):
            position = os.path.dirname(position) if name == ".." else position
            continue
        inner = os.path.join(position, name)
        yield inner
        try:
            target = os.readlink(inner)
        except (OSError, ValueError):
            position = inner
            continue
        names += target.split("/")[::-1]
        position, links = "/" if target.startswith("/") else position, links + 1


class Mounts:
    """The present mounts. Each is tested at most once, when a path leads to it.

    Attributes:
        doubtful: The type of each mount that is not known to be local, by its mount point.
        silent: The mount points that have not responded. Those that the constructor gets are not tested again.
    """

    def __init__(self, silent: "tuple[str, ...]" = ()) -> None:
        visible = {point: file_system for point, file_system, _ in mount_table()}
        self.doubtful = {point: kind for point, kind in visible.items() if kind not in _NEVER_BLOCKING}
        self.silent = list(silent)
        self._responding: "set[str]" = set()

    def blocking(self, path: str) -> str:
        """Return the silent mount point that `path` is or leads through, also by way of links, or else ""."""
        for inner in paths_on_the_way(path):
            # An automounter mounts a directory when it is entered, so the table does not have it yet.
            is_mount = inner in self.doubtful or self.doubtful.get(os.path.dirname(inner)) == "autofs"
            if is_mount and self._is_silent(inner):
                return inner
        return ""

    def _is_silent(self, point: str) -> bool:
        if point not in self.silent and point not in self._responding:
            # Each silent mount shortens the wait, because one server may have hundreds of homes.
            if _responds(point, max(_FIRST_SECONDS / (len(self.silent) + 1) ** 2, _MIN_SECONDS)):
                self._responding.add(point)
            else:
                self.silent.append(point)
        return point in self.silent


def _responds(point: str, seconds: float) -> bool:
    """Whether the file system at `point` answers within `seconds`, if only with an error."""
    import signal  # noqa: PLC0415  # few hosts get here

    reading, writing = os.pipe()
    try:
        pid = os.fork()
        if pid == 0:
            _touch_and_exit(point, writing)
        poll = select.poll()
        poll.register(reading, select.POLLIN)
        has_answered = bool(poll.poll(seconds * 1000))
        os.kill(pid, signal.SIGKILL)
        if has_answered:  # otherwise it may not be able to end
            os.waitpid(pid, 0)
    except OSError:  # such as a limit on processes
        return False
    finally:
        os.close(reading)
        os.close(writing)
    return has_answered


def _touch_and_exit(point: str, pipe: int) -> None:
    """In the child: access `point`, and then write to `pipe`."""
    try:
        # A child that is stuck must not keep the session's streams open.
        last = max(map(int, os.listdir("/proc/self/fd")))
        os.closerange(0, pipe)
        os.closerange(pipe + 1, last + 1)
        os.statvfs(point)  # unlike `stat`, it is never answered from a cache
        os.stat(point)
    finally:
        try:
            os.write(pipe, b".")
        finally:
            os._exit(0)
