"""Find, read, decrypt and checksum controller files for actions."""

from __future__ import annotations

import hashlib
from typing import Any

from pyplay.base.dataclass import dataclass, replace
from pyplay.base.diagnostics.model import Severity
from pyplay.base.source import inputs
from pyplay.base.source.decoding import to_utf8
from pyplay.base.source.pasted import HEAD_SIZE, late_vault_header
from pyplay.language.templating.lookups.search import candidates, find_file
from pyplay.tasks.actions.base import ActionCall, ActionFailed, ActionRefused

VAULT_HEADER = b"$ANSIBLE_VAULT;"
_CHUNK_SIZE = 1 << 20


@dataclass(frozen=True, slots=True)
class Content:
    """The desired content of a file, with its SHA-1 and size.

    `source` is either the bytes themselves, or the path of a local file. That file is sent only if the host asks for
    it.
    """

    source: bytes | str
    checksum: str
    size: int

    @classmethod
    def of(cls, data: bytes) -> Content:
        """Return a Content for `data`."""
        return cls(data, hashlib.sha1(data, usedforsecurity=False).hexdigest(), len(data))


def search(call: ActionCall, subdir: str, name: str) -> str:
    """Return the path of the local file or directory `name`. Raises ActionRefused if it is not found.

    As in Ansible, each directory of the task's search path is tried, with and without `subdir` (such as `files`).
    """
    basedir = call.templar.basedir
    inputs.read_ahead("source", tuple(call.search_path), basedir, subdir, name)
    path = find_file(call.search_path, basedir, subdir, name)
    if path is None:
        places = "\n\t".join(candidates(call.search_path, basedir, subdir, name))
        raise ActionRefused(f"Could not find or access '{name}'\nSearched in:\n\t{places} on the controller.")
    return path


def read_content(call: ActionCall, path: str, *, decrypt: bool) -> Content:
    """Return the `Content` of a local file. A vault file is decrypted in memory. Raises ActionFailed.

    This reads the whole file to compute its checksum, so it can be slow.
    """
    try:
        with inputs.open_bytes(path) as stream:
            start = stream.read(HEAD_SIZE)
            if decrypt and to_utf8(start).startswith(VAULT_HEADER):
                return Content.of(read_bytes(call, path))
            if decrypt:
                _warn_of_late_header(call, start, path)
            digest, size = hashlib.sha1(start, usedforsecurity=False), len(start)
            while data := stream.read(_CHUNK_SIZE):
                digest.update(data)
                size += len(data)
    except OSError as error:
        raise ActionFailed(f"cannot read {path}: {error.strerror or error}") from error
    return Content(path, digest.hexdigest(), size)


def read_bytes(call: ActionCall, path: str, *, decrypt: bool = True) -> bytes:
    """Return a local file's bytes, decrypted if it is a vault file and `decrypt` is true. Raises ActionFailed."""
    reader = call.templar.environment.read_bytes
    try:
        data = reader(path) if decrypt and reader is not None else inputs.read_bytes(path)
    except OSError as error:
        raise ActionFailed(f"cannot read {path}: {error.strerror or error}") from error
    if decrypt:
        _warn_of_late_header(call, data, path)
    return data


def _warn_of_late_header(call: ActionCall, data: bytes, path: str) -> None:
    if fault := late_vault_header(data, path):
        call.templar.notices.append(replace(fault, severity=Severity.WARNING))


def preserved_mode(path: str) -> str:
    """Return the mode of a local file as octal text, for `mode: preserve`."""
    return f"0{inputs.stat(path).st_mode & 0o7777:03o}"


def with_mode(args: dict[str, Any], path: str) -> dict[str, Any]:
    """Return `args` with `mode: preserve` replaced by the mode of the local file `path`.

    For inline content, `path` is "" and the mode is 0600. That is the mode of the temporary file that Ansible would
    use.
    """
    if args.get("mode") != "preserve":
        return args
    return {**args, "mode": preserved_mode(path) if path else "0600"}
