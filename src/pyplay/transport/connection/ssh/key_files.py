"""Read the files that IdentityFile and CertificateFile name. Source: ssh_config(5)."""

from __future__ import annotations

import importlib.util
from contextlib import suppress
from pathlib import Path

import asyncssh

from pyplay.base.dataclass import dataclass

_PRIVATE_MARK, _CERTIFICATE_MARK = b"PRIVATE KEY", b"-cert-v01@openssh.com"


@dataclass(slots=True)
class KeyFile:
    """One identity file, which may hold a private key, a public key or a certificate.

    Attributes:
        key: The private key, or None if `problem` says why there is none.
        public: The public key, by which the identity is found in an agent.
        certificate: The certificate in the file, or in the `-cert.pub` file next to it.
        needs_passphrase: Whether it is encrypted, and no passphrase was given.
        unsupported: Why asyncssh cannot use the private key although ssh may, or "".
    """

    key: asyncssh.SSHKey | None = None
    public: bytes | None = None
    certificate: asyncssh.SSHCertificate | None = None
    problem: str = ""
    needs_passphrase: bool = False
    unsupported: str = ""


class UnsupportedCertificateError(Exception):
    """A file holds an OpenSSH certificate that asyncssh cannot read."""


def read_certificate(name: str) -> asyncssh.SSHCertificate | None:
    """Return the certificate in a file, or None if there is none. Raises UnsupportedCertificateError."""
    try:
        data = Path(name).expanduser().read_bytes()
    except OSError:
        return None
    if _CERTIFICATE_MARK not in data or _PRIVATE_MARK in data:
        return None
    try:
        return asyncssh.import_certificate(data)
    except asyncssh.KeyImportError as error:
        raise UnsupportedCertificateError(f"the built-in client cannot use the certificate {name}: {error}") from error


def read_key_file(name: str, passphrase: str | None) -> KeyFile:
    """Read an identity file. Raises UnsupportedCertificateError."""
    path = Path(name).expanduser()
    file, data = KeyFile(), b""
    try:
        data = path.read_bytes()
        file.key = _import_private(data, passphrase)
    except FileNotFoundError:
        file.problem = "no such file"
    except OSError as error:
        file.problem = error.strerror or str(error)
    except (asyncssh.KeyEncryptionError, asyncssh.KeyImportError) as error:
        _explain(file, name, str(error), data, passphrase)
    own_certificate = read_certificate(name) if _CERTIFICATE_MARK in data else None
    file.certificate = own_certificate or read_certificate(f"{name}-cert.pub")
    public = file.key or _public_key(data, path) or (file.certificate and file.certificate.key)
    if public is not None:
        file.public = public.public_data
        if own_certificate:
            file.problem = "it is a certificate, which needs its private key in another identity or an agent"
        elif data and _PRIVATE_MARK not in data:
            file.problem = "it is a public key, and no agent holds its private key"
        elif public.get_algorithm().startswith("sk-") and importlib.util.find_spec("fido2") is None:
            file.key, file.needs_passphrase = None, False
            file.unsupported = f"{name} needs a security key, which the built-in client does not support"
    return file


def _import_private(data: bytes, passphrase: str | None) -> asyncssh.SSHKey:
    """Decode a key, using `passphrase` only if the key is encrypted."""
    try:
        return asyncssh.import_private_key(data)
    except asyncssh.KeyImportError:
        if passphrase is None:
            raise
        return asyncssh.import_private_key(data, passphrase)


def _public_key(data: bytes, path: Path) -> asyncssh.SSHKey | None:
    """Return the public key in `data`, or else in the `.pub` file. OpenSSH's format never encrypts the public key."""
    with suppress(asyncssh.KeyImportError, asyncssh.KeyEncryptionError):
        return asyncssh.import_public_key(data)
    with suppress(OSError, asyncssh.KeyImportError):
        return asyncssh.read_public_key(f"{path}.pub")
    return None


def _explain(file: KeyFile, name: str, error: str, data: bytes, passphrase: str | None) -> None:
    """Record in `file` why its private key could not be decoded."""
    is_encrypted = "passphrase" in error.lower() or b"ENCRYPTED" in data
    file.problem = f"with its passphrase: {error}" if passphrase is not None else error
    if "bcrypt" in error and passphrase is not None:
        file.unsupported = f"{name} has a passphrase, but the bcrypt library is not installed"
    elif is_encrypted and passphrase is None:
        file.needs_passphrase = True
        file.problem = "it has a passphrase: add it to the agent with ssh-add, or set ansible_private_key_passphrase"
    elif _PRIVATE_MARK in data and not is_encrypted:
        file.unsupported = f"the built-in client cannot read {name}: {error}"
