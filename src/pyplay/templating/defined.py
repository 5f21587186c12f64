"""Remove the undefined members from a value."""

from __future__ import annotations

from typing import Any, cast

from pyplay.templating.undefined import Undefined, is_failed
from pyplay.templating.values import finish


def defined_members(value: Any) -> Any:
    """Convert `value` as `values.finish` does, but leave undefined members out of lists and mappings.

    Raises UndefinedUse if `value` itself is undefined, or if computing a member failed.
    """
    if isinstance(value, dict):
        pairs = cast("dict[Any, Any]", value).items()
        return {finish(key): defined_members(member) for key, member in pairs if not _is_missing(member)}
    if isinstance(value, list):
        members = cast("list[Any]", value)
        return [defined_members(member) for member in members if not _is_missing(member)]
    return finish(value)


def _is_missing(member: object) -> bool:
    return isinstance(member, Undefined) and not is_failed(member)
