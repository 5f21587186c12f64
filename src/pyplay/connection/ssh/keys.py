"""Private keys and SSH agents. A worker reads each key and connects to each agent once, for all its hosts."""

from __future__ import annotations

import asyncio
import importlib.util
from dataclasses import field
from pathlib import Path
from typing import TYPE_CHECKING, Any

import asyncssh

from pyplay.connection.login.table import NeedsSsh
from pyplay.connection.login.texts import PASSPHRASE_ATTEMPTS
from pyplay.connection.ssh.host_keys import is_small
from pyplay.source.paths import is_file
from pyplay.startup.dataclass import dataclass

if TYPE_CHECKING:
    from pyplay.connection.base import ConnectionOptions
    from pyplay.connection.login.target import SshTarget
    from pyplay.connection.login.texts import AskPassphrase

DEFAULT_IDENTITIES = ("~/.ssh/id_ed25519", "~/.ssh/id_ecdsa", "~/.ssh/id_rsa", "~/.ssh/id_ed25519_sk", "~/.ssh/id_dsa")


@dataclass(slots=True)
class KeyFile:
    """One identity file. `key` is its private key, or None if `problem` says why it cannot be used.

    If there is a `-cert.pub` file next to it, `key` is the pair (private key, path of that certificate).
    """

    key: Any = None
    public: bytes | None = None
    problem: str = ""
    needs_security_key: bool = False  # it is a FIDO key, and the fido2 library is not installed
    needs_passphrase: bool = False  # it is encrypted, and no passphrase was given
    needs_bcrypt: bool = False  # it is encrypted and a passphrase was given, but bcrypt is not installed to decrypt it

    def set_public_key(self, key: asyncssh.SSHKey) -> None:
        """Record the public half of `key`, and whether using it needs an unsupported security key."""
        self.public = key.public_data
        self.needs_security_key = key.get_algorithm().startswith("sk-") and importlib.util.find_spec("fido2") is None


@dataclass(slots=True)
class OfferedKeys:
    """The keys to offer to one host, in order. `tried` describes them, for the message if the host rejects them."""

    keys: list[Any] = field(default_factory=list[Any])
    tried: list[str] = field(default_factory=list[str])
    security_key_path: str = ""  # a default identity that was skipped because it needs a security key


class KeyStore:
    """One worker's cache of key files and agent connections."""

    def __init__(self, ask: AskPassphrase | None = None) -> None:
        self._ask = ask
        self._prompt_lock = asyncio.Lock()
        self._files: dict[tuple[str, str | None], KeyFile] = {}
        self._agents: dict[str, Any] = {}
        self._refused: set[str] = set()  # files for which no passphrase was entered

    async def offer(self, target: SshTarget, options: ConnectionOptions) -> OfferedKeys:
        """Return the keys to offer to a host. If no identities are configured, the default files are used.

        Configured identities come first. Each is read from its file, or taken from the agent if the file cannot be
        used. The agent's other keys come last, because a server disconnects after too many keys. They are left out
        if IdentitiesOnly is set.

        Raises NeedsSsh if a configured identity needs a security key or bcrypt, and the agent does not hold it.
        """
        offered = OfferedKeys()
        if options.private_key:
            _offer_inline_key(offered, options.private_key, options.passphrase)
        configured_files = [self._file(path, options.passphrase) for path in target.identities]
        agent_keys = await self._agent_keys(target.agent)
        configured_public_keys = {file.public for file in configured_files if file.public}
        for path, file in zip(target.identities, configured_files, strict=True):
            in_agent = [key for key in agent_keys if key.public_data == file.public]
            if file.needs_passphrase and not in_agent:
                file = await self._unlock(path, file)  # noqa: PLW2901  # the same file, decrypted
            if file.needs_security_key and not in_agent:
                raise NeedsSsh(f"{path} needs a security key, which the built-in client does not support")
            if file.needs_bcrypt and not in_agent:
                raise NeedsSsh(f"{path} has a passphrase, but the bcrypt library is not installed")
            if file.key is not None and not file.needs_security_key:
                offered.keys += [(file.key, cert) for cert in target.certificates]
                offered.keys.append(file.key)
                offered.tried.append(path)
            elif in_agent:
                offered.keys += in_agent
                offered.tried.append(f"{path} (agent)")
            else:
                offered.tried.append(f"{path} ({file.problem})")
        only_configured = target.identities_only and target.identities
        rest = [] if only_configured else [key for key in agent_keys if key.public_data not in configured_public_keys]
        if rest:
            offered.keys += rest
            offered.tried.append(f"{len(rest)} keys from the agent")
        if not target.identities:
            await self._offer_defaults(offered, options)
        offered.keys = [key for key in offered.keys if not _is_small(key, target.rsa_size)]
        return offered

    async def _offer_defaults(self, offered: OfferedKeys, options: ConnectionOptions) -> None:
        """Offer the default files. Ask for a passphrase only if there is no other key and no password."""
        files = {path: self._file(path, options.passphrase) for path in DEFAULT_IDENTITIES}
        if not offered.keys and options.password is None and not any(file.key for file in files.values()):
            files = {
                path: await self._unlock(path, file) if file.needs_passphrase else file for path, file in files.items()
            }
        for path, file in files.items():
            if file.needs_security_key:
                offered.security_key_path = path
            elif file.key is not None:
                offered.keys.append(file.key)
                offered.tried.append(path)
            elif file.needs_passphrase:
                offered.tried.append(f"{path} ({file.problem})")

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
            if _read_key(path, "-").needs_bcrypt:  # any passphrase reveals whether bcrypt is missing
                raise NeedsSsh(f"{path} has a passphrase, but the bcrypt library is not installed")
            for earlier_attempts in range(PASSPHRASE_ATTEMPTS):
                typed = await self._ask(path, earlier_attempts)
                if not typed:
                    break
                decrypted = _read_key(path, typed)
                if decrypted.key is not None:
                    self._files[path, None] = decrypted
                    return decrypted
            self._refused.add(path)
            return file

    async def close(self) -> None:
        """Close the agents."""
        for agent in self._agents.values():
            if agent is not None:
                agent.close()
                await agent.wait_closed()
        self._agents.clear()

    def _file(self, path: str, passphrase: str | None) -> KeyFile:
        file = self._files.get((path, passphrase))
        if file is None:
            file = self._files[path, passphrase] = _read_key(path, passphrase)
        return file

    async def _agent_keys(self, path: str | None) -> list[Any]:
        if not path:
            return []
        if path not in self._agents:
            try:
                self._agents[path] = await asyncssh.connect_agent(path)
            except (OSError, asyncssh.Error):
                self._agents[path] = None
        agent = self._agents[path]
        if agent is None:
            return []
        try:
            return list(await agent.get_keys())
        except (ValueError, OSError, asyncssh.Error):
            return []


def _offer_inline_key(offered: OfferedKeys, text: str, passphrase: str | None) -> None:
    """Offer a key that was given as text in a variable, not as a file."""
    try:
        offered.keys.append(asyncssh.import_private_key(text.strip() + "\n", passphrase))
        offered.tried.append("ansible_private_key")
    except (asyncssh.KeyEncryptionError, asyncssh.KeyImportError) as error:
        offered.tried.append(f"ansible_private_key ({error})")


def _read_key(name: str, passphrase: str | None) -> KeyFile:
    file = KeyFile()
    path = Path(name).expanduser()
    public = path.with_name(path.name + ".pub")
    if is_file(public):
        try:
            file.set_public_key(asyncssh.read_public_key(public))
        except (OSError, asyncssh.KeyImportError):
            file.public = None
    try:
        key = _read_private(path, passphrase)
    except FileNotFoundError:
        file.problem = "no such file"
    except OSError as error:
        file.problem = error.strerror or str(error)
    except (asyncssh.KeyEncryptionError, asyncssh.KeyImportError) as error:
        file.problem = _explain_key(str(error), passphrase)
        file.needs_bcrypt = passphrase is not None and "bcrypt" in str(error)
        file.needs_passphrase = passphrase is None and "passphrase" in str(error).lower()
    else:
        certificate = path.with_name(path.name + "-cert.pub")
        file.set_public_key(key)
        file.key = (key, str(certificate)) if is_file(certificate) else key
    return file


def _read_private(path: Path, passphrase: str | None) -> asyncssh.SSHKey:
    """Read a key, using `passphrase` only if the key is encrypted."""
    try:
        return asyncssh.read_private_key(path)
    except asyncssh.KeyImportError:
        if passphrase is None:
            raise
        return asyncssh.read_private_key(path, passphrase)


def _explain_key(error: str, passphrase: str | None) -> str:
    if passphrase is not None:
        return f"with its passphrase: {error}"
    if "passphrase" in error.lower():
        return "it has a passphrase: add it to the agent with ssh-add, or set ansible_private_key_passphrase"
    return error


def _is_small(key: Any, bits: int) -> bool:
    """Whether an offered key (plain, with a certificate, or from an agent) is an RSA key that is too short."""
    private_key = key[0] if isinstance(key, tuple) else key  # pyright: ignore[reportUnknownVariableType]  # as offered
    return isinstance(private_key, asyncssh.SSHKey) and is_small(private_key, bits)
