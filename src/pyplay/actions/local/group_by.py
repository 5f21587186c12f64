"""group_by: put the host into a group named by a value."""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

from pyplay.actions.base import REQUEST_KEY, ActionFailed
from pyplay.actions.options import Options, strings
from pyplay.inventory.model import INVALID_IN_GROUP_NAMES
from pyplay.variables.hostvars import HostVars
from pyplay.variables.trust import resolve_tracking_data

if TYPE_CHECKING:
    from pyplay.actions.base import ActionCall

OPTIONS = {
    "options": {
        "key": {"type": "str", "required": True, "doc": "Name of the group; spaces become dashes."},
        "parents": {"type": "list", "elements": "str", "default": ["all"], "doc": "The parent groups."},
    },
    "check_mode": "full",
    "diff": False,
    "platforms": "all",
    "returns": {"add_group": "The group.", "parent_groups": "The parent groups."},
}
_OPTIONS = Options("group_by", OPTIONS)


async def run(call: ActionCall) -> dict[str, Any]:
    """Return the group and its parents; the controller changes the inventory."""
    if call.args.get("key") in (None, ""):
        raise ActionFailed("the 'key' param is required when using group_by")
    args = _OPTIONS.check(call.args)
    group = _group_name(str(args["key"]))
    parents = [_group_name(name) for name in strings(args, "parents") or ["all"]]
    await _refuse_host_names(call, "key", [group])
    await _refuse_host_names(call, "parents", parents)
    return {"changed": True, REQUEST_KEY: "add_group", "add_group": group, "parent_groups": parents}


async def _refuse_host_names(call: ActionCall, option: str, groups: list[str]) -> None:
    """Raise ActionFailed if data gave one of `groups` the name of another host.

    The group would replace that host in patterns such as `localhost` and `all:!db1`.
    """
    hosts = call.templar.scope.get("hostvars")
    if not isinstance(hosts, HostVars):
        return
    spellings = (name for group in groups for name in (group, INVALID_IN_GROUP_NAMES.sub("_", group)))
    name = next((name for name in spellings if name != call.host and name in hosts), None)
    raw = call.task.args.get(option, call.args.get(option))
    if name is not None and (await call.render(resolve_tracking_data, raw, call.templar))[1]:
        raise ActionFailed(
            f"the group name '{name}' comes from a result or a fact, and is the name of another host. Give the "
            "group a prefix, as in `key: os_{{ ansible_facts.os_family }}`"
        )


def _group_name(text: str) -> str:
    return text.replace(" ", "-")
