"""Encrypt what a controller and one session send each other, so that the broker holds nothing readable.

They agree on new keys with X25519 and HKDF, and use ChaCha20-Poly1305. Neither proves who it is: TLS with the broker
does that. So this stops whoever only listens. Source: the documentation of `cryptography`, "X25519 key exchange".
"""

from cryptography.hazmat.primitives.asymmetric.x25519 import X25519PrivateKey, X25519PublicKey
from cryptography.hazmat.primitives.ciphers.aead import ChaCha20Poly1305
from cryptography.hazmat.primitives.hashes import SHA256
from cryptography.hazmat.primitives.kdf.hkdf import HKDF


class Cipher:
    """One side's keys. Call `agree` first. Each direction has its own key, and uses each `number` once."""

    def __init__(self) -> None:
        self._private = X25519PrivateKey.generate()
        self.public = self._private.public_key().public_bytes_raw()

    def agree(self, theirs: bytes) -> None:
        """Derive the keys from the other side's `public` key."""
        secret = self._private.exchange(X25519PublicKey.from_public_bytes(theirs))
        self._sending, self._receiving = (
            ChaCha20Poly1305(HKDF(SHA256(), 32, None, b"pyplay session " + sender + receiver).derive(secret))
            for sender, receiver in ((self.public, theirs), (theirs, self.public))
        )

    def encrypt(self, number: int, data: bytes) -> bytes:
        """Return `data` encrypted as the message `number`."""
        return self._sending.encrypt(number.to_bytes(12), data, None)

    def decrypt(self, number: int, data: bytes) -> bytes:
        """Return the content of the message `number`. Raises InvalidTag."""
        return self._receiving.decrypt(number.to_bytes(12), data, None)
