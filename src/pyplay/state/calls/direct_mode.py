"""The mode in which workers call modules without a playbook, to check for drift or to remove resources.

A coroutine function makes these direct calls for one host. The controller runs a play with a single placeholder task,
and the worker runs the host's function instead of that task.

The calls repeat what the ledger has recorded, perhaps months ago, and their arguments may be secret. A host's name may
lead to another machine by now. So `DirectAccess` has the machine identified before anything recorded is sent to it.
It also runs the lifecycle actions that the ledger has recorded for a removal (`act`).
"""

import asyncio
from collections.abc import Awaitable, Callable, Mapping, Sequence
from typing import Any, cast

from pyplay.base.dataclass import replace
from pyplay.base.diagnostics.errors import BecomeError, HostUnreachable, NoAnswer, RunnerError
from pyplay.base.shortening import shorten
from pyplay.base.source.shapes import JsonObject, Result, Variables, is_list
from pyplay.base.source.text import Computed
from pyplay.language.playbook.model import Task
from pyplay.ledger.codec import dumps
from pyplay.ledger.kinds.machine import MACHINE
from pyplay.ledger.machines import bindings_of, is_reached, may_use
from pyplay.ledger.model import ENVIRONMENT, Claim, Key
from pyplay.state.calls.examine import Terms, examine
from pyplay.state.calls.protocol import observing_call
from pyplay.state.calls.routes import anchor_of, machine_identity_of
from pyplay.state.plan.model.removals import OWNER
from pyplay.tasks.actions.base import Remote
from pyplay.tasks.context import RemoteRequest, TaskContext
from pyplay.tasks.contract.messages import TaskResult
from pyplay.tasks.gate import Gate
from pyplay.tasks.item_outcome import ItemOutcome
from pyplay.tasks.item_run import ItemRun
from pyplay.tasks.parts import ItemParts, RunAttempts
from pyplay.tasks.remote import TaskRemote
from pyplay.tasks.run_mode import RunMode, RunnableTask
from pyplay.tasks.task_run import NO_GATE, TaskGate, TaskHooks, TaskRun
from pyplay.transport.connection.peer import HostKey, host_key_of
from pyplay.transport.shipping.result import CallResult
lazy from pyplay.ledger.store.sql import Ledger
lazy from pyplay.tasks.hosts.connection_options import Destination
lazy from pyplay.transport.shipping.client import RunnerClient
lazy from pyplay.transport.shipping.module_call import ModuleCall

_MAX_REASON_LENGTH = 500
_CALL_SECONDS = 1800

ANSWER = "answer"
"""The key of a result that holds what the host's function returned."""


type RecordedCall = tuple[Remote, dict[str, Any]]
type DirectCall = Callable[[DirectAccess], Awaitable[Any]]


def as_options(variables: Variables) -> dict[str, Any]:
    """Mark recorded connection variables as trusted, so that they are accepted as options. They are never rendered."""
    return {name: _as_option(value) for name, value in variables.items()}


def _as_option(value: Any) -> Any:
    if is_list(value):
        return [_as_option(item) for item in value]
    return Computed(value) if isinstance(value, str) else value


class DirectMode(RunMode):
    """Makes the direct calls of each host in place of the only task of a play."""

    def __init__(self, direct_calls: Mapping[str, DirectCall]) -> None:
        self._direct_calls = direct_calls

    def task_run(self, context: TaskContext, task: Task, host: str, gate: TaskGate = NO_GATE) -> RunnableTask:
        """Return the run of the direct calls for `host`."""
        return _DirectTask(TaskRun(context, task, host, gate), self._direct_calls[host])


async def on_locked_out_machines(calls: Mapping[str, DirectCall], connect: DirectAccess) -> dict[str, Any]:
    """The direct call that makes `calls` on machines which refuse new logins. It returns their answers by machine."""
    return {machine: await call(connect.locked_out(machine)) for machine, call in calls.items()}


async def on_open_machines(
    calls: Mapping[str, tuple[str, DirectCall]], connect: DirectAccess, *, keeps_login: bool = True
) -> dict[str, Any]:
    """The direct call that makes `calls` over the open connections. Each comes with the host name of its machine."""
    return {
        machine: await call(connect.through_worker(target, keeps_login=keeps_login))
        for machine, (target, call) in calls.items()
    }


class _DirectTask(TaskHooks):
    """The placeholder task on one host. It runs as usual, but `calls` takes the place of its module."""

    def __init__(self, run: TaskRun, calls: DirectCall) -> None:
        self._run = run
        self._calls = calls
        self._answer: dict[str, Any] = {}  # kept out of the item's result, which must be plain data

    def skipped(self) -> None:
        """The placeholder task has no `when`."""

    async def run(self) -> TaskResult:
        finished = await self._run.run_items(self)
        return replace(finished, result={**finished.result, **self._answer})

    def run_item(self, item: ItemRun) -> Awaitable[ItemOutcome]:
        async def attempts(_proceed: RunAttempts, _count: int) -> Result:
            result, _ = await item.call_catching_errors(self._make_calls)
            return result

        return item.run(ItemParts(around_attempts=(attempts,)))

    async def _make_calls(self) -> Result:
        run = self._run
        self._answer[ANSWER] = await self._calls(DirectAccess(run.context, run.task, run.host, run.host))
        return {"changed": False, "failed": False}


class _DirectGate(Gate):
    """Treats a host as unreachable if its host key has changed, or a call takes more than `seconds`.

    `host_keys` collects the key that each address has shown first, which is when its machine was identified.
    The time limit is needed because direct calls have no task on which the user could set `timeout`.
    With `keeps_login`, the open Runner stays in use, and is not replaced by one from a new login.
    """

    def __init__(
        self, host: str, seconds: float | None, host_keys: dict[str, HostKey | None], *, keeps_login: bool
    ) -> None:
        self._host = host
        self._seconds = seconds
        self._host_keys = host_keys
        self._keeps_login = keeps_login

    def check_connection(self, destination: Destination, connection: object) -> None:
        key = host_key_of(connection)
        if self._host_keys.setdefault(anchor_of(destination.connection), key) != key:
            raise HostUnreachable(self._host, self._host, "the SSH host key changed while this command was running")

    async def call(self, runner: RunnerClient, call: ModuleCall) -> CallResult:
        if self._keeps_login:
            call = replace(call, options={**call.options, "keeps_login": True})
        if self._seconds is None:
            return await runner.run(call)
        try:
            async with asyncio.timeout(self._seconds):
                return await runner.run(call)
        except TimeoutError:
            reason = f"no answer within {self._seconds:g} s; set task_timeout to change this limit"
            raise HostUnreachable(self._host, self._host, reason) from None


class DirectAccess:
    """How direct calls reach `machine`. `task` and `host` supply the variables, but not the keywords.

    `host` is the inventory host for which the calls are made, and `machine` is where they run. They differ if, for
    example, a task of web1 has `delegate_to: db1`.

    A `route` holds variables such as `ansible_become`, which override those of the inventory. `identify` must come
    before any other use of a route.
    """

    def __init__(self, context: TaskContext, task: Task, host: str, machine: str) -> None:
        self._context = context
        self._host = host
        self._machine = machine
        self._identified: dict[str, Mapping[str, Any]] = {}  # by route, the identity of the machine that answered
        self._host_keys: dict[str, HostKey | None] = {}  # see `_DirectGate`
        self.keeps_login = False  # set once a new login or sudo may be refused
        self.is_locked_out = False  # whether the machine refuses new logins, so that only the open Runners reach it
        self._login: dict[str, str] = {}  # the connection variables to use unless a route sets them
        self._refuses_root = False  # whether root's login was refused; see `identify_to_read`
        self._call_seconds = context.settings.task_timeout or _CALL_SECONDS
        self._task = Task(
            id=task.id,
            play_id=task.play_id,
            action=task.action,
            resolved_action=task.resolved_action,
            origin=task.origin,
            role=task.role,
            collections=task.collections,
            vars=task.vars,
            block_vars=task.block_vars,
            include_params=task.include_params,
            search_dirs=task.search_dirs,
        )

    def locked_out(self, machine: str) -> DirectAccess:
        """Return the access to `machine`, which refuses new logins.

        It uses the login with which the worker first reached the machine. The playbook may have changed to another.
        """
        access = DirectAccess(self._context, self._task, self._host, machine)
        # `visits` has the destinations over which this worker has reached the machine, oldest first.
        destinations = self.probing({}).access.visits.of(machine)
        first = next(iter(destinations)).connection
        access.is_locked_out = True
        access._login = {"ansible_connection": first.kind}
        if first.user:
            access._login["ansible_user"] = first.user
        return access

    def through_worker(self, target: str, *, keeps_login: bool) -> DirectAccess:
        """Return the access to the host `target`. With `keeps_login`, the Runners that tasks left open stay in use."""
        access = DirectAccess(self._context, self._task, self._host, target)
        access.keeps_login = keeps_login
        return access

    async def identify(self, route: JsonObject) -> Mapping[str, Any]:
        """Return the identity of the machine that `route` leads to. Nothing from the ledger is sent for this.

        Later calls over `route` raise HostUnreachable if another machine would get them.
        """
        if dumps(route) not in self._identified:
            self._identified[dumps(route)] = await self._identity_of(self._machine, route)
        return self._identified[dumps(route)]

    async def identify_to_read(self, route: JsonObject) -> Mapping[str, Any]:
        """Like `identify`. If the route logs in as root and that is refused, the inventory's user becomes root.

        A bootstrap playbook often logs in as root, and then forbids that login. Its resources can still be read this
        way. Removals must not do the same, since they would remove what the inventory's user needs to log in.
        """
        try:
            return await self.identify(route)
        except HostUnreachable as error:
            # Another user is of no help if the host is silent, if that has been tried, or if the route is not root's.
            if isinstance(error, NoAnswer) or self._refuses_root or route.get("ansible_user") != "root":
                raise
            connection, _become = await self.probing({}).route()
            if connection.user in (None, "", "root"):  # the inventory has no other user
                raise
        self._refuses_root = True
        return await self.identify(route)

    def _variables_for(self, route: JsonObject) -> JsonObject:
        """Return the variables with which to connect. If root may not log in, the inventory's user becomes root."""
        if not self._refuses_root or route.get("ansible_user") != "root":
            return {**self._login, **route}
        kept = {name: value for name, value in route.items() if name not in ("ansible_user", "ansible_ssh_user")}
        return {"ansible_become_user": "root", **kept, "ansible_become": True}

    async def _identity_of(self, machine: str, route: JsonObject) -> Mapping[str, Any]:
        remote = self._remote(self._task, route, check_mode=True, target=machine)
        # This call reads no resources. Its answer only carries the machine id and host key.
        finding = await examine(remote, *observing_call(()), Terms(identify=True))
        return finding.machine or machine_identity_of(remote.peer, {})

    def __call__(self, route: JsonObject, *, check_mode: bool = False) -> Remote:
        """Return a Remote that uses the connection variables in `route`."""
        return self._identified_remote(self._task, route, check_mode=check_mode)

    def again(
        self, route: JsonObject, recorded: Mapping[str, Any], *, check_mode: bool, diff: bool = False
    ) -> RecordedCall:
        """Return the Remote and the module arguments that repeat a call with the `recorded` arguments."""
        args = dict(recorded)
        task = replace(self._task, environment=(args.pop(ENVIRONMENT, {}),), diff=diff)
        return self._identified_remote(task, route, check_mode=check_mode), args

    def probing(self, route: JsonObject, environment: Sequence[Any] = ()) -> TaskRemote:
        """Return a Remote for check-mode calls that send nothing from the ledger, and so need no `identify`."""
        return self._remote(replace(self._task, environment=tuple(environment)), route, check_mode=True)

    def _identified_remote(self, task: Task, route: JsonObject, *, check_mode: bool) -> TaskRemote:
        if dumps(route) not in self._identified:
            raise KeyError(dumps(route))
        return self._remote(task, route, check_mode=check_mode)

    def _remote(self, task: Task, route: JsonObject, *, check_mode: bool, target: str = "") -> TaskRemote:
        """Return a Remote for `target`, by default the machine."""
        play = self._context.plays[self._task.play_id]
        remote_request = RemoteRequest(
            owner=self._host,
            target=target or self._machine,
            task=task,
            play=play,
            templar=self._context.variables.templar(self._host, play, self._task),
            overlay=as_options(self._variables_for(route)),
            check_mode=check_mode,
            diff=task.diff is True,
            private=True,  # recorded arguments may be secret, and must not reach the host's syslog
            gate=_DirectGate(self._host, self._call_seconds, self._host_keys, keeps_login=self.keeps_login),
        )
        return cast("TaskRemote", self._context.remote(remote_request))

    async def _is_same_delegate(self, action: JsonObject, ledger: Ledger) -> bool:
        """Whether the name of the action's delegate still leads where it did when the action was recorded."""
        remote = self._remote(self._task, action["route"], check_mode=True, target=action["delegate"])
        connection, _become = await remote.route()
        recorded_anchor = action["dialled"]  # a digest of the address and the way to it
        if anchor_of(connection) == recorded_anchor:
            return True
        # The address has changed. That is fine if the ledger knows the old one and the new one as the same machine.
        record = MACHINE.read(ledger, action["delegate"])
        if recorded_anchor not in bindings_of(record):  # they include each address at which the machine has answered
            return False
        # The old address was this machine's. The new one must lead to it too, as its anchors show.
        return is_reached(record, machine_identity_of(await remote.reach(), {}))

    async def _is_same_owner(self, key: Key, claim: Claim, ledger: Ledger) -> bool:
        """Whether the name of the machine that has reported the resource `key` still leads to that machine."""
        identity = await self._identity_of(claim.machine, claim.route)
        return may_use(MACHINE.read(ledger, claim.machine), identity, key, claim)

    async def act(self, action: JsonObject, ledger: Ledger) -> str:
        """Run a task that a lifecycle rule attaches to a removal, and return its error message, or "".

        The playbook may no longer have that task, so `action` is what `triggers` has rendered for the ledger. Its
        strings are not rendered again. It may run on another machine than the removal, which is then identified too:

        - on its "delegate", whose name led to the anchor in "dialled" when it was recorded;
        - on the machine that has reported the resource, whose key and claim are under `OWNER`.
        """
        owner: tuple[Key, Claim] | None = action.get(OWNER)
        target = action["delegate"] or self._machine
        if owner and not action["delegate"]:
            _key, claim = owner
            target = claim.machine
        try:
            if owner and not await self._is_same_owner(*owner, ledger):
                return f"the action '{action['name']}' was not run: {target} may now be another machine"
            if "dialled" in action and not await self._is_same_delegate(action, ledger):
                return f"the action '{action['name']}' was not run: the delegate {target} may now be another machine"
        except HostUnreachable, BecomeError, RunnerError:
            return f"the action '{action['name']}' failed: {target} is unreachable"
        return await self._run_action(action, target)

    async def _run_action(self, action: JsonObject, target: str) -> str:
        """Run a recorded action as a task on `target`, and return its error message, or ""."""
        task = replace(
            self._task,
            action=action["module"],
            resolved_action=action["module"],
            args=action["args"],
            environment=(action["environment"],),
            timeout=action["timeout"] or self._call_seconds,
            delegate_to=None if target == self._host else target,
            no_log=True,
        )
        gate = _DirectGate(target, None, self._host_keys, keeps_login=self.keeps_login)  # the task has a `timeout`
        ended = await TaskRun(self._context, task, self._host).run_item(as_options(action["route"]), gate)
        if not ended.result.get("failed") and not ended.result.get("unreachable"):
            return ""
        detail = "" if action["private"] else f": {shorten(str(ended.result.get('msg')), _MAX_REASON_LENGTH)}"
        return f"the action '{action['name']}' failed{detail}"
