"""Truthiness tests, by Python's rules or by boolean words."""

from __future__ import annotations

from typing import Any

from pyplay.source.booleans import read_boolean


def truthy(value: Any, convert_bool: Any = False) -> bool:  # noqa: FBT002
    """Whether a value is true: not empty and not zero.

    If `convert_bool` is true, words such as no and off are false.
    """
    word_value = read_boolean(value) if convert_bool and isinstance(value, str) else None
    return bool(value) if word_value is None else word_value


def falsy(value: Any, convert_bool: Any = False) -> bool:  # noqa: FBT002
    """Whether a value is false: empty or zero. If `convert_bool` is true, words such as no and off are false, too."""
    return not truthy(value, convert_bool)
