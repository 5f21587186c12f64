"""Serialize plans as JSON, with tags for the types that JSON lacks.

The classes in `records.py` are written field by field, so a new field needs no change here. The output has one JSON
value, called a row, per line. Equal frozen dataclasses are written only once, in a row to which later rows
refer. The last row holds the top-level value.

Decoding recreates `Trusted` strings, whose templates may be rendered. Text must therefore be decoded only after its
signature has been verified.
"""

import dataclasses
import datetime as dt
import json
from collections.abc import Callable, Mapping
from enum import Enum
from functools import cache
from operator import attrgetter
from typing import Any

from pyplay.base.source.text import Computed, SourceList, SourceMap, TemplateKey, Trusted, Verbatim
from pyplay.base.source.vault import Secret, SecretDate, SecretDateTime, SecretFloat, SecretInt, VaultSecrets, VaultText
from pyplay.language.templating.secrecy.short import SecretPair
from pyplay.language.templating.secrets import DerivedWord, SecretWord
from pyplay.language.templating.vault_values import DecryptedText
from pyplay.state.plan.model.packed_diffs import ChunkedText, PackedDiffs
from pyplay.state.plan.model.records import PARTS, RECORDS, STORED_FIELD_NAMES, TAGS_OF_0_1, stored_fields
from pyplay.state.plan.model.values import Pending
from pyplay.tasks.contract.value_types import JSON_SCALARS, ValueType, makers_by_tag, tagged, text_parts

_TAG = "$"  # `{"$": "step", "address": …}` is a record, and `{"$": "date", "v": […]}` a value with its arguments
_ROW = "@"  # `{"@": 3}` is the value of row 3, counted from 0
_TUPLE = "()"  # `{"()": [1, 2]}` is a tuple
_CHUNKS = "chunks"  # the tag of a `ChunkedText`, whose chunks are rows
_RESERVED_KEYS = (_TAG, _ROW, _TUPLE)
_dumps = json.JSONEncoder(separators=(",", ":"), check_circular=False).encode

_TAGS: Mapping[type, str] = {
    Trusted: "trusted", TemplateKey: "template-key", Computed: "computed", Secret: "secret", VaultText: "vault",
    DecryptedText: "opened", SecretWord: "secret-word", DerivedWord: "secret-word", SecretPair: "secret-pair",
    SecretInt: "secret-int", SecretFloat: "secret-float", SecretDate: "secret-date", SecretDateTime: "secret-datetime",
    dt.date: "date", dt.datetime: "datetime", dt.time: "time", bytes: "bytes", set: "set", frozenset: "frozenset",
    dict: "map", SourceList: "source-list", SourceMap: "source-map", Verbatim: "verbatim",
}  # fmt: skip
_TYPES: Mapping[type, tuple[str, ValueType]] = {
    **tagged(_TAGS),
    DerivedWord: ("secret-word", ValueType(text_parts, SecretWord)),  # the format has one tag for both
    ChunkedText: (_CHUNKS, ValueType(lambda value: list(value.chunks), ChunkedText)),
    PackedDiffs: ("diffs", ValueType(lambda value: list(value.stored), PackedDiffs)),
    Pending: ("unknown", ValueType(lambda value: [value.reason, value.text], Pending)),
}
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
    makers = makers_by_tag(_TYPES, vault)

    def revive(data: dict[str, Any]) -> Any:
        if _ROW in data:
            return rows[data[_ROW]]
        if _TUPLE in data:
            return tuple(data[_TUPLE])
        tag = data.pop(_TAG, None)
        if tag is None:
            return data
        if tag in makers:
            return makers[tag](*data["v"])
        if tag not in _RECORDS:
            raise ValueError(f"unknown tag {tag}")
        return _record_of(_RECORDS[tag], data)

    decoder = json.JSONDecoder(object_hook=revive)
    try:
        for line in text.split("\n"):
            rows.append(decoder.decode(line))  # noqa: PERF401  # each row may refer to those before it
    except (TypeError, LookupError) as error:
        raise ValueError(str(error)) from error
    return rows[-1]


def _record_of(record: type, data: dict[str, Any]) -> Any:
    """Return the `record` whose stored fields are in `data`. A field that has its default is not stored."""
    if record not in STORED_FIELD_NAMES and record not in PARTS:
        return record(**data)
    paths = _paths(record)
    by_part: dict[str, dict[str, Any]] = {"": {}}
    for stored, value in data.items():
        part, _, name = paths[stored].rpartition(".")
        by_part.setdefault(part, {})[name] = value
    own = by_part.pop("")
    return record(**own, **{part: PARTS[record][part](**members) for part, members in by_part.items()})


@cache
def _paths(record: type) -> dict[str, str]:
    return {stored: path for path, stored, _ in stored_fields(record)}


class _Encoder:
    """Converts values to JSON data, and collects the `rows` to which that data refers."""

    def __init__(self, *, share_maps: bool) -> None:
        self.rows: dict[str, dict[str, int]] = {}  # the reference to each row, by its text
        self._share_maps = share_maps
        self._shared: dict[int, tuple[dict[str, int], Any]] = {}  # by identity; holding the value keeps its id unique

    def data(self, value: Any) -> Any:
        """Return `value` as JSON data. Scalar items are tested inline, which saves a call for each."""
        kind: Any = value.__class__
        if kind in JSON_SCALARS:
            return value
        if kind is list:
            return [item if item.__class__ in JSON_SCALARS else self.data(item) for item in value]
        if kind is tuple:
            return {_TUPLE: [item if item.__class__ in JSON_SCALARS else self.data(item) for item in value]}
        if shared := self._shared.get(id(value)):
            reference, _value = shared
            return reference
        # A dict is written as it is if all its keys are plain strings, and none of them is reserved.
        if kind is dict and value.keys().isdisjoint(_RESERVED_KEYS) and {str}.issuperset(map(type, value)):
            data = {key: item if item.__class__ in JSON_SCALARS else self.data(item) for key, item in value.items()}
            return self._share(value, data) if self._share_maps else data
        if kind is ChunkedText:
            return {_TAG: _CHUNKS, "v": [self._share(chunk, chunk) for chunk in value.chunks]}
        if kind in _TYPES:
            tag, value_type = _TYPES[kind]
            return {_TAG: tag, "v": self.data(value_type.parts(value))}
        if kind in _RECORD_TAGS:
            return self._record(value, kind)
        return self.data(_as_builtin(value))

    def _record(self, value: Any, kind: Any) -> Any:
        """Return the data of a record, without the fields that have their default."""
        data: dict[str, Any] = {_TAG: _RECORD_TAGS[kind]}
        for read, stored, default in _fields(kind):
            item = read(value)
            if item is not default:
                data[stored] = item if item.__class__ in JSON_SCALARS else self.data(item)
        is_mutable = kind.__hash__ is None
        if is_mutable or isinstance(value, tuple):  # only frozen dataclasses and enums get a row of their own
            return data
        return self._share(value, data)

    def _share(self, value: Any, data: Any) -> dict[str, int]:
        """Return a reference to the row that holds `data`. Add that row if it is new."""
        reference = self.rows.setdefault(_dumps(data), {_ROW: len(self.rows)})
        self._shared[id(value)] = reference, value
        return reference


def _as_builtin(value: Any) -> Any:
    """Convert an instance of a subclass to its built-in base type. Raises TypeError."""
    kind: type = value.__class__
    bases: Any = ((str, str.__str__), (Mapping, dict), (list, list), (tuple, tuple), (int, int), (float, float))
    # A named tuple or enum of ours that `RECORDS` lacks is refused, since it would be decoded without its type.
    is_untagged_record = kind.__module__.startswith("pyplay.") and (hasattr(kind, "_fields") or issubclass(kind, Enum))
    for base, convert in bases:
        if issubclass(kind, base) and not is_untagged_record:
            return convert(value)
    raise TypeError(f"a plan cannot store a {kind.__name__}")


@cache
def _fields(kind: Any) -> list[tuple[Callable[[Any], Any], str, Any]]:
    """Return the getter, stored name and default of each stored field of a dataclass, a named tuple or an enum."""
    if hasattr(kind, "__dataclass_fields__"):
        return [(attrgetter(path), stored, field.default) for path, stored, field in stored_fields(kind)]
    return [(attrgetter(name), name, dataclasses.MISSING) for name in getattr(kind, "_fields", ("value",))]
