"""Describe how the files of a resource differ from what its tasks declare, and which differences are not drift.

For example, a task sets `owner` on `/srv/app` with `recurse`, and a later task gives one file in it to another user.
The first task would change that file again, but nothing has drifted. So the entry remembers that difference.
"""

from __future__ import annotations

from collections.abc import Iterable
from typing import NamedTuple

lazy from pyplay.ledger.codec import RowCodec
lazy from pyplay.ledger.resources.model import Attributes

CONTENT, ATTRIBUTES, TIME, FILES = "content", "attributes", "time", "files"  # see the host's `Survey.differences`


class Difference(NamedTuple):
    """One `aspect` in which a file differs from what a task declares, and its present `value`."""

    file: str
    aspect: str
    value: str

    @classmethod
    def of(cls, file: str, aspect: str, state: Attributes | None) -> Difference:
        """Return the difference for a file whose attributes are `state`."""
        if not state:
            return cls(file, aspect, ascii(state))
        names = {ATTRIBUTES: ("owner", "group", "mode"), TIME: ()}.get(aspect, ("type", "content", "target"))
        return cls(file, aspect, ascii([state.get(name) for name in names]))


class Override:
    """The differences of a resource that are not drift. `LedgerEntry.override` has a keyed digest of each.

    pyplay 0.7 added `!` to the digest of a difference that a command had made on purpose. Its absence is drift.
    """

    def __init__(self, text: str, codec: RowCodec) -> None:
        self._codec = codec
        self._all = set(text.replace("!", "").split())
        self._needed = {word[:-1] for word in text.split() if word.endswith("!")}

    @staticmethod
    def text(codec: RowCodec, differences: Iterable[Difference]) -> str:
        """Return what the ledger stores for `differences`."""
        return " ".join(sorted(_digest(codec, each) for each in differences))

    def has(self, difference: Difference) -> bool:
        """Whether `difference` is recorded, and so is not drift."""
        return _digest(self._codec, difference) in self._all

    def is_intact(self, differences: Iterable[Difference]) -> bool:
        """Whether all those with a `!` are still among `differences`."""
        return self._needed <= {_digest(self._codec, each) for each in differences}


def _digest(codec: RowCodec, difference: Difference) -> str:
    return codec.short_digest(ascii(tuple(difference)).encode())
