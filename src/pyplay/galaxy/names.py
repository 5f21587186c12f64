"""Collection and role names, and the fields of a requirement."""

from __future__ import annotations

import re
from enum import StrEnum

from pyplay.base.dataclass import dataclass
from pyplay.base.diagnostics.model import Origin  # the dataclass fields are inspected at run time

DEFAULT_HOST = "galaxy.ansible.com"
"""The default Galaxy host."""
_NAME_PART = re.compile(r"[a-z_][a-z0-9_]*", re.ASCII)
_ROLE_NAME = re.compile(r"[A-Za-z0-9_][A-Za-z0-9_.+-]*", re.ASCII)


class ContentKind(StrEnum):
    """The kind of content: role or collection."""

    COLLECTION = "collection"
    ROLE = "role"


class SourceType(StrEnum):
    """The kind of location that a requirement comes from: the `type` key in `requirements.yml`."""

    GALAXY = "galaxy"
    GIT = "git"
    URL = "url"
    FILE = "file"
    DIR = "dir"
    SUBDIRS = "subdirs"


@dataclass(frozen=True, slots=True)
class Requirement:
    """One role or collection that a project requires.

    Attributes:
        name: The name. It is empty for a collection whose name is known only after it has been fetched from `location`.
        type: The kind of source. It is GIT for every repository, including Mercurial ones.
        location: A URL or path. For a Galaxy role that is installed under another name, the role's name on the server.
        version: A version range for a collection from Galaxy, or a branch, tag or commit for a repository.
        server: The Galaxy server that the requirement names in `source`, if any.
        subdirectory: The collection's directory within a repository.
        signatures: The URLs or paths of detached signatures.
        origin: Where the requirement is written.
        scm: The program that clones the repository: `git` or `hg`.
    """

    kind: ContentKind
    name: str
    type: SourceType
    location: str = ""
    version: str = ""
    server: str = ""
    subdirectory: str = ""
    signatures: tuple[str, ...] = ()
    origin: Origin | None = None
    scm: str = "git"

    @property
    def shown(self) -> str:
        """The name of the requirement in messages."""
        return self.name or self.location


@dataclass(frozen=True, slots=True)
class ContentAddress:
    """The full name of a collection or role in a mirror.

    `host` only distinguishes equal names from different Galaxy servers. Nothing is downloaded from that host.
    """

    host: str
    namespace: str
    name: str

    def __str__(self) -> str:
        return f"{self.namespace}.{self.name}"


def address_of(name: str, host: str = DEFAULT_HOST) -> ContentAddress:
    """Return the address of NAMESPACE.NAME at `host`."""
    namespace, _, short = name.partition(".")
    return ContentAddress(host, namespace, short)


def is_collection_name(name: str) -> bool:
    """Whether `name` has the form NAMESPACE.NAME, with only lowercase letters, digits and underscores in each part."""
    parts = name.split(".")
    return len(parts) == 2 and all(map(_NAME_PART.fullmatch, parts))


def is_role_name(name: str) -> bool:
    """Whether `name` is valid as the name of a role's directory, which may lie in a subdirectory: `vendor/web`."""
    return all(map(_ROLE_NAME.fullmatch, name.split("/")))
