"""`pyplay.lock`: one line for each artifact, so that every install produces the same files.

    collection NAME VERSION SOURCE HASH…
    provider ADDRESS VERSION PLATFORM SOURCE HASH…
    role NAME VERSION SOURCE HASH…

The entries are sorted. Empty lines separate them, because git reports a conflict when two branches change adjacent
lines.
"""

from __future__ import annotations

import hashlib
import os
import re
from collections.abc import Iterable, Mapping
from urllib.parse import quote, unquote
lazy from pathlib import Path

from pyplay.base.dataclass import dataclass
from pyplay.base.diagnostics.errors import PlaybookError
from pyplay.base.diagnostics.model import Diagnostic, Origin
from pyplay.base.source.decoding import decode_utf8, to_utf8
from pyplay.galaxy.errors import ContentError
from pyplay.galaxy.names import ContentKind, is_collection_name, is_role_name
from pyplay.galaxy.versions import ANY, is_tag, is_version

NAME = "pyplay.lock"
NO_VERSION = "-"
INSTALLED = "installed"
"""The `source` of an entry whose content was already installed and is not available from any server or mirror."""
COMMIT_SEPARATOR = "@commit:"
"""In the `source` of a repository, this separates the URL from the commit id."""
_PROVIDER = "provider"
_HEADER = "# Written by pyplay; commit it with requirements.yml. kind name version [platform] source hashes\n"
_SCHEMES = ("h1:", "zh:")
_CONFLICT_MARKERS = ("<<<<<<<", "|||||||", "=======", ">>>>>>>")
_KIND = re.compile(r"[A-Za-z][\w-]*(:|=\S+)?")
_KEY = re.compile(r"[A-Za-z][\w-]*[:=]")
_NEEDS_QUOTING = re.compile(r"[%\s\x00-\x1f]")


@dataclass(frozen=True, slots=True)
class LockEntry:
    """A locked role or collection.

    `source` is a server, URL, path or repository. Each of `hashes` has a prefix: `zh:` for the hash of an archive, or
    `h1:` for the hash of the files in it.
    """

    kind: ContentKind
    name: str
    version: str
    source: str
    hashes: tuple[str, ...]

    def __str__(self) -> str:
        return f"{self.kind} {self.name}"

    @property
    def line(self) -> str:
        """The entry's line in the lock file."""
        return _format_line(self.kind, self.name, self.version, self.source, *sorted(self.hashes))

    @property
    def location(self) -> str:
        """The source without its commit."""
        return self.source.partition(COMMIT_SEPARATOR)[0]

    @property
    def commit(self) -> str:
        """The commit id if the source is a repository, otherwise ""."""
        return self.source.partition(COMMIT_SEPARATOR)[2]

    @property
    def by_name(self) -> bool:
        """Whether the content was required by name rather than by location.

        If so, any server or mirror may provide it.
        """
        return self.source == INSTALLED or self.source.endswith("/")

    @property
    def is_local(self) -> bool:
        """Whether the content comes from a local file or directory, and so may change without a new version."""
        return not (self.by_name or self.commit or "://" in self.source)

    @property
    def content_hash(self) -> str:
        """The `h1:` hash, which does not depend on how the files were packed."""
        return next((digest for digest in self.hashes if digest.startswith("h1:")), "")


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
        """The entry's line in the lock file."""
        return _format_line(_PROVIDER, self.address, self.version, self.platform, self.source, *sorted(self.hashes))


LockEntries = Mapping[tuple[ContentKind, str], LockEntry]
"""Locked roles and collections by kind and name."""


@dataclass(frozen=True, slots=True)
class Lock:
    """The entries of a lock file."""

    content: LockEntries
    providers: tuple[LockedProvider, ...] = ()


def write_lock(path: Path, entries: Iterable[LockEntry | LockedProvider]) -> bool:
    """Write the lock at `path` atomically; return whether it changed."""
    text = _HEADER + "".join(f"\n{line}\n" for line in sorted(entry.line for entry in entries))
    if path.is_file() and to_utf8(path.read_bytes()).splitlines() == text.encode().splitlines():
        return False
    temporary = path.with_name(f".{path.name}.{os.getpid()}")
    try:
        temporary.write_text(text, encoding="utf-8")
        temporary.replace(path)
    except OSError as error:
        if temporary.exists():
            temporary.unlink()
        message = f"cannot write {path}: {error.strerror}"
        raise ContentError.of("unwritable", message, help="use --no-lock to install without one") from error
    return True


def read_lock(path: Path, *, required: bool = False) -> Lock:
    """Parse the lock file at `path`. A missing file gives an empty lock, or an error if `required` is true.

    Raises ContentError with one diagnostic for each invalid line.
    """
    try:
        lines = decode_utf8(path.read_bytes(), str(path), comment=r"^\s*#").split("\n")
    except FileNotFoundError as error:
        if not required:
            return Lock({})
        help_ = "create it with `pyplay install -r` or `pyplay mirror lock`"
        raise ContentError.of("no-lock", f"{path} not found", help=help_) from error
    except PlaybookError as error:
        raise ContentError(error.diagnostics) from error
    except OSError as error:
        raise ContentError.of("bad-lock", f"{path} cannot be read: {error}") from error
    entries: dict[str, LockEntry | LockedProvider] = {}
    errors: list[Diagnostic] = []
    for number, line in enumerate(lines, 1):
        if not line.strip() or line.lstrip().startswith("#"):
            continue
        entry, origin = _parse_line(line), Origin(str(path), number, 1)
        if entry is None:
            errors.append(_bad_line_error(line, origin))
        elif entries.setdefault(str(entry), entry) is not entry:
            errors.append(Diagnostic("bad-lock", f"the {entry} is locked twice", origin, help="keep one of the lines"))
    if errors:
        raise ContentError(errors)
    content = {(entry.kind, entry.name): entry for entry in entries.values() if isinstance(entry, LockEntry)}
    return Lock(content, tuple(entry for entry in entries.values() if isinstance(entry, LockedProvider)))


def _format_line(*fields: str) -> str:
    return " ".join(_NEEDS_QUOTING.sub(lambda match: quote(match[0]), word) for word in fields)


def _parse_line(line: str) -> LockEntry | LockedProvider | None:
    kind, *fields = map(unquote, line.split())
    hashes = tuple(fields[4 if kind == _PROVIDER else 3 :])
    if not hashes or not all(digest.startswith(_SCHEMES) for digest in hashes):
        return None
    name, version = fields[:2]
    if kind == _PROVIDER and is_version(version):
        return LockedProvider(name, version, fields[2], fields[3], hashes)
    is_collection = (
        kind == ContentKind.COLLECTION and is_collection_name(name) and (is_version(version) or version == ANY)
    )
    if is_collection or (kind == ContentKind.ROLE and is_role_name(name)):
        return LockEntry(ContentKind(kind), name, version, fields[2], hashes)
    return None


def _unknown_part(line: str) -> str:
    """Describe the part of an invalid `line` that a later format may have added. Return "" if it is only damaged."""
    kind, *fields = line.split()
    if kind not in (*ContentKind, _PROVIDER):
        return f"the entry '{kind}'" if _KIND.fullmatch(kind) and (fields or "=" in kind) else ""
    for field in fields[4 if kind == _PROVIDER else 3 :]:
        if not field.startswith(_SCHEMES) and (key := _KEY.match(field)):
            return f"the key '{key[0]}'"
    return ""


def _bad_line_error(line: str, origin: Origin) -> Diagnostic:
    if line.startswith(_CONFLICT_MARKERS):
        help_ = "keep the lines that you want, and remove the conflict markers"
        return Diagnostic("bad-lock", "the lock has a merge conflict", origin, help=help_)
    if unknown := _unknown_part(line):
        message = f"this pyplay does not know {unknown}; a newer release has probably written the lock"
        return Diagnostic("bad-lock", message, origin, help="upgrade pyplay")
    message = "each line of the lock must have the form `KIND NAME VERSION [PLATFORM] SOURCE HASH…`"
    return Diagnostic("bad-lock", message, origin, help="remove the line and run `pyplay install -r` again")


def mirror_name(name: str) -> str:
    """Return `name` if it has the form OWNER.NAME. Otherwise use the owner `local`: `nginx` → `local.nginx`.

    Mirrors need an OWNER.NAME and a version for everything, but a role from a repository or directory may have neither.
    """
    parts = (name := name.replace("/", "_")).split(".")
    return name if len(parts) == 2 and all(parts) else "local." + "_".join(parts)


def mirror_versions(entry: LockEntry) -> list[str]:
    """Return the versions under which a mirror may list `entry`, the preferred one first.

    A role may have no version, or its version may be a branch that has moved since it was mirrored. Such a role gets a
    version derived from its content hash, such as `0-3fa9c1d2e4b7`.
    """
    versions = [entry.version] if is_tag(entry.version) else []
    if entry.kind is ContentKind.COLLECTION or (versions and entry.by_name):
        return versions
    return [*versions, "0-" + hashlib.sha256(entry.content_hash.encode()).hexdigest()[:12]]
