"""Digests of text and files."""

import hashlib
import os
from typing import Any


def secure_hash_s(data: Any, hash_func: Any = hashlib.sha1) -> str:
    """Return the digest of a text."""
    return hash_func(data.encode("utf-8", "surrogateescape") if isinstance(data, str) else data).hexdigest()


def secure_hash(filename: Any, hash_func: Any = hashlib.sha1) -> str | None:
    """Return the digest of a file, or None if there is none."""
    if not os.path.isfile(filename):  # noqa: PTH113
        return None
    with open(filename, "rb") as stream:  # noqa: PTH123
        return hash_func(stream.read()).hexdigest()


def md5s(data: Any) -> str:
    """Return the MD5 digest of a text."""
    return secure_hash_s(data, hashlib.md5)


def md5(filename: Any) -> str | None:
    """Return the MD5 digest of a file."""
    return secure_hash(filename, hashlib.md5)


checksum, checksum_s = secure_hash, secure_hash_s
