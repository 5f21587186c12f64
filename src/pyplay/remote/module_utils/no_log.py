"""Mask the values of `no_log` options in results. Both pyplay's modules and `ansible.module_utils` use this."""

# Python has already loaded this module for `os`, whereas `collections.abc` would load much more.
from _collections_abc import Mapping, Sequence, Set

HIDDEN = "VALUE_SPECIFIED_IN_NO_LOG_PARAMETER"
"""Replaces a value that is exactly a secret."""
MASK = "********"
"""Replaces a secret inside a longer text."""


def texts_in(value: object) -> list:
    """Return all the strings and numbers nested in `value`, as strings. Booleans, dates and "" are left out."""
    if isinstance(value, (str, bytes)):
        return [_text(value)] if value else []
    if isinstance(value, Mapping):
        return texts_in(list(value.values()))
    if isinstance(value, (Sequence, Set)):
        return [text for item in value for text in texts_in(item)]
    if value is None or isinstance(value, bool) or hasattr(value, "isoformat"):
        return []
    return [str(value)]


def longest_first(secrets: object) -> list:
    """Sort secrets for `hide`, longest first.

    Otherwise, masking a short secret could break up a longer one that contains it, and leave the rest readable.
    """
    return sorted({_text(secret) for secret in secrets if secret}, key=len, reverse=True)


def hide(value: object, secrets: list, keys: bool = False) -> object:
    """Return a copy of `value` with `secrets` masked. The keys of mappings are masked only if `keys` is true."""
    if isinstance(value, (str, bytes)):
        text = _text(value)
        if text in secrets:
            return HIDDEN
        for secret in secrets:
            text = text.replace(secret, MASK)
        return text.encode("utf-8", "surrogateescape") if isinstance(value, bytes) else text
    if isinstance(value, Mapping):
        return {hide(key, secrets) if keys else key: hide(item, secrets, keys) for key, item in value.items()}
    if isinstance(value, (Sequence, Set)):
        items = sorted(value, key=str) if isinstance(value, Set) else value
        return [hide(item, secrets, keys) for item in items]
    if isinstance(value, (int, float)) and not isinstance(value, bool) and str(value) in secrets:
        return HIDDEN
    return value


def _text(value: object) -> str:
    return value.decode("utf-8", "surrogateescape") if isinstance(value, bytes) else str(value)
