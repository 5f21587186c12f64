"""Verify a collection's signatures with the system's gpg and the user's keyring.

The signatures are detached signatures of `MANIFEST.json`.
Source: the Ansible documentation, "Verifying signed collections"; gpg's doc/DETAILS (the status lines).
"""

from __future__ import annotations

import shutil
import subprocess
import tempfile
from collections.abc import Sequence
from pathlib import Path

from pyplay.base.dataclass import dataclass
from pyplay.galaxy.errors import ContentError
from pyplay.galaxy.metadata import MANIFEST
lazy from pyplay.galaxy.network.web import Web

_FAILURE_STATUSES = frozenset(
    {"EXPSIG", "EXPKEYSIG", "REVKEYSIG", "BADSIG", "ERRSIG", "NO_PUBKEY", "MISSING_PASSPHRASE", "BAD_PASSPHRASE",
     "NODATA", "UNEXPECTED", "ERROR", "FAILURE", "BADARMOR", "KEYEXPIRED", "KEYREVOKED", "NO_SECKEY"}
)  # fmt: skip


@dataclass(frozen=True, slots=True)
class SignatureOptions:
    """The settings for verifying signatures.

    Attributes:
        keyring: The file with the trusted keys. Without it, nothing can be verified.
        required: How many signatures must be valid: a number or `all`. A leading `+` also rejects a collection that
            has no signatures.
        ignored: The gpg status codes that do not count as failures. Such a signature is still not valid.
    """

    keyring: Path | None = None
    required: str = "1"
    ignored: frozenset[str] = frozenset()
    disabled: bool = False


def verify_signatures(
    name: str, directory: Path, locations: Sequence[str], served: Sequence[str], *, keys: SignatureOptions, web: Web
) -> None:
    """Verify the signatures of the unpacked collection in `directory`. Raises ContentError if too few are valid.

    `locations` are the URLs or paths of signatures from the requirements. `served` are the signatures from the server.
    """
    if keys.disabled:
        return
    if keys.keyring is None:
        if locations:
            message = f"the signatures of {name} cannot be checked without a keyring"
            raise ContentError.of("no-keyring", message, help="specify one with --keyring or [galaxy] gpg_keyring")
        return
    count = keys.required.removeprefix("+")
    if count != "all" and not count.isdecimal():
        message = f"'{keys.required}' is not a valid number of signatures"
        raise ContentError.of(
            "signatures", message, help="write a number or `all`; add a leading + to require at least one signature"
        )
    if not locations and not served and not keys.required.startswith("+"):
        return
    with tempfile.TemporaryDirectory() as scratch:
        files = [_fetch_signature(place, Path(scratch, str(number)), web) for number, place in enumerate(locations)]
        files += [_write_signature(text, Path(scratch, f"served{number}")) for number, text in enumerate(served)]
        outcomes = [_run_gpg(file, directory / MANIFEST, keys) for file in files]
    valid_count = sum(not statuses for statuses in outcomes)
    ignored_count = sum(bool(statuses) and statuses <= keys.ignored for statuses in outcomes)
    required_count = len(files) - ignored_count if count == "all" else int(count)
    required_count = max(required_count, int(keys.required.startswith("+")))
    if valid_count < required_count:
        reason = (
            "; ".join(sorted({", ".join(sorted(statuses)) for statuses in outcomes if statuses})) or "there are no more"
        )
        message = f"{name} has {valid_count} valid signatures, but needs {required_count}: {reason}"
        raise ContentError.of("signatures", message, help="check that the keyring contains its author's key")


def _fetch_signature(location: str, target: Path, web: Web) -> Path:
    if location.startswith(("http://", "https://")):
        web.download(location, target)
        return target
    try:
        shutil.copyfile(Path(location.removeprefix("file://")).expanduser(), target)
    except OSError as error:
        raise ContentError.of("signatures", f"the signature {location} cannot be read: {error.strerror}") from error
    return target


def _write_signature(signature: str, target: Path) -> Path:
    target.write_text(signature, encoding="utf-8")
    return target


def _run_gpg(signature: Path, manifest: Path, keys: SignatureOptions) -> set[str]:
    """Verify one signature, and return gpg's status codes for what is wrong with it. A valid one has none."""
    argv = ["gpg", "--batch", "--no-tty", "--status-fd=1", "--no-auto-key-retrieve", "--no-default-keyring"]
    argv += [f"--keyring={keys.keyring}", "--verify", "--", str(signature), str(manifest)]
    try:
        completed = subprocess.run(argv, capture_output=True, check=False, stdin=subprocess.DEVNULL)
    except FileNotFoundError as error:
        message = "checking signatures needs gpg, which is not installed"
        raise ContentError.of("no-gpg", message, help="install gnupg, or set disable_gpg_verify") from error
    statuses = {line.split(" ")[1] for line in completed.stdout.decode(errors="replace").splitlines() if " " in line}
    is_good = "GOODSIG" in statuses and not completed.returncode
    return statuses & _FAILURE_STATUSES or (set() if is_good else {"gpg rejected it"})
