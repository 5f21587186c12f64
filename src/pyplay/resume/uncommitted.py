"""Find the tasks whose work has ended with a network device's session.

A playbook may lock the candidate, edit it, run a check, and commit. If the check fails, the run ends, and with its
session go the lock and the edit. Going on at the check would commit nothing. So each result says whether its task has
left something uncommitted, and the tasks since the last commit count as unfinished.
"""

from __future__ import annotations

from typing import TYPE_CHECKING, TypeVar

if TYPE_CHECKING:
    from collections.abc import Collection, Iterable, Mapping, Sequence

    from pyplay.resume.sent_task import SentTask

T = TypeVar("T")


def reopen_uncommitted(entries: Sequence[SentTask], places: Collection[SentTask]) -> list[SentTask]:
    """Return those of a host's `entries` whose work is lost. The lost items of their loops are no longer finished.

    `places` are the entries that have failed or were running. Only their finished items can have committed anything.
    """
    work: list[tuple[tuple[SentTask, int | None], Mapping[str, bool] | None]] = []
    for entry in entries:
        if entry not in places:
            work.append(((entry, None), entry.uncommitted))
        elif entry.loop is not None:
            work += [((entry, position), item.uncommitted) for position, item in sorted(entry.loop.finished.items())]
    lost = _since_last_commit(work)
    for entry, position in lost:
        if entry.loop is not None and position is not None:
            entry.loop.finished.pop(position, None)
    return list(dict.fromkeys(entry for entry, _ in lost))


def _since_last_commit(work: Iterable[tuple[T, Mapping[str, bool] | None]]) -> list[T]:
    by_session: dict[str, list[T]] = {}
    for piece, sessions in work:
        for session, is_uncommitted in (sessions or {}).items():
            if is_uncommitted:
                by_session.setdefault(session, []).append(piece)
            else:
                by_session.pop(session, None)
    return [piece for pieces in by_session.values() for piece in pieces]
