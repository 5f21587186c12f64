"""add_host: put a host and its groups into the run's inventory."""

import re
from typing import Any

from pyplay.base.source.shapes import Result, is_scope_name
from pyplay.language.variables.hostvars import names_only_a_group
from pyplay.language.variables.trust import resolve_tracking_data
from pyplay.tasks.actions.base import REQUEST_KEY, ActionCall, ActionRefused
from pyplay.tasks.actions.local.computed_names import refuse_host_names, value_to_store
from pyplay.tasks.actions.options import Options, strings

TRAITS = {
    "once_per_batch": True,
    "sets_variables": True,
    "args_are_variables": True,
    "changes_inventory": True,
    "loads_variables": True,
}
OPTIONS = {
    "options": {
        "name": {
            "type": "str",
            "required": True,
            "aliases": ["host", "hostname"],
            "doc": "The host; `name:port` sets its port.",
        },
        "groups": {
            "type": "list",
            "elements": "str",
            "aliases": ["group", "groupname"],
            "doc": "The host's groups, created if missing.",
        },
    },
    "others": "taken",  # variables of the host
    "check_mode": "full",
    "diff": False,
    "platforms": "all",
    "returns": {"add_host": "The host, its groups and variables."},
}
_OPTIONS = Options("add_host", OPTIONS)

_NAME_OPTIONS = ("name", "hostname", "host")
_GROUP_OPTIONS = ("groups", "groupname", "group")
_NON_VARIABLE_OPTIONS = frozenset({"name", "hostname", "groups", "groupname"})
"""Options that do not become variables of the host.

As in Ansible, the aliases `host` and `group` do become variables.
"""

_HOST_AND_PORT = re.compile(r"(?P<name>\[[^\]]+\]|[^:\[\]]+):(?P<port>\d+)")


async def run(call: ActionCall) -> Result:
    """Return the host, its groups and variables; the controller changes the inventory."""
    args = call.args
    raw_name = next((args[key] for key in _NAME_OPTIONS if args.get(key)), None)
    if not raw_name:
        raise ActionRefused("name, host or hostname needs to be provided")
    if not is_scope_name(str(raw_name)):
        raise ActionRefused("the host name is too long, or contains unprintable characters")
    _OPTIONS.check(args)
    name, variables = _split_port(str(raw_name))
    await _refuse_group_name(call, name)
    secrets = call.templar.environment.secrets
    # The name contains a secret. Host names are masked only in the final output, so mask the whole name there.
    if secrets.mask_unless_hidden(name) != secrets.mask_originals(name):
        secrets.add(name)
    for key, value in args.items():
        if key not in _NON_VARIABLE_OPTIONS:
            variables[key] = await value_to_store(call, key, value)
    groups: list[str] = []
    for key in _GROUP_OPTIONS:
        await refuse_host_names(call, key, strings(args, key), name)
        groups += strings(args, key)
    return {
        "changed": True,
        REQUEST_KEY: "add_host",
        "add_host": {"host_name": name, "groups": list(dict.fromkeys(groups)), "host_vars": variables},
    }


async def _refuse_group_name(call: ActionCall, name: str) -> None:
    """Raise ActionRefused if data gave a new host the name of a group. The host would get that group's plays."""
    if not names_only_a_group(call.templar.scope.get("hostvars"), name):
        return
    raws = [call.task.args.get(key, call.args[key]) for key in _NAME_OPTIONS if call.args.get(key)]
    if (await call.render(resolve_tracking_data, raws[0], call.templar))[1]:
        raise ActionRefused(f"the host name '{name}' comes from a result or a fact, and is the name of a group")


def _split_port(text: str) -> tuple[str, dict[str, Any]]:
    """Split `text` into the host name and, if it has a port, the port variable."""
    match = _HOST_AND_PORT.fullmatch(text)
    if match is None:
        return text, {}
    return match["name"].strip("[]"), {"ansible_ssh_port": int(match["port"])}
