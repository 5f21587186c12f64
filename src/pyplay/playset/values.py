"""Encode playbook values as JSON for the ledger. The result is called the *stored form*.

The encoding keeps vault values encrypted, and remembers which strings may be rendered as templates. A plain JSON string
is trusted text, which may be rendered. Everything that JSON cannot express becomes a mapping with one key
that starts with `!`:

- `!unsafe`: a string that is only data, and must never be rendered
- `!vault`: an encrypted string
- `!time`: a date or time
- `!pairs`: a mapping whose keys are not all ordinary strings
"""

import hashlib
import json
from datetime import date, datetime
from types import NoneType
from typing import Any

import yaml

from pyplay.base.source.shapes import is_list, is_map
from pyplay.base.source.text import may_be_evaluated, origin_of
from pyplay.base.source.vault import SECRET_SCALARS, Secret, VaultText
from pyplay.playset.errors import PlaysetError

_DATA, _VAULT, _TIME, _PAIRS = "!unsafe", "!vault", "!time", "!pairs"
_DECRYPTED = (Secret, *SECRET_SCALARS)


def encode(value: Any) -> Any:
    """Return the stored form of `value`. Raises PlaysetError for a decrypted secret or an unsupported type."""
    if type(value) in (bool, int, float, NoneType):
        return value
    if isinstance(value, _DECRYPTED):
        hint = "use it in `vars`, which is rendered when the playbook runs"
        raise PlaysetError.of("playset-secret", "a secret would be stored in plain text", origin_of(value), help=hint)
    if isinstance(value, str):
        text = str.__str__(value)
        return text if may_be_evaluated(value) else {_VAULT if isinstance(value, VaultText) else _DATA: text}
    if is_map(value):
        if all(isinstance(key, str) and not key.startswith("!") for key in value):
            return {str(key): encode(member) for key, member in value.items()}
        return {_PAIRS: [[encode(key), encode(member)] for key, member in value.items()]}
    if is_list(value):
        return [encode(member) for member in value]
    if isinstance(value, date):
        return {_TIME: value.isoformat()}
    if isinstance(value, int | float):
        return value.real  # a subclass becomes a plain number
    message = f"a value of type {type(value).__name__} cannot be part of an application"
    raise PlaysetError.of("playset-value", message, help="use strings, numbers, dates, lists and mappings")


def contains_decrypted(value: Any) -> bool:
    """Whether `value` holds anything that was read from an encrypted file."""
    if is_map(value):
        return any(map(contains_decrypted, value.values()))
    return any(map(contains_decrypted, value)) if is_list(value) else isinstance(value, _DECRYPTED)


def for_display(stored: Any) -> Any:
    """Return a stored value as plain JSON for output."""
    if is_list(stored):
        return [for_display(member) for member in stored]
    if not is_map(stored):
        return stored
    if _PAIRS in stored:
        return {str(for_display(key)): for_display(member) for key, member in stored[_PAIRS]}
    if is_tagged(stored):
        return "(vault)" if _VAULT in stored else next(iter(stored.values()))
    return {key: for_display(member) for key, member in stored.items()}


def is_tagged(stored: dict[str, Any]) -> bool:
    """Whether a mapping in the stored form is a wrapper such as `{"!vault": …}`, not an ordinary mapping."""
    return next(iter(stored), "").startswith("!")


def digest(stored: Any) -> str:
    """Return a hash of a stored value that does not depend on the order of keys."""
    return hashlib.sha256(json.dumps(stored, sort_keys=True).encode()).hexdigest()[:32]


def to_yaml(stored: Any) -> str:
    """Return a stored value as YAML for a run. Untrusted strings are tagged `!unsafe`, so they are never rendered."""
    return str(yaml.serialize(_node(stored), Dumper=yaml.SafeDumper))


def _node(stored: Any) -> yaml.Node:
    if is_list(stored):
        return yaml.SequenceNode("tag:yaml.org,2002:seq", [_node(member) for member in stored])
    if not is_map(stored):
        representer: Any = yaml.representer.SafeRepresenter()
        return representer.represent_data(stored)
    if _TIME in stored:
        return _node((datetime if "T" in stored[_TIME] else date).fromisoformat(stored[_TIME]))
    for tag in (_DATA, _VAULT):
        if tag in stored:
            return yaml.ScalarNode(tag, stored[tag], style='"')
    pairs = stored.get(_PAIRS) or [({_DATA: key} if "{" in key else key, member) for key, member in stored.items()]
    return yaml.MappingNode("tag:yaml.org,2002:map", [(_node(key), _node(member)) for key, member in pairs])
