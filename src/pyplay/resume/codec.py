"""Results and checkpoints as JSON, with the types that say whether a text is trusted, secret or still encrypted.

What JSON has stays as it is, so a plain string is data and is never rendered. Any other value is a mapping whose key
`!` has its tag. A record has its fields by name, and leaves out those that have their default.

Tags and field names are stored data. A class may move or be renamed, and a record may gain a field with a default.
"""

import binascii
import datetime as dt
import json
from dataclasses import MISSING, fields
from functools import cache
from pathlib import PosixPath
from typing import Any

from pyplay.base.diagnostics.errors import PlaybookError
from pyplay.base.diagnostics.model import Origin
from pyplay.base.source.text import Computed, SourceList, SourceMap, TemplateKey, Trusted, VaultPath, Verbatim
from pyplay.base.source.vault import Secret, SecretDate, SecretDateTime, SecretFloat, SecretInt, VaultSecrets, VaultText
from pyplay.language.inventory.patterns import HostNames
from pyplay.language.templating.omit import OMIT
from pyplay.language.templating.secrecy.short import SecretPair
from pyplay.language.templating.secrets import Derived, DerivedWord, Hidden, SecretWord
from pyplay.language.templating.vault_values import DecryptedText, Undecryptable
from pyplay.resume.configuration import Configuration
from pyplay.resume.model import Checkpoint, Step, Stop
from pyplay.tasks.contract.loop_progress import LoopProgress
from pyplay.tasks.contract.messages import IncludeCall, ItemResult, TaskResult
from pyplay.tasks.contract.value_types import JSON_SCALARS, ValueType, makers_by_tag, member_parts, tagged, text_parts

_TAG, _PARTS = "!", "parts"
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
_TAGS: dict[type, str] = {
    Trusted: "trusted", TemplateKey: "template key", Computed: "computed", Secret: "secret", VaultText: "vault",
    DecryptedText: "decrypted", SecretWord: "secret word", DerivedWord: "derived word", SecretPair: "secret pair",
    SecretInt: "secret int", SecretFloat: "secret float", SecretDate: "secret date", SecretDateTime: "secret datetime",
    dt.date: "date", dt.datetime: "datetime", dt.time: "time", bytes: "bytes", set: "set", frozenset: "frozenset",
    dict: "pairs", SourceList: "source list", SourceMap: "source map", Verbatim: "verbatim",
}  # fmt: skip


def _undecryptable_parts(value: Any) -> list[Any]:
    return [value.text, value.error.diagnostics[0].code, str(value.error)]


def _undecryptable(text: VaultText, code: str, message: str) -> Undecryptable:
    return Undecryptable(text, PlaybookError.of(code, message, text.origin))


_TYPES: dict[type, tuple[str, ValueType]] = {
    **tagged(_TAGS),
    # These two have other parts than in a plan: a newline after the base64, and a mapping in place of pairs.
    bytes: ("bytes", ValueType(lambda value: [binascii.b2a_base64(value).decode()], binascii.a2b_base64)),
    SourceMap: ("source map", ValueType(lambda value: [dict(value), value.origin, value.key_origins], SourceMap)),
    # A registered result may hold whatever a template can compute.
    Undecryptable: ("undecryptable", ValueType(_undecryptable_parts, _undecryptable)),
    VaultPath: ("vault path", ValueType(text_parts, VaultPath)),
    HostNames: ("host names", ValueType(text_parts, HostNames)),
    Derived: ("derived", ValueType(text_parts, Derived)),
    Hidden: ("derived", ValueType(text_parts, Derived)),  # the format has one tag for both
    complex: ("complex", ValueType(lambda value: [value.real, value.imag], complex)),
    dt.timedelta: ("timedelta", ValueType(lambda value: [value.days, value.seconds, value.microseconds], dt.timedelta)),
    PosixPath: ("path", ValueType(lambda value: [str(value)], PosixPath)),
    range: ("range", ValueType(lambda value: [value.start, value.stop, value.step], range)),
    tuple: ("tuple", ValueType(member_parts, tuple)),
    Origin: ("origin", ValueType(list, Origin)),
    type(OMIT): ("omit", ValueType(lambda _: [], lambda: OMIT)),
    # JSON has these, but not their subclasses.
    str: ("text", ValueType(text_parts, str)),
    int: ("int", ValueType(lambda value: [int(value)], int)),
    float: ("float", ValueType(lambda value: [float(value)], float)),
    list: ("list", ValueType(member_parts, list)),
}


def dumps(value: Any) -> bytes:
    """Return `value` as JSON. Raises TypeError for an unknown type, and RecursionError for a value within itself."""
    return json.dumps(_Encoder().encode(value), separators=(",", ":"), check_circular=False).encode()


class _Encoder:
    def __init__(self) -> None:
        self._fingerprints: dict[int, int] = {}  # their numbers, by id

    def encode(self, value: Any) -> Any:
        kind, encode = value.__class__, self.encode
        if kind in JSON_SCALARS:
            return value
        if kind is list:
            return [member if member.__class__ in JSON_SCALARS else encode(member) for member in value]
        if kind is dict and _TAG not in value and {str}.issuperset(map(type, value)):
            return {
                key: member if member.__class__ in JSON_SCALARS else encode(member) for key, member in value.items()
            }
        if kind in _RECORDS:
            return self._record(value)
        for base in kind.__mro__:  # an unknown subclass is stored as its nearest known base
            if base in _TYPES:
                tag, value_type = _TYPES[base]
                return {_TAG: tag, _PARTS: encode(value_type.parts(value))}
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
    makers = makers_by_tag(_TYPES, vault)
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
