"""Recognize the secrets of earlier applies, without storing them.

A command may write a secret anywhere, and the vault may have dropped it by the time that a diff shows the file. So the
ledger has a *mark* of each secret that a run has known: its length and a keyed digest. A mark starts with a
few bits of the digest of the secret's first characters, which say where in a text it is worth trying.
"""

from __future__ import annotations

from functools import cache, partial
from typing import TYPE_CHECKING

from pyplay.base.dataclass import replace
from pyplay.ledger.documents import SECRETS

if TYPE_CHECKING:
    from collections.abc import Iterable, Iterator

    from pyplay.ledger.codec import RowCodec
    from pyplay.ledger.model import Document
    from pyplay.ledger.store.sql import Ledger

_START, _MIN_LENGTH, _MAX_LENGTH, _MAX_MARKS = 4, 6, 500, 10_000


def _digest(codec: RowCodec, text: str) -> str:
    return codec.short_digest(text.encode("utf-8", "surrogatepass"))


def _hint(codec: RowCodec, text: str) -> str:
    return _digest(codec, text[:_START])[:4]


def adding_secrets(ledger: Ledger, secrets: Iterable[str]) -> list[Document]:
    """Return the document with marks for `secrets` added, unless it has them all."""
    texts = [text for text in secrets if _MIN_LENGTH <= len(text) <= _MAX_LENGTH][-_MAX_MARKS:]
    if not texts:
        return []
    document = ledger.document(SECRETS, SECRETS)
    known: list[str] = document.body or []
    marks = [*dict.fromkeys(f"{_hint(ledger.codec, text)} {len(text)} {_digest(ledger.codec, text)}" for text in texts)]
    new = set(marks).difference(known)
    return [replace(document, body=[*known, *filter(new.__contains__, marks)][-_MAX_MARKS:])] if new else []


class OldSecrets:
    """The secrets of which `ledger` has marks."""

    def __init__(self, ledger: Ledger) -> None:
        self._codec = ledger.codec
        self._digests: dict[str, dict[int, set[str]]] = {}
        for hint, length, digest in map(str.split, ledger.document(SECRETS, SECRETS).body or ()):
            self._digests.setdefault(hint, {}).setdefault(int(length), set()).add(digest)

    def occur_in(self, text: str) -> bool:
        """Whether `text` holds one of them."""
        return any(self.found_in(text))

    def found_in(self, text: str) -> Iterator[str]:
        """Yield those that `text` holds."""
        hint_of = cache(partial(_hint, self._codec))
        for start in range(len(text) - _MIN_LENGTH + 1) if self._digests else ():
            for length, digests in self._digests.get(hint_of(text[start : start + _START]), {}).items():
                if _digest(self._codec, text[start : start + length]) in digests:
                    yield text[start : start + length]
