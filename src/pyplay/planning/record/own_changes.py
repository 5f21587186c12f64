"""The changes of files that a command has reported on one machine.

A task may edit a file of an archive whose own task does not run, as under `--tags` or in another playbook. Its
reading then follows that one change. All else in it stays as it was, so that no edit by hand is accepted unseen.
"""

from __future__ import annotations

import posixpath
from collections import defaultdict
from typing import TYPE_CHECKING

from pyplay.ledger.readings import ASPECTS
from pyplay.ledger.resources.model import FILE_CONTENT
from pyplay.ledger.writer import file_of

if TYPE_CHECKING:
    from collections.abc import Iterable

    from pyplay.ledger.claims import Report

_ALL = frozenset({*ASPECTS, "target"})
_ACCESS = frozenset({"owner", "group", "mode"})


class OwnChanges:
    """`contents` has the digest that each file had when a task last reported it. See `add_removed` for `removed`."""

    def __init__(self) -> None:
        self.contents: dict[str, str] = {}
        self.removed: set[str] = set()
        self._aspects: defaultdict[str, set[str]] = defaultdict(set)  # by path
        self._aspects_below: defaultdict[str, set[str]] = defaultdict(set)  # by directory
        self._edited_from: dict[str, str] = {}  # by path: the digest of the content that the first edit has found

    def __bool__(self) -> bool:
        return bool(self._aspects or self._aspects_below or self._edited_from or self.removed)

    def add(self, report: Report) -> None:
        """Note what a task has reported."""
        resource, kind = report.resource, report.key.kind
        before, after = resource.before or {}, resource.after or {}
        if digest := after.get("content" if kind == "path" else FILE_CONTENT):
            self.contents[report.key.id.file] = digest
        if not resource.changes:
            return
        if file := file_of(report):
            self._edited_from.setdefault(file.identity, resource.edit[0])
            self.contents[file.identity] = resource.edit[-1]
        elif kind == "path":
            path = report.key.identity
            self._aspects[path].update(name for name in _ALL if before.get(name) != after.get(name))
            if resource.removes_tree:
                self._aspects_below[path].update(_ALL)
            elif path + "/" in resource.writes and not resource.listing:  # `recurse`
                self._aspects_below[path].update(_ACCESS.intersection(report.claim.watched))
        elif kind in ("acl", "patch"):
            for written in resource.writes:
                aspects = {"mode"} if kind == "acl" else {"type", "content"}
                self._aspects[written.rstrip("/")].update(aspects)
                if written.endswith("/"):
                    self._aspects_below[written.rstrip("/")].update(aspects)

    def add_written_tree(self, paths: Iterable[str]) -> None:
        """Note that the files at `paths` were written anew."""
        for path in paths:
            self._aspects[path].update(_ALL)

    def add_removed(self, path: str) -> None:
        """Note that a prune or an undo has removed or restored the file at `path`, or a part of it."""
        self.removed.add(path)

    def may_concern(self, path: str) -> bool:
        """Whether the file at `path` was changed in any way."""
        return path in self._edited_from or path in self.removed or bool(self.aspects_of(path, None))

    def aspects_of(self, path: str, content: object) -> set[str]:
        """Return what was changed of a file that should have had the digest `content`, which may be shortened.

        An edit keeps the rest of the file. So it counts only if it has found that content.
        """
        aspects = set(self._aspects.get(path, ()))
        if isinstance(content, str) and content and self._edited_from.get(path, "").startswith(content):
            aspects.add("content")
        while self._aspects_below and path != (parent := posixpath.dirname(path)):
            aspects.update(self._aspects_below.get(path := parent, ()))
        if "type" in aspects:
            return set(_ALL)
        return aspects | {"content"} if "target" in aspects else aspects  # a manifest has a link's target as content
