"""The files of a commit as a checkout would show them, through its links.

Git stores a link as a small file that names its target. Whoever reads only git's objects would take `sites/south.yml`
for gone once it becomes a link to `../shared/small.yml`.
"""

from __future__ import annotations

import os
import posixpath
from collections import defaultdict
from collections.abc import Callable, Iterator
from typing import NamedTuple

from pyplay.playset.errors import PlaysetError
from pyplay.playset.git import DIRECTORY, LINK, SUBMODULE, Repository, TreeEntry

_MAX_LINKS = 40  # in one path, as on Linux
_MAX_ENTRIES = 1_000_000  # a few links to directories can multiply a tree


class Contents(NamedTuple):
    """The `files` of the directory at the real `path`. `tree` is their hash."""

    path: str
    tree: str
    files: list[TreeEntry]


class CommitFiles:
    """The tree of `commit`. Paths are relative to the repository, whose own is "". Methods raise PlaysetError."""

    def __init__(self, repository: Repository, commit: str) -> None:
        self._repository, self._commit = repository, commit
        entries = repository.entries(commit)
        root = TreeEntry("", DIRECTORY, repository.tree(commit), 0)
        self._entries = {entry.path: entry for entry in (root, *entries)}
        self._children: defaultdict[str, list[TreeEntry]] = defaultdict(list)
        for entry in entries:
            self._children[posixpath.dirname(entry.path)].append(entry)
        links = [entry for entry in entries if entry.mode == LINK]
        targets = map(os.fsdecode, repository.read(links) if links else ())
        self._targets = {link.path: target for link, target in zip(links, targets, strict=True)}

    def resolve(self, path: str) -> TreeEntry | None:
        """Return what `path` leads to. None if that is missing, outside the repository, or inside a submodule."""
        current, links_followed = self._entries[""], 0
        names = path.split("/")[::-1]
        while names:
            name = names.pop()
            if name in ("", "."):
                continue
            if current.mode != DIRECTORY or (name == ".." and not current.path):
                return None
            next_path = posixpath.dirname(current.path) if name == ".." else posixpath.join(current.path, name)
            if next_path not in self._entries:
                return None
            if next_path not in self._targets:
                current = self._entries[next_path]
                continue
            links_followed += 1
            if links_followed > _MAX_LINKS or self._targets[next_path].startswith("/"):
                return None
            names += self._targets[next_path].split("/")[::-1]
        return current

    def walk(self, top: str, enters: Callable[[str], bool] = lambda _: True) -> Iterator[TreeEntry]:
        """Yield what the path `top` leads to, and all below it. Only the directories that it `enters` are opened.

        A link is yielded as its target, under its own path. It keeps the mode `LINK` only if it cannot be resolved.
        """
        pending = [(top, self._entries[top], frozenset[str]())]
        for _ in range(_MAX_ENTRIES):
            if not pending:
                return
            path, entry, above = pending.pop()
            if entry.mode == LINK:
                entry = self.resolve(entry.path) or entry
            yield entry._replace(path=path)
            is_cycle = entry.path in above
            if entry.mode == DIRECTORY and not is_cycle and enters(path):
                above |= {entry.path}
                children = reversed(self._children[entry.path])
                pending += ((posixpath.join(path, posixpath.basename(each.path)), each, above) for each in children)
        message = f"with its links, {self._repository.url} has more than {_MAX_ENTRIES} files"
        raise PlaysetError.of("playset-git", message, help="remove the links that lead to large directories")

    def unreadable(self, entry: TreeEntry, hint: str) -> PlaysetError:
        """Return the error for a submodule, or for a link that `walk` could not resolve."""
        url = self._repository.url
        if entry.mode == SUBMODULE:
            message = f"{url} has the submodule {entry.path}, but submodules are not supported"
        else:
            message = f"in {url}, the link {entry.path} leads to no file of the repository"
        return PlaysetError.of("playset-git", message, help=hint)

    def contents_of(self, root: str) -> Contents:
        """Return the directory `root` so that it can stand alone: a link that leads out is replaced by its target."""
        directory = self.resolve(root)
        if directory is None or directory.mode != DIRECTORY:
            message = f"{self._repository.url} has no directory '{root}' at {self._commit[:8]}"
            raise PlaysetError.of("playset-git", message, help="correct `playbook.root`")
        prefix = posixpath.join(directory.path, "")
        entries = list(self._stored_below(directory.path))
        leaving = {each.path for each in entries if each.mode == LINK and not self._works_in_copy(each, prefix)}
        targets = [found for link in sorted(leaving) for found in self.walk(link)]
        if broken := next((each for each in targets if each.mode == LINK), None):
            raise self.unreadable(broken, "commit its target, or remove the link")
        entries = [*(each for each in entries if each.path not in leaving), *targets]
        if submodule := next((each for each in entries if each.mode == SUBMODULE), None):
            raise self.unreadable(submodule, "install it with `requirements`")
        files = [each for each in entries if each.mode != DIRECTORY]
        tree = self._repository.new_tree(directory.path, files) if leaving else directory.object
        return Contents(directory.path, tree, files)

    def _stored_below(self, directory: str) -> Iterator[TreeEntry]:
        pending = [directory]
        while pending:
            children = self._children[pending.pop()]
            yield from children
            pending += (child.path for child in children if child.mode == DIRECTORY)

    def _works_in_copy(self, link: TreeEntry, prefix: str) -> bool:
        """Whether `link` leads to the same file from a copy of the directory `prefix` as from a checkout."""
        target = self._targets[link.path]
        if target.startswith("/"):
            return os.path.exists(target)  # noqa: PTH110  # unlike `Path.exists`, it never raises
        inner_path = posixpath.join(posixpath.dirname(link.path.removeprefix(prefix)), target)
        leaves = posixpath.normpath(inner_path).partition("/")[0] == ".."
        found = self.resolve(link.path)
        return not leaves and found is not None and f"{found.path}/".startswith(prefix)
