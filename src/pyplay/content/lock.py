"""`pyplay.lock`: one line for each artifact, so that every install produces the same files.

    collection NAME VERSION SOURCE HASH…
    provider ADDRESS VERSION PLATFORM SOURCE HASH…
    role NAME VERSION SOURCE HASH…

Lines are sorted and separated by empty lines: git reports a conflict when two branches change adjacent lines.
"""

from __future__ import annotations

import os
import re
from collections.abc import Mapping
from typing import TYPE_CHECKING
from urllib.parse import quote, unquote

from pyplay.content.faults import ContentError
from pyplay.content.names import Kind, is_collection_name, is_role_name
from pyplay.content.versions import is_version
from pyplay.diagnostics.model import Diagnostic, Origin
from pyplay.startup.dataclass import dataclass

if TYPE_CHECKING:
    from collections.abc import Iterable
    from pathlib import Path

NAME = "pyplay.lock"
NO_VERSION = "-"
INSTALLED = "installed"
"""The source of an artifact that is installed, but that no source has."""
COMMIT = "@commit:"
"""Separates a repository from its commit in a source."""
_PROVIDER = "provider"
_HEAD = "# Written by pyplay; commit it with requirements.yml. kind name version [platform] source hashes\n"
_SCHEMES = ("h1:", "zh:")
_CONFLICT = ("<<<<<<<", "|||||||", "=======", ">>>>>>>")
_QUOTED = re.compile(r"[%\s\x00-\x1f]")


@dataclass(frozen=True, slots=True)
class Locked:
    """A locked role or collection. `source` is a server, URL, path or repository; `hashes` begin with their scheme."""

    kind: Kind
    name: str
    version: str
    source: str
    hashes: tuple[str, ...]

    def __str__(self) -> str:
        return f"{self.kind} {self.name}"

    @property
    def line(self) -> str:
        """Its line in the lock."""
        return _line(self.kind, self.name, self.version, self.source, *sorted(self.hashes))

    @property
    def place(self) -> str:
        """The source without its commit."""
        return self.source.partition(COMMIT)[0]

    @property
    def commit(self) -> str:
        """The commit of a source that is a repository, else ""."""
        return self.source.partition(COMMIT)[2]

    @property
    def by_name(self) -> bool:
        """Whether it was required by name, so that any server or mirror may deliver it."""
        return self.source == INSTALLED or self.source.endswith("/")

    @property
    def is_local(self) -> bool:
        """Whether it comes from a file or directory, which its owner may edit."""
        return not (self.by_name or self.commit or "://" in self.source)

    @property
    def content_hash(self) -> str:
        """The `h1:` hash, which does not depend on how the files were packed."""
        return next((each for each in self.hashes if each.startswith("h1:")), "")


@dataclass(frozen=True, slots=True)
class LockedProvider:
    """The locked archive of one version of a Terraform provider for one platform."""

    address: str
    version: str
    platform: str
    source: str
    hashes: tuple[str, ...]

    def __str__(self) -> str:
        return f"{_PROVIDER} {self.address} {self.version} {self.platform}"

    @property
    def line(self) -> str:
        """Its line in the lock."""
        return _line(_PROVIDER, self.address, self.version, self.platform, self.source, *sorted(self.hashes))


Locks = Mapping[tuple[Kind, str], Locked]
"""Locked roles and collections by kind and name."""


@dataclass(frozen=True, slots=True)
class Lock:
    """The entries of a lock file."""

    content: Locks
    providers: tuple[LockedProvider, ...] = ()


def write_lock(path: Path, entries: Iterable[Locked | LockedProvider]) -> bool:
    """Write the lock at `path` atomically; return whether it changed."""
    text = _HEAD + "".join(f"\n{line}\n" for line in sorted(entry.line for entry in entries))
    if path.is_file() and path.read_text(encoding="utf-8") == text:
        return False
    fresh = path.with_name(f".{path.name}.{os.getpid()}")
    try:
        fresh.write_text(text, encoding="utf-8")
        fresh.replace(path)
    except OSError as error:
        if fresh.exists():
            fresh.unlink()
        message = f"cannot write {path}: {error.strerror}"
        raise ContentError.of("unwritable", message, help="use --no-lock to install without one") from error
    return True


def read_lock(path: Path, *, required: bool = False) -> Lock:
    """Return the lock at `path`, an empty one if there is none. Raises ContentError with every fault and its line."""
    try:
        lines = path.read_text(encoding="utf-8").splitlines()
    except FileNotFoundError as error:
        if not required:
            return Lock({})
        help_ = "create it with `pyplay install -r` or `pyplay mirror lock`"
        raise ContentError.of("no-lock", f"{path} not found", help=help_) from error
    except (OSError, UnicodeError) as error:
        raise ContentError.of("bad-lock", f"{path} cannot be read: {error}") from error
    entries: dict[str, Locked | LockedProvider] = {}
    faults: list[Diagnostic] = []
    for number, line in enumerate(lines, 1):
        if not line.strip() or line.startswith("#"):
            continue
        entry, origin = _entry(line), Origin(str(path), number, 1)
        if entry is None:
            faults.append(_bad_line(line, origin))
        elif entries.setdefault(str(entry), entry) is not entry:
            faults.append(Diagnostic("bad-lock", f"the {entry} is locked twice", origin, help="keep one of the lines"))
    if faults:
        raise ContentError(faults)
    content = {(each.kind, each.name): each for each in entries.values() if isinstance(each, Locked)}
    return Lock(content, tuple(each for each in entries.values() if isinstance(each, LockedProvider)))


def _line(*words: str) -> str:
    return " ".join(_QUOTED.sub(lambda match: quote(match[0]), word) for word in words)


def _entry(line: str) -> Locked | LockedProvider | None:
    kind, *words = map(unquote, line.split())
    hashes = tuple(words[4 if kind == _PROVIDER else 3 :])
    if not hashes or not all(each.startswith(_SCHEMES) for each in hashes):
        return None
    name, version = words[:2]
    if kind == _PROVIDER and is_version(version):
        return LockedProvider(name, version, words[2], words[3], hashes)
    is_collection = kind == Kind.COLLECTION and is_collection_name(name) and is_version(version)
    if is_collection or (kind == Kind.ROLE and is_role_name(name)):
        return Locked(Kind(kind), name, version, words[2], hashes)
    return None


def _bad_line(line: str, origin: Origin) -> Diagnostic:
    if line.startswith(_CONFLICT):
        help_ = "keep the lines that you want, and remove the conflict markers"
        return Diagnostic("bad-lock", "the lock has a merge conflict", origin, help=help_)
    message = "each line of the lock must have the form `KIND NAME VERSION [PLATFORM] SOURCE HASH…`"
    return Diagnostic("bad-lock", message, origin, help="remove the line and run `pyplay install -r` again")
