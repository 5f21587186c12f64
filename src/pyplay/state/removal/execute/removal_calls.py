"""Carry out the removals on one machine, in order. A removal deletes a resource or restores its former state.

Some resources, such as files, are handled by pyplay's own undo module, which takes many resources in one call (see
`undo_module`). Any other resource is undone by the module that manages it (see `undo_by_module`).

This code runs in a worker, and calls modules without a playbook (see `direct_calls`).

If the removal of a file fails, its directory stays, but unrelated removals continue. A resource that an undo fails to
recreate is tried again once others are restored.

`RemovalCall` also runs the lifecycle actions before and after each removal.
"""

from collections.abc import Iterator, Mapping, Sequence
from contextlib import suppress
from functools import partial
from itertools import chain, groupby, takewhile
from typing import Any, cast

from pyplay.base.dataclass import replace
from pyplay.base.diagnostics.errors import AuthorError, BecomeError, HostUnreachable, RunnerError
from pyplay.base.source.shapes import JsonObject, is_list
from pyplay.language.playbook.action_table import traits_of
from pyplay.ledger.codec import dumps
from pyplay.ledger.drift import groups_of
from pyplay.ledger.kinds.machine import MACHINE
from pyplay.ledger.machines import may_use
from pyplay.ledger.model import Key
from pyplay.ledger.observed_files import record_left_home
from pyplay.ledger.resources.entries import BadResourceError
from pyplay.ledger.resources.kept import stored_undo_data
from pyplay.ledger.resources.kinds import kind_of
from pyplay.ledger.resources.model import Attributes, Resource, ResourceId
from pyplay.ledger.store.sql import Ledger
from pyplay.ledger.user_directories import user_directories
from pyplay.state.calls.examine import place_of
from pyplay.state.calls.protocol import IDS
from pyplay.state.plan.model.removals import Disposition, Removal, RemovalAnswer, Status
from pyplay.state.plan.render.access_lines import controls_access
from pyplay.state.removal.common.dispositions import waiting_for
from pyplay.state.removal.common.needs import users_of
from pyplay.state.removal.common.order import RemovalOrder
from pyplay.state.removal.common.undo_data import undo_data_of
from pyplay.state.removal.common.undo_rules import bare_name
from pyplay.state.removal.execute.assumed_successes import with_assumed_successes
from pyplay.state.removal.execute.links import search_for
from pyplay.state.removal.execute.lockout import may_grant_sudo, with_lockouts
from pyplay.state.removal.execute.masked_errors import masked_error
from pyplay.state.removal.execute.outcomes import UNREACHABLE, save_changes
from pyplay.state.removal.execute.reverting_call import creating_call
from pyplay.state.removal.execute.trust import safe_route, untrusted_creator
from pyplay.state.removal.execute.undo_by_module import UndoByModule, failure
from pyplay.state.removal.execute.undo_kinds import UndoService, UndoUser
from pyplay.state.removal.execute.undo_module import (
    arguments_for,
    build_undo_module,
    change_in,
    item_for,
    links_in,
    outcome_of,
    size_of,
    uses_undo_module,
)
from pyplay.tasks.remote import TaskRemote
lazy from pyplay.state.calls.direct_mode import DirectAccess
lazy from pyplay.tasks.actions.base import Remote

_MAX_CALL_BYTES = 4_000_000  # the size at which a call of the undo module is split
_MAX_CALL_PATHS = 100  # a call runs to its end, so this many may still go after Ctrl-C
_CALL_ERRORS = (AuthorError, BadResourceError, BecomeError, RunnerError)
_OTHER_ACCOUNT = "the resource was created in a different account or region; check the environment and the profile"
_UNKNOWN_ACCOUNT = (
    "the resource was not found, but may be in another account or region; if it was deleted, run `pyplay ledger forget`"
)
_OTHER_MACHINE = (
    "this host name now refers to a different machine; remove its records with `pyplay ledger forget`, "
    "or run `pyplay ledger rebind` if only the address changed"
)


class RemovalCall:
    """Carries out `removals`. If `check` is set, it only predicts their outcomes, optionally with their `diff`.

    A removal is sent only to the machine that has reported its resource. With a `run`, each removal is first
    recorded as a change of that run. With `stops`, no removal is tried after the first failure. With the
    `watched` directories, check mode also finds the links that would dangle.
    """

    def __init__(
        self,
        ledger: Ledger,
        removals: Sequence[Removal],
        run: str = "",
        *,
        check: bool,
        diff: bool = False,
        stops: bool = False,
        watched: Sequence[str] | None = None,
    ) -> None:
        self._ledger = ledger
        self._removals = removals
        self._run = "" if check else run
        self._check = check
        self._diff = diff
        self._stops = stops
        self._watched = watched
        self._graph: RemovalOrder | None = None  # None until a removal fails; it then says which others have to wait
        self._leaving = {removal.key.id for removal in removals}  # the only resources that a module's call may affect
        self._recreated = {  # the resources that do not exist now, and that an undo creates again
            removal.key.id for removal in removals if removal.returns and removal.entry.attributes is None
        }

        # Filled while the removals are made.
        self._reinstalled: dict[ResourceId, Attributes | None] = {}  # the packages that are restored so far
        self._user_directories: dict[str, dict[str, str]] = {}  # by scope
        # The services that are not in their former state although their calls succeeded. See `_service_failure`.
        self._unrestored_services: dict[Key, tuple[Remote, UndoService]] = {}
        self._is_retrying = False  # whether all removals have had their first attempt
        self._simulated_users: list[Removal] = []  # if `check` is set, the user removals simulated so far
        # If `check` is set, the host's simulated state after the removals so far. It is sent back only to that host.
        self._state: Any = None

    async def __call__(self, connect: DirectAccess) -> list[RemovalAnswer]:
        """Return the outcomes in order. There are fewer than removals if the machine had to stop."""
        if any(removal.probe.may_lock_out for removal in self._removals):
            await self._log_in_ahead(connect)
        outcomes = await self._attempt(connect, self._removals)
        if self._check:
            outcomes = with_assumed_successes(self._removals, outcomes)
            if not connect.is_locked_out:
                outcomes = await with_lockouts(connect, self._removals, outcomes)
            outcomes = await self._with_links(connect, outcomes)
            pairs = zip(self._removals, outcomes, strict=False)
            return [outcome if self._shows_diff(removal) else replace(outcome, diff=None) for removal, outcome in pairs]
        if len(outcomes) == len(self._removals):  # there is no retry if the machine had to stop
            await self._retry_unrestored(connect, outcomes)
        pairs = zip(self._removals, outcomes, strict=False)
        return [await self._service_failure(removal) or outcome for removal, outcome in pairs]

    async def _with_links(self, connect: DirectAccess, outcomes: list[RemovalAnswer]) -> list[RemovalAnswer]:
        """Return the `outcomes` of check mode, with the links that lead to each path that is removed."""
        done = (each for each, outcome in zip(self._removals, outcomes, strict=False) if outcome.status is Status.DONE)
        removed = [
            each for each in done if each.disposition is Disposition.REMOVE and kind_of(each.key.kind).is_container
        ]
        if not removed or self._watched is None:
            return outcomes
        route = min((each.claim for each in removed), key=lambda claim: claim.limited_user).route  # root's, if any
        search = search_for(self._ledger, removed, self._watched)
        await connect.identify(route)
        [answer] = await self._call_undo_module(connect(route, check_mode=True), [search], saves=False)
        links, keys = links_in(answer), {each.key for each in removed}
        pairs = zip(self._removals, outcomes, strict=False)
        return [
            replace(outcome, links=links[each.key.identity]) if each.key in keys else outcome for each, outcome in pairs
        ]

    async def _retry_unrestored(self, connect: DirectAccess, outcomes: list[RemovalAnswer]) -> None:
        """Retry the resources that could not be recreated, as long as one more succeeds. This updates `outcomes`."""
        self._is_retrying = True
        has_progressed = True
        while has_progressed:
            waiting = [n for n, removal in enumerate(self._removals) if removal.returns and not outcomes[n].is_complete]
            answers = await self._attempt(connect, [self._removals[number] for number in waiting])
            for number, answer in zip(waiting, answers, strict=False):
                outcomes[number] = answer
            has_progressed = any(answer.is_complete for answer in answers)

    async def _service_failure(self, removal: Removal) -> RemovalAnswer | None:
        """Repeat the call of a service that is still not restored after all removals. Return a failure if that fails.

        A socket or a timer starts a stopped service again, until its own unit or its package is gone.
        """
        if removal.key not in self._unrestored_services:
            return None
        remote, call = self._unrestored_services[removal.key]
        try:
            if await call.unrestored_attributes(remote):
                await call.repeat(remote)
                if names := await call.unrestored_attributes(remote):
                    reason = f"the module reported success, but `{names[0]}` is not restored"
                    return RemovalAnswer(Status.FAILED, reason)
        except (HostUnreachable, *_CALL_ERRORS) as error:
            return failure({"msg": error})
        return None

    async def _log_in_ahead(self, connect: DirectAccess) -> None:
        """Open a session as each user that the removals need, and keep it, since a removal may end the login."""
        connect.keeps_login = True
        distinct_routes = {dumps(removal.claim.route): removal.claim.route for removal in self._removals}
        for route in distinct_routes.values():
            with suppress(AuthorError, BecomeError, HostUnreachable, RunnerError):  # its removals report that
                await connect.identify(route)

    def _shows_diff(self, removal: Removal) -> bool:
        return self._diff or (self._check and controls_access(removal.key.id))

    async def _attempt(self, connect: DirectAccess, due: Sequence[Removal]) -> list[RemovalAnswer]:
        """Try each of the `due` removals once, and return their outcomes. There are fewer if the machine must stop."""
        outcomes: list[RemovalAnswer] = []
        while len(outcomes) < len(due):
            rest = due[len(outcomes) :]
            if self._graph and (cause := self._graph.waits_for(rest[0])):
                outcomes.append(RemovalAnswer(Status.FAILED, waiting_for(cause)))
                continue
            # Once a removal has failed, any later one may have to wait. So the rest are sent one at a time.
            for removals, items in self._calls(rest[:1] if self._graph else rest):
                try:
                    answers = await self._remove_with_actions(connect, removals, items)
                except HostUnreachable as error:
                    return [*outcomes, replace(failure({"msg": error}), reason=UNREACHABLE)]
                except _CALL_ERRORS as error:
                    answers = [failure({"msg": error})] * len(removals)
                outcomes += map(self._with_masked_error, removals, answers, strict=False)
                answered = zip(removals, answers, strict=False)
                # A failure blocks nothing in check mode. Nor does a failure to recreate, which is retried later.
                failed = [each for each, answer in answered if not (self._check or answer.is_complete or each.returns)]
                if (failed and self._stops) or any(answer.halts for answer in answers):
                    return outcomes
                for removal in failed:
                    self._graph = self._graph or RemovalOrder(self._removals)
                    self._graph.hold_up(removal)
                if failed or len(answers) < len(removals):
                    break  # group the remaining removals again
        return outcomes

    def _with_masked_error(self, removal: Removal, answer: RemovalAnswer) -> RemovalAnswer:
        """If `answer` quotes an error, return it with that error in its `reason`, and without the task's secrets."""
        blob = self._ledger.blob(removal.claim.arguments) if answer.status is Status.FAILED and answer.quote else None
        if blob is None or self._ledger.codec.usable_arguments(blob) is None:
            return answer
        error = masked_error(answer.quote, removal, *self._ledger.codec.read_arguments(blob))
        return replace(answer, reason=f"{answer.reason}: {error}" if answer.reason else error, quote="")

    async def _remove_with_actions(
        self, connect: DirectAccess, removals: Sequence[Removal], items: Sequence[Mapping[str, Any]]
    ) -> list[RemovalAnswer]:
        """Carry out the removals of one call, and run their `action_trigger` actions.

        Only the first removal of a call can have `before` actions, and only the last can have `after` actions.
        """
        first = removals[0]
        route = safe_route(self._ledger, first)
        if route is None:  # there is no user as whom the undo data is safe to use
            reason = "cannot be undone: part of the undo data comes from a task run as another user, and is not trusted"
            return [RemovalAnswer(Status.LEFT, reason)]
        if self._check and first.returns and not self._recreated.isdisjoint(users_of(route)):
            # Check mode cannot run as a user who has yet to be recreated.
            return [RemovalAnswer(Status.DONE)] * len(removals)
        identity = await connect.identify(route)
        recorded_machine = MACHINE.read(self._ledger, first.machine)
        if not all(may_use(recorded_machine, identity, removal.key, removal.claim) for removal in removals):
            return [RemovalAnswer(Status.FAILED, _OTHER_MACHINE)] * len(removals)
        for removal in removals:
            connect(route).check_allowed(removal.claim.module)

        actions_before = () if self._check else first.before
        complaints, halts = await _run_actions(connect, self._ledger, actions_before)
        if halts:
            return [RemovalAnswer(Status.FAILED, "the resource was not removed", complaints=complaints, halts=True)]

        # `items` is empty unless the call is for the undo module. If a run is recorded, undo data is saved first.
        if items and self._run:
            answers = await self._save_and_remove(connect(route), route, removals, items)
        elif items:
            answers = await self._remove_by_undo_module(connect(route, check_mode=self._check), items)
        else:
            answers = [await self._remove_by_module(connect, first)]

        are_all_done = len(answers) == len(removals) and all(answer.is_complete for answer in answers)
        actions_after = removals[-1].after if are_all_done and not self._check else ()
        later_complaints, halts = await _run_actions(connect, self._ledger, actions_after)
        last = answers[-1]
        complaints += (*last.complaints, *later_complaints)
        answers[-1] = replace(last, complaints=complaints, halts=halts)
        return answers

    def _calls(self, due: Sequence[Removal]) -> Iterator[tuple[list[Removal], list[dict[str, Any]]]]:
        """Group the removals into calls, and yield a pair (removals, items) for each call.

        `items` are the arguments for the undo module, one for each removal. They are empty if another module is used.
        """
        groups = groupby(due, lambda removal: (uses_undo_module(removal), safe_route(self._ledger, removal)))
        for (is_for_undo_module, route), group in groups:
            has_items = is_for_undo_module and route is not None
            removals: list[Removal] = []
            items: list[dict[str, Any]] = []
            size = 0
            for removal in group:
                if removal.before and removals:  # actions can run only between two calls
                    yield removals, items
                    removals, items, size = [], [], 0
                removals.append(removal)
                if has_items:
                    items.append(self._item(removal))
                    size += size_of(items[-1])
                is_full = len(items) >= _MAX_CALL_PATHS and removal.key.kind == "path" and not self._check
                if not has_items or removal.after or is_full or size > _MAX_CALL_BYTES:
                    yield removals, items
                    removals, items, size = [], [], 0
            if removals:
                yield removals, items

    def _item(self, removal: Removal) -> dict[str, Any]:
        """Return what the undo module is sent for `removal`."""
        undo_data = undo_data_of(self._ledger, removal)
        item = item_for(removal, undo_data, untrusted_creator(removal, undo_data))
        item["diff"] = self._shows_diff(removal) or (self._check and may_grant_sudo(removal))
        # The probe found the path missing, so a file there now is from the script of a reinstalled package.
        if removal.key.kind == "path" and removal.key.id in self._recreated and self._reinstalled and not self._check:
            item["force"] = True
        # For some kinds, options of the task decide how the resource is removed. The undo module takes them as text.
        if names := kind_of(removal.key.kind).removal_options:
            arguments = self._arguments(removal) or {}
            given = {name: arguments[name] for name in names if arguments.get(name)}
            item["options"] = {
                name: ",".join(map(str, value if is_list(value) else [value])) for name, value in given.items()
            }
        return item

    def _arguments(self, removal: Removal) -> Mapping[str, Any] | None:
        """Return the arguments of the call that made the resource, or None if they cannot be decrypted.

        A package's dependency, for example, is reported only when it is installed, so its arguments are not encrypted
        again when the key changes. Those of the package that it came with are used instead.
        """
        came_with = removal.claim.along
        sources = (other.claim for other in self._removals if other.key.id in came_with)
        claims = chain([removal.claim], (claim for claim in sources if claim.module == removal.claim.module))
        for claim in claims:
            arguments = self._ledger.arguments(claim.arguments)
            if arguments is not None:
                return arguments
        return None

    async def _remove_by_module(self, connect: DirectAccess, removal: Removal) -> RemovalAnswer:
        """Carry out `removal` with the module that manages its resource, from the recorded arguments."""
        arguments = self._arguments(removal)
        if arguments is None:
            return RemovalAnswer(Status.FAILED, "the task's arguments are encrypted with another key")
        undo_data = undo_data_of(self._ledger, removal)
        module = removal.claim.module
        declaration = None
        if traits_of(module).is_third_party:
            declaration = cast("TaskRemote", connect(removal.claim.route)).declaration(module)
        # Several tasks may have named this resource. Revert it with the arguments of the one that created it.
        if declaration and not declaration.by_id:
            others = (claim for claim in removal.claims[1:] if claim.present and claim.module == module)
            calls = [arguments, *filter(None, (self._ledger.arguments(claim.arguments) for claim in others))]
            arguments = creating_call(declaration, removal, calls, undo_data.get("place"))
            if isinstance(arguments, RemovalAnswer):
                return arguments
        remote, arguments = connect.again(removal.claim.route, arguments, check_mode=self._check)
        if removal.key.kind == "service":
            service = UndoService(removal, arguments, undo_data)
            return await self._revert_service(remote, removal, service, undo_data.get("links"))
        if removal.key.kind == "user":
            call = UndoUser(removal, arguments, undo_data, self._directories_to_check(removal))
        else:
            call = UndoByModule(removal, arguments, undo_data)
        if removal.returns:
            if refusal := await self._refusal_for_taken_id(remote, removal):
                return refusal
            outcome = await self._recreate(remote, removal, call)
            return await self._restore_apt_mark(remote, removal, outcome)
        return await self._revert_existing(remote, removal, call, arguments)

    async def _revert_existing(
        self, remote: Remote, removal: Removal, call: UndoByModule, arguments: Mapping[str, Any]
    ) -> RemovalAnswer:
        """Make the `call` that removes or restores a resource, with the checks that its kind needs."""
        if removal.key.kind == "group" and removal.disposition is Disposition.REMOVE:
            # The undo module only checks that the group is unused, apart from the users who are about to leave it.
            name = removal.key.identity
            leaving = [user.key.identity for user in self._simulated_users if _leaves_group(user, name)]
            [outcome] = await self._remove_by_undo_module(remote, [{"kind": "group", "id": name, "leaving": leaving}])
            if outcome.status is not Status.DONE:
                return outcome
        outcome = await call.run(remote, self._leaving, partial(self._save, removal), check=self._check)
        # `IDS` holds the ids that a cloud has given to the call's resources
        seems_gone = outcome.status is Status.GONE and IDS in arguments and removal.entry.attributes is not None
        if seems_gone and (refusal := await self._refusal_for_other_account(remote, removal, arguments)):
            return refusal
        may_empty_file = ResourceId("path", removal.key.id.file) in self._leaving and outcome.status is Status.DONE
        if self._check and removal.key.kind in ("htpasswd_user", "ini_option") and may_empty_file:
            # Let the host simulate the removal, so that it knows whether the file will be empty. A file that pyplay
            # created is removed only then.
            await self._remove_by_undo_module(remote, [{"kind": removal.key.kind, "id": removal.key.identity}])
        if self._check and removal.key.kind == "user" and outcome.status is Status.DONE:
            self._simulated_users.append(removal)
        if removal.key.kind == "user" and removal.disposition is Disposition.REMOVE and outcome.status is Status.DONE:
            return await self._with_remaining_home(remote, removal, call.resources, outcome)
        return await self._restore_apt_mark(remote, removal, outcome)

    async def _refusal_for_other_account(
        self, remote: Remote, removal: Removal, arguments: Mapping[str, Any]
    ) -> RemovalAnswer | None:
        """Return a failure if a cloud resource may only seem gone, because the call used another account or region."""
        looked_in = await place_of(remote, removal.claim.module, arguments)
        undo_data_of_all_runs = stored_undo_data(self._ledger, removal.entry.kept)
        made_in = undo_data_of_all_runs.get("place")
        # `looked_in` is None if the module cannot report its account, and "" if the cloud has not answered.
        if looked_in is not None and (not looked_in or looked_in != made_in):
            return RemovalAnswer(Status.FAILED, _OTHER_ACCOUNT if looked_in and made_in else _UNKNOWN_ACCOUNT)
        return None

    async def _revert_service(
        self, remote: Remote, removal: Removal, call: UndoService, links: str | None
    ) -> RemovalAnswer:
        """Make the `call` for a service, give its unit the saved `links` again, and read the result back.

        systemctl would create only the links that the unit file lists, and deletes none if that file is gone.
        """

        async def set_links(scope: str) -> RemovalAnswer:
            item = {"kind": "unit_links", "id": removal.key.identity, "links": links, "scope": scope}
            [answer] = await self._remove_by_undo_module(remote, [item])
            return answer

        # With `matched_by`, the service existed before the first apply. The host refuses if it belongs to the system.
        if removal.matched_by and self._check:
            item = {"kind": "system_service", "id": removal.key.identity}
            [refusal] = await self._remove_by_undo_module(remote, [item])
            if not refusal.is_complete:
                return refusal

        has_restored_unit = False
        # Restore the link to the unit file first. Disabling a unit that `systemctl link` added has deleted that link.
        if links:
            definition = await set_links("definition")
            has_restored_unit = definition.status is Status.DONE
            if not definition.is_complete or (has_restored_unit and self._check):
                return definition
        if removal.returns:
            outcome = await self._recreate(remote, removal, call)
        else:
            outcome = await call.run(remote, self._leaving, partial(self._save, removal), check=self._check)
        if not outcome.is_complete:
            return outcome
        is_changed = outcome.status is Status.DONE or has_restored_unit
        is_being_disabled = (removal.entry.attributes or {}).get("enabled") and not (removal.former or {}).get(
            "enabled"
        )
        linking = outcome
        # After a change, restore "all" saved links. Otherwise only delete the new links that lead nowhere.
        if links or is_being_disabled:
            linking = await set_links("all" if links and is_changed else "dangling")
        if not linking.is_complete:
            return linking
        if is_changed and not self._check and await call.unrestored_attributes(remote):
            self._unrestored_services[removal.key] = remote, call
        return replace(outcome, status=Status.DONE) if is_changed or linking.status is Status.DONE else outcome

    async def _restore_apt_mark(self, remote: Remote, removal: Removal, outcome: RemovalAnswer) -> RemovalAnswer:
        """If `removal` has restored a package's version, restore its `apt-mark`, too. Return the outcome of both."""
        is_restored = removal.key.kind == "package" and removal.former and outcome.is_complete and not self._check
        # "automatic" says whether apt had marked the package as a mere dependency.
        if not is_restored or "automatic" not in undo_data_of(self._ledger, removal):
            return outcome
        [marked] = await self._remove_by_undo_module(remote, [self._item(removal)])
        return outcome if marked.is_complete else marked

    async def _with_remaining_home(
        self, remote: Remote, removal: Removal, changes: Sequence[Resource], outcome: RemovalAnswer
    ) -> RemovalAnswer:
        """Return the `outcome` of removing a user. If its home remains, name that, and record it in the ledger."""
        user = next(each.before for each in changes if each.id == removal.key.id) or {}
        item = {"kind": "home", "id": removal.key.identity, "home": user.get("home", "")}
        [answer] = await self._remove_by_undo_module(remote, [item])
        if answer.reason and not self._check:
            record_left_home(self._ledger, removal.key.scope, item["home"], removal.key.identity)
        reason = answer.reason if answer.is_complete else "its home directory could not be checked"
        return replace(outcome, reason=reason, quote=answer.quote)

    def _directories_to_check(self, removal: Removal) -> Mapping[str, str] | None:
        """If `removal` restores a removed user, return the recorded directories whose owners the host checks."""
        if removal.key.id not in self._recreated or self._check:
            return None
        scope = removal.key.scope
        if scope not in self._user_directories:
            self._user_directories[scope] = user_directories(self._ledger.entries(scope).values())
        return self._user_directories[scope]

    async def _refusal_for_taken_id(self, remote: Remote, removal: Removal) -> RemovalAnswer | None:
        """Return the outcome if `removal` restores a removed user or group whose id another account has now."""
        kind, name = removal.key.id
        number = (removal.former or {}).get(kind_of(kind).number_option or "")
        if removal.key.id not in self._recreated or not isinstance(number, int):
            return None
        leaving = [each.identity for each in self._leaving - self._recreated if each.kind == kind]
        item = {"kind": "account_id", "id": name, "account": kind, "number": number, "leaving": leaving}
        [answer] = await self._remove_by_undo_module(remote, [item])
        return None if answer.is_complete else answer

    def _save(self, removal: Removal, change: Resource) -> None:
        if self._run:
            save_changes(self._ledger, self._run, removal.claim.route, [(removal, change)])

    async def _recreate(self, remote: Remote, removal: Removal, call: UndoByModule) -> RemovalAnswer:
        """Make the `call` that creates a removed resource again, and any further calls that its kind needs."""
        if removal.key.id in self._reinstalled and self._reinstalled[removal.key.id] == removal.former:
            # Restoring another package has already installed this one, as its dependency. If a task had named this
            # package, install it by name too, which marks it as installed explicitly.
            if removal.is_implied or self._check:
                return RemovalAnswer(Status.DONE)
            return await call.repeat(remote)
        # `refreshing` has the options that update the package lists. The first attempt may have failed on old lists.
        refreshing = kind_of(removal.key.kind).refreshing(bare_name(removal.claim.module))
        if refreshing and self._is_retrying and not removal.is_implied:
            await remote.module(removal.claim.module, refreshing)
        outcome = await call.run(remote, self._leaving, partial(self._save, removal), check=self._check)
        if not outcome.is_complete:
            return outcome
        id_ranges = None if self._check else undo_data_of(self._ledger, removal).get("subordinate_ids")
        is_user = id_ranges is not None  # only a removed user has this undo data; it is "" if there were no ranges
        if is_user:
            completed = await call.repeat(remote)  # useradd ignores the expiry date of a system account
            if id_ranges and completed.is_complete:  # the undo module restores the user's subuid and subgid ranges
                [completed] = await self._remove_by_undo_module(remote, [self._item(removal)])
            return completed if completed.reason else outcome
        self._reinstalled |= {each.id: each.after for each in call.resources if each.id.kind == "package"}
        was_running = removal.key.kind == "service" and (removal.former or {}).get("state") == "started"
        if was_running and self._reinstalled and not self._check:
            return await call.repeat(remote, state="restarted")  # its package may have started it without its files
        return outcome

    async def _save_and_remove(
        self, remote: Remote, route: JsonObject, removals: Sequence[Removal], items: Sequence[Mapping[str, Any]]
    ) -> list[RemovalAnswer]:
        """Record what `items` are about to change, and then remove them, as many at a time as one answer can hold."""
        outcomes: list[RemovalAnswer] = []
        while len(outcomes) < len(items) and all(outcome.is_complete for outcome in outcomes):
            rest = items[len(outcomes) :]
            answers = await self._call_undo_module(remote, rest, saves=True)
            saved = list(takewhile(lambda answer: outcome_of(answer).is_complete, answers))
            if not saved:
                return [*outcomes, outcome_of(answers[0])]
            answered = zip(removals[len(outcomes) :], saved, strict=False)
            # A rollback also recreates deleted resources. That destroys nothing, so it needs no undo data.
            done = ((each, answer) for each, answer in answered if answer["status"] == Status.DONE and not each.returns)
            changes = [(each, change_in(answer, each)) for each, answer in done]
            save_changes(self._ledger, self._run, route, changes)
            outcomes += await self._remove_by_undo_module(remote, rest[: len(saved)])
        return outcomes

    async def _remove_by_undo_module(self, remote: Remote, items: Sequence[Mapping[str, Any]]) -> list[RemovalAnswer]:
        answers = await self._call_undo_module(remote, items, saves=False)
        return [outcome_of(answer) for answer in answers]

    async def _call_undo_module(self, remote: Remote, items: Sequence[Mapping[str, Any]], *, saves: bool) -> list[Any]:
        """Send `items` to the undo module in one call, and return its answers in order. There is at least one.

        With `saves`, the module changes nothing, and answers with what an undo will need.
        """
        # The undo module has no name to call it by. `examiner` has it sent in the place of `ping`.
        options: dict[str, Any] = {"examiner": build_undo_module, "check_mode": self._check or saves}
        arguments = {**arguments_for(items), "state": self._state, "saves": saves}
        result = await remote.module("ansible.builtin.ping", arguments, **options)
        answers = result.get("answers")
        if result.get("failed") or not is_list(answers) or not answers:
            return [{"status": Status.FAILED, "quote": failure(result).quote}] * len(items)
        if self._check:
            self._state = result.get("state")
        return answers[: len(items)]


async def _run_actions(
    connect: DirectAccess, ledger: Ledger, actions: Sequence[Mapping[str, Any]]
) -> tuple[tuple[str, ...], bool]:
    """Run `actions`; return their failure messages, and whether the last failure stops the host."""
    complaints: tuple[str, ...] = ()
    for action in actions:
        if complaint := await connect.act(action, ledger):
            complaints += (complaint,)
            # `goes_on` is set by `ignore_errors` or `on_failure: continue`.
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
