"""Keep all who write to one workspace on the same key. What one key has encrypted, another cannot revert."""

from __future__ import annotations

from itertools import islice
from typing import TYPE_CHECKING

from pyplay.diagnostics.model import Diagnostic
from pyplay.ledger.documents import KEY, update
from pyplay.ledger.errors import LedgerError
from pyplay.ledger.model import Transaction
from pyplay.ledger.store.sql import Ledger
from pyplay.source.user_key import KEY_FILE_VARIABLE, KEY_VARIABLE
from pyplay.startup.dataclass import replace

if TYPE_CHECKING:
    from pyplay.ledger.store.sql import Ledger

_SAMPLE = 50  # entries


def check_key(ledger: Ledger) -> None:
    """Raise LedgerError if there is a `key_problem`."""
    if problem := key_problem(ledger):
        raise LedgerError([problem])


def key_problem(ledger: Ledger) -> Diagnostic | None:
    """Return an error if the workspace has entries, and its key is not the one that `ledger` was opened with."""
    if not (scopes := ledger.scopes()):
        return None
    if (recorded := ledger.document(KEY, "").body) is not None:
        is_same = recorded == _key_digest(ledger)
    else:  # before schema 3, the key was not recorded; one that decrypts anything has been in use
        digests = (entry.kept for scope in scopes for entry in ledger.entries(scope).values() if entry.kept)
        blobs = [blob for digest in islice(digests, _SAMPLE) if (blob := ledger.blob(digest))]
        is_same = not blobs or any(map(ledger.codec.can_decrypt, blobs))
    message = f"the ledger's workspace {ledger.workspace} was written with another key"
    hint = (
        f"provide that key in {KEY_VARIABLE} or {KEY_FILE_VARIABLE}; "
        "if it is lost, run `pyplay ledger adopt-key`, which gives up the saved previous contents"
    )
    return None if is_same else Diagnostic("ledger-key", message, help=hint)


def record_key(ledger: Ledger) -> None:
    """Make the key that `ledger` was opened with the key of its workspace. Raises LedgerError."""

    def transaction() -> Transaction:
        document, digest = ledger.document(KEY, ""), _key_digest(ledger)
        return Transaction(put=[] if document.body == digest else [replace(document, body=digest)])

    update(ledger, transaction)


def _key_digest(ledger: Ledger) -> str:
    return ledger.codec.digest("the ledger's key", secret=True)
