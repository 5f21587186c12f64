"""Which unquoted numbers and dates of a playset's files are text. See `source.as_typed`."""

from __future__ import annotations

import datetime as dt
import re
from typing import TYPE_CHECKING, Any

if TYPE_CHECKING:
    from pyplay.source.as_typed import Keys

_TASKS = frozenset({"tasks", "on_delete"})
_USERS_MAPPINGS = frozenset({"list", "values", "vars", "parameters", "labels", "match", "selector"})
_SELECTING = frozenset({"labels", "match", "selector"})
_TEXT_FIELDS = frozenset({
    "name", "revision", "repo", "path", "root", "playbook", "inventory", "hosts", "groups", "requirements",
    "directories", "files", "organization", "repository",
})  # fmt: skip
_VERSION_OR_NAME = re.compile(
    r"(version|revision|release|name|branch|commit)(e?s)?$|(^|[\W_])(v|ver|rev|ref|tag|sha|build|id)s?$", re.IGNORECASE
)


def in_playset_file(keys: Keys, value: Any, text: str) -> bool:
    """Whether to use the typed `text` instead of `value`. Tasks keep their types, as in any playbook."""
    if not keys or isinstance(value, bool) or (keys[1:2] != ("generators",) and _TASKS.intersection(keys[:3])):
        return False
    section = next((key for key in keys if key in _USERS_MAPPINGS), None)
    if section is None:
        return keys[-1] in _TEXT_FIELDS
    if section == "labels" and keys[-2:] == ("pull_request", "labels"):
        return True
    return _is_altered(value, text) if section in _SELECTING else in_parameters(keys, value, text)


def in_parameters(keys: Keys, value: Any, text: str) -> bool:
    """Whether to use the typed `text` of a parameter or variable: its key names a version, and YAML would alter it.

    Other numbers stay numbers, so that templates can compute with them.
    """
    return bool(keys) and _is_altered(value, text) and _VERSION_OR_NAME.search(keys[-1]) is not None


def _is_altered(value: Any, text: str) -> bool:
    return not isinstance(value, bool) and (isinstance(value, dt.date) or str(value) != text)
