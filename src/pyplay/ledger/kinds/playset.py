"""One document per playset, with the state of its rollout. See `playset.sync.store`."""

from __future__ import annotations

from typing import TypedDict

from pyplay.base.source.shapes import JsonObject
from pyplay.ledger.kinds.base import JsonKind


class StoredPlayset(TypedDict):
    """The fields of a `Rollout` without its members, and the version of the `format` of those and of the members."""

    format: int
    rollout: JsonObject


PLAYSET = JsonKind[StoredPlayset | None]("playset", missing=None)
