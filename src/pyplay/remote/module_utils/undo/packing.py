"""Compress file content into ASCII text, so that it can be sent as JSON. The controller never unpacks it."""

import binascii
import zlib

MAX_BYTES = 1 << 20
"""Content that is larger than this is not saved for undoing."""


def pack(data: bytes) -> str:
    """Compress `data` and encode it as base64."""
    return binascii.b2a_base64(zlib.compress(data, 1)).decode("ascii").rstrip()


def unpack(text: str) -> bytes:
    """Reverse `pack`."""
    return zlib.decompress(binascii.a2b_base64(text))


def decode(data: object) -> str:
    """Decode file content, treating None as empty. `encode` restores exactly the same bytes."""
    return (data or b"").decode("utf-8", "surrogateescape")


def encode(text: str) -> bytes:
    """Reverse `decode`."""
    return text.encode("utf-8", "surrogateescape")
