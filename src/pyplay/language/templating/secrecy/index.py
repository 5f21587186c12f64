"""Find any number of secrets in a text, in time that depends only on the length of the text.

A secret is found piece by piece, so a part of a long one is masked too. `exact` is more precise, but holds only some.
"""

import re
from collections.abc import Collection, Iterable, Iterator
from itertools import compress, count

from pyplay.base.fork_safety import ForkSafeLock
from pyplay.language.templating.secrecy.forms import MIN_LENGTH
from pyplay.remote.module_utils.no_log import MASK

_PIECE_LENGTH = 32  # characters; longer secrets are found piece by piece
_LONG_SECRET_LENGTH = 4096  # characters; longer secrets have larger pieces
_LARGE_PIECE_LENGTH = 256
_FEW_PREFIXES = 100  # up to this many are faster to find one by one than by a look at each position
_LOCK = ForkSafeLock()


class SecretIndex:
    """Secrets, cut into pieces and indexed by their first characters."""

    def __init__(self) -> None:
        self._pieces: dict[str, bool] = {}  # piece -> whether it must be a whole word
        self._sizes: dict[str, tuple[int, ...]] = {}  # first characters -> piece lengths, longest first
        self._waiting: dict[str, list[str]] = {}  # first characters -> secrets that are not cut into pieces yet

    def add_lazily(self, texts: Iterable[str]) -> None:
        """Add many secrets. Each is indexed only when its first characters turn up in a text that is searched."""
        with _LOCK:
            for text in texts:
                if len(text) >= MIN_LENGTH:
                    self._waiting.setdefault(text[:MIN_LENGTH], []).append(text)

    def _index_waiting(self, text: str) -> None:
        for prefix in {text[start : start + MIN_LENGTH] for start in starts_of(self._waiting, text)}:
            with _LOCK:
                for secret in self._waiting.get(prefix, ()):
                    self.add(secret, is_word=False)
                self._waiting.pop(prefix, None)

    def add(self, text: str, *, is_word: bool) -> None:
        """Add the secret `text`. If `is_word` is true, it matches only as a whole word."""
        size = min(len(text), _LARGE_PIECE_LENGTH if len(text) > _LONG_SECRET_LENGTH else _PIECE_LENGTH)
        for start in (*range(0, len(text) - size, size), len(text) - size):
            piece = text[start : start + size]
            self._pieces[piece] = is_word and size == len(text) and self._pieces.get(piece, True)
            sizes = self._sizes.get(piece[:MIN_LENGTH], ())
            if size not in sizes:
                self._sizes[piece[:MIN_LENGTH]] = tuple(sorted((*sizes, size), reverse=True))

    def __len__(self) -> int:
        return len(self._pieces) + len(self._waiting)

    def spans(self, text: str) -> Iterator[tuple[int, int]]:
        """Yield the start and end of each piece in `text`, in any order."""
        if self._waiting:
            self._index_waiting(text)
        sizes, pieces = self._sizes, self._pieces
        for start in starts_of(sizes, text):
            for size in sizes.get(text[start : start + MIN_LENGTH], ()):
                piece = text[start : start + size]
                if piece in pieces and (not pieces[piece] or is_whole_word(text, start, start + len(piece))):
                    yield start, start + len(piece)
                    break


def starts_of(prefixes: Collection[str], text: str) -> Iterator[int]:
    """Yield each position in `text` where one of `prefixes`, which all have `MIN_LENGTH` characters, begins."""
    if len(prefixes) > min(_FEW_PREFIXES, len(text)):
        starts = _likely_starts(prefixes, text) if len(text) > len(prefixes) else range(len(text))
        yield from (start for start in starts if text[start : start + MIN_LENGTH] in prefixes)
        return
    for prefix in list(prefixes):  # another thread may add one
        start = text.find(prefix)
        while start >= 0:
            yield start
            start = text.find(prefix, start + 1)


def _likely_starts(prefixes: Collection[str], text: str) -> Iterator[int]:
    """Yield at least the positions of `starts_of`. Read as 32-bit numbers, they are found without a loop in Python."""
    numbers = set(memoryview("".join(prefixes).encode("latin-1", "replace")).cast("I"))
    data = memoryview(text.encode("latin-1", "replace"))
    for offset in range(MIN_LENGTH):
        groups = data[offset : len(data) - (len(data) - offset) % MIN_LENGTH].cast("I")
        yield from compress(count(offset, MIN_LENGTH), map(numbers.__contains__, groups))


def mask_spans(text: str, spans: Iterable[tuple[int, int]]) -> str:
    """Replace the sorted `spans` in `text` with masks. Spans that touch or overlap share one mask."""
    parts: list[str] = []
    position = 0
    for start, end in spans:
        if start > position or not parts:
            parts += (text[position:start], MASK)
        position = max(position, end)
    return "".join(parts) + text[position:] if parts else text


def is_whole_word(text: str, start: int, end: int) -> bool:
    """Whether `text[start:end]` is not part of a longer word or number."""
    return not re.match(r"[\w.-]", text[max(start - 1, 0) : start]) and not re.match(r"\w|[.]\d", text[end : end + 2])
