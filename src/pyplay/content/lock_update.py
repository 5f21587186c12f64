"""Comparing the chosen roles and collections with the lock: which differences update it, and which are errors."""

from __future__ import annotations

from typing import TYPE_CHECKING

from pyplay.content.faults import ContentError
from pyplay.content.names import Kind
from pyplay.startup.dataclass import replace

if TYPE_CHECKING:
    from collections.abc import Sequence

    from pyplay.content.lock import Locked, Locks
    from pyplay.diagnostics.model import Origin


def updated_entries(chosen: Sequence[Locked], locks: Locks, *, strict: bool, upgrade: bool) -> list[Locked]:
    """Return the entries of the new lock, with the hashes that the old one has for the same content.

    Raises ContentError if a locked version has other content now; with `strict`, for any difference.
    """
    entries = [_updated(each, locks.get((each.kind, each.name)), strict=strict, upgrade=upgrade) for each in chosen]
    unused = sorted(locks.keys() - {(each.kind, each.name) for each in chosen})
    if strict and unused:
        raise not_locked(f"the lock has the {locks[unused[0]]}, which nothing requires")
    return entries


def not_locked(message: str, origin: Origin | None = None) -> ContentError:
    """Return the error for requirements that disagree with the lock."""
    help_ = "update the lock: run `pyplay install -r` without --locked or --frozen"
    return ContentError.of("not-locked", message, origin, help=help_)


def _updated(new: Locked, old: Locked | None, *, strict: bool, upgrade: bool) -> Locked:
    if old is None or old.version != new.version:
        if strict:
            has = f"has {old.version}" if old else "does not have it"
            raise not_locked(f"the {new} would be {new.version}, but the lock {has}")
        return new
    if old.source != new.source and not (old.by_name and new.by_name):
        if strict:
            raise not_locked(f"the {new} would come from {new.source}, but the lock has {old.source}")
        return new
    if new.content_hash in old.hashes:
        # The old source stays: colleagues who use different mirrors would otherwise rewrite each other's lock.
        return replace(old, hashes=tuple(sorted({*old.hashes, *new.hashes})))
    is_release = new.by_name and new.kind is Kind.COLLECTION  # a role's version may be a branch, a URL may be "latest"
    if not strict and (new.is_local or (upgrade and not is_release)):
        return new
    raise ContentError.of(
        "wrong-hash", f"the {new} {new.version} from {new.source} does not match the lock",
        help="find out why its files changed; to accept them, remove its line from the lock",
    )  # fmt: skip
