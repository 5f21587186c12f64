"""An archive or a checkout is compared with its source. A difference that pyplay has made itself is no drift."""

from __future__ import annotations

import json
from typing import TYPE_CHECKING

from pyplay.ledger.model import Ownership
from pyplay.ledger.resources.kinds import kind_of
from pyplay.planning.record.last_wanted import is_superseded

if TYPE_CHECKING:
    from collections.abc import Collection, Sequence

    from pyplay.ledger.model import LedgerEntry
    from pyplay.ledger.store.sql import Ledger

_ABOUT_FILES = {"archive": ["content"], "checkout": ["modified"]}


def why_inconclusive(ledger: Ledger, entry: LedgerEntry, names: Sequence[str]) -> str:
    """Return why the attributes `names` of `entry` may differ although nobody else has changed it, or ""."""
    if is_superseded(ledger, entry):
        return "no task asks for it, and a later run has written over its files"
    if names != _ABOUT_FILES.get(entry.key.kind):
        return ""
    entries = ledger.entries(entry.key.scope).values()
    files = _files_of(entry, entries)
    for other in entries:
        later = [claim for claim in other.claims if not claim.implied and claim.order > entry.claims[0].order]
        if later and other.run >= entry.run and _has_changed(ledger, other, files, entry.key.kind):
            return f"the later task '{later[-1].shown_name}' changes its files"
    return ""


def _files_of(tree: LedgerEntry, entries: Collection[LedgerEntry]) -> set[str]:
    """Return the paths of `tree` that `entries` know of."""
    if tree.key.kind == "archive":
        return {each.key.identity for each in entries if any(tree.key.id in claim.along for claim in each.claims)}
    added = {each.key.identity for each in entries if each.ownership is Ownership.OWNED}
    return {each.key.id.file for each in entries if each.key.identity.startswith(tree.key.identity + "/")} - added


def _has_changed(ledger: Ledger, entry: LedgerEntry, files: Collection[str], kind: str) -> bool:
    """Whether pyplay has changed, through `entry`, one of the `files` of a tree of this `kind`."""
    undo_data, path = json.loads(ledger.content(entry.kept) or "{}"), entry.key.id.file
    if kind == "archive" and undo_data.get("recursive"):
        return any(file.startswith(path + "/") for file in files)
    is_edit = kind_of(entry.key.kind).is_part or entry.attributes is None or "altered" in undo_data
    return is_edit and path in files
