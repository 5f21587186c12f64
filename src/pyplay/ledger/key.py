"""The key that encrypts the ledger's secrets. It is never stored in the database."""

from __future__ import annotations

from functools import cached_property
from typing import TYPE_CHECKING

from pyplay.base.user_key import DecryptionError, Key

if TYPE_CHECKING:
    from collections.abc import Callable


class LedgerKey:
    """Encrypts and signs the ledger's data. The user's key is loaded on first use."""

    def __init__(self, load: Callable[[], Key]) -> None:
        self._load = load

    @cached_property
    def _key(self) -> Key:
        return self._load().derive("ledger")

    def digest(self, data: bytes) -> str:
        """Return the HMAC of `data`."""
        return self._key.digest(data)

    def encrypt(self, data: bytes) -> bytes:
        """Return `data` encrypted and authenticated."""
        return self._key.encrypt(data)

    def decrypt(self, encrypted: bytes) -> bytes | None:
        """Return the decrypted data, or None if it was encrypted with another key."""
        try:
            return self._key.decrypt(encrypted)
        except DecryptionError:
            return None
