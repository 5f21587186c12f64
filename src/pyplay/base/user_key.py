"""The user's secret key, with which pyplay signs and encrypts plan files and the secrets in the ledger.

The key is stored apart from the data that it protects: in the
environment variable `PYPLAY_KEY`, or in a file that only its owner can read.
"""

import hmac
import os
import shlex
from collections.abc import Mapping
from contextlib import suppress
from pathlib import Path
lazy import tempfile

lazy from cryptography.exceptions import InvalidTag
lazy from cryptography.hazmat.primitives.ciphers.aead import AESGCM

from pyplay.base.diagnostics.errors import AuthorError

KEY_VARIABLE, KEY_FILE_VARIABLE = "PYPLAY_KEY", "PYPLAY_KEY_FILE"

_MIN_KEY_LENGTH = 32  # characters; the key is not stretched, so it must not be a password
_NONCE_BYTES = 12


class DecryptionError(Exception):
    """Encrypted data was altered, or was encrypted with another key or label."""


class _KeyFileError(AuthorError):
    """A key file cannot be read or created."""


class Key:
    """A secret key. Callers use `derive` to get a separate key for each purpose."""

    def __init__(self, material: bytes) -> None:
        self._material = material

    def derive(self, purpose: str) -> Key:
        """Return an independent key for `purpose`."""
        return Key(self._mac(b"derive:" + purpose.encode()))

    @property
    def fingerprint(self) -> str:
        """An identifier of the key that is safe to show and store."""
        return self._mac(b"fingerprint").hex()[:16]

    def digest(self, data: bytes) -> str:
        """Return the HMAC-SHA256 of `data` in hexadecimal."""
        return self._mac(b"digest:" + data).hex()

    def encrypt(self, data: bytes, label: str = "") -> bytes:
        """Return `data` encrypted and authenticated with AES-256-GCM. `decrypt` must be given the same `label`."""
        nonce = os.urandom(_NONCE_BYTES)
        return nonce + self._cipher().encrypt(nonce, data, label.encode())

    def decrypt(self, encrypted: bytes, label: str = "") -> bytes:
        """Return the data that `encrypt` was given. Raises DecryptionError."""
        try:
            return self._cipher().decrypt(encrypted[:_NONCE_BYTES], encrypted[_NONCE_BYTES:], label.encode())
        except (InvalidTag, ValueError) as error:
            raise DecryptionError from error

    def wrap(self, key: Key) -> bytes:
        """Return another `key` in encrypted form."""
        return self.encrypt(key._material, "key")

    def unwrap(self, wrapped: bytes) -> Key:
        """Return the key that `wrap` was given. Raises DecryptionError."""
        return Key(self.decrypt(wrapped, "key"))

    def _cipher(self) -> AESGCM:
        return AESGCM(self._mac(b"cipher"))

    def _mac(self, data: bytes) -> bytes:
        return hmac.digest(self._material, data, "sha256")


def key_path(environ: Mapping[str, str]) -> Path:
    """Return the path of the key file, whether or not it exists."""
    config = environ.get("XDG_CONFIG_HOME") or f"{environ.get('HOME') or '~'}/.config"
    return Path(os.path.expanduser(environ.get(KEY_FILE_VARIABLE) or f"{config}/pyplay/key"))  # noqa: PTH111  # never raises


def find_key(environ: Mapping[str, str]) -> Key | None:
    """Return the user's key, or None if there is none. Raises AuthorError if the key is weak or unreadable."""
    if environ.get(KEY_VARIABLE):
        return _parse_key(os.fsencode(environ[KEY_VARIABLE]), KEY_VARIABLE)
    path = key_path(environ)
    return _read(path) if os.path.lexists(path) else None


def ensure_key(environ: Mapping[str, str]) -> Key:
    """Return the user's key, creating the key file if there is no key yet. Raises AuthorError."""
    return find_key(environ) or _create(key_path(environ))


def ensure_key_file(path: Path) -> Key:
    """Return the key in the file `path`, which is created if it is missing. Raises AuthorError."""
    try:
        return _read(path) if os.path.lexists(path) else _create(path)
    except _KeyFileError as error:  # its advice is about the user's own key
        raise AuthorError.of("key", error.diagnostics[0].message, help="name another file") from error


def _create(path: Path) -> Key:
    try:
        path.parent.mkdir(mode=0o700, parents=True, exist_ok=True)
        with tempfile.NamedTemporaryFile("w", dir=path.parent) as file:
            file.write(os.urandom(32).hex() + "\n")
            file.flush()
            os.fsync(file.fileno())
            with suppress(FileExistsError):  # another process created the file first, so use its key
                os.link(file.name, path)
        _sync_directory(path.parent)
    except OSError as error:
        raise _key_file_error(path, error) from error
    return _read(path)


def _sync_directory(path: Path) -> None:
    with suppress(OSError):  # not every file system can do this
        descriptor = os.open(path, os.O_RDONLY)
        try:
            os.fsync(descriptor)
        finally:
            os.close(descriptor)


def _read(path: Path) -> Key:
    try:
        mode, text = path.stat().st_mode, path.read_bytes()
    except OSError as error:
        raise _key_file_error(path, error) from error
    if mode & 0o077:
        raise AuthorError.of(
            "key", f"other users have access to the key file {path}", help=f"chmod 600 {shlex.quote(str(path))}"
        )
    return _parse_key(text, str(path))


def _parse_key(text: bytes, source: str) -> Key:
    if len(text.strip()) < _MIN_KEY_LENGTH:
        message = f"the key in {source} is shorter than {_MIN_KEY_LENGTH} characters"
        raise AuthorError.of("key", message, help="generate one with `openssl rand -hex 32`")
    return Key(text.strip())


def _key_file_error(path: Path, error: OSError) -> AuthorError:
    hint = f"name another file in {KEY_FILE_VARIABLE}, or put the key in {KEY_VARIABLE}"
    return _KeyFileError.of("key", f"cannot use the key file {path}: {error.strerror}", help=hint)
