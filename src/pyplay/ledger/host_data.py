"""Rename or forget all documents of a host or a stack.

`KINDS` says for each kind of document whom it belongs to, and where else it names hosts and stacks. `ledger mv`, a
play's `moved` and `ledger forget` all go through that table, so no feature handles a rename itself.

The records of runs are history, and keep the names of their time. Their readers apply `runs.moves_since`.
"""

from __future__ import annotations

import hashlib
import json
from enum import Enum, auto
from typing import TYPE_CHECKING, Any, NamedTuple

from pyplay.ledger import documents as kinds
from pyplay.ledger.codec import dumps
from pyplay.ledger.kinds.base import Stored
from pyplay.ledger.kinds.host_record import HOST
from pyplay.ledger.kinds.intent import INTENT
from pyplay.ledger.kinds.observed import OBSERVED
from pyplay.ledger.machines import merged, renamed
from pyplay.ledger.model import Document, Key, Transaction
from pyplay.ledger.moves import Move, apply_moves, move_entry

if TYPE_CHECKING:
    from collections.abc import Callable, Collection, Iterable, Sequence

    from pyplay.ledger.store.sql import Ledger


class Naming(Enum):
    """What the name of a document consists of."""

    HOST = auto()
    HOST_AND_DIGEST = auto()  # with a space between them
    STACK = auto()
    STACK_AND_HOST = auto()  # a JSON list
    STACK_DIGEST_AND_HOST = auto()
    RUN = auto()


_STACK_DIGEST_LENGTH = 16


def _stack_digest(stack: str) -> str:
    return hashlib.sha256(stack.encode("utf-8", "surrogatepass")).hexdigest()[:_STACK_DIGEST_LENGTH]


def owner_of(kind: str, name: str) -> tuple[str, str]:
    """Return the stack and the host that a document belongs to, as its `name` spells them. Either may be ""."""
    match KINDS[kind].naming:
        case Naming.HOST:
            return "", name
        case Naming.HOST_AND_DIGEST:
            return "", name.rpartition(" ")[0]
        case Naming.STACK:
            return name, ""
        case Naming.STACK_AND_HOST:
            stack, host = json.loads(name)
            return stack, host
        case Naming.STACK_DIGEST_AND_HOST:
            return name[:_STACK_DIGEST_LENGTH], name[_STACK_DIGEST_LENGTH:]
        case Naming.RUN:
            return "", ""


def _with_owner(kind: str, name: str, stack: str, host: str) -> str:
    """Return the `name` of a document with another owner."""
    match KINDS[kind].naming:
        case Naming.HOST_AND_DIGEST:
            return f"{host} {name.rpartition(' ')[2]}"
        case Naming.STACK_AND_HOST:
            return dumps([stack, host])
        case Naming.RUN:
            return name
        case Naming.HOST | Naming.STACK | Naming.STACK_DIGEST_AND_HOST:
            return stack + host


class Renaming:
    """What `moves` make of the documents in `ledger`. Those of the `forgotten` hosts are dropped.

    With `forgotten_in`, only that stack forgets them.
    """

    def __init__(
        self,
        ledger: Ledger,
        moves: Sequence[Move] = (),
        *,
        forgotten: Collection[str] = (),
        forgotten_in: str | None = None,
    ) -> None:
        self.ledger = ledger
        of_stacks = (move for move in moves if move.kind == "stack")
        self.moves = [*moves, *(Move("stack", _stack_digest(old), _stack_digest(new)) for _, old, new in of_stacks)]
        self._forgotten = forgotten
        self._forgotten_in = (forgotten_in, _stack_digest(forgotten_in)) if forgotten_in else None

    def host(self, name: str) -> str:
        """Return the new name of a host."""
        return apply_moves(name, "host", self.moves)

    def stack(self, name: str) -> str:
        """Return the new name of a stack."""
        return apply_moves(name, "stack", self.moves)

    def keeps(self, stack: str, host: str) -> bool:
        """Whether `stack` keeps its data about `host`. The stack "" stands for what all stacks share."""
        is_other_stack = self._forgotten_in is not None and stack not in self._forgotten_in
        return is_other_stack or host not in self._forgotten

    def name(self, kind: str, name: str) -> str | None:
        """Return the new name of a document, or None if it is dropped."""
        stack, host = owner_of(kind, name)
        return _with_owner(kind, name, self.stack(stack), self.host(host)) if self.keeps(stack, host) else None

    def former_names(self, kind: str, name: str) -> set[str]:
        """Return the names of the documents that become the document `name`, and `name` itself."""
        if kind not in KINDS:
            return {name}
        stack, host = owner_of(kind, name)
        stacks = [move.old for move in self.moves if move.kind == "stack" and self.stack(move.old) == stack]
        hosts = [move.old for move in self.moves if move.kind == "host" and self.host(move.old) == host]
        return {_with_owner(kind, name, each, other) for each in (*stacks, stack) for other in (*hosts, host)}

    def transaction(self, documents: Iterable[Document]) -> Transaction:
        """Return the writes that rename the stored `documents`. Those that already have a new name must be included."""
        stored = {(document.kind, document.name): document for document in documents if document.body is not None}
        new_names = {key: self.name(*key) for key in stored}
        bodies: dict[tuple[str, str], Any] = {}
        # Renamed documents go first. If one already exists under the new name, it is then merged in as the newer.
        for kind, name in sorted(stored, key=lambda key: (new_names[key] == key[1], key)):
            if (new_name := new_names[kind, name]) is not None:
                body = KINDS[kind].new_body(self, stored[kind, name])
                older = bodies.get((kind, new_name))
                bodies[kind, new_name] = body if older is None else KINDS[kind].merge(older, body)
        transaction = Transaction()
        for key in stored.keys() | bodies.keys():
            transaction.store(stored.get(key) or Document(*key), bodies.get(key))
        return transaction


def _same_body(_renaming: Renaming, document: Document) -> Any:
    return document.body


def _host_record(renaming: Renaming, document: Document) -> Any:
    return HOST.renamed(Stored(HOST, renaming.ledger, document), renaming).body


def _machine(renaming: Renaming, document: Document) -> Any:
    return renamed(document.body, document.name, renaming.host(document.name))


def _replaced_machine(renaming: Renaming, document: Document) -> Any:
    codec = renaming.ledger.codec
    _, host = owner_of(document.kind, document.name)
    has_record = isinstance(document.body, dict)  # an older document holds only the entries
    body: Any = document.body if has_record else {"entries": document.body}
    entries = [codec.read_entry(Key(host, kind, name), stored) for kind, name, stored in body["entries"]]
    moved = [move_entry(entry, renaming.moves) for entry in entries]
    if moved == entries:
        return document.body
    rows = [(entry.key.kind, *codec.entry(entry)) for entry in moved]
    return {"machine": renamed(body["machine"], host, renaming.host(host)), "entries": rows} if has_record else rows


def _intents(renaming: Renaming, document: Document) -> Any:
    return INTENT.renamed(Stored(INTENT, renaming.ledger, document), renaming).body


def _observed_files(renaming: Renaming, document: Document) -> Any:
    return OBSERVED.renamed(Stored(OBSERVED, renaming.ledger, document), renaming).body


def _secret_runs(renaming: Renaming, document: Document) -> Any:
    """A renamed stack's files count as unchecked, because it may have joined a stack that has others."""
    return {stack: unchecked for stack, unchecked in document.body.items() if renaming.stack(stack) == stack}


def _read_records(renaming: Renaming, document: Document) -> Any:
    return _with_new_hosts(renaming, document.body)


def _superseded_read_records(renaming: Renaming, document: Document) -> Any:
    body: dict[str, list[Any]] = {}
    for name, records in document.body.items():
        if new_name := renaming.name(kinds.RENEWALS, name):
            body.setdefault(new_name, []).extend(_with_new_hosts(renaming, records))
    return body


def _with_new_hosts(renaming: Renaming, read_records: Iterable[Any]) -> list[Any]:
    return [{**record, "host": renaming.host(record["host"])} for record in read_records]


def _last_wanted(renaming: Renaming, document: Document) -> Any:
    kept = {host: runs for host, runs in document.body.items() if renaming.keeps(document.name, host)}
    with_new_name = {renaming.host(host): runs for host, runs in kept.items()}
    return with_new_name | {host: runs for host, runs in kept.items() if renaming.host(host) == host}


def _action_hosts(renaming: Renaming, document: Document) -> Any:
    """A forgotten host stays, so that a plan still warns if the action, such as a bootstrap, moves to another."""
    return [[address, renaming.host(host)] for address, host in document.body]


def _newer(_older: Any, newer: Any) -> Any:
    return newer


def _all_items(older: Any, newer: Any) -> Any:
    return [*older, *newer]


def _all_keys(older: Any, newer: Any) -> Any:
    return {**older, **newer}


def _all_unchecked(_older: Any, _newer: Any) -> Any:
    return {}


class Kind(NamedTuple):
    """How the documents of a kind follow a `Renaming`.

    Attributes:
        new_body: Returns the body of a document with the new names, and without what is forgotten.
        merge: Returns one body for two documents that get the same name.
    """

    naming: Naming
    new_body: Callable[[Renaming, Document], Any] = _same_body
    merge: Callable[[Any, Any], Any] = _newer


KINDS = {
    kinds.HOST: Kind(Naming.STACK_AND_HOST, _host_record),
    kinds.PENDING: Kind(Naming.STACK_DIGEST_AND_HOST, merge=_all_keys),
    kinds.RENEWALS: Kind(Naming.STACK_AND_HOST, _read_records, _all_items),
    kinds.MACHINE: Kind(Naming.HOST, _machine, merged),
    kinds.VOID: Kind(Naming.HOST_AND_DIGEST, _replaced_machine),
    kinds.INTENT: Kind(Naming.HOST, _intents, _all_items),
    kinds.OBSERVED: Kind(Naming.HOST, _observed_files),
    kinds.BASELINE: Kind(Naming.HOST),
    kinds.BASELINE_FILES: Kind(Naming.HOST),
    kinds.SECRET_RUNS: Kind(Naming.HOST, _secret_runs, _all_unchecked),
    kinds.WANTED: Kind(Naming.STACK, _last_wanted, _all_keys),
    kinds.ACTION_HOSTS: Kind(Naming.STACK, _action_hosts),
    kinds.SUPERSEDED: Kind(Naming.RUN, _superseded_read_records),
}
"""Each kind of document that names a host or a stack, apart from the history."""
