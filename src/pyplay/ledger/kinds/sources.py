"""One document per set of inventory sources, with their names. Its own name is the value of `Claim.sources`."""

from collections.abc import Sequence

from pyplay.ledger.kinds.base import JsonKind

SOURCES = JsonKind[Sequence[str]]("sources", missing=())
