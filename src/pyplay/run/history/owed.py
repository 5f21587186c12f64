"""Former names, until their importers use `pending_work`."""

from __future__ import annotations

from pyplay.run.history.pending_work import PendingKind, PendingWork

Debt = PendingWork
Owing = PendingKind


def debt_of(key: str, name: str = "") -> PendingWork | None:
    """Return the work that is stored under `key`, or None if that is a handler."""
    work = PendingWork.parse(key, name)
    return None if work.is_handler else work
