"""Recognize the secrets of earlier applies, without storing them.

A command may write a secret anywhere, and the vault may have dropped it by the time that a diff shows the file. So the
ledger has a fingerprint of each secret that a run has known, in the form `HINT LENGTH DIGEST`. DIGEST is a keyed digest
of the whole secret. HINT is a very short one of its first characters. To search a text, the hint is computed at each
position, and whole digests are compared only where it matches.
"""

from collections.abc import Iterable, Iterator
from functools import cache, partial

from pyplay.ledger.codec import RowCodec
from pyplay.ledger.kinds.secrets import SECRETS, SECRETS_NAME
from pyplay.ledger.model import Document
lazy from pyplay.ledger.store.sql import Ledger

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


def adding_secrets(ledger: Ledger, secrets: Iterable[str]) -> list[Document]:
    """Return the document with the fingerprints of `secrets` added, unless it has them all."""
    texts = [text for text in secrets if _MIN_LENGTH <= len(text) <= _MAX_LENGTH][-_MAX_FINGERPRINTS:]
    if not texts:
        return []
    stored = SECRETS.stored(ledger, SECRETS_NAME)
    known = set(stored.value)
    fingerprints = dict.fromkeys(_fingerprint(ledger.codec, text) for text in texts)
    new = [fingerprint for fingerprint in fingerprints if fingerprint not in known]
    if not new:
        return []
    return [stored.with_value([*stored.value, *new][-_MAX_FINGERPRINTS:])]


class OldSecrets:
    """The secrets of which `ledger` has fingerprints."""

    def __init__(self, ledger: Ledger) -> None:
        self._codec = ledger.codec
        self._digests: dict[str, dict[int, set[str]]] = {}  # by hint, then by length
        for hint, length, digest in map(str.split, SECRETS.read(ledger, SECRETS_NAME)):
            self._digests.setdefault(hint, {}).setdefault(int(length), set()).add(digest)

    @property
    def is_empty(self) -> bool:
        """Whether there are none."""
        return not self._digests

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
