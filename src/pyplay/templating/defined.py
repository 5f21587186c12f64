"""Remove undefined items from lists, and keys with undefined values from mappings."""

from __future__ import annotations

from typing import Any, cast

from pyplay.templating.undefined import Undefined, is_failed
from pyplay.templating.values import finish


def defined_members(value: Any) -> Any:
    """Convert `value` to plain data, as `values.finish` does, but leave undefined items out of lists and mappings.

    Raises UndefinedUse if `value` itself is undefined, or if computing an item failed.
    """
    if isinstance(value, dict):
        pairs = cast("dict[Any, Any]", value).items()
        return {finish(key): defined_members(item) for key, item in pairs if not _is_missing(item)}
    if isinstance(value, list):
        items = cast("list[Any]", value)
        return [defined_members(item) for item in items if not _is_missing(item)]
    return finish(value)


def _is_missing(item: object) -> bool:
    return isinstance(item, Undefined) and not is_failed(item)
