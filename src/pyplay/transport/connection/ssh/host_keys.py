"""Read known_hosts files, and look up the keys that a host may present. Source: sshd(8).

Each worker reads the files once and indexes them by host name. A key is decoded only when its host is looked up,
because a file may list thousands of hosts.
"""

from __future__ import annotations

import base64
import hashlib
import hmac
import os
import secrets
from collections.abc import Iterable, Sequence
from contextlib import suppress
from dataclasses import field
from pathlib import Path
from typing import Any

import asyncssh

from pyplay.base.dataclass import dataclass
from pyplay.transport.connection.login.config import matches
from pyplay.transport.connection.login.host_key_texts import lacks_final_newline


@dataclass(frozen=True, slots=True)
class KeyLine:
    """One line: its marker (`@cert-authority`, `@revoked` or ""), the key as text, and its location."""

    marker: str
    key: str
    place: str


@dataclass(slots=True)
class KnownKeys:
    """The keys known for one host.

    `portless` are the keys of its name without the port. If it has no `trusted` keys, ssh accepts these. Any other key
    then counts as unknown and not as changed, since each port may lead to another machine.
    """

    trusted: list[asyncssh.SSHKey] = field(default_factory=list[asyncssh.SSHKey])
    portless: list[asyncssh.SSHKey] = field(default_factory=list[asyncssh.SSHKey])
    authorities: list[asyncssh.SSHKey] = field(default_factory=list[asyncssh.SSHKey])
    revoked: list[asyncssh.SSHKey] = field(default_factory=list[asyncssh.SSHKey])
    places: dict[str, str] = field(default_factory=dict[str, str])  # key type → file:line

    def drop_small(self, bits: int) -> None:
        """Remove the RSA keys of fewer than `bits` bits from the trusted keys."""
        self.trusted = [key for key in self.trusted if not is_small(key, bits)]
        self.portless = [key for key in self.portless if not is_small(key, bits)]


def is_small(key: asyncssh.SSHKey, bits: int) -> bool:
    """Whether `key` is an RSA key of fewer than `bits` bits."""
    size: Any = getattr(key.pyca_key, "key_size", bits)
    return bits > 0 and key.get_algorithm() == "ssh-rsa" and size < bits


class KnownHosts:
    """The lines of a list of known_hosts files, indexed by host name."""

    def __init__(self, paths: Sequence[str]) -> None:
        self._exact: dict[str, list[KeyLine]] = {}
        self._patterns: list[tuple[list[str], KeyLine]] = []
        self._hashed: list[tuple[bytes, bytes, KeyLine]] = []
        for path in paths:
            self._read(Path(path).expanduser())

    def lookup(self, name: str, port: int) -> KnownKeys:
        """Return the keys for a host. With a port other than 22, the host is looked up as `[name]:port`.

        If that finds no key, the lines of the plain name apply as well.
        """
        lower_name = name.lower()
        keys = self._keys(lower_name if port == 22 else f"[{lower_name}]:{port}")
        if not keys.trusted and port != 22:
            plain = self._keys(lower_name)
            keys.portless = plain.trusted
            keys.authorities += [key for key in plain.authorities if key not in keys.authorities]
            keys.revoked += [key for key in plain.revoked if key not in keys.revoked]
        return keys

    def _keys(self, entry: str) -> KnownKeys:
        keys = KnownKeys()
        for line in self._lines(entry):
            try:
                key = asyncssh.import_public_key(line.key)
            except asyncssh.KeyImportError:
                continue
            targets = {"": keys.trusted, "@cert-authority": keys.authorities, "@revoked": keys.revoked}
            targets.get(line.marker, keys.revoked).append(key)
            keys.places.setdefault(key.get_algorithm(), line.place)
        return keys

    def remember(self, name: str, port: int, key: asyncssh.SSHKey, path: str | None, *, hashed: bool) -> None:
        """Trust a key from now on, and write it to `path` for later runs. Raises OSError if that is not possible."""
        entry = name.lower() if port == 22 else f"[{name.lower()}]:{port}"
        text = key.export_public_key("openssh").decode().split()
        line = " ".join(text[:2])
        self._exact.setdefault(entry, []).append(KeyLine("", line, "this run"))
        if path is None or path == "/dev/null":
            return
        file = Path(path).expanduser()
        file.parent.mkdir(mode=0o700, parents=True, exist_ok=True)
        written_name = _hash_name(entry) if hashed else entry
        descriptor = os.open(file, os.O_WRONLY | os.O_APPEND | os.O_CREAT, 0o600)
        with os.fdopen(descriptor, "ab") as stream:
            separator = "\n" if lacks_final_newline(file) else ""
            stream.write(f"{separator}{written_name} {line}\n".encode())

    def _lines(self, entry: str) -> Iterable[KeyLine]:
        yield from self._exact.get(entry, ())
        for patterns, line in self._patterns:
            if matches(entry, patterns):
                yield line
        for salt, digest, line in self._hashed:
            if hmac.compare_digest(hmac.digest(salt, entry.encode(), "sha1"), digest):
                yield line

    def _read(self, path: Path) -> None:
        try:
            text = path.read_text("utf-8", "surrogateescape")
        except OSError:
            return
        for number, line in enumerate(text.splitlines(), 1):
            words = line.split()
            if not words or words[0].startswith("#"):
                continue
            marker = words.pop(0) if words[0].startswith("@") else ""
            if len(words) >= 3:
                self._add(words[0], KeyLine(marker, f"{words[1]} {words[2]}", f"{path}:{number}"))

    def _add(self, names: str, line: KeyLine) -> None:
        if names.startswith("|1|"):
            salt, _, digest = names[3:].partition("|")
            with suppress(ValueError):  # ssh skips damaged lines, too
                self._hashed.append((base64.b64decode(salt), base64.b64decode(digest), line))
        elif any(mark in names for mark in "*?!"):
            self._patterns.append((names.split(","), line))
        else:
            for name in names.split(","):
                self._exact.setdefault(name.lower(), []).append(line)


def _hash_name(entry: str) -> str:
    """Hash a host name with a new salt, as HashKnownHosts does."""
    salt = secrets.token_bytes(20)
    digest = hmac.new(salt, entry.encode(), hashlib.sha1).digest()
    return f"|1|{base64.b64encode(salt).decode()}|{base64.b64encode(digest).decode()}"
