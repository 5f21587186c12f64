"""Helpers that format the host, loop item and values in a result's output line."""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

from pyplay.contract.events import CENSORED_ITEM

if TYPE_CHECKING:
    from collections.abc import Callable

    from pyplay.contract.messages import ItemResult, TaskResult
    from pyplay.source.shapes import ResultView


def host_and_delegate(result: ItemResult | TaskResult, safe: Callable[[str], str]) -> str:
    """Return `host`, or `host -> delegate(address)`, escaped by `safe`."""
    delegate, address = result.delegate, result.delegate_address
    if not delegate or delegate == result.host or result.result.get("skipped"):
        return safe(result.host)
    shown = f"{delegate}({address})" if address and address != delegate else delegate
    return safe(f"{result.host} -> {shown}")


def item_label(item: ItemResult, safe: Callable[[str], str]) -> str:
    """Return a loop item's label, escaped by `safe`. An item without a label is shown by its value."""
    if item.private:
        return CENSORED_ITEM
    if item.label is not None:
        return safe(str(item.label))
    return safe(str(item.result.get(str(item.result.get("ansible_loop_var", "item")))))


def _loop_var(result: ResultView) -> str:
    return str(result.get("ansible_loop_var", "item"))


def without_item(result: ResultView) -> dict[str, Any]:
    """Return `result` without its loop variables, for loops that set `loop_control.label` to hide the item.

    The item is kept if the task explicitly displays it, as `debug` with `var: item` does.
    """
    hidden = {"ansible_loop", "ansible_loop_var", *([] if result.get("_ansible_item_asked") else [_loop_var(result)])}
    return {key: value for key, value in result.items() if key not in hidden and key != "invocation"}


def has_failed_items(result: ResultView) -> bool:
    """Whether an item of a loop's result failed."""
    return any(item.get("failed") for item in result.get("results") or ())
