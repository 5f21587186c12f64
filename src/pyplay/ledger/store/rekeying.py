"""Encrypt a whole workspace with another key, in one transaction.

Every row and blob is searched for what the old key decrypts. The decrypted data is not searched again: it is the
user's, and may be a backup of this very ledger. The only exception is a page of intents, which holds encoded rows.
"""

# ruff: noqa: S608  # only constants are formatted into statements

import zlib

from pyplay.base.reencryption import Reencryption
from pyplay.base.user import who_am_i
from pyplay.ledger.codec import RowCodec, is_arguments, split_content
from pyplay.ledger.key import LedgerKey
from pyplay.ledger.kinds.intent import INTENT, page_digests
from pyplay.ledger.kinds.rekeyed import REKEYED
from pyplay.ledger.kinds.secrets import SECRETS, SECRETS_NAME
from pyplay.ledger.locks import now
from pyplay.ledger.model import Transaction
from pyplay.ledger.store.database import Row, Statement
from pyplay.ledger.store.dump import TABLES, row_batches
lazy from pyplay.ledger.store.sql import Ledger


def rekey(ledger: Ledger, new_key: LedgerKey) -> int:
    """Replace the key of `ledger`. Return the number of blobs that it cannot decrypt. Raises LedgerError."""
    with ledger.database.transaction(ledger.workspace, durable=True):
        _record_replacement(ledger, new_key)  # first, because it fails if another process has replaced the key
        conversion = _Conversion(ledger, new_key)
        for table in TABLES:
            for rows in row_batches(ledger, table):
                ledger.database.run([update for row in rows if (update := conversion.update_of(table, row))])
    return conversion.unreadable


def _record_replacement(ledger: Ledger, new_key: LedgerKey) -> None:
    old_key = ledger.codec.key
    transaction = Transaction()
    REKEYED.stored(ledger, old_key.cipher_key.fingerprint).write({"replaced": now(), "who": who_am_i()}, transaction)
    REKEYED.stored(ledger, new_key.cipher_key.fingerprint).write(old_key.record_for(new_key), transaction)
    secrets = SECRETS.stored(ledger, SECRETS_NAME)
    if secrets.value:
        transaction.store(secrets.document, ledger.codec.encrypt(secrets.value))
    ledger.write_within(transaction)


class _Conversion:
    """Converts the rows of `ledger`, and counts the blobs that are `unreadable`."""

    def __init__(self, ledger: Ledger, new_key: LedgerKey) -> None:
        self._workspace = ledger.workspace
        self._new_codec = RowCodec(new_key)
        self._reencryption = Reencryption(ledger.codec.key.cipher_key, new_key.cipher_key)
        self._old_codec = ledger.codec
        self._pages = {name for stored in INTENT.all_stored(ledger) for name in page_digests(ledger, stored)}
        self.unreadable = 0

    def update_of(self, table: str, row: Row) -> Statement | None:
        """Return the statement that converts `row`, or None if it has nothing to convert."""
        *identity, value = row
        *identifying, column = TABLES[table]
        if column == "data":
            converted = self._of_blob(identity[0], value)
        elif column == "body":
            converted = self._reencryption.of_text(value)
        else:
            return None
        if converted == value:
            return None
        condition = " AND ".join(f"{name} = ?" for name in ("workspace", *identifying))
        statement = f"UPDATE pyplay_{table} SET {column} = ? WHERE {condition}"
        return Statement(statement, (converted, self._workspace, *identity), row_count=1)

    def _of_blob(self, name: str, blob: bytes) -> bytes:
        if is_arguments(blob):
            converted = self._reencryption.of_text(blob.decode()).encode()
            self.unreadable += self._new_codec.usable_arguments(converted) is None
            return converted
        if name in self._pages and (page := self._old_codec.read_content(blob)):
            return self._new_codec.key.encrypt(zlib.compress(self._reencryption.of_text(page.decode()).encode()))
        head, encrypted = split_content(blob)
        converted = self._reencryption.of_bytes(encrypted)
        self.unreadable += converted == encrypted and not self._new_codec.can_decrypt(blob)
        return head + converted
