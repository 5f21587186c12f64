"""Decrypt all that a ledger holds, without knowing which fields are encrypted."""

from __future__ import annotations

import base64
import io
import re
import zlib
from contextlib import suppress
from pathlib import Path
from typing import TYPE_CHECKING

from pyplay.ledger.store import dump

if TYPE_CHECKING:
    from collections.abc import Iterator

    from pyplay.ledger.store.sql import Ledger

_BASE64 = re.compile(rb"[A-Za-z0-9+/]{16,}={0,2}")


def everything_in(ledger: Ledger) -> bytes:
    """Return the workspace's dump, and all that can be decoded, decrypted or decompressed from it, at any depth."""
    return b"\n".join(_layers(ledger, _dump_of(ledger), set()))


def ciphertexts_in(ledger: Ledger) -> set[bytes]:
    """Return all ciphertexts in the workspace that the key of `ledger` opens."""
    ciphertexts: set[bytes] = set()
    for _ in _layers(ledger, _dump_of(ledger), ciphertexts):
        pass
    return ciphertexts


def in_files(path: Path | str, ciphertexts: set[bytes]) -> set[bytes]:
    """Return those of `ciphertexts` whose start is in the SQLite file `path`, or in any file beside it."""
    stored = b"".join(file.read_bytes() for file in Path(path).parent.iterdir() if file.is_file())
    return {each for each in ciphertexts if each[:12] in stored or base64.b64encode(each[:12]) in stored}


def _dump_of(ledger: Ledger) -> bytes:
    text = io.StringIO()
    dump.pull(ledger, text)
    return text.getvalue().encode()


def _layers(ledger: Ledger, data: bytes, ciphertexts: set[bytes]) -> Iterator[bytes]:
    yield data
    inner = [base64.b64decode(text) for text in set(_BASE64.findall(data)) if len(text) % 4 == 0]
    with suppress(zlib.error):
        inner.append(zlib.decompress(data))
    for encrypted in {data, data.partition(b"\n")[2]}:  # a blob may start with an unencrypted line
        if (decrypted := ledger.codec.key.decrypt(encrypted)) is not None:
            ciphertexts.add(encrypted)
            inner.append(decrypted)
    for each in inner:
        yield from _layers(ledger, each, ciphertexts)
