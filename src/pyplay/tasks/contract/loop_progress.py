"""How far a loop has come, and how that carries over to a list which may have changed since.

Items are known by their digests. An *old* position is one in the list of the stopped run, and a *new* position is one
in the list as it is evaluated now.
"""

from __future__ import annotations

from collections.abc import Collection, Sequence
from dataclasses import field
from typing import cast
lazy import json
lazy from hashlib import blake2s

from pyplay.base.dataclass import dataclass
lazy from pyplay.tasks.contract.messages import ItemResult


def digest(item: object) -> str:
    """Return a digest of a loop item's value. The order of a mapping's keys does not count."""
    try:
        text = json.dumps(item, sort_keys=True, default=_as_json)
    except TypeError, ValueError, RecursionError:  # keys of several types, for example
        text = ascii(item)
    return blake2s(text.encode(), digest_size=8).hexdigest()


def _as_json(value: object) -> str | list[str]:
    return sorted(map(repr, cast("set[object]", value))) if isinstance(value, set | frozenset) else repr(value)


@dataclass(frozen=True, slots=True)
class Match:
    """Where the items of a list are in a later version of it.

    Attributes:
        positions: The new position for the old position of each item that is still there.
        is_unclear: Whether an item that counts as unfinished may be one that was finished, or the other way round.
    """

    positions: dict[int, int]
    is_unclear: bool


def match(old: Sequence[str], new: Sequence[str], finished: Collection[int], *, uses_positions: bool) -> Match:
    """Find the `old` items among the `new` ones. `uses_positions` says that the task can see an item's position."""
    now, positions, is_unclear = _by_value(new), dict[int, int](), False
    for value, before in _by_value(old).items():
        after = now.get(value, [])
        stayed = set(before).intersection(after)
        if len(stayed) == len(before) or (len(stayed) == len(after) and len(old) == len(new)):
            positions.update((position, position) for position in stayed)
            continue
        if len(after) < len(before):  # some of these equal items are gone, and nothing tells which
            is_unclear = is_unclear or (bool(after) and len({position in finished for position in before}) == 2)
            before.sort(key=lambda position: position not in finished)
        positions.update(zip(before, after, strict=False))
    may_be_rewritten = len(positions) < len(new) and any(position not in positions for position in finished)
    has_moved = uses_positions and any(positions.get(position, position) != position for position in finished)
    return Match(positions, is_unclear or may_be_rewritten or has_moved)


def _by_value(digests: Sequence[str]) -> dict[str, list[int]]:
    positions: dict[str, list[int]] = {}
    for position, value in enumerate(digests):
        positions.setdefault(value, []).append(position)
    return positions


@dataclass(frozen=True, slots=True)
class LoopProgress:
    """One loop on one host.

    Attributes:
        digests: Of all its items.
        finished: The results of the items that must not run again, by position.
        in_doubt: The positions of the items that were sent, and whose answer has not come.
    """

    digests: Sequence[str]
    finished: dict[int, ItemResult] = field(default_factory=dict[int, "ItemResult"])
    in_doubt: set[int] = field(default_factory=set[int])

    def match(self, digests: Sequence[str], *, uses_positions: bool = False) -> Match:
        """Find the items in the list that has these `digests`."""
        return match(self.digests, digests, self.finished, uses_positions=uses_positions)

    def carried_over(self, digests: Sequence[str]) -> LoopProgress:
        """Return the same progress in the list that has these `digests`."""
        positions = self.match(digests).positions if self.finished or self.in_doubt else {}
        finished = {positions[old]: item for old, item in self.finished.items() if old in positions}
        return LoopProgress(digests, finished, {positions[old] for old in self.in_doubt if old in positions})
