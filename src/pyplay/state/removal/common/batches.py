"""Divide removals into the batches of their plays, so that a cluster stays as available as during its apply.

The plays are taken in reverse order. A `Rollout` says how one play goes through its hosts, and a *rolling play* has the
batches of its rollout. The plays between two rolling ones share a single batch. If a host has removals in a rolling
play, its removals from the other plays are made in that batch too, since the host is out of service then.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import field
from typing import NamedTuple

from pyplay.base.dataclass import dataclass, replace
from pyplay.base.diagnostics.errors import AuthorError
from pyplay.language.playbook.addresses import Address
from pyplay.language.playbook.compile import compile_play
from pyplay.language.playbook.model import Play
from pyplay.language.playbook.walk import tasks_of
from pyplay.ledger.model import Key
from pyplay.report.shown import join_names
from pyplay.run.variables import LazyVariables
from pyplay.scheduler.play_run import without_omitted
from pyplay.scheduler.render import Renderer, without_effects
from pyplay.scheduler.rollout import Rollout, order_hosts, rollout_of
from pyplay.state.plan.model.removals import Disposition, Removal, by_machine
from pyplay.state.recording.api import manages_resources
from pyplay.state.removal.common.order import RemovalOrder
lazy from pyplay.run.project import Project

_MAX_LISTED_BATCHES = 6


class HostTask(NamedTuple):
    """A host, and the address of one of its tasks or plays."""

    host: str
    address: str


@dataclass(slots=True)
class RemovalBatch:
    """The `removals` that are made together, and the `tasks` that put their hosts into this batch.

    A task may have no removal, but only a pending handler. `hosts` omits the hosts for which only the ledger changes.
    `rollout` is that of the play, if it is rolling.
    """

    rollout: Rollout = field(default_factory=Rollout)
    hosts: list[str] = field(default_factory=list[str])
    removals: list[Removal] = field(default_factory=list["Removal"])
    tasks: set[HostTask] = field(default_factory=set[HostTask])
    throttle: int = 0

    @property
    def names(self) -> set[str]:
        """The hosts and machines that the batch may need to reach."""
        notified = (host for removal in self.removals for host, _, _ in removal.notifications.handlers)
        return {*self.hosts, *notified, *(removal.machine for removal in self.removals if removal.changes)}

    def without(self, hosts: Collection[str]) -> RemovalBatch:
        """Return this batch without `hosts` and their removals."""
        return replace(
            self,
            hosts=[host for host in self.hosts if host not in hosts],
            removals=[removal for removal in self.removals if removal.claim.host not in hosts],
            tasks={task for task in self.tasks if task.host not in hosts},
        )


class _Position(NamedTuple):
    """The position of a batch. Batches run in the order of these values.

    Attributes:
        stage: The number of the batch's rolling play, or else of the last rolling play before its own. It is negated,
            since the plays are taken in reverse order.
        is_rolling: Whether the batch belongs to that rolling play.
        has_succeeded: False for the hosts that have failed in the run, so that those come first.
        number: The number of the batch in its play.
    """

    stage: int
    is_rolling: bool = False
    has_succeeded: bool = False
    number: int = 0


class Schedule:
    """The batches of the plays of `rollouts`, which are in the playbook's order. The `failed` hosts come first."""

    def __init__(self, rollouts: Iterable[Rollout] = (), failed: Collection[str] = ()) -> None:
        self._rollouts = {rollout.play: rollout for rollout in rollouts}
        self._numbers = {play: number for number, play in enumerate(self._rollouts, 1)}
        self._failed = failed

    def rollout_at(self, address: str) -> Rollout:
        """Return the rollout of the play at or around `address`, or an empty one if the play is not known."""
        return self._rollouts.get(Address(address).nearest(self._rollouts)) or Rollout()

    def _task_of(self, removal: Removal) -> HostTask:
        """Return the task of `removal`. If its play was renamed, use the address of its handler's play instead."""
        addresses = (removal.claim.address, *(play for _, play, _ in removal.notifications.handlers))
        known = (address for address in addresses if self.rollout_at(address).play)
        return HostTask(removal.claim.host, next(known, removal.claim.address))

    def batches(
        self, removals: Sequence[Removal], tasks: Collection[HostTask] = (), unreachable: Collection[str] = ()
    ) -> list[RemovalBatch]:
        """Return the batches of `removals` and `tasks`, in order. There is always at least one.

        An `unreachable` host would fail its batch, and so block the later batches. It is therefore omitted, apart from
        its removals that run on another machine, such as a delegate.
        """
        removals = [each for each in removals if each.claim.host not in unreachable or each.machine not in unreachable]
        tasks = [task for task in tasks if task.host not in unreachable]
        active = {each.key: self._task_of(each) for each in removals if _affects_host(each)}
        positions = self._positions({*active.values(), *tasks})
        batches: defaultdict[_Position, RemovalBatch] = defaultdict(RemovalBatch)
        last_positions: dict[str, _Position] = {}  # by host
        for task, position in sorted(positions.items(), key=lambda pair: (pair[1], pair[0])):
            batch, rollout = batches[position], self.rollout_at(task.address)
            if last_positions.get(task.host) != position:
                batch.hosts.append(task.host)
            last_positions[task.host] = position
            batch.tasks.add(task)
            batch.throttle = _strictest_throttle(batch.throttle, rollout.throttle)
            if rollout.is_rolling:
                batch.rollout = rollout
        last = max(batches, default=_Position(0))
        own_positions = {key: positions[task] for key, task in active.items()}
        for removal in removals:
            if removal.key not in active:  # it changes only the ledger, and joins its host's last batch
                own_positions[removal.key] = last_positions.get(removal.claim.host, last)
        delayed = dict(_delays(removals, own_positions)) if len(batches) > 1 else {}
        for removal in removals:
            batches[delayed.get(removal.key, own_positions[removal.key])].removals.append(removal)
        return [batches[position] for position in sorted(batches)] or [RemovalBatch()]

    def _positions(self, tasks: Collection[HostTask]) -> dict[HostTask, _Position]:
        """Return the position of the batch of each of `tasks`."""
        by_play: defaultdict[str, list[HostTask]] = defaultdict(list)
        for task in tasks:
            by_play[self.rollout_at(task.address).play].append(task)
        rolling = [rollout for play, rollout in self._rollouts.items() if rollout.is_rolling and play in by_play]
        positions: dict[HostTask, _Position] = {}
        by_host: defaultdict[str, set[_Position]] = defaultdict(set)  # the positions of each host in rolling plays
        for rollout in rolling:
            own = by_play.pop(rollout.play)
            unlisted = sorted({task.host for task in own}.difference(rollout.hosts))  # hosts no longer in the play
            batches = replace(rollout, hosts=[*rollout.hosts, *unlisted]).batches()
            numbers = {host: number for number, hosts in enumerate(batches) for host in hosts}
            for task in own:
                positions[task] = _Position(
                    stage=-self._numbers[rollout.play],
                    is_rolling=True,
                    has_succeeded=task.host not in self._failed,
                    number=numbers[task.host],
                )
                by_host[task.host].add(positions[task])
        for play, own in by_play.items():
            number = self._numbers.get(play, len(self._numbers))  # a play that is not known counts as the last
            rolling_numbers = (self._numbers[each.play] for each in rolling)
            last_rolling = max((each for each in rolling_numbers if each <= number), default=0)
            shared = _Position(stage=-last_rolling)
            for task in own:
                # It joins its host's next batch in a rolling play, or else the last one, or else the shared batch.
                following = (position for position in by_host[task.host] if position > shared)
                last = max(by_host[task.host], default=shared)
                positions[task] = min(following, default=last)
        return positions


def _strictest_throttle(*throttles: int) -> int:
    """Return the lowest of `throttles`. A throttle of 0 is no limit."""
    return min(filter(None, throttles), default=0)


def _affects_host(removal: Removal) -> bool:
    return removal.changes or bool(removal.notifications.handlers) or removal.disposition is Disposition.FAIL


def _delays(removals: Sequence[Removal], positions: Mapping[Key, _Position]) -> Iterator[tuple[Key, _Position]]:
    """Yield the removals that must wait for a later batch, as a shared directory does for the last host's file."""
    for group in by_machine(removal for removal in removals if removal.changes).values():
        if len({positions[removal.key] for removal in group}) == 1:
            continue
        graph = RemovalOrder(group)
        # `waits_for` returns the first removal that was held up, so start with those of the latest batch.
        for removal in sorted(group, key=lambda each: positions[each.key], reverse=True):
            graph.hold_up(removal)
        for removal in group:
            if (cause := graph.waits_for(removal)) and positions[cause.key] > positions[removal.key]:
                yield removal.key, positions[cause.key]


def batch_notes(batches: Sequence[RemovalBatch], operation: str) -> Iterator[str]:
    """Yield the lines with which a preview shows the order of `batches`."""
    if len(batches) > 1:
        names = [join_names(batch.hosts) for batch in batches[:_MAX_LISTED_BATCHES]]
        order = "; ".join(names) + ("; …" if len(batches) > _MAX_LISTED_BATCHES else "")
        yield f"The {operation} runs in {len(batches)} batches: {order}. If a batch fails, later batches do not run."


def combined(preferred: Iterable[Rollout], others: Iterable[Rollout]) -> list[Rollout]:
    """Return one rollout for each play: that of `preferred` if it is rolling or the only one, else the other."""
    by_play = {rollout.play: rollout for rollout in preferred}
    for other in others:
        own = by_play.setdefault(other.play, other)
        chosen = own if own.is_rolling else other
        by_play[other.play] = replace(chosen, throttle=_strictest_throttle(own.throttle, other.throttle))
    return list(by_play.values())


def playbook_rollouts(project: Project, plays: Sequence[Play]) -> list[Rollout]:
    """Return the rollouts that `plays` would have now, on the whole inventory. No host is contacted."""
    variables = LazyVariables(project, plays)
    return [_expected_rollout(project, play, Renderer(variables, play)) for play in plays]


def current_schedule(project: Project) -> Schedule:
    """Return the schedule of the plays that `project` has loaded."""
    return Schedule(playbook_rollouts(project, list(project.loader.plays.values())))


def _expected_rollout(project: Project, play: Play, renderer: Renderer) -> Rollout:
    """Return the rollout of `play`. If a `serial` or `throttle` cannot be rendered without a run, it counts as 1."""
    play = without_omitted(play, renderer)
    hosts = renderer.known_hosts(project.inventory, None)
    rollout = Rollout(play=play.address, hosts=hosts, sizes=(1,) if play.serial else ())
    with suppress(AuthorError):
        in_order = order_hosts(hosts, renderer.keyword(play.order, "order"))
        rollout = rollout_of(play, in_order, renderer, project.settings)
    throttled = (task for task in tasks_of(compile_play(play)) if task.throttle is not None and manages_resources(task))
    throttles = (
        without_effects(renderer.integer, task.throttle, "throttle", None, task, default=1) for task in throttled
    )
    return replace(rollout, throttle=min((throttle for throttle in throttles if throttle > 0), default=0))
