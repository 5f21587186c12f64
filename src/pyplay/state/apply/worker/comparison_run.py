"""Compare the resources that the plan saw for one host with their present state. Nothing is changed.

This is the worker's half of `preflight`. If somebody has edited the file of the tenth task since the plan, the host
stops before the first task instead of half-way.

The resources are read by name, with one call for each way of logging in. A resource that cannot be read by name, such
as a git checkout, is probed again with its planned call. Whatever cannot be probed yet is left to its task's own check.

The same round compares the commands for network devices and what `synchronize` would send. It also repeats some reads,
so that a later difference can be attributed to the playbook itself (`_confirm_answers`). A saved plan is also bound
to the identity of each machine.

A step's machine is `step.scope or host`, since `scope` is empty unless the task runs elsewhere, as on a delegate.
"""

from __future__ import annotations

import base64
from collections import defaultdict
from collections.abc import Mapping, Sequence
from contextlib import suppress
from typing import Any, NamedTuple, cast

from pyplay.base.dataclass import dataclass, replace
from pyplay.base.diagnostics.errors import AuthorError, BecomeError, HostUnreachable, RunnerError
from pyplay.base.source.shapes import JsonObject
from pyplay.language.playbook.addresses import Address
from pyplay.language.playbook.model import Task
from pyplay.ledger.codec import dumps
from pyplay.ledger.machines import MIXED, is_other_machine, is_reached
from pyplay.ledger.model import CONTROLLER, ENVIRONMENT, SENT_FILES
from pyplay.ledger.resources.model import Change, Resource, ResourceId
from pyplay.state.apply.worker.device_commands import changed_commands, configures_device
from pyplay.state.apply.worker.observations import Observation, may_follow_other_hosts, observations_of, read_options_of
from pyplay.state.apply.worker.rereads import repeats
from pyplay.state.apply.worker.task_checks import call_of
from pyplay.state.apply.worker.transfers import changed_push, is_repeatable_push
from pyplay.state.calls.direct_mode import DirectAccess
from pyplay.state.calls.examine import Terms, examine, is_world_readable
from pyplay.state.calls.protocol import observing_call
from pyplay.state.inspection.by_name import read_by_name
from pyplay.state.plan.model.steps import Plan, Step
from pyplay.state.plan.render.contradictions import edited_lines, halting_result
from pyplay.state.plan.render.document import HIDDEN
from pyplay.tasks.actions.base import ActionFailed
from pyplay.tasks.actions.registry import action_of
from pyplay.tasks.contract.comparison import COMPARISON, Comparison, ComparisonRound, Mismatch
from pyplay.tasks.contract.messages import TaskResult
from pyplay.tasks.contract.outcome import add_standard_keys
from pyplay.tasks.remote import TaskRemote
from pyplay.tasks.task_run import TaskRun
lazy from pyplay.state.plan.model.approvals import Approvals

_CANNOT_PROBE = (AuthorError, BecomeError, HostUnreachable, RunnerError)
_MAX_DIFFS = 3


class _Login(NamedTuple):
    """One user's connection to one machine, with the planned resources that are read through it."""

    machine: str
    remote: TaskRemote
    observations: list[Observation]


@dataclass(frozen=True, slots=True, kw_only=True)
class ComparisonTerms:
    """What all comparisons of an apply share.

    Attributes:
        approvals: Remembers the steps that are confirmed: an earlier round has found them as planned.
        tasks: The tasks that are known before the run, by address.
        planned_at: The time at which the plan was made.
        strict: Under `--strict`, confirmed steps are compared again.
        no_refresh: Under `--no-refresh`, the steps that change nothing are not compared.
    """

    plan: Plan
    approvals: Approvals
    tasks: Mapping[str, Task]
    planned_at: float
    strict: bool
    no_refresh: bool
    is_saved: bool


class ComparisonRun:
    """Runs the comparison that `work` requests, in place of the placeholder task of `run`.

    `controller.preflight` sends a round for each host before its first task, and another to stop a host that differs.
    """

    def __init__(self, run: TaskRun, work: ComparisonRound, terms: ComparisonTerms) -> None:
        self._run = run
        self._context = run.context
        self._task = run.task
        self._host = run.host
        self._work = work
        self._terms = terms
        self._mismatches: dict[tuple[str, ResourceId], Mismatch] = {}
        self._identities: dict[str, JsonObject] = {}  # of the machines that have answered, by name
        self._unprobed: set[str] = set()  # the machines that cannot be reached yet; a later play tries again

    def skipped(self) -> None:
        """Return None: a comparison is never skipped."""

    async def run(self) -> TaskResult:
        """If an earlier round found mismatches, stop the host. Otherwise compare it with the plan."""
        if self._work.found:  # the lines of the mismatches
            return replace(await self._run.finish(halting_result(self._work.found)), halts=True, ignored=False)
        for login in await self._logins():
            try:
                await self._compare(login)
            except _CANNOT_PROBE:
                self._unprobed.add(login.machine)
        await self._check_identities()
        await self._confirm_answers()
        # A rebuilt machine differs in everything, so its single resources are not listed.
        differing = self._rebuilt_machines() or self._mismatches.values()
        mismatches = (*differing, *await self._compare_devices(), *await self._compare_pushes())
        result = {COMPARISON: Comparison(mismatches, frozenset(self._unprobed))}
        return TaskResult(host=self._host, task_id=self._task.id, result=result)

    async def _check_identities(self) -> None:
        """For a saved plan, get the identity of each machine that no comparison has contacted yet."""
        planned = self._planned_identities
        if not planned:
            return
        for step in self._terms.plan.hosts[self._host].steps:
            machine = step.scope or self._host
            if machine not in planned or machine in self._identities or machine in self._unprobed:
                continue
            try:
                finding = await examine(self._remote_of(step), *observing_call(()), Terms(identify=True))
                self._identities[machine] = finding.machine
            except _CANNOT_PROBE:
                self._unprobed.add(machine)

    @property
    def _planned_identities(self) -> Mapping[str, JsonObject]:
        """The identities in a saved plan of this round's machines, except the controller, which may be any."""
        basis = self._terms.plan.ledger
        if basis is None or not self._terms.is_saved:
            return {}
        return {name: basis.machines[name] for name in self._work.machines - {CONTROLLER} if name in basis.machines}

    def _rebuilt_machines(self) -> list[Mismatch]:
        """Return a mismatch for each machine that answers at its planned address, but is another one."""
        rebuilt: list[Mismatch] = []
        for name, planned in self._planned_identities.items():
            seen = self._identities.get(name)
            if seen and self._is_planned_machine(name, seen) and is_other_machine(planned, seen):
                rebuilt.append(Mismatch((f"{name} was rebuilt or replaced after the plan was made",), ""))
        return rebuilt

    async def _confirm_answers(self) -> None:
        """Repeat the reads that the apply itself may change later, and note those that are unchanged so far.

        For example, a `stat` follows a command with `changed_when: false`. If it finds the same now as in the plan, but
        something else when its task runs, then the command is the cause, and not a change from outside.
        """
        for step in self._terms.plan.hosts[self._host].steps:
            machine = step.scope or self._host
            # `guessed`: the plan assumed that an earlier task, which it did not run, writes nothing.
            may_be_affected = step.guessed or may_follow_other_hosts(step)
            # Only a step without resources is compared by its module's result. `_compare` handles the others.
            has_comparable_answer = step.settled and step.rests_on_answer
            if not (may_be_affected and has_comparable_answer) or configures_device(step):
                continue
            if self._terms.approvals.is_confirmed(self._host, step):
                continue
            # `--no-refresh` omits the steps that change nothing, but still repeats the reads, which have an `answer`.
            is_skipped = self._terms.no_refresh and step.answer is None
            if is_skipped or machine not in self._work.machines or machine in self._unprobed:
                continue
            try:
                remote = self._remote_of(step, self._task_of(step).environment)
                # Repeat the read in check mode, unless the plan ran it for real.
                remote = self._context.remote(replace(remote.request, check_mode=not step.ran))
                call = call_of(step, step.arguments or {}, self._context, cast("TaskRemote", remote))
                answer = add_standard_keys(await action_of(step.action)(call))
            except HostUnreachable:
                self._unprobed.add(machine)
            except (ActionFailed, *_CANNOT_PROBE):
                continue
            else:
                if repeats(step.answer or {"changed": False, "failed": False}, answer):
                    self._terms.approvals.confirm(self._host, step)

    async def _compare_devices(self) -> list[Mismatch]:
        """Return a mismatch for each step that would send a network device other commands than planned."""
        mismatches: list[Mismatch] = []
        for step in filter(configures_device, self._terms.plan.hosts[self._host].steps):
            machine = step.scope or self._host
            if machine not in self._work.machines or machine in self._unprobed:
                continue
            if self._terms.no_refresh and not step.counts_as_work:  # the step is planned to change nothing
                continue
            try:
                lines = await changed_commands(step, step.calls[0].args, self._context, self._remote_of(step).request)
            except (ActionFailed, *_CANNOT_PROBE):
                self._unprobed.add(machine)  # further logins could lock the account
                continue
            if lines:
                mismatches.append(_mismatch_of(step, lines))
        return mismatches

    async def _compare_pushes(self) -> list[Mismatch]:
        """Return the steps of `synchronize` that would send or delete more than the plan has listed."""
        host = self._host
        if host not in self._work.machines or host in self._unprobed:
            return []
        mismatches: list[Mismatch] = []
        # The resources that the apply itself may have changed by now.
        left_out = {resource for machine, resource in self._work.left_out if machine == host}
        for step in self._terms.plan.hosts[host].steps:
            if not is_repeatable_push(step, left_out) or (self._terms.no_refresh and not step.counts_as_work):
                continue
            with suppress(ActionFailed, *_CANNOT_PROBE):  # it is left to its task's own check
                if lines := await changed_push(step, self._context, self._remote_of(step)):
                    mismatches.append(_mismatch_of(step, lines))
        return mismatches

    async def _logins(self) -> list[_Login]:
        """Return the observations to compare, grouped by where and as whom their probes ran."""
        logins: dict[object, _Login] = {}
        for (machine, _variables, _route), observations in self._by_connection_settings().items():
            remote = self._remote_of(observations[0].step)
            try:
                connection, become = await remote.route()
            except _CANNOT_PROBE:
                self._unprobed.add(machine)
                continue
            # Only the controller is reached locally. Otherwise the connection does not lead where the plan's did.
            if (connection.kind == "local") == (machine == CONTROLLER):
                login = logins.setdefault((machine, connection, become), _Login(machine, remote, []))
                login.observations.extend(observations)
            else:
                self._unprobed.add(machine)
        return list(logins.values())

    def _by_connection_settings(self) -> dict[tuple[str, str, str], list[Observation]]:
        """Return the observations to compare, by machine, by the task or role whose variables apply, and by route.

        Working out a connection is slow, so it is done only once for each of these keys.
        """
        by_settings: defaultdict[tuple[str, str, str], list[Observation]] = defaultdict(list)
        for observation in observations_of(self._terms.plan.hosts[self._host], no_refresh=self._terms.no_refresh):
            step = observation.step
            machine = step.scope or self._host
            if machine not in self._work.machines or (machine, observation.resource.id) in self._work.left_out:
                continue
            if self._terms.approvals.is_confirmed(self._host, step) and not self._terms.strict:
                continue  # it was compared before the other hosts began
            task = self._task_of(step)
            if task.vars or task.block_vars or task.delegate_to:
                variables_owner = str(task.id)
            else:  # it has the same variables as the other tasks of its play and role
                variables_owner = f"{task.play_id} {task.role.id if task.role else None}"
            by_settings[machine, variables_owner, dumps(step.route)].append(observation)
        return by_settings

    def _task_of(self, step: Step) -> Task:
        """Return the task of `step`. If an include has yet to load it, return the include."""
        tasks = self._terms.tasks
        return tasks.get(Address(step.address).loaded_in(tasks), self._task)

    def _remote_of(self, step: Step, environment: Sequence[Any] = ()) -> TaskRemote:
        """Return a check-mode connection to the machine of `step`, as the user that its task has."""
        task = self._task_of(step)
        machine = step.scope or self._host
        target = self._host if machine == CONTROLLER and task.delegate_to is None else machine
        # Not every plan file has routes. What the login user cannot read is then not compared.
        route = step.route or ({"ansible_connection": "local"} if machine == CONTROLLER else {})
        return DirectAccess(self._context, task, self._host, target).probing(route, environment)

    def _is_planned_machine(self, machine: str, machine_identity: JsonObject) -> bool:
        """Whether a connection went where the plan's did. It may not, if a task has yet to set `ansible_host`."""
        basis = self._terms.plan.ledger
        planned = basis.machines.get(machine) if basis else None
        # `MIXED`: the name has led to several machines while the plan was made.
        return not planned or (planned.get("binding") != MIXED and is_reached(planned, machine_identity))

    async def _compare(self, login: _Login) -> None:
        """Note how the observations of `login` differ from what is there now.

        Steps that still match, and that other hosts may affect, are confirmed in `approvals`, so that a later
        difference counts as the apply's own work.
        """
        machine, remote, observations = login
        # A resource with an `endpoint` is on a server or in a cloud, where only its own module can read it.
        on_machine = [observation for observation in observations if not observation.resource.endpoint]
        options = read_options_of(on_machine, self._terms.planned_at)
        by_name, _trees, machine_identity = await read_by_name(remote, options, identify=True)
        if machine_identity:
            self._identities[machine] = machine_identity
        if not self._is_planned_machine(machine, machine_identity):
            self._unprobed.add(machine)
            return
        probes: dict[int, Mapping[ResourceId, Resource]] = {}  # by the id of a call, so that each is repeated once
        matching: list[Step] = []  # the steps that match now, but that the work of other hosts may affect later
        for observation in observations:
            step = observation.step
            key = machine, observation.resource.id
            if step.undecided.probes and observation.call.binding != machine_identity.get("binding"):
                continue  # the plan has probed another machine: a task has yet to set the address
            current, differences = await self._current_state(observation, by_name, probes)
            if current is None:  # it is left to the task's own check
                continue
            if not differences and may_follow_other_hosts(step):
                matching.append(step)
            if self._may_be_done_by_other_host(step) and observation.is_done_in(current.before):
                continue
            if differences and key not in self._mismatches:
                self._mismatches[key] = await self._mismatch(remote, observation, differences)
        for step in matching:
            self._terms.approvals.confirm(self._host, step)

    async def _current_state(
        self,
        observation: Observation,
        by_name: Mapping[ResourceId, Resource],
        probes: dict[int, Mapping[ResourceId, Resource]],
    ) -> tuple[Resource | None, list[str]]:
        """Return the resource of `observation` as it is now, if it can be read, and how it differs from the plan.

        If the resources that were read `by_name` do not tell, repeat the planned call, and cache that in `probes`.
        """
        step, call, planned = observation
        current = None if planned.endpoint else by_name.get(planned.id)
        differences = observation.differences_from(current) if current else []
        # The planned call can be repeated only if it manages the resource, has worked, and its login is known.
        can_probe = planned.change is not Change.READ and not call.failed and step.route
        needs_probe = current is None or (not differences and observation.needs_probe_despite(current))
        if not (needs_probe and can_probe):
            return current, differences
        if id(call) not in probes:
            probes[id(call)] = await self._probe_again(observation)
        current = probes[id(call)].get(planned.id)
        return current, observation.differences_from_probe(current) if current else []

    def _may_be_done_by_other_host(self, step: Step) -> bool:
        """Whether the apply's work on another host may have made the change of `step` already, as by replication."""
        return step.follows_other_hosts and self._work.has_begun and not self._terms.strict

    async def _mismatch(self, remote: TaskRemote, observation: Observation, lines: list[str]) -> Mismatch:
        """Return the mismatch that reports `lines`. `no_log` hides them, and only the first few get a diff."""
        step = observation.step
        if step.private:
            lines = [f"a resource of '{step.name}' differs {HIDDEN}"]
        elif len(self._mismatches) < _MAX_DIFFS:
            lines = lines + await self._edited_lines(remote, observation)
        if step.scope not in ("", CONTROLLER):
            lines = [f"on {step.scope}, {lines[0]}", *lines[1:]]
        return _mismatch_of(step, lines)

    async def _probe_again(self, observation: Observation) -> Mapping[ResourceId, Resource]:
        """Repeat the planned call in check mode, and return its resources. There are none if it fails."""
        args = dict(observation.call.args)
        # The call sent project files to its module. Repeated here, it would read the checkout, and not the plan's
        # copies.
        if SENT_FILES in args:
            return {}
        environment = self._task_of(observation.step).environment
        if ENVIRONMENT in args:
            environment = (args.pop(ENVIRONMENT),)
        with suppress(AuthorError, BecomeError):
            finding = await examine(
                self._remote_of(observation.step, environment), observation.call.module, args, Terms()
            )
            if not finding.result.get("failed"):
                # Reversed, so that the first mention of a resource wins.
                return {resource.id: resource for resource in reversed(finding.resources)}
        return {}

    async def _edited_lines(self, remote: TaskRemote, observation: Observation) -> list[str]:
        """Return a diff that shows how a file has changed, if the plan has the file's text."""
        step = observation.step
        resource = observation.resource
        content = None if resource.changes else (step.arguments or {}).get("content")
        task = self._task_of(step)
        # An unchanged file has no diff in the plan, but its text may be the task's `content` argument.
        may_show_content = task.address == step.address and task.diff is None
        has_text = step.diffs or (isinstance(content, str) and may_show_content)
        if not (has_text and resource.id.kind in ("path", "part") and len(step.calls) == 1):
            return []
        with suppress(LookupError, TypeError, ValueError, *_CANNOT_PROBE):
            path = resource.writes[0]
            is_public = all(step.shown.readable_files.values()) and await is_world_readable(remote, path)
            if not (is_public or self._run.context.options.diff):
                return []
            result = await remote.module("ansible.builtin.slurp", {"src": path})
            # This is the diff that the task would show now: from the present text to its `content`.
            now = {"before": base64.b64decode(result["content"]).decode(), "after": content}
            return edited_lines(step, now, self._run.base.environment.secrets)
        return []


def _mismatch_of(step: Step, lines: Sequence[str]) -> Mismatch:
    """Return a mismatch in `step`. A delegated `run_once` task is named, because it concerns all hosts of its play."""
    shared_task = step.address if step.keywords.once and step.scope else ""
    return Mismatch(tuple(lines), shared_task)
