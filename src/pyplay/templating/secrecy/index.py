"""Find any number of secrets in a text, in time that depends only on the length of the text.

This is slower than a regular expression for each character, but adding a secret compiles nothing.
"""

from __future__ import annotations

import re
from typing import TYPE_CHECKING

from pyplay.remote.module_utils.no_log import MASK
from pyplay.templating.secrecy.forms import MIN_LENGTH, forms_of

if TYPE_CHECKING:
    from collections.abc import Iterable, Iterator

_PIECE = 32  # characters; longer secrets are found piece by piece
_LONG = 4096  # characters; longer secrets have larger pieces, and no encoded forms
_LARGE_PIECE = 256


class SecretIndex:
    """Secrets, cut into pieces and indexed by their first characters."""

    def __init__(self) -> None:
        self._pieces: dict[str, bool] = {}  # whether each counts only where it stands alone
        self._sizes: dict[str, tuple[int, ...]] = {}  # of the pieces that start with the key, largest first

    def add(self, text: str, *, is_word: bool) -> None:
        """Remember `text`; with `is_word`, only where it stands alone."""
        is_long = len(text) > _LONG
        for form in (text,) if is_word or is_long else forms_of(text):
            size = min(len(form), _LARGE_PIECE if is_long else _PIECE)
            for start in (*range(0, len(form) - size, size), len(form) - size):
                piece = form[start : start + size]
                self._pieces[piece] = is_word and size == len(form) and self._pieces.get(piece, True)
                sizes = self._sizes.get(piece[:MIN_LENGTH], ())
                if size not in sizes:
                    self._sizes[piece[:MIN_LENGTH]] = tuple(sorted((*sizes, size), reverse=True))

    def __len__(self) -> int:
        return len(self._pieces)

    def spans(self, text: str) -> Iterator[tuple[int, int]]:
        """Yield the start and end of each piece in `text`, from left to right."""
        sizes, pieces = self._sizes, self._pieces
        for start in range(len(text) - MIN_LENGTH + 1 if pieces else 0):
            for size in sizes.get(text[start : start + MIN_LENGTH], ()):
                piece = text[start : start + size]
                if piece in pieces and (not pieces[piece] or _stands_alone(text, start, start + len(piece))):
                    yield start, start + len(piece)
                    break


def mask_spans(text: str, spans: Iterable[tuple[int, int]]) -> str:
    """Return `text` with one mask for each run of the sorted `spans`."""
    parts: list[str] = []
    done = 0
    for start, end in spans:
        if start > done or not parts:
            parts += (text[done:start], MASK)
        done = max(done, end)
    return "".join(parts) + text[done:] if parts else text


def _stands_alone(text: str, start: int, end: int) -> bool:
    """Apply the rule of `forms.alone`."""
    return not re.match(r"[\w.-]", text[max(start - 1, 0) : start]) and not re.match(r"\w|[.]\d", text[end : end + 2])
