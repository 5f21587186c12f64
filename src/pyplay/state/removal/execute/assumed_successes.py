"""Correct the answers of check mode for the removals that depend on a resource which is yet to be recreated."""

import posixpath
from collections.abc import Sequence

from pyplay.ledger.resources.model import ResourceId
from pyplay.state.plan.model.removals import Obstacle, Removal, RemovalAnswer, Status


def with_assumed_successes(removals: Sequence[Removal], outcomes: list[RemovalAnswer]) -> list[RemovalAnswer]:
    """Return the `outcomes` of check mode, with a success for each removal that check mode cannot try.

    For example, an undo recreates a file, and then restores a line in it. In check mode the file is still missing, so
    the host answers that there is nothing to restore.
    """
    if not any(outcome.status is Status.DONE for outcome in outcomes):
        return outcomes
    returned: list[ResourceId] = []
    answers: list[RemovalAnswer] = []
    for removal, outcome in zip(removals, outcomes, strict=False):
        if removal.returns:
            cannot_be_tried = outcome.obstacle is Obstacle.MISSING
            if cannot_be_tried or outcome.status is Status.DONE:
                returned.append(removal.key.id)
        else:
            seems_gone = outcome.status is Status.GONE
            cannot_be_tried = seems_gone and any(_may_restore_along(resource, removal.key.id) for resource in returned)
        answers.append(RemovalAnswer(Status.DONE) if cannot_be_tried else outcome)
    return answers


def _may_restore_along(resource: ResourceId, other: ResourceId) -> bool:
    """Whether restoring `resource` may also restore `other`: a line of that file, or the service of that package."""
    if resource.identity == other.file:
        return True
    name = posixpath.basename(resource.identity)
    is_its_unit_file = other.identity in (name, f"{name}.service")
    return other.kind == "service" and (resource.kind == "package" or is_its_unit_file)
