"""Find any number of secrets in a text, in time that depends only on the length of the text.

A secret is found piece by piece, so a part of a long one is masked too. `exact` is more precise, but holds only some.
"""

from __future__ import annotations

import re
from typing import TYPE_CHECKING

from pyplay.remote.module_utils.no_log import MASK
from pyplay.templating.secrecy.forms import MIN_LENGTH, forms_of

if TYPE_CHECKING:
    from collections.abc import Collection, Iterable, Iterator

_PIECE_LENGTH = 32  # characters; longer secrets are found piece by piece
_LONG_SECRET_LENGTH = 4096  # characters; longer secrets have larger pieces, and no encoded forms
_LARGE_PIECE_LENGTH = 256
_FEW_PREFIXES = 100  # up to this many are faster to find one by one than by a look at each position


class SecretIndex:
    """Secrets, cut into pieces and indexed by their first characters."""

    def __init__(self) -> None:
        self._pieces: dict[str, bool] = {}  # piece -> whether it must be a whole word
        self._sizes: dict[str, tuple[int, ...]] = {}  # first characters -> piece lengths, longest first

    def add(self, text: str, *, is_word: bool) -> None:
        """Add the secret `text`. If `is_word` is true, it matches only as a whole word."""
        is_long = len(text) > _LONG_SECRET_LENGTH
        for form in (text,) if is_word or is_long else forms_of(text):
            size = min(len(form), _LARGE_PIECE_LENGTH if is_long else _PIECE_LENGTH)
            for start in (*range(0, len(form) - size, size), len(form) - size):
                piece = form[start : start + size]
                self._pieces[piece] = is_word and size == len(form) and self._pieces.get(piece, True)
                sizes = self._sizes.get(piece[:MIN_LENGTH], ())
                if size not in sizes:
                    self._sizes[piece[:MIN_LENGTH]] = tuple(sorted((*sizes, size), reverse=True))

    def __len__(self) -> int:
        return len(self._pieces)

    def spans(self, text: str) -> Iterator[tuple[int, int]]:
        """Yield the start and end of each piece in `text`, in any order."""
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
        yield from (start for start in range(len(text)) if text[start : start + MIN_LENGTH] in prefixes)
        return
    for prefix in list(prefixes):  # another thread may add one
        start = text.find(prefix)
        while start >= 0:
            yield start
            start = text.find(prefix, start + 1)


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
