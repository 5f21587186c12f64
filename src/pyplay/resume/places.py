"""Divide the tasks that were sent to a stopped host into the finished ones and its *places*, which must run again.

The place is not always the last task. Say that "Migrate" fails, and an `always` section then removes a lock file. The
host goes on at "Migrate", and the cleanup counts as not done, since it must follow again. A failure that a `rescue` has
handled is finished. A block that has used up its attempts counts as not begun. Under the graph strategy, several tasks
run at once, so a host may have several places.

Of a task, this reads only `id`, `label` and `resolved_action`, so it works as well on the log.
"""

from __future__ import annotations

from collections.abc import Collection, Iterable, Mapping, Sequence
from typing import TypedDict

from pyplay.base.dataclass import dataclass
from pyplay.language.playbook.model import Block, Play, Task
from pyplay.language.playbook.walk import tasks_of, walk
from pyplay.resume.fingerprints import step_address
from pyplay.tasks.contract.messages import TaskResult
lazy from pyplay.resume.sent_task import SentTask


class Stage(TypedDict):
    """The tasks that the graph strategy runs as one graph, by id.

    Attributes:
        blocks: For each outermost block, all its tasks, and those of its `rescue` and `always` sections.
        rescued: The tasks whose failure is handled within the stage.
    """

    addresses: dict[int, str]
    blocks: list[tuple[frozenset[int], frozenset[int]]]
    rescued: list[int]


def stage_of(units: Sequence[Task | Block], rescued: Collection[Task], plays: Mapping[int, Play]) -> Stage:
    """Describe the stage that consists of `units`."""
    blocks = [[*walk([unit])] for unit in units if isinstance(unit, Block)]
    return {
        "addresses": {task.id: step_address(task, plays) for task in tasks_of(units)},
        "blocks": [
            (frozenset(task.id for task, _ in block), frozenset(task.id for task, at in block if at.cleanup))
            for block in blocks
        ],
        "rescued": [task.id for task in rescued],
    }


class Stages:
    """The stages so far. A host's state does not move during one, so its entries do not show the blocks."""

    def __init__(self) -> None:
        self.block_of: dict[int, tuple[frozenset[int], frozenset[int]]] = {}
        self.rescued: set[int] = set()
        self.latest: dict[str, Mapping[int, str]] = {}  # by host, the `addresses` of its latest stage

    def add(self, stage: Stage, hosts: Sequence[str]) -> None:
        """Note that `hosts` begin `stage`."""
        self.block_of.update((task, block) for block in stage["blocks"] for task in block[0])
        self.rescued.update(stage["rescued"])
        self.latest.update(dict.fromkeys(hosts, stage["addresses"]))


@dataclass(frozen=True, slots=True, kw_only=True)
class Division:
    """A host's entries, as `finished` ones and `places`. Cleanup tasks after a failure are in neither.

    `cause` is the first task that failed or was running, and `unanswered` are those in doubt. `Stop` explains the rest.
    """

    finished: list[SentTask]
    places: list[SentTask]
    cause: SentTask | None
    unanswered: list[SentTask]
    unstarted: frozenset[str]
    uncertainties: list[str]
    has_recovered: bool
    has_lost_work: bool

    def describe(self, name: str = "") -> str:
        """Say where the host has stopped. `name` is the rendered name of the `cause`, if that is known."""
        if self.cause is not None:
            return f"{_how_it_ended(self.cause)} at '{name or self.cause.task.label}'"
        done = self.places or self.finished
        return f"stopped after '{done[-1].task.label}'" if done else "stopped before its first task"


def divide(host: str, entries: Sequence[SentTask], stages: Stages, *, has_failed: bool) -> Division:
    """Divide the `entries` of `host`. It `has_failed` if no `rescue` has handled its failure."""
    kept = list(entries)
    # A host that has failed goes back to its first failure. One that was only cut off may be in a `rescue`.
    is_cut_off = bool(kept) and _is_unreachable(kept[-1])
    goes_back = kept[-1].is_failing if is_cut_off else has_failed
    if goes_back:
        while kept and (kept[-1].is_recovering or kept[-1].is_failed_attempt):
            kept.pop()
    stopped = [entry for entry in kept if _must_run_again(entry, kept[-1], stages)]
    # The graph strategy goes on with other tasks after a failure, so its cleanup tasks need not be the last ones.
    block_of = stages.block_of
    blocks = {block_of[entry.task.id] for entry in stopped if entry.has_failed and entry.task.id in block_of}
    if cleanup := {task for _, tasks in blocks for task in tasks}:
        kept = [entry for entry in kept if entry.task.id not in cleanup]
        stopped = [e for e in kept if e in stopped or (e.has_failed and block_of.get(e.task.id) in blocks)]
    lost = reopen_uncommitted(kept, stopped)
    places = [entry for entry in kept if entry in stopped or entry in lost]
    finished = [entry for entry in kept if entry not in places]
    unanswered = [entry for entry in entries if entry.doubt and entry not in finished]
    started = {entry.task.id for entry in kept}
    return Division(
        finished=finished,
        places=places,
        cause=next(iter(stopped), None) or next((e for e in reversed(entries[len(kept) :]) if e.has_failed), None),
        unanswered=unanswered,
        unstarted=frozenset(address for task, address in stages.latest.get(host, {}).items() if task not in started),
        uncertainties=[
            *(f"the outcome of '{entry.task.label}' is unknown" for entry in unanswered if entry not in stopped),
            *(f"the uncommitted changes of '{entry.task.label}' were lost when the session ended" for entry in lost),
        ],
        has_recovered=any(
            entry.is_recovering or not entry.is_failed_attempt for entry in set(entries).difference(kept)
        ),
        has_lost_work=bool(lost),
    )


def _must_run_again(entry: SentTask, last: SentTask, stages: Stages) -> bool:
    """Whether `entry` was running, or has failed without a rescue. `last` is the last entry before any cleanup."""
    if not entry.has_failed or entry.batch != last.batch:
        return entry.outcome is None
    if _is_unreachable(entry):
        return True
    return entry.task.id not in stages.rescued and (entry is last or not entry.is_guarded)


def _how_it_ended(entry: SentTask) -> str:
    """Return the word for a task that has stopped its host."""
    if entry.outcome is None:
        return "interrupted"
    return "unreachable" if _is_unreachable(entry) else "failed"


def _is_unreachable(entry: SentTask) -> bool:
    return isinstance(entry.outcome, TaskResult) and entry.outcome.unreachable


def reopen_uncommitted(entries: Sequence[SentTask], places: Collection[SentTask]) -> list[SentTask]:
    """Return those of a host's `entries` whose work is lost. The lost items of their loops are no longer finished.

    A playbook may lock the candidate, edit it, run a check, and commit. If the check fails, the run ends, and with its
    session go the lock and the edit. Going on at the check would commit nothing. So each result says whether its task
    has left something uncommitted, and the tasks since the last commit count as unfinished.

    A loop goes on after a failed item, and may commit without it. That item needs its transaction, which so runs again
    too.

    `places` are the entries that have failed or were running. Only their finished items can have committed anything.
    """
    work: list[tuple[tuple[SentTask, int | None], Mapping[str, bool] | None]] = []
    for entry in entries:
        if entry not in places:
            work.append(((entry, None), entry.uncommitted or {}))
        elif entry.loop is not None:
            finished = entry.loop.finished
            for position in range(max(finished, default=-1) + 1):
                sessions = (finished[position].uncommitted or {}) if position in finished else None
                work.append(((entry, position), sessions))
    lost = _unfinished_transactions(work)
    for entry, position in lost:
        if entry.loop is not None and position is not None:
            entry.loop.finished.pop(position, None)
    return list(dict.fromkeys(entry for entry, _ in lost))


def _unfinished_transactions[T](work: Iterable[tuple[T, Mapping[str, bool] | None]]) -> list[T]:
    """Return the pieces of the transactions that are open or incomplete. A piece that has failed comes with None."""
    by_session: dict[str, list[T]] = {}
    incomplete, lost = set[str](), list[T]()
    for piece, sessions in work:
        if sessions is None:
            incomplete.update(by_session)
        for session, is_uncommitted in (sessions or {}).items():
            by_session.setdefault(session, []).append(piece)
            if not is_uncommitted:
                pieces = by_session.pop(session)
                lost += pieces if session in incomplete else ()
                incomplete.discard(session)
    return lost + [piece for pieces in by_session.values() for piece in pieces]
