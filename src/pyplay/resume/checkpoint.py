"""Open the file of a stopped run.

It is the run's `progress_log`, whose first line is the *head*: the options, directory and settings. Vault passwords are
not in it, although encrypted values refer to them.

Up to format 3, a run that stopped in good order wrote the line `pyplay checkpoint FORMAT` instead, followed by the head
and a whole checkpoint, compressed and encrypted.
"""

from __future__ import annotations

import binascii
import os
import re
import zlib
from collections.abc import Callable, Mapping, Sequence
from functools import partial
from pathlib import Path
from typing import Any

from pyplay.base.dataclass import dataclass, replace
from pyplay.base.diagnostics.errors import AuthorError
from pyplay.base.source.vault import VaultSecrets
from pyplay.base.user_key import DecryptionError, Key, find_key
from pyplay.history.journal import progress_rows
from pyplay.resume import codec, old_checkpoints
from pyplay.resume.configuration import Configuration
from pyplay.resume.model import FORMAT, KEY_PURPOSE, RUN_AGAIN, Checkpoint
from pyplay.resume.recovery import recover

_HEADER = re.compile(rb"pyplay checkpoint (\d{1,9})\n")
_LAST_PICKLED_FORMAT = 2


@dataclass(frozen=True, slots=True)
class CheckpointFile:
    """A decrypted file. `options` and `directory` are those of the stopped command.

    Format 1 has no `configuration`.
    """

    path: Path
    _read: Callable[[VaultSecrets], Checkpoint]
    options: Mapping[str, Any]
    directory: str
    configuration: Configuration | None

    @property
    def run_id(self) -> str:
        """The id of the stopped run."""
        return self.path.name.partition(".")[0]

    def checkpoint(self, vault: VaultSecrets) -> Checkpoint:
        """Return the content, whose encrypted values will be decrypted with `vault`. Raises AuthorError."""
        try:
            checkpoint = self._read(vault)
        except (AttributeError, LookupError, TypeError, ValueError) as error:
            raise _unusable(self.run_id, f"this version of pyplay cannot read the file ({error})") from error
        stops = {host: replace(stop, run=stop.run or self.run_id) for host, stop in checkpoint.stops.items()}
        return replace(checkpoint, stops=stops)

    def claim(self) -> None:
        """Delete the file, so that nobody can run its remaining tasks a second time. Raises AuthorError."""
        discard(self.path)


def discard(path: Path) -> None:
    """Delete the checkpoint at `path`. Raises AuthorError."""
    run_id = path.name.partition(".")[0]
    try:
        path.unlink()
    except FileNotFoundError:
        raise AuthorError.of(
            "checkpoint", f"run {run_id} has already been resumed or rerun by another process"
        ) from None
    except OSError as error:
        raise _unusable(run_id, f"the file cannot be deleted ({error})") from error


def open_file(path: Path) -> CheckpointFile:
    """Decrypt the checkpoint at `path`. Raises AuthorError."""
    run_id = path.name.partition(".")[0]
    try:
        data = path.read_bytes()
        header = _HEADER.match(data)
        if header is None:
            return _open_log(path, run_id, data)
        stored_format = int(header[1])
        snapshot = _decrypt_snapshot(run_id, stored_format, data[header.end() :])
        if stored_format <= _LAST_PICKLED_FORMAT:
            return _open_pickled_snapshot(path, snapshot)
        return _open_json_snapshot(path, snapshot)
    except OSError as error:
        raise _unusable(run_id, str(error)) from error
    except DecryptionError:
        raise _unusable(run_id, "the file is damaged, or was encrypted with another key") from None
    except (LookupError, TypeError, ValueError) as error:
        raise _unusable(run_id, "the file is damaged") from error


def _decrypt_snapshot(run_id: str, stored_format: int, encrypted: bytes) -> bytes:
    return zlib.decompress(_key_for(run_id, stored_format).decrypt(encrypted, run_id))


def _open_pickled_snapshot(path: Path, snapshot: bytes) -> CheckpointFile:
    """Open a whole checkpoint of format 1 or 2."""
    head, content = old_checkpoints.read_head(snapshot)
    return CheckpointFile(path, partial(old_checkpoints.read_content, content), **head)


def _open_json_snapshot(path: Path, snapshot: bytes) -> CheckpointFile:
    """Open a whole checkpoint of format 3."""
    head, _, content = snapshot.partition(b"\n")
    return CheckpointFile(path, partial(codec.loads, content), **codec.loads(head, VaultSecrets()))


def _open_log(path: Path, run_id: str, log: bytes) -> CheckpointFile:
    """Open a progress log, which is the current format. Each of its rows is encrypted separately."""
    rows = progress_rows(log)
    key = _key_for(run_id, rows[0][0])
    decrypted = (key.decrypt(binascii.a2b_base64(row[1]), f"{run_id} {number}") for number, row in enumerate(rows))
    head, *lines = (line if line.startswith((b"[", b"{")) else zlib.decompress(line) for line in decrypted)
    if not lines:  # the first of them says which checkpoint the run had resumed
        raise _unusable(run_id, "the run was killed before its first task")
    return CheckpointFile(path, partial(_recovered, lines), **codec.loads(head, VaultSecrets()))


def _recovered(lines: Sequence[bytes], vault: VaultSecrets) -> Checkpoint:
    return recover(event for line in lines for event in codec.loads(line, vault))


def _key_for(run_id: str, stored_format: int) -> Key:
    if stored_format > FORMAT:
        raise _unusable(run_id, f"the file was written by a newer version of pyplay, in format {stored_format}")
    if (key := find_key(os.environ)) is None:
        raise _unusable(run_id, "the encryption key is missing")
    return key.derive(KEY_PURPOSE)


def _unusable(run_id: str, reason: str) -> AuthorError:
    return AuthorError.of("checkpoint", f"cannot use the checkpoint of run {run_id}: {reason}", help=RUN_AGAIN)
