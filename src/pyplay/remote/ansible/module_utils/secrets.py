"""Register values that must not appear in output. `AnsibleModule` reports them to the controller with its result."""

import re
from typing import Dict, Iterable, List

_registered: Dict[str, None] = {}


def register_secret(value: str) -> str:
    """Mask `value` in the module's log and in the controller's output, and return it unchanged."""
    if value.strip():
        _registered[value.strip()] = None
    return value


def register_secrets(values: Iterable[str]) -> None:
    """Register each of `values`."""
    for value in values:
        register_secret(value)


def registered_secrets() -> List[str]:
    """Return the registered secrets, longest first."""
    return sorted(_registered, key=len, reverse=True)


def mask_secrets(value: str, *, mask_placeholder: str = "$REDACTED$") -> str:
    """Return `value` with each registered secret replaced by `mask_placeholder`."""
    if not _registered:
        return value
    return re.sub("|".join(map(re.escape, registered_secrets())), lambda _: mask_placeholder, value)
