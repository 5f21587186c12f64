"""Choose the name and version under which a mirror lists a role.

Mirrors need an OWNER.NAME and a version for everything, but a role from a repository or directory may have neither.
"""

from __future__ import annotations

import hashlib
from typing import TYPE_CHECKING

from pyplay.content.names import ContentKind
from pyplay.content.versions import is_tag

if TYPE_CHECKING:
    from pyplay.content.lock import LockEntry


def mirror_name(name: str) -> str:
    """Return `name` if it has the form OWNER.NAME. Otherwise use the owner `local`: `nginx` → `local.nginx`."""
    parts = name.split(".")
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
