"""Collection and role names, and the fields of a requirement."""

from __future__ import annotations

import re
from enum import StrEnum

from pyplay.diagnostics.model import Origin  # noqa: TC001  # the dataclass fields are inspected at run time
from pyplay.startup.dataclass import dataclass

DEFAULT_HOST = "galaxy.ansible.com"
"""The default Galaxy host."""
_PART = re.compile(r"[a-z_][a-z0-9_]*", re.ASCII)
_ROLE = re.compile(r"[A-Za-z0-9_][A-Za-z0-9_.+-]*", re.ASCII)


class Kind(StrEnum):
    """The kind of content: role or collection."""

    COLLECTION = "collection"
    ROLE = "role"


class Origins(StrEnum):
    """The types of places that a requirement may name."""

    GALAXY = "galaxy"
    GIT = "git"
    URL = "url"
    FILE = "file"
    DIR = "dir"
    SUBDIRS = "subdirs"


@dataclass(frozen=True, slots=True)
class Requirement:
    """One requirement. `name` is empty if only its place determines it; `place` is a URL or path, `server` a Galaxy.

    `version` is a range for collections of a Galaxy, and a branch, tag or commit for a repository. The type of every
    repository is GIT; `scm` is the program that clones it.
    """

    kind: Kind
    name: str
    type: Origins
    place: str = ""
    version: str = ""
    server: str = ""
    subdirectory: str = ""
    signatures: tuple[str, ...] = ()
    origin: Origin | None = None
    scm: str = "git"

    @property
    def shown(self) -> str:
        """Its name in messages."""
        return self.name or self.place


@dataclass(frozen=True, slots=True)
class Address:
    """The address of a collection or role. `host` is part of the name, not a download location."""

    host: str
    namespace: str
    name: str

    def __str__(self) -> str:
        return f"{self.namespace}.{self.name}"


def address_of(name: str, host: str = DEFAULT_HOST) -> Address:
    """Return the address of NAMESPACE.NAME at `host`."""
    namespace, _, short = name.partition(".")
    return Address(host, namespace, short)


def is_collection_name(name: str) -> bool:
    """Whether `name` is NAMESPACE.NAME, both of small letters, digits and underscores."""
    parts = name.split(".")
    return len(parts) == 2 and all(map(_PART.fullmatch, parts))


def is_role_name(name: str) -> bool:
    """Whether `name` may be the directory of a role."""
    return _ROLE.fullmatch(name) is not None
