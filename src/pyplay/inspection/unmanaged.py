"""Find the *unmanaged changes* of a machine: the differences from its baseline that no task manages.

`find_changes` runs in a worker, and `describe_changes` in the controller, which knows what has drifted.
"""

from __future__ import annotations

import posixpath
import re
import stat
from fnmatch import translate
from pathlib import Path
from typing import TYPE_CHECKING, Any, NamedTuple

import pyplay
from pyplay.base.source.shapes import is_list
from pyplay.ledger.baselines import managed_fields

if TYPE_CHECKING:
    from collections.abc import Collection, Iterable, Mapping, Sequence

    from pyplay.ledger.baselines import FileState, Manifest
    from pyplay.ledger.model import LedgerEntry
    from pyplay.ledger.observed_files import ObservedFile
    from pyplay.tasks.actions.base import Remote
    from pyplay.tasks.hosts.access import HostAccess
    from pyplay.transport.shipping.build import BuiltModule

_PACKAGED_FILES = Path(pyplay.__file__).parent / "remote/module_utils/packaged_files.py"


class FileChange(NamedTuple):
    """`path` was created, changed or deleted. If it `is_packaged`, it now equals what a package has installed."""

    path: str
    change: str
    fields: Sequence[str]
    is_packaged: bool = False


async def find_changes(remote: Remote, baseline: Manifest, now: Manifest, ignored: Iterable[str]) -> list[FileChange]:
    """Return how `now` differs from `baseline`, without the `ignored` patterns. Raises as `Remote.module` does."""
    is_ignored = re.compile("|".join(translate(pattern + end) for pattern in ignored for end in ("", "/*"))).match
    differences = dict(baseline.differences(now))
    parents = {posixpath.dirname(path) for path in differences}
    changes: list[FileChange] = []
    # Links come last. Installing one package adds dozens, such as those in /etc/alternatives.
    links = {path for path in differences if (now.files.get(path) or baseline.files[path]).type == stat.S_IFLNK}
    for path, fields in sorted(differences.items(), key=lambda pair: (pair[0] in links, pair[0])):
        change = "created" if path not in baseline.files else "changed" if path in now.files else "deleted"
        # A new or deleted directory goes without saying if its members are listed.
        if not is_ignored(path) and (change == "changed" or path not in parents):
            changes.append(FileChange(path, change, fields))
    # No package has a digest of a link's target, nor can it account for a later change of the owner or mode.
    candidates = [
        path
        for path, change, fields, _ in changes
        if (change == "created" and not _is_open_to_all(now.files[path]))
        or (fields == ["content"] and now.files[path].type == stat.S_IFREG)
    ]
    packaged = await _packaged(remote, candidates) if candidates else ()
    return [change._replace(is_packaged=change.path in packaged) for change in changes]


def _is_open_to_all(state: FileState) -> bool:
    """Whether every user may write to a file or directory, which no package allows in /etc."""
    return state.type != stat.S_IFLNK and bool(state.mode & stat.S_IWOTH)


async def _packaged(remote: Remote, paths: Sequence[str]) -> Collection[str]:
    def build(_carrier: BuiltModule, access: HostAccess) -> tuple[BuiltModule, None]:
        return access.builder.build_file(_PACKAGED_FILES), None

    options: dict[str, Any] = {"examiner": build}
    packaged = (await remote.module("ansible.builtin.ping", {"paths": paths}, **options)).get("packaged")
    return set(map(str, packaged)).intersection(paths) if is_list(packaged) else ()


def describe_changes(
    changes: Iterable[FileChange],
    entries: Iterable[LedgerEntry],
    drifted: Collection[str],
    observed: Mapping[str, ObservedFile],
) -> tuple[list[dict[str, Any]], list[str]]:
    """Return the unmanaged ones among `changes`, the most suspicious first, and the paths of those from packages.

    `entries` are those of the machine. The files in `drifted` are already listed as drift.
    """
    named = [entry for entry in entries if entry.is_named]
    managed = [entry for entry in named if any(not claim.implied for claim in entry.claims)]
    paths = {entry.key.identity: entry for entry in managed if entry.key.kind == "path"}
    # By directory: a resource in it, or else the directory itself.
    neighbours = paths | {posixpath.dirname(entry.key.id.file): entry for entry in managed}
    hidden = {entry.key.id.file for entry in named if entry.is_hidden}
    hidden.update(path for path, file in observed.items() if file.is_hidden)
    described: list[dict[str, Any]] = []
    packaged: list[str] = []
    for path, change, all_fields, is_packaged in changes:
        covered = managed_fields(paths.get(path))
        fields = [name for name in all_fields if name not in covered]
        if path in drifted or not fields or ("type" in all_fields and "type" in covered):
            continue
        if is_packaged and path not in observed:
            packaged.append(path)
            continue
        neighbour = neighbours.get(posixpath.dirname(path)) if change == "created" else None
        is_hidden = any(f"{path}/".startswith(f"{secret}/") for secret in hidden)
        described.append(
            {
                "path": "(secret)" if is_hidden else path,
                "change": change,
                "attributes": fields if change == "changed" else [],
                "written_by": observed[path].task if path in observed else None,
                "beside": neighbour and [claim for claim in neighbour.claims if not claim.implied][-1].shown_name,
            }
        )
    return sorted(described, key=lambda each: not (each["written_by"] or each["beside"])), packaged
