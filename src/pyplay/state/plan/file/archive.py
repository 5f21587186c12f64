"""The container of a plan file: a zip of encrypted files, with a signed list of them.

A plan holds secrets, decides what runs on hosts, and often travels between CI jobs. So nobody without the key may read
or alter it. `manifest.json` lists the digest of each file, and the signature covers that list. It is not encrypted, so
that a wrong key or a newer format gets an error of its own.

Within this module, DecryptionError stands for any tampering.
"""

import hashlib
import hmac
import json
import os
import tempfile
import zipfile
import zlib
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import Any

from pyplay.base.diagnostics.errors import AuthorError
from pyplay.base.source.paths import is_file
from pyplay.base.source.shapes import is_map
from pyplay.base.user_key import KEY_FILE_VARIABLE, KEY_VARIABLE, DecryptionError, Key

FORMAT = "pyplay-plan"
FORMAT_VERSION = 11
MANIFEST = "manifest.json"
SIGNATURE = "signature"
UPGRADE = "upgrade pyplay, or make a new plan"

_KEY_PURPOSE = "plan file"
_ZIP_MAGIC = b"PK\x03\x04"
_MAX_MANIFEST = 1 << 16  # bytes
_MAX_FILE = 1 << 30
_ZIP_ERRORS = (zipfile.BadZipFile, ValueError, KeyError, EOFError, RuntimeError, OSError, OverflowError, zlib.error)


def is_plan_file(path: str) -> bool:
    """Whether the file at `path` starts like a zip file, and so is a plan and not a playbook.

    A pipe is not read, and gives False.
    """
    if not is_file(path) or not os.access(path, os.R_OK):
        return False
    with Path(path).open("rb") as file:
        return file.read(len(_ZIP_MAGIC)) == _ZIP_MAGIC


def check_destination(path: str) -> None:
    """Raise AuthorError if a plan cannot be saved at `path`, or would replace something that is not a plan."""
    target = Path(path)
    if os.path.lexists(target) and not is_plan_file(path) and not _is_empty_file(path):
        raise plan_file_error(path, "exists and is not a plan file", "remove it, or choose another name")
    if not os.access(target.parent, os.W_OK | os.X_OK):
        raise plan_file_error(path, "cannot be written", "choose a directory that exists and is writable")


def _is_empty_file(path: str) -> bool:
    return is_file(path) and Path(path).stat().st_size == 0


def write_archive(path: str, key: Key, metadata: Mapping[str, str], files: Mapping[str, bytes]) -> None:
    """Write a plan file atomically, readable only by its owner. Raises AuthorError.

    `metadata` is added to `manifest.json`, which is not encrypted.
    """
    if any(len(data) > _MAX_FILE for data in files.values()):
        raise plan_file_error(path, "would be too large", "plan fewer hosts at a time, with --limit")
    file_key = key.derive(_KEY_PURPOSE)
    encrypted = {name: file_key.encrypt(zlib.compress(data, 1), name) for name, data in files.items()}
    digests = {name: hashlib.sha256(data).hexdigest() for name, data in encrypted.items()}
    fields = {
        "format": FORMAT,
        "format_version": FORMAT_VERSION,
        **metadata,
        "key": key.fingerprint,
        "entries": digests,
    }
    manifest = json.dumps(fields, indent=2).encode() + b"\n"
    try:
        _write_zip(Path(path), {MANIFEST: manifest, SIGNATURE: file_key.digest(manifest).encode(), **encrypted})
    except OSError as error:
        raise plan_file_error(path, f"cannot be written: {error.strerror}", "choose another location") from error


def _write_zip(target: Path, files: Mapping[str, bytes]) -> None:
    descriptor, temporary = tempfile.mkstemp(dir=target.parent, prefix=".pyplay-")
    try:
        with os.fdopen(descriptor, "wb") as file, zipfile.ZipFile(file, "w") as archive:
            for name, data in files.items():
                archive.writestr(name, data)
        Path(temporary).replace(target)
    finally:
        Path(temporary).unlink(missing_ok=True)


def read_archive(path: str, key: Key | None, names: Sequence[str]) -> list[bytes]:
    """Verify the whole archive, and return the decrypted contents of the files that are listed in `names`.

    Raises AuthorError if the file is damaged or was altered, or if it has a different key or an unknown format.
    """
    if not is_plan_file(path):
        problem = "is not a plan file" if os.access(path, os.R_OK) else "does not exist or cannot be read"
        raise plan_file_error(path, problem, "save a plan with `pyplay plan -o FILE PLAYBOOK`")
    try:
        with zipfile.ZipFile(path) as archive:
            manifest = _read_file(archive, MANIFEST, _MAX_MANIFEST)
            fields = json.loads(manifest)
            file_key = _key_for(path, fields, key)
            signature = _read_file(archive, SIGNATURE, _MAX_MANIFEST)
            if not hmac.compare_digest(file_key.digest(manifest).encode(), signature):
                raise DecryptionError  # noqa: TRY301  # same message for all tampering
            encrypted = _listed_files(archive, fields["entries"])
        return [_decompress(file_key.decrypt(encrypted[name], name)) for name in names]
    except DecryptionError as error:
        raise plan_file_error(path, "was altered after it was saved") from error
    except _ZIP_ERRORS as error:
        raise plan_file_error(path, "is damaged or incomplete", "copy it again, or make a new plan") from error


def _key_for(path: str, fields: Any, key: Key | None) -> Key:
    """Check the `fields` of `manifest.json`, which are not verified yet, and return the key. Raises AuthorError."""
    if not is_map(fields) or fields.get("format") != FORMAT:
        raise plan_file_error(path, "is not a plan file")
    made_by = fields.get("pyplay_version")
    layout = fields.get("format_version")
    if layout not in range(1, FORMAT_VERSION + 1):
        # Anybody may have written these values, so they are escaped and cut short.
        problem = f"was made by pyplay {made_by!a:.40} in format {layout!a:.10}, which this release cannot read"
        raise plan_file_error(path, problem, UPGRADE)
    if key is None or fields.get("key") != key.fingerprint:
        problem = "needs a key, but none was found" if key is None else "was made with another key"
        raise plan_file_error(path, problem, f"provide that key in {KEY_VARIABLE} or {KEY_FILE_VARIABLE}")
    return key.derive(_KEY_PURPOSE)


def _listed_files(archive: zipfile.ZipFile, digests: Mapping[str, str]) -> dict[str, bytes]:
    """Return the files in the zip. Raises DecryptionError unless their names and hashes match `digests` exactly."""
    if sorted(archive.namelist()) != sorted([MANIFEST, SIGNATURE, *digests]):
        raise DecryptionError
    files = {name: _read_file(archive, name, _MAX_FILE) for name in digests}
    if any(hashlib.sha256(data).hexdigest() != digests[name] for name, data in files.items()):
        raise DecryptionError
    return files


def _read_file(archive: zipfile.ZipFile, name: str, limit: int) -> bytes:
    """Return one file. Raises ValueError if it exceeds `limit`, or uses zip compression, which pyplay never does."""
    info = archive.getinfo(name)
    if info.compress_type != zipfile.ZIP_STORED or max(info.file_size, info.compress_size) > limit:
        raise ValueError(name)
    return archive.read(info)


def _decompress(data: bytes) -> bytes:
    stream = zlib.decompressobj()
    plain = stream.decompress(data, _MAX_FILE + 1)
    if not stream.eof:
        raise EOFError
    return plain


def plan_file_error(path: str, problem: str, hint: str = "make a new plan") -> AuthorError:
    """Return the one-line error that rejects a plan file."""
    return AuthorError.of("plan-file", f"{path} {problem}; {hint}")
