"""Copying results, and removing their internal keys."""

from typing import Any

from pyplay.base.source.shapes import is_list, is_map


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


module_response_deepcopy = copy_as_plain
