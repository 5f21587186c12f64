"""A view of the ledger with pending moves (renames) applied.

With `moved: [{from: "host:old", to: "host:new"}]`, the view has the entries and documents of `old` under `new`. A plan
can thus show the effect without writing anything. The moves are stored just before the first write.
"""

import shlex
from collections.abc import Collection, Mapping, Sequence

from pyplay.base.dataclass import replace
from pyplay.base.state import timed_name
from pyplay.language.playbook.addresses import spellings, with_hidden_keys
from pyplay.ledger.documents import update
from pyplay.ledger.errors import LedgerError
from pyplay.ledger.host_data import KINDS, former_keys, rename_documents, renaming_transaction
from pyplay.ledger.kinds.machine import MACHINE
from pyplay.ledger.kinds.moves import MOVES
from pyplay.ledger.kinds.renaming import Renaming
from pyplay.ledger.machines import is_proven, renamed
from pyplay.ledger.model import Document, Key, LedgerEntry, Transaction
from pyplay.ledger.moves import Move, apply_moves, merge_entries, move_entry
from pyplay.ledger.projects import move_projects
from pyplay.ledger.selection import Fetched, Selection
from pyplay.ledger.store.sql import Ledger


class MovedLedger(Ledger):
    """Wraps a ledger, and shows it as it will be after the moves have been made.

    Each row already has the version that it will have then. Raises LedgerError if a move would merge the entries of
    two different machines.
    """

    def __init__(self, stored: Ledger, moves: Sequence[Move]) -> None:
        super().__init__(stored.database, stored.workspace, stored.codec)
        moves = _with_hidden_items(stored, moves)
        self._stored = stored
        self._moves = moves
        self._renaming = Renaming(moves)
        self._moves_stored = False
        for old in (move.old for move in moves if move.kind == "host"):
            new = apply_moves(old, "host", moves)
            known = MACHINE.read(stored, old)
            other = MACHINE.read(stored, new)
            if known and other and not is_proven(renamed(known, old, new), other) and stored.entries(new):
                message = (
                    f"cannot move host:{old} to host:{new}, because the ledger records {new} as a different machine"
                )
                forget = shlex.join(["pyplay", "ledger", "forget", f"{new}:*"])
                hint = f"move host:{new} to another name first, or remove its records with `{forget}`"
                raise LedgerError.of("bad-move", message, help=hint)

    def _stored_names(self, name: str, kind: str) -> list[str]:
        """Return the names in the database that the moves turn into `name`.

        If `name` itself is not moved away, it is the last item.
        """
        names = dict.fromkeys((*(move.old for move in self._moves if move.kind == kind), name))
        return [item for item in names if apply_moves(item, kind, self._moves) == name]

    def scopes(self, stack: str | None = None) -> list[str]:
        """Return the scopes under their new names."""
        scopes = (scope for name in self._stored_names(stack or "", "stack") for scope in self._stored.scopes(name))
        return sorted({apply_moves(scope, "host", self._moves) for scope in scopes})

    def with_claims_of_others(self, scopes: Collection[str]) -> set[str]:
        """See `Ledger`."""
        return self._stored.with_claims_of_others(scopes) if self._moves_stored else set(scopes)

    def _entries_after_moves(self, stored: Mapping[Key, LedgerEntry]) -> dict[Key, LedgerEntry]:
        """Return what the moves make of the `stored` entries."""
        moved = {key: move_entry(entry, self._moves) for key, entry in stored.items()}
        with_new_key = [entry for key, entry in moved.items() if entry.key != key]
        with_same_key = [entry for key, entry in moved.items() if entry.key == key]
        entries: dict[Key, LedgerEntry] = {}
        # Renamed entries go first. If an entry already exists under the new name, it is then merged in as the newer.
        for entry in with_new_key + with_same_key:
            entries[entry.key] = merge_entries(entries[entry.key], entry) if entry.key in entries else entry
        for key, entry in entries.items():
            if entry != stored.get(key):
                stored_version = stored[key].version if key in stored else 0
                entries[key] = replace(entry, version=stored_version + 1)
        return entries

    def _documents_after_moves(self, stored: Collection[Document]) -> dict[tuple[str, str], Document]:
        """Return, by kind and name, what the moves make of the `stored` documents."""
        affected = (document for document in stored if document.kind in KINDS)
        transaction = renaming_transaction(self._stored, self._renaming, affected)
        removed = {(row.kind, row.name) for row in transaction.remove if isinstance(row, Document)}
        written = [replace(row, version=row.version + 1) for row in transaction.put if isinstance(row, Document)]
        return {(each.kind, each.name): each for each in (*stored, *written) if (each.kind, each.name) not in removed}

    def _sources(self, scopes: Collection[str], documents: Collection[tuple[str, str]]) -> Fetched:
        """Return the stored rows from which the moves make the entries of `scopes`, and `documents`."""
        hosts = {scope: self._stored_names(scope, "host") for scope in scopes}
        names = {former for kind, name in documents for former in former_keys(self._renaming, kind, name)}
        stored = self._stored.fetch(Selection(scopes=set[str]().union(*hosts.values()), documents=names))
        entries = {
            scope: {key: entry for host in hosts[scope] for key, entry in stored.scopes[host].items()}
            for scope in scopes
        }
        return Fetched(entries, {}, stored.documents)

    def fetch(self, selection: Selection) -> Fetched:
        """See `Ledger`. All its methods that read by scope, key or name call this one."""
        if self._moves_stored:
            return self._stored.fetch(selection)
        stored = self._sources({*selection.scopes, *(key.scope for key in selection.keys)}, selection.documents)
        scopes = {scope: self._entries_after_moves(entries) for scope, entries in stored.scopes.items()}
        documents = self._documents_after_moves(stored.documents.values())
        return Fetched(
            scopes,
            {key: scopes[key.scope].get(key) for key in selection.keys},
            {name: documents.get(name) or Document(*name) for name in selection.documents},
        )

    def documents(self, kind: str, prefix: str = "") -> list[Document]:
        """Return the documents of a kind, with their new names."""
        if self._moves_stored or kind not in KINDS:
            return self._stored.documents(kind, prefix)
        documents = self._documents_after_moves(self._stored.documents(kind))
        return [documents[kind, name] for _, name in sorted(documents) if name.startswith(prefix)]

    def write(self, transaction: Transaction) -> None:
        """Make the moves, then write `transaction`."""
        if not self._moves_stored:
            self.make_moves()
        self._stored.write(transaction)

    def make_moves(self) -> bool:
        """Store the moves, with one transaction per scope and one for the documents. Return whether anything moved."""
        serial = self.serial()
        for old in (move.old for move in self._moves if move.kind == "stack"):
            move_projects(self._stored, old, apply_moves(old, "stack", self._moves))
        hosts = (apply_moves(move.old, "host", self._moves) for move in self._moves if move.kind == "host")
        for scope in {*self.scopes(), *hosts}:
            update(self._stored, lambda scope=scope: self._transaction_for(scope))
        rename_documents(self._stored, self._renaming)
        self._moves_stored = True
        if self.serial() == serial:
            return False
        self._stored.write(Transaction(put=[MOVES.new(self._stored, timed_name(), self._moves)]))
        return True

    def _transaction_for(self, scope: str) -> Transaction:
        """Return the writes that store the moves of one scope.

        This view shows each row with the version that it will have after the write. A write must carry the version
        that was read, which is one less.
        """
        # The machine's record moves together with its entries, so that no other machine inherits them.
        sources = self._sources([scope], [MACHINE.key(scope)])
        stored = sources.scopes[scope]
        entries = self._entries_after_moves(stored)
        transaction = renaming_transaction(self._stored, self._renaming, sources.documents.values())
        transaction.remove.extend(entry for key, entry in stored.items() if key not in entries)
        transaction.put.extend(
            replace(item, version=item.version - 1) for item in entries.values() if item != stored.get(item.key)
        )
        return transaction


def _with_hidden_items(ledger: Ledger, moves: Sequence[Move]) -> list[Move]:
    """Return `moves`, and for each move of an address those that apply if its loop items are hidden.

    A user selects an item by its name, as in `Each[shop] > block > Schema`. If the item must not be shown, the ledger
    has a keyed digest in place of `shop`; see `language.playbook.addresses`.
    """
    digest = ledger.codec.item_digest
    all_moves: list[Move] = []
    for move in moves:
        all_moves.append(move)
        if move.kind == "address":
            hidden_forms = spellings(move.old, digest)[1:]
            all_moves += [Move("address", old, with_hidden_keys(move.new, digest)) for old in hidden_forms]
    return all_moves
