"""Make the checkpoint of a run from the events in its `progress_log`.

A run that stops in good order concludes the log with its unfinished hosts, and with fingerprints. After a kill, nothing
says that a host had finished, so each one that had begun gets a stop. One that had finished finds no task left.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from typing import Any, NamedTuple, cast

from pyplay.base.dataclass import replace
from pyplay.base.source.shapes import is_list
from pyplay.language.playbook.model import Task
from pyplay.resume.fingerprints import DEFINITION
from pyplay.resume.journal import names_set_by
from pyplay.resume.model import Checkpoint, Doubt, Step, Stop
from pyplay.resume.places import Stage, Stages, divide
from pyplay.resume.sent_task import SentTask
from pyplay.tasks.contract.loop_progress import LoopProgress
from pyplay.tasks.contract.messages import ItemResult


class _LoggedTask(NamedTuple):
    """Stands for a `Task` in an entry. It has the attributes that `places` reads."""

    id: int
    label: str
    resolved_action: str


class Ending(NamedTuple):
    """How a host has stopped. It `has_failed` if no `rescue` has handled its failure."""

    has_failed: bool
    description: str
    pending: Mapping[str, str]


def recover(events: Iterable[Sequence[Any]]) -> Checkpoint:
    """Return the checkpoint after these `events`."""
    recovery = _Recovery()
    for kind, *values in events:
        getattr(recovery, f"on_{kind}")(*values)
    return recovery.checkpoint()


class _Recovery:
    def __init__(self) -> None:
        self._began = 0.0
        self._base = Checkpoint(
            steps={}, stops={}, last_play="", produced=frozenset(), handler_labels={}, answers={}, orders={}, secrets=()
        )
        self._last_play, self._stages = "", Stages()
        self._tasks: dict[int, tuple[_LoggedTask, Step]] = {}
        self._sent: list[SentTask] = []
        self._entries: dict[str, list[SentTask]] = {}
        self._earlier: dict[str, tuple[Sequence[Step], Sequence[Step]]] = {}  # see `on_live`
        self._pending: dict[str, dict[str, str]] = {}
        self._labels: dict[str, str] = {}
        self._answers: dict[tuple[str, str], Any] = {}
        self._orders: dict[str, Sequence[str]] = {}
        self._secrets: list[str] = []
        self._environment: dict[str, str] = {}
        self._steps: dict[SentTask, Step] = {}
        self._endings: dict[str, Ending] | None = None  # None if the run was killed

    def on_began(self, began: float, resumed: Checkpoint | None) -> None:
        """Start from the checkpoint that the killed run had `resumed`, if any."""
        self._began, self._base = began, resumed or self._base

    def on_live(self, host: str, steps: Sequence[Step], places: Sequence[Step]) -> None:
        """Note what still held of that checkpoint when `host` began to run tasks again, or when the run stopped."""
        self._earlier[host] = steps, places

    def on_play(self, address: str, hosts: Sequence[str]) -> None:
        self._last_play = address
        for host in hosts:
            self._entries.setdefault(host, [])

    def on_answer(self, key: tuple[str, str], answer: Any) -> None:
        self._answers[key] = answer

    def on_order(self, play: str, hosts: Sequence[str]) -> None:
        self._orders[play] = hosts

    def on_stage(self, stage: Stage, hosts: Sequence[str]) -> None:
        self._stages.add(stage, hosts)

    def on_task(self, number: int, *description: Any) -> None:
        address, label, action, items, definition = description
        step = Step(address=address, label=label, include_items=tuple(items), fingerprint={DEFINITION: definition})
        self._tasks[number] = _LoggedTask(number, label, action), replace(step, unchanged_since=self._began)

    def on_sent(self, host: str, task: int, batch: int, flags: tuple[bool, bool, bool]) -> None:
        self._sent.append(SentTask(cast("Task", self._tasks[task][0]), batch, flags))
        self._entries.setdefault(host, []).append(self._sent[-1])

    def on_void(self, entry: int) -> None:
        self._sent[entry].is_failed_attempt = True

    def on_loop(self, entry: int, loop: LoopProgress | None) -> None:
        self._sent[entry].loop = loop

    def on_item(self, entry: int, position: int, finished: ItemResult | None, is_in_doubt: object) -> None:
        if (loop := self._sent[entry].loop) is not None:
            (loop.in_doubt.add if is_in_doubt else loop.in_doubt.discard)(position)
            if finished is not None:
                loop.finished[position] = finished

    def on_ended(
        self, number: int, outcome: Any, has_failed: object, doubt: Doubt, uncommitted: dict[str, bool] | None
    ) -> None:
        entry = self._sent[number]
        entry.outcome = (outcome[0], outcome[1], tuple(outcome[2])) if is_list(outcome) else outcome
        entry.has_failed, entry.uncommitted = bool(has_failed), uncommitted or {}
        entry.doubt = doubt

    def on_handler(self, host: str, key: str, value: str, name: str) -> None:
        self._pending.setdefault(host, {})[key] = value
        self._labels[key] = name

    def on_handler_cleared(self, host: str, key: str) -> None:
        self._pending.get(host, {}).pop(key, None)

    def on_pending(self, host: str, pending: Mapping[str, str], labels: Mapping[str, str]) -> None:
        """Up to format 5, each change was logged with all pending handlers of its host."""
        self._pending[host] = dict(pending)
        self._labels.update(labels)

    def on_secrets(self, texts: Sequence[str]) -> None:
        self._secrets += texts

    def on_environment(self, digests: Mapping[str, str]) -> None:
        self._environment.update(digests)

    def on_step(self, entry: int, step: Step) -> None:
        self._steps[self._sent[entry]] = step

    def on_stopped(
        self,
        endings: Mapping[str, Sequence[Any]],
        waiting: Mapping[str, Stop],
        routes: Mapping[str, Mapping[str, str]],
        environment: Mapping[str, str],
    ) -> None:
        """Conclude the log. The `waiting` hosts are still where the resumed run had left them."""
        self._endings = {host: Ending(*ending) for host, ending in endings.items()}
        self._base = replace(self._base, stops=waiting, routes=routes, environment=environment)

    def checkpoint(self) -> Checkpoint:
        base, was_killed = self._base, self._endings is None
        endings = self._endings_after_kill() if self._endings is None else self._endings
        steps, stops = dict(base.steps), dict(base.stops)
        for host in endings if was_killed else self._earlier:
            earlier_steps, old_places = self._earlier.get(host, ((), ()))
            finished = self._entries.get(host, [])
            if host in endings:
                finished, stops[host] = self._divide(host, finished, endings[host], old_places)
            steps[host] = [*earlier_steps, *map(self._step, finished)]
        return Checkpoint(
            steps=steps,
            stops=dict(sorted(stops.items())),
            last_play=self._last_play or base.last_play,
            produced=base.produced.union(*(names_set_by(entry.outcome) for entry in self._sent)),
            handler_labels={**base.handler_labels, **self._labels},
            answers={**base.answers, **self._answers},
            orders={**base.orders, **self._orders},
            secrets=[*base.secrets, *self._secrets],
            routes=base.routes,
            environment={**self._environment, **base.environment},
            was_killed=was_killed,
        )

    def _endings_after_kill(self) -> dict[str, Ending]:
        for entry in self._sent:
            entry.doubt = entry.doubt and "killed"  # the run has not lived to notify its handlers
            if entry.outcome is None:
                entry.leave_unanswered("killed")
        endings: dict[str, Ending] = {}
        for host, entries in self._entries.items():
            if entries or host not in self._base.steps:  # a host that has run nothing this time is still where it was
                has_failed = any(last.is_failing or (last.has_failed and not last.is_guarded) for last in entries[-1:])
                endings[host] = Ending(has_failed, "", self._pending.get(host, {}))
        return endings

    def _divide(
        self, host: str, entries: Sequence[SentTask], ending: Ending, old_places: Sequence[Step]
    ) -> tuple[list[SentTask], Stop]:
        """Return the finished `entries` of an unfinished host, and its stop."""
        division = divide(host, entries, self._stages, has_failed=ending.has_failed)
        reached = {self._step(entry).key for entry in entries}
        places = [replace(self._step(entry), outcome=None, doubt=entry.doubt) for entry in division.places]
        return division.finished, Stop(
            description=ending.description or division.describe(),
            places=[*places, *(place for place in old_places if place.key not in reached)],
            pending=ending.pending,
            unstarted=division.unstarted,
            uncertainties=division.uncertainties,
            has_recovered=division.has_recovered,
            has_lost_work=division.has_lost_work,
        )

    def _step(self, entry: SentTask) -> Step:
        step = self._steps.get(entry) or self._tasks[entry.task.id][1]
        return replace(step, outcome=entry.outcome, loop=entry.loop)
