"""Assemble a plan from the steps that the workers report.

Three things can be done only here, where the steps of all hosts meet:

- Equal steps become one object, which keeps the plan of a large fleet small.
- If several hosts change the same resource, as on a shared delegate, their steps are marked as unsettled. Each was
  predicted as if it came first.
- The steps that work on another machine may affect are marked with `follows_other_hosts`.
"""

from __future__ import annotations

from collections import Counter, defaultdict, deque
from collections.abc import Iterable, Mapping
from typing import NamedTuple

from pyplay.base.dataclass import replace
from pyplay.language.playbook.action_table import traits_of
from pyplay.language.playbook.addresses import stable_address
from pyplay.ledger.resources.model import ResourceId
from pyplay.state.plan.model.set_variables import SetVariables, add_set_variables
from pyplay.state.plan.model.steps import Expectation, HostPlan, HostStatus, Plan, Step, Verdict
lazy from pyplay.tasks.contract.messages import TaskResult

_MAX_VARIANTS = 8  # how many variants of one step are kept for deduplication


class _Target(NamedTuple):
    """Something that the task at `address` touches on the machine at `location`."""

    location: str
    address: str
    subject: ResourceId | str


class PlanBuilder:
    """Collects steps. Equal steps of several hosts become one object."""

    def __init__(self) -> None:
        self._steps: dict[str, list[Step]] = {}
        self._plays: defaultdict[str, list[str]] = defaultdict(list)
        self._statuses: Mapping[str, HostStatus] = {}
        self._unreached: tuple[str, ...] = ()
        self._undecided: dict[str, str] = {}
        self._unknown_variables: defaultdict[str, set[str]] = defaultdict(set)
        self._variables: defaultdict[str, SetVariables] = defaultdict(SetVariables)  # by host
        # For each of the first two machines that have work, the host and the address of its first such step.
        self._first_work: dict[str, tuple[str, str]] = {}
        # By task address and loop position, the latest distinct steps.
        self._variants: defaultdict[tuple[str, int], deque[Step]] = defaultdict(lambda: deque(maxlen=_MAX_VARIANTS))

    def add_play(self, address: str, hosts: Iterable[str]) -> None:
        """Record that `hosts` go through a play."""
        for host in map(str.__str__, hosts):
            self._steps.setdefault(host, [])
            self._plays[host].append(address)

    def add_undecided_play(self, address: str, reason: str, *, for_all: bool = False) -> None:
        """Record that the hosts of a play are not fully known.

        If `for_all` is true, the play could not be planned for any host.
        """
        self._undecided[address] = reason
        if for_all:
            for plays in self._plays.values():
                if address in plays:
                    plays.remove(address)

    def add(self, host: str, step: Step, *, is_used: bool = False) -> None:
        """Add the next step of `host`. `is_used` means that its task registers its result."""
        machine = step.scope or host
        # Two machines with work are enough to know, for any step, that a machine other than its own has some.
        if len(self._first_work) < 2 and machine not in self._first_work and _may_affect_others(step):
            self._add_first_work(machine, host, step)
        if any(other != machine for other in self._first_work):
            step = _after_other_hosts(step, is_used=is_used)
        self._steps[host].append(self._deduplicated(step))

    def _add_first_work(self, machine: str, host: str, step: Step) -> None:
        """Record `step` of `host` as the first work on `machine`.

        Suppose that web1 and then web2 report one task as their first work. In the apply, web2 may be the faster one.
        So the steps that web1 has already added for that task are marked with `follows_other_hosts`, too.
        """
        for other_host, address in self._first_work.values():
            if address == step.address:
                self._steps[other_host] = [
                    self._deduplicated(_after_other_hosts(each, is_used=False)) if each.address == address else each
                    for each in self._steps[other_host]
                ]
        self._first_work[machine] = host, step.address

    def _deduplicated(self, step: Step) -> Step:
        """Return an equal step that another host already has, or else `step`."""
        variants = self._variants[step.address, step.item]
        for variant in variants:
            if variant.arguments == step.arguments and variant == step:
                return variant
        variants.appendleft(step)
        return step

    def add_variables(self, result: TaskResult) -> None:
        """Record the facts and variables that `result` sets."""
        add_set_variables(self._variables, result)

    def add_unknown_variable(self, address: str, name: str) -> None:
        """Record that the task at `address` sets the variable `name` to a value that is not fully known."""
        self._unknown_variables[stable_address(address)].add(str.__str__(name))

    def set_statuses(self, statuses: Mapping[str, HostStatus]) -> None:
        """Record the hosts that have dropped out of the plan."""
        self._statuses = statuses

    def set_unreached(self, hosts: Iterable[str]) -> None:
        """Record the hosts that had plays left when planning stopped, unless they have dropped out themselves."""
        self._unreached = tuple(sorted(str.__str__(host) for host in hosts if host not in self._statuses))

    def build(self, locations: Mapping[str, str] | None = None) -> Plan:
        """Return the plan. Hosts that have the same value in `locations` are treated as the same machine."""
        locations = locations or {}
        name_counts = Counter(locations.values())
        aliases = {name: location for name, location in locations.items() if name_counts[location] > 1}
        contested = self._contested_tasks(aliases)
        hosts: dict[str, HostPlan] = {}
        fact_names: dict[frozenset[str], frozenset[str]] = {}  # hosts of one kind share one set
        for host, steps in self._steps.items():
            marked = [
                _mark_unsettled(step) if (host, step.scope, step.address) in contested else step for step in steps
            ]
            status = self._statuses.get(host, HostStatus.PLANNED)
            variables = self._variables[host]
            facts = frozenset(variables.facts)
            hosts[host] = HostPlan(
                steps=tuple(marked),
                plays=tuple(self._plays[host]),
                status=status,
                facts=fact_names.setdefault(facts, facts),
                variables=dict(variables.counts),
            )
        unknown = {address: tuple(sorted(names)) for address, names in self._unknown_variables.items()}
        return Plan(
            hosts=hosts,
            undecided_plays=self._undecided,
            unknown_variables=unknown,
            locations=aliases,
            unreached=self._unreached,
        )

    def _contested_tasks(self, locations: Mapping[str, str]) -> set[tuple[str, str, str]]:
        """Return (host, scope, address) for the tasks in which several hosts change the same resource.

        This happens when hosts share a machine or a delegate. The result then depends on which host gets there first.
        `locations` holds the names that share their machine with another. `Step.scope` is a delegate, or "".
        """
        shared_machines = set(locations)
        for steps in self._steps.values():
            shared_machines.update(step.scope for step in steps if step.scope)
        if not shared_machines:
            return set()

        users: defaultdict[_Target, set[tuple[str, str]]] = defaultdict(set)  # (host, scope) pairs
        changed: set[_Target] = set()
        for host, steps in self._steps.items():
            for step in steps:
                machine = step.scope or host
                if machine not in shared_machines:
                    continue
                for subject in _subjects_of(step):
                    target = _Target(locations.get(machine, machine), step.address, subject)
                    users[target].add((host, step.scope))
                    if step.counts_as_work and step.calls:
                        changed.add(target)

        contested: set[tuple[str, str, str]] = set()
        for target in changed:
            if len(users[target]) > 1:
                contested.update((host, scope, target.address) for host, scope in users[target])
        return contested


def _may_affect_others(step: Step) -> bool:
    """Whether `step` is expected to change something, or may, so that other machines could notice it."""
    return (step.counts_as_work or step.may_write) and not step.is_expected_idle


def _after_other_hosts(step: Step, *, is_used: bool) -> Step:
    """Return `step` with `follows_other_hosts` set, if work on another machine may affect it.

    That holds for a read whose result `is_used`, a change, and a third-party module. Other steps describe only their
    own machine.
    """
    if step.verdict is Verdict.FAILURE:
        return step
    is_used_read = is_used and step.answer is not None
    is_change = step.counts_as_work and (step.calls or step.undecided.probes)
    if is_used_read or is_change or traits_of(step.action).is_third_party:
        return replace(step, follows_other_hosts=True)
    return step


def _subjects_of(step: Step) -> list[ResourceId | str]:
    """Return the resources and paths that `step` touches. If it reports none, its module's name stands for them."""
    subjects: list[ResourceId | str] = []
    for resource in step.resources:
        subjects += (resource.id, *resource.reads, *resource.writes)
    return subjects or [step.action]


def _mark_unsettled(step: Step) -> Step:
    """Mark `step` as one whose prediction may not hold, because another host may change its resources first."""
    if not step.calls:
        return step
    # A step that was certain to do nothing is still expected to, so the plan's text need not list it.
    had_nothing_to_do = step.settled and step.verdict is Verdict.NONE
    outlook = replace(step.outlook, expected=Expectation.UNCHANGED) if had_nothing_to_do else step.outlook
    return replace(step, settled=False, reason="the order in which the hosts reach this task", outlook=outlook)
