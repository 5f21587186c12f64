"""Choose the keys to offer to a host. A worker reads each key and connects to each agent once, for all its hosts."""

from __future__ import annotations

import asyncio
import copy
import importlib.util
import re
import shutil
from collections.abc import Sequence
from contextlib import suppress
from dataclasses import field
from pathlib import Path
from typing import Any

import asyncssh

from pyplay.base.dataclass import dataclass
from pyplay.transport.connection.login.table import NeedsSsh
from pyplay.transport.connection.login.texts import DEFAULT_IDENTITIES, PASSPHRASE_ATTEMPTS, AskPassphrase
from pyplay.transport.connection.ssh import internals
from pyplay.transport.connection.ssh.host_keys import is_small
lazy from pyplay.transport.connection.base import ConnectionOptions
lazy from pyplay.transport.connection.login.target import SshTarget

_PRIVATE_MARK = b"PRIVATE KEY"
_CERTIFICATE = rb"(?m)^\s*\S+-cert(?:-v01@openssh\.com)?\s"  # the post-quantum types have no version


@dataclass(slots=True)
class OfferedKeys:
    """The keys to offer to one host, in order. `tried` describes them, for the message if the host rejects them."""

    keys: list[asyncssh.SSHKeyPair] = field(default_factory=list[asyncssh.SSHKeyPair])
    tried: list[str] = field(default_factory=list[str])
    skipped: str = ""  # why a default identity was left out, although ssh may be able to use it
    agent: Agent | None = None

    def add(self, pairs: Sequence[asyncssh.SSHKeyPair], certificates: Sequence[asyncssh.SSHCertificate]) -> None:
        """Append `pairs`, each after the `certificates` of its key. Skip repeats: servers count failures."""
        for pair in pairs:
            certified = [_with_certificate(pair, each) for each in certificates if _certifies(each, pair)]
            for key in (*certified, pair):
                if all(key.public_data != earlier.public_data for earlier in self.keys):
                    self.keys.append(key)

    def unused_identity(self) -> str:
        """After a refused login, return why ssh has an identity that the host has not rejected, or ""."""
        if self.agent is not None and any(key.key_public_data in self.agent.refused for key in self.keys):
            return "the agent refused to sign for the built-in client, as it does for keys added with `ssh-add -h`"
        return self.skipped


class KeyStore:
    """One worker's cache of key files and agent connections."""

    def __init__(self, ask: AskPassphrase | None = None) -> None:
        self._ask = ask
        self._prompt_lock = asyncio.Lock()
        self._files: dict[tuple[str, str | None], KeyFile] = {}
        self._agents: dict[str, Agent] = {}
        self._refused: set[str] = set()  # files for which no passphrase was entered

    async def offer(self, target: SshTarget, options: ConnectionOptions) -> OfferedKeys:
        """Return the keys to offer to a host. If no identities are configured, the default files are used.

        Configured identities come first. Each is read from its file, or taken from the agent if the file has no usable
        private key. The agent's other keys come later, because a server disconnects after too many keys. They are left
        out if IdentitiesOnly is set.

        Raises NeedsSsh if the built-in client cannot offer a configured identity.
        """
        offered = OfferedKeys()
        if not target.public_key:
            return offered
        if options.private_key:
            _offer_inline_key(offered, options.private_key, options.passphrase, target.rsa_size)
        if target.agent:
            offered.agent = self._agents.get(target.agent) or self._agents.setdefault(target.agent, Agent(target.agent))
        agent_keys = await offered.agent.keys() if offered.agent else []
        try:
            offer = _Offer(offered, target, agent_keys, [*filter(None, map(read_certificate, target.certificates))])
            if target.identities:
                await self._offer_configured(offer, options)
            else:
                await self._offer_defaults(offer, options)
        except UnsupportedCertificateError as error:
            raise NeedsSsh(str(error)) from error
        return offered

    async def close(self) -> None:
        """Close the agents."""
        while self._agents:
            await self._agents.popitem()[1].close()

    async def _offer_configured(self, offer: _Offer, options: ConnectionOptions) -> None:
        # As in `ssh -i CERTIFICATE -i KEY`, a certificate goes with whichever identity has its private key.
        files = [self._file(path, options.passphrase) for path in offer.target.identities]
        offer.certificates.extend(file.certificate for file in files if file.certificate)
        for path in offer.target.identities:
            file = self._file(path, options.passphrase)
            if file.needs_passphrase and not offer.in_agent(file):
                if offer.target.keychain:
                    raise NeedsSsh(f"the passphrase of {path} may be in the keychain, which only ssh can read")
                file = await self._unlock(path, file)
            if offer.add_file(path, file):
                continue
            if file.unsupported and _can_use_ssh(options):
                raise NeedsSsh(file.unsupported)
            offer.keys.tried.append(file.unsupported or f"{path} ({file.problem})")
        offer.add_other_agent_keys()

    async def _offer_defaults(self, offer: _Offer, options: ConnectionOptions) -> None:
        """Offer the default files, in ssh's order. Ask for a passphrase only if there is no other way to log in."""
        files = {path: self._file(path, options.passphrase) for path in DEFAULT_IDENTITIES}
        for path in [path for path, file in files.items() if offer.in_agent(file)]:
            offer.add_file(path, files.pop(path))
        offer.add_other_agent_keys()
        may_ask = not offer.keys.keys and options.password is None and not any(file.key for file in files.values())
        for path, file in files.items():
            if file.needs_passphrase and offer.target.keychain:
                offer.keys.skipped = f"the passphrase of {path} may be in the keychain, which only ssh can read"
            elif offer.add_file(path, await self._unlock(path, file) if may_ask and file.needs_passphrase else file):
                continue
            elif file.unsupported:
                offer.keys.skipped = file.unsupported
            elif file.needs_passphrase:
                offer.keys.tried.append(f"{path} ({file.problem})")
        if offer.keys.skipped and not offer.keys.keys and options.password is None:
            raise NeedsSsh(offer.keys.skipped)

    async def _unlock(self, path: str, file: KeyFile) -> KeyFile:
        """Ask the user for the passphrase of `file`, and return the decrypted file. Raises NeedsSsh.

        Returns `file` unchanged if no valid passphrase is entered. The answer is reused for all hosts.
        """
        if self._ask is None:
            return file
        async with self._prompt_lock:
            current = self._files[path, None]
            if current is not file or path in self._refused:
                return current
            if reason := read_key_file(path, "-").unsupported:  # any passphrase reveals whether bcrypt is missing
                raise NeedsSsh(reason)
            for earlier_attempts in range(PASSPHRASE_ATTEMPTS):
                typed = await self._ask(path, earlier_attempts)
                if not typed:
                    break
                decrypted = read_key_file(path, typed)
                if decrypted.key is not None:
                    self._files[path, None] = decrypted
                    return decrypted
            self._refused.add(path)
            return file

    def _file(self, path: str, passphrase: str | None) -> KeyFile:
        file = self._files.get((path, passphrase))
        if file is None:
            file = self._files[path, passphrase] = read_key_file(path, passphrase)
        return file


@dataclass(frozen=True, slots=True)
class _Offer:
    """Collects the `keys` for one host. `certificates` are those of CertificateFile and IdentityFile."""

    keys: OfferedKeys
    target: SshTarget
    agent_keys: list[asyncssh.SSHKeyPair]
    certificates: list[asyncssh.SSHCertificate]

    def in_agent(self, file: KeyFile) -> list[asyncssh.SSHKeyPair]:
        """Return the agent's entries for the identity in `file`: its certificates, then its plain key."""
        certificates = [each for each in (*self.certificates, file.certificate) if each is not None]
        blobs = [*(each.public_data for each in certificates if each.key.public_data == file.public), file.public]
        return [key for blob in blobs for key in self.agent_keys if key.public_data == blob]

    def add_file(self, path: str, file: KeyFile) -> bool:
        """Offer the identity in `file`, and return whether it has a private key here or in the agent."""
        if file.key is not None and is_small(file.key, self.target.rsa_size):
            self.keys.tried.append(f"{path} (it is shorter than RequiredRSASize)")
            return True
        pairs = self.in_agent(file) if file.key is None else asyncssh.load_keypairs([file.key])
        if pairs:
            self.keys.add(pairs, [*self.certificates, *filter(None, [file.certificate])])
            self.keys.tried.append(path if file.key else f"{path} (agent)")
        return bool(pairs)

    def add_other_agent_keys(self) -> None:
        """Offer the agent's remaining keys, beginning with those that have a configured certificate."""
        if self.target.identities_only:
            return
        before = len(self.keys.keys)
        certified = [key for key in self.agent_keys if any(_certifies(each, key) for each in self.certificates)]
        self.keys.add([*certified, *self.agent_keys], self.certificates)
        if count := len(self.keys.keys) - before:
            self.keys.tried.append(f"{count} keys from the agent")


def _certifies(certificate: asyncssh.SSHCertificate, pair: asyncssh.SSHKeyPair) -> bool:
    return certificate.key.public_data == pair.key_public_data


def _with_certificate(pair: asyncssh.SSHKeyPair, certificate: asyncssh.SSHCertificate) -> asyncssh.SSHKeyPair:
    certified = copy.copy(pair)
    certified.set_certificate(certificate)
    return certified


def _can_use_ssh(options: ConnectionOptions) -> bool:
    """Whether the system's ssh could take over. If not, the host's other identities are worth a try."""
    return not options.private_key and shutil.which(options.ssh_executable) is not None


def _offer_inline_key(offered: OfferedKeys, text: str, passphrase: str | None, rsa_size: int) -> None:
    """Offer a key that was given as text in a variable, not as a file."""
    try:
        key = asyncssh.import_private_key(text.strip() + "\n", passphrase)
        offered.add([] if is_small(key, rsa_size) else asyncssh.load_keypairs([key]), ())
        offered.tried.append("ansible_private_key")
    except (asyncssh.KeyEncryptionError, asyncssh.KeyImportError) as error:
        offered.tried.append(f"ansible_private_key ({error})")


class Agent:
    """One agent, which is connected on first use. `refused` holds the public keys with which it would not sign."""

    def __init__(self, path: str) -> None:
        self.refused: set[bytes] = set()
        self._client = asyncssh.SSHAgentClient(path)
        self._sign: Any = getattr(self._client, internals.AGENT_SIGN, None)
        if self._sign is not None:
            setattr(self._client, internals.AGENT_SIGN, self._sign_and_record)

    async def keys(self) -> list[asyncssh.SSHKeyPair]:
        """Return the agent's keys and certificates, or none if it cannot be reached."""
        try:
            return list(await self._client.get_keys())
        except ValueError, OSError, asyncssh.Error:
            return []

    async def close(self) -> None:
        """Disconnect."""
        self._client.close()
        await self._client.wait_closed()

    async def _sign_and_record(self, public_key: bytes, *arguments: Any) -> bytes:
        try:
            return await self._sign(public_key, *arguments)
        except ValueError:
            self.refused.add(public_key)
            raise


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
    if not re.search(_CERTIFICATE, data) or _PRIVATE_MARK in data:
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
    own_certificate = read_certificate(name) if re.search(_CERTIFICATE, data) else None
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
