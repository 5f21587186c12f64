"""Identify the items of a loop, so that a prune can tell that one was dropped. This runs in a worker.

An item keeps its identity when its other fields change, as a user does who gets a new password. The result of an item
in an earlier loop has the identity of that item.
"""

from collections.abc import Iterable, Mapping
from typing import Any

from pyplay.base.source.shapes import is_list, is_map
from pyplay.language.playbook.action_table import traits_of
from pyplay.language.playbook.addresses import value_digest
from pyplay.language.templating.unknowns.value import unknown_in
lazy from pyplay.language.playbook.model import Task

UNKNOWN_ITEM = "?"
"""Stands for an item that is not known until apply."""
_NAMING_KEYS = ("name", "key", "username", "user", "login", "id", "path", "dest")


def loop_items_of(task: Task, all_item_vars: Iterable[Mapping[str, Any]]) -> tuple[str, ...]:
    """Return a digest for each item of `task`, if it may have an `Effect`, or another task may loop over its result."""
    traits = traits_of(task.resolved_action)
    if (
        task.loop is None
        or task.repeat is not None
        or not (traits.runs_command or traits.is_third_party or task.register)
    ):
        return ()
    names = map(_name_of, filter(None, all_item_vars))
    return tuple(value_digest(name) if unknown_in(name) is None else UNKNOWN_ITEM for name in names)


def _name_of(item: Any) -> object:
    if is_list(item):  # as `subelements` and `product` make them
        return list(map(_name_of, item))
    if not is_map(item) or not item:
        return item
    if "ansible_loop_var" in item:
        return _name_of(item.get(item["ansible_loop_var"]))
    return _name_of(item[next((key for key in _NAMING_KEYS if key in item), next(iter(item)))])
