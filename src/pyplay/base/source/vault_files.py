"""Encrypt, decrypt, rekey and edit files for the `vault` command. `-` is standard input or output."""

import contextlib
import os
import shlex
import shutil
import stat
import subprocess
import sys
import tempfile
from collections.abc import Generator
from pathlib import Path

from pyplay.base.diagnostics.errors import AuthorError, OptionsError
from pyplay.base.diagnostics.model import Origin
from pyplay.base.source.pasted import late_vault_header
from pyplay.base.source.vault import Unlocked, VaultSecret, VaultSecrets, encrypt, is_vault_text, vault_text_of

STANDARD_STREAM = "-"


class VaultFileError(AuthorError):
    """A file cannot be read, written or edited, or it is unexpectedly encrypted or unencrypted."""


def read(name: str) -> bytes:
    """Return the contents of a file. Raises VaultFileError."""
    if name == STANDARD_STREAM:
        return sys.stdin.buffer.read()
    try:
        return Path(name).expanduser().read_bytes()
    except OSError as error:
        raise _file_error(name, "cannot read", error) from error


def write(name: str, data: bytes, *, is_edit: bool = False) -> None:
    """Write a file, readable only by its owner. An existing file keeps its owner.

    With `is_edit`, it also keeps its mode, its ACL and its hard links. Only a file with such links is not replaced
    atomically.
    """
    if name == STANDARD_STREAM:
        sys.stdout.buffer.write(data)
        sys.stdout.buffer.flush()
        return
    path = Path(name).expanduser().resolve()
    try:
        _replace(path, data, is_edit=is_edit)
    except OSError as error:
        raise _file_error(name, "cannot write", error) from error


def _replace(path: Path, data: bytes, *, is_edit: bool) -> None:
    before = path.stat() if path.exists() else None
    if before is not None and not stat.S_ISREG(before.st_mode):  # a device or pipe cannot be replaced
        path.write_bytes(data)
        return
    if is_edit and before is not None and before.st_nlink > 1:
        _overwrite(path, data, before.st_size)
        return
    handle, name = tempfile.mkstemp(prefix=f".{path.name}.", dir=path.parent)
    try:
        with os.fdopen(handle, "wb") as stream:
            stream.write(data)
            if before is not None and (before.st_uid, before.st_gid) != (os.geteuid(), os.getegid()):
                os.fchown(handle, before.st_uid, before.st_gid)
        if is_edit and before is not None:
            _copy_permissions(path, name)
        Path(name).replace(path)
    except BaseException:
        Path(name).unlink(missing_ok=True)
        raise


def _copy_permissions(source: Path, target: str) -> None:
    """Give `target` the mode of `source`, and on Linux its ACL in place of any that the directory has passed on."""
    if sys.platform == "linux":
        with contextlib.suppress(OSError):  # it has none
            os.removexattr(target, "system.posix_acl_access")
    shutil.copystat(source, target)
    os.utime(target)


def _overwrite(path: Path, data: bytes, size: int) -> None:
    """Write into the file itself, which has `size` bytes. It grows first, so that a full disk leaves the old text."""
    with path.open("r+b") as stream:
        try:
            with path.open("ab") as end:
                end.write(data[size:])
        except OSError:
            stream.truncate(size)
            raise
        stream.write(data[:size])
        stream.truncate(len(data))


def encrypt_contents(data: bytes, secret: VaultSecret, *, name: str, salt: bytes | None) -> bytes:
    """Encrypt `data`, the contents of the file `name`. Raises VaultFileError if it is already encrypted."""
    if is_vault_text(data):
        raise VaultFileError.of(
            "encrypted-already", f"{_display_name(name)} is already encrypted", help="use rekey to change the password"
        )
    return encrypt(data, secret, salt=salt).encode()


def decrypt_contents(data: bytes, secrets: VaultSecrets, *, name: str) -> Unlocked:
    """Decrypt the contents `data` of the file `name`. Raises AuthorError."""
    if not is_vault_text(data):
        if fault := late_vault_header(data, _display_name(name)):
            raise VaultFileError([fault])
        raise VaultFileError.of("not-encrypted", f"{_display_name(name)} is not encrypted")
    return secrets.unlock(vault_text_of(data), Origin(_display_name(name)))


def edit_contents(data: bytes, editor: str, *, suffix: str = "") -> bytes:
    """Return `data` after the user has edited it in `editor`, using a private temporary file.

    Raises VaultFileError if the editor cannot be run or reports failure.
    """
    with _private_file(data, suffix) as path:
        argv = [*shlex.split(editor), str(path)]
        try:
            completed = subprocess.run(argv, check=False)
        except OSError as error:
            raise _file_error(argv[0], "cannot run the editor", error) from error
        if completed.returncode:
            raise VaultFileError.of(
                "editor-failed", f"the editor {argv[0]} exited with status {completed.returncode}; nothing was changed"
            )
        return path.read_bytes()


@contextlib.contextmanager
def _private_file(data: bytes, suffix: str) -> Generator[Path]:
    """Yield a temporary file that only its owner can read. Afterwards, overwrite it with random bytes and remove it."""
    with tempfile.TemporaryDirectory(prefix="pyplay-vault-") as directory:
        path = Path(directory) / f"text{suffix}"
        path.write_bytes(data)
        path.chmod(0o600)
        try:
            yield path
        finally:
            with contextlib.suppress(OSError):
                path.write_bytes(os.urandom(path.stat().st_size))


def _display_name(name: str) -> str:
    return "<stdin>" if name == STANDARD_STREAM else name


def _file_error(name: str, action: str, error: OSError) -> VaultFileError:
    return VaultFileError.of("vault-file", f"{action} {_display_name(name)}: {error.strerror or error}", Origin(name))


def check_single_output(names: tuple[str, ...], output: str | None) -> None:
    """Raise OptionsError if `--output` is used with more than one input file."""
    if output and len(names) > 1:
        raise OptionsError.of(
            "one-output", "--output can be used with only one input file", help="run the command once per file"
        )
