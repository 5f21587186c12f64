"""Read and write the ledger's documents of a kind that has one for each stack and host."""

from __future__ import annotations

import json
from typing import TYPE_CHECKING, Any

from pyplay.base.dataclass import replace
from pyplay.ledger.codec import dumps
from pyplay.ledger.documents import PROJECTS, update
from pyplay.ledger.model import Document, Transaction

if TYPE_CHECKING:
    from collections.abc import Callable, Collection, Iterator

    from pyplay.ledger.store.sql import Ledger


def documents_of_stacks(ledger: Ledger, kind: str, stack: str | None) -> Iterator[tuple[str, str, Any]]:
    """Yield the stack, the host and the body of each document of `kind` that `stack` has, or any stack."""
    if not (documents := ledger.documents(kind)):
        return
    stacks = [stack] if stack else [each.name for each in ledger.documents(PROJECTS)]  # not their former names
    for document in documents:
        owner, host = json.loads(document.name)
        if owner in stacks:
            yield owner, host, document.body


class HostDocuments:
    """The documents of `kind` that `ledger` has for the hosts of `stack`. The methods raise LedgerError."""

    def __init__(self, ledger: Ledger, kind: str, stack: str) -> None:
        self._ledger = ledger
        self._kind = kind
        self._stack = stack

    def read(self) -> dict[str, Any]:
        """Return the body of each host's document."""
        return {host: document.body for host, document in self._documents().items()}

    def write(self, hosts: Collection[str], new_body: Callable[[str, Any], Any]) -> None:
        """Store for each of `hosts` what `new_body` makes of its name and its old body, which may be None.

        An empty body deletes the document.
        """

        def transaction() -> Transaction:
            documents = self._documents()
            changes = Transaction()
            for host in hosts:
                document = documents.get(host) or Document(self._kind, self._name_of(host))
                body = new_body(host, document.body)
                if body and body != document.body:
                    changes.put.append(replace(document, body=body))
                elif not body and document.version:
                    changes.remove.append(document)
            return changes

        if hosts:
            update(self._ledger, transaction)

    def remove(self, hosts: Collection[str] | None = None) -> None:
        """Delete the documents of `hosts`, or of all hosts."""
        stored = self._documents().keys()
        self.write(stored if hosts is None else stored & hosts, lambda _host, _body: None)

    def _documents(self) -> dict[str, Document]:
        start = self._name_of("").removesuffix('"]')  # `["site.yml","`, with which the name for each host starts
        return {json.loads(document.name)[1]: document for document in self._ledger.documents(self._kind, start)}

    def _name_of(self, host: str) -> str:
        return dumps([self._stack, host])
