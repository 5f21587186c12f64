"""Remove from the entries of a scope the old values that outlive the change records of their runs.

After `lineinfile` has written the secret A, and then B in its place, three things still hold A:

- The undo data of the line, with the edits "nothing to A" and "A to B". The one edit "nothing to B" is enough.
- The undo data of the lines next to it, which need only a digest to find their places.
- The implied claim on the file that the task has created, which has the arguments of the first call.

The undo data of an account that pyplay has created has its first password, although a removal deletes the account.
"""

import json
import zlib
from base64 import b64decode
from collections.abc import Iterable, Mapping, Sequence
from typing import Any, cast

from pyplay.base.dataclass import replace
from pyplay.base.source.shapes import is_list
from pyplay.ledger.model import Claim, Key, LedgerEntry, Ownership, Transaction
from pyplay.ledger.resources.kept import stored_undo_data, with_texts
from pyplay.ledger.resources.undo_data import UndoData
from pyplay.ledger.writer import store_undo_data
from pyplay.remote.module_utils.undo.edits import hidden, revert  # pyright: ignore[reportUnknownVariableType]  # code for hosts
from pyplay.remote.module_utils.undo.packing import MAX_BYTES, decode, encode, pack
lazy from pyplay.ledger.store.sql import Ledger

type _Call = list[dict[str, Any]]
"""The edits of one module call. See `remote.module_utils.undo.edits`."""
_OTHER_LINES = ("above", "below", "unended", "ended")


def drop_superseded(
    ledger: Ledger, entries: Mapping[Key, LedgerEntry], selected: Iterable[LedgerEntry], transaction: Transaction
) -> list[Key]:
    """Add the writes for the `selected` of a scope's `entries`. Return the keys whose old edits have to stay."""
    renewed = {entry.key: _with_current_arguments(entry, entries) for entry in selected if entry.is_readable}
    unmerged: list[Key] = []
    for entry in list(renewed.values()):
        if entry.ownership is Ownership.OWNED and entry.key.kind == "user":
            renewed[entry.key] = _without_old_password(ledger, entry, transaction)
        elif entry.key.kind != "path" and (part := _Part.read(ledger, entry)):
            if not part.merge():
                unmerged.append(entry.shown)
            renewed[entry.key] = part.stored(ledger, transaction)
    transaction.put += (entry for key, entry in renewed.items() if entry != entries[key])
    return unmerged


def _without_old_password(ledger: Ledger, entry: LedgerEntry, transaction: Transaction) -> LedgerEntry:
    undo_data = stored_undo_data(ledger, entry.kept)
    if undo_data.pop("password", None) is None:
        return entry
    return replace(entry, kept=store_undo_data(ledger.codec, undo_data, entry.secret, transaction))


def _with_current_arguments(entry: LedgerEntry, entries: Mapping[Key, LedgerEntry]) -> LedgerEntry:
    """Give each implied claim the arguments with which its task has last declared the resource that it came with."""

    def current(claim: Claim) -> Claim:
        named = (entries.get(Key(entry.key.scope, *each)) for each in claim.along if claim.implied)
        for other in (other for each in named if each for other in each.claims):
            if (other.claimant, other.module, other.implied) == (claim.claimant, claim.module, False):
                return replace(claim, arguments=other.arguments)
        return claim

    return replace(entry, claims=tuple(map(current, entry.claims)))


class _Part:
    """A resource whose undo data has the edits of its file, oldest first."""

    def __init__(self, entry: LedgerEntry, undo_data: UndoData) -> None:
        self.entry = entry
        self._undo_data = undo_data
        self._stored_calls: list[_Call] = list(map(_unpacked, undo_data.get("edits", ())))
        self._calls: list[_Call] = self._stored_calls
        are_valid = all(_is_edit(edit) for call in self._calls for edit in call)  # a host has sent them
        if "edits" not in undo_data or not are_valid:
            raise ValueError

    @classmethod
    def read(cls, ledger: Ledger, entry: LedgerEntry) -> _Part | None:
        """Return None unless `entry` has readable edits."""
        try:
            return cls(entry, with_texts(ledger, stored_undo_data(ledger, entry.kept)))
        except LookupError, TypeError, ValueError, RecursionError, zlib.error:
            return None

    def merge(self) -> bool:
        """Make one call of all, and return whether that is possible."""
        if len(self._calls) <= 1:
            return True
        first, *later = self._calls
        if len(first) != 1 or not (versions := _versions(first[0]["new"], later)):
            return False
        merged: dict[str, Any] = {**first[0], "new": versions[-1]}
        self._calls = [[merged]]
        return True

    def stored(self, ledger: Ledger, transaction: Transaction) -> LedgerEntry:
        """Return the entry with the merged edits, and with digests in place of other lines of the file."""
        calls: list[_Call] = [
            [edit | {key: hidden(edit[key]) for key in _OTHER_LINES if edit.get(key)} for edit in call]
            for call in self._calls
        ]
        if calls == self._stored_calls:
            return self.entry
        undo_data: UndoData = {**self._undo_data, "edits": [pack(encode(json.dumps(call))) for call in calls]}
        return replace(self.entry, kept=store_undo_data(ledger.codec, undo_data, self.entry.secret, transaction))


def _unpacked(packed: str) -> Any:
    return json.loads(decode(zlib.decompressobj().decompress(b64decode(packed), MAX_BYTES)))


def _is_edit(edit: Any) -> bool:
    lines = (
        *edit["old"],
        *edit["new"],
        edit["above"] or "",
        edit["below"] or "",
        edit.get("unended", ""),
        edit.get("ended", ""),
    )
    has_lists = is_list(edit["old"]) and is_list(edit["new"])
    return has_lists and isinstance(edit["at"], int) and all(isinstance(line, str) for line in lines)


def _reverted(text: str, call: _Call) -> str | None:
    return cast("str | None", revert(text, call))


def _versions(first: list[str], calls: Sequence[_Call]) -> list[list[str]] | None:
    """Return the lines `first`, and what `calls` have made of them. Return None if the last version is uncertain."""
    texts = ["".join(f"{line}\n" for line in first)]
    for call in calls:
        inverse = [{**edit, "old": edit["new"], "new": edit["old"]} for edit in call]
        # A repeated call is stored only once, so a call may follow any earlier version.
        results = (_reverted(text, inverse) for text in reversed(texts))
        if (result := next((text for text in results if text is not None), None)) is not None:
            texts.append(result)
        elif not all(edit["new"] for edit in call) or _reverted(texts[-1], call) is None:
            return None  # otherwise the call has only repaired a manual edit
    return None if texts[-1] in texts[:-1] else [text.split("\n")[:-1] for text in texts]
