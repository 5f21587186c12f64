"""Request the files of a tree, such as an unpacked archive or a checkout, from a host, and validate its answer.

`resources.members` is the host's side.
"""

from __future__ import annotations

import json
from collections.abc import Sequence
from typing import Any, NamedTuple

from pyplay.base.source.booleans import read_boolean
from pyplay.base.source.prefixes import short_name
from pyplay.base.source.shapes import ModuleOptions, is_list, is_map
from pyplay.ledger.model import Claim, Key
from pyplay.ledger.readings import FILE_ATTRIBUTES, FileState, Manifest
from pyplay.ledger.resources.model import Attributes

_MAX_TEXT = 256  # the longest value in a file's state
_MAX_URL = 8192


class TreeState(NamedTuple):
    """A host's answer about one tree. `read_members` and `read_tree` on the host have the details.

    Attributes:
        attributes: Those of the tree itself, such as a checkout's commit. None if it is gone.
        states: The state of each file, or None if it is missing.
        listed: The paths in each of the requested listings.
        below: All paths below the tree's directory, if they were requested.
        later: For each listed file that has changed since its listing was made, what has changed.
    """

    attributes: Attributes | None
    states: dict[str, FileState | None]
    listed: list[list[str]]
    below: list[str]
    later: dict[str, str]


def top_of(key: Key) -> str:
    """Return the directory of a tree. In an identity of the form `PATH#SELECTOR`, a `#` in the path is `//23`."""
    return key.identity if key.kind in ("path", "checkout") else key.id.file.replace("//23", "#")


def recursive_aspects(claim: Claim, args: ModuleOptions) -> set[str]:
    """Return the attributes that a `file` task with `recurse` sets on all that is below its directory."""
    if short_name(claim.module) != "file" or not read_boolean(args.get("recurse")):
        return set()
    return {"owner", "group", "mode"}.intersection(claim.watched)


def tree_request(
    key: Key, claim: Claim, args: ModuleOptions, manifest: Manifest, listings: Sequence[str] = (), *, below: bool
) -> dict[str, Any]:
    """Return the request for the files in `manifest` and `listings`. `below` adds all else in the tree's directory."""
    # `state[0]` is a file's type, or None if that is not compared. The host then does not read the file's content.
    request: dict[str, Any] = {
        "top": top_of(key),
        "paths": "".join(f"{path}\0" for path, state in manifest.items() if state[0] is not None),
        "unhashed": "".join(f"{path}\0" for path, state in manifest.items() if state[0] is None),
        "listings": list(listings),
    }
    if below:
        request["below"] = top_of(key)
    if short_name(claim.module) == "git":
        request["git"] = {"program": args.get("executable") or "", "remote": args.get("remote") or "origin"}
    return request


def tree_state(text: object) -> TreeState | None:
    """Return the answer that a host has sent as JSON `text`, or None if that is not one."""
    try:
        answer = json.loads(text) if isinstance(text, str) else None
    except ValueError, RecursionError:
        return None
    if not is_map(answer):
        return None
    attributes, states, listed, below, later = map(answer.get, TreeState._fields)
    if not (is_map(states) and is_list(listed) and is_map(later) and all(map(_is_state, states.values()))):
        return None
    if not all(is_list(paths) and all(isinstance(path, str) for path in paths) for paths in (*listed, below)):
        return None
    own: dict[str, Any] | None = None  # the tree's own attributes, of which only those of a checkout are accepted
    if is_map(attributes):
        own = {}
        for name in {"commit", "repo"}.intersection(attributes):
            value = attributes[name]
            own[name] = str(value)[:_MAX_URL] if value else value
    return TreeState(own, dict(states), list(listed), list(below or ()), dict(later))


def _is_state(state: object) -> bool:
    """Whether `state` is a valid `FileState`, or None for a missing file."""
    if state is None:
        return True
    if not is_list(state) or len(state) != len(FILE_ATTRIBUTES):
        return False
    return all(value is None or (isinstance(value, str) and len(value) <= _MAX_TEXT) for value in state)
