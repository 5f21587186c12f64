"""Find the tasks whose work has ended with a network device's session.

A playbook may lock the candidate, edit it, run a check, and commit. If the check fails, the run ends, and with its
session go the lock and the edit. Going on at the check would commit nothing. So each result says whether its task has
left something uncommitted, and the tasks since the last commit count as unfinished.

A loop goes on after a failed item, and may commit without it. That item needs its transaction, which so runs again too.
"""

from __future__ import annotations

from typing import TYPE_CHECKING, TypeVar

if TYPE_CHECKING:
    from collections.abc import Collection, Iterable, Mapping, Sequence

    from pyplay.run.resume.sent_task import SentTask

T = TypeVar("T")


def reopen_uncommitted(entries: Sequence[SentTask], places: Collection[SentTask]) -> list[SentTask]:
    """Return those of a host's `entries` whose work is lost. The lost items of their loops are no longer finished.

    `places` are the entries that have failed or were running. Only their finished items can have committed anything.
    """
    work: list[tuple[tuple[SentTask, int | None], Mapping[str, bool] | None]] = []
    for entry in entries:
        if entry not in places:
            work.append(((entry, None), entry.uncommitted or {}))
        elif entry.loop is not None:
            finished = entry.loop.finished
            for position in range(max(finished, default=-1) + 1):
                sessions = (finished[position].uncommitted or {}) if position in finished else None
                work.append(((entry, position), sessions))
    lost = _unfinished_transactions(work)
    for entry, position in lost:
        if entry.loop is not None and position is not None:
            entry.loop.finished.pop(position, None)
    return list(dict.fromkeys(entry for entry, _ in lost))


def _unfinished_transactions(work: Iterable[tuple[T, Mapping[str, bool] | None]]) -> list[T]:
    """Return the pieces of the transactions that are open or incomplete. A piece that has failed comes with None."""
    by_session: dict[str, list[T]] = {}
    incomplete, lost = set[str](), list[T]()
    for piece, sessions in work:
        if sessions is None:
            incomplete.update(by_session)
        for session, is_uncommitted in (sessions or {}).items():
            by_session.setdefault(session, []).append(piece)
            if not is_uncommitted:
                pieces = by_session.pop(session)
                lost += pieces if session in incomplete else ()
                incomplete.discard(session)
    return lost + [piece for pieces in by_session.values() for piece in pieces]
