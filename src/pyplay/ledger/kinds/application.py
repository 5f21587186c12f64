"""One document per application of a playset. See `playset.sync.store`."""

from __future__ import annotations

from typing import TYPE_CHECKING, TypedDict

from pyplay.ledger.kinds.base import JsonKind

if TYPE_CHECKING:
    from pyplay.base.source.shapes import JsonObject


class StoredApplication(TypedDict):
    """The fields of a `Member`, and the name of its `playset`."""

    playset: str
    member: JsonObject


APPLICATION = JsonKind[StoredApplication | None]("application", missing=None)
