"""Apply the inventory changes that tasks make during a run, and pass them on to the workers.

For `add_host` and `group_by`, a worker only returns a request in the task's result. The controller makes the change
here, and writes it to the log of variable changes that all workers read (see `record`).

Each log entry of the layer `inventory` holds one of these changes:

- `add_host`, with the keys `name`, `groups` and `vars`
- `add_group`, with the keys `host`, `group` and `parents`
- `refresh`, with a whole new inventory
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import field
from typing import Any

from pyplay.base.dataclass import dataclass, replace
from pyplay.base.diagnostics.errors import InventoryError
from pyplay.tasks.actions.base import REQUEST_KEY, group_request
lazy from pyplay.language.inventory.model import Inventory
lazy from pyplay.scheduler.record import Recorder
lazy from pyplay.tasks.contract.messages import ItemResult, TaskResult

_KEYS = ("add_host", "add_group")  # the result keys that request a change
MAX_GROUPS = 5000
"""How many groups tasks may put one host in. A result may list the groups, and each takes longer than the last."""

ChangeOutcome = bool | str
"""The outcome of one request: whether it changed the inventory, or an error message if it is invalid."""


@dataclass(slots=True)
class InventoryChanges:
    """Applies changes to `inventory`. As in Ansible, changes made by tasks survive an inventory refresh.

    A worker cannot decide whether such a task is `changed` or invalid (it may create a cycle of groups, for example).
    This class therefore also sets `changed` and `failed` in the task's result.
    """

    recorder: Recorder
    inventory: Inventory
    applied_changes: list[tuple[str, dict[str, Any]]] = field(default_factory=list[tuple[str, dict[str, Any]]])
    added_hosts: list[str] = field(default_factory=list[str])  # the host of each `add_host` that made a change
    count: int = 0  # of all changes and refreshes
    # By host, the outcomes of the loop items that `take_item` has already applied.
    _item_outcomes: dict[str, list[ChangeOutcome]] = field(default_factory=dict[str, list["ChangeOutcome"]])

    def take_item(self, item: ItemResult) -> ItemResult:
        """Apply the change that a loop item requests, if any, and return the item with its outcome."""
        if item.retry or item.result.get(REQUEST_KEY) not in _KEYS:
            return item
        values = dict(item.result)
        if values[REQUEST_KEY] == "add_host":
            outcome = _try_change(self.add_host, values["add_host"])
        else:
            outcome = _try_change(self.add_group, item.host, group_request(values))
        self._item_outcomes.setdefault(item.host, []).append(outcome)
        _store_outcome(values, outcome)
        return replace(item, result=values)

    def take(self, result: TaskResult) -> TaskResult:
        """Apply the changes that a task requests, and return its updated result.

        Requests that `take_item` has already applied are not applied again. Under `run_once`, too, `group_by` groups
        only the host that ran it (observed with ansible-core 2.22).
        """
        if not self._item_outcomes and not result.add_hosts and not result.add_groups:
            return result
        item_outcomes = iter(self._item_outcomes.pop(result.host, ()))
        outcomes = [next(item_outcomes, None) for _ in (*result.add_hosts, *result.add_groups)]
        for index, call in enumerate(result.add_hosts):
            outcomes[index] = _try_change(self.add_host, call) if outcomes[index] is None else outcomes[index]
        for index, call in enumerate(result.add_groups, len(result.add_hosts)):
            if outcomes[index] is None:
                outcomes[index] = _try_change(self.add_group, result.host, call)
        return _with_outcomes(result, [outcome or False for outcome in outcomes]) if outcomes else result

    def add_host(self, call: Mapping[str, Any]) -> bool:
        """Add the host that an `add_host` task requests, and return whether the inventory changed.

        `call` has the keys `host_name`, `groups` and `host_vars`. Raises InventoryError for too many groups.
        """
        name = str(call["host_name"])
        change: dict[str, Any] = {
            "name": name,
            "groups": [str(group) for group in call.get("groups") or ()],
            "vars": dict(call.get("host_vars") or {}),
        }
        self._check_group_count(name, change["groups"])
        existing = self.inventory.hosts.get(name)
        changed = existing is None or any(
            key not in existing.vars or existing.vars[key] != value for key, value in change["vars"].items()
        )
        changed = changed or not self._are_members(name, change["groups"])
        self._record_change(name, {"add_host": change})
        if changed:
            self.added_hosts.append(name)
        return changed

    def add_group(self, host: str, call: Mapping[str, Any]) -> bool:
        """Add `host` to the group that a `group_by` task requests, and return whether the inventory changed.

        `call` has the keys `add_group` and `parent_groups`. Raises InventoryError if the group would become its own
        ancestor, or if the host would have too many groups. A name with spaces gives a second group, with dashes.
        """
        name, parents = str(call["add_group"]), [str(group) for group in call.get("parent_groups") or ()]
        changes = [self._join(host, group, parents) for group in dict.fromkeys([name, name.replace(" ", "-")])]
        return any(changes)

    def _join(self, host: str, name: str, parents: list[str]) -> bool:
        change: dict[str, Any] = {"host": host, "group": name, "parents": parents}
        self._check_group_count(host, [change["group"], *parents])
        group = self.inventory.groups.get(self.inventory.group_name(change["group"]))
        changed = not self._are_members(host, [change["group"]])
        changed = changed or (group is not None and any(parent not in group.parents for parent in parents))
        self._record_change(host, {"add_group": change})
        return changed

    def was_regrouped(self, host: str) -> bool:
        """Whether `group_by` has put `host` in a group, so that its facts may have chosen its group variables."""
        return any(name == host and "add_group" in change for name, change in self.applied_changes)

    def _check_group_count(self, host: str, new_groups: Sequence[str]) -> None:
        existing = self.inventory.hosts.get(host)
        if len(existing.groups if existing else ()) + len(new_groups) > MAX_GROUPS:
            raise InventoryError.of("too-many-groups", f"tasks cannot put a host in more than {MAX_GROUPS} groups")

    def _are_members(self, host: str, groups: Iterable[str]) -> bool:
        """Whether `host` is in all of `groups` already."""
        existing_groups = self.inventory.groups
        names = [self.inventory.group_name(group) for group in groups]
        return all(name in existing_groups and host in existing_groups[name].hosts for name in names)

    def _record_change(self, host: str, change: dict[str, Any]) -> None:
        self.count += 1
        self.applied_changes.append((host, change))
        self.recorder.write(host, "inventory", change)

    def refresh(self, inventory: Inventory) -> None:
        """Switch to the reloaded `inventory` and reapply the changes that tasks made."""
        self.count += 1
        self.recorder.write("", "inventory", {"refresh": inventory})
        for host, change in self.applied_changes:
            self.recorder.write(host, "inventory", change)


def _try_change(change: Callable[..., bool], *args: Any) -> ChangeOutcome:
    try:
        return change(*args)
    except InventoryError as error:
        return f"Task failed: {error.diagnostics[0].message}"


def _with_outcomes(result: TaskResult, outcomes: Sequence[ChangeOutcome]) -> TaskResult:
    """Return `result` with `changed` and `failed` set from `outcomes`, for each item and overall."""
    values = dict(result.result)
    parts: list[dict[str, Any]] = values["results"] if result.looped else [values]
    requests = [part for part in parts if any(key in part for key in _KEYS)]
    for part, outcome in zip(requests, outcomes, strict=False):
        _store_outcome(part, outcome)
    failed = result.failed
    changed = values["changed"] = any(part["changed"] for part in requests)
    if errors := [outcome for outcome in outcomes if isinstance(outcome, str)]:
        failed = values["failed"] = True
        values["msg"] = "One or more items failed" if result.looped else errors[0]
    return replace(result, result=values, changed=changed, failed=failed, ignored=result.ignored and failed)


def _store_outcome(part: dict[str, Any], outcome: ChangeOutcome) -> None:
    """Write `outcome` into `part`, the task or item result that requested the change.

    If `changed_when` has already decided `changed`, that value is kept.
    """
    if isinstance(outcome, str):
        for key in (*_KEYS, "parent_groups"):
            part.pop(key, None)
        part.update(changed=False, failed=True, msg=outcome)
    elif not isinstance(part.get("changed_when_result"), bool):
        part["changed"] = outcome and part.get("changed", True)
