"""Results and checkpoints as JSON, with the types that say whether a text is trusted, secret or still encrypted.

What JSON has stays as it is, so a plain string is data and is never rendered. Any other value is a mapping whose key
`!` has its tag. A record has its fields by name, and leaves out those that have their default.

Tags and field names are stored data. A class may move or be renamed, and a record may gain a field with a default.
"""

from __future__ import annotations

import binascii
import datetime as dt
import json
from dataclasses import MISSING, fields
from functools import cache, partial
from pathlib import PosixPath
from types import NoneType
from typing import TYPE_CHECKING, Any

from pyplay.contract.loop_progress import LoopProgress
from pyplay.contract.messages import IncludeCall, ItemResult, TaskResult
from pyplay.diagnostics.errors import PlaybookError
from pyplay.diagnostics.model import Origin
from pyplay.inventory.patterns import HostNames
from pyplay.resume.configuration import Configuration
from pyplay.resume.model import Checkpoint, Step, Stop
from pyplay.source.text import Computed, SourceList, SourceMap, TemplateKey, Trusted, VaultPath
from pyplay.source.vault import Secret, SecretDate, SecretDateTime, SecretFloat, SecretInt, VaultSecrets, VaultText
from pyplay.templating.omit import OMIT
from pyplay.templating.secrecy.short import SecretPair
from pyplay.templating.secrets import Derived, DerivedWord, SecretWord
from pyplay.templating.vault_values import DecryptedText, Undecryptable

if TYPE_CHECKING:
    from collections.abc import Callable, Iterable

_TAG, _PARTS = "!", "parts"
_SCALARS = frozenset({str, int, float, bool, NoneType})
_RECORDS: dict[type, str] = {
    Checkpoint: "checkpoint",
    Stop: "stop",
    Step: "step",
    Configuration: "configuration",
    TaskResult: "result",
    ItemResult: "item",
    IncludeCall: "include",
    LoopProgress: "loop",
}
_text = str.__str__


def _only_text(value: str) -> list[str]:
    return [_text(value)]


def _with_origin(value: Trusted | VaultText) -> list[Any]:
    return [_text(value), value.origin]


def _members(value: Iterable[Any]) -> list[Any]:
    return [[*value]]


def _iso(value: dt.date | dt.time) -> list[str]:
    return [value.isoformat()]


def _secret(text: str, origin: Origin | None, is_literal: object) -> Secret:
    return Secret(text, origin, literal=bool(is_literal))


def _undecryptable(text: VaultText, code: str, message: str) -> Undecryptable:
    return Undecryptable(text, PlaybookError.of(code, message, text.origin))


_TYPES: dict[type, tuple[str, Callable[[Any], list[Any]], Callable[..., Any]]] = {
    # by class: its tag, the parts of a value, and what makes the value from those
    str: ("text", _only_text, str),
    Trusted: ("trusted", _with_origin, Trusted),
    TemplateKey: ("template key", _with_origin, TemplateKey),
    Computed: ("computed", _with_origin, Computed),
    Secret: ("secret", lambda value: [*_with_origin(value), value.literal], _secret),
    VaultText: ("vault", _with_origin, VaultText),
    DecryptedText: ("decrypted", lambda value: [_text(value), value.ciphertext], DecryptedText),
    Undecryptable: (
        "undecryptable",
        lambda value: [value.text, value.error.diagnostics[0].code, str(value.error)],
        _undecryptable,
    ),
    VaultPath: ("vault path", _only_text, VaultPath),
    HostNames: ("host names", _only_text, HostNames),
    SecretWord: ("secret word", _only_text, SecretWord),
    SecretPair: ("secret pair", _only_text, SecretPair),
    Derived: ("derived", _only_text, Derived),
    DerivedWord: ("derived word", _only_text, DerivedWord),
    int: ("int", lambda value: [int(value)], int),
    SecretInt: ("secret int", lambda value: [int(value)], SecretInt),
    float: ("float", lambda value: [float(value)], float),
    SecretFloat: ("secret float", lambda value: [float(value)], SecretFloat),
    complex: ("complex", lambda value: [value.real, value.imag], complex),
    dt.date: ("date", _iso, dt.date.fromisoformat),
    SecretDate: ("secret date", _iso, SecretDate.fromisoformat),
    dt.datetime: ("datetime", _iso, dt.datetime.fromisoformat),
    SecretDateTime: ("secret datetime", _iso, SecretDateTime.fromisoformat),
    dt.time: ("time", _iso, dt.time.fromisoformat),
    dt.timedelta: ("timedelta", lambda value: [value.days, value.seconds, value.microseconds], dt.timedelta),
    bytes: ("bytes", lambda value: [binascii.b2a_base64(value).decode()], binascii.a2b_base64),
    PosixPath: ("path", lambda value: [str(value)], PosixPath),
    range: ("range", lambda value: [value.start, value.stop, value.step], range),
    list: ("list", _members, list),
    tuple: ("tuple", _members, tuple),
    set: ("set", _members, set),
    frozenset: ("frozenset", _members, frozenset),
    dict: ("pairs", lambda value: [[[*pair] for pair in value.items()]], dict),
    SourceList: ("source list", lambda value: [[*value], value.origin], SourceList),
    SourceMap: ("source map", lambda value: [dict(value), value.origin, value.key_origins], SourceMap),
    Origin: ("origin", list, Origin),
    type(OMIT): ("omit", lambda _: [], lambda: OMIT),
}


def dumps(value: Any) -> bytes:
    """Return `value` as JSON. Raises TypeError for an unknown type, and RecursionError for a value within itself."""
    return json.dumps(_Encoder().encode(value), separators=(",", ":"), check_circular=False).encode()


class _Encoder:
    def __init__(self) -> None:
        self._fingerprints: dict[int, int] = {}  # their numbers, by id

    def encode(self, value: Any) -> Any:
        kind, encode = value.__class__, self.encode
        if kind in _SCALARS:
            return value
        if kind is list:
            return [member if member.__class__ in _SCALARS else encode(member) for member in value]
        if kind is dict and _TAG not in value and {str}.issuperset(map(type, value)):
            return {key: member if member.__class__ in _SCALARS else encode(member) for key, member in value.items()}
        if kind in _RECORDS:
            return self._record(value)
        for base in kind.__mro__:  # an unknown subclass is stored as its nearest known base
            if base in _TYPES:
                tag, parts_of, _ = _TYPES[base]
                return {_TAG: tag, _PARTS: encode(parts_of(value))}
        raise TypeError(f"a value of the type {kind.__name__} cannot be stored")

    def _record(self, record: Any) -> dict[str, Any]:
        stored: dict[str, Any] = {_TAG: _RECORDS[record.__class__]}
        for name, default in _defaults(record.__class__):
            member = getattr(record, name)
            if member.__class__ is not default.__class__ or member != default:
                stored[name] = self._fingerprint(member) if name == "fingerprint" else self.encode(member)
        return stored

    def _fingerprint(self, fingerprint: object) -> object:
        """Return a step's fingerprint, or from the second time on its number. All hosts may share a long one."""
        if id(fingerprint) in self._fingerprints:
            return self._fingerprints[id(fingerprint)]
        self._fingerprints[id(fingerprint)] = len(self._fingerprints)
        return fingerprint


@cache
def _defaults(record: Any) -> list[tuple[str, Any]]:
    return [
        (each.name, each.default if each.default_factory is MISSING else each.default_factory())
        for each in fields(record)
    ]


def loads(data: bytes, vault: VaultSecrets) -> Any:
    """Return what `dumps` was given. `vault` will decrypt its vault values. Raises ValueError, TypeError, KeyError."""
    makers = {tag: make for tag, _, make in _TYPES.values()} | {"vault": partial(VaultText, secrets=vault)}
    records = {tag: record for record, tag in _RECORDS.items()}
    fingerprints: list[object] = []

    def decode(stored: dict[str, Any]) -> Any:
        if (tag := stored.pop(_TAG, None)) is None:
            return stored
        if tag == "step" and isinstance(stored["fingerprint"], int):
            stored["fingerprint"] = fingerprints[stored["fingerprint"]]
        elif tag == "step":
            fingerprints.append(stored["fingerprint"])
        return records[tag](**stored) if tag in records else makers[tag](*stored[_PARTS])

    return json.loads(data, object_hook=decode)
