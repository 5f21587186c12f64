"""How the values of a playbook that JSON lacks are taken apart for storing, and put together again.

A value's class says whether it may be rendered as a template, is secret, or is still encrypted. If the class were lost,
a secret could be printed, or a host's text be rendered. So a stored value is a tag for its class, and a list of
*parts*: `date(2030, 1, 2)` has the parts `["2030-01-02"]`.

Plans (`state.plan.model.codec`) and checkpoints (`resume.codec`) share this table. Each format has its own tags. The
parts are stored data in both, so they must not change.
"""

from __future__ import annotations

import binascii
import datetime as dt
from collections.abc import Callable, Iterable, Mapping
from functools import partial
from types import NoneType
from typing import Any

from pyplay.base.dataclass import dataclass
from pyplay.base.diagnostics.model import Origin
from pyplay.base.source.text import Computed, SourceList, SourceMap, TemplateKey, Trusted, Verbatim
from pyplay.base.source.vault import Secret, SecretDate, SecretDateTime, SecretFloat, SecretInt, VaultSecrets, VaultText
from pyplay.language.templating.secrecy.short import SecretPair
from pyplay.language.templating.secrets import DerivedWord, SecretWord
from pyplay.language.templating.vault_values import DecryptedText

JSON_SCALARS = frozenset({str, int, float, bool, NoneType})


@dataclass(frozen=True, slots=True)
class ValueType:
    """How to store one class: `make(*parts(value))` equals `value`."""

    parts: Callable[[Any], list[Any]]
    make: Callable[..., Any]


def text_parts(value: str) -> list[str]:
    """Return the parts of a string that has nothing but its class and its text."""
    return [str.__str__(value)]


def member_parts(value: Iterable[Any]) -> list[Any]:
    """Return the parts of a collection."""
    return [list(value)]


def _with_origin(value: Trusted | VaultText) -> list[Any]:
    return [str.__str__(value), value.origin]


def _iso(value: dt.date | dt.time) -> list[str]:
    return [value.isoformat()]


def _pairs(mapping: Mapping[Any, Any]) -> list[Any]:
    return [list(pair) for pair in mapping.items()]


def _secret(text: str, origin: Origin | None, is_literal: object) -> Secret:
    return Secret(text, origin, literal=bool(is_literal))


VALUE_TYPES: Mapping[type, ValueType] = {
    Trusted: ValueType(_with_origin, Trusted),
    TemplateKey: ValueType(_with_origin, TemplateKey),
    Computed: ValueType(_with_origin, Computed),
    Secret: ValueType(lambda value: [*_with_origin(value), value.literal], _secret),
    VaultText: ValueType(_with_origin, VaultText),  # without its passwords; see `makers_by_tag`
    DecryptedText: ValueType(lambda value: [str.__str__(value), value.ciphertext], DecryptedText),
    Verbatim: ValueType(text_parts, Verbatim),
    SecretWord: ValueType(text_parts, SecretWord),
    DerivedWord: ValueType(text_parts, DerivedWord),
    SecretPair: ValueType(text_parts, SecretPair),
    SecretInt: ValueType(lambda value: [int(value)], SecretInt),
    SecretFloat: ValueType(lambda value: [float(value)], SecretFloat),
    SecretDate: ValueType(_iso, SecretDate.fromisoformat),
    SecretDateTime: ValueType(_iso, SecretDateTime.fromisoformat),
    dt.date: ValueType(_iso, dt.date.fromisoformat),
    dt.datetime: ValueType(_iso, dt.datetime.fromisoformat),
    dt.time: ValueType(_iso, dt.time.fromisoformat),
    bytes: ValueType(lambda value: [binascii.b2a_base64(value, newline=False).decode()], binascii.a2b_base64),
    set: ValueType(member_parts, set),
    frozenset: ValueType(member_parts, frozenset),
    dict: ValueType(lambda value: [_pairs(value)], dict),  # for keys that JSON cannot have
    SourceList: ValueType(lambda value: [list(value), value.origin], SourceList),
    SourceMap: ValueType(lambda value: [_pairs(value), value.origin, value.key_origins], SourceMap),
}


def tagged(tags: Mapping[type, str]) -> dict[type, tuple[str, ValueType]]:
    """Return a format's table: `VALUE_TYPES`, each with its tag. A class that has no tag raises KeyError."""
    return {kind: (tags[kind], value_type) for kind, value_type in VALUE_TYPES.items()}


def makers_by_tag(
    table: Mapping[type, tuple[str, ValueType]], vault: VaultSecrets | None
) -> dict[str, Callable[..., Any]]:
    """Return the functions that rebuild the values of a format's `table`. Vault values get the passwords `vault`."""
    makers = {tag: value_type.make for tag, value_type in table.values()}
    vault_tag, _ = table[VaultText]
    return makers | {vault_tag: partial(VaultText, secrets=vault)}
