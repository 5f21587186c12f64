"""The state and helpers that are shared by all removals in one call of the internal module `revert`.

In check mode nothing is changed. Instead, the context remembers what would have been removed or rewritten, so that
later removals see the host as it would be by then.
"""

import errno
import os
import stat

from pyplay.remote.module_utils import files, replacing, trees
from pyplay.remote.module_utils.mounts import mount_table
from pyplay.remote.module_utils.undo import diffs
from pyplay.remote.module_utils.undo.packing import pack, unpack

DONE, GONE = "done", "gone"
"""DONE: the change was undone. GONE: there was nothing to undo."""


class LeftInPlace(Exception):
    """Raised if a resource must not be removed or restored. The message gives the reason.

    If the reason is that other resources still need this one, `needed_by` holds their identities.
    `quote` has the names or the output that explain the reason. Only that may reveal a secret.
    `obstacle` says what kind of reason it is, if it can be overcome.
    """

    def __init__(self, reason, needed_by=(), quote="", obstacle=None):
        super().__init__(reason)
        self.needed_by = list(needed_by)
        self.quote = quote
        self.obstacle = obstacle


class Changed(LeftInPlace):
    """Somebody else has changed the resource."""

    def __init__(self):
        super().__init__("the resource was modified after pyplay last applied it", obstacle="changed")


class Missing(LeftInPlace):
    """The resource cannot be restored until another one is."""

    def __init__(self):
        super().__init__("its parent directory, its file or the surrounding lines are missing", obstacle="missing")


class UndoContext:
    """What the removals of one call share: the simulated host of check mode, and the details of their answers.

    `state` is the result of `state()` in the previous call on this host.
    """

    def __init__(self, module, state):
        self.module = module
        self.check = module.check_mode
        self.saves = bool(module.args.get("saves"))  # whether the answers include undo data

        # Check mode only: how the removals so far would have changed the host.
        self.gone = set(state.get("gone", ()))  # the removed paths and packages
        self.purged = set()  # the paths of the packages that this call removes with all their files
        self.texts = {name: unpack(text) for name, text in state.get("texts", {}).items()}  # of files and crontabs
        self.modes = dict(state.get("modes", {}))  # the restored modes, by path

        # Additions to the answers, by the identity of their resources.
        self.reports = {}  # further keys, such as `loss`
        self.remarks = {}  # a `reason` and a `quote`, if something of the resource stays in the running system

        # Additions to the answer of the current removal. `revert` resets them for each.
        self.edited = None  # if it has edited a file: [path, digest before, digest after]
        self.shows_diff = False  # whether it reports a diff
        self.diff = None

    def report(self, item: dict, before: object, after: object, kept: dict, loss: str) -> None:
        """Report what a removal destroys permanently. If the call `saves`, also report what is needed to undo it."""
        saved = {"before": before, "after": after, "kept": kept} if self.saves else {}
        self.reports[item["id"]] = dict(saved, loss=loss)

    def show(self, before, after):
        """Report how the current removal changes a text, if it `shows_diff`."""
        if self.shows_diff:
            self.diff = diffs.diff_of(before, after)

    def state(self):
        """Return the `state` to pass to the next call on this host."""
        texts = {name: pack(data) for name, data in self.texts.items()}
        return {"gone": sorted(self.gone), "texts": texts, "modes": self.modes}

    @staticmethod
    def mount_points():
        """Return all mount points, including bind mounts; [] on systems without /proc."""
        return [point for point, _, _ in mount_table()]


def _open_parent(path):
    """Open the parent directory of `path` without following any symlink, and return its file descriptor.

    Returns None if the directory does not exist. Raises LeftInPlace or OSError.
    """
    flags = getattr(os, "O_PATH", os.O_RDONLY) | os.O_DIRECTORY | os.O_NOFOLLOW
    fd = os.open("/", flags)
    for name in path.split("/")[1:-1]:
        outer = fd
        try:
            fd = os.open(name, flags, dir_fd=outer)
        except FileNotFoundError:
            return None
        except OSError as error:
            if error.errno in (errno.ENOTDIR, errno.ELOOP, errno.EMLINK):
                raise LeftInPlace("one of its parent directories has been replaced by a link or a file") from None
            raise
        finally:
            os.close(outer)
    return fd


class OpenPath:
    """A context manager that keeps a path and its parent directory open. Raises LeftInPlace or OSError.

    No symlink is followed, because the path contained none when it was recorded. `file_stat` is the path's lstat
    result, or None if the path does not exist.
    """

    def __init__(self, context, path):
        self.context = context
        self.path = path
        self.name = os.path.basename(path)
        if not self.name or not path.startswith("/") or os.path.normpath(path) != path:
            raise LeftInPlace("pyplay never removes this path")
        self.parent = _open_parent(path)
        self.handle = None
        self.file_stat = None
        if self.parent is not None and path not in context.gone and files.lstat(self.name, self.parent):
            self.handle = files.FileHandle(self.name, self.parent, path)
            self.file_stat = self.handle.file_stat

    def __enter__(self):
        return self

    def __exit__(self, *exc_info):
        if self.handle is not None:
            self.handle.__exit__()
        if self.parent is not None:
            os.close(self.parent)

    def digest(self):
        """Return the digest of the file's content."""
        data = self.context.texts.get(self.path)
        return files.checksum(self.handle.name) if data is None else files.digest_of(data)

    def show(self, after):
        """Report that the file gets the content `after`, if the removal shows a diff."""
        if self.context.shows_diff:
            is_file = self.file_stat is not None and stat.S_ISREG(self.file_stat.st_mode)
            before = self.context.texts.get(self.path, None if is_file else b"")
            if before is None and self.file_stat.st_size <= diffs.MAX_BYTES:
                before = files.read_bytes(self.handle.name)
            self.context.show(before, after)

    def members(self):
        """Return the names in the directory."""
        return sorted(name for name in os.listdir(self.handle.name) if self.path + "/" + name not in self.context.gone)

    def original(self):
        """Return the file as an `Original`, ready to be edited. Raises LeftInPlace if it is not a regular file."""
        original = replacing.Original(self.path, False, self.parent) if stat.S_ISREG(self.file_stat.st_mode) else None
        if original is None or original.data is None or not os.path.samestat(os.fstat(original.fd), self.file_stat):
            raise LeftInPlace("its file has been replaced by something else")
        return original

    def remove(self):
        """Remove the file, the link or the empty directory."""
        if self.context.check:
            self.context.gone.add(self.path)
            return
        self.check_unchanged()
        if stat.S_ISDIR(self.file_stat.st_mode):
            os.rmdir(self.name, dir_fd=self.parent)
        else:
            os.unlink(self.name, dir_fd=self.parent)

    def check_unchanged(self):
        """Raise LeftInPlace if the file was modified or replaced since it was opened."""
        now = os.lstat(self.name, dir_fd=self.parent)
        was_modified = not stat.S_ISDIR(now.st_mode) and now.st_ctime_ns != self.file_stat.st_ctime_ns
        if was_modified or not os.path.samestat(now, self.file_stat):
            raise Changed

    def clear(self):
        """Remove everything that is in the directory. Raises LeftInPlace if a file system is mounted there."""
        if any((point + "/").startswith(self.path + "/") for point in UndoContext.mount_points()):
            raise LeftInPlace("a file system is mounted inside it")
        for name in self.members():
            if self.context.check:
                self.context.gone.add(self.path + "/" + name)
            else:
                trees.remove(self.handle.name + "/" + name)
