"""One document, with a fingerprint of each secret that a run has known. See `ledger.old_secrets`.

After a rekey, it is encrypted, because the holders of the old key could test guesses against it.
"""

from typing import Any, override

from pyplay.base.source.shapes import is_list
from pyplay.ledger.kinds.base import DocumentKind
lazy from pyplay.ledger.store.sql import Ledger

SECRETS_NAME = "secrets"


class _SecretsKind(DocumentKind[list[str]]):
    @override
    def decode(self, body: Any, name: str, ledger: Ledger) -> list[str]:
        fingerprints = ledger.codec.decrypt(body) if isinstance(body, str) else body
        return list(fingerprints) if is_list(fingerprints) else []  # it may have been encrypted with another key

    @override
    def encode(self, value: list[str], ledger: Ledger) -> object:
        return ledger.codec.encrypt(value) if ledger.codec.key.has_inherited else value


SECRETS = _SecretsKind("secrets")
