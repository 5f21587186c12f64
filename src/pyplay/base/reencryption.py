"""Move encrypted data from one key to another.

No list of encrypted fields is needed. The cipher is authenticated, so whatever the old key decrypts is its data.
"""

from __future__ import annotations

import re
from base64 import b64decode, b64encode
from typing import NamedTuple

from pyplay.base.user_key import DecryptionError, Key

_BASE64 = re.compile(r"[A-Za-z0-9+/]{38,}={0,2}")  # a shorter text has no room for the nonce and the tag


class Reencryption(NamedTuple):
    """Encrypts with the key `new` what was encrypted with the key `old` and `label`, and leaves all other data."""

    old: Key
    new: Key
    label: str = ""

    def of_bytes(self, encrypted: bytes) -> bytes:
        """Convert one result of `Key.encrypt`."""
        try:
            return self.new.encrypt(self.old.decrypt(encrypted, self.label), self.label)
        except DecryptionError:
            return encrypted

    def of_text(self, text: str) -> str:
        """Convert each result of `Key.encrypt` that `text` holds in Base64."""
        return _BASE64.sub(self._of_match, text)

    def _of_match(self, match: re.Match[str]) -> str:
        if len(match[0]) % 4 != 0:
            return match[0]
        encrypted = b64decode(match[0])
        converted = self.of_bytes(encrypted)
        return match[0] if converted == encrypted else b64encode(converted).decode()
