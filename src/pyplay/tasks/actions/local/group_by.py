"""group_by: put the host into a group named by a value."""

from pyplay.base.source.shapes import Result
from pyplay.tasks.actions.base import GROUP_KEY, REQUEST_KEY, ActionCall, ActionFailed
from pyplay.tasks.actions.local.computed_names import refuse_host_names
from pyplay.tasks.actions.options import Options, strings

TRAITS = {
    "terse_errors": True,
    "ordered": True,
    "sets_variables": True,
    "changes_inventory": True,
    "loads_variables": True,
}
OPTIONS = {
    "options": {
        "key": {"type": "str", "required": True, "doc": "Name of the group; with spaces, also the name with dashes."},
        "parents": {
            "type": "list",
            "elements": "str",
            "default": ["all"],
            "doc": "The parent groups; spaces become dashes.",
        },
    },
    "check_mode": "full",
    "diff": False,
    "platforms": "all",
    "returns": {"add_group": "The group, with dashes for spaces.", "parent_groups": "The parent groups."},
}
_OPTIONS = Options("group_by", OPTIONS)


async def run(call: ActionCall) -> Result:
    """Return the group and its parents; the controller changes the inventory."""
    if call.args.get("key") in (None, ""):
        raise ActionFailed("the 'key' param is required when using group_by")
    args = _OPTIONS.check(call.args)
    group = _with_dashes(str(args["key"])) if call.settings.accepts_legacy_syntax else str(args["key"])
    parents = [_with_dashes(name) for name in strings(args, "parents")]
    dashed = _with_dashes(group)
    await refuse_host_names(call, "key", list(dict.fromkeys([group, dashed])), call.host)
    await refuse_host_names(call, "parents", parents, call.host)
    result = {
        "changed": True,
        REQUEST_KEY: "add_group",
        GROUP_KEY: group,
        "add_group": dashed,
        "parent_groups": parents,
    }
    if dashed != group:
        hint = "ansible-core makes only the first: add `| replace(' ', '-')` to the key"
        result["warnings"] = [f"the host joins the groups '{group}' and '{dashed}'; {hint}"]
    return result


def _with_dashes(text: str) -> str:
    return text.replace(" ", "-")
