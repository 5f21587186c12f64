"""Compare the chosen roles and collections with the lock file. A difference either updates the file or is an error."""

from collections.abc import Callable, Sequence

from pyplay.base.dataclass import replace
from pyplay.base.diagnostics.model import Origin
from pyplay.galaxy.errors import ContentError
from pyplay.galaxy.names import ContentKind
lazy from pyplay.galaxy.lock import LockEntries, LockEntry


def merge_with_lock(
    chosen: Sequence[LockEntry],
    locks: LockEntries,
    *,
    strict: bool,
    upgrades: Callable[[str], bool],
    shared: bool = False,
) -> list[LockEntry]:
    """Return the entries of the new lock. Where the content is unchanged, the old entry's hashes are kept too.

    Raises ContentError if the content of a locked version has changed. If `strict` is true, any difference is an error.
    If the lock is `shared` with other requirements files, the entries that were not chosen stay.
    """
    entries = [
        _merge_entry(entry, locks.get((entry.kind, entry.name)), strict=strict, upgrade=upgrades(entry.name))
        for entry in chosen
    ]
    unused = sorted(locks.keys() - {(entry.kind, entry.name) for entry in chosen})
    if shared:
        return entries + [locks[key] for key in unused]
    if strict and unused:
        raise lock_mismatch_error(f"the lock has the {locks[unused[0]]}, which nothing requires")
    return entries


def lock_mismatch_error(message: str, origin: Origin | None = None) -> ContentError:
    """Return the error for requirements that disagree with the lock."""
    help_ = "update the lock: run `pyplay install -r` without --locked or --frozen"
    return ContentError.of("not-locked", message, origin, help=help_)


def _merge_entry(new: LockEntry, old: LockEntry | None, *, strict: bool, upgrade: bool) -> LockEntry:
    if old is None or old.version != new.version:
        if strict:
            lock_state = f"has {old.version}" if old else "does not have it"
            raise lock_mismatch_error(f"the {new} would be {new.version}, but the lock {lock_state}")
        return new
    if old.source != new.source and not (old.by_name and new.by_name):
        if strict:
            raise lock_mismatch_error(f"the {new} would come from {new.source}, but the lock has {old.source}")
        return new
    if new.content_hash in old.hashes:
        # Keep the old source, or colleagues who use different mirrors would keep rewriting each other's lock file.
        return replace(old, hashes=tuple(sorted({*old.hashes, *new.hashes})))
    # Only a published collection must never change. A role's version may be a branch, and a URL may point to "latest".
    is_release = new.by_name and new.kind is ContentKind.COLLECTION
    if not strict and (new.is_local or (upgrade and not is_release)):
        return new
    raise ContentError.of(
        "wrong-hash", f"the {new} {new.version} from {new.source} does not match the lock",
        help="find out why its files changed; to accept them, remove its line from the lock",
    )  # fmt: skip
