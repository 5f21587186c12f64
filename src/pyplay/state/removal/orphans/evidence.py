"""The rule that decides whether a task has stopped declaring a resource, so that a prune may remove it.

That a plan lacks the resource does not end the claim: its task may have been skipped by accident. A claim ends only for
one of three reasons:

- its task was deleted;
- its task was evaluated with all its inputs, and omitted the resource;
- its host is no longer in the task's play.

`scope_claims` gathers the evidence. The rule stands apart from that so that it can be read and tested as a whole.
"""

from __future__ import annotations

from enum import StrEnum
from typing import NamedTuple


class Reason(StrEnum):
    """The reasons in a `Ruling` that other code looks for. Each value is what the user reads."""

    TASK_IS_GONE = "its task is no longer in the project"
    NOT_DECLARED = "no longer declared by its task"
    HOST_HAS_LEFT = "its host is still in the inventory, but no longer in the play"
    UNDECIDED = "the task's result is not known until apply"
    LIMITED = "--limit excludes some hosts"
    NOT_REACHED = "the task was not reached"
    RUN_ONCE = "the task has `run_once`, and was evaluated on another host"
    NO_RECORD = "the ledger has no record of the task's inputs"


class Evidence(NamedTuple):
    """What a plan knows about a claim whose task no longer declares the resource in that plan.

    Attributes:
        is_decidable: Whether the claim can be read, its host is planned, and no background job changes its resource.
        protects: Whether the resource stays anyway, and would silently lose its `prevent_destroy` with the claim.
        is_still_made: Whether the plan makes the resource without reporting it: as an implied one, or by a new name.
        came_along: Whether the resource is to stay only while those of `Claim.along` do, which `retention` sees to.
        only_restores: Whether the claim is of a `rescue`, and the resource has others, which have all ended.
        doubt: Why the claim's task, or one that may have taken its place, may still declare the resource. Empty if
            none.
        task_exists: Whether the project has the task, or a skipped include that may contain it.
        is_in_play: Whether the host is in the task's play.
        is_evaluated: Whether that task or include was evaluated on the host.
        has_same_sources: Whether the inventory sources are known to include those with which the claim was made.
        has_record: Whether the ledger has a read record for the claim.
        newer_checkout: A doubt if the resource was declared in a commit that this git checkout lacks.
    """

    is_decidable: bool = True
    protects: bool = False
    is_still_made: bool = False
    came_along: bool = False
    only_restores: bool = False
    doubt: str = ""
    task_exists: bool = True
    is_in_play: bool = True
    is_evaluated: bool = False
    has_same_sources: bool = False
    has_record: bool = True
    newer_checkout: str = ""


class Ruling(NamedTuple):
    """Whether a claim has ended. `reason` says why it has, or else what the doubt is."""

    has_ended: bool
    reason: str


def ruling_on(evidence: Evidence) -> Ruling | None:
    """Decide whether a claim has ended. Return None if it lasts, and that is no doubt to report."""
    if evidence.protects or not evidence.is_decidable:
        return None
    if evidence.came_along or evidence.only_restores:
        return Ruling(has_ended=True, reason="")
    if evidence.is_still_made:
        return None
    ruling = ruling_on_task(evidence)
    if ruling.has_ended and evidence.newer_checkout:
        return Ruling(has_ended=False, reason=evidence.newer_checkout)
    return ruling


def ruling_on_task(evidence: Evidence) -> Ruling:
    """Decide from what has become of the claim's task."""
    if evidence.doubt:
        return Ruling(has_ended=False, reason=evidence.doubt)
    if not evidence.task_exists:
        return Ruling(has_ended=True, reason=Reason.TASK_IS_GONE)
    if not evidence.has_record:
        return Ruling(has_ended=False, reason=Reason.NO_RECORD)
    if evidence.is_in_play and evidence.is_evaluated:
        return Ruling(has_ended=True, reason=Reason.NOT_DECLARED)
    if not evidence.is_in_play and evidence.has_same_sources:
        return Ruling(has_ended=True, reason=Reason.HOST_HAS_LEFT)
    missing = "its task was not reached" if evidence.is_in_play else "the ledger has no record of its inventory sources"
    return Ruling(has_ended=False, reason=missing)
