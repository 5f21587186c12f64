"""Contents as short ASCII texts, which the controller keeps without looking into them."""

import binascii
import zlib

MOST_BYTES = 1 << 20
"""Larger contents are not kept."""


def pack(data: bytes) -> str:
    """Return `data` as text."""
    return binascii.b2a_base64(zlib.compress(data, 1)).decode("ascii").rstrip()


def unpack(text: str) -> bytes:
    """Return what `pack` was given."""
    return zlib.decompress(binascii.a2b_base64(text))


def decode(data: object) -> str:
    """Return a content as text, empty for None. `encode` gives the same bytes back."""
    return (data or b"").decode("utf-8", "surrogateescape")


def encode(text: str) -> bytes:
    """Return what `decode` was given."""
    return text.encode("utf-8", "surrogateescape")
