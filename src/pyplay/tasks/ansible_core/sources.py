"""Give ansible-core a file or tree of the controller as a plan has read it.

Nothing here knows how an action treats links. They stay links with the same text, and what they lead to is put at the
same place relative to them. So any action finds what it would find in a regular run.
"""

import hashlib
import os
import shutil
from contextlib import suppress
from pathlib import Path

from pyplay.base.source import inputs
from pyplay.tasks.actions.base import ActionFailed


def as_planned(path: str, root: str, *, with_link_targets: bool) -> str:
    """Return where ansible-core finds `path` as this process sees it: at the same path below `root`.

    An absolute link would lead out of that copy, and a pipe cannot be copied. Such a tree is read in place, if it is
    unchanged. Raises ActionFailed.
    """
    try:
        if inputs.is_file(path):
            copy_file(path, Path(root + path))
            return root + path
        top = os.path.join(inputs.realpath(os.path.dirname(path)), os.path.basename(path))  # noqa: PTH118, PTH119, PTH120  # text
        tree = _Tree(top, with_link_targets=with_link_targets)
        if tree.can_be_copied:
            tree.copy(root)
            return root + top
        if changed := tree.first_change():
            raise ActionFailed(f"{changed} has changed since the plan; make a new plan")
    except OSError as error:
        raise ActionFailed(f"cannot read {error.filename or path}: {error.strerror}") from error
    return path


class _Tree:
    """The directories, files and links at and below `top`, by their real paths. Raises OSError."""

    def __init__(self, top: str, *, with_link_targets: bool) -> None:
        self.can_be_copied = True
        self._listings: dict[str, list[str]] = {}
        self._files: set[str] = set()
        self._links: dict[str, str] = {}
        self._real_paths: dict[str, str] = {}  # of the links
        self._passed: set[str] = set()  # the directories on the way to the targets of links
        self._targets: list[str] = []
        self._add(top)
        if top in self._links and not with_link_targets:  # `top/` leads through it for any action
            self._add(self._real_paths[top])
        while with_link_targets and self._targets:
            with suppress(OSError):  # the action meets the same fault, if it follows the link
                self._add(self._targets.pop())

    def _add(self, top: str) -> None:
        pending = [top]
        while pending:
            path = pending.pop()
            if inputs.is_link(path):
                if path not in self._real_paths:
                    self._resolve(path)
            elif inputs.is_file(path):
                inputs.open_bytes(path).close()  # a plan records it
                self._files.add(path)
            elif not inputs.is_dir(path):
                self.can_be_copied &= not inputs.exists(path)
            elif path not in self._listings:
                self._listings[path] = inputs.listdir(path)
                pending += [os.path.join(path, name) for name in self._listings[path]]  # noqa: PTH118  # text

    def _resolve(self, link: str) -> None:
        """Note the real path that `link` leads to, and each link and directory on the way."""
        text = self._links[link] = inputs.readlink(link)
        self._real_paths[link] = link  # so that a loop ends
        self.can_be_copied &= not text.startswith("/")
        path = "/" if text.startswith("/") else os.path.dirname(link)  # noqa: PTH120  # text
        for name in text.split("/"):
            self._passed.update([path] if inputs.is_dir(path) else [])
            self.can_be_copied &= (path, name) != ("/", "..")
            path = os.path.normpath(os.path.join(path, name))  # noqa: PTH118  # text
            if path not in self._real_paths and inputs.is_link(path):
                self._resolve(path)
            path = self._real_paths.get(path, path)
        self._real_paths[link] = path
        self._targets.append(path)

    def copy(self, root: str) -> None:
        """Copy everything to the same paths below `root`."""
        for path in (*self._passed, *self._listings):
            Path(root + path).mkdir(parents=True, exist_ok=True)
        for path in self._files:
            copy_file(path, Path(root + path))
        for path, text in self._links.items():
            Path(root + path).symlink_to(text)

    def first_change(self) -> str | None:
        """Return a path that is not on disk as this process sees it, or None."""
        for path, names in self._listings.items():
            if sorted(os.listdir(path)) != sorted(names):  # noqa: PTH208  # text
                return path
        for path, text in self._links.items():
            if os.readlink(path) != text:  # noqa: PTH115  # a Path would normalize the text
                return path
        return next(filter(_has_changed, sorted(self._files)), None)


def _has_changed(path: str) -> bool:
    with inputs.open_bytes(path) as planned, inputs.open_on_disk(path) as present:
        digests = {hashlib.file_digest(file, "sha256").digest() for file in (planned, present)}  # pyright: ignore[reportArgumentType]  # they have `readinto`
    return len(digests) > 1 or inputs.stat(path).st_mode != Path(path).lstat().st_mode


def copy_file(source: str, target: Path) -> None:
    """Copy a file as this process sees it. Raises ActionFailed."""
    try:
        target.parent.mkdir(parents=True, exist_ok=True)
        with inputs.open_bytes(source) as content, target.open("wb") as file:
            shutil.copyfileobj(content, file)
        target.chmod(inputs.stat(source).st_mode & 0o7777)
    except OSError as error:
        raise ActionFailed(f"cannot read {source}: {error.strerror}") from error
