"""The changes of files that a run has reported on one machine.

A task may edit a file of an archive whose own task does not run, as under `--tags` or in another playbook. The
archive's reading then takes over that one change. All else in it stays as it was, so that no edit by hand is accepted
unseen. `new_readings` asks this module which attributes of which files the run itself has changed.
"""

from __future__ import annotations

import posixpath
from collections import defaultdict
from typing import TYPE_CHECKING

from pyplay.ledger.readings import FILE_ATTRIBUTES
from pyplay.ledger.resources.model import FILE_CONTENT
from pyplay.ledger.writer import file_of

if TYPE_CHECKING:
    from collections.abc import Iterable, Iterator

    from pyplay.ledger.claims import Report
    from pyplay.ledger.readings import FileState

_ALL = frozenset({*FILE_ATTRIBUTES, "target"})
_ACCESS = frozenset({"owner", "group", "mode"})


class OwnChanges:
    """What the run has changed on one machine. It is false if that is nothing.

    Attributes:
        contents: By path, the digest that a file had when a task last reported it.
        removed: The paths that a prune or an undo has removed or restored, in whole or in part.
    """

    def __init__(self) -> None:
        self.contents: dict[str, str] = {}
        self.removed: set[str] = set()
        self._changed: defaultdict[str, set[str]] = defaultdict(set)  # the changed attributes, by path
        self._changed_below: defaultdict[str, set[str]] = defaultdict(set)  # the same for all files below a directory
        self._edited_from: dict[str, str] = {}  # by path: the digest of the content that the first edit has found

    def __bool__(self) -> bool:
        return bool(self._changed or self._changed_below or self._edited_from or self.removed)

    def add(self, report: Report) -> None:
        """Note what a task has reported."""
        resource = report.resource
        kind = report.key.kind
        before = resource.before or {}
        after = resource.after or {}
        if digest := after.get("content" if kind == "path" else FILE_CONTENT):
            self.contents[report.key.id.file] = digest
        if not resource.changes:
            return
        if file := file_of(report):
            self._edited_from.setdefault(file.identity, resource.edit[0])
            self.contents[file.identity] = resource.edit[-1]
        elif kind == "path":
            path = report.key.identity
            self._changed[path].update(name for name in _ALL if before.get(name) != after.get(name))
            if resource.removes_directory:
                self._changed_below[path].update(_ALL)
            elif path + "/" in resource.writes and not resource.listing:  # `recurse`
                self._changed_below[path].update(_ACCESS.intersection(report.claim.watched))
        elif kind in ("acl", "patch"):
            names = {"mode"} if kind == "acl" else {"type", "content"}
            for written in resource.writes:
                self._changed[written.rstrip("/")].update(names)
                if written.endswith("/"):
                    self._changed_below[written.rstrip("/")].update(names)

    def add_written_tree(self, paths: Iterable[str]) -> None:
        """Note that the files at `paths` were written anew."""
        for path in paths:
            self._changed[path].update(_ALL)

    def add_removed(self, path: str) -> None:
        """Note that a prune or an undo has removed or restored the file at `path`, or a part of it."""
        self.removed.add(path)

    def may_concern(self, path: str) -> bool:
        """Whether the file at `path` was changed in any way."""
        return path in self._edited_from or path in self.removed or bool(self.changed_attributes(path, None))

    def has_reported(self, path: str, state: FileState | None) -> bool:
        """Whether a task has reported the content that the file at `path` has in `state`."""
        content = state and state[FILE_ATTRIBUTES.index("content")]
        return bool(content) and self.contents.get(path, "").startswith(str(content))

    def changed_attributes(self, path: str, content: object) -> set[str]:
        """Return which attributes of the file at `path` were changed.

        `content` is the digest that the file should have had before, or the start of it. An edit keeps the rest of the
        file, with any change by hand. So it counts only if it has found that content.
        """
        names = set(self._changed.get(path, ()))
        if isinstance(content, str) and content and self._edited_from.get(path, "").startswith(content):
            names.add("content")
        if self._changed_below:
            for directory in _directories_above(path):
                names.update(self._changed_below.get(directory, ()))
        if "type" in names:
            return set(_ALL)
        if "target" in names:  # a manifest has a link's target as its content
            names.add("content")
        return names


def _directories_above(path: str) -> Iterator[str]:
    while (parent := posixpath.dirname(path)) != path:
        yield parent
        path = parent
