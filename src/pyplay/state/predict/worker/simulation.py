"""Correct what a probe has found for the changes that earlier tasks are expected to make.

For example, one task writes a script, a second gives it the mode that it then has, and a third removes it. Each probe
sees the host as it is now, so the first two would create the file, and the third would have nothing to do. But in the
apply, the second has nothing to do, and the third removes the file. That is what a plan shows.

For each resource, `_state_of` applies the earlier changes to the state that the probe found. `_starting_from` then
works out the task's change from that state. Like every expectation, this changes nothing that an apply checks.
"""

from __future__ import annotations

from collections.abc import Iterable
from enum import Enum
from typing import Any, NamedTuple

from pyplay.base.dataclass import replace
from pyplay.base.source.shapes import is_list
from pyplay.ledger.resources.kinds import kind_of
from pyplay.ledger.resources.model import DIGESTS, FILE_CONTENT, Attributes, Change, Resource, text_digest
from pyplay.state.plan.model.forecast import Author, ExpectedChanges, is_part


class _Unknown(Enum):
    STATE = "the resource may or may not exist"


type _State = Attributes | _Unknown | None
"""The attributes that are known, or None if the resource does not exist."""


class ExpectedWork(NamedTuple):
    """What an item is expected to do, once the earlier tasks have made their changes.

    Attributes:
        resources: All that it manages.
        revised: Those of them to which it does something else than its probe has reported.
        may_change_unpredictably: Whether one of them may change in a way that cannot be told.
    """

    resources: tuple[Resource, ...] = ()
    revised: tuple[Resource, ...] = ()
    may_change_unpredictably: bool = False

    @property
    def changes(self) -> bool | None:
        """Whether the item changes a resource, or None if that is unknown."""
        if any(resource.changes for resource in self.resources):
            return True
        return None if self.may_change_unpredictably else False


def simulate(probed: Iterable[Resource], changes: ExpectedChanges, author: Author) -> ExpectedWork:
    """Return what becomes of the resources that `author` has `probed`, after the earlier `changes`."""
    states = [(each, _state_of(each, changes, author)) for each in probed if each.change is not Change.READ]
    # For each resource that the task names and that its probe would create, the state after the earlier tasks.
    created = [state for each, state in states if each.change is Change.CREATE and not each.implied]
    # If earlier tasks create all of these, the task no longer creates what comes along with them.
    already_exists = bool(created) and not any(state is None or state is _Unknown.STATE for state in created)
    resources: list[Resource] = []
    for resource, state in states:
        comes_with_creation = resource.implied and resource.change is Change.CREATE and resource.id.kind != "path"
        if already_exists and comes_with_creation:
            resources.append(replace(resource, change=Change.NONE))  # only a new user gets a group, for example
        elif state is _Unknown.STATE or state is resource.before:  # nothing better than the probe's finding is known
            resources.append(resource)
        else:
            resources.append(_starting_from(state, resource))
    revised = tuple(new for new, (old, _) in zip(resources, states, strict=True) if new is not old)
    has_unknown_state = any(state is _Unknown.STATE for _, state in states)
    return ExpectedWork(tuple(resources), revised, may_change_unpredictably=has_unknown_state)


def _state_of(resource: Resource, changes: ExpectedChanges, author: Author) -> _State:
    """Return the state in which the earlier `changes` leave `resource`."""
    may_come_with_package = changes.installs and resource.id.kind == "path" and resource.before is None
    state: _State = _Unknown.STATE if may_come_with_package else resource.before
    for earlier in changes.affecting(resource, author):
        state = _state_after(earlier, resource, state)
    return state


def _state_after(earlier: Resource, resource: Resource, state: _State) -> _State:
    """Return the state in which the change `earlier` leaves `resource`, which was in `state`."""
    if earlier.id == resource.id:
        return _overlaid(state, earlier)
    if is_part(earlier):
        return _state_after_edit(earlier, resource, state)
    if earlier.id.kind == "path" and earlier.after is None:  # removes its file, or a directory above it
        return None
    if earlier.id.kind == "path" and not earlier.rewrites:  # as for a new mode, also of a whole tree
        if resource.id.kind != "path":
            return state
        overwritten = set(earlier.after or ()) - {"type"}
        return _without(state, *overwritten)
    # The earlier change writes content, which leaves this resource in an unknown state. But an archive writes only its
    # `members`, which has the first 12 digits of the digest of each path.
    if not earlier.members:
        return _Unknown.STATE
    if text_digest(resource.id.file)[:12] not in earlier.members:
        return state
    if resource.id.kind == "path" and resource.after is None:
        return {}  # it will exist, which is all that its removal needs to know
    return _Unknown.STATE


def _state_after_edit(edit: Resource, resource: Resource, state: _State) -> _State:
    """Return the state of a file, or of one of its parts, after an `edit` of another part."""
    if resource.id.kind == "path":
        return _without(state, "content")
    content = (edit.before or {}).get("content")
    if content and state is not _Unknown.STATE and (state or {}).get("content") == content:
        return edit.after  # two patterns have found the same lines
    # A part's identity ends in `#` and the way in which it is found. A `replace` task ("edit:"), or one that removes
    # lines by a pattern or text, may find nothing now, and yet match the text that the earlier edit adds.
    selector = resource.id.identity.partition("#")[2]
    searches = selector.startswith("edit:") or (resource.after is None and selector.startswith(("regexp:", "text:")))
    return _Unknown.STATE if searches and edit.after is not None else state


def _overlaid(state: _State, change: Resource) -> _State:
    """Return `state` after a `change` of the same resource."""
    if change.after is None:
        return None
    known: Attributes = {} if state is None or state is _Unknown.STATE else state
    return {name: value for name, value in known.items() if name not in change.unknown} | dict(change.after)


def _without(state: _State, *names: str) -> _State:
    if state is None or state is _Unknown.STATE:
        return state
    return {name: value for name, value in state.items() if name not in names}


def _starting_from(state: Attributes | None, resource: Resource) -> Resource:
    """Return the change that the task of `resource` makes if it finds `state`."""
    if resource.after is None:
        return replace(resource, change=Change.NONE if state is None else Change.REMOVE)
    if state is None:
        return replace(resource, change=Change.CREATE, before=None, after=_declared_attributes(resource))
    declared = _declared_attributes(resource)
    found = resource.before or {}
    unknown = list(resource.unknown)
    if resource.change is Change.CREATE and resource.id.kind != "path":
        unknown = []  # the host chooses some attributes of a new resource, such as a user's id, but only once
    # The `derived` attributes depend on the state that the probe found, and not only on the task's arguments. So they
    # may not hold for `state`.
    for name in sorted(declared.keys() & resource.derived):
        old = state.get(name)
        new = declared[name]
        if "type" in resource.derived:  # as with `force: false`, they hold only for a file that the task itself creates
            del declared[name]
        elif is_list(old) and is_list(new):  # groups that are appended
            declared[name] = [*old, *(each for each in new if each not in old)]
        elif name not in DIGESTS and old not in (new, found.get(name)):  # the probe started from another value
            del declared[name]
            unknown.append(name)
    differs = any(state.get(name) != value for name, value in declared.items())
    change = Change.UPDATE if differs or unknown or _may_do_more(resource) else Change.NONE
    return replace(resource, change=change, before=state, after=declared, unknown=tuple(unknown))


def _declared_attributes(resource: Resource) -> dict[str, Any]:
    """Return the attributes that the task declares.

    If a resource needs no change, its probe reports all attributes. `wanted` then says which ones the task declares.
    """
    after = resource.after or {}
    declares_all = resource.changes or resource.wanted is None or kind_of(resource.id.kind).is_part
    names = after if declares_all else (*(resource.wanted or ()), *resource.derived)
    return {name: after[name] for name in names if name in after and name != FILE_CONTENT}


def _may_do_more(resource: Resource) -> bool:
    """Whether the task may change `resource` even if that has all the attributes that the probe has predicted."""
    kind = kind_of(resource.id.kind)
    if not resource.changes or kind.is_software:
        return False
    if kind.is_part:  # its text is unknown if its file does not exist yet
        return not resource.after
    return not resource.exact  # `exact` means that the attributes show all that the call does
