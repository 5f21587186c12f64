"""One document per scope, with the changes that an apply was about to make and has not confirmed (`ledger.intents`).

A long loop would rewrite the document for each item, so a full document is moved to a blob, called a page. The next
intent has the digest of that page as `earlier`.
"""

import json
from collections.abc import Iterator
from typing import Any, override

from pyplay.base.dataclass import replace
from pyplay.ledger.codec import dumps
from pyplay.ledger.kinds.base import DocumentKind, Stored
from pyplay.ledger.kinds.renaming import Naming, Renaming
from pyplay.ledger.model import INTENT_KIND, ChangeRecord, Document, Transaction
from pyplay.ledger.moves import move_change
lazy from pyplay.ledger.store.sql import Ledger

type Intents = list[ChangeRecord]

_PAGE_SIZE = 16
_EARLIER = "earlier"


class _IntentKind(DocumentKind[Intents]):
    @override
    def decode(self, body: Any, name: str, ledger: Ledger) -> Intents:
        newest_first: list[list[Any]] = [body or [], *_earlier_pages(body, ledger).values()]
        return [ledger.codec.read_change(intent) for page in reversed(newest_first) for intent in page]

    @override
    def encode(self, value: Intents, ledger: Ledger) -> object:
        return [ledger.codec.change(intent) for intent in value] or None

    @override
    def renamed(self, stored: Stored[Intents], renaming: Renaming) -> Document:
        return stored.changed_to([move_change(intent, renaming.moves) for intent in stored.value])

    @override
    def merged(self, older: Stored[Intents], newer: Stored[Intents]) -> Document:
        return newer.changed_to(older.value + newer.value)


INTENT = _IntentKind(INTENT_KIND, Naming.HOST)


def all_intents(ledger: Ledger) -> Iterator[ChangeRecord]:
    """Yield the intents of all scopes."""
    for stored in INTENT.all_stored(ledger):
        yield from stored.value


def page_digests(ledger: Ledger, stored: Stored[Intents]) -> list[str]:
    """Return the digests of the blobs that hold the earlier intents of `stored`."""
    return [*_earlier_pages(stored.document.body, ledger)]


def _earlier_pages(page: Any, ledger: Ledger) -> dict[str, list[Any]]:
    """Return the pages before `page`, newest first, by the digest of their blobs."""
    pages: dict[str, list[Any]] = {}
    while page and (digest := page[0].get(_EARLIER)):
        page = pages[digest] = json.loads(ledger.content(digest) or "[]")
    return pages


def replace_intents(ledger: Ledger, stored: Stored[Intents], intents: Intents, transaction: Transaction) -> None:
    """Add the writes to `transaction` that replace all intents of `stored`, and delete its pages."""
    transaction.removed_blobs += page_digests(ledger, stored)
    if intents:
        transaction.put.append(stored.with_value(intents))
    elif stored.exists:
        transaction.remove.append(stored.document)


def append_intents(ledger: Ledger, scope: str, intents: Intents, transaction: Transaction) -> None:
    """Add the writes to `transaction` that append `intents` to those of `scope`, which are not decoded for that."""
    document = INTENT.stored(ledger, scope).document
    page: Any = document.body or []
    new = [ledger.codec.change(intent) for intent in intents]
    if len(page) >= _PAGE_SIZE:
        digest, blob = ledger.codec.content(dumps(page).encode())
        transaction.blobs[digest] = blob
        new[0][_EARLIER] = digest
        page = []
    transaction.put.append(replace(document, body=[*page, *new]))
