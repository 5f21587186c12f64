"""Carry out the removals on one machine, in order. A removal deletes a resource or restores its former state.

Some resources, such as files, are handled *directly* by pyplay's own undo module, which takes many resources in one
call. Any other resource is undone by the module that manages it (see `by_module`).

This code runs in a worker as a *direct call*, a series of module calls without a playbook (see `direct_calls`).

A real run stops at the first resource that is not removed, because that one may need those that come after it.

A removal's *claim* is the ledger's record of the task that made the resource. Its *route* has the variables that chose
the task's user, such as `ansible_become_user`. `ledger/resources/kept.py` explains the keys of the *undo data*.
"""

from __future__ import annotations

import json
import re
from functools import reduce
from itertools import chain, groupby
from pathlib import Path
from typing import TYPE_CHECKING, Any, cast

import pyplay
from pyplay.diagnostics.errors import AuthorError, BecomeError, HostUnreachable, RunnerError
from pyplay.ledger.documents import MACHINE, update
from pyplay.ledger.drift import groups_of
from pyplay.ledger.machines import may_use
from pyplay.ledger.resources.contents import describe_contents, validate_contents
from pyplay.ledger.resources.kept import PLACE, merge_undo_data, with_texts
from pyplay.ledger.resources.kinds import kind_of
from pyplay.planning.model.removals import Disposition, Neighbours, Removal, RemovalAnswer, Status
from pyplay.planning.record.examine import place_of
from pyplay.planning.record.protocol import IDS, readers_of
from pyplay.planning.remove.by_module import MAX_REASON_LENGTH, ModuleUndo, failure
from pyplay.planning.remove.dispositions import describe
from pyplay.planning.remove.outcomes import batch_of
from pyplay.planning.remove.rules import bare_name
from pyplay.planning.render.removals_document import shown_reason
from pyplay.source.shapes import JsonObject, is_list, is_map
from pyplay.startup.dataclass import replace

if TYPE_CHECKING:
    from collections.abc import Iterator, Mapping, Sequence

    from pyplay.actions.base import Remote
    from pyplay.ledger.model import Claim
    from pyplay.ledger.resources.model import Attributes
    from pyplay.ledger.store.sql import Ledger
    from pyplay.planning.record.direct_mode import DirectAccess
    from pyplay.shipping.build import BuiltModule, ModuleBuilder

_MODULE = Path(pyplay.__file__).parent / "remote/module_utils/undo/take_back.py"
_MAX_CALL_BYTES = 4_000_000  # the size at which a batch of direct removals is split
_MAX_CALL_PATHS = 100  # a call runs to its end, so this many may still go after Ctrl-C
_UNREADABLE = {"written": False, "content": False, "configured": True, "directory": "used"}  # see `_undo_data`
_STOPS = (Status.LEFT, Status.FAILED)
_OTHER_PLACE = "it was made in another account or region than the one in use; check the environment and the profile"
_UNKNOWN_PLACE = (
    "it was not found, but may be in another account or region; if it is gone, drop it with `pyplay ledger forget`"
)
_OTHER_MACHINE = (
    "this name now belongs to another machine; drop its resources with `pyplay ledger forget`, "
    "or run `pyplay ledger rebind` if the machine has only moved"
)


class RemovalCall:
    """Carries out `removals`. If `check` is set, it only predicts their outcomes, with their `diff` if wanted.

    A removal is sent only to the machine that has reported its resource.
    """

    def __init__(self, ledger: Ledger, removals: Sequence[Removal], *, check: bool, diff: bool = False) -> None:
        self._diff = diff
        self._ledger, self._removals, self._check = ledger, removals, check
        self._leaving = {removal.key.id for removal in removals}
        self._users: list[Removal] = []  # if `check` is set, the user removals simulated so far
        # If `check` is set, the host's simulated state after the removals so far. It is sent back only to that host.
        self._state: Any = None

    async def __call__(self, connect: DirectAccess) -> list[RemovalAnswer]:
        """Return the outcomes in order. Unless `check` is set, stop at the first resource that is not removed."""
        outcomes: list[RemovalAnswer] = []
        for removals, items in self._calls():
            try:
                answers = await self._remove_with_actions(connect, removals, items)
            except HostUnreachable as error:
                return [*outcomes, failure({"msg": error})]
            except (AuthorError, BecomeError, RunnerError) as error:
                answers = [failure({"msg": error})] * len(removals)
            outcomes += answers
            stops = any(answer.halts or answer.status in _STOPS for answer in answers)
            if len(answers) < len(removals) or (stops and not self._check):
                break
        return outcomes

    async def _remove_with_actions(
        self, connect: DirectAccess, removals: Sequence[Removal], items: Sequence[Mapping[str, Any]]
    ) -> list[RemovalAnswer]:
        """Carry out the removals of one call, and run their `action_trigger` actions.

        Only the first removal of a call can have `before` actions, and only the last can have `after` actions.
        """
        first = removals[0]
        if (route := self._safe_route(first)) is None:
            return [RemovalAnswer(Status.LEFT, "cannot be undone: part of its record comes from another user's task")]
        identity = await connect.identify(route)
        recorded_machine = self._ledger.document(MACHINE, first.machine).body
        if not all(may_use(recorded_machine, identity, removal.key, removal.claim) for removal in removals):
            return [RemovalAnswer(Status.FAILED, _OTHER_MACHINE)] * len(removals)
        for removal in removals:
            connect(route).check_allowed(removal.claim.module)

        actions_before = () if self._check else first.before
        complaints, halts = await _run_actions(connect, self._ledger, actions_before)
        if halts:
            return [RemovalAnswer(Status.FAILED, "it is not removed", complaints=complaints, halts=True)]

        if items:
            answers = await self._remove_directly(connect(route, check_mode=self._check), items)
        else:
            answers = [await self._remove_by_module(connect, first)]

        are_all_done = len(answers) == len(removals) and not any(answer.status in _STOPS for answer in answers)
        actions_after = removals[-1].after if are_all_done and not self._check else ()
        later_complaints, halts = await _run_actions(connect, self._ledger, actions_after)
        answers[-1] = replace(answers[-1], complaints=(*complaints, *later_complaints), halts=halts)
        return answers

    def _safe_route(self, removal: Removal) -> Mapping[str, Any] | None:
        """Return the route that `removal` takes, or None if the resource must be left in place.

        A user other than root can forge the reports of their tasks. Such a report must not decide what another user
        writes or deletes.
        """
        undo_data, claim = self._undo_data(removal), removal.claim
        is_path = removal.key.kind == "path" and _is_direct(removal)
        if removal.disposition is Disposition.REMOVE and not kind_of(removal.key.kind).is_part:
            # For a path, the host checks that it belongs to the user who claims to have created it.
            return claim.route if is_path or not _other_creator(removal, undo_data) else None
        authors = self._authors_of_former_state(removal, undo_data, is_path=is_path)
        if authors <= _users_in_control(claim):
            return claim.route
        # If all of it comes from the file's owner, the file is restored with that user's own rights.
        user = cast("str | None", undo_data.get("first_user"))
        if is_path and authors == {user} and (removal.entry.attributes or {}).get("owner") == user:
            return next((other.route for other in removal.claims if other.limited_user == user), None)
        return None

    def _authors_of_former_state(self, removal: Removal, undo_data: JsonObject, *, is_path: bool) -> set[str]:
        """Return the users other than root who could have chosen the recorded data that `removal` writes back."""
        users = set(undo_data.get("users", ()))
        if removal.entry.kept not in ("", *removal.kept):  # `undo` uses attributes that earlier runs have recorded
            earlier = json.loads(self._ledger.content(removal.entry.kept) or "{}")
            users.update(earlier.get("users", ()))
            undo_data = {**undo_data, "owners": [*undo_data.get("owners", ()), *earlier.get("owners", ())]}
        # `owners` have only changed a path of their own. For that path, they count only if it may be setuid or setgid.
        if "owners" in undo_data and (not is_path or _may_be_set_id(_item(removal, undo_data)["former"] or {})):
            users.update(undo_data["owners"])
        return users

    def _calls(self) -> Iterator[tuple[list[Removal], list[dict[str, Any]]]]:
        """Group the removals into calls, and yield a pair (removals, items) for each call.

        `items` are the arguments for the undo module. They are empty unless the removals are direct.
        """
        groups = groupby(self._removals, lambda removal: (_is_direct(removal), self._safe_route(removal)))
        for (is_direct, route), group in groups:
            direct = is_direct and route is not None
            removals: list[Removal] = []
            items: list[dict[str, Any]] = []
            size = 0
            for removal in group:
                if removal.before and removals:  # actions can run only between two calls
                    yield removals, items
                    removals, items, size = [], [], 0
                removals.append(removal)
                if direct:
                    items.append(_item(removal, self._undo_data(removal)) | {"diff": self._diff})
                    size += len(json.dumps({**items[-1], "neighbours": None}))  # those are sent once for all items
                is_full = len(items) >= _MAX_CALL_PATHS and removal.key.kind == "path" and not self._check
                if not direct or removal.after or is_full or size > _MAX_CALL_BYTES:
                    yield removals, items
                    removals, items, size = [], [], 0
            if removals:
                yield removals, items

    def _undo_data(self, removal: Removal) -> Mapping[str, Any]:
        """Return the data that was saved for undoing the change.

        If the data cannot be decrypted, make the safe assumptions: pyplay did not write the content, and the former
        content cannot be restored.
        """
        contents = [self._ledger.content(digest) for digest in removal.kept]
        if None in contents:
            return _UNREADABLE
        undo_data = reduce(merge_undo_data, (json.loads(text) for text in contents if text), dict[str, Any]())
        try:
            undo_data = with_texts(self._ledger, undo_data)
        except LookupError:
            return _UNREADABLE
        lost = {name: False for name in ("content", "written") if name in undo_data.get("lost", ())}
        if _is_copied(removal):
            lost.pop("written", None)
        return lost | undo_data

    def _arguments(self, removal: Removal) -> Mapping[str, Any] | None:
        """Return the arguments of the call that made the resource, or None if they cannot be decrypted.

        An implied resource is reported only once, so its arguments are not encrypted again when the key changes. Those
        of the resource that it came with are used instead.
        """
        own = removal.claim
        sources = (other.claim for other in self._removals if other.key.id in own.along)
        claims = chain([own], (claim for claim in sources if claim.module == own.module))
        readings = (self._ledger.arguments(claim.arguments) for claim in claims)
        return next((arguments for arguments in readings if arguments is not None), None)

    async def _remove_by_module(self, connect: DirectAccess, removal: Removal) -> RemovalAnswer:
        """Carry out `removal` with the module that manages its resource, from the recorded arguments."""
        arguments = self._arguments(removal)
        if arguments is None:
            return RemovalAnswer(Status.FAILED, "its arguments are encrypted with another key")
        remote, arguments = connect.again(removal.claim.route, arguments, check_mode=self._check)
        undo_data = self._undo_data(removal)
        altered = undo_data.get("altered", removal.entry.attributes or {})
        if removal.key.kind == "group" and removal.disposition is Disposition.REMOVE:
            # The undo module only checks that the group is unused, apart from the users who are about to leave it.
            name = removal.key.identity
            leaving = [user.key.identity for user in self._users if _leaves_group(user, name)]
            [outcome] = await self._remove_directly(remote, [{"kind": "group", "id": name, "leaving": leaving}])
            if outcome.status is not Status.DONE:
                return outcome
        outcome = await ModuleUndo(removal, arguments, altered).run(remote, self._leaving, check=self._check)
        if outcome.status is Status.GONE and IDS in arguments and removal.entry.attributes is not None:
            place = await place_of(remote, removal.claim.module, arguments)
            made_in = json.loads(self._ledger.content(removal.entry.kept) or "{}").get(PLACE)
            # A cloud resource also seems to be gone if the call has looked in the wrong account or region.
            if place is not None and (not place or place != made_in):
                return RemovalAnswer(Status.FAILED, _OTHER_PLACE if place and made_in else _UNKNOWN_PLACE)
        if self._check and removal.key.kind == "user" and outcome.status is Status.DONE:
            self._users.append(removal)
        return outcome

    async def _remove_directly(self, remote: Remote, items: Sequence[Mapping[str, Any]]) -> list[RemovalAnswer]:
        """Send `items` to the undo module in one call, and return its answers in order."""
        options: dict[str, Any] = {"examiner": _undo_module, "check_mode": self._check}
        result = await remote.module("ansible.builtin.ping", {**_arguments_for(items), "state": self._state}, **options)
        answers = result.get("answers")
        if result.get("failed") or not is_list(answers) or not answers:
            return [failure(result)] * len(items)
        self._state = result.get("state")
        return [outcome_of(answer) for answer in answers[: len(items)]]


async def _run_actions(
    connect: DirectAccess, ledger: Ledger, actions: Sequence[Mapping[str, Any]]
) -> tuple[tuple[str, ...], bool]:
    """Run `actions`; return their failure messages, and whether the last failure stops the host."""
    complaints: tuple[str, ...] = ()
    for action in actions:
        if complaint := await connect.act(action, ledger):
            complaints += (complaint,)
            if not action["goes_on"]:
                return complaints, True
    return complaints, False


def _undo_module(_: BuiltModule, builder: ModuleBuilder) -> tuple[BuiltModule, None]:
    """Return the undo module, which is sent instead of `ping`. It has no name, so no playbook can call it."""
    return builder.with_parts(builder.build_file(_MODULE), *readers_of()), None


def _arguments_for(items: Sequence[Mapping[str, Any]]) -> dict[str, Any]:
    """Return the undo module's arguments. Items that have the same neighbours refer to one list."""
    distinct = {id(item["neighbours"]): item["neighbours"] for item in items if "neighbours" in item}
    numbers = {key: number for number, key in enumerate(distinct)}
    return {
        "items": [{**item, "neighbours": numbers.get(id(item.get("neighbours")))} for item in items],
        "neighbours": [_as_pairs(neighbours) for neighbours in distinct.values()],
    }


def _as_pairs(neighbours: Neighbours) -> list[list[str]]:
    return [[kind, identity] for identity, kind in neighbours.kinds.items()]


def _is_copied(removal: Removal) -> bool:
    """Whether the file's recorded content came from a `copy` or `template` task."""
    copies = (claim for claim in removal.claims if bare_name(claim.module) == "copy")
    return not removal.entry.accepted and any("content" in claim.watched for claim in copies)


def _leaves_group(user: Removal, group: str) -> bool:
    """Whether the removal `user`, which deletes or restores a user account, takes that user out of `group`."""
    is_member = _is_member(user.entry.attributes or {}, group)
    was_member = _is_member(user.former or {}, group)
    return user.disposition is Disposition.REMOVE or (is_member and not was_member)


def _is_member(user: Attributes, group: str) -> bool:
    return group in (user.get("group"), *groups_of(user))


def _users_in_control(claim: Claim) -> set[str]:
    """Return the users who decide what a call with the route of `claim` does: its user, and its login user."""
    return {claim.limited_user, claim.route.get("ansible_user", "")}


def _other_creator(removal: Removal, undo_data: JsonObject) -> str:
    """Return the user who reported that pyplay created the resource, unless that user controls `removal` anyway."""
    user = undo_data.get("first_user", "")
    return "" if user in _users_in_control(removal.claim) else user


def _may_be_set_id(attributes: Attributes) -> bool:
    """Whether a path with these attributes may be a setuid or setgid program."""
    mode = attributes.get("mode")
    is_plain_mode = isinstance(mode, str) and re.fullmatch("0?1?[0-7]{3}", mode)  # at most the sticky bit
    return attributes.get("type") != "directory" and not is_plain_mode


def _is_direct(removal: Removal) -> bool:
    """Whether pyplay's own undo module carries out `removal`. A rule says so with the value True."""
    return (removal.rule.remove if removal.disposition is Disposition.REMOVE else removal.rule.restore) is True


def _item(removal: Removal, undo_data: JsonObject) -> dict[str, Any]:
    """Return the description of a direct removal for the undo module."""
    entry, former, applied = removal.entry, removal.former, removal.entry.attributes
    if entry.key.kind == "path" and applied is not None and "altered" in undo_data:
        altered = undo_data["altered"]
        applied = {**applied, **altered}
        if former:  # what pyplay has not altered is not put back
            untouched = [name for name in ("owner", "group", "mode") if name not in altered and applied.get(name)]
            former = {**former, **{name: applied[name] for name in untouched}}
    is_home = removal.rule.data and any(need.kind == "user" for need in entry.needs)
    return {
        "kind": entry.key.kind,
        "id": entry.key.identity,
        "module": bare_name(removal.claim.module),
        "implied": removal.is_implied,
        "with_data": removal.with_data and (is_home or entry.key.kind == "package"),
        "inventory": removal.contents,
        "applied": applied,
        "former": former,
        "kept": undo_data,
        "creator": _other_creator(removal, undo_data),
        "neighbours": removal.neighbours,
    }


def outcome_of(answer: object) -> RemovalAnswer:
    """Validate and return the outcome that a host reported."""
    if not is_map(answer) or answer.get("status") not in list(Status):
        return RemovalAnswer(Status.FAILED, "the host's answer is not valid")
    edited = _texts(answer.get("edited"))
    reason = str(answer.get("reason") or "")[:MAX_REASON_LENGTH]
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
        diff=diff if is_map(diff := answer.get("diff")) else None,
        contents=contents,
    )


def _texts(value: Any) -> tuple[str, ...]:
    """Return the strings in a list from a host, limited in number and length."""
    return tuple(text[:8192] for text in value[:100] if isinstance(text, str)) if is_list(value) else ()


async def remove_replaced(ledger: Ledger, removals: Sequence[Removal], connect: DirectAccess) -> RemovalAnswer:
    """Carry out and record `removals`, just before the task that replaces them. All must be in the same scope.

    Nothing is removed unless all of the removals still match the plan.
    """
    scope = removals[0].key.scope
    changing = [removal for removal in removals if removal.changes]
    entries = ledger.entries(scope)
    for removal in removals:
        now, then = entries.get(removal.key), removal.entry
        if now is None or (now.claims, now.ownership, now.tainted) != (then.claims, then.ownership, then.tainted):
            return RemovalAnswer(Status.LEFT, f"{describe(then)} has been recorded again since the plan")
    if obstacle := _first_failure(changing, await RemovalCall(ledger, changing, check=True)(connect)):
        return obstacle
    outcomes = await RemovalCall(ledger, changing, check=False)(connect)
    answered = zip(changing, outcomes, strict=False)
    completed = [(removal, outcome) for removal, outcome in answered if outcome.status in (Status.DONE, Status.GONE)]
    if len(completed) == len(changing):
        completed += [(removal, RemovalAnswer(Status.DONE)) for removal in removals if not removal.changes]
    update(ledger, lambda: batch_of(ledger.entries(scope), completed))
    complaints = tuple(text for outcome in outcomes for text in outcome.complaints)
    return _first_failure(changing, outcomes) or RemovalAnswer(Status.DONE, complaints=complaints)


def _first_failure(removals: Sequence[Removal], outcomes: Sequence[RemovalAnswer]) -> RemovalAnswer | None:
    """Return the outcome that explains why some of `removals` were not made, or None if all were made."""
    for removal, outcome in zip(removals, (*outcomes, RemovalAnswer(Status.FAILED, "no answer")), strict=False):
        if outcome.halts:
            return RemovalAnswer(Status.FAILED, outcome.complaints[-1])
        if outcome.status in (Status.LEFT, Status.FAILED):
            reason = shown_reason(removal, outcome.reason)
            return RemovalAnswer(outcome.status, f"{describe(removal.entry)} cannot be replaced: {reason}")
    return None
