"""Load a playset's files, deciding which unquoted numbers and dates are text. See `base.source.as_typed`."""

import datetime as dt
import re
from functools import partial
from typing import Any

from pyplay.base.source.as_typed import Keys
from pyplay.base.source.shapes import is_list, is_map
from pyplay.base.source.vault import VaultSecrets
from pyplay.base.source.yaml import OnWarning, load_text, read_text

_MAX_LENGTH = 200  # no version is longer, and Python refuses to print a huge number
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


def load_playset_file(path: str, vault: VaultSecrets | None = None, on_warning: OnWarning | None = None) -> Any:
    """Return the document in a playset file, with versions, revisions and names as typed. Raises PlaybookError."""
    text, secret = read_text(path, vault=vault)
    load = partial(load_text, text, str(path), vault=vault, duplicates="error", secret=secret)
    return load(as_text=partial(_in_playset_file, _naming_parameters(load(on_warning=on_warning))))


def _naming_parameters(document: Any) -> set[str]:
    """Return the words in the templates for a `name` or a `revision`."""
    words: set[str] = set()
    values, seen = [document], set[int]()
    for value in values:  # the list is the queue of a breadth-first walk
        if id(value) in seen:
            continue
        seen.add(id(value))
        if is_list(value):
            values += value
        elif is_map(value):
            values += [member for key, member in value.items() if key not in _TASKS]
            for template in (value.get("name"), value.get("revision")):
                if isinstance(template, str):
                    words.update(re.findall(r"\w+", " ".join(re.findall(r"\{\{[^{}]*", template))))
    return words


def _in_playset_file(naming_parameters: set[str], keys: Keys, value: Any, text: str) -> bool:
    """Whether to use the typed `text` instead of `value`. Tasks keep their types, as in any playbook."""
    if not keys or isinstance(value, bool) or (keys[1:2] != ("generators",) and _TASKS.intersection(keys[:3])):
        return False
    section = next((key for key in keys if key in _USERS_MAPPINGS), None)
    if section is None:
        return keys[-1] in _TEXT_FIELDS
    if section == "labels" and keys[-2:] == ("pull_request", "labels"):
        return True
    if section in _SELECTING or (section != "vars" and keys[-1] in naming_parameters):
        return _is_altered(value, text)
    return in_parameters(keys, value, text)


def in_parameters(keys: Keys, value: Any, text: str) -> bool:
    """Whether to use the typed `text` of a parameter or variable: its key names a version, and YAML would alter it.

    Other numbers stay numbers, so that templates can compute with them.
    """
    return bool(keys) and _is_altered(value, text) and _VERSION_OR_NAME.search(keys[-1]) is not None


def _is_altered(value: Any, text: str) -> bool:
    if isinstance(value, bool) or len(text) > _MAX_LENGTH:
        return False
    return isinstance(value, dt.date) or str(value) != text
