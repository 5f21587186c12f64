"""Store a rollout, the state of a playset's deployment, in the ledger (pyplay's database).

The ledger stores *documents*: JSON values with a version number. The playset has one document. Each of its applications
(*members*) has another, which includes the playset's name. Every write also rewrites the playset's document, so the
version of that document shows whether anything has changed.

The ledger groups resources into *stacks*. Each application has a stack with the same name.
"""

import json
from collections.abc import Callable, Collection
from dataclasses import fields, replace
from typing import Any

from pyplay.base.source.shapes import JsonObject
from pyplay.ledger.errors import ConflictError, LedgerError
from pyplay.ledger.kinds.application import APPLICATION
from pyplay.ledger.kinds.playset import PLAYSET
from pyplay.ledger.kinds.projects import PROJECTS
from pyplay.ledger.lock_names import scope_lock
from pyplay.ledger.locks import Locks
from pyplay.ledger.model import Transaction
from pyplay.ledger.moves import Move
from pyplay.ledger.projects import has_resources
from pyplay.ledger.store.moved import MovedLedger
from pyplay.ledger.store.sql import Ledger
from pyplay.playset.application import Application
from pyplay.playset.errors import PlaysetError, summary
from pyplay.playset.rollout.state import Deployment, Health, Job, Member, Override, Phase, Rollout
from pyplay.playset.rollout.transitions import with_sync

_FORMAT = 2
_ATTEMPTS = 50
_LOCK_SECONDS = 30


def lock_name(playset: str) -> str:
    """Return the name of the lock that the controller of a playset holds."""
    return f"playset {playset}"


def stored_member(ledger: Ledger, playset: str, name: str) -> Member | None:
    """Return the member `name` of `playset`, if there is one, without reading the other members."""
    stored = APPLICATION.read(ledger, name)
    return _member(stored["member"]) if stored and stored["playset"] == playset else None


def is_released(ledger: Ledger, playset: str, name: str) -> bool:
    """Whether `name` is a former member of `playset` that left resources behind, and is in no other playset."""
    stored = PLAYSET.read(ledger, playset)
    return stored is not None and name in stored["rollout"]["released"] and not APPLICATION.stored(ledger, name).exists


class RolloutStore:
    """Reads and writes the rollout of the playset `name`.

    Several processes may change the rollout at once. Any method may raise AuthorError.
    """

    def __init__(self, ledger: Ledger, name: str) -> None:
        self._ledger, self._name = ledger, name
        self._rollout, self._version = Rollout(), 0
        self._versions: dict[str, int] = {}

    def read(self) -> Rollout:
        """Return the rollout. If it has not changed, the same object is returned as last time."""
        head = PLAYSET.stored(self._ledger, self._name)
        if head.document.version != self._version:
            if head.value and head.value["format"] > _FORMAT:
                message = f"the state of the playset {self._name} has a newer format than this pyplay can read"
                raise PlaysetError.of("playset-state", message, help="upgrade pyplay")
            members: dict[str, Member] = {}
            versions: dict[str, int] = {}
            for stored in APPLICATION.all_stored(self._ledger):
                if stored.value and stored.value["playset"] == self._name:
                    members[stored.name] = _member(stored.value["member"])
                    versions[stored.name] = stored.document.version
            self._rollout = Rollout(**_with_tuples(head.value["rollout"] if head.value else {}), members=members)
            self._version, self._versions = head.document.version, versions
        return self._rollout

    def change(self, transition: Callable[[Rollout], Rollout]) -> Rollout:
        """Apply `transition` to the rollout, then store and return the result.

        If another process wrote first, the rollout is read again and `transition` is called again.
        """
        for _ in range(_ATTEMPTS):
            old = self.read()
            new = transition(old)
            try:
                self._write(old, new)
            except ConflictError:
                continue
            return self._rollout
        message = f"another command is changing the applications of {self._name}"
        raise PlaysetError.of("playset-state", message, help="try again")

    def other_owners(self, names: Collection[str]) -> dict[str, str]:
        """Find the `names` that another playset or an unrelated stack uses, and return who uses each of them."""
        if not names:
            return {}
        released = set(self.read().released)
        applications = APPLICATION.read_all(self._ledger)
        owners = {name: f"the playset {stored['playset']}" for name, stored in applications.items() if stored}
        return {
            name: owners.get(name, "a stack outside this playset")
            for name in names
            if name in owners or (name not in released and has_resources(self._ledger, name))
        }

    def other_project(self, project: str) -> str | None:
        """Return the project that has a playset of this name with applications, unless that is `project`."""
        projects = PROJECTS.read(self._ledger, lock_name(self._name))
        return projects[0] if projects and project not in projects and self.read().members else None

    def record_project(self, project: str) -> None:
        """Record that the playset belongs to `project`."""
        PROJECTS.edit(self._ledger, lock_name(self._name), lambda _: [project])

    def adopt(self, name: str) -> None:
        """Let this playset use the application name `name`, removing it from the playset that owns it now."""

        def release(rollout: Rollout) -> Rollout:
            if name in rollout.members and rollout.members[name].job:
                raise PlaysetError.of("playset-state", f"{name} is busy", help="wait for its sync to finish")
            return replace(rollout.without(name), released=rollout.released)

        if stored := APPLICATION.read(self._ledger, name):
            RolloutStore(self._ledger, stored["playset"]).change(release)
        self.change(lambda rollout: rollout.without(name))

    def rename_stacks(self) -> None:
        """Move the resources of the renamed applications to the stacks of their new names.

        The rollout lists a rename until it is done, so the next controller finishes one that was interrupted.
        """
        moves = [Move("stack", old, new) for old, new in self.read().renaming.items()]
        if not moves:
            return
        try:
            with Locks(self._ledger, "playset rename", timeout=_LOCK_SECONDS) as locks:
                locks.take({scope_lock(scope) for move in moves for scope in self._ledger.scopes(move.old)})
                MovedLedger(self._ledger, moves).make_moves()
        except LedgerError as error:
            message = f"cannot rename {moves[0].old} to {moves[0].new} in the ledger: {summary(error)}"
            raise PlaysetError.of("playset-state", message, help="sync again") from error
        self.change(lambda rollout: replace(rollout, renaming={}))

    def _write(self, old: Rollout, new: Rollout) -> None:
        if new == old:
            return
        gone = old.members.keys() - new.members.keys()
        # A former member's name only needs to be remembered if the member left resources behind.
        released = (
            name
            for name in new.released
            if name not in new.members and (name not in gone or has_resources(self._ledger, name))
        )
        new = replace(new, released=tuple(released))
        head = {key: value for key, value in _fields(new).items() if key != "members"}
        put = [
            APPLICATION.new(
                self._ledger, name, {"playset": self._name, "member": _body(member)}, self._versions.get(name, 0)
            )
            for name, member in new.members.items()
            if member is not old.members.get(name)
        ]
        self._ledger.write(
            Transaction(
                put=[PLAYSET.new(self._ledger, self._name, {"format": _FORMAT, "rollout": head}, self._version), *put],
                remove=[APPLICATION.new(self._ledger, name, None, self._versions[name]) for name in gone],
                durable=True,
            )
        )
        self._rollout, self._version = new, self._version + 1
        self._versions |= {doc.name: doc.version + 1 for doc in put}
        for name in gone:
            del self._versions[name]


def _fields(value: Any) -> dict[str, Any]:
    return {field.name: getattr(value, field.name) for field in fields(value)}


def _with_tuples(body: JsonObject) -> dict[str, Any]:
    return {key: tuple(value) if value.__class__ is list else value for key, value in body.items()}


def _application_body(application: Application) -> dict[str, Any]:
    """Return an application as JSON.

    The spec is stored as a string, because the ledger sorts keys and their order matters to playbooks.
    """
    return _fields(application) | {"spec": json.dumps(application.spec, separators=(",", ":"))}


def _body(member: Member) -> dict[str, Any]:
    """Return a member as JSON. `live` is omitted if it equals `desired`, which is the usual case."""
    body = {
        key: _application_body(value) if isinstance(value, Application) else value
        for key, value in _fields(member).items()
    }
    body["history"] = [_fields(entry) for entry in member.history]
    if member.live == member.desired:
        del body["live"]
    return body


def _member(body: JsonObject) -> Member:
    values = dict(body)
    for key in filter(body.get, ("desired", "live", "fallback")):
        values[key] = Application(
            **body[key] | {"spec": json.loads(body[key]["spec"]), "hosts": tuple(body[key]["hosts"])}
        )
    for key, kind in (("phase", Phase), ("health", Health), ("job", Job), ("override", Override)):
        values[key] = body[key] and kind(body[key])
    values.setdefault("live", values["desired"])
    values["due"] = tuple(map(Job, body["due"]))
    values["orphans"] = tuple(body.get("orphans", ()))
    values["history"] = tuple(
        Deployment(**entry | {"health": Health(entry["health"])}) for entry in body.get("history", ())
    )
    # State from 0.2.0 does not say which sync succeeded last. If the latest did not, use the last healthy revision.
    known = values["live"] if body["synced_at"] is not None else values["fallback"]
    values["applied"] = tuple(body.get("applied") or ((known.revision, known.commit) if known else ("", "")))
    member = Member(**values)
    # State from 0.1.0 has no history, and begins one with the live revision.
    return member if "history" in body else with_sync(member, member.synced_at or member.since)
