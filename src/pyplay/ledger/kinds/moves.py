"""One document per renaming, with its moves. Its name is a `timed_name`, like that of a run."""

from collections.abc import Mapping, Sequence
from typing import Any, override

from pyplay.ledger.kinds.base import DocumentKind
from pyplay.ledger.moves import Move
lazy from pyplay.ledger.store.sql import Ledger


class _MovesKind(DocumentKind[Sequence[Move]]):
    @override
    def decode(self, body: Any, name: str, ledger: Ledger) -> Sequence[Move]:
        return [Move(*fields) for fields in body or ()]


MOVES = _MovesKind("moves")


def moves_after(renamings: Mapping[str, Sequence[Move]], run: str) -> list[Move]:
    """Return the moves of those `renamings` that were made after the run named `run` began."""
    return [move for name, moves in renamings.items() if name > run for move in moves]


def moves_since(ledger: Ledger, run: str) -> list[Move]:
    """Return what has been renamed since the run named `run` began."""
    return moves_after(MOVES.read_all(ledger), run)
