"""Mask the values of `no_log` options in results. Both pyplay's modules and `ansible.module_utils` use this."""

# Python has already loaded this module for `os`, whereas `collections.abc` would load much more.
from _collections_abc import Mapping, Sequence, Set

HIDDEN = "VALUE_SPECIFIED_IN_NO_LOG_PARAMETER"
"""Replaces a value that is exactly a secret."""
MASK = "********"
"""Replaces a secret inside a longer text."""
_MAX_AUTHORITY = 8192  # characters; some tokens have thousands


def texts_in(value: object) -> "list[str]":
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


def logins_in(text: str) -> "list[str]":
    """Return the `user:password` or `user` of each URL in `text` that has one. The work is linear."""
    logins = []
    for rest in text.split("://")[1:] if "@" in text else ():
        authority = ("/" + rest[:_MAX_AUTHORITY].partition("/")[0].partition("\0")[0]).split()[0][1:]
        logins.append(authority.rpartition("@")[0])
    return [login for login in logins if login]


def mask_logins(text: str) -> str:
    """Return `text` with the user and the password of each URL masked, in the form that Ansible uses."""
    first, *urls = text.split("://")
    for index, rest in enumerate(urls):
        for login in logins_in("://" + rest):
            urls[index] = ("****:****" if ":" in login else "****") + rest[len(login) :]
    return "://".join([first, *urls])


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
