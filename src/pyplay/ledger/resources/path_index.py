"""Find the resources below a directory without looking at all others, since a host decides how many there are."""

from bisect import bisect_left, insort
from collections.abc import Iterable, Iterator
from operator import itemgetter

_path = itemgetter(0)


class PathIndex[T]:
    """Holds `pairs` of a path and a value, sorted by path."""

    def __init__(self, pairs: Iterable[tuple[str, T]]) -> None:
        self._pairs = sorted(pairs, key=_path)

    def add(self, path: str, value: T) -> None:
        """Add a pair."""
        insort(self._pairs, (path, value), key=_path)

    def starting_with(self, prefix: str) -> Iterator[T]:
        """Yield the values whose paths start with `prefix`."""
        position = bisect_left(self._pairs, prefix, key=_path)
        while position < len(self._pairs) and self._pairs[position][0].startswith(prefix):
            yield self._pairs[position][1]
            position += 1

    def take(self, prefix: str) -> list[T]:
        """Remove and return the values whose paths start with `prefix`."""
        start = bisect_left(self._pairs, prefix, key=_path)
        values = list(self.starting_with(prefix))
        del self._pairs[start : start + len(values)]
        return values
