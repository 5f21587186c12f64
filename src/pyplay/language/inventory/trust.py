"""Mark the strings in script output and TOML files as trusted, so that templates in them are rendered.

pyplay renders only strings of the type `Trusted`. The YAML and INI parsers create that type themselves, but the JSON
and TOML parsers return plain strings.
"""

from collections.abc import Mapping
from typing import Any

from pyplay.base.diagnostics.model import Origin
from pyplay.base.source import limits
from pyplay.base.source.shapes import as_list, as_mapping
from pyplay.base.source.text import SourceList, SourceMap, Trusted
from pyplay.base.source.vault import VaultSecrets, VaultText

_UNSAFE = "__ansible_unsafe"
_VAULT = "__ansible_vault"


def trusted(value: Any, origin: Origin | None, vault: VaultSecrets | None = None, depth: int = 0) -> Any:
    """Return a copy of `value` in which each string is `Trusted` and has the location `origin`.

    `{"__ansible_unsafe": text}` becomes a plain string, and `{"__ansible_vault": text}` becomes an encrypted value.
    These are the forms that `ansible-inventory --list` writes for such values.
    """
    if isinstance(value, str):
        return Trusted(value, origin)
    if depth > limits.current.max_nesting:
        raise RecursionError  # the inventory's loader knows the source, and reports it
    mapping = as_mapping(value)
    if mapping is not None:
        decoded = _decode_marker(mapping, origin, vault)
        if decoded is not None:
            return decoded
        return SourceMap(((key, trusted(item, origin, vault, depth + 1)) for key, item in mapping.items()), origin)
    items = as_list(value)
    return value if items is None else SourceList((trusted(item, origin, vault, depth + 1) for item in items), origin)


def plain(value: Any) -> Any:
    """Return a copy of the JSON `value` in which each `{"__ansible_unsafe": text}` is replaced by `text`."""
    mapping = as_mapping(value)
    if mapping is not None:
        text = mapping.get(_UNSAFE)
        if len(mapping) == 1 and isinstance(text, str):
            return text
        return {key: plain(member) for key, member in mapping.items()}
    items = as_list(value)
    return value if items is None else [plain(member) for member in items]


def _decode_marker(value: Mapping[str, Any], origin: Origin | None, vault: VaultSecrets | None) -> Any:
    if len(value) != 1:
        return None
    if isinstance(value.get(_UNSAFE), str):
        return value[_UNSAFE]
    if isinstance(value.get(_VAULT), str):
        return VaultText(value[_VAULT], origin, vault)
    return None
