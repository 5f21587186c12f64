"""Recognize the secrets of earlier applies, without storing them.

A command may write a secret anywhere, and the vault may have dropped it by the time that a diff shows the file. So the
ledger has a fingerprint of each secret that a run has known, in the form `HINT LENGTH DIGEST`. DIGEST is a keyed digest
of the whole secret. HINT is a very short one of its first characters. To search a text, the hint is computed at each
position, and whole digests are compared only where it matches.

After a rekey, the list is encrypted, because the holders of the old key could test guesses against it.
"""

from __future__ import annotations

from functools import cache, partial
from typing import TYPE_CHECKING

from pyplay.base.dataclass import replace
from pyplay.base.source.shapes import is_list
from pyplay.ledger.documents import SECRETS

if TYPE_CHECKING:
    from collections.abc import Iterable, Iterator

    from pyplay.ledger.codec import RowCodec
    from pyplay.ledger.model import Document
    from pyplay.ledger.store.sql import Ledger

_HINT_CHARACTERS = 4
_MIN_LENGTH = 6
_MAX_LENGTH = 500
_MAX_FINGERPRINTS = 10_000


def _digest(codec: RowCodec, text: str) -> str:
    return codec.short_digest(text.encode("utf-8", "surrogatepass"))


def _hint(codec: RowCodec, text: str) -> str:
    return _digest(codec, text[:_HINT_CHARACTERS])[:4]


def _fingerprint(codec: RowCodec, text: str) -> str:
    return f"{_hint(codec, text)} {len(text)} {_digest(codec, text)}"


def fingerprints_in(codec: RowCodec, document: Document) -> list[str]:
    """Return the fingerprints in the `SECRETS` document. It has none if it was encrypted with another key."""
    body = codec.decrypt(document.body) if isinstance(document.body, str) else document.body
    return list(body) if is_list(body) else []


def adding_secrets(ledger: Ledger, secrets: Iterable[str]) -> list[Document]:
    """Return the document with the fingerprints of `secrets` added, unless it has them all."""
    texts = [text for text in secrets if _MIN_LENGTH <= len(text) <= _MAX_LENGTH][-_MAX_FINGERPRINTS:]
    if not texts:
        return []
    document = ledger.document(SECRETS, SECRETS)
    known = fingerprints_in(ledger.codec, document)
    known_set = set(known)
    fingerprints = dict.fromkeys(_fingerprint(ledger.codec, text) for text in texts)
    new = [fingerprint for fingerprint in fingerprints if fingerprint not in known_set]
    if not new:
        return []
    body = [*known, *new][-_MAX_FINGERPRINTS:]
    return [replace(document, body=ledger.codec.encrypt(body) if ledger.codec.key.has_inherited else body)]


class OldSecrets:
    """The secrets of which `ledger` has fingerprints."""

    def __init__(self, ledger: Ledger) -> None:
        self._codec = ledger.codec
        self._digests: dict[str, dict[int, set[str]]] = {}  # by hint, then by length
        for hint, length, digest in map(str.split, fingerprints_in(ledger.codec, ledger.document(SECRETS, SECRETS))):
            self._digests.setdefault(hint, {}).setdefault(int(length), set()).add(digest)

    def occur_in(self, text: str) -> bool:
        """Whether `text` holds one of them."""
        return any(self.found_in(text))

    def found_in(self, text: str) -> Iterator[str]:
        """Yield those that `text` holds."""
        if not self._digests:
            return
        hint_of = cache(partial(_hint, self._codec))
        for start in range(len(text) - _MIN_LENGTH + 1):
            hint = hint_of(text[start : start + _HINT_CHARACTERS])
            for length, digests in self._digests.get(hint, {}).items():
                candidate = text[start : start + length]
                if _digest(self._codec, candidate) in digests:
                    yield candidate
