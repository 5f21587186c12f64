"""Checking the resources that a call reports against what the controller knows of that call."""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

from pyplay.resources.entries import BadEntryError
from pyplay.resources.model import DIGESTS, Change
from pyplay.source.shapes import is_scope_name

if TYPE_CHECKING:
    from collections.abc import Mapping, Sequence

    from pyplay.resources.declarations import Wish
    from pyplay.resources.model import Resource

_COMPANIONS = ("path", "group")  # the kinds that other resources may imply


def check_consistent(resources: Sequence[Resource], result: Mapping[str, Any], endpoint: str) -> None:
    """Raise BadEntryError unless `resources` match the `result` and are in the scope of the call."""
    for each in resources:
        if each.changes and not result.get("changed") and not result.get("failed"):
            raise BadEntryError("one of them changes, but the result says 'changed: false'")
        if each.endpoint != endpoint:
            raise BadEntryError("one of them has an endpoint that the task does not name")


def check_kinds(resources: Sequence[Resource], kind: str) -> None:
    """Raise BadEntryError if a module that manages `kind` (empty: nothing) claims something else."""
    allowed = (kind, *_COMPANIONS) if kind else ()
    if any(each.id.kind not in allowed and each.change is not Change.READ for each in resources):
        raise BadEntryError("one of them is of a kind that the module does not manage")


def check_declared(resources: Sequence[Resource], wish: Wish) -> None:
    """Raise BadEntryError unless the resources match what the declaration derives from the arguments."""
    check_kinds(resources, wish.kind)
    if wish.endpoint and not is_scope_name(wish.endpoint):
        raise BadEntryError("their endpoint is not a valid name")
    for each in resources:
        name = each.id.identity.partition("#")[2] if wish.file else each.id.identity
        # Other hosts act on what is recorded for an endpoint, so implied resources are not allowed there.
        is_shared = wish.endpoint and each.change is not Change.READ
        must_be_named = is_shared or (each.id.kind == wish.kind != "path" and not each.implied)
        if must_be_named and (each.id.kind != wish.kind or name not in (*wish.names, wish.file or None)):
            raise BadEntryError("one of them is not named by the task")


def check_unaltered(resources: Sequence[Resource], args: Mapping[str, Any]) -> None:
    """Raise BadEntryError if an attribute's new value differs from the option of the same name."""
    for each in resources:
        for name, value in (each.after or {}).items() if each.changes and not each.implied else ():
            asked = args.get(name)
            comparable = type(asked) is type(value) or (isinstance(asked, str) and isinstance(value, str))
            if comparable and asked != value and name not in (*DIGESTS, *each.moving):
                raise BadEntryError(f"the attribute '{name}' does not match the option's value")
