"""Assemble a plan from the steps that the workers report.

Two things can be done only here, where the steps of all hosts meet. Equal steps become one object, which keeps the plan
of a large fleet small. And if several hosts change the same resource, as on a shared delegate, their steps are marked
as unsettled: each was predicted as if it came first.
"""

from __future__ import annotations

from collections import Counter, defaultdict, deque
from typing import TYPE_CHECKING, NamedTuple

from pyplay.base.dataclass import replace
from pyplay.language.playbook.addresses import stable_address
from pyplay.planning.model.steps import Expectation, HostPlan, HostStatus, Plan, Step, Verdict

if TYPE_CHECKING:
    from collections.abc import Iterable, Mapping

    from pyplay.ledger.resources.model import ResourceId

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

    def add(self, host: str, step: Step) -> None:
        """Add the next step of `host`."""
        variants = self._variants[step.address, step.item]
        for variant in variants:
            if variant.arguments == step.arguments and variant == step:
                self._steps[host].append(variant)
                return
        variants.appendleft(step)
        self._steps[host].append(step)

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
        for host, steps in self._steps.items():
            marked = [
                _mark_unsettled(step) if (host, step.scope, step.address) in contested else step for step in steps
            ]
            status = self._statuses.get(host, HostStatus.PLANNED)
            hosts[host] = HostPlan(steps=tuple(marked), plays=tuple(self._plays[host]), status=status)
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
    expected = Expectation.UNCHANGED if had_nothing_to_do else step.expected
    return replace(step, settled=False, reason="the order in which the hosts reach this task", expected=expected)
