"""The key that encrypts the ledger's secrets. It is never stored in the database.

Keyed digests serve as names and addresses, and cannot be computed again. So a key that has replaced another one
inherits the key of the digests, which its `REKEYED` document holds in encrypted form.
"""

from base64 import b64decode, b64encode
from collections.abc import Callable, Mapping
from functools import cached_property
from typing import TypedDict

from pyplay.base.user_key import DecryptionError, Key
from pyplay.ledger.errors import LedgerError

KeyRecord = TypedDict("KeyRecord", {"digest key": str, "replaced": str, "who": str}, total=False)
"""The encrypted key of the digests, if a key has inherited one; or else when the key was replaced, and by whom."""

type KeyRecords = Mapping[str, KeyRecord]


class LedgerKey:
    """Encrypts and signs the ledger's data. The user's key is loaded on first use.

    `records` returns the values of the workspace's `REKEYED` documents, by name.
    """

    def __init__(self, load: Callable[[], Key], records: Callable[[], KeyRecords] = dict) -> None:
        self._load = load
        self._records = records

    def with_records(self, records: Callable[[], KeyRecords]) -> LedgerKey:
        """Return this key for the workspace that has these `records`."""
        return LedgerKey(self._load, records)

    @cached_property
    def cipher_key(self) -> Key:
        """The key that encrypts."""
        return self._load().derive("ledger")

    @property
    def is_loaded(self) -> bool:
        """Whether the key has been used."""
        return "cipher_key" in vars(self)

    def _record(self) -> KeyRecord:
        records = self._records()
        return records.get(self.cipher_key.fingerprint, {}) if records else {}

    @property
    def has_inherited(self) -> bool:
        """Whether this key has replaced another one, whose holders can still compute its digests."""
        return "digest key" in self._record()

    @property
    def replacement(self) -> str:
        """Who has replaced this key, and when. It is "" if nobody has."""
        record = self._record()
        return f"by {record.get('who')} on {record['replaced']}" if "replaced" in record else ""

    @cached_property
    def _digest_key(self) -> Key:
        wrapped = self._record().get("digest key")
        if wrapped is None:
            return self.cipher_key
        try:
            return self.cipher_key.unwrap(b64decode(wrapped))
        except (DecryptionError, ValueError) as error:
            hint = "restore a backup with `pyplay ledger push FILE`"
            raise LedgerError.of("ledger", "the ledger's record of its key is damaged", help=hint) from error

    def record_for(self, successor: LedgerKey) -> KeyRecord:
        """Return the record with which `successor` inherits the digests of this key."""
        return {"digest key": b64encode(successor.cipher_key.wrap(self._digest_key)).decode()}

    def digest(self, data: bytes) -> str:
        """Return the HMAC of `data`."""
        return self._digest_key.digest(data)

    def encrypt(self, data: bytes) -> bytes:
        """Return `data` encrypted and authenticated."""
        return self.cipher_key.encrypt(data)

    def decrypt(self, encrypted: bytes) -> bytes | None:
        """Return the decrypted data, or None if it was encrypted with another key."""
        try:
            return self.cipher_key.decrypt(encrypted)
        except DecryptionError:
            return None
