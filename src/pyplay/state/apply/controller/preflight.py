"""Compare each host with the plan before its first task in an apply, and stop it unchanged if it differs.

Each task checks its own resources, too, but by then the host would be half changed. This module runs in the controller
and decides what is compared when. Workers make the comparison in `comparison_run`.

What the apply itself has changed must not count as a difference. For example, web1 and web2 run one after the other
under `serial`, and both edit a file on a load balancer. When web2 begins, web1 has changed that file, so it is
excluded. Instead, web2's resources on the load balancer are also compared earlier, before web1 begins.

Likewise, web1's restart may make web2 the leader of their cluster. So the reads of web2 that other hosts may affect are
repeated before web1 begins. If they still match the plan then, a later difference is the apply's own work.

A step's machine is `step.scope or host`. One machine may have several such names, so this module keeps track of it by
`_machine_id`, which is the same for all of them.
"""

from collections import defaultdict
from collections.abc import Iterable, Mapping, Sequence
from typing import Any

from pyplay.base.source import inputs
from pyplay.language.inventory.model import LOCALHOST_NAMES
from pyplay.language.playbook.action_table import traits_of
from pyplay.language.playbook.addresses import Address
from pyplay.language.playbook.model import Block, Play, Task
from pyplay.ledger.resources.model import Change, Resource, ResourceId
from pyplay.scheduler.dispatcher import LOST, run_quietly
from pyplay.state.apply.worker.observations import may_follow_other_hosts, observations_of
from pyplay.state.apply.worker.task_checks import ApplyOptions
from pyplay.state.apply.worker.transfers import ALL_TRANSFERS, BUILT_TRANSFERS
from pyplay.state.plan.model.basis import planned_hosts
from pyplay.state.plan.model.forecast import OPAQUE, Effect, Forecast
from pyplay.state.plan.model.steps import CONTROLLER, Plan, Step, Verdict
from pyplay.state.plan.snapshot.replay import Replay
from pyplay.state.recording.worker.api import steps_of
from pyplay.tasks.contract.comparison import COMPARISON, Comparison, ComparisonRound, Mismatch
from pyplay.tasks.contract.messages import Round, TaskResult
lazy from pyplay.scheduler.context import RunContext
lazy from pyplay.scheduler.iterator import PlayIterator

NAME = "Compare the host with the plan"
_MAX_SHOWN = 10  # resources in one message
_NOT_COMPARED = Comparison(
    (Mismatch(("the host was not checked, because the worker running the check died or disconnected",), ""),),
    frozenset(),
)


class Preflight:
    """Compares the hosts of `plan`."""

    def __init__(self, plan: Plan, options: ApplyOptions) -> None:
        self._plan = plan
        self._no_refresh = options.no_refresh  # omit the settled steps that change nothing
        self._is_rollback = options.is_rollback
        self._machine_ids = _machine_ids(plan)
        # By host, the machines on which it has something to compare. A host leaves this when its first batch begins,
        # and returns if one of its machines could not be reached.
        self._waiting: dict[str, set[str]] = {}
        identified = set[str]()  # the machines whose identity a saved plan must check
        if plan.ledger and options.is_saved:
            identified = plan.ledger.machines.keys() - {CONTROLLER}
        for name, host in planned_hosts(plan):
            probed = (step for step in host.steps if _is_probed(step) or (step.scope or name) in identified)
            self._waiting[name] = {step.scope or name for step in probed}
        self._waiting_ids: set[str] = set()  # the ids of all machines in `_waiting`
        self._touched_ids: set[str] = set()  # the ids of the machines that a batch may have changed

        # What the tasks and the comparisons have shown so far.
        self._effects: defaultdict[str, Forecast] = defaultdict(Forecast)  # by machine id: what the apply has done
        self._handled: set[tuple[str, ResourceId]] = set()  # what tasks have reported, with its machine id or endpoint
        # By host, the lines of each mismatch. The inner dict is an ordered set.
        self._mismatches: defaultdict[str, dict[tuple[str, ...], None]] = defaultdict(dict)
        self._has_begun = False  # whether a task has run that may write something
        self._task: Task | None = None  # the placeholder task of the latest batch

    def _machine_id(self, machine: str) -> str:
        return self._machine_ids.get(machine, machine)

    def batch_began(self, context: RunContext, play: Play, iterator: PlayIterator, hosts: Sequence[str]) -> None:
        """Compare the `hosts` whose first batch this is. A host that differs gets a first task that stops it.

        Hosts of later batches are compared now, too, as far as this batch could change what they would find.
        """
        new_hosts = {host: self._waiting.pop(host) for host in hosts if host in self._waiting}
        if not new_hosts:
            return
        newly_touched = self._machines_changed_by(new_hosts) - self._touched_ids
        self._touched_ids |= newly_touched
        # Later hosts are compared now on the machines that this batch is about to change.
        later_hosts = self._waiting_at(newly_touched, context) if newly_touched else {}
        if self._task is None:  # this is the first batch
            later_hosts |= self._waiting_for_other_hosts(context)
        # A round needs a task. This one is a placeholder: the worker runs `ComparisonRun` instead of `ping`.
        task = self._task = context.loader.make_task(
            play, "ansible.builtin.ping", {}, name=NAME, any_errors_fatal=play.keywords.get("any_errors_fatal")
        )
        context.pool.define([task])
        position = context.recorder.position
        machines_by_host = new_hosts | later_hosts
        requests = (self._request(task, host, machines, position) for host, machines in machines_by_host.items())
        for host, result in run_quietly(context, (work for work in requests if work.machines)):
            comparison = _NOT_COMPARED if LOST in result else result.get(COMPARISON)
            if comparison:
                self._note_comparison(host, comparison, new_hosts)
        self._waiting_ids = {self._machine_id(machine) for machines in self._waiting.values() for machine in machines}
        if differing := [host for host in hosts if self._mismatches.get(host)]:
            _stop_after_facts(iterator, task, differing)

    def _waiting_for_other_hosts(self, context: RunContext) -> dict[str, set[str]]:
        """Return the waiting hosts, with their machines, that read something which other hosts' work may change."""
        return {
            host: machines
            for host, machines in self._waiting.items()
            if any(map(may_follow_other_hosts, self._plan.hosts[host].steps)) and context.inventory.get_host(host)
        }

    def _machines_changed_by(self, hosts: Iterable[str]) -> set[str]:
        """Return the ids of the machines on which the plan has work for `hosts`."""
        ids: set[str] = set()
        for host in hosts:
            ids.update(
                self._machine_id(step.scope or host) for step in self._plan.hosts[host].steps if step.counts_as_work
            )
        return ids

    def _waiting_at(self, ids: set[str], context: RunContext) -> dict[str, set[str]]:
        """Return, for each waiting host that is in the inventory by now, its machines that have one of `ids`."""
        machines_by_host: dict[str, set[str]] = {}
        for host, machines in self._waiting.items():
            if context.inventory.get_host(host):
                machines_by_host[host] = {machine for machine in machines if self._machine_id(machine) in ids}
        return machines_by_host

    def _note_comparison(self, host: str, comparison: Comparison, new_hosts: Iterable[str]) -> None:
        """Note the mismatches of `host`. One in a delegated `run_once` task stops the other hosts of its play, too."""
        if comparison.unprobed:  # a later play may provide the password or the address
            self._waiting.setdefault(host, set()).update(comparison.unprobed)
        for lines, shared_task in comparison.mismatches:
            self._mismatches[host][lines] = None
            if not shared_task:
                continue
            # If `host` alone stopped, the next host of the play would run the task in its place.
            for other_host in (*new_hosts, *self._waiting):
                plays = self._plan.hosts[other_host].plays
                if any(Address(shared_task).is_inside(play) for play in plays):
                    self._mismatches[other_host][lines] = None

    def _request(self, task: Task, host: str, machines: Iterable[str], position: int) -> ComparisonRound:
        """Return the round that compares `host` on `machines`, without what the apply may have changed by now."""
        effects_by_machine = {machine: self._effects.get(self._machine_id(machine)) for machine in machines}
        # After a task that may change anything, such as a command, the apply itself may have caused any difference.
        comparable_machines = frozenset(
            machine
            for machine, effects in effects_by_machine.items()
            if not (effects and effects.task_with_mark(OPAQUE))
        )
        # Steps of `synchronize` have no resources to exclude, so two placeholder ids stand for them. Once the apply has
        # run tasks on a machine, all its transfers are left out. Once it has written anywhere, so are the transfers
        # whose source a task may have built.
        left_out = {(machine, ALL_TRANSFERS) for machine, effects in effects_by_machine.items() if effects}
        if self._has_begun:
            left_out.add((host, BUILT_TRANSFERS))
        # The condition only saves time: it names all that can make `_may_have_changed` true.
        if self._handled or self._effects or self._is_rollback or CONTROLLER in comparable_machines:
            for step, _call, resource in observations_of(self._plan.hosts[host], no_refresh=self._no_refresh):
                machine = step.scope or host
                if self._may_have_changed(resource, machine, effects_by_machine.get(machine)):
                    left_out.add((machine, resource.id))
        return ComparisonRound(task.id, (host,), position, comparable_machines, frozenset(left_out), self._has_begun)

    def _may_have_changed(self, resource: Resource, machine: str, effects: Forecast | None) -> bool:
        """Whether `resource` is allowed to differ from the plan by now. `effects` is the apply's work on `machine`."""
        if machine == CONTROLLER and _is_made_by_apply(resource):
            return True
        # A bad release may have left a service in a crash loop, so that each reading finds another state.
        if self._is_rollback and resource.id.kind == "service":
            return True
        scope = resource.endpoint or self._machine_id(machine)
        return (scope, resource.id) in self._handled or bool(effects and effects.may_affect(resource))

    def rounds(self, task: Task, rounds: Sequence[Round]) -> Sequence[Round] | None:
        """If `task` is the one that stops the hosts that differ, return its rounds. Otherwise return None."""
        if task is not self._task:
            return None
        return [
            ComparisonRound(task.id, (host,), work.position, found=self._mismatch_lines(host))
            for work in rounds
            for host in work.hosts
        ]

    def _mismatch_lines(self, host: str) -> tuple[str, ...]:
        mismatches = list(self._mismatches[host])
        lines = tuple(line for mismatch in mismatches[:_MAX_SHOWN] for line in mismatch)
        if len(mismatches) > _MAX_SHOWN:
            return (*lines, f"… and {len(mismatches) - _MAX_SHOWN} more")
        return lines

    def result_received(self, task: Task, result: TaskResult) -> None:
        """Note what `task` has done, as far as that concerns the hosts that are still to be compared."""
        self._has_begun = True
        if not self._waiting:
            return
        for step in steps_of(result):
            machine_id = self._machine_id(step.scope or result.host)
            managed = [resource for resource in step.resources if resource.change is not Change.READ]
            changed = tuple(resource for resource in managed if resource.changes)
            # A task that fails may have done part of its work, unless the apply has halted the host at it.
            may_have_acted = step.verdict is Verdict.ACTION or (step.verdict is Verdict.FAILURE and not result.halts)
            # An `opaque` change, such as a package's installation, has effects beyond its resource.
            may_change_anything = any(resource.opaque for resource in changed) or (may_have_acted and not changed)
            # Hosts with a local connection usually stand for different things, and do not affect each other.
            has_local_connection = (
                step.scope == CONTROLLER and not result.delegate and result.host not in LOCALHOST_NAMES
            )
            if machine_id in self._waiting_ids:
                marks = (OPAQUE,) if may_change_anything and not has_local_connection else ()
                self._effects[machine_id].add(Effect(task=task.label, resources=changed, marks=marks))
                self._handled.update((machine_id, resource.id) for resource in step.resources)
            self._handled.update((resource.endpoint, resource.id) for resource in managed if resource.endpoint)


def _is_made_by_apply(resource: Resource) -> bool:
    """Whether the controller lacked `resource` in the plan, and the apply has written its file, as a lookup may."""
    replay, path = inputs.view(), resource.id.file
    was_missing = resource.before is None and path.startswith("/")
    return was_missing and isinstance(replay, Replay) and replay.planned_content(path) is not None


def _is_probed(step: Step) -> bool:
    """Whether the plan has read something for `step` that can be read again and compared."""
    return bool(step.calls or step.undecided.probes or step.transfer or step.guessed or step.follows_other_hosts)


def _stop_after_facts(iterator: PlayIterator, stop: Task, hosts: Sequence[str]) -> None:
    """Make the task `stop` the next of `hosts`. They gather their facts first, which other hosts may need."""
    task_indexes: dict[str, tuple[int, ...]] = {}  # by host, its tasks in the new block: 0 gathers facts, 1 stops it
    gathering = stop
    for host in hosts:
        after, task = iterator.peek(host)
        task_indexes[host] = (1,)
        is_implicit_gathering = len(iterator.state(host).frames) > 1  # added by `gather_facts`
        if task is not None and is_implicit_gathering and traits_of(task.resolved_action).gathers_facts:
            iterator.commit(host, after)
            gathering = task
            task_indexes[host] = (0, 1)
    iterator.insert(Block(tasks=[gathering, stop]), task_indexes)


def _machine_ids(plan: Plan) -> Mapping[str, str]:
    """Return an id for each name of a machine: its machine id, or else a digest of an SSH address that it shares."""
    identities: Mapping[str, Mapping[str, Any]] = plan.ledger.machines if plan.ledger else {}
    machine_ids = {name: identity["id"] for name, identity in identities.items() if identity.get("id")}
    return {**plan.locations, **machine_ids}
