"""Check the names of variables and groups that `set_fact`, `add_host` and `group_by` do not spell out."""

from typing import Any

from pyplay.base.source.reads import with_computed_name
from pyplay.base.source.text import Trusted
from pyplay.language.inventory.model import INVALID_IN_GROUP_NAMES
from pyplay.language.variables.hostvars import HostVars
from pyplay.language.variables.trust import resolve_tracking_data
from pyplay.tasks.actions.base import ActionCall, ActionFailed

_MAPPINGS = ("_raw_params", "_variable_params")  # the arguments that may be a template for a whole mapping


async def value_to_store(call: ActionCall, name: Any, value: Any, raw_name: Any = None) -> Any:
    """Return `value`, or if a host may have chosen the variable's `name`, what `with_computed_name` makes of it.

    `raw_name` is the template that has returned `name`, if any.
    """
    if str(name) in call.task.args or isinstance(name, Trusted):
        return value
    guarded = with_computed_name(str(name), value)
    if guarded is value:
        return value
    raws = [call.task.args[key] for key in _MAPPINGS if key in call.task.args] if raw_name is None else [raw_name]
    return value if raws and not (await call.render(resolve_tracking_data, raws, call.templar))[1] else guarded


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
