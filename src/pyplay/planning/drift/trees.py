"""Tasks that work on a whole tree overlap with others. A difference that the playbook has made itself is no drift."""

from __future__ import annotations

import json
from pathlib import PurePosixPath
from typing import TYPE_CHECKING

from pyplay.base.source.booleans import read_boolean
from pyplay.ledger.model import Ownership
from pyplay.ledger.resources.kinds import kind_of

if TYPE_CHECKING:
    from collections.abc import Collection, Sequence

    from pyplay.ledger.model import Claim, LedgerEntry
    from pyplay.ledger.store.sql import Ledger

_ABOUT_FILES = {"archive": ["content"], "checkout": ["modified"]}


def later_task_behind(ledger: Ledger, entry: LedgerEntry, names: Sequence[str]) -> str:
    """Return a phrase about the later task that has made the attributes `names` of `entry` differ, or ""."""
    if names and entry.key.kind == "path" and (claim := _recursive_claim_above(ledger, entry, names)):
        return f"the later task '{claim.shown_name}' sets its {' and '.join(names)}"
    if names != _ABOUT_FILES.get(entry.key.kind):
        return ""
    entries = ledger.entries(entry.key.scope).values()
    files = _files_of(entry, entries)
    for other in entries:
        later = [claim for claim in other.claims if not claim.implied and claim.order > entry.claims[0].order]
        if later and other.run >= entry.run and _has_changed(ledger, other, files, entry.key.kind):
            return f"the later task '{later[-1].shown_name}' changes its files"
    return ""


def _recursive_claim_above(ledger: Ledger, path: LedgerEntry, names: Sequence[str]) -> Claim | None:
    """Return a later claim that sets the attributes `names` all over a directory above `path`, and answers for them."""
    above = [path.key._replace(identity=str(parent)) for parent in PurePosixPath(path.key.identity).parents]
    last = max(claim.order for claim in path.claims)
    for claim in (claim for entry in ledger.find(above).values() for claim in entry.claims if claim.order > last):
        args = ledger.arguments(claim.arguments) or {}
        if read_boolean(args.get("recurse")) and all(args.get(name) for name in names):
            return claim
    return None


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
