"""The helpers that plugins import to copy and serialise results: `ansible.parsing.ajson` and `ansible.vars.clean`."""

from __future__ import annotations

import json
from collections.abc import Iterator, Mapping
from datetime import date, time
from typing import Any, cast

from yaml.representer import Representer, SafeRepresenter

from pyplay.source.shapes import is_list, is_map
from pyplay.source.text import MarkedText, SourceList, SourceMap
from pyplay.source.vault import VaultText
from pyplay.templating.atoms import AtomList
from pyplay.templating.context import NameView
from pyplay.templating.guarded import GuardedDict, GuardedList
from pyplay.templating.lazy import LazyList, LazyMap
from pyplay.templating.vault_values import DecryptedText


class AnsibleJSONEncoder(json.JSONEncoder):
    """A JSON encoder that also handles dates, sets, bytes and mappings of any class.

    Inline vault values stay encrypted, unless `vault_to_text` is true.
    """

    def __init__(self, *, preprocess_unsafe: Any = None, vault_to_text: Any = None, **options: Any) -> None:
        del preprocess_unsafe
        super().__init__(**options)
        self._vault_to_text = vault_to_text

    def encode(self, o: Any) -> str:
        """Return `o` as JSON. The base class would write a string without calling `iterencode`."""
        return "".join(self.iterencode(o))

    def iterencode(self, o: Any, _one_shot: bool = False) -> Iterator[str]:  # noqa: FBT001, FBT002  # the library's signature
        """Yield `o` as JSON, piece by piece."""
        return super().iterencode(o if self._vault_to_text else _with_ciphertexts(o), _one_shot)

    def default(self, o: Any) -> Any:
        """Return a value that JSON can hold. Raises TypeError."""
        if isinstance(o, date | time):
            return o.isoformat()
        if isinstance(o, bytes):
            return o.decode("utf-8", "replace")
        if isinstance(o, Mapping):
            return dict(cast("Mapping[Any, Any]", o))
        return list(cast("set[Any]", o)) if isinstance(o, set | frozenset) else super().default(o)


def _with_ciphertexts(value: Any) -> Any:
    if isinstance(value, DecryptedText | VaultText):
        return {"__ansible_vault": str.__str__(value.ciphertext if isinstance(value, DecryptedText) else value)}
    if is_map(value):
        return {key: _with_ciphertexts(member) for key, member in value.items()}
    return [_with_ciphertexts(member) for member in value] if is_list(value) else value


def teach_pyyaml() -> None:
    """Make PyYAML's own dumpers write pyplay's strings, dicts and lists as the plain types that they stand for."""
    for representer in cast("list[Any]", [SafeRepresenter, Representer]):
        representer.add_multi_representer(MarkedText, _represent_text)
        for kind in LazyMap, SourceMap, GuardedDict, NameView:
            representer.add_multi_representer(kind, SafeRepresenter.represent_dict)
        for kind in LazyList, SourceList, GuardedList, AtomList:
            representer.add_multi_representer(kind, SafeRepresenter.represent_list)


def _represent_text(dumper: Any, text: str) -> Any:
    return dumper.represent_str(str.__str__(text))


def copy_as_plain(value: Any) -> Any:
    """Return a deep copy made of plain dictionaries, lists and strings."""
    if is_map(value):
        return {copy_as_plain(key): copy_as_plain(item) for key, item in value.items()}
    if is_list(value):
        return [copy_as_plain(item) for item in value]
    return str(value) if isinstance(value, str) else value


def strip_internal_keys(dirty: Any, exceptions: Any = None) -> Any:
    """Remove the `_ansible_*` keys at every depth, in place, and return `dirty`."""
    if is_map(dirty):
        for key in [key for key in dirty if str(key).startswith("_ansible_") and key not in (exceptions or ())]:
            del dirty[key]
    for item in dirty.values() if is_map(dirty) else dirty if is_list(dirty) else ():
        strip_internal_keys(item, exceptions)
    return dirty
