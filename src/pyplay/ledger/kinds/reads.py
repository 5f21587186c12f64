"""One document per set of reads, which renewals share. Its name is the digest of its JSON."""

from __future__ import annotations

from typing import Any, NamedTuple, override

from pyplay.base.source.read_log import Read
from pyplay.ledger.kinds.base import DocumentKind
lazy from pyplay.ledger.store.sql import Ledger


class ReadSet(NamedTuple):
    """What a run has read for one host.

    Attributes:
        reads: The reads of variables, and of other sources that can vanish.
        conditions: The reads of conditions that may be the host's state, each with the digest of its condition.
    """

    reads: frozenset[Read]
    conditions: frozenset[tuple[str, Read]]


class _ReadsKind(DocumentKind[ReadSet]):
    @override
    def decode(self, body: Any, name: str, ledger: Ledger) -> ReadSet:
        conditions = frozenset((digest, Read(*read)) for digest, *read in body["conditions"])
        return ReadSet(frozenset(Read(*read) for read in body["reads"]), conditions)

    @override
    def encode(self, value: ReadSet, ledger: Ledger) -> object:
        conditions = sorted((digest, *read) for digest, read in value.conditions)
        return {"reads": sorted(value.reads), "conditions": conditions}


READS = _ReadsKind("reads")
