"""What `Ledger.fetch` reads in one round trip, and what it returns."""

from __future__ import annotations

from collections.abc import Collection, Mapping
from enum import Enum, auto
from typing import NamedTuple

lazy from pyplay.ledger.model import Document, Key, LedgerEntry


class Entries(Enum):
    """Which entries of a scope are read: those of `Ledger.entries`, or of the method with a similar name."""

    ALL = auto()
    WITHOUT_MEMBERS = auto()
    NAMED = auto()
    TAINTED_OR_PROTECTED = auto()


class Selection(NamedTuple):
    """What to read: the `entries` of `scopes`, the entries with `keys`, and `documents` by kind and name."""

    scopes: Collection[str] = ()
    entries: Entries = Entries.ALL
    keys: Collection[Key] = ()
    documents: Collection[tuple[str, str]] = ()


class Fetched(NamedTuple):
    """The rows of a `Selection`. A key without an entry has None. A missing document has version 0."""

    scopes: Mapping[str, dict[Key, LedgerEntry]]
    keys: Mapping[Key, LedgerEntry | None]
    documents: Mapping[tuple[str, str], Document]
