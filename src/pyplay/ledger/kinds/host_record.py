"""The `HostRecord`: what the ledger knows about one host in one stack, apart from its resources.

A record is one document, named `[stack, host]`. A feature that remembers something about a host adds a field here, and
changes it with an `Edit`. It then follows a rename, and is forgotten with its host (see `host_data`).

Documents are not encrypted. So texts are masked, and what may be secret is stored as a keyed digest.
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Mapping, Sequence
from typing import Any, NamedTuple, override

from pyplay.ledger.documents import update
from pyplay.ledger.kinds.base import DocumentKind, Stored
from pyplay.ledger.kinds.renaming import Naming, Renaming, stack_and_host
from pyplay.ledger.model import HOST_KIND, Document, Transaction
lazy from pyplay.ledger.store.sql import Ledger


class StepDigests(NamedTuple):
    """The actions and undecided steps of the last successful apply. See `state.recording.controller.step_signatures`.

    Attributes:
        ran: The steps that ran, in their order.
        repeated: Those of them that also ran in the apply before.
        shown: The undecided steps that the plan listed, but the apply skipped.
        machine: The machine id and the host key of the machine on which they ran, as digests.
    """

    ran: Sequence[str] = ()
    repeated: Sequence[str] = ()
    shown: Sequence[str] = ()
    machine: Sequence[str] = ()


class Action(NamedTuple):
    """One task of a host, with all the loop items that have the same delegate.

    Attributes:
        address: The task's stable address.
        name: The task's name as written.
        delegate: The host to which it is delegated, or "".
        digest: A keyed digest of the module and arguments of its first item.
        is_one_time: Whether it is a command with `creates` or `removes`.
    """

    address: str
    name: str
    delegate: str
    digest: str
    is_one_time: bool


class LastChange(NamedTuple):
    """A run that is the last to have changed some task. See `state.apply.controller.last_changes`.

    Attributes:
        run: The name of the run.
        serial: The ledger's count of writes, by which the run is newer or older than a plan.
        plan: The fingerprint of its saved plan, or "".
        inputs: The keyed digest of all that the user supplied (see `state.plan.snapshot.supplied`).
        tasks: By `task_key`, the keyed digest of the task's signatures, or "" if it has none. Before schema 10 it is
            None, which stands for all tasks of the host.
    """

    run: str
    serial: int
    plan: str
    inputs: str = ""
    tasks: Mapping[str, str] | None = None


class CommandPath(NamedTuple):
    """The `path` that the `option` of a command names, which is `creates` or `removes`.

    The path may have wildcards, and is empty if it is secret. `route` is `Step.route` as JSON.
    """

    stack: str
    host: str
    machine: str
    route: str
    task: str
    option: str
    path: str


class HostRecord(NamedTuple):
    """The record of `host` in `stack`.

    Attributes:
        steps: The steps of the last successful apply, by which a plan tells what is new.
        reversals: The digests of the changes that it has reversed. See `state.recording.controller.reversals`.
        actions: The actions of that apply, by which a plan names those that are dropped.
        changes: The inputs from which each task last changed the host, so that no older plan rolls that back.
        trees: The trees that `synchronize` has sent from another machine, as pairs of destination and task name. They
            have no entry and no manifest, so drift can only count them as not probed.
        command_paths: The paths that made commands unnecessary when the apply ended. Drift checks them.
        rebuilt_since: If the host was rebuilt and the stack has not run on it since, when that was noticed. Its entries
            are set aside, so drift has nothing to compare. That must not look like a host in good order.
    """

    stack: str
    host: str
    steps: StepDigests | None = None
    reversals: tuple[str, ...] = ()
    actions: tuple[Action, ...] = ()
    changes: tuple[LastChange, ...] = ()
    trees: tuple[tuple[str, str], ...] = ()
    command_paths: tuple[CommandPath, ...] = ()
    rebuilt_since: str = ""


class _HostKind(DocumentKind[HostRecord]):
    @override
    def decode(self, body: Any, name: str, ledger: Ledger) -> HostRecord:
        stack, host = Naming.STACK_AND_HOST.owner_of(name)
        parts: dict[str, Any] = body or {}
        return HostRecord(
            stack,
            host,
            steps=StepDigests(**parts["steps"]) if "steps" in parts else None,
            reversals=tuple(parts.get("reversals", ())),
            actions=tuple(Action(*fields) for fields in parts.get("actions", ())),
            changes=tuple(LastChange(**fields) for fields in parts.get("changed", ())),
            trees=tuple(parts.get("trees", {}).items()),
            command_paths=tuple(CommandPath(stack, host, *fields) for fields in parts.get("commands", ())),
            rebuilt_since=parts.get("rebuilt", {}).get("since", ""),
        )

    @override
    def encode(self, value: HostRecord, ledger: Ledger) -> object:
        parts = {
            "steps": value.steps and {name: list(digests) for name, digests in value.steps._asdict().items()},
            "reversals": list(value.reversals),
            "actions": [list(action) for action in value.actions],
            "changed": [change._asdict() for change in value.changes],
            "trees": dict(value.trees),
            "commands": [list(path[2:]) for path in value.command_paths],  # the name has the stack and the host
            "rebuilt": value.rebuilt_since and {"since": value.rebuilt_since},
        }
        return {name: part for name, part in parts.items() if part} or None

    @override
    def renamed(self, stored: Stored[HostRecord], renaming: Renaming) -> Document:
        record = stored.value
        actions = (action._replace(delegate=renaming.host(action.delegate)) for action in record.actions)
        kept = (path for path in record.command_paths if renaming.keeps(record.stack, path.machine))
        paths = (path._replace(machine=renaming.host(path.machine)) for path in kept)
        return stored.changed_to(record._replace(actions=tuple(actions), command_paths=tuple(paths)))


HOST = _HostKind(HOST_KIND, Naming.STACK_AND_HOST)


class Edit(NamedTuple):
    """A `change` to the records of `hosts`. With None, that is each host which has a record."""

    hosts: Collection[str] | None
    change: Callable[[HostRecord], HostRecord]


def no_longer_rebuilt(hosts: Collection[str] | None) -> Edit:
    """Return the edit which says that `hosts` do not lack the stack, or with None, that no host does."""

    def with_stack(record: HostRecord) -> HostRecord:
        return record._replace(rebuilt_since="")

    return Edit(hosts, with_stack)


def read_records(ledger: Ledger, stack: str | None) -> list[HostRecord]:
    """Return the records of `stack`, or of all stacks."""
    return [stored.value for stored in _stored_records(ledger, stack)]


def records_by_host(ledger: Ledger, stack: str) -> dict[str, HostRecord]:
    """Return the records of `stack`."""
    return {record.host: record for record in read_records(ledger, stack)}


def edit_records(ledger: Ledger, stack: str, *edits: Edit) -> None:
    """Make `edits` to the records of `stack`, in one transaction. Raises LedgerError."""

    def build_transaction() -> Transaction:
        stored = {each.name: each for each in _stored_records(ledger, stack)}
        records: dict[str, HostRecord] = {}
        for hosts, change in edits:
            names = list(stored) if hosts is None else [stack_and_host(stack, host) for host in hosts]
            for name in names:
                if name not in stored:
                    stored[name] = Stored(HOST, ledger, Document(HOST.stored_as, name))
                records[name] = change(records.get(name) or stored[name].value)
        transaction = Transaction()
        for name, record in records.items():
            transaction.store(stored[name].document, HOST.encode(record, ledger))
        return transaction

    if any(edit.hosts is None or edit.hosts for edit in edits):
        update(ledger, build_transaction)


def _stored_records(ledger: Ledger, stack: str | None) -> list[Stored[HostRecord]]:
    start = stack_and_host(stack, "").removesuffix('"]') if stack else ""  # such as `["site.yml","`
    return HOST.all_stored(ledger, start)
