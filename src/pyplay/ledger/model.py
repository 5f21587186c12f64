"""The data in the ledger.

After `apt: {name: nginx}` has run on web1, the ledger has a `LedgerEntry` under the `Key` `web1:package:nginx`. The
entry holds the package's attributes, and a `Claim` for each task that manages it. The run gets a `ChangeRecord`, from
which it can be undone. Whatever is not about one resource, such as the record of the run, is a `Document`. All of these
are written in a `Transaction`.

`LedgerEntry.secret` names the attributes that are secret. It may also hold the markers below, whose parentheses keep
them apart from attributes. Values are unencrypted here. `codec.py` encrypts the secret ones before they are stored.
"""

from __future__ import annotations

import posixpath
from dataclasses import field
from enum import StrEnum
from typing import Any, NamedTuple

from pyplay.base.dataclass import dataclass, replace
from pyplay.ledger.resources.model import DIGESTS, Attributes, Change, ResourceId
lazy from pyplay.base.source.shapes import JsonObject

CONTROLLER = "localhost"
"""The scope of everything that runs over the local connection."""
IDENTITY = "(identity)"
"""The marker in `LedgerEntry.secret` for a resource whose name is secret."""

SECRET_TEXT, PLAIN_TEXT = "(secret text)", "(plain text)"
"""The markers in `LedgerEntry.secret` for whether a file with a secret digest got text that must not be shown."""

LAYOUT = "(layout)"
"""Starts the marker in `LedgerEntry.secret` whose rest says where the secrets are in a file. It is stored encrypted."""

SELECTOR = "(selector)"
"""The marker in `LedgerEntry.secret` for a name that is partly secret: only the part after `#`, a line's digest."""

_USUAL_SECRETS = frozenset({PLAIN_TEXT, *DIGESTS})  # what is encrypted although no secret is known


AS_RECORDED = "{}"
"""The value of `LedgerEntry.reading` if an apply has found nothing but the entry's attributes."""

ENVIRONMENT = "_environment"
"""The pseudo-argument that records the task's `environment`, which may tell a module which server to use."""

SENT_FILES = "_sent_files"
"""The pseudo-argument that records which files of the project a module may ask for. Decrypted content has None."""

ON_DESTROY = "on_destroy"
"""The key in `Claim.lifecycle` for the rendered `before_destroy` and `after_destroy` actions, always encrypted."""

WATCHES = "replace_triggered_by"
"""The key in `Claim.lifecycle` for the address, loop item and attribute of each task in `replace_triggered_by`.

Only a plan can resolve the rule to these. Other runs report None, which keeps the recorded ones.
"""

ACTION = "action"
"""The kind under which a run's changes list a task that no undo can take back, such as `shell`. It gets no entry.

Its identity is the module, its `needs` are the paths that it names, and its attributes say whether it has `reported` a
change, and whether it `restarts` something. Since schema 11, they also have the `digest` of its arguments.
"""
INTENT_KIND, HOST_KIND, REKEYED_KIND = "intent", "host", "rekeyed"
"""The kinds of document that `store` treats specially."""
WORKSPACE = "*"
"""The name of the lock on a whole workspace. It conflicts with every other lock."""


class Key(NamedTuple):
    """Identifies a resource. `scope` is the machine on which its module calls run, or else an endpoint."""

    scope: str
    kind: str
    identity: str

    @property
    def id(self) -> ResourceId:
        """The resource within its scope."""
        return ResourceId(self.kind, self.identity)

    @property
    def pattern(self) -> str:
        """The key for a command line, on which a `*` in its identity would also match other resources."""
        return str(self._replace(identity=self.identity.replace("*", r"\*")))

    def __str__(self) -> str:
        return ":".join(self)


class Ownership(StrEnum):
    """What pyplay has done to a resource."""

    OWNED = "owned"  # pyplay created it
    ADOPTED = "adopted"  # it already existed, and pyplay changed it
    OBSERVED = "observed"  # a task manages it, but has never had to change it


class Observation(StrEnum):
    """What is known about a task during which a file changed. That decides whether an undo restores the file."""

    OTHER_EFFECTS = "other effects"  # the task may have done more, so the file is restored only on request
    WHOLE_EFFECT = "whole effect"  # the module's description says that it writes only this file
    ACCOUNT_DATABASE = "account"  # the task also changed that database, so the file is never restored
    PACKAGE_DATABASE = "package"


@dataclass(frozen=True, slots=True)
class Unreadable:
    """A secret value that was encrypted under another key. It is written back unchanged."""

    sealed: str


@dataclass(frozen=True, slots=True, kw_only=True)
class Claim:
    """The record that one task manages a resource.

    Attributes:
        stack: The stack that the task belongs to.
        host: The inventory host that the task ran for.
        address: The task's address.
        item: The `[key]` suffix of the loop item, if any.
        name: The task's name as written.
        title: The rendered name, if it differs. A `secret` claim has one whenever the name is not the secret.
        order: When the claim was first recorded, in microseconds since the epoch.
        action: The module that the task names.
        module: The module that the host ran. For example, a `template` task runs `copy`.
        arguments: The digest under which `Ledger.arguments` finds the arguments of `module`.
        present: Whether the task requires the resource to exist.
        machine: Where the call ran: `host`, a delegate, or `localhost`.
        binding: Identifies the connection over which the call was reported (see `machines.py`).
        route: The variables that decided which user ran the call, such as `ansible_become_user`. They never
            include a password.
        lifecycle: The task's lifecycle rules.
        run: The run that last changed the claim.
        watched: The attributes that the task manages. A change to any other attribute is not drift.
        implied: Whether the task affected the resource without naming it, like a package's dependency. Later runs
            do not report such a resource again.
        handler: Whether the task is a handler.
        along: For an implied resource, the resources that the task did name, such as the package that needs it.
            Of a long list, only a sample is kept (see `ledger/resources/bounds.py`).
        secret: Whether the address, name, route or rules contain a secret. If so, they are stored encrypted.
        unreadable: The encrypted form of those fields, if they could not be decrypted.
        receipt: Unused. The ledgers and plans of releases up to 0.5 have it.
        notify: The handlers and topics that the task notifies when it changes something.
        sources: Identifies the inventory sources with which the claim was last made. Empty if they are not recorded.
        place: For a secret name or an action under `no_log`, the task's file and line, and its loop item's number.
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
    binding: str = ""
    route: JsonObject = field(default_factory=dict[str, Any])
    lifecycle: JsonObject = field(default_factory=dict[str, Any])
    run: str = ""
    watched: tuple[str, ...] = ()
    implied: bool = False
    handler: bool = False
    along: tuple[ResourceId, ...] = ()
    secret: bool = False
    unreadable: str = ""
    receipt: str = ""
    title: str = ""
    notify: tuple[str, ...] = ()
    sources: str = ""
    place: str = ""

    @property
    def shown(self) -> str:
        """The address and loop item for display, or a placeholder if they are secret."""
        return "(secret)" if self.secret else self.address + self.item

    @property
    def shown_name(self) -> str:
        """The task's name for display, or a placeholder if it may hold a secret."""
        return self.title or ("(secret)" if self.secret else self.name)

    @property
    def limited_user(self) -> str:
        """The user who ran the call, if the task chose one other than root; otherwise "".

        Such a user can forge the call's report.
        """
        user = self.route.get("ansible_become_user") or self.route.get("ansible_user") or "root"
        if user == "root":
            return ""
        return "(secret)" if self.secret else str(user)

    @property
    def is_of_member(self) -> bool:
        """Whether the task has unpacked the resource from an archive. The claim then lasts as long as the archive's."""
        return self.implied and self.module == "unarchive" and [source.kind for source in self.along] == ["archive"]

    def may_speak_for(self, other: Claim) -> bool:
        """Whether this claim's user may be believed about the task of `other`: it is root, or the same user."""
        return self.limited_user in ("", other.limited_user)

    @property
    def claimant(self) -> tuple[str, str, str, str]:
        """Who makes the claim: one loop item of one task on one host. A resource has one claim from each.

        For example: `("site.yml", "web1", "site.yml > Web > Add users", "[bob]")`.
        """
        return self.stack, self.host, self.address, self.item


@dataclass(frozen=True, slots=True, kw_only=True)
class LedgerEntry:
    """One resource, with all its claims.

    Attributes:
        key: Identifies the resource.
        ownership: Whether pyplay created the resource, changed it, or only observed it.
        attributes: The state after the last task that managed it. None if the resource did not exist then.
        original: The state before pyplay first changed it or its lines. None if it did not exist, or was never changed.
        kept: The digest under which `Ledger.content` finds the undo data, such as a file's original content.
        needs: The resources in the same scope that this one depends on.
        claims: The tasks that manage the resource.
        ended: If a prune or destroy has left the resource on its host, its last claims. It then has no `claims`.
        tainted: Whether a change to the resource failed or was interrupted, or a run has missed its trigger.
        pending: Whether a background (`async`) job may still be changing the resource.
        accepted: Whether the user has accepted drift. `attributes` may then differ from what the tasks ask for.
        reading: How the last apply has left the resource (see `readings.py`). Empty if no apply has read it.
        override: The digests of the differences that do not count as drift: those that a recursive call still found at
            the end of the apply, those that were accepted, or those that later tasks have made under release 0.7.
        memberships: For a user, the supplementary groups that tasks have declared, and that no prune has revoked.
        secret: The attributes that are encrypted and must not be shown. It may also hold `IDENTITY` or `SELECTOR`.
        run: The run that last changed the resource.
        version: The version that was read, or 0 for a new entry. Each write adds one.
        alias: If the identity is secret, the placeholder name under which the entry is stored.
    """

    key: Key
    ownership: Ownership = Ownership.OBSERVED
    attributes: Attributes | None = None
    original: Attributes | None = None
    kept: str = ""
    needs: tuple[ResourceId, ...] = ()
    claims: tuple[Claim, ...] = ()
    ended: tuple[Claim, ...] = ()
    tainted: bool = False
    pending: bool = False
    accepted: bool = False
    override: str = ""
    secret: tuple[str, ...] = ()
    run: str = ""
    version: int = 0
    alias: str = ""
    reading: str = ""
    memberships: tuple[str, ...] = ()

    @property
    def shown(self) -> Key:
        """The key for display, with a secret identity replaced by its alias."""
        if not self.is_hidden:
            return self.key
        return self.key._replace(identity=self.alias or "(secret)")

    @property
    def label(self) -> str:
        """The identity for people. In place of a secret one, it shows the task's file and line, if those are recorded.

        The digest in the name of a line is encrypted as a precaution. It is no secret if the line itself may be shown.
        """
        place = next((claim.place for claim in self.last_claims if claim.place), "")
        if place and self.key.kind == ACTION:
            return f"{self.key.identity} at {place}"
        if not self.is_hidden:
            return self.key.identity
        has_public_file = IDENTITY not in self.secret  # only what follows the `#` is encrypted
        if has_public_file and self.is_named and self.may_show_text:
            return self.key.identity
        if not place:
            return self.shown.identity
        file = f"{self.key.id.file}#" if has_public_file else ""
        return f"{file}(hidden; see {place})"

    @property
    def last_claims(self) -> tuple[Claim, ...]:
        """The claims of the tasks that manage the resource, or that did until it was left."""
        return self.claims or self.ended

    @property
    def is_member(self) -> bool:
        """Whether this is a file of an unpacked archive, about which nothing else is recorded.

        Only removals need such entries. For all other purposes, the archive's entry stands for them.
        """
        if len(self.claims) != 1 or self.attributes is None or self.tainted or self.pending or self.accepted:
            return False
        claim = self.claims[0]
        has_secrets = claim.secret or not _USUAL_SECRETS.issuperset(self.secret)
        return claim.is_of_member and not claim.lifecycle and not has_secrets

    @property
    def link_target(self) -> ResourceId | None:
        """The path to which this link leads, or None if it is no link."""
        target = (self.attributes or {}).get("target")
        if self.key.kind != "path" or not isinstance(target, str):
            return None
        return ResourceId("path", posixpath.normpath(posixpath.join(self.key.identity, "..", target)))

    @property
    def is_hidden(self) -> bool:
        """Whether the resource's identity is secret."""
        return IDENTITY in self.secret or SELECTOR in self.secret

    @property
    def may_show_text(self) -> bool:
        """Whether nothing that pyplay wrote to this file, or this part of one, is known or suspected to be secret."""
        return SECRET_TEXT not in self.secret and (PLAIN_TEXT in self.secret or "content" not in self.secret)

    @property
    def layout(self) -> str:
        """Where the secrets stood in the text that was last written to this file (see `report/old_text.py`), or ""."""
        return next((name.removeprefix(LAYOUT) for name in self.secret if name.startswith(LAYOUT)), "")

    @property
    def is_named(self) -> bool:
        """Whether the resource's identity is known. It is unknown if it was encrypted with another key."""
        return not (self.alias and self.key.identity.startswith(self.alias))

    @property
    def is_readable(self) -> bool:
        """Whether the identity and all attributes could be decrypted."""
        lost = any(isinstance(value, Unreadable) for value in (self.attributes or {}).values())
        return self.is_named and not lost


@dataclass(frozen=True, slots=True, kw_only=True)
class ChangeRecord:
    """One change that a run made, or is about to make.

    Attributes:
        change: What happened.
        entry: The entry after the change, with only the claim of the task that made it.
        previous: The entry before the change, with only that task's claim. None if there was no entry, or if the run
            has changed the resource before.
        before: The attributes that were found on the host. None if the resource did not exist.
        kept: The digest under which `Ledger.content` finds the undo data of this change, if any.
        is_removal: Whether a prune or destroy makes the change. `previous` then has all claims. It is recorded
            before the host is changed, and confirmed afterwards by a record whose `change` is NONE.
        observation: Set if the resource is a file that no task manages, and that changed while the task ran. The ledger
            has no entry for it (see `observed_files`).
    """

    change: Change
    entry: LedgerEntry
    previous: LedgerEntry | None = None
    before: Attributes | None = None
    kept: str = ""
    is_removal: bool = False
    observation: Observation | None = None

    @property
    def is_of_claims(self) -> bool:
        """Whether the run has only altered or ended claims. `entry` then has those as they were, and no state."""
        return self.change is Change.NONE and not self.is_removal and self.entry.key.kind != ACTION


@dataclass(frozen=True, slots=True)
class Document:
    """A row of JSON, such as the record of a run. Its kind converts the `body` to a typed value (see `ledger.kinds`).

    `version` is the version that was read, or 0 for a new document.
    """

    kind: str
    name: str
    body: object = None
    version: int = 0


@dataclass(frozen=True, slots=True, kw_only=True)
class Holder:
    """The process that holds a lock.

    Attributes:
        who: The user and machine, as `user@machine`.
        space: Identifies the pid namespace in which `pid` is valid.
        operation: The pyplay subcommand, and its stack if it has one: `undo site.yml`, `ledger mv`.
        since: When the operation began, in UTC.
    """

    id: str
    who: str
    space: str
    pid: int
    operation: str
    since: str

    @property
    def stack(self) -> str:
        """The stack for which the process holds its locks, or "" if its operation is not about one stack.

        It is derived from `operation`, and not stored. Older releases may share the ledger: their locks lack such a
        field, and they would fail to read a lock that has one.
        """
        for command in ("apply ", "destroy ", "undo ", "ledger import ", "wait for "):
            if self.operation.startswith(command):
                return self.operation.removeprefix(command)
        return ""


@dataclass(slots=True, kw_only=True)
class Transaction:
    """The writes of one transaction.

    Attributes:
        put: The entries and documents to store. Each carries the version that was read, to detect conflicts.
        remove: The entries and documents to delete. They are deleted before `put` is stored.
        unchanged: Documents on which the writes rely. If one no longer has its version, that is a conflict, too.
        changes: The records to append to the history. Each belongs to the run that `record.entry.run` names.
        blobs: The results of `RowCodec.arguments` and `RowCodec.content`, by digest.
        removed_blobs: The digests of the blobs to delete. Nothing else may refer to them.
        durable: Whether the write must survive a power cut. Otherwise it only survives a crash of the process.
    """

    put: list[LedgerEntry | Document] = field(default_factory=list["LedgerEntry | Document"])
    remove: list[LedgerEntry | Document] = field(default_factory=list["LedgerEntry | Document"])
    unchanged: list[Document] = field(default_factory=list["Document"])
    changes: list[ChangeRecord] = field(default_factory=list["ChangeRecord"])
    blobs: dict[str, bytes] = field(default_factory=dict[str, bytes])
    removed_blobs: list[str] = field(default_factory=list[str])
    durable: bool = False

    def store(self, document: Document, body: Any) -> None:
        """Add the write, if one is needed, that gives the stored `document` this `body`. None deletes it."""
        if body == document.body:
            return
        if body is None:
            self.remove.append(document)
        else:
            self.put.append(replace(document, body=body))
