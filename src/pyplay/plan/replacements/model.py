"""A replacement: a step makes a resource in place of a recorded one."""

from __future__ import annotations

from typing import TYPE_CHECKING, NamedTuple

from pyplay.resources.model import Change, ResourceId
from pyplay.startup.dataclass import dataclass

if TYPE_CHECKING:
    from pyplay.plan.removals.model import Removal

CREATE_FIRST = "create_before_destroy"
SPREAD_FROM = "spread_from"
"""The key of recorded rules that names the task from which `create_before_destroy` has spread."""


class Watch(NamedTuple):
    """A task whose update replaces another: all its items or the one with `key`, in all attributes or in one."""

    address: str
    key: str = ""
    attribute: str = ""


@dataclass(frozen=True, slots=True, kw_only=True)
class Replacement:
    """What a step replaces. The step's calls stay as they were probed.

    Attributes:
        resources: The step's resources that take the place of old ones.
        change: The change to show. It is an update if the old ones cannot be removed and the step is only reapplied.
        forced: Whether the old ones have the same identities: they are tainted, or `watches` trigger it.
        sure: Whether it happens even if none of `watches` changes.
        removals: Everything that is removed for it, in order. Apply removes nothing else.
        notes: Why it happens, and what is left.
    """

    resources: tuple[ResourceId, ...] = ()
    change: Change = Change.UPDATE
    forced: bool = False
    sure: bool = True
    watches: tuple[Watch, ...] = ()
    removals: tuple[Removal, ...] = ()
    notes: tuple[str, ...] = ()

    @property
    def actions(self) -> int:
        """How many actions run around its removals."""
        return sum(len(each.before) + len(each.after) for each in self.removals)

    @property
    def removes_first(self) -> bool:
        """Whether its removals are made right before its step, and not after all tasks."""
        return self.change is Change.REPLACE


def change_for(*, exists: bool, replaces: bool, create_first: bool, differs: bool) -> Change:
    """Return what happens to a wanted resource. It is never removed: only orphans are."""
    if not exists:
        return Change.CREATE
    if replaces:
        return Change.CREATE_THEN_REMOVE if create_first else Change.REPLACE
    return Change.UPDATE if differs else Change.NONE
