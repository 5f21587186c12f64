"""A removal: what happens to one recorded resource when claims on it end."""

from __future__ import annotations

from dataclasses import field
from enum import StrEnum
from typing import TYPE_CHECKING, Any

from pyplay.resources.undo import UndoRule
from pyplay.startup.dataclass import dataclass

if TYPE_CHECKING:
    from collections.abc import Mapping

    from pyplay.ledger.model import Claim, Entry, Key
    from pyplay.resources.model import ResourceId


class Fate(StrEnum):
    """What becomes of a resource."""

    REMOVE = "remove"
    RESTORE = "restore"
    FORGET = "forget"  # it leaves the ledger, and the host is unchanged
    KEEP = "keep"  # it stays in the ledger and on the host
    RELEASE = "release"  # only claims end
    FAIL = "fail"  # the probe or the removal failed


@dataclass(frozen=True, slots=True, kw_only=True)
class Removal:
    """The end of `claims` on the resource of `entry`.

    Attributes:
        fate: What becomes of the resource; `reason` says why, or what is left of it.
        rule: How the first claim's module reverts changes.
        former: The attributes to restore.
        kept: The digests of the changes' undo data, oldest first.
        heir: The claim that holds the resource from now on, as long as another resource needs it.
        neighbours: What must be preserved: other parts of its file, or the services that it may provide.
        with_data: Whether its data is removed too.
        gone: Whether the host has nothing left to revert.
        before: The recorded actions that run before it; `after`, those after it.
    """

    entry: Entry
    claims: tuple[Claim, ...]
    fate: Fate
    reason: str = ""
    rule: UndoRule = field(default_factory=UndoRule)
    former: Mapping[str, Any] | None = None
    kept: tuple[str, ...] = ()
    heir: Claim | None = None
    neighbours: tuple[ResourceId, ...] = ()
    with_data: bool = False
    gone: bool = False
    before: tuple[Mapping[str, Any], ...] = ()
    after: tuple[Mapping[str, Any], ...] = ()

    @property
    def key(self) -> Key:
        """The resource's key."""
        return self.entry.key

    @property
    def claim(self) -> Claim:
        """The claim that determines the module, machine and user for the removal."""
        return self.claims[0]

    @property
    def machine(self) -> str:
        """The machine on which its calls run."""
        return self.claim.machine or self.claim.host

    @property
    def changes(self) -> bool:
        """Whether the host is changed."""
        return self.fate in (Fate.REMOVE, Fate.RESTORE)


@dataclass(frozen=True, slots=True, kw_only=True)
class Orphans:
    """The part of a plan that covers ended claims. `notes` explain what could not be decided.

    Unless it `prunes`, an apply carries out only the releases.
    """

    removals: tuple[Removal, ...] = ()
    prunes: bool = False
    notes: tuple[str, ...] = ()

    @property
    def has_work(self) -> bool:
        """Whether apply removes, puts back or forgets something."""
        return self.prunes and any(each.changes or each.fate is Fate.FORGET for each in self.removals)

    @property
    def has_failures(self) -> bool:
        """Whether the probe of any removal failed."""
        return any(each.fate is Fate.FAIL for each in self.removals)


class Status(StrEnum):
    """What a host did with a removal, or would do."""

    DONE = "done"
    GONE = "gone"  # there was nothing to undo
    LEFT = "left"  # something else has changed it or uses it
    FAILED = "failed"


@dataclass(frozen=True, slots=True)
class Outcome:
    """A host's answer to a removal. Its texts come from the host.

    `needed_by` are identities of neighbours, or of the same kind. `edited` is a path with its digests before and after.
    `complaints` describe failed destroy actions; `halts` means that the last of them stops the host.
    """

    status: Status
    reason: str = ""
    needed_by: tuple[str, ...] = ()
    edited: tuple[str, ...] = ()
    complaints: tuple[str, ...] = ()
    halts: bool = False
