"""Tell whether a user's SSH certificate is out of date, which a server that refuses it does not say.

Source: PROTOCOL.certkeys of OpenSSH.
"""

import base64
import time
from collections.abc import Iterable, Iterator
from contextlib import suppress
from pathlib import Path

_SUFFIX = b"-cert-v01@openssh.com"
_KEY_FIELDS = {b"ssh-rsa": 2, b"ssh-dss": 4, b"ecdsa-": 2, b"ssh-ed25519": 1, b"sk-ecdsa-": 3, b"sk-ssh-ed25519": 2}
"""How many fields the public key takes in a certificate, by the start of the certificate's type."""


def read_blobs(paths: Iterable[str]) -> Iterator[bytes]:
    """Yield the key or certificate in each of these public files. A file that cannot be read is skipped."""
    for path in paths:
        with suppress(OSError, ValueError, IndexError):
            yield base64.b64decode(Path(path).expanduser().read_bytes().split()[1])


def validity_notes(blobs: Iterable[bytes]) -> str:
    """Return a remark, starting with a semicolon, on each certificate in `blobs` that is not valid now."""
    return "".join(f"; {problem}" for problem in dict.fromkeys(map(_problem, blobs)) if problem)


def _problem(blob: bytes) -> str:
    kind, rest = _take(blob)
    fields = next((count for start, count in _KEY_FIELDS.items() if kind.startswith(start)), None)
    if fields is None or not kind.endswith(_SUFFIX):
        return ""
    for _ in range(1 + fields):  # the nonce and the key
        rest = _take(rest)[1]
    name, rest = _take(rest[12:])  # after the serial number and the type
    times = _take(rest)[1][:16]  # after the principals
    if len(times) < 16:
        return ""
    start, end = int.from_bytes(times[:8]), int.from_bytes(times[8:])
    subject = f"the certificate {name.decode('utf-8', 'replace')!r}"
    if end <= time.time():
        return f"{subject} expired on {time.strftime('%Y-%m-%d at %H:%M UTC', time.gmtime(end))}"
    return f"{subject} is not valid yet" if start > time.time() else ""


def _take(data: bytes) -> tuple[bytes, bytes]:
    """Return the string at the start of `data`, and what follows it."""
    end = 4 + int.from_bytes(data[:4])
    return data[4:end], data[end:]
