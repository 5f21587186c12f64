"""`DocumentKind` converts between the stored JSON of a document and a typed value."""

from abc import ABC, abstractmethod
from collections.abc import Callable
from functools import cached_property
from typing import Any, override

from pyplay.base.dataclass import replace
from pyplay.ledger.documents import update
from pyplay.ledger.kinds.renaming import Naming, Renaming
from pyplay.ledger.model import Document, Transaction
lazy from pyplay.ledger.store.sql import Ledger


class DocumentKind[T](ABC):
    """A kind of document, whose values have the type `T`. The methods that take a ledger may raise LedgerError.

    Attributes:
        stored_as: The name of the kind in the database.
        naming: Which stack and host the name of a document spells.
    """

    def __init__(self, stored_as: str, naming: Naming = Naming.OTHER) -> None:
        self.stored_as = stored_as
        self.naming = naming

    @abstractmethod
    def decode(self, body: Any, name: str, ledger: Ledger) -> T:
        """Return the value of the document `name`, in whichever format. The `body` of a missing document is None."""

    def encode(self, value: T, ledger: Ledger) -> object:  # noqa: ARG002  # some kinds encrypt
        """Return the JSON that stores `value`, or None if that needs no document."""
        return value

    def renamed(self, stored: Stored[T], renaming: Renaming) -> Document:  # noqa: ARG002  # for subclasses
        """Return the document with the new names in its value, and without what is forgotten."""
        return stored.document

    def merged(self, older: Stored[T], newer: Stored[T]) -> Document:  # noqa: ARG002  # for subclasses
        """Return one document for two that get the same name."""
        return newer.document

    def key(self, name: str) -> tuple[str, str]:
        """Return what identifies the document `name` in a `Selection`."""
        return self.stored_as, name

    def stored(self, ledger: Ledger, name: str) -> Stored[T]:
        """Return the document `name`, which may be missing."""
        return Stored(self, ledger, ledger.document(self.stored_as, name))

    def all_stored(self, ledger: Ledger, prefix: str = "") -> list[Stored[T]]:
        """Return the documents whose names begin with `prefix`, ordered by name."""
        return [Stored(self, ledger, document) for document in ledger.documents(self.stored_as, prefix)]

    def names(self, ledger: Ledger, prefix: str = "") -> list[str]:
        """Return the names of `all_stored`."""
        return [stored.name for stored in self.all_stored(ledger, prefix)]

    def read(self, ledger: Ledger, name: str) -> T:
        """Return the value of the document `name`."""
        return self.stored(ledger, name).value

    def read_all(self, ledger: Ledger, prefix: str = "") -> dict[str, T]:
        """Return the values of `all_stored`, by name."""
        return {stored.name: stored.value for stored in self.all_stored(ledger, prefix)}

    def new(self, ledger: Ledger, name: str, value: T, version: int = 0) -> Document:
        """Return a document without reading the stored one. Writing it is a conflict unless that has `version`."""
        return Document(self.stored_as, name, self.encode(value, ledger), version)

    def edit(self, ledger: Ledger, name: str, change: Callable[[T], T]) -> None:
        """Store what `change` returns for the value of the document `name`. After a conflict, it is called again."""

        def build_transaction() -> Transaction:
            stored = self.stored(ledger, name)
            transaction = Transaction()
            stored.write(change(stored.value), transaction)
            return transaction

        update(ledger, build_transaction)


class JsonKind[T](DocumentKind[T]):
    """A kind whose values are stored as they are. A missing document has the value `missing`."""

    def __init__(self, stored_as: str, naming: Naming = Naming.OTHER, *, missing: T) -> None:
        super().__init__(stored_as, naming)
        self._missing = missing

    @override
    def decode(self, body: Any, name: str, ledger: Ledger) -> T:
        return self._missing if body is None else body


class Stored[T]:
    """A `document` as it was read. A write that is made from it is a conflict if it has changed since."""

    def __init__(self, kind: DocumentKind[T], ledger: Ledger, document: Document) -> None:
        self._kind = kind
        self._ledger = ledger
        self.document = document
        self.name = document.name
        self.exists = document.body is not None

    @cached_property
    def value(self) -> T:
        """The decoded value."""
        return self._kind.decode(self.document.body, self.name, self._ledger)

    def with_value(self, value: T) -> Document:
        """Return the document with another value."""
        return replace(self.document, body=self._kind.encode(value, self._ledger))

    def changed_to(self, value: T) -> Document:
        """Like `with_value`, but an equal value keeps its stored form, which may be encrypted or in an older format."""
        return self.document if value == self.value else self.with_value(value)

    def write(self, value: T, transaction: Transaction) -> None:
        """Add the write, if one is needed, that gives the document this `value`."""
        transaction.store(self.document, self.changed_to(value).body)
