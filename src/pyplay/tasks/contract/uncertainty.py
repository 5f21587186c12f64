"""The extra information that the scheduler sends to workers about the uncertain parts of a plan.

A `Round` is the scheduler's request to run one task on some hosts. While a plan is made, a `PlanRound` is sent instead.
During an apply, an `UncheckedRound` is sent for hosts whose plan is *open-ended*. Such a plan has a step that may add
tasks or variables that could not be predicted.
"""

from __future__ import annotations

from collections.abc import Mapping

from pyplay.base.dataclass import dataclass
from pyplay.tasks.contract.messages import Round

MAY_NOT_CHANGE = "_ansible_may_not_change"
"""A key in the predicted result of a task, present only if the result is partly unknown.

Its value is false if the task is certain to change something.
"""
EXPECTS_CHANGE = "_ansible_expects_change"
"""A key beside MAY_NOT_CHANGE: whether the task reports a change if the host stays as it is now. None if unknown."""


@dataclass(frozen=True, slots=True)
class Uncertainty:
    """The reason why the real run may not reach a task.

    Attributes:
        reason: What is unknown, as a noun phrase such as "the result of 'Check version'".
        decided_by: The task whose result would remove the uncertainty, if the plan were allowed to run it.
        contingent: Whether the task runs only if an earlier task fails, as in a `rescue` section.
        condition: The `when` condition that needs the unknown value, as written.
        expected: Whether the run reaches the task if the host stays as it is now. None if that is unknown, too.
    """

    reason: str
    decided_by: str = ""
    contingent: bool = False
    condition: str = ""
    expected: bool | None = None


@dataclass(frozen=True, slots=True)
class PlanRound(Round):
    """A round that is sent while a plan is made.

    `has_rescue` means that a rescue would catch the task's failure. If the failure would begin a block again,
    `set_in_attempt` names the variables that the block has set so far.
    """

    uncertainty: Uncertainty | None = None
    has_rescue: bool = False
    set_in_attempt: frozenset[str] | None = None


ANY_VARIABLE = "*"


@dataclass(frozen=True, slots=True)
class Upcoming:
    """The ids of the tasks that a host has yet to run in its play, and the variables that may differ by then."""

    task_ids: tuple[int, ...]
    variables: frozenset[str]


@dataclass(frozen=True, slots=True)
class UncheckedRound(Round):
    """A round that is sent during an apply, for a host whose plan is open-ended, or after a host has stopped.

    `unplanned` means that the task is not part of the plan. `variables` names the variables that may differ from the
    plan. `ANY_VARIABLE` in that set stands for all variables.

    `lost` names, by stopped host, the variables that it will not set. `departed` are the stopped hosts of the play.
    `upcoming` asks for the later tasks to be checked first, because a read of the host differs from the plan.
    """

    unplanned: bool = False
    variables: frozenset[str] = frozenset()
    lost: Mapping[str, frozenset[str]] | None = None
    departed: tuple[str, ...] = ()
    upcoming: Upcoming | None = None


def as_unchecked(work: Round) -> UncheckedRound:
    """Return `work` as a round to which more can be added."""
    return work if isinstance(work, UncheckedRound) else UncheckedRound(work.task_id, work.hosts, work.position)
