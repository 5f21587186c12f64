"""Remember where a run with a secret or `no_log` may have put lines into files that no apply has read since.

Such a line may be made from a secret without holding it, so no mask finds it. Nothing tells it from an edit by hand
either. Both stay hidden until the file's own playbook has been applied again.

The document has a list for each such machine: the stacks that have been applied there since.
"""

from __future__ import annotations

from typing import TYPE_CHECKING

from pyplay.base.dataclass import replace
from pyplay.ledger.documents import SECRET_RUNS

if TYPE_CHECKING:
    from collections.abc import Iterable

    from pyplay.ledger.model import Document
    from pyplay.ledger.store.sql import Ledger


def with_secret_run(ledger: Ledger, machines: Iterable[str]) -> list[Document]:
    """Return the document to store after such a run on `machines`, unless it stays the same."""
    document = ledger.document(SECRET_RUNS, SECRET_RUNS)
    known: dict[str, list[str]] = document.body or {}
    body = known | {machine: [] for machine in machines}
    return [] if body == known else [replace(document, body=body)]


def with_stack_read(ledger: Ledger, machine: str, stack: str) -> list[Document]:
    """Return the document to store after an apply has checked all files of `stack`, unless it stays the same."""
    document = ledger.document(SECRET_RUNS, SECRET_RUNS)
    known: dict[str, list[str]] = document.body or {}
    if machine not in known or stack in known[machine]:
        return []
    return [replace(document, body=known | {machine: [*known[machine], stack]})]


def stacks_read(ledger: Ledger, machine: str) -> list[str] | None:
    """Return the stacks that have been applied on `machine` since the last such run, or None if there was none."""
    known: dict[str, list[str]] = ledger.document(SECRET_RUNS, SECRET_RUNS).body or {}
    return known.get(machine)
