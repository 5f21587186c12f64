"""Tests on registered results: changed, failed, skipped and so on."""

from collections.abc import Mapping
from typing import Any

from pyplay.language.templating.effects import pure
from pyplay.language.templating.filters.errors import FilterError
from pyplay.language.templating.filters.plain import is_mapping, type_name


def _result(value: Any) -> Mapping[str, Any]:
    if not is_mapping(value):
        raise FilterError(
            f"needs a registered result, not {type_name(value)}",
            help="add `register: result` to the task, then test `result is …`",
        )
    return value


@pure
def failed(result: Any) -> bool:
    """Whether the task failed."""
    return bool(_result(result).get("failed", False))


@pure
def succeeded(result: Any) -> bool:
    """Whether the task did not fail; true for a skipped task."""
    return not failed(result)


@pure
def changed(result: Any) -> bool:
    """Whether the task, or any item of its loop, changed something."""
    values = _result(result)
    if "changed" in values:
        return bool(values["changed"])
    items = values.get("results")
    if not isinstance(items, list):
        return False
    return any(is_mapping(item) and bool(item.get("changed")) for item in items)  # type: ignore[misc]


@pure
def skipped(result: Any) -> bool:
    """Whether the task was skipped."""
    return bool(_result(result).get("skipped", False))


@pure
def unreachable(result: Any) -> bool:
    """Whether the host could not be reached."""
    return bool(_result(result).get("unreachable", False))


@pure
def reachable(result: Any) -> bool:
    """Whether the host could be reached."""
    return not unreachable(result)


@pure
def timedout(result: Any) -> bool:
    """Whether the task timed out."""
    return bool(_result(result).get("timedout", False))


@pure
def started(result: Any) -> bool:
    """Whether an async task has started; true for a task that is not async."""
    return bool(_result(result).get("started", True))


@pure
def finished(result: Any) -> bool:
    """Whether an async task has finished; true for a task that is not async."""
    return bool(_result(result).get("finished", True))
