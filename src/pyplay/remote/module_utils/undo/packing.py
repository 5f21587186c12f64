"""Compress file content into ASCII text, so that it can be sent as JSON."""

import binascii
import zlib

from pyplay.remote.module_utils import json_text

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


def pack_xattrs(values: dict) -> dict:
    """Return the undo data for the extended attributes `values`, such as an ACL."""
    packed = {name: pack(value) for name, value in values.items()}
    return {"xattrs": pack(encode(json_text.write(packed, str)))} if packed else {}
