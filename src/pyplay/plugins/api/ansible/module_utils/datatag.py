"""Types, without the marks on their values."""

from typing import Any


def native_type_name(value: Any, /) -> str:
    """Return the name of the type of a value or of a type, ignoring marks such as trust."""
    value_type = value if isinstance(value, type) else type(value)
    for base in (str, dict, list, tuple, set, bytes, bool, int, float):
        if issubclass(value_type, base):
            return base.__name__
    return value_type.__name__
