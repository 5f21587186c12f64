"""The order of those versions of a role that have no number, such as the commits of a branch.

A role's `index.json` records it: `{"versions": {"0-3fa9c1d2e4b7": {"branch": "main", "position": 12}}}`.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any, NamedTuple

from pyplay.base.source.shapes import is_map
from pyplay.galaxy.versions import is_numbered, newest_role
lazy from pyplay.galaxy.context import Commit

_DEFAULT_BRANCHES = ("", "HEAD", "main", "master")


class Place(NamedTuple):
    """A version's place in the history of `branch`. A later version has a higher `position`."""

    branch: str
    position: int


History = dict[str, Place]


def read_history(index: Any) -> History:
    """Return the places that a valid `index.json` records."""
    entries: Mapping[str, Any] = index["versions"] or {}
    return {
        version: Place(entry["branch"], entry["position"])
        for version, entry in entries.items()
        if is_map(entry) and isinstance(entry.get("branch"), str) and isinstance(entry.get("position"), int)
    }


def place_of(version: str, commit: Commit, history: History) -> Place:
    """Return the place of the `version` that holds `commit`.

    The position is the number of commits up to it. The tip of a branch comes last even if it has fewer, as it may after
    a rewrite of the history.
    """
    position = commit.depth
    if (old := history.get(version)) and old.branch == commit.branch:  # several commits may have the same files
        position = max(position, old.position)
    if commit.is_tip:
        others = (place for name, place in history.items() if name != version and place.branch == commit.branch)
        position = max(position, *(place.position + 1 for place in others), 0)
    return Place(commit.branch, position)


def default_version(versions: Sequence[str], history: History) -> str:
    """Return the version for a client that names none: the highest number, or else the main branch's newest commit."""
    if numbered := [version for version in versions if is_numbered(version)]:
        return newest_role(numbered)
    places = {version: history[version] for version in versions if version in history}
    order = {version: (place.branch in _DEFAULT_BRANCHES, place.position) for version, place in places.items()}
    return max(order, key=order.__getitem__, default="") or newest_role(versions)
