"""Serialize plans as JSON, with tags for the types that JSON lacks.

The classes in `records.py` are written field by field, so a new field needs no change here. The output has one JSON
value, called a row, per line. Equal frozen dataclasses are written only once, in a row to which later rows
refer. The last row holds the top-level value.

Decoding recreates `Trusted` strings, whose templates may be rendered. Text must therefore be decoded only after its
signature has been verified.
"""

from __future__ import annotations

import base64
import dataclasses
import datetime as dt
import json
from collections.abc import Callable, Mapping
from enum import Enum
from functools import cache
from typing import Any

from pyplay.planning.model.records import RECORDS, STORED_FIELD_NAMES, TAGS_OF_0_1, stored_name
from pyplay.planning.model.values import Pending
from pyplay.source.text import Computed, SourceList, SourceMap, TemplateKey, Trusted
from pyplay.source.vault import Secret, SecretDate, SecretDateTime, SecretFloat, SecretInt, VaultSecrets, VaultText
from pyplay.startup.dataclass import dataclass
from pyplay.templating.secrecy.short import SecretPair
from pyplay.templating.secrets import DerivedWord, SecretWord
from pyplay.templating.vault_values import DecryptedText

_TAG, _ROW, _TUPLE = _MARKS = "$", "@", "()"
_SCALARS = frozenset({str, int, float, bool, type(None)})
_dumps = json.JSONEncoder(separators=(",", ":"), check_circular=False).encode
_text = str.__str__


@dataclass(frozen=True, slots=True)
class _TypeCodec:
    """How to encode one type. `parts` splits a value into a list, and `make(*parts)` rebuilds it."""

    tag: str
    parts: Callable[[Any], list[Any]]
    make: Callable[..., Any]


def _pairs(mapping: Any) -> list[Any]:
    return [list(pair) for pair in mapping.items()]


def _secret(text: str, origin: Any, literal: Any) -> Secret:
    return Secret(text, origin, literal=literal)


_TYPE_CODECS: Mapping[type, _TypeCodec] = {
    Pending: _TypeCodec("unknown", lambda value: [value.reason, value.text], Pending),
    set: _TypeCodec("set", lambda value: [list(value)], set),
    frozenset: _TypeCodec("frozenset", lambda value: [list(value)], frozenset),
    dict: _TypeCodec("map", lambda value: [_pairs(value)], dict),
    bytes: _TypeCodec("bytes", lambda value: [base64.b64encode(value).decode()], base64.b64decode),
    dt.datetime: _TypeCodec("datetime", lambda value: [value.isoformat()], dt.datetime.fromisoformat),
    dt.date: _TypeCodec("date", lambda value: [value.isoformat()], dt.date.fromisoformat),
    dt.time: _TypeCodec("time", lambda value: [value.isoformat()], dt.time.fromisoformat),
    Trusted: _TypeCodec("trusted", lambda value: [_text(value), value.origin], Trusted),
    Computed: _TypeCodec("computed", lambda value: [_text(value), value.origin], Computed),
    TemplateKey: _TypeCodec("template-key", lambda value: [_text(value), value.origin], TemplateKey),
    SourceMap: _TypeCodec("source-map", lambda value: [_pairs(value), value.origin, value.key_origins], SourceMap),
    SourceList: _TypeCodec("source-list", lambda value: [list(value), value.origin], SourceList),
    Secret: _TypeCodec("secret", lambda value: [_text(value), value.origin, value.literal], _secret),
    SecretInt: _TypeCodec("secret-int", lambda value: [int(value)], SecretInt),
    SecretFloat: _TypeCodec("secret-float", lambda value: [float(value)], SecretFloat),
    SecretDate: _TypeCodec("secret-date", lambda value: [value.isoformat()], SecretDate.fromisoformat),
    SecretDateTime: _TypeCodec("secret-datetime", lambda value: [value.isoformat()], SecretDateTime.fromisoformat),
    DerivedWord: _TypeCodec("secret-word", lambda value: [_text(value)], SecretWord),
    SecretWord: _TypeCodec("secret-word", lambda value: [_text(value)], SecretWord),
    SecretPair: _TypeCodec("secret-pair", lambda value: [_text(value)], SecretPair),
    VaultText: _TypeCodec("vault", lambda value: [_text(value), value.origin], VaultText),  # without its passwords
    DecryptedText: _TypeCodec("opened", lambda value: [_text(value), value.ciphertext], DecryptedText),
}
_MAKERS = {codec.tag: codec.make for codec in _TYPE_CODECS.values()}
_RECORD_TAGS = {kind: tag for tag, kind in RECORDS.items()}
_RECORDS = {**RECORDS, **{old: RECORDS[tag] for old, tag in TAGS_OF_0_1.items()}}


def encode(value: object, *, share_maps: bool = False) -> str:
    """Encode `value` as text. If `share_maps` is true, equal mappings are also written only once.

    Raises TypeError for an unsupported type.
    """
    encoder = _Encoder(share_maps=share_maps)
    last = _dumps(encoder.data(value))
    return "\n".join([*encoder.rows, last])


def decode(text: str, vault: VaultSecrets | None = None) -> Any:
    """Decode the output of `encode`; `vault` decrypts its encrypted values. Raises ValueError."""
    rows: list[Any] = []

    def revive(data: dict[str, Any]) -> Any:
        if _ROW in data:
            return rows[data[_ROW]]
        if _TUPLE in data:
            return tuple(data[_TUPLE])
        tag = data.pop(_TAG, None)
        if tag is None:
            return data
        if tag == "vault":
            return VaultText(*data["v"], secrets=vault)
        if tag in _MAKERS:
            return _MAKERS[tag](*data["v"])
        if tag not in _RECORDS:
            raise ValueError(f"unknown tag {tag}")
        record = _RECORDS[tag]
        for name, stored in STORED_FIELD_NAMES.get(record, {}).items():
            data[name] = data.pop(stored)
        return record(**data)

    decoder = json.JSONDecoder(object_hook=revive)
    try:
        for line in text.split("\n"):
            rows.append(decoder.decode(line))  # noqa: PERF401  # each row may refer to those before it
    except (TypeError, LookupError) as error:
        raise ValueError(str(error)) from error
    return rows[-1]


class _Encoder:
    def __init__(self, *, share_maps: bool) -> None:
        self.rows: dict[str, dict[str, int]] = {}  # the reference to each row, by its text
        self._share_maps = share_maps
        self._shared: dict[int, tuple[dict[str, int], Any]] = {}  # by identity; holding the value keeps its id unique

    def data(self, value: Any) -> Any:
        """Return `value` as JSON data."""
        kind: Any = value.__class__
        if kind in _SCALARS:
            return value
        if kind is list:
            return [item if item.__class__ in _SCALARS else self.data(item) for item in value]
        if kind is tuple:
            return {_TUPLE: [item if item.__class__ in _SCALARS else self.data(item) for item in value]}
        if shared := self._shared.get(id(value)):
            return shared[0]
        if kind is dict and value.keys().isdisjoint(_MARKS) and {str}.issuperset(map(type, value)):
            data = {key: item if item.__class__ in _SCALARS else self.data(item) for key, item in value.items()}
            return self._share(value, data) if self._share_maps else data
        if codec := _TYPE_CODECS.get(kind):
            return {_TAG: codec.tag, "v": self.data(codec.parts(value))}
        return self._record(value, kind) if kind in _RECORD_TAGS else self.data(_as_builtin(value))

    def _record(self, value: Any, kind: Any) -> Any:
        data: dict[str, Any] = {_TAG: _RECORD_TAGS[kind]}
        for name, stored, default in _fields(kind):
            if (member := getattr(value, name)) is not default:
                data[stored] = member if member.__class__ in _SCALARS else self.data(member)
        return data if kind.__hash__ is None or isinstance(value, tuple) else self._share(value, data)

    def _share(self, value: Any, data: Any) -> dict[str, int]:
        reference = self.rows.setdefault(_dumps(data), {_ROW: len(self.rows)})
        self._shared[id(value)] = reference, value
        return reference


def _as_builtin(value: Any) -> Any:
    """Convert an instance of a subclass to its built-in base type. Raises TypeError."""
    kind: type = value.__class__
    bases: Any = ((str, _text), (Mapping, dict), (list, list), (tuple, tuple), (int, int), (float, float))
    is_untagged_record = kind.__module__.startswith("pyplay.") and (hasattr(kind, "_fields") or issubclass(kind, Enum))
    for base, convert in bases:
        if issubclass(kind, base) and not is_untagged_record:
            return convert(value)
    raise TypeError(f"a plan cannot store a {kind.__name__}")


@cache
def _fields(kind: Any) -> list[tuple[str, str, Any]]:
    """Return the name, stored name and default of each constructor argument of `kind`."""
    if dataclasses.is_dataclass(kind):
        return [
            (field.name, stored_name(kind, field.name), field.default)
            for field in dataclasses.fields(kind)
            if field.init
        ]
    return [(name, name, dataclasses.MISSING) for name in getattr(kind, "_fields", ("value",))]
