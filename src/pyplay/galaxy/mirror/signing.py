"""Verify the signature of a provider's checksum file with the system's gpg, using the keys that the registry lists.

Source: gpg's doc/DETAILS (the status lines).
"""

from __future__ import annotations

import subprocess
import tempfile
from pathlib import Path
from typing import TYPE_CHECKING

from pyplay.galaxy.errors import ContentError

if TYPE_CHECKING:
    from collections.abc import Sequence

_MAX_KEYS, _MAX_KEY = 20, 1 << 20
# An expired key is accepted, because it may have expired after it made the signature. A revoked key is rejected.
_GOOD_STATUSES = frozenset({"GOODSIG", "EXPKEYSIG"})
_BAD_STATUSES = frozenset({"BADSIG", "REVKEYSIG", "EXPSIG", "ERRSIG"})


def check_signature(content: bytes, signature: bytes, keys: Sequence[str], name: str) -> None:
    """Raise ContentError unless `signature` is a detached signature of `content` by one of `keys`.

    `name` identifies the content in error messages.
    """
    if len(keys) > _MAX_KEYS or any(len(key) > _MAX_KEY for key in keys):
        raise ContentError.of("signature", f"the keys for {name} are too many or too large")
    with tempfile.TemporaryDirectory(prefix="pyplay-gpg-") as directory:
        home = Path(directory)
        (home / "content").write_bytes(content)
        (home / "signature").write_bytes(signature)
        for number, key in enumerate(keys):
            (home / f"key{number}.asc").write_text(key, encoding="utf-8", errors="replace")
            _gpg(home, "--dearmor", "--output", str(home / f"key{number}.gpg"), str(home / f"key{number}.asc"))
        rings = [f"--keyring={path}" for path in sorted(home.glob("key*.gpg"))]
        verification = _gpg(
            home, "--no-default-keyring", *rings, "--verify", str(home / "signature"), str(home / "content")
        )
    statuses = {line.split(" ")[1] for line in verification.splitlines() if line.startswith("[GNUPG:] ")}
    if statuses & _BAD_STATUSES or not statuses & _GOOD_STATUSES or "VALIDSIG" not in statuses:
        reason = ", ".join(sorted(statuses & (_BAD_STATUSES | {"NO_PUBKEY", "NODATA"}))) or "there is none"
        raise ContentError.of(
            "signature", f"the signature of {name} is not valid: {reason}",
            help="do not use it; report this to the registry's maintainer",
        )  # fmt: skip


def _gpg(home: Path, *arguments: str) -> str:
    """Run gpg with `home` as its home directory, and return its status lines."""
    command = ["gpg", "--homedir", str(home), "--batch", "--no-tty", "--no-autostart", "--status-fd=1", *arguments]
    try:
        completed = subprocess.run(command, capture_output=True, check=False, stdin=subprocess.DEVNULL)
    except FileNotFoundError as error:
        message = "checking a registry's signatures needs gpg, which is not installed"
        raise ContentError.of("no-gpg", message, help="install gnupg") from error
    return completed.stdout.decode(errors="replace")
