"""Apply inventory changes during a run and write them to the log for the workers.

A delta of the layer `inventory` names one change: `add_host` (name, groups, vars), `add_group` (host, group, parents)
or `refresh` (a whole new inventory).
"""

from __future__ import annotations

from dataclasses import field
from typing import TYPE_CHECKING, Any

from pyplay.actions.base import REQUEST_KEY
from pyplay.diagnostics.errors import InventoryError
from pyplay.startup.dataclass import dataclass, replace

if TYPE_CHECKING:
    from collections.abc import Callable, Iterable, Mapping, Sequence

    from pyplay.engine.record import Recorder
    from pyplay.inventory.model import Inventory
    from pyplay.workers.contract.messages import ItemResult, TaskResult

_KEYS = ("add_host", "add_group")  # the result keys that request a change

Verdict = bool | str
"""Whether the request changed anything, or an error message."""


@dataclass(slots=True)
class InventoryChanges:
    """Applies changes to `inventory`. As in Ansible, changes made by tasks survive an inventory refresh.

    Only this class knows whether such a task is `changed`, and whether its request is valid: a cycle of groups fails
    the task.
    """

    recorder: Recorder
    inventory: Inventory
    made: list[tuple[str, dict[str, Any]]] = field(default_factory=list[tuple[str, dict[str, Any]]])
    _early: dict[str, list[Verdict]] = field(default_factory=dict[str, list["Verdict"]])  # item verdicts by host

    def take_item(self, item: ItemResult) -> ItemResult:
        """Apply the change that a loop item requests, if any, and return the item with its outcome."""
        if item.retry or item.result.get(REQUEST_KEY) not in _KEYS:
            return item
        asked = dict(item.result)
        if asked[REQUEST_KEY] == "add_host":
            verdict = _verdict(self.add_host, asked["add_host"])
        else:
            verdict = _verdict(self.add_group, item.host, asked)
        self._early.setdefault(item.host, []).append(verdict)
        _tell(asked, verdict)
        return replace(item, result=asked)

    def take(self, result: TaskResult, hosts: Sequence[str]) -> TaskResult:
        """Apply the changes that a task requests for `hosts`, and return its updated result."""
        if not self._early and not result.add_hosts and not result.add_groups:
            return result
        early = iter(self._early.pop(result.host, ()))
        verdicts = [next(early, None) for _ in (*result.add_hosts, *result.add_groups)]
        for index, call in enumerate(result.add_hosts):
            verdicts[index] = _verdict(self.add_host, call) if verdicts[index] is None else verdicts[index]
        for index, call in enumerate(result.add_groups, len(result.add_hosts)):
            done = hosts if verdicts[index] is None else hosts[1:]
            made = [verdicts[index] or False, *(_verdict(self.add_group, host, call) for host in done)]
            verdicts[index] = next((verdict for verdict in made if isinstance(verdict, str)), any(made))
        return _judged(result, [verdict or False for verdict in verdicts]) if verdicts else result

    def add_host(self, call: Mapping[str, Any]) -> bool:
        """Add the host of one add_host call: `host_name`, `groups`, `host_vars` as the module returns them.

        Returns whether that changed anything.
        """
        name = str(call["host_name"])
        change: dict[str, Any] = {
            "name": name,
            "groups": [str(group) for group in call.get("groups") or ()],
            "vars": dict(call.get("host_vars") or {}),
        }
        known = self.inventory.hosts.get(name)
        changed = known is None or any(
            key not in known.vars or known.vars[key] != value for key, value in change["vars"].items()
        )
        changed = changed or not self._are_members(name, change["groups"])
        self._make(name, {"add_host": change})
        return changed

    def add_group(self, host: str, call: Mapping[str, Any]) -> bool:
        """Put `host` into the group of one group_by call: `add_group` and `parent_groups` as the module returns them.

        Returns whether that changed anything. Raises InventoryError if the group would become its own ancestor.
        """
        parents = [str(group) for group in call.get("parent_groups") or ()]
        change: dict[str, Any] = {"host": host, "group": str(call["add_group"]), "parents": parents}
        group = self.inventory.groups.get(self.inventory.group_name(change["group"]))
        changed = not self._are_members(host, [change["group"]])
        changed = changed or (group is not None and any(parent not in group.parents for parent in parents))
        self._make(host, {"add_group": change})
        return changed

    def _are_members(self, host: str, groups: Iterable[str]) -> bool:
        """Whether `host` is in all of `groups` already."""
        known = self.inventory.groups
        names = [self.inventory.group_name(group) for group in groups]
        return all(name in known and host in known[name].hosts for name in names)

    def _make(self, host: str, change: dict[str, Any]) -> None:
        self.made.append((host, change))
        self.recorder.write(host, "inventory", change)

    def refresh(self, inventory: Inventory) -> None:
        """Switch to the reloaded `inventory` and reapply the changes that tasks made."""
        self.recorder.write("", "inventory", {"refresh": inventory})
        for host, change in self.made:
            self.recorder.write(host, "inventory", change)


def _verdict(make: Callable[..., bool], *asked: Any) -> Verdict:
    try:
        return make(*asked)
    except InventoryError as error:
        return f"Task failed: {error.diagnostics[0].message}"


def _judged(result: TaskResult, verdicts: Sequence[Verdict]) -> TaskResult:
    """Return `result` with `changed` and `failed` set from `verdicts`, for each item and overall."""
    values = dict(result.result)
    parts: list[dict[str, Any]] = values["results"] if result.looped else [values]
    asked = [part for part in parts if any(key in part for key in _KEYS)]
    for part, verdict in zip(asked, verdicts, strict=False):
        _tell(part, verdict)
    failed = result.failed
    changed = values["changed"] = any(part["changed"] for part in asked)
    if faults := [verdict for verdict in verdicts if isinstance(verdict, str)]:
        failed = values["failed"] = True
        values["msg"] = "One or more items failed" if result.looped else faults[0]
    return replace(result, result=values, changed=changed, failed=failed, ignored=result.ignored and failed)


def _tell(part: dict[str, Any], verdict: Verdict) -> None:
    """Write `verdict` into the result that requested the change; `changed_when` takes precedence."""
    if isinstance(verdict, str):
        for key in (*_KEYS, "parent_groups"):
            part.pop(key, None)
        part.update(changed=False, failed=True, msg=verdict)
    elif not isinstance(part.get("changed_when_result"), bool):
        part["changed"] = verdict and part.get("changed", True)
