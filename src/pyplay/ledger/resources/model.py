"""A resource and its change, as a module call reports it.

`file: {path: /etc/motd, mode: "0600"}` may give a `Resource` with the id `("path", "/etc/motd")` and the change UPDATE,
whose `before` and `after` differ in `mode`.
"""

from __future__ import annotations

import hashlib
import re
from collections.abc import Mapping
from dataclasses import field
from enum import StrEnum
from typing import Any, NamedTuple

from pyplay.base.dataclass import dataclass
from pyplay.ledger.resources.undo_data import UndoData
lazy from pyplay.base.source.shapes import JsonObject

FILE_CONTENT = "file_content"
"""The attribute that holds the digest of the whole file, in a resource that is part of a file (such as a line).

The file's path is the first item of the resource's `writes`.
"""
DIGESTS = frozenset({"content", FILE_CONTENT, "password"})
"""The attributes that hold SHA-1 digests. They are never shown, since a short secret can be guessed from one."""

type Attributes = Mapping[str, Any]
"""The state of a resource, such as its `mode` and `owner`. None stands for a resource that does not exist."""


def text_digest(text: str) -> str:
    """Return the digest that a host reports for `text`."""
    return hashlib.sha1(text.encode("utf-8", "surrogateescape"), usedforsecurity=False).hexdigest()


def is_open_to_others(path: Attributes) -> bool:
    """Whether the mode of a path lets every user read it or, for a directory, enter it."""
    return str(path.get("mode")).endswith(
        ("1", "3", "5", "7") if path.get("type") == "directory" else ("4", "5", "6", "7")
    )


class Change(StrEnum):
    """What happens to a resource."""

    NONE = "none"
    READ = "read"
    CREATE = "create"
    UPDATE = "update"
    REPLACE = "replace"  # remove the old one, then create the new one
    CREATE_THEN_REMOVE = "create_then_remove"
    REMOVE = "remove"


_NO_CHANGE = Change.NONE, Change.READ


_DIGEST_IN_IDENTITY = re.compile(r"(?:(?<=#line:)|(?<=#edit:)|^)[0-9a-f]{12}(?=\*|$)")


class ResourceId(NamedTuple):
    """Identifies a resource on its machine or endpoint, for example `("package", "nginx")`."""

    kind: str
    identity: str

    @property
    def file(self) -> str:
        """The path of the resource itself, or of the file that it is a part of. A `#` in that stays escaped."""
        return self.identity if self.kind == "path" else self.identity.partition("#")[0]

    @property
    def without_digest(self) -> str:
        """The identity without the digest of a task's text, against which a reader could test guesses at a secret."""
        return _DIGEST_IN_IDENTITY.sub("(hidden)", self.identity) if self.kind in ("part", "at_job") else self.identity


def kind_name(kind: str, identity: str) -> str:
    """Return what the output calls a resource of `kind`. A part of a file is a line or a block."""
    if kind != "part":
        return kind
    return "block" if identity.partition("#")[2].startswith("block:") else "line"


def resource_name(kind: str, identity: str) -> str:
    """Return what the output calls a resource, such as `package nginx`."""
    return f"{kind_name(kind, identity)} {identity}"


@dataclass(frozen=True, slots=True, kw_only=True)
class Resource:
    """What one module call did to one resource, or would do to it.

    Attributes:
        id: Identifies the resource.
        change: What happens to the resource.
        endpoint: The cloud account, cluster or database that contains the resource. Empty if the resource is on
            the machine that ran the call.
        before: The attributes before the call, or None if the resource did not exist. `content` is a digest.
        after: The known attributes after the call, or None if the resource does not exist then.
        unknown: The attributes whose values are not known until the change is applied.
        moving: The attributes whose desired value changes over time, such as the `latest` version of a package or
            the head of a branch.
        derived: In a predicted change, the attributes that depend on the host's state and not only on the arguments.
        wanted: In a plan, if it needs no change: the attributes that the arguments ask for. None if not reported.
        exact: In a plan, if it changes: whether its attributes show all that the call does to it.
        needs: The resources that this one depends on, such as its parent directory, its owner, or the file that it
            is a part of.
        missing: Those of `needs` that did not exist when a plan ran the call in check mode.
        reads: The paths, with symlinks resolved, whose state determines the change. A trailing `/` means the whole
            tree.
        writes: The paths that the change modifies, in the same form as `reads`.
        opaque: Whether the change has further, unknown effects, such as those of a package's install scripts.
        edit: For a changed part of a file, the digests of the whole file before and after the change.
        secret: The attributes that the ledger stores encrypted.
        cause: Why a plan changes the resource. It is `drift` if the host has changed, `wanted` if the playbook has
            changed, or `both`. It is empty if the ledger has no information.
        implied: Whether the task affects the resource without naming it, like a parent directory or a package's
            dependency. Only the call that changes such a resource reports it.
        undo_data: The data needed to undo the change. It is secret, and is never compared with a plan.
        contents: For a directory that a plan removes, what it holds (see `contents.py`).
        members: For an archive in a plan, the first 12 digits of the `text_digest` of each of its paths, with spaces
            between them. Empty if its paths are not known.
        discards: For a checkout, a digest of the local modifications that the call discards.
        listing: For a tree, the files that the call manages in it, packed. Only the host unpacks it.
    """

    id: ResourceId
    change: Change
    endpoint: str = ""
    before: Attributes | None = None
    after: Attributes | None = None
    unknown: tuple[str, ...] = ()
    moving: tuple[str, ...] = ()
    derived: tuple[str, ...] = ()
    wanted: tuple[str, ...] | None = field(default=None, compare=False)
    exact: bool = field(default=False, compare=False)
    needs: tuple[ResourceId, ...] = ()
    missing: tuple[ResourceId, ...] = ()
    reads: tuple[str, ...] = ()
    writes: tuple[str, ...] = ()
    opaque: bool = False
    edit: tuple[str, ...] = ()
    secret: tuple[str, ...] = ()
    cause: str = ""
    implied: bool = False
    undo_data: UndoData = field(default_factory=UndoData)
    contents: JsonObject | None = None
    members: str = ""
    discards: str = field(default="", compare=False)
    listing: str = field(default="", compare=False)

    @property
    def changes(self) -> bool:
        """Whether the resource is altered."""
        return self.change not in _NO_CHANGE

    @property
    def rewrites(self) -> bool:
        """Whether the resource is a path that may get other content, or other files."""
        before = self.before or {}
        after = self.after or {}
        has_new_content = "content" in after and after["content"] != before.get("content")
        return has_new_content or "content" in self.unknown or "files" in self.unknown

    @property
    def removes_directory(self) -> bool:
        """Whether the resource is a directory that is removed."""
        return self.change is Change.REMOVE and (self.before or {}).get("type") == "directory"
