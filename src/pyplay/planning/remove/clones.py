"""The files of a new checkout have no records of their own, so a later task of the same run takes them for old ones."""

from __future__ import annotations

import json
from collections import defaultdict
from typing import TYPE_CHECKING

from pyplay.base.dataclass import replace
from pyplay.ledger.resources.model import Change
from pyplay.planning.remove.needs import is_within

if TYPE_CHECKING:
    from collections.abc import Iterable

    from pyplay.ledger.model import ChangeRecord
    from pyplay.ledger.store.sql import Ledger


def crediting_clones(ledger: Ledger, changes: Iterable[ChangeRecord]) -> list[ChangeRecord]:
    """Return a run's `changes`, in which a directory that it has cloned and then deleted has no former state."""
    records = list(changes)
    clones = defaultdict[str, dict[str, bool]](dict)  # by scope and path: whether the directory itself is new
    inside = defaultdict[str, list[int]](list)  # by scope: the positions of the changes to cloned paths
    for position, record in enumerate(records):
        scope, kind, path = record.entry.key
        if kind == "checkout" and record.before is None:
            found = json.loads(ledger.content(record.kept) or "{}").get("directory")
            if found != "used":
                clones[scope][path] = found is None
        elif kind == "path":
            if clones[scope].get(path) or any(path.startswith(top + "/") for top in clones[scope]):
                inside[scope].append(position)
            if record.change is Change.REMOVE and (record.before or {}).get("type") == "directory":
                for earlier in inside[scope]:
                    records[earlier] = _gone_with(records[earlier], path)
    return records


def _gone_with(record: ChangeRecord, directory: str) -> ChangeRecord:
    if not is_within(record.entry.key.identity, directory):
        return record
    return replace(record, before=None, kept="", entry=replace(record.entry, attributes=None))
