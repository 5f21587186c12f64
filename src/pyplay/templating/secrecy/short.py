"""Secrets that are too short to search for: booleans, small numbers, texts of up to three characters.

Such a value is masked where it is shown under its name. The pair of name and value is the secret.
"""

from __future__ import annotations

import re
from typing import TYPE_CHECKING, Any, cast

from pyplay.source.text import VaultPath
from pyplay.source.vault import VaultText, as_plain
from pyplay.templating.secrecy.forms import MIN_LENGTH

if TYPE_CHECKING:
    from pyplay.diagnostics.model import Origin

MESSAGE = "msg"
"""The one name whose value is masked at any length, if a short secret is written into it."""

_MEMBERS = 100
_STATUS = frozenset({"changed", "failed", "skipped", "unreachable", "rc"})  # reporters decide by these


class SecretPair(str):
    """A name and its secret value, spelled as a mapping shows them: `'tls': True`."""

    __slots__ = ()


def is_short(value: Any) -> bool:
    """Whether `value` is too short to search for, or a list of such values."""
    if isinstance(value, list):
        members = list[Any].copy(cast("Any", value)) if list[Any].__len__(cast("Any", value)) <= _MEMBERS else []
        return bool(members) and all(not isinstance(member, list) and is_short(member) for member in members)
    if isinstance(value, str):
        return 0 < len(value) < MIN_LENGTH
    return isinstance(value, bool) or (
        isinstance(value, int | float) and abs(value) < 1000 and len(str(value)) < MIN_LENGTH
    )


def pair_of(name: Any, value: Any) -> SecretPair | None:
    """Return the pair of a variable, key or path and its value, or None if that cannot be a short secret."""
    if not isinstance(name, str) or not (is_short(value) or (name == MESSAGE and isinstance(value, str))):
        return None
    last = last_name(name)
    return None if last in _STATUS or last.startswith("_ansible") else SecretPair(f"{last!r}: {_plain(value)!r}")


def last_name(path: str) -> str:
    """Return `tls` for `tls`, `db.tls` and `db['tls']`."""
    return str(path) if path.isidentifier() else (re.findall(r"[\w-]+", path[-200:]) or [""])[-1]


def _plain(value: Any) -> Any:
    if isinstance(value, list):
        return [_plain(member) for member in list[Any].copy(cast("Any", value))]
    return value if isinstance(value, bool) else str.__str__(value) if isinstance(value, str) else as_plain(value)


def is_from_vault(raw: Any, origin: Origin | None) -> bool:
    """Whether the unrendered value `raw`, whose key stands at `origin`, was encrypted."""
    return isinstance(raw, VaultText) or (origin is not None and isinstance(origin.path, VaultPath))


def output_names(template: str) -> list[str]:
    """Return the last names of the variables that `template` writes out, alone or before a filter."""
    return [last_name(path) for path in re.findall(r"""\{\{[-+\s]{0,20}([\w.\[\]'"]{1,200})\s{0,20}[|}-]""", template)]
