"""Secrets that are too short to search for: booleans, small numbers, and strings of up to three characters.

Masking every `True` in the output would be useless. So a short secret is masked only where it appears next to its name:
for a vaulted `tls: true`, the secret is the text `'tls': True`.
"""

import re
from collections.abc import Iterator
from typing import Any, cast

from pyplay.base.diagnostics.model import Origin
from pyplay.base.source.shapes import is_list, is_map
from pyplay.base.source.text import VaultPath
from pyplay.base.source.vault import VaultText, as_plain
from pyplay.language.templating.secrecy.forms import MIN_LENGTH

MESSAGE = "msg"
"""The key `msg` is special: if its template outputs a short secret, the whole message is masked, however long."""

_MAX_LIST_LENGTH = 100
_STATUS_KEYS = frozenset({"changed", "failed", "skipped", "unreachable", "rc"})  # never masked: reporters need them


class SecretPair(str):
    """A name and its short secret value, in the form in which Python prints a dict item: `'tls': True`."""

    __slots__ = ()


def is_short(value: Any) -> bool:
    """Whether `value` is too short to search for, or a list of such values."""
    if isinstance(value, list):
        # Call the methods of `list` itself, because a subclass may render its items or raise on access.
        items = list[Any].copy(cast("Any", value)) if list[Any].__len__(cast("Any", value)) <= _MAX_LIST_LENGTH else []
        return bool(items) and all(not isinstance(item, list) and is_short(item) for item in items)
    if isinstance(value, str):
        return 0 < len(value) < MIN_LENGTH
    return isinstance(value, bool) or (
        isinstance(value, int | float) and abs(value) < 1000 and len(str(value)) < MIN_LENGTH
    )


def pair_of(name: Any, value: Any) -> SecretPair | None:
    """Return the `SecretPair` for `name` (a variable, key or path) and `value`.

    Return None if `value` is not short, or if `name` must never be masked.
    """
    if not isinstance(name, str) or not (is_short(value) or (name == MESSAGE and isinstance(value, str))):
        return None
    last = last_name(name)
    return None if last in _STATUS_KEYS or last.startswith("_ansible") else SecretPair(f"{last!r}: {_plain(value)!r}")


def places_of(secrets: set[str], value: object, name: object = None) -> Iterator[str]:
    """Yield what must be masked to hide the short `secrets` in `value`: pairs, and lines with one as a word."""
    if is_short(value):
        texts = map(str, value if is_list(value) else [value])
        if not secrets.isdisjoint(texts) and (pair := pair_of(name, value)):
            yield pair
    elif isinstance(value, str):
        for line in value.splitlines():
            if not (secrets.isdisjoint(re.findall(r"\w+", line)) and secrets.isdisjoint(line.split())):
                yield line
    elif is_map(value) or is_list(value):
        for key, member in value.items() if is_map(value) else enumerate(value):
            yield from places_of(secrets, member, key)


def last_name(path: str) -> str:
    """Return the last component of a variable path: `tls` for each of `tls`, `db.tls` and `db['tls']`."""
    return str(path) if path.isidentifier() else (re.findall(r"[\w-]+", path[-200:]) or [""])[-1]


def _plain(value: Any) -> Any:
    if isinstance(value, list):
        return [_plain(item) for item in list[Any].copy(cast("Any", value))]
    return value if isinstance(value, bool) else str.__str__(value) if isinstance(value, str) else as_plain(value)


def is_from_vault(raw: object, origin: Origin | None) -> bool:
    """Whether the unrendered value `raw` was encrypted, either inline or as part of a file.

    `origin` is the origin of the key that holds the value.
    """
    return isinstance(raw, VaultText) or (origin is not None and isinstance(origin.path, VaultPath))


def output_names(template: str) -> list[str]:
    """Return the last name of each variable that `template` outputs: `["tls"]` for `{{ db.tls | lower }}`."""
    return [last_name(path) for path in re.findall(r"""\{\{[-+\s]{0,20}([\w.\[\]'"]{1,200})\s{0,20}[|}-]""", template)]
