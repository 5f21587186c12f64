"""The *reading* of a resource: how it was at the end of the last apply. Drift is what has changed since.

An entry's `attributes` stay as its tasks have left them, since a prune or an undo may remove only that. A later step of
the apply may have changed the resource again. Say that a task sets a file's mode to 0644, and a command then makes it
0600. The entry keeps 0644. The reading holds only that difference, so 0600 is what a drift check expects.

An archive, a checkout or a copied tree also has a *manifest*, with the state of each file that its tasks have written.
"""

from __future__ import annotations

import json
from collections.abc import Callable, Iterable, Mapping
from typing import NamedTuple

from pyplay.ledger.model import AS_RECORDED, LedgerEntry, Transaction
from pyplay.ledger.resources.model import Attributes
lazy from pyplay.ledger.codec import RowCodec

FILE_ATTRIBUTES = ("type", "content", "owner", "group", "mode")
"""The attributes that a manifest has for each file, in this order. None stands for one that is not compared."""

type FileState = list[str | None]
"""The state of one file of a tree: its values for those attributes."""
type Manifest = dict[str, FileState]
"""The state of each file of a tree, by its path."""

_NOTHING: Attributes = {}


class Reading(NamedTuple):
    """What an apply has found at its end.

    Attributes:
        recorded: The attributes that differed, as the entry had them. None if it had the resource as absent.
        found: The same attributes, as the host had them. None if the resource did not exist.
        manifest: The digest under which `Ledger.content` finds the manifest, if there is one.
        is_altered: Whether a later step has changed a file of the manifest.
        is_unmet: Whether a repeated call would have changed something, or failed. That is then no sign of drift.
    """

    recorded: Attributes | None = _NOTHING
    found: Attributes | None = _NOTHING
    manifest: str = ""
    is_altered: bool = False
    is_unmet: bool = False

    @classmethod
    def of(cls, entry: LedgerEntry) -> Reading:
        """Return the reading of `entry`. It is empty if the entry has none."""
        return cls(**json.loads(entry.reading or AS_RECORDED))

    @classmethod
    def between(cls, recorded: Attributes | None, found: Attributes | None) -> Reading:
        """Return the reading of a resource that is `recorded` in one state, and was `found` in another."""
        if recorded is None and found is None:
            return cls()
        if recorded is None:
            return cls(None, found)
        if found is None:
            return cls({}, None)
        names = [name for name in found if found[name] != recorded.get(name)]
        return cls({name: recorded.get(name) for name in names}, {name: found[name] for name in names})

    @property
    def text(self) -> str:
        """The value for `LedgerEntry.reading`."""
        fields = {name: value for name, value in self._asdict().items() if value != self._field_defaults[name]}
        return json.dumps(fields, separators=(",", ":"), sort_keys=True)


def expected_state(entry: LedgerEntry) -> Attributes | None:
    """Return the attributes that the resource of `entry` has unless it has drifted.

    If pyplay has changed an attribute since the reading, as an undo does, the entry's value is the newer one.
    """
    if entry.reading in ("", AS_RECORDED):
        return entry.attributes
    recorded, found, *_ = Reading.of(entry)
    if recorded is None:  # the entry had the resource as absent. If it no longer does, it is newer than the reading.
        return found if entry.attributes is None else entry.attributes
    if found is None or entry.attributes is None:
        return None
    valid = {name: value for name, value in found.items() if entry.attributes.get(name) == recorded[name]}
    return {**entry.attributes, **valid}


def manifest_of(entry: LedgerEntry, content: Callable[[str], bytes | None]) -> Manifest | None:
    """Return the manifest of `entry`, or None if it has none. `content` is `Ledger.content`."""
    digest = Reading.of(entry).manifest
    if not digest:
        return None
    stored = content(digest)
    return None if stored is None else json.loads(stored)


def store_manifest(codec: RowCodec, manifest: Manifest, transaction: Transaction) -> str:
    """Add `manifest` to `transaction` as a blob, and return its digest."""
    digest, blob = codec.content(json.dumps(manifest, separators=(",", ":"), sort_keys=True).encode())
    transaction.blobs[digest] = blob
    return digest


def manifest_digests(entries: Iterable[LedgerEntry]) -> set[str]:
    """Return the digests of the manifests of `entries`."""
    return {Reading.of(entry).manifest for entry in entries if entry.reading != AS_RECORDED} - {""}


def changed_files(manifest: Manifest, states: Mapping[str, FileState | None]) -> list[str]:
    """Return the paths whose present `states` differ from `manifest`. Those that could not be read do not count."""
    return sorted(path for path in manifest if path in states and _differs(manifest[path], states[path]))


def unread_paths(manifest: Manifest, states: Mapping[str, FileState | None]) -> list[str]:
    """Return the paths of `manifest` that could not be read in full."""

    def is_unread(path: str) -> bool:
        if path not in states:
            return True
        state = states[path]
        content = FILE_ATTRIBUTES.index("content")
        return state is not None and state[content] is None and manifest[path][content] is not None

    return sorted(filter(is_unread, manifest))


def _differs(expected: FileState, state: FileState | None) -> bool:
    if state is None:
        # A task that only sets owners and modes does not ask for the file to exist.
        return expected[FILE_ATTRIBUTES.index("type")] is not None
    return any(old is not None and new is not None and old != new for old, new in zip(expected, state, strict=True))
