"""A removal says what happens to one recorded resource when its claims end, because tasks no longer manage it.

Despite the name, the resource may also be restored or kept: its `Disposition` says which.

The package `removal` makes and carries out these values. They are defined here because a plan stores and shows them.
`RemovalAnswer` is a host's response to a `Removal`, and `Orphans` holds a plan's removals.
"""

from __future__ import annotations

import json
from collections import defaultdict
from collections.abc import Callable, Iterable, Mapping
from dataclasses import field
from enum import StrEnum
from typing import Any, NamedTuple

from pyplay.base.dataclass import dataclass, replace
from pyplay.base.source.shapes import JsonObject
from pyplay.ledger.kinds.observed import Effect
from pyplay.ledger.model import ACTION, Claim, Key, LedgerEntry
from pyplay.ledger.resources.model import Attributes, ResourceId
from pyplay.ledger.resources.undo import UndoRule

IS_PUBLIC = "_is_public"
"""The key of a removal's diff that says whether the file is world-readable."""
NO_LONGER_EXISTS = "it no longer exists"
"""The reason to forget a resource that was to be removed."""


class Disposition(StrEnum):
    """What becomes of a resource."""

    REMOVE = "remove"
    RESTORE = "restore"
    FORGET = "forget"  # no task manages it any more, and the host is unchanged
    KEEP = "keep"  # it stays in the ledger and on the host
    RELEASE = "release"  # some claims are dropped, and the host is unchanged
    FAIL = "fail"  # the removal failed, or its check-mode trial did


@dataclass(frozen=True, slots=True)
class Preserved:
    """The managed resources that a removal must preserve, such as the other managed lines of the same file.

    `kinds` holds the kind of each, by its identity. All removals in one file share one object, so that plans and
    calls hold the list only once.
    """

    kinds: Mapping[str, str] = field(default_factory=dict[str, str])

    def __contains__(self, resource: ResourceId) -> bool:
        return self.kinds.get(resource.identity) == resource.kind


NOTHING_PRESERVED = Preserved()


class Link(NamedTuple):
    """The symbolic link at `path`, whose content is `text`. If `is_hidden`, its path may reveal a secret.

    If it `may_move`, a command that runs before the removals names it, and may point it elsewhere.
    """

    path: str
    text: str
    is_hidden: bool = False
    may_move: bool = False

    @property
    def shown(self) -> str:
        """Its name for messages."""
        return "(a secret name)" if self.is_hidden else self.path


@dataclass(frozen=True, slots=True, kw_only=True)
class ProbeFindings:
    """What a host has shown when a removal was tried in check mode.

    Attributes:
        diff: With `--diff`, how the text of the resource's file changes, in the format of a result's `diff`.
        contents: For a directory that is removed with its data, what it held.
        is_refused: Whether the removal fails in its own module, and not because the host cannot be reached.
        runs_on: Whether the resource defines a service that keeps running without it.
        may_lock_out: Whether pyplay's own login or its sudo may need the resource as it is.
        links: The links that lead to a path that is removed.
    """

    diff: Mapping[str, Any] | None = None
    contents: JsonObject | None = None
    is_refused: bool = False
    runs_on: bool = False
    may_lock_out: bool = False
    links: tuple[Link, ...] = ()


@dataclass(frozen=True, slots=True, kw_only=True)
class Notifications:
    """What becomes of the names that the tasks of a removed resource notify.

    Attributes:
        handlers: For each handler that the removal notifies: the host, the play's address if it is known, and
            the notification.
        pending: In a prune, those notifications that stay pending, because their handlers are in a rolling play.
        unnotified: The notifications that the removal does not send.
    """

    handlers: tuple[tuple[str, str, str], ...] = ()
    pending: tuple[str, ...] = ()
    unnotified: tuple[str, ...] = ()


@dataclass(frozen=True, slots=True, kw_only=True)
class Advice:
    """What a preview tells the user about a removal, besides its reason.

    Attributes:
        evidence: In a prune, why the claims have ended. If the resource is kept, it may say what is missing instead.
        cause: In a prune, the edit that has ended the claims. It is equal for all resources with the same cause.
        command: For a resource that a prune keeps, the command line with which the user can remove it.
        removable_with: The options with which `destroy --only` removes a resource that remains. None if it cannot.
        declared_by: For a resource that remains because it existed before the first apply, its role or task.
        existing_name: The value of `--prune-existing` that removes such a resource, or "" if none is advisable.
        is_old: Whether an earlier apply has found the orphan, and this one leaves it, too.
    """

    evidence: str = ""
    cause: str = ""
    command: str = ""
    removable_with: tuple[str, ...] | None = None
    declared_by: str = ""
    existing_name: str = ""
    is_old: bool = False


_NO_FINDINGS, _NO_NOTIFICATIONS, _NO_ADVICE = ProbeFindings(), Notifications(), Advice()


@dataclass(frozen=True, slots=True, kw_only=True)
class Removal:
    """What is to happen to the resource of `entry`, now that `claims` have ended.

    Attributes:
        disposition: What happens to the resource. Plan files and JSON output call it `fate`.
        reason: Why the resource has this disposition, or what remains of it.
        gone: Whether the host has nothing left to revert.
        loss: What the removal destroys, and no undo can restore.
        rule: How the module of the first claim reverts its changes.
        former: The attributes to restore.
        found: For a file, its content and who could read it before the first change that is reverted. Only that
            content may get more readers than the file has now.
        unpacked: For a path that a newer archive has overwritten, its content according to that archive's manifest.
        undo_digests: The digests under which the ledger stores the undo data, oldest first.
        new_claim: If the resource is kept because another one needs it, the new claim that ties it to that one.
            A directory is thus kept for a managed file in it, and is removed with that file.
        preserved: The resources that must be preserved: other parts of the same file, services that this
            resource may provide, or packages whose dependency it may be.
        with_data: Whether the resource is removed even if it holds data.
        force: Whether the resource is removed even if pyplay has not made it, or it has changed since.
        existing: Whether the resource existed before the first apply, and is removed because the user has named it.
        matched_by: For such a resource, the role, task or pattern that names it. Empty if its exact key does.
        was_left: Whether an earlier prune or destroy has left the resource, so that leaving it again changes nothing.
        sealed: Whether the resource is kept because reverting it needs values that are encrypted with another key.
        returns: Whether an undo restores the resource, which a task, a prune or a destroy removed.
        remains: Whether a forgotten resource is still on its host, so that the ledger marks it as left.
        revoked: For a user who stays, the appended groups that no task declares any more. Nothing else is restored.
        own_links: The links that go with the resource, because the playbook has made them and they would dangle.
        before: The recorded lifecycle actions that run before the removal.
        after: The recorded lifecycle actions that run after the removal.
        rolling_play: In a prune, the address of the rolling play that makes the removal in its host's batch, if any.
    """

    entry: LedgerEntry
    claims: tuple[Claim, ...]
    disposition: Disposition
    reason: str = ""
    gone: bool = False
    loss: str = ""
    rule: UndoRule = field(default_factory=UndoRule)
    former: Attributes | None = None
    found: Attributes | None = None
    unpacked: str = ""
    undo_digests: tuple[str, ...] = ()
    new_claim: Claim | None = None
    preserved: Preserved = NOTHING_PRESERVED
    with_data: bool = False
    force: bool = False
    existing: bool = False
    matched_by: str = ""
    was_left: bool = False
    sealed: bool = False
    returns: bool = False
    remains: bool = False
    revoked: tuple[str, ...] = ()
    own_links: tuple[Link, ...] = ()
    before: tuple[Mapping[str, Any], ...] = ()
    after: tuple[Mapping[str, Any], ...] = ()
    rolling_play: str = ""
    probe: ProbeFindings = _NO_FINDINGS
    notifications: Notifications = _NO_NOTIFICATIONS
    advice: Advice = _NO_ADVICE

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
        """The machine on which the removal's module calls run."""
        return self.claim.machine or self.claim.host

    @property
    def changes(self) -> bool:
        """Whether the removal changes the host, and not only the ledger."""
        return self.disposition in (Disposition.REMOVE, Disposition.RESTORE)

    @property
    def stops_managing(self) -> bool:
        """Whether pyplay stops managing the resource: it is removed, restored or forgotten."""
        return self.changes or self.disposition is Disposition.FORGET

    @property
    def is_left_again(self) -> bool:
        """Whether the resource remains as an earlier prune or destroy has left it."""
        return self.was_left and self.remains and self.disposition is Disposition.FORGET

    @property
    def is_implied(self) -> bool:
        """Whether no task has named the resource."""
        return all(claim.implied for claim in self.claims)

    @property
    def has_destroy_false(self) -> bool:
        """Whether a task of the resource has `destroy: false`."""
        return any(claim.lifecycle.get("destroy") is False for claim in self.claims)

    @property
    def is_secret(self) -> bool:
        """Whether what the host says about the resource may reveal a secret."""
        return self.entry.is_hidden or self.claim.secret

    @property
    def is_action(self) -> bool:
        """Whether it stands for a task that cannot be undone, and not for a resource."""
        return self.key.kind == ACTION

    def with_probe(self, **changes: Any) -> Removal:
        """Return this removal with `changes` to its `probe`."""
        return replace(self, probe=replace(self.probe, **changes))

    def with_notifications(self, **changes: Any) -> Removal:
        """Return this removal with `changes` to its `notifications`."""
        return replace(self, notifications=replace(self.notifications, **changes))

    def with_advice(self, **changes: Any) -> Removal:
        """Return this removal with `changes` to its `advice`."""
        return replace(self, advice=replace(self.advice, **changes))


def _grouped(removals: Iterable[Removal], name_of: Callable[[Removal], str]) -> dict[str, list[Removal]]:
    """Group `removals` by `name_of`, keeping their order."""
    groups: defaultdict[str, list[Removal]] = defaultdict(list)
    for removal in removals:
        groups[name_of(removal)].append(removal)
    return groups


def by_scope(removals: Iterable[Removal]) -> dict[str, list[Removal]]:
    """Group `removals` by the scope of their resources."""
    return _grouped(removals, lambda removal: removal.key.scope)


def by_machine(removals: Iterable[Removal]) -> dict[str, list[Removal]]:
    """Group `removals` by the machine that makes their calls."""
    return _grouped(removals, lambda removal: removal.machine)


@dataclass(frozen=True, slots=True)
class LeftEffect:
    """An `effect` on `machine` whose task or loop item is gone. `is_dropped` says that only the item is.

    If its task `is_off`, a variable now skips that. This is also usual for a command that was meant to run once.
    """

    machine: str
    effect: Effect
    is_dropped: bool = False
    is_off: bool = False

    @property
    def fails_prune(self) -> bool:
        """Whether a prune exits with 2 for it. A deleted task without any known file may have been a mere restart."""
        return (self.is_dropped or bool(self.effect.files)) and not (self.is_off or self.effect.is_harmless)

    @property
    def claim(self) -> Claim:
        """A claim that stands for its task, and has the route over which its files can be read."""
        effect = self.effect
        return Claim(
            stack=effect.stack,
            host=effect.host,
            address=effect.address,
            machine=self.machine,
            binding=effect.binding,
            route=json.loads(effect.route),
        )


@dataclass(frozen=True, slots=True, kw_only=True)
class Orphans:
    """What a plan says about the resources whose claims have ended.

    `prunes` is true with `--prune`. Otherwise an apply carries out only the `RELEASE` removals, which do not touch any
    host. `notes` explain what could not be decided.

    `unwanted` has the host and `Claim.order` of each claim that the project no longer declares. That includes the
    claims which stay only because a newer git checkout declares their resources.

    `destroy_command` and `forget_command` begin the command lines that are suggested for the resources that remain.
    `existing_command` removes those that existed before the first apply. It is empty if it would need a `-e` value.
    With `defers_handlers`, the handlers only become pending.

    `ended_effects` has the machine and id of each `Effect` whose task or item is gone, which the prune forgets.
    `left_effects` has what remains of them on the hosts.

    `left_access` has the lines that name the orphans which stay and are not harmless, and `access_advice`
    those that say what to do about them. `access_trials` has their forced removals, which are only ever probed.
    """

    removals: tuple[Removal, ...] = ()
    prunes: bool = False
    notes: tuple[str, ...] = ()
    unwanted: tuple[tuple[str, int], ...] = ()
    destroy_command: str = ""
    forget_command: str = ""
    existing_command: str = ""
    defers_handlers: bool = False
    ended_effects: tuple[tuple[str, str], ...] = ()
    left_effects: tuple[LeftEffect, ...] = ()
    access_trials: tuple[Removal, ...] = ()
    left_access: tuple[str, ...] = ()
    access_advice: tuple[str, ...] = ()

    @property
    def has_work(self) -> bool:
        """Whether an apply would remove, restore or forget a resource."""
        return self.prunes and any(each.stops_managing and not each.is_left_again for each in self.removals)

    @property
    def has_failures(self) -> bool:
        """Whether any removal failed when it was tried in check mode."""
        return any(removal.disposition is Disposition.FAIL for removal in self.removals)


class Status(StrEnum):
    """What a host did with a removal, or would do."""

    DONE = "done"
    GONE = "gone"  # there was nothing to undo
    LEFT = "left"  # left in place, because something else has changed it or uses it
    FAILED = "failed"


class Obstacle(StrEnum):
    """Those reasons to leave a resource as it is that can be overcome."""

    CHANGED = "changed"  # by `--force`
    DATA = "data"  # by `--with-data`
    MISSING = "missing"  # by restoring another resource first
    REFUSED = "refused"  # its module fails; by forgetting the resource


@dataclass(frozen=True, slots=True)
class RemovalAnswer:
    """A host's response to a removal. The strings come from the host, and cannot be trusted.

    Attributes:
        quote: The names or the output that explain the `reason`. Only this may reveal the resource's secrets.
        needed_by: The identities of the resources that still need this one. Each is one of the removal's
            `preserved`, or has the same kind as the removed resource.
        edited: `(path, digest before, digest after)` if a file was edited, and otherwise empty.
        tables: The suffixes of the files beside a removed one that a handler may have compiled from it.
        complaints: The errors of the destroy actions that failed, and the warnings about a restored user.
        halts: Whether the last of these errors stops all further work on the host.
        diff: See `ProbeFindings`.
        contents: See `ProbeFindings`.
        loss: See `Removal`.
        obstacle: Why the resource is left, if that can be overcome.
        units: The services that are removed with a package, or the running ones of a removed unit file.
        dangles: Whether a working path becomes a link to something that the host does not have now.
        may_lock_out: See `ProbeFindings`.
        links: See `ProbeFindings`.
    """

    status: Status
    reason: str = ""
    needed_by: tuple[str, ...] = ()
    edited: tuple[str, ...] = ()
    complaints: tuple[str, ...] = ()
    tables: tuple[str, ...] = ()
    halts: bool = False
    diff: Mapping[str, Any] | None = None
    contents: JsonObject | None = None
    loss: str = ""
    obstacle: Obstacle | None = None
    units: tuple[str, ...] = ()
    dangles: bool = False
    may_lock_out: bool = False
    quote: str = ""
    links: tuple[Link, ...] = ()

    @property
    def is_complete(self) -> bool:
        """Whether the resource is in the state that the removal aims for."""
        return self.status in (Status.DONE, Status.GONE)

    def remainder_of(self, removal: Removal) -> str:
        """Return a sentence about what remains of a removed user or file: a home, or a compiled table. Or ""."""
        if removal.disposition is not Disposition.REMOVE or self.status is not Status.DONE:
            return ""
        label = removal.entry.label
        if removal.key.kind == "user" and self.reason:
            return f"user {label} was removed, and {self.worded_for(removal).reason}"
        if not self.tables:
            return ""
        tables = " and ".join(label + suffix for suffix in self.tables)
        if removal.entry.is_hidden:
            tables = f"the {' or '.join(self.tables)} file beside that of the task '{removal.claim.shown_name}'"
        return f"{tables} remains, and may hold the content of the removed file"

    def worded_for(self, removal: Removal) -> RemovalAnswer:
        """Return this answer with its `quote` moved into its `reason`, or dropped if `removal` has a secret."""
        if not self.quote:
            return self
        if removal.is_secret:
            return replace(self, reason=self.reason or "(hidden: it may contain a secret)", quote="")
        reason = f"{self.reason}: {self.quote}" if self.reason else self.quote
        return replace(self, reason=reason, quote="")


OWNER = "owner"
"""A key in a lifecycle action of a `Removal`. It is set if the action must run on another machine than the removal.

Its value is the resource's key and the claim to which the action belongs.
"""
