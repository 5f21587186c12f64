"""The directories that the ledger records as belonging to a user, such as the home that a removed user has left.

A host checks their owners when a user gets a UID. That finds a home in an unusual location without a search.
"""

import posixpath
from collections.abc import Collection, Iterable

lazy from pyplay.ledger.model import LedgerEntry

MAX_DIRECTORIES = 1000


def user_directories(entries: Iterable[LedgerEntry]) -> dict[str, str]:
    """Return the owner's name by path, for the top directory of each tree that a user other than root owns.

    Directories that no task manages any more come first, so that the limit drops them last.
    """
    owners: dict[str, str] = {}
    for entry in sorted(entries, key=lambda entry: bool(entry.claims)):
        attributes = entry.attributes or {}
        if entry.key.kind != "path" or attributes.get("type") != "directory" or entry.is_hidden:
            continue
        owner = attributes.get("owner")
        if isinstance(owner, str) and owner != "root":
            owners[entry.key.identity] = owner
    tops = [(path, owner) for path, owner in owners.items() if owners.get(posixpath.dirname(path)) != owner]
    return dict(tops[:MAX_DIRECTORIES])


def left_homes(entries: Collection[LedgerEntry]) -> dict[str, str]:
    """Return the user's name by path, for the homes that pyplay has created, and that are left without their users."""
    users = {entry.key.id for entry in entries if entry.key.kind == "user"}
    left = (entry for entry in entries if entry.ended and entry.key.kind == "path")
    return {
        entry.key.identity: need.identity
        for entry in left
        for need in entry.needs
        if need.kind == "user" and need not in users and entry.ended[0].implied
    }
