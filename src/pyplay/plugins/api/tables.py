"""Recognize a large table among the variables, so that a plugin pays only for the entries that it reads."""

from __future__ import annotations

from collections import deque
from typing import TYPE_CHECKING, Any

from pyplay.base.source.text import Computed, SourceList, SourceMap, Trusted
from pyplay.language.templating.atoms import ATOMS, AtomList

if TYPE_CHECKING:
    from collections.abc import Collection

MIN_ENTRIES = 16
_MIN_VALUES = 5000  # at all depths
SCALARS = ATOMS | {Trusted, Computed}
MAPS = frozenset({dict, SourceMap})
_LISTS = frozenset({list, SourceList, AtomList})
_known: deque[object] = deque(maxlen=16)


def is_large_table(mapping: dict[Any, Any]) -> bool:
    """Whether `mapping` is large, and holds only plain data.

    A library such as orjson reads a dict's memory. It would see a secret that is neither decrypted nor masked.
    """
    if id(mapping) in map(id, list(_known)):
        return True
    try:
        is_large = _count(mapping.values()) >= _MIN_VALUES
    except _NotPlainError:
        return False
    if is_large:
        _known.append(mapping)
    return is_large


class _NotPlainError(Exception):
    pass


def _count(values: Collection[Any]) -> int:
    count = len(values)
    for value in values:
        kind = value.__class__
        if kind in MAPS:
            count += _count(value.values())
        elif kind in _LISTS:
            count += _count(value)
        elif kind not in SCALARS:
            raise _NotPlainError
    return count
