"""Record in the ledger how each play of a run went through its hosts, so that removals can follow the same batches."""

from collections.abc import Callable, Collection, Sequence
from dataclasses import fields
from typing import Any, cast

from pyplay.base.dataclass import replace
from pyplay.language.playbook.action_table import traits_of
from pyplay.language.playbook.model import Task, TaskKind
from pyplay.ledger.kinds.moves import moves_since
from pyplay.ledger.kinds.run import RunFields, RunRecord, amend, read_runs
from pyplay.ledger.moves import Move, apply_moves
from pyplay.scheduler.context import Observer
from pyplay.scheduler.forwarding import ForwardingObserver
from pyplay.scheduler.render import without_effects
from pyplay.scheduler.rollout import Rollout
lazy from pyplay.ledger.store.sql import Ledger
lazy from pyplay.scheduler.batch import Batch
lazy from pyplay.scheduler.iterator import PlayIterator
lazy from pyplay.tasks.contract.messages import Round, TaskResult


class RolloutRecorder(ForwardingObserver):
    """Collects, for the record of `run`, each play's batches (its rollout) and the hosts that did not finish it.

    A rolling play is written before each batch, so that its record survives a crash. `mask` hides secrets in an
    address. The methods raise LedgerError.
    """

    _batch: Batch

    def __init__(self, observer: Observer, ledger: Ledger, run: str, mask: Callable[[str], str]) -> None:
        super().__init__(observer)
        self._ledger = ledger
        self._run = run
        self._mask = mask
        self.rollouts: dict[str, Rollout] = {}  # by play
        self._unfinished: dict[str, list[str]] = {}  # by play
        self._draining: set[str] = set()  # the rolling plays with `post_tasks`
        self._current: Rollout | None = None  # None until the current play has had a batch
        self._started: set[str] = set()  # the hosts that have run a task of the current play, besides gathering facts

    @property
    def fields(self) -> RunFields:
        """The fields of the run's record."""
        rollouts = [_stored(replace(each, play=self._mask(each.play))) for each in self.rollouts.values()]
        unfinished = {self._mask(play): hosts for play, hosts in self._unfinished.items() if hosts}
        return {"rollouts": rollouts, "unfinished": unfinished or None}

    @property
    def maybe_drained(self) -> list[str]:
        """The hosts that have started a rolling play with `post_tasks`, and have not finished it."""
        return sorted({host for play in self._draining for host in self._unfinished[play]})

    def batch_made(self, batch: object) -> None:
        """Record the play's rollout. The hosts of `batch` count as unfinished until their batch has ended."""
        self._batch = cast("Batch", batch)
        rollout = self._current = self._batch.rollout
        self.rollouts.setdefault(rollout.play, rollout)
        failed = self._started.intersection(self._batch.context.failed_hosts.hosts)
        self._unfinished[rollout.play] = sorted(failed.union(self._batch.hosts))
        if rollout.is_rolling:
            self._write()
            if self._batch.play.post_tasks:
                self._draining.add(rollout.play)
        super().batch_made(batch)

    def rounds(self, iterator: PlayIterator, task: Task, rounds: Sequence[Round]) -> Sequence[Round]:
        """Record the `throttle` of `task`, if it is the lowest of the play so far."""
        if task.throttle is not None and rounds and manages_resources(task):
            rollout = self.rollouts[self._batch.rollout.play]
            host = rounds[0].hosts[0]
            throttle = without_effects(self._batch.renderer.integer, task.throttle, "throttle", host, task, default=1)
            is_lowest = rollout.throttle <= 0 or throttle < rollout.throttle  # 0 means no limit
            if throttle > 0 and is_lowest:
                self.rollouts[rollout.play] = replace(rollout, throttle=throttle)
                self._write()
        return super().rounds(iterator, task, rounds)

    def result_received(self, iterator: PlayIterator, task: Task, result: TaskResult) -> None:
        """Note that the host has started."""
        if not traits_of(task.resolved_action).gathers_facts:
            self._started.add(result.host)
        super().result_received(iterator, task, result)

    def play_ended(self, failed: Collection[str], unreachable: Collection[str]) -> None:
        """Record which hosts the play has started and not finished."""
        if self._current is not None:
            self._unfinished[self._current.play] = sorted(self._started.intersection({*failed, *unreachable}))
            if self._current.is_rolling:
                self._write()
        self._current = None
        self._started = set()
        super().play_ended(failed, unreachable)

    def _write(self) -> None:
        amend(self._ledger, self._run, **self.fields)


def manages_resources(task: Task) -> bool:
    """Whether a removal may revert the work of `task`. Commands and handlers are never reverted."""
    traits = traits_of(task.resolved_action)
    return task.kind is TaskKind.TASK and traits.may_manage and not traits.runs_command


def _stored(rollout: Rollout) -> dict[str, Any]:
    """Return the fields of `rollout` that differ from their defaults. Only a rolling play needs its hosts."""
    rollout = replace(rollout, hosts=list(map(str, rollout.hosts)) if rollout.is_rolling else ())
    values = ((field, getattr(rollout, field.name)) for field in fields(Rollout))
    return {field.name: value for field, value in values if value != field.default}


def rollouts_of(ledger: Ledger, run: RunRecord) -> list[Rollout]:
    """Return the rollouts of `run` in the order of its plays, with the names that plays and hosts have now."""
    moves = moves_since(ledger, run.name)
    known = {field.name for field in fields(Rollout)}
    stored = (Rollout(**{name: each[name] for name in known.intersection(each)}) for each in run.rollouts or ())
    return [
        replace(each, play=apply_moves(each.play, "address", moves), hosts=_renamed(each.hosts, moves))
        for each in stored
    ]


def unfinished_of(ledger: Ledger, run: RunRecord) -> dict[str, list[str]]:
    """Return the field `unfinished` of `run`, with the names that plays and hosts have now."""
    moves = moves_since(ledger, run.name)
    return {apply_moves(play, "address", moves): _renamed(hosts, moves) for play, hosts in run.unfinished.items()}


def _renamed(hosts: Sequence[str], moves: Sequence[Move]) -> list[str]:
    return [apply_moves(host, "host", moves) for host in hosts]


def latest_rollouts(ledger: Ledger, stack: str) -> list[Rollout]:
    """Return the newest recorded rollout of each play of `stack`. The plays of the newest run come first, in order."""
    latest: dict[str, Rollout] = {}
    seen: set[str] = set()  # the plays' addresses as they were recorded
    for run in reversed(read_runs(ledger)):
        plays = {each["play"] for each in run.rollouts or ()}
        if run.stack == stack and not plays <= seen:
            seen |= plays
            for rollout in rollouts_of(ledger, run):
                latest.setdefault(rollout.play, rollout)
    return list(latest.values())
