"""Find what is left of a secret in a message that quotes only the start of a long value, and then an ellipsis."""

from bisect import bisect_left
from collections.abc import Iterator, Sequence

from pyplay.language.templating.secrecy.forms import ELLIPSIS, MIN_LENGTH

_MAX_QUOTED = 200  # characters; no message quotes more of a value that it cuts


class SecretStarts:
    """The first characters of `secrets`, a list that only grows. It is read when a text has an ellipsis."""

    def __init__(self, secrets: Sequence[str]) -> None:
        self._secrets, self._count = secrets, 0
        self._starts: list[str] = []

    def spans(self, text: str) -> Iterator[tuple[int, int]]:
        """Yield the place of each start of a secret that stands right before an ellipsis."""
        starts, position = self._sorted_starts(), 0
        while (end := text.find(ELLIPSIS, position)) >= 0:
            for start in range(max(position, end - _MAX_QUOTED), end - MIN_LENGTH + 1):
                rest = text[start:end]
                found = bisect_left(starts, rest)
                if found < len(starts) and starts[found].startswith(rest):
                    yield start, end
                    break
            position = end + 1

    def _sorted_starts(self) -> list[str]:
        count = len(self._secrets)
        if new := [secret[:_MAX_QUOTED] for secret in self._secrets[self._count : count]]:
            self._starts, self._count = sorted([*self._starts, *{*new, *(repr(each)[1:-1] for each in new)}]), count
        return self._starts
