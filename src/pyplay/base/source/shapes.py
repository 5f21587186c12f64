"""The shapes of the values that packages hand to each other, and checks of a value's form."""

from collections.abc import Mapping, Sequence
from typing import Any, TypeGuard, cast

type JsonValue = bool | int | float | str | Sequence[JsonValue] | Mapping[str, JsonValue] | None
type JsonObject = Mapping[str, Any]
"""A JSON object whose keys the reader knows, such as a stored record or a command's `--json` output."""
type Variables = Mapping[str, Any]
"""Variables or facts by name. A value is whatever YAML, a template or a plugin can produce."""
type ModuleOptions = Mapping[str, Any]
"""The options that a task gives to its module or action."""
type Result = dict[str, Any]
"""What a module or action returns, and `register` stores."""
type ResultView = Mapping[str, Any]
"""A `Result` that is only read."""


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


def as_mapping(value: object) -> Mapping[Any, Any] | None:
    """Return `value` if it is a mapping, else None."""
    return cast("Mapping[Any, Any]", value) if isinstance(value, Mapping) else None


def as_list(value: object) -> list[Any] | None:
    """Return `value` if it is a list, else None."""
    return cast("list[Any]", value) if isinstance(value, list) else None
