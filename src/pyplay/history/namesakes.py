"""Make one row of findings that may be about several hosts of one name.

Bad news counts if it may be about our host. Good news ends it only on evidence: both are about the same host, or the
good news is certainly about ours while the bad news is not.
"""

from collections.abc import Iterable, Sequence
from functools import lru_cache
lazy import sqlite3

from pyplay.history.findings import ERROR, FAILURE, IDLE, RUN, START, SUCCESS, UNDO, UNDOING
from pyplay.history.identity import HostIdentity

type Aspects = dict[str, sqlite3.Row]  # the newest finding of each aspect

_OF_ATTEMPTS = (START, RUN, SUCCESS, FAILURE, UNDO, ERROR, IDLE)
_parse = lru_cache(maxsize=1024)(HostIdentity.parse)


def identity_of(finding: sqlite3.Row) -> HostIdentity:
    """Return the identity of the host that `finding` is about."""
    return _parse(finding["address"])


def merged(ours: HostIdentity, findings: Sequence[sqlite3.Row]) -> Aspects:
    """Return those of `findings`, which are in the order of time, that count for the host `ours`."""
    identities = dict.fromkeys(map(identity_of, findings))
    if len(identities) <= 1:
        return _newest(findings)
    views = {each: _newest(row for row in findings if _settles(identity_of(row), each, ours)) for each in identities}

    def weight(identity: HostIdentity) -> tuple[bool, bool, bool, float]:
        view = views[identity]
        has_failed = _time(view, FAILURE, START) > _time(view, SUCCESS) or _time(view, ERROR) > _time(view, RUN)
        return has_failed, RUN in view, identity.is_same(ours), _time(view, RUN, START)

    attempts = {aspect: row for aspect, row in views[max(views, key=weight)].items() if aspect in _OF_ATTEMPTS}
    # What comes before all of these ends none of them, but may be the last success, as after an upgrade.
    first = min((row["began"] for row in attempts.values()), default=0)
    attempts = _newest(row for row in findings if row["aspect"] in (RUN, SUCCESS) and row["began"] < first) | attempts
    counts = (row for view in views.values() for aspect, row in view.items() if aspect not in _OF_ATTEMPTS)
    return attempts | _newest(sorted(counts, key=lambda row: (bool(row["number"]), row["began"])))


def _settles(later: HostIdentity, earlier: HostIdentity, ours: HostIdentity) -> bool:
    return later.answers_for(earlier) or (later.is_same(ours) and not earlier.is_same(ours))


def _newest(findings: Iterable[sqlite3.Row]) -> Aspects:
    """Return the last finding of each aspect. That of an unfinished undo is a `FAILURE`."""
    aspects = {finding["aspect"]: finding for finding in findings}
    unfinished = [name for name, row in aspects.items() if name.startswith(UNDOING) and row["result"] != "reverted"]
    for undo in map(aspects.pop, unfinished):
        if undo["began"] > _time(aspects, FAILURE):
            aspects[FAILURE] = undo
    return aspects


def _time(view: Aspects, *aspects: str) -> float:
    return max((view[aspect]["began"] for aspect in aspects if aspect in view), default=0)
