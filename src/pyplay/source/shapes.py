"""Small checks of a value's form: type guards for dicts and lists, and a check for names that are used as keys."""

from __future__ import annotations

from typing import Any, TypeGuard


def is_map(value: object) -> TypeGuard[dict[Any, Any]]:
    """Whether `value` is a dict."""
    return isinstance(value, dict)


def is_list(value: object) -> TypeGuard[list[Any]]:
    """Whether `value` is a list."""
    return isinstance(value, list)


def is_scope_name(text: str) -> bool:
    """Whether `text` is short and printable enough to name a host or an endpoint in plans and the ledger.

    Such names become database keys and parts of file names.
    """
    return len(text.encode("utf-8", "replace")) <= 500 and text.strip().isprintable()
