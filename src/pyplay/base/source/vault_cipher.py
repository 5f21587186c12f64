"""Encrypt and decrypt vault payloads. This is separate from `vault` because few runs need it.

A payload has three parts: the salt, an HMAC-SHA256, and the AES-256-CTR ciphertext. Each part is hex-encoded, the parts
are joined with newlines, and the result is hex-encoded again. The AES key, the HMAC key and the initial counter are
derived from the password with 10,000 rounds of PBKDF2-HMAC-SHA256.
Source: the Ansible documentation, "Ansible Vault payload format".
"""

import hashlib
import hmac
from binascii import Error as HexError
from binascii import unhexlify
from functools import lru_cache
from typing import Any

lazy from cryptography.hazmat.primitives.ciphers import Cipher, algorithms, modes
lazy from cryptography.hazmat.primitives.hashes import SHA256
lazy from cryptography.hazmat.primitives.kdf.pbkdf2 import PBKDF2HMAC

ROUNDS = 10_000


def open_payload(body: str, password: bytes) -> bytes | None:
    """Decrypt the hex payload `body`; return None if `password` is wrong. Raises ValueError if it is malformed."""
    try:
        parts = [unhexlify(part) for part in unhexlify(body).split(b"\n")]
    except HexError as error:
        raise ValueError(f"Vault format unhexlify error: {error}") from error
    if len(parts) != 3:
        raise ValueError("its payload is truncated or damaged")
    salt, digest, ciphertext = parts
    key, mac_key, counter = _derive_keys(password, salt)
    if not hmac.compare_digest(hmac.new(mac_key, ciphertext, hashlib.sha256).digest(), digest):
        return None
    decryptor = _cipher(key, counter).decryptor()
    padded: bytes = decryptor.update(ciphertext) + decryptor.finalize()
    return padded[: -padded[-1]] if padded else b""


def encrypt(data: bytes, password: bytes, salt: bytes) -> str:
    """Encrypt `data` into a hex payload."""
    key, mac_key, counter = _derive_keys(password, salt)
    padding = 16 - len(data) % 16
    encryptor = _cipher(key, counter).encryptor()
    ciphertext: bytes = encryptor.update(data + bytes([padding]) * padding) + encryptor.finalize()
    digest = hmac.new(mac_key, ciphertext, hashlib.sha256).digest()
    return b"\n".join(part.hex().encode() for part in (salt, digest, ciphertext)).hex()


@lru_cache(1024)  # slow by design, and each host may open the same text
def _derive_keys(password: bytes, salt: bytes) -> tuple[bytes, bytes, bytes]:
    derived = PBKDF2HMAC(SHA256(), 80, salt, ROUNDS).derive(password)  # hashlib with OpenSSL 3.0 takes twice as long
    return derived[:32], derived[32:64], derived[64:]


def _cipher(key: bytes, counter: bytes) -> Any:
    return Cipher(algorithms.AES(key), modes.CTR(counter))
