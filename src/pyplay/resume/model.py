"""A checkpoint, which holds all that is needed to resume a run.

`codec` stores these records by the names of their fields. A new field needs a default, which is what older files mean.

It holds no position of the scheduler. For each host it has the finished tasks with their results (`Step`), from which a
replay finds the position again, and for an unfinished host how it stopped (`Stop`).
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import field
from typing import Any, Literal

from pyplay.base.dataclass import dataclass
lazy from pyplay.tasks.contract.loop_progress import LoopProgress
lazy from pyplay.tasks.contract.messages import ItemResult, TaskResult

FORMAT = 6
"""Raise this whenever a stored record changes, including the results of `tasks.contract.messages`."""
KEY_PURPOSE = "checkpoint"
RUN_AGAIN = "run the playbook again with --run-pending-handlers"

Doubt = Literal["", "unknown", "cancelled", "still running", "may still be running", "finished", "killed"]
"""What is known about a task that was sent and not answered: nothing, or the `StopState` after an interrupt.

`killed` is like `unknown`, but the task's handlers have not been made pending yet.
"""

StepKey = tuple[str, tuple[str, ...]]
"""The `address` and `include_items` of a step."""


@dataclass(frozen=True, slots=True, kw_only=True)
class Step:
    """One task on one host.

    Attributes:
        address: See `step_address`.
        outcome: As in `SentTask`. None for a task that has to run again.
        items: What format 1 has instead of `loop`: the finished items, without their positions.
        fingerprint: What the task was made of; see `fingerprints`.
        include_items: The items of the looped includes around the task; see `fingerprints.include_items`.
        namesakes: For a task that has to run again, the definitions of all tasks that share its name and file.
        loop: The loop of an include, or of a task that has to run again.
        doubt: Empty unless the task, or one of its items, was sent and not answered.
        unchanged_since: If the run was killed, when it began. The `fingerprint` then has only the definition, and
            files count as edited if they are newer than this.
    """

    address: str
    label: str
    fingerprint: Mapping[str, str]
    outcome: TaskResult | tuple[bool, bool, tuple[str, ...]] | None = None
    items: Sequence[ItemResult] = ()
    include_items: tuple[str, ...] = ()
    namesakes: Sequence[str] = ()
    loop: LoopProgress | None = None
    doubt: Doubt = ""
    unchanged_since: float | None = None

    @property
    def key(self) -> StepKey:
        """What tells the step from the host's others, except from those for an equal item of an include."""
        return self.address, self.include_items


@dataclass(frozen=True, slots=True, kw_only=True)
class Stop:
    """How a host stopped before the end of the run.

    Attributes:
        description: Where it stopped, such as `failed at 'Install'`.
        places: The tasks that failed or were running, and those whose work was uncommitted.
        unstarted: The addresses of the tasks that the graph strategy had left for later, in favour of following ones.
        pending: Its pending handlers; see `history.pending_work.stored_form`.
        uncertainties: Why further tasks would run again, besides those that failed or were running.
        has_recovered: Whether tasks of `rescue` or `always` ran after the failure.
        run: The id of the run in which the host was last looked at, if that is not the checkpoint's own.
        has_lost_work: Whether some `places` had finished, but their work has ended with a device's session.
    """

    description: str
    places: Sequence[Step] = ()
    unstarted: frozenset[str] = frozenset()
    pending: Mapping[str, str] = field(default_factory=dict[str, str])
    uncertainties: Sequence[str] = ()
    has_recovered: bool = False
    run: str = ""
    has_lost_work: bool = False


@dataclass(frozen=True, slots=True, kw_only=True)
class Checkpoint:
    """What a stopped run has done.

    Attributes:
        steps: For every host of the run, the tasks that need not run again.
        stops: The unfinished hosts.
        last_play: The address of the last play that began.
        produced: The names of the variables that tasks have set, which fingerprints leave out.
        handler_labels: The names of the pending handlers, by key.
        answers, orders: As in `ProgressJournal`, without the private answers.
        secrets: The texts to mask, since the stored results may contain them.
        routes: Where the hosts and the delegates led; see `routes`.
        environment: The digests of the environment variables that lookups have read, by name.
        was_killed: Whether the log has no conclusion. It then lacks the `routes`, and the hosts of later plays.
    """

    steps: Mapping[str, Sequence[Step]]
    stops: Mapping[str, Stop]
    last_play: str
    produced: frozenset[str]
    handler_labels: Mapping[str, str]
    answers: Mapping[tuple[str, str], Any]
    orders: Mapping[str, Sequence[str]]
    secrets: Sequence[str]
    routes: Mapping[str, Mapping[str, str]] = field(default_factory=dict[str, "Mapping[str, str]"])
    environment: Mapping[str, str] = field(default_factory=dict[str, str])
    was_killed: bool = False
