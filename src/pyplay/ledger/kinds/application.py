"""One document per application of a playset. See `playset.sync.store`."""

from __future__ import annotations

from typing import TypedDict

from pyplay.base.source.shapes import JsonObject
from pyplay.ledger.kinds.base import JsonKind


class StoredApplication(TypedDict):
    """The fields of a `Member`, and the name of its `playset`."""

    playset: str
    member: JsonObject


APPLICATION = JsonKind[StoredApplication | None]("application", missing=None)
