"""Build the requests to pyplay's own undo module, and validate its answers.

That module runs on the host, and deletes or restores files, lines, packages and the like. One call has a list of items,
one for each resource. An item says how pyplay has left the resource, so that the host can refuse if it has changed.

Under the key `neighbours`, an item lists the resources that its removal must not harm: for a line, the other managed
lines of its file, and for a package or unit file, the managed services.
"""

import json
from collections import defaultdict
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import Any

import pyplay
from pyplay.base.shortening import shorten
from pyplay.base.source.shapes import JsonObject, is_list, is_map
from pyplay.ledger.model import LedgerEntry
from pyplay.ledger.resources.contents import describe_contents, validate_contents
from pyplay.ledger.resources.entries import resources_of
from pyplay.ledger.resources.model import Resource
from pyplay.ledger.resources.undo_data import UndoData
from pyplay.remote.module_utils.readability import is_public
from pyplay.remote.module_utils.resources.kinds import SURVEYS
from pyplay.state.calls.protocol import surveys_of
from pyplay.state.plan.model.removals import (
    IS_PUBLIC,
    Disposition,
    Link,
    Obstacle,
    Preserved,
    Removal,
    RemovalAnswer,
    Status,
)
from pyplay.state.removal.common.undo_data import applied_and_former
from pyplay.state.removal.common.undo_rules import bare_name
from pyplay.state.removal.execute.undo_by_module import MAX_REASON_LENGTH, with_loss
lazy from pyplay.tasks.hosts.access import HostAccess
lazy from pyplay.transport.shipping.build import BuiltModule

_MODULE = Path(pyplay.__file__).parent / "remote/module_utils/undo/revert.py"
_MAX_LINKS = 10_000


def uses_undo_module(removal: Removal) -> bool:
    """Whether pyplay's own undo module carries out `removal`. A rule says so with the value True."""
    return (removal.rule.remove if removal.disposition is Disposition.REMOVE else removal.rule.restore) is True


def build_undo_module(_: BuiltModule, access: HostAccess) -> tuple[BuiltModule, None]:
    """Return the undo module, which is sent instead of `ping`. It has no name, so no playbook can call it."""
    return access.builder.with_parts(access.builder.build_file(_MODULE), *surveys_of()), None


def item_for(removal: Removal, undo_data: UndoData, creator: str) -> dict[str, Any]:
    """Return the item for `removal`. If a `creator` is named, a path is deleted only if it belongs to that user."""
    entry = removal.entry
    applied, former = applied_and_former(removal, undo_data)
    is_home = removal.rule.data and any(need.kind == "user" for need in entry.needs)
    # Unless the host has a survey that finds the part of a third-party module, it can only revert the saved edits.
    by_edits = "file" in undo_data and not (former is None and entry.key.kind in SURVEYS)
    kind, identity = ("part", f"{entry.key.id.file}#edit:") if by_edits else entry.key.id
    return {
        "kind": kind,
        "id": identity,
        "module": bare_name(removal.claim.module),
        "implied": removal.is_implied,  # no task has named it, as with a package's dependency
        # `--with-data` lets the host delete data only for a home, a package, or a resource that is forced.
        "with_data": removal.with_data and (is_home or removal.force or kind == "package"),
        "links": [[link.path, link.text] for link in removal.own_links],
        "force": removal.force,
        "existing": removal.existing,
        "is_inexact": bool(removal.matched_by),
        "returns": removal.returns,
        "has_handlers": any(claim.notify for claim in removal.claims),
        # What a directory held when the user saw the removal. It stays if it has more.
        "inventory": removal.probe.contents,
        # `applied` is the state in which pyplay has left the resource, and `former` the state to restore.
        "applied": applied,
        "former": former,
        # For a file, its content and readers before the first change. No other content may get more readers.
        "found": removal.found,
        "recorded_file": _recorded_file(entry),
        # For a path that a newer archive has overwritten, the content from that archive.
        "unpacked": removal.unpacked,
        "kept": undo_data,
        "creator": creator,
        "neighbours": removal.preserved,
    }


def _recorded_file(entry: LedgerEntry) -> str:
    """Return the real path of a file that the identity of `entry` names by its user, as in `~ann/.ssh/…`, or ""."""
    user, _, in_home = entry.key.id.file.partition("/")
    paths = [need.identity for need in entry.needs if need.kind == "path" and need.identity.endswith(f"/{in_home}")]
    return paths[-1] if paths and user.startswith("~") else ""


def size_of(item: Mapping[str, Any]) -> int:
    """Return the bytes that `item` adds to a call. Its neighbours do not count: they are sent once for all items."""
    return len(json.dumps({**item, "neighbours": None}))


def arguments_for(items: Sequence[Mapping[str, Any]]) -> dict[str, Any]:
    """Return the undo module's arguments. Items that have the same neighbours refer to one list."""
    # Items share their `Preserved` objects, so `id` finds the equal ones without comparing long lists.
    distinct = {id(item["neighbours"]): item["neighbours"] for item in items if "neighbours" in item}
    numbers = {key: number for number, key in enumerate(distinct)}
    return {
        "items": [{**item, "neighbours": numbers.get(id(item.get("neighbours")))} for item in items],
        "neighbours": [_as_pairs(neighbours) for neighbours in distinct.values()],
    }


def _as_pairs(neighbours: Preserved) -> list[list[str]]:
    return [[kind, identity] for identity, kind in neighbours.kinds.items()]


def outcome_of(answer: object) -> RemovalAnswer:
    """Validate and return the outcome that a host reported."""
    if not is_map(answer) or answer.get("status") not in list(Status):
        return RemovalAnswer(Status.FAILED, "the host's response is not valid")
    edited = _texts(answer.get("edited"))
    reason = shorten(str(answer.get("reason") or ""), MAX_REASON_LENGTH)
    contents = validate_contents(answer.get("contents"))
    if contents and "files" in contents:
        reason = f"{describe_contents(contents)}; cannot be undone"
    else:
        contents = None
    return RemovalAnswer(
        Status(answer["status"]),
        reason,
        _texts(answer.get("needed_by")),
        edited if len(edited) == 3 else (),  # the path, and its digests before and after
        tables=_texts(answer.get("tables")),
        diff={**diff, IS_PUBLIC: is_public(answer.get("barrier"))} if is_map(diff := answer.get("diff")) else None,
        contents=contents,
        loss=shorten(str(answer.get("loss") or ""), MAX_REASON_LENGTH),
        obstacle=Obstacle(answer["obstacle"]) if answer.get("obstacle") in list(Obstacle) else None,
        units=_texts(answer.get("units")),
        dangles=bool(answer.get("dangles")),
        quote=shorten(str(answer.get("quote") or ""), MAX_REASON_LENGTH),
    )


def links_in(answer: object) -> Mapping[str, tuple[Link, ...]]:
    """Validate the answer to a search for links, and return them by the path to which they lead."""
    rows = answer.get("links") if is_map(answer) else None
    by_target: defaultdict[str, tuple[Link, ...]] = defaultdict(tuple)
    for row in map(_texts, rows[:_MAX_LINKS] if is_list(rows) else ()):
        match row:
            case (path, text, target):
                by_target[target] += (Link(path, text),)
            case _:
                continue
    return by_target


def change_in(answer: JsonObject, removal: Removal) -> Resource:
    """Return the change that a host has saved for `removal`. Raises BadResourceError.

    A host reports no attributes for what it does not restore by itself, such as a checkout.
    """
    before, after = answer.get("before", removal.entry.attributes), answer.get("after", removal.former)
    change = "remove" if after is None else "update"
    kind, identity = removal.key.id
    entry = {"kind": kind, "id": identity, "change": change, "before": before, "after": after}
    [resource] = resources_of([{**entry, "kept": answer.get("kept")}])
    return with_loss(resource, outcome_of(answer).loss)


def _texts(value: Any) -> tuple[str, ...]:
    """Return the strings in a list from a host, limited in number and length."""
    return tuple(text[:8192] for text in value[:100] if isinstance(text, str)) if is_list(value) else ()
