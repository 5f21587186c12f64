"""Redact no_log results for reporters: keep the status and drop all values."""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

from pyplay.source.shapes import is_map
from pyplay.startup.dataclass import replace

if TYPE_CHECKING:
    from pyplay.contract.messages import ItemResult, TaskResult
    from pyplay.source.shapes import ResultView

_STATUS_KEYS = ("changed", "failed", "skipped", "unreachable", "attempts", "retries")
_NOTICE_KEYS = ("warnings", "deprecations")
_HIDDEN = "(hidden by no_log)"


def redact_task_result(original: TaskResult) -> TaskResult:
    """Return `original` without its values."""
    result = _status_only(original.result)
    if original.looped and "results" in original.result:
        result["results"] = [_status_only(item) for item in original.result["results"] if is_map(item)]
    return replace(original.without_requests(), result=result, label=None)


def redact_item_result(original: ItemResult) -> ItemResult:
    """Return `original` without its item and values."""
    return replace(original, result=_status_only(original.result), label=None)


def _status_only(result: ResultView) -> dict[str, Any]:
    redacted: dict[str, Any] = {
        key: value if isinstance(value, int) else bool(value) for key, value in result.items() if key in _STATUS_KEYS
    }
    redacted |= {key: [_HIDDEN] for key in _NOTICE_KEYS if result.get(key)}
    redacted |= {key: result[key] for key in ("_ansible_origin", "ansible_loop_var") if key in result}
    return {**redacted, "exception": _HIDDEN} if "exception" in result else redacted
