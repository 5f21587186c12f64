"""List the files that a run may read, with their digests, and keep the content of some of them.

`extra_files` chooses the files to list. The snapshot already has the content of each file that the plan has read. The
content of any other file is kept in three cases, unless git ignores the file:

- A task can name the file or its directory, and the size is within the `MAX_SMALL_*` limits. Only these contents are
  also stored in a revision.
- The apply is likely to read the file, as when an undecided task names it (`add_for_apply`).
- The plan is saved, and its apply may read more than the plan did (`keeps_all`). That apply may have no checkout.
"""

# ruff: noqa: PTH111, PTH116, PTH123, PTH208  # a tree has many files, and `Path` is slow

import hashlib
import os
from collections.abc import Callable, Iterable, Iterator, Mapping
from contextlib import suppress
from stat import S_ISDIR, S_ISLNK, S_ISREG

from pyplay.base.source import inputs
from pyplay.base.source.git import ignored_files
from pyplay.state.plan.model.snapshot import CONTENT, LISTING, FileStatus, SourceFile
from pyplay.state.plan.snapshot.recorder import MAX_FILE, MAX_TOTAL

MAX_SMALL_FILE = 64 << 10
MAX_SMALL_TREE = 1 << 20
"""A revision keeps a named file, or the small files of a named directory, up to this size in total."""
_MAX_FOR_APPLY = 64 << 20  # the total size of kept contents, beyond which only small files are still kept
_MAX_PATHS = 50_000
_SKIPPED_NAMES = (".git", "__pycache__")


class SourceFiles:
    """Collects the `Snapshot.sources` of a plan. `records` has what the plan has read so far.

    `passwords` has the paths of password files, which get no digest. `on_content` is called once with the path and
    content of each file that gets a digest.
    """

    def __init__(
        self, records: Mapping[str, object], passwords: Iterable[str], on_content: Callable[[str, bytes], None]
    ) -> None:
        self._records = records
        self._on_content = on_content
        self._passwords: set[tuple[int, int]] = set()  # by device and inode
        for path in passwords:
            with suppress(OSError, ValueError):
                status = os.stat(os.path.expanduser(path))
                self._passwords.add((status.st_dev, status.st_ino))
        self._sources: dict[str, SourceFile] = {}
        self._named_trees: set[str] = set()
        self._small: set[str] = set()  # the files whose content a revision keeps
        self._for_apply: set[str] = set()
        self._room = MAX_TOTAL  # the bytes that may still be hashed

    def add_tree(self, path: str, *, is_named: bool = True) -> None:
        """Add a file, or a whole directory tree. Links to directories below it are not entered.

        `is_named` says that a task can name `path`. Only then may a revision keep its content.
        """
        path = inputs.abspath(path)
        if path in self._named_trees or not inputs.exists(path):  # `inputs` records it if the path is missing
            return
        sizes = {each: self._sources[each].status.st_size for each in self._files(path, is_top=True)}
        if is_named:
            self._named_trees.add(path)
            small = {each: size for each, size in sizes.items() if size <= MAX_SMALL_FILE or each == path}
            if sum(small.values()) <= MAX_SMALL_TREE:
                self._small.update(small)

    def add_for_apply(self, path: str) -> None:
        """Add a file or tree that the apply is likely to read."""
        self.add_tree(path)
        self._for_apply.update(self._files(inputs.abspath(path), is_top=True))

    def _files(self, path: str, *, is_top: bool = False) -> Iterator[str]:
        """Yield the files at or below `path`, and add those that are new to the sources."""
        if path not in self._sources and len(self._sources) < _MAX_PATHS:
            with suppress(OSError):
                self._add(path, is_top=is_top)
        source = self._sources.get(path)
        if source and source.names is not None:  # a directory
            for name in sorted(source.names):
                if name not in _SKIPPED_NAMES:
                    yield from self._files(f"{path}/{name}")
        elif source:
            yield path

    def _add(self, path: str, *, is_top: bool) -> None:
        status = os.lstat(path)
        if S_ISLNK(status.st_mode) and inputs.is_link(path):  # reading through `inputs` records the result
            inputs.readlink(path)
            if inputs.is_dir(path) and not is_top:  # a link to a directory is followed only at the tree's root
                return
            status = os.stat(path)
        if S_ISDIR(status.st_mode):
            listed = self._records.get(f"{LISTING} {path}")
            names = inputs.listdir(path) if isinstance(listed, list) else os.listdir(path)
            self._sources[path] = SourceFile(FileStatus.of(status), names=names)
        elif S_ISREG(status.st_mode):
            self._sources[path] = SourceFile(FileStatus.of(status), self._digest(path, status))

    def _digest(self, path: str, status: os.stat_result) -> str:
        """Return the digest of a file, and pass its content to `on_content`.

        The result is "" for a password file, a private key, and a file beyond the limits.
        """
        limit = min(MAX_FILE, max(self._room, MAX_SMALL_FILE))  # a small file is hashed even when there is no room left
        if status.st_size > limit or (status.st_dev, status.st_ino) in self._passwords:
            return ""
        self._room -= status.st_size
        content = self._content(path)
        if b"PRIVATE KEY-----" in content[:64]:
            return ""
        self._on_content(path, content)
        return hashlib.sha256(content).hexdigest()

    def _content(self, path: str) -> bytes:
        recorded = self._records.get(f"{CONTENT} {path}")
        if isinstance(recorded, bytes):
            return recorded
        with open(path, "rb", buffering=0) as file:
            return file.read()

    def finish(self, project: str, *, keeps_all: bool) -> dict[str, SourceFile]:
        """Return the sources of the directory `project`. With `keeps_all`, keep every content that fits."""
        needed = self._small | self._for_apply
        paths = (path for path, source in self._sources.items() if source.digest and (keeps_all or path in needed))
        candidates = [path for path in paths if f"{CONTENT} {path}" not in self._records]
        ignored = ignored_files(candidates, project)
        room = _MAX_FOR_APPLY
        for path in candidates:
            source = self._sources[path]
            is_small = path in self._small
            if path in ignored or (not is_small and source.status.st_size > room):
                continue
            with suppress(OSError):
                content = self._content(path)
                if hashlib.sha256(content).hexdigest() == source.digest:
                    self._sources[path] = source._replace(content=content, is_small=is_small)
                    room -= len(content)
        return self._sources
