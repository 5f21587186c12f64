"""The names and versions under which mirrors list roles that have no owner or no usable version."""

from __future__ import annotations

import hashlib
from typing import TYPE_CHECKING

from pyplay.content.names import Kind
from pyplay.content.versions import is_tag

if TYPE_CHECKING:
    from pyplay.content.lock import Locked


def mirror_name(name: str) -> str:
    """Return `name` if it has the form OWNER.NAME, else the name with the owner `local`."""
    parts = name.split(".")
    return name if len(parts) == 2 and all(parts) else "local." + "_".join(parts)


def mirror_versions(entry: Locked) -> list[str]:
    """Return the versions under which a mirror may list `entry`, the preferred one first.

    A role that has no version, or whose branch has moved since it was mirrored, gets one made from its content.
    """
    own = [entry.version] if is_tag(entry.version) else []
    if entry.kind is Kind.COLLECTION or (own and entry.by_name):
        return own
    return [*own, "0-" + hashlib.sha256(entry.content_hash.encode()).hexdigest()[:12]]
