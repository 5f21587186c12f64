"""The parts of output lines: a result's host, loop item and values, a task's arguments, and meta actions."""

from collections.abc import Callable, Mapping, Sequence

from pyplay.base.source.shapes import Result, ResultView
from pyplay.report.places import without_password_in
from pyplay.tasks.contract.events import CENSORED_ITEM, TaskStart
lazy from pyplay.tasks.contract.messages import ItemResult, TaskResult

_META_MESSAGES: Mapping[str, str] = {
    "clear_facts": "facts cleared",
    "clear_host_errors": "cleared host errors",
    "end_batch": "ending batch",
    "end_host": "ending play for {host}",
    "end_loop": "ending the loop for {host}",  # the `break_when` of a block, which ansible-core lacks
    "end_play": "ending play",
    "end_role": "ending role for {host}",
    "flush_handlers": "triggered running handlers for {host}",
    "noop": "noop",
    "refresh_inventory": "inventory successfully refreshed",
    "reset_connection": "reset connection",
}
"""The message of each meta action. Source: observed with ansible-core 2.21 at -vv."""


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


def without_item(result: ResultView) -> Result:
    """Return `result` without its loop variables, for loops that set `loop_control.label` to hide the item.

    The item is kept if the task explicitly displays it, as `debug` with `var: item` does.
    """
    hidden = {"ansible_loop", "ansible_loop_var", *([] if result.get("_ansible_item_asked") else [_loop_var(result)])}
    return {key: value for key, value in result.items() if key not in hidden and key != "invocation"}


def has_failed_items(result: ResultView) -> bool:
    """Whether an item of a loop's result failed."""
    return any(item.get("failed") for item in result.get("results") or ())


def arguments_text(task: TaskStart) -> str:
    """Return the task's arguments as they are written in the playbook, or "" if the task has `no_log`.

    A module names its secret options only when it runs, so those that look like a password are masked here.
    """
    arguments = (without_password_in(f"{name}={value}") for name, value in task.args.items())
    return "" if task.private else ", ".join(arguments)


def meta_lines(action: str, hosts: Sequence[str]) -> list[str]:
    """Return the output lines of the meta `action`: one per host, or a single line if `hosts` is empty."""
    return [f"META: {_META_MESSAGES[action].format(host=host)}" for host in hosts or ("",)]
