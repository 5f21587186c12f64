"""Check the names of the groups that `add_host` and `group_by` create."""

from __future__ import annotations

from typing import TYPE_CHECKING

from pyplay.actions.base import ActionFailed
from pyplay.inventory.model import INVALID_IN_GROUP_NAMES
from pyplay.variables.hostvars import HostVars
from pyplay.variables.trust import resolve_tracking_data

if TYPE_CHECKING:
    from pyplay.actions.base import ActionCall


async def refuse_host_names(call: ActionCall, option: str, groups: list[str], member: str) -> None:
    """Raise ActionFailed if data gave one of `groups` the name of a host other than their new `member`.

    The group would replace that host in patterns such as `localhost` and `all:!db1`.
    """
    hosts = call.templar.scope.get("hostvars")
    if not isinstance(hosts, HostVars):
        return
    spellings = (name for group in groups for name in (group, INVALID_IN_GROUP_NAMES.sub("_", group)))
    name = next((name for name in spellings if name != member and name in hosts), None)
    raw = call.task.args.get(option, call.args.get(option))
    if name is not None and (await call.render(resolve_tracking_data, raw, call.templar))[1]:
        raise ActionFailed(
            f"the group name '{name}' comes from a result or a fact, and is the name of another host. Give the "
            "group a prefix, as in `os_{{ ansible_facts.os_family }}`"
        )
