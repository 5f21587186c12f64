"""Carry out the removals on one machine, in order. A removal deletes a resource or restores its former state.

Some resources, such as files, are handled *directly* by pyplay's own undo module, which takes many resources in one
call (see `undo_module`). Any other resource is undone by the module that manages it (see `by_module`).

This code runs in a worker, and calls modules without a playbook (see `direct_calls`).

A real run stops at the first resource that is not removed, because that one may need those that come after it.

A removal's *claim* is the ledger's record of the task that made the resource. Its *route* has the variables that chose
the task's user, such as `ansible_become_user`.
"""

from __future__ import annotations

import json
from itertools import chain, groupby
from typing import TYPE_CHECKING, Any

from pyplay.diagnostics.errors import AuthorError, BecomeError, HostUnreachable, RunnerError
from pyplay.ledger.documents import MACHINE, update
from pyplay.ledger.drift import groups_of
from pyplay.ledger.machines import may_use
from pyplay.ledger.resources.kept import PLACE
from pyplay.planning.model.removals import Disposition, Removal, RemovalAnswer, Status
from pyplay.planning.record.examine import place_of
from pyplay.planning.record.protocol import IDS
from pyplay.planning.remove.by_module import ModuleUndo, failure
from pyplay.planning.remove.dispositions import describe
from pyplay.planning.remove.outcomes import batch_of
from pyplay.planning.remove.safe_routes import safe_route, untrusted_creator
from pyplay.planning.remove.undo_data import undo_data_of
from pyplay.planning.remove.undo_module import (
    arguments_for,
    build_undo_module,
    item_for,
    outcome_of,
    size_of,
    uses_undo_module,
)
from pyplay.planning.render.removals_document import shown_reason
from pyplay.source.shapes import is_list
from pyplay.startup.dataclass import replace

if TYPE_CHECKING:
    from collections.abc import Iterator, Mapping, Sequence

    from pyplay.actions.base import Remote
    from pyplay.ledger.resources.model import Attributes
    from pyplay.ledger.store.sql import Ledger
    from pyplay.planning.record.direct_mode import DirectAccess

_MAX_CALL_BYTES = 4_000_000  # the size at which a batch of direct removals is split
_MAX_CALL_PATHS = 100  # a call runs to its end, so this many may still go after Ctrl-C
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
        if (route := safe_route(self._ledger, first)) is None:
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

    def _calls(self) -> Iterator[tuple[list[Removal], list[dict[str, Any]]]]:
        """Group the removals into calls, and yield a pair (removals, items) for each call.

        `items` are the arguments for the undo module. They are empty unless the removals are direct.
        """
        groups = groupby(self._removals, lambda removal: (uses_undo_module(removal), safe_route(self._ledger, removal)))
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
                    items.append(self._item(removal))
                    size += size_of(items[-1])
                is_full = len(items) >= _MAX_CALL_PATHS and removal.key.kind == "path" and not self._check
                if not direct or removal.after or is_full or size > _MAX_CALL_BYTES:
                    yield removals, items
                    removals, items, size = [], [], 0
            if removals:
                yield removals, items

    def _item(self, removal: Removal) -> dict[str, Any]:
        undo_data = undo_data_of(self._ledger, removal)
        item = item_for(removal, undo_data, untrusted_creator(removal, undo_data)) | {"diff": self._diff}
        if removal.key.kind == "package":  # these decide which packages dnf protects
            arguments = self._arguments(removal) or {}
            names = ("conf_file", "releasever", "disable_excludes", "use_backend")
            item["options"] = {name: str(arguments[name]) for name in names if arguments.get(name)}
        return item

    def _arguments(self, removal: Removal) -> Mapping[str, Any] | None:
        """Return the arguments of the call that made the resource, or None if they cannot be decrypted.

        A package's dependency, for example, is reported only when it is installed, so its arguments are not encrypted
        again when the key changes. Those of the package that it came with are used instead.
        """
        came_with = removal.claim.along
        sources = (other.claim for other in self._removals if other.key.id in came_with)
        claims = chain([removal.claim], (claim for claim in sources if claim.module == removal.claim.module))
        readings = (self._ledger.arguments(claim.arguments) for claim in claims)
        return next((arguments for arguments in readings if arguments is not None), None)

    async def _remove_by_module(self, connect: DirectAccess, removal: Removal) -> RemovalAnswer:
        """Carry out `removal` with the module that manages its resource, from the recorded arguments."""
        arguments = self._arguments(removal)
        if arguments is None:
            return RemovalAnswer(Status.FAILED, "its arguments are encrypted with another key")
        remote, arguments = connect.again(removal.claim.route, arguments, check_mode=self._check)
        undo_data = undo_data_of(self._ledger, removal)
        altered = undo_data.get("altered", removal.entry.attributes or {})  # the attributes that pyplay has changed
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
            undo_data_of_all_runs = json.loads(self._ledger.content(removal.entry.kept) or "{}")
            made_in = undo_data_of_all_runs.get(PLACE)
            # A cloud resource also seems to be gone if the call has looked in the wrong account or region.
            if place is not None and (not place or place != made_in):
                return RemovalAnswer(Status.FAILED, _OTHER_PLACE if place and made_in else _UNKNOWN_PLACE)
        if self._check and removal.key.kind == "user" and outcome.status is Status.DONE:
            self._users.append(removal)
        return outcome

    async def _remove_directly(self, remote: Remote, items: Sequence[Mapping[str, Any]]) -> list[RemovalAnswer]:
        """Send `items` to the undo module in one call, and return its answers in order."""
        # The undo module has no name to call it by. `examiner` has it sent in the place of `ping`.
        options: dict[str, Any] = {"examiner": build_undo_module, "check_mode": self._check}
        result = await remote.module("ansible.builtin.ping", {**arguments_for(items), "state": self._state}, **options)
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


def _leaves_group(user: Removal, group: str) -> bool:
    """Whether the removal `user`, which deletes or restores a user account, takes that user out of `group`."""
    is_member = _is_member(user.entry.attributes or {}, group)
    was_member = _is_member(user.former or {}, group)
    return user.disposition is Disposition.REMOVE or (is_member and not was_member)


def _is_member(user: Attributes, group: str) -> bool:
    return group in (user.get("group"), *groups_of(user))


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
