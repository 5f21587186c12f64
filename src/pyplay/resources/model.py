"""A resource and its change, as a module call reports it."""

from __future__ import annotations

from dataclasses import field
from enum import StrEnum
from typing import TYPE_CHECKING, Any, NamedTuple

from pyplay.startup.dataclass import dataclass

if TYPE_CHECKING:
    from collections.abc import Mapping

FILE_CONTENT = "file_content"
"""For a resource that is part of a file, such as a line: the attribute that holds the digest of the whole file.

The file's path is the first entry of the resource's `writes`.
"""
DIGESTS = frozenset({"content", FILE_CONTENT, "password"})
"""The attributes that are SHA-1 digests. They are never shown: a digest lets a short secret be guessed."""


class Change(StrEnum):
    """What happens to a resource."""

    NONE = "none"
    READ = "read"
    CREATE = "create"
    UPDATE = "update"
    REPLACE = "replace"  # remove the old one, then create the new one
    CREATE_THEN_REMOVE = "create_then_remove"
    REMOVE = "remove"


_IDLE = Change.NONE, Change.READ


class ResourceId(NamedTuple):
    """A resource within its scope: its kind (`path`, `package`, `user` …) and its canonical identity."""

    kind: str
    identity: str


@dataclass(frozen=True, slots=True, kw_only=True)
class Resource:
    """What one call did to one resource, or would do.

    Attributes:
        id: Which resource it is.
        change: What happens to it.
        endpoint: The cloud account, cluster or database that it is in; empty if it is on the machine that ran the call.
        before: Its attributes before the call, None if it did not exist. `content` is a digest.
        after: Its attributes after the call as far as they are known, None if it does not exist then.
        unknown: The attributes that are known only after apply.
        moving: The attributes whose wanted value changes with time: the version of `latest`, the head of a branch.
        derived: The attributes of a predicted change that follow from the host's state, not from the arguments alone.
        needs: Its dependencies: its parent directory, its owner, the file that it is a part of.
        missing: Those of `needs` that did not exist when a plan examined it in check mode.
        reads: The real paths whose state decides the change. A trailing `/` means the whole tree.
        writes: The real paths that the change alters, written the same way.
        opaque: Whether the change has further, unknown effects, such as those of a package's scripts.
        edit: If it is part of a file and was changed: the digests of the whole file before and after.
        secret: The attributes that the ledger encrypts ("seals").
        cause: Why a plan changes it: the host has changed (`drift`), the playbook has (`wanted`), or `both`.
            Empty if the ledger cannot tell.
        implied: Whether the task affects it without naming it, like a parent directory or a dependency. Only the call
            that changes it reports it; later calls do not.
        kept: The data needed to undo the change (`resources.kept`). It is secret, and never compared with a plan.
    """

    id: ResourceId
    change: Change
    endpoint: str = ""
    before: Mapping[str, Any] | None = None
    after: Mapping[str, Any] | None = None
    unknown: tuple[str, ...] = ()
    moving: tuple[str, ...] = ()
    derived: tuple[str, ...] = ()
    needs: tuple[ResourceId, ...] = ()
    missing: tuple[ResourceId, ...] = ()
    reads: tuple[str, ...] = ()
    writes: tuple[str, ...] = ()
    opaque: bool = False
    edit: tuple[str, ...] = ()
    secret: tuple[str, ...] = ()
    cause: str = ""
    implied: bool = False
    kept: Mapping[str, Any] = field(default_factory=dict[str, Any])

    @property
    def changes(self) -> bool:
        """Whether the resource is altered."""
        return self.change not in _IDLE
