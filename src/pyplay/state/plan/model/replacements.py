"""In a replacement, a step creates a resource in place of a recorded one.

If a task with an `id` changes its `dest` from `/srv/v1` to `/srv/v2`, the step's own call only creates the new path.
Its `Replacement` adds that the old one is removed, and whether before or after. `removal.replacements` decides that.
"""

from __future__ import annotations

from typing import NamedTuple

from pyplay.base.dataclass import dataclass
from pyplay.ledger.resources.model import Change, ResourceId
lazy from pyplay.state.plan.model.removals import Removal

CREATE_FIRST = "create_before_destroy"
SPREAD_FROM = "spread_from"
"""A key in a step's lifecycle rules. It names the task from which the step inherits `create_before_destroy`."""


class Watch(NamedTuple):
    """One resolved item of `replace_triggered_by`: the task at `address`.

    If `key` is set, only that loop item counts. If `attribute` is set, only changes to that attribute count.
    """

    address: str
    key: str = ""
    attribute: str = ""


@dataclass(frozen=True, slots=True, kw_only=True)
class Replacement:
    """What a step replaces. The step's own module calls are not affected.

    Attributes:
        resources: The step's resources that take the place of old ones.
        change: The change to display. It is `UPDATE` if the old resources cannot be removed, and the step is only
            applied again.
        forced: Whether the old resources have the same identities as the new ones. This is the case if an
            earlier change to them failed, or if `watches` trigger the replacement.
        sure: Whether the replacement is certain. Otherwise it happens only if one of `watches` fires in the apply.
        watches: The changes that trigger the replacement.
        removals: Everything that is removed, in order. An apply removes nothing else for this step.
        notes: Messages that say why the replacement happens, and what is left in place.
        reapplied: Is set only if one step has two replacements at once: some resources get new names, and others are
            forced but cannot be removed. It holds those others. `forced`, `sure` and `watches` are then about them,
            and the other attributes are about the renamed resources.
    """

    resources: frozenset[ResourceId] = frozenset()
    change: Change = Change.UPDATE
    forced: bool = False
    sure: bool = True
    watches: tuple[Watch, ...] = ()
    removals: tuple[Removal, ...] = ()
    notes: tuple[str, ...] = ()
    reapplied: frozenset[ResourceId] = frozenset()

    @property
    def renames(self) -> bool:
        """Whether the removed resources have other identities than `resources`."""
        return not self.forced or bool(self.reapplied)

    @property
    def surely_removes(self) -> bool:
        """Whether the removals are certain. The removals of a rename always are, since they need no trigger."""
        return self.sure or self.renames

    @property
    def actions(self) -> int:
        """The number of lifecycle actions that run before and after the removals."""
        return sum(len(removal.before) + len(removal.after) for removal in self.removals)

    @property
    def removes_first(self) -> bool:
        """Whether the removals happen just before the step. Otherwise they happen after all tasks."""
        return self.change is Change.REPLACE
