"""Untrusted text. Here that is any plain string."""

from collections.abc import MutableMapping
from typing import Any

from pyplay.base.source.vault import Secret, VaultText
from pyplay.plugins.api.text import to_bytes, to_text


def wrap_var(value: Any) -> Any:
    """Return `value` with all its strings made untrusted, so that they are never rendered. Secrets stay masked."""
    if isinstance(value, VaultText):
        return value.reveal()
    if isinstance(value, Secret):
        return Secret(str(value), value.origin, literal=True)
    if isinstance(value, str):
        return str(value)
    if isinstance(value, MutableMapping):
        return {key: wrap_var(item) for key, item in value.items()}  # type: ignore[misc]
    if isinstance(value, (list, tuple)):
        return type(value)(wrap_var(item) for item in value)  # type: ignore[misc]
    return value


def to_unsafe_text(*args: Any, **named: Any) -> Any:
    """Return a value as untrusted text."""
    return wrap_var(to_text(*args, **named))


AnsibleUnsafe = AnsibleUnsafeText = NativeJinjaUnsafeText = str
AnsibleUnsafeBytes, to_unsafe_bytes = bytes, to_bytes
