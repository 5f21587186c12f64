"""The files of a host as removals see them. In check mode, earlier removals are remembered instead of being made."""

import errno
import os
import stat

from pyplay.remote.module_utils import files, trees
from pyplay.remote.module_utils.undo.packing import pack, unpack

DONE, GONE = "done", "gone"
"""DONE: the change was undone. GONE: there was nothing to undo."""
CHANGED = "it has changed since pyplay applied it"


class LeftError(Exception):
    """The resource is left unchanged, for this reason. `needed_by` are identities of neighbours, or of its own kind."""

    def __init__(self, reason, needed_by=()):
        super().__init__(reason)
        self.needed_by = list(needed_by)


class World:
    """The host's files during removals. `state` comes from the previous call on this host."""

    def __init__(self, module, state):
        self.module, self.check = module, module.check_mode
        self.gone = set(state.get("gone", ()))  # paths and packages
        self.texts = {name: unpack(text) for name, text in state.get("texts", {}).items()}
        self.edited = None  # by the last removal: the file, and its digests before and after

    def state(self):
        """Return what the next call must know."""
        return {"gone": sorted(self.gone), "texts": {name: pack(data) for name, data in self.texts.items()}}


def _hold_parent(path):
    """Return a descriptor of the directory above a real path, or None if there is none. Raises LeftError, OSError."""
    flags = getattr(os, "O_PATH", os.O_RDONLY) | os.O_DIRECTORY | os.O_NOFOLLOW
    held = os.open("/", flags)
    for name in path.split("/")[1:-1]:
        outer = held
        try:
            held = os.open(name, flags, dir_fd=outer)
        except FileNotFoundError:
            return None
        except OSError as error:
            if error.errno in (errno.ENOTDIR, errno.ELOOP, errno.EMLINK):
                raise LeftError("one of its parent directories has been replaced by a link or a file") from None
            raise
        finally:
            os.close(outer)
    return held


class Place:
    """A context manager that holds a real path and its parent directory open. Raises LeftError and OSError.

    No link is followed: the path had none in it when it was recorded. `status` is None if it is missing.
    """

    def __init__(self, world, path):
        self.world, self.path, self.name = world, path, os.path.basename(path)
        if not self.name or not path.startswith("/") or os.path.normpath(path) != path:
            raise LeftError("pyplay never removes this path")
        self.parent, self.held, self.status = _hold_parent(path), None, None
        if self.parent is not None and path not in world.gone and files.lstat(self.name, self.parent):
            self.held = files.FileHandle(self.name, self.parent, path)
            self.status = self.held.status

    def __enter__(self):
        return self

    def __exit__(self, *about):
        if self.held is not None:
            self.held.__exit__()
        if self.parent is not None:
            os.close(self.parent)

    def digest(self):
        """Return the digest of the file's content."""
        data = self.world.texts.get(self.path)
        return files.checksum(self.held.name) if data is None else files.digest_of(data)

    def members(self):
        """Return the names in the directory."""
        return sorted(name for name in os.listdir(self.held.name) if self.path + "/" + name not in self.world.gone)

    def original(self):
        """Return the regular file that is here, to be edited. Raises LeftError for anything else."""
        original = files.Original(self.path, False, self.parent) if stat.S_ISREG(self.status.st_mode) else None
        if (
            original is None
            or original.data is None
            or not os.path.samestat(os.fstat(original.descriptor), self.status)
        ):
            raise LeftError("its file has been replaced by something else")
        return original

    def remove(self):
        """Remove the file, the link or the empty directory."""
        if self.world.check:
            self.world.gone.add(self.path)
            return
        self.check_unchanged()
        (os.rmdir if stat.S_ISDIR(self.status.st_mode) else os.unlink)(self.name, dir_fd=self.parent)

    def check_unchanged(self):
        """Raise LeftError if the file was modified or replaced since it was opened."""
        now = os.lstat(self.name, dir_fd=self.parent)
        written = not stat.S_ISDIR(now.st_mode) and now.st_ctime_ns != self.status.st_ctime_ns
        if written or not os.path.samestat(now, self.status):
            raise LeftError(CHANGED)

    def clear(self):
        """Remove everything that is in the directory. Raises LeftError if a file system is mounted there."""
        if any((point + "/").startswith(self.path + "/") for point in mount_points()):
            raise LeftError("a file system is mounted inside it")
        for name in self.members():
            if self.world.check:
                self.world.gone.add(self.path + "/" + name)
            else:
                trees.remove(self.held.name + "/" + name)


def mount_points():
    """Return where file systems are mounted, bind mounts included; nothing on systems without /proc."""
    try:
        lines = files.read_bytes("/proc/self/mountinfo").splitlines()
    except OSError:
        return []
    return [os.fsdecode(line.split()[4].decode("unicode_escape").encode("latin-1")) for line in lines]
