"""Translate what users type into what the ledger stores for loop items that are hidden.

A user selects an item by its name, as in `Each[shop] > block > Schema`. If the item must not be shown, the ledger has a
keyed digest in place of `shop`; see `language.playbook.addresses`.
"""

from __future__ import annotations

from typing import TYPE_CHECKING

from pyplay.language.playbook.addresses import spellings, with_hidden_keys
from pyplay.ledger.moves import Move

if TYPE_CHECKING:
    from collections.abc import Iterable

    from pyplay.ledger.store.sql import Ledger


def key_spellings(ledger: Ledger, key: str) -> list[str]:
    """Return the forms in which a `key` from the user may be stored. Only that of a `data` resource has an address."""
    return spellings(key, ledger.codec.item_digest) if "data:" in key else [key]


def with_hidden_items(ledger: Ledger, moves: Iterable[Move]) -> list[Move]:
    """Return `moves`, and for each move of an address those that apply if its loop items are hidden."""
    digest = ledger.codec.item_digest
    all_moves: list[Move] = []
    for move in moves:
        all_moves.append(move)
        if move.kind == "address":
            hidden_forms = spellings(move.old, digest)[1:]
            all_moves += [Move("address", old, with_hidden_keys(move.new, digest)) for old in hidden_forms]
    return all_moves
