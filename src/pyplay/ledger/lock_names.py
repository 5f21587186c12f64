"""The names of the ledger's locks, and which of them conflict.

An apply locks its own hosts as a whole. On a delegate or an endpoint, it locks only the resources that it changes. So
applies to different hosts can share a delegate. If it checks a line of a file there, it also takes a shared lock on the
file, because it would stop if another apply edited that file meanwhile.
"""

import re
from collections.abc import Collection, Mapping

from pyplay.ledger.model import WORKSPACE, Holder

_RESOURCE = "resource "
_SHARED = "/"
_SHARING_HOLDER = re.compile(rf"^({_RESOURCE}\w+){_SHARED}\w+")


def scope_lock(scope: str) -> str:
    """Return the name of the lock for `scope`."""
    return f"host {scope}"


def resource_lock(scope: str, digest: str, *, shared_by: str = "") -> str:
    """Return the name of the lock for one resource in `scope`, which is known by a `digest`.

    With `shared_by`, the id of a holder, it is that holder's shared lock.
    """
    return f"{_RESOURCE}{digest}{_SHARED + shared_by if shared_by else ''} {scope_lock(scope)}"


def conflicting_locks(names: Collection[str], held: Mapping[str, Holder]) -> dict[str, Holder]:
    """Return those of the `held` locks that conflict with one of `names`.

    A lock conflicts with itself and with the workspace's. The lock for a resource also conflicts with its scope's.
    A shared lock conflicts as the resource's does, except with another shared one.
    """
    if WORKSPACE in names:
        return dict(held)
    wanted = {*names, WORKSPACE}
    excluded = {*wanted, *map(_enclosing_lock, names), *map(_exclusive_lock, names)}
    return {
        name: holder
        for name, holder in held.items()
        if name in excluded or _enclosing_lock(name) in wanted or _exclusive_lock(name) in wanted
    }


def _exclusive_lock(name: str) -> str:
    """For a shared lock, return the ordinary one of its resource. Return any other `name` as it is."""
    return _SHARING_HOLDER.sub(r"\1", name)


def _enclosing_lock(name: str) -> str:
    """For the lock of a resource, return that of its scope. Return any other `name` as it is."""
    return name.removeprefix(_RESOURCE).partition(" ")[2] if name.startswith(_RESOURCE) else name


def shown_name(name: str) -> str:
    """Return what the lock `name` covers, for a message."""
    if name == WORKSPACE:
        return "the workspace"
    return f"resources on {_enclosing_lock(name)}" if name.startswith(_RESOURCE) else name
