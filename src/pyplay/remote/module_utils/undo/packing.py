"""Pack file contents into compact ASCII, which is opaque to the controller."""

import binascii
import zlib

MOST_BYTES = 1 << 20
"""Larger contents are not kept."""


def pack(data: bytes) -> str:
    """Return `data` as text."""
    return binascii.b2a_base64(zlib.compress(data, 1)).decode("ascii").rstrip()


def unpack(text: str) -> bytes:
    """Reverse `pack`."""
    return zlib.decompress(binascii.a2b_base64(text))


def decode(data: object) -> str:
    """Return a content as text, empty for None. `encode` restores the same bytes."""
    return (data or b"").decode("utf-8", "surrogateescape")


def encode(text: str) -> bytes:
    """Reverse `decode`."""
    return text.encode("utf-8", "surrogateescape")
