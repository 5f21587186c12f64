"""Convert entries, module arguments and undo data to and from the JSON that the database stores.

Secret values are encrypted and authenticated with the user's key. A value that was encrypted with a different
key is read as `Unreadable`, and is written back unchanged.

A row keeps its JSON in the column `body`. Arguments and undo data are stored apart, as blobs under their digests.
"""

import base64
import hashlib
import json
import sys
import zlib
from collections.abc import Collection, Mapping
from functools import cached_property
from typing import Any

from pyplay.ledger.model import (
    AS_RECORDED,
    IDENTITY,
    LAYOUT,
    ON_DESTROY,
    WATCHES,
    ChangeRecord,
    Claim,
    Key,
    LedgerEntry,
    Observation,
    Ownership,
    Unreadable,
)
from pyplay.ledger.resources.model import Change, ResourceId
lazy from pyplay.base.source.shapes import JsonObject, ModuleOptions
lazy from pyplay.ledger.key import LedgerKey

dumps = json.JSONEncoder(separators=(",", ":"), sort_keys=True).encode
"""Return the canonical JSON text of a value."""

_ALWAYS_STORED = ("stack", "host", "address", "present")  # the other fields of a claim are stored only if they are set
_CLAIM_FIELDS = tuple(name for name in Claim.__annotations__ if name not in (*_ALWAYS_STORED, "secret", "unreadable"))
_OWNERSHIPS = {item.value: item for item in Ownership}
_IN_CLEAR = b"in clear: "
_SENSITIVE_FIELDS = ("address", "item", "name", "title", "route", "lifecycle", "along")  # these may hold a secret
_ENTRY_FIELDS = ("kept", "tainted", "pending", "accepted", "override", "memberships", "secret", "run")


def portable_arguments(args: ModuleOptions) -> dict[str, Any]:
    """Return `args` without the ones that differ between checkouts of a project, such as local paths."""
    dropped = {"_diff_limit"}
    if "_source" in args:
        dropped |= {"_source", "src"}
    return {name: value for name, value in args.items() if name not in dropped}


def is_arguments(blob: bytes) -> bool:
    """Whether `blob` is the plain JSON of `RowCodec.arguments`."""
    return blob.startswith(b"[{") and blob.isascii()


def split_content(blob: bytes) -> tuple[bytes, bytes]:
    """Return the unencrypted start of a blob from `RowCodec.content`, which may be empty, and the encrypted rest."""
    length = blob.find(b"\n") + 1 if blob.startswith(_IN_CLEAR) else 0
    return blob[:length], blob[length:]


class RowCodec:
    """Encodes and decodes rows. `key` is not used until a secret value or a keyed digest is needed."""

    def __init__(self, key: LedgerKey) -> None:
        self.key = key

    def digest(self, value: Any, *, secret: bool) -> str:
        """Return the digest of a JSON value. If `secret` is true, it is an HMAC, so that guesses cannot be tested."""
        data = dumps(value).encode()
        if secret:
            return self.key.digest(data)[:32]
        return hashlib.sha256(data).hexdigest()[:32]

    def item_digest(self, key: str) -> str:
        """Return the keyed digest that hides the `key` of a loop item in addresses."""
        return self.digest(["loop item", key], secret=True)

    def short_digest(self, data: bytes) -> str:
        """Return a keyed digest that is cheap enough to compute for every position in a text."""
        hasher = self._short_hasher.copy()
        hasher.update(data)
        return hasher.hexdigest()

    @cached_property
    def _short_hasher(self) -> hashlib.blake2b:
        return hashlib.blake2b(digest_size=10, key=bytes.fromhex(self.key.digest(b"short digests")))

    def __reduce__(self) -> tuple[Any, ...]:
        return type(self), (self.key,)  # a hasher cannot be pickled

    def arguments(self, arguments: ModuleOptions, secret: Collection[str]) -> tuple[str, bytes]:
        """Return the digest and the blob for a call's arguments. The arguments named in `secret` are encrypted."""
        blob = dumps([self._encrypt_values(arguments, secret), sorted(secret)]).encode()
        return self.arguments_digest(arguments, secret), blob

    def arguments_digest(self, arguments: ModuleOptions, secret: Collection[str]) -> str:
        """Return the same digest as the method `arguments`, without building the blob."""
        return self.digest([arguments, sorted(secret)], secret=bool(secret))

    def read_arguments(self, blob: bytes) -> tuple[dict[str, Any], list[str]]:
        """Return the arguments of a blob, and the names of the secret ones."""
        stored, secret = json.loads(blob)
        return self._decrypt_values(stored, secret), secret

    def usable_arguments(self, blob: bytes) -> dict[str, Any] | None:
        """Return the arguments of a blob, or None if one of them cannot be decrypted."""
        arguments, _ = self.read_arguments(blob)
        return None if any(isinstance(value, Unreadable) for value in arguments.values()) else arguments

    def content(self, data: bytes, in_clear: bytes = b"") -> tuple[str, bytes]:
        """Encrypt the undo data `data`, and return its digest and blob.

        `in_clear` is a single line that is stored unencrypted, as a fallback in case the key is lost.
        """
        head = b""
        if in_clear:
            head = _IN_CLEAR + in_clear + b"\n"
        return self.content_digest(head + data), head + self.key.encrypt(zlib.compress(data))

    def content_digest(self, data: bytes) -> str:
        """Return the same digest as the method `content`, without building the blob."""
        return self.key.digest(b"content\0" + data)[:32]

    def read_content(self, blob: bytes) -> bytes | None:
        """Return a blob's content.

        If the blob was encrypted with another key, return its unencrypted line instead, or None if it has no such line.
        """
        head, encrypted = split_content(blob)
        packed = self.key.decrypt(encrypted)
        if packed is None:
            return head.removeprefix(_IN_CLEAR).removesuffix(b"\n") or None
        return zlib.decompress(packed)

    def can_decrypt(self, blob: bytes) -> bool:
        """Whether a blob from `content` was encrypted with this key."""
        return self.key.decrypt(split_content(blob)[1]) is not None

    def entry(self, entry: LedgerEntry) -> tuple[str, dict[str, Any]]:
        """Return the name under which `entry` is stored within its scope and kind, and its body.

        If the resource's identity is secret, the name is a placeholder, and the real identity is encrypted in the body.
        """
        body = _fields_that_are_set(entry, _ENTRY_FIELDS)
        if layout := entry.layout:  # its digest would let someone check guesses
            body["secret"] = [name for name in entry.secret if not name.startswith(LAYOUT)]
            body["layout"] = self.encrypt(layout)
        if entry.reading:  # a task such as `shell` may have put a secret into any attribute
            body["reading"] = entry.reading if entry.reading == AS_RECORDED else self.encrypt(entry.reading)
        body["ownership"] = entry.ownership
        body["attributes"] = self._encrypt_values(entry.attributes, entry.secret)
        body["original"] = self._encrypt_values(entry.original, entry.secret)
        body["claims"] = [self._write_claim(claim) for claim in entry.claims]
        if entry.ended:
            body["ended"] = [self._write_claim(claim) for claim in entry.ended]
        identity = entry.key.identity
        if not entry.is_hidden:
            return identity, {**body, "needs": entry.needs}
        if not entry.is_named:  # `read_entry` could not decrypt the identity, so it is written back as it was
            return entry.alias, {**body, "identity": identity.removeprefix(entry.alias)}
        public_start = ""
        if IDENTITY not in entry.secret:  # only what follows the path of the file is secret
            public_start = identity.partition("#")[0] + "#"
        alias = f"{public_start}(secret-{self.digest(identity, secret=True)[:16]})"
        return alias, {**body, "identity": self.encrypt([identity, entry.needs])}

    def _write_claim(self, claim: Claim) -> dict[str, Any]:
        body = _fields_that_are_set(claim, _CLAIM_FIELDS)
        body |= {name: getattr(claim, name) for name in _ALWAYS_STORED}
        if ON_DESTROY in claim.lifecycle:
            body["lifecycle"] = self._encrypt_values(claim.lifecycle, (ON_DESTROY,))
        if claim.secret:
            sensitive = {name: body.pop(name) for name in _SENSITIVE_FIELDS if name in body}
            body["secret"] = claim.unreadable or self.encrypt(sensitive)
            if WATCHES in claim.lifecycle:
                body["lifecycle"] = {WATCHES: []}  # so that `Ledger.entries_with_triggers` finds the entry
        return body

    def _read_claim(self, body: dict[str, Any]) -> Claim:
        # Interned keyword names are matched by identity, which is faster than comparing text.
        fields: dict[str, Any] = dict(zip(map(sys.intern, body), body.values(), strict=True))
        fields["watched"] = tuple(body.get("watched", ()))
        fields["notify"] = tuple(body.get("notify", ()))
        if "secret" in body:
            decrypted = self.decrypt(body["secret"])
            if isinstance(decrypted, Unreadable):
                fields |= {"address": "(secret)", "unreadable": body["secret"]}
            else:
                fields |= decrypted
            fields["secret"] = True
        if "lifecycle" in fields:
            fields["lifecycle"] = self._decrypt_values(fields["lifecycle"], (ON_DESTROY,))
        if "along" in fields:
            fields["along"] = tuple(ResourceId(*item) for item in fields["along"])
        return Claim(**fields)

    def read_entry(self, key: Key, body: JsonObject, version: int = 0) -> LedgerEntry:
        """Return the entry that is stored under `key`."""
        secret = tuple(body.get("secret", ()))
        needs = body.get("needs", ())
        alias = ""
        if "layout" in body:
            layout = self.decrypt(body["layout"])
            if isinstance(layout, str):
                secret = tuple(sorted((*secret, LAYOUT + layout)))
        if "identity" in body:
            alias = key.identity
            decrypted = self.decrypt(body["identity"])
            if isinstance(decrypted, Unreadable):
                identity = alias + decrypted.sealed  # the encrypted text is kept here, for `entry` to write back
                needs = ()
            else:
                identity, needs = decrypted
            key = key._replace(identity=identity)
        reading = body.get("reading", "")
        if reading not in ("", AS_RECORDED):
            reading = self.decrypt(reading)
        return LedgerEntry(
            key=key,
            ownership=_OWNERSHIPS[body["ownership"]],
            attributes=self._decrypt_values(body["attributes"], secret),
            original=self._decrypt_values(body["original"], secret),
            kept=body.get("kept", ""),
            needs=tuple(map(ResourceId._make, needs)),
            claims=tuple(map(self._read_claim, body["claims"])),
            ended=tuple(map(self._read_claim, body["ended"])) if "ended" in body else (),
            tainted=body.get("tainted", False),
            pending=body.get("pending", False),
            accepted=body.get("accepted", False),
            override=body.get("override", ""),
            memberships=tuple(body.get("memberships", ())),
            secret=secret,
            run=body.get("run", ""),
            version=version,
            alias=alias,
            reading="" if isinstance(reading, Unreadable) else reading,
        )

    def change(self, record: ChangeRecord) -> dict[str, Any]:
        """Return the body in which a change record is stored."""
        name, entry = self.entry(record.entry)
        return {
            "key": record.entry.key._replace(identity=name),
            "change": record.change,
            "entry": entry,
            "previous": record.previous and self.entry(record.previous)[1],
            "before": self._encrypt_values(record.before, record.entry.secret),
            "kept": record.kept,
            **({"removal": True} if record.is_removal else {}),
            **({"observation": record.observation} if record.observation else {}),
        }

    def read_change(self, body: JsonObject) -> ChangeRecord:
        """Return the change record that `body` encodes."""
        key = Key(*body["key"])
        entry = self.read_entry(key, body["entry"])
        return ChangeRecord(
            change=Change(body["change"]),
            entry=entry,
            previous=body["previous"] and self.read_entry(key, body["previous"]),
            before=self._decrypt_values(body["before"], entry.secret),
            kept=body["kept"],
            is_removal="removal" in body,
            observation=Observation(body["observation"]) if "observation" in body else None,
        )

    def _encrypt_values(self, values: Mapping[str, Any] | None, secret: Collection[str]) -> Any:
        if values is None or not secret:
            return values
        return {name: self.encrypt(value) if name in secret else value for name, value in values.items()}

    def _decrypt_values(self, values: Mapping[str, Any] | None, secret: Collection[str]) -> Any:
        if values is None or not secret:
            return values
        return {name: self.decrypt(value) if name in secret else value for name, value in values.items()}

    def encrypt(self, value: Any) -> str:
        """Return the JSON value `value` as encrypted text."""
        if isinstance(value, Unreadable):
            return value.sealed
        return base64.b64encode(self.key.encrypt(dumps(value).encode())).decode()

    def decrypt(self, encrypted: str) -> Any:
        """Return one encrypted value of a body, or `Unreadable`."""
        data = self.key.decrypt(base64.b64decode(encrypted))
        return Unreadable(encrypted) if data is None else json.loads(data)


def _fields_that_are_set(record: LedgerEntry | Claim, names: Collection[str]) -> dict[str, Any]:
    fields: dict[str, Any] = {}
    for name in names:
        if value := getattr(record, name):
            fields[name] = value
    return fields
