"""What the ledger holds. Values are unencrypted here; `codec` seals the secret ones on their way to the database."""

from __future__ import annotations

from dataclasses import field
from enum import StrEnum
from typing import TYPE_CHECKING, Any, NamedTuple

from pyplay.resources.model import Change, ResourceId
from pyplay.startup.dataclass import dataclass

if TYPE_CHECKING:
    from collections.abc import Mapping

CONTROLLER = "localhost"
"""The scope of everything that runs over the local connection."""
IDENTITY = "(identity)"
"""The marker in `Entry.secret` for a resource whose name is secret."""

SELECTOR = "(selector)"
"""The marker for a name in which only the part after `#`, the digest of a line, is secret."""


ENVIRONMENT = "_environment"
"""The recorded argument that holds the task's `environment`: it may tell a third-party module which server to use."""

ON_DESTROY = "on_destroy"
"""The key of `Claim.lifecycle` that holds the rendered actions around its removal. They are always sealed."""


class Key(NamedTuple):
    """A resource. Its scope is the machine on which calls run, or an endpoint."""

    scope: str
    kind: str
    identity: str

    @property
    def id(self) -> ResourceId:
        """The resource within its scope."""
        return ResourceId(self.kind, self.identity)

    def __str__(self) -> str:
        return ":".join(self)


class Ownership(StrEnum):
    """What pyplay has done to a resource."""

    OWNED = "owned"  # pyplay created it
    ADOPTED = "adopted"  # it was there, and pyplay changed it
    OBSERVED = "observed"  # it was asked for, and never changed


@dataclass(frozen=True, slots=True)
class Unreadable:
    """A secret value that was sealed under another key. It is written back unchanged."""

    sealed: str


@dataclass(frozen=True, slots=True, kw_only=True)
class Claim:
    """One task's claim on a resource.

    Attributes:
        stack: The stack of the task.
        host: The inventory host that the task ran for.
        address: The task's address; `item` is the key that its loop item adds, and `name` its name.
        order: Grows with the time at which claims were first recorded.
        action: The task's module. `module` is the one that the host ran: `copy` for `template`.
        arguments: The digest under which `Ledger.arguments` finds what `module` was sent.
        present: Whether it wants the resource to exist.
        machine: Where the call ran: `host`, a delegate, or `localhost`.
        route: The user that it ran as, as variables: `ansible_become`, `ansible_become_user` … Never a password.
        lifecycle: The task's lifecycle rules.
        run: The run that last altered the claim.
        watched: The attributes that it asks for; a change of any other is not drift.
        implied: Whether the resource only came along with another. Later runs do not report it again.
        handler: Whether the task is a handler.
        along: The resources that it came along with.
        secret: Whether its address, name, route or rules hold a secret, and are sealed.
        receipt: The digest of its call; see `receipts`.
        unreadable: Those fields as they are stored, if they were sealed under another key.
    """

    stack: str
    host: str
    address: str
    item: str = ""
    name: str = ""
    order: int = 0
    action: str = ""
    module: str = ""
    arguments: str = ""
    present: bool = True
    machine: str = ""
    route: Mapping[str, Any] = field(default_factory=dict[str, Any])
    lifecycle: Mapping[str, Any] = field(default_factory=dict[str, Any])
    run: str = ""
    watched: tuple[str, ...] = ()
    implied: bool = False
    handler: bool = False
    along: tuple[ResourceId, ...] = ()
    secret: bool = False
    unreadable: str = ""
    receipt: str = ""

    @property
    def shown(self) -> str:
        """The address with the loop's item, as it may be shown."""
        return "(secret)" if self.secret else self.address + self.item

    @property
    def claimant(self) -> tuple[str, str, str, str]:
        """The identity of the claiming task and item. A resource has one claim per claimant."""
        return self.stack, self.host, self.address, self.item


@dataclass(frozen=True, slots=True, kw_only=True)
class Entry:
    """One resource with all its claims.

    Attributes:
        key: Which resource it is.
        ownership: What pyplay has done to it.
        attributes: Its state after its last claim, None if it did not exist then.
        original: Its state before pyplay first changed it, None if it did not exist or was never changed.
        kept: The digest under which `Ledger.content` finds its original content, if that was kept.
        needs: The resources that it depends on, in the same scope.
        claims: The tasks that manage it.
        tainted: Whether a change to it failed or was interrupted.
        pending: Whether a job in the background may still be changing it.
        accepted: Whether `attributes` are drift that was accepted, so that its claims may not hold.
        secret: The attributes that are sealed and must not be shown; also `IDENTITY` or `SELECTOR`.
        run: The run that last changed the resource.
        version: The version that was read, 0 for a new entry. Each write adds one.
        alias: The name under which an entry with a secret identity was stored.
    """

    key: Key
    ownership: Ownership = Ownership.OBSERVED
    attributes: Mapping[str, Any] | None = None
    original: Mapping[str, Any] | None = None
    kept: str = ""
    needs: tuple[ResourceId, ...] = ()
    claims: tuple[Claim, ...] = ()
    tainted: bool = False
    pending: bool = False
    accepted: bool = False
    secret: tuple[str, ...] = ()
    run: str = ""
    version: int = 0
    alias: str = ""

    @property
    def shown(self) -> Key:
        """The key as it may be shown."""
        return self.key._replace(identity=self.alias or "(secret)") if self.is_hidden else self.key

    @property
    def is_hidden(self) -> bool:
        """Whether its identity is sealed."""
        return IDENTITY in self.secret or SELECTOR in self.secret

    @property
    def is_named(self) -> bool:
        """Whether its identity is known; it is not if that is sealed under another key."""
        return not (self.alias and self.key.identity.startswith(self.alias))

    @property
    def is_readable(self) -> bool:
        """Whether its identity and all its attributes are known; they are not if their key was lost."""
        lost = any(isinstance(value, Unreadable) for value in (self.attributes or {}).values())
        return self.is_named and not lost


@dataclass(frozen=True, slots=True, kw_only=True)
class ChangeRecord:
    """One change that a run made, or is about to make.

    Attributes:
        change: What happened.
        entry: The entry after it, with only the claim that made it.
        previous: The entry before it, with only that claimant's claim; None if there was no entry.
        before: The attributes that were found on the host, None if the resource did not exist.
        kept: The digest under which `Ledger.content` finds the content before it, if that was kept.
    """

    change: Change
    entry: Entry
    previous: Entry | None = None
    before: Mapping[str, Any] | None = None
    kept: str = ""


@dataclass(frozen=True, slots=True)
class Document:
    """A small piece of JSON, stored unencrypted. `version` is the one that was read, 0 for a new document."""

    kind: str
    name: str
    body: Any = None
    version: int = 0


@dataclass(frozen=True, slots=True, kw_only=True)
class Holder:
    """Who holds a lock: `user@machine`, which process, what it does, and since when (UTC).

    `space` identifies the namespace of `pid`.
    """

    id: str
    who: str
    space: str
    pid: int
    operation: str
    since: str
