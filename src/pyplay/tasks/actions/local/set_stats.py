"""set_stats: set values for the recap at the end of the run."""

from collections.abc import Mapping
from typing import Any

from pyplay.base.source.booleans import read_boolean
from pyplay.base.source.shapes import ModuleOptions, Result
from pyplay.base.source.text import SourceMap, Trusted
from pyplay.language.playbook.fields import VARIABLE_NAME_RULES, invalid_name, is_variable_name
from pyplay.language.templating.syntax import is_template
from pyplay.tasks.actions.base import REQUEST_KEY, ActionCall, ActionFailed
from pyplay.tasks.actions.options import Options

TRAITS = {"terse_errors": True, "ordered": True, "fence": True}
OPTIONS = {
    "options": {
        "data": {"type": "raw", "nullable": True, "doc": "A mapping of names to values."},
        "per_host": {"type": "raw", "default": False, "doc": "Keep separate values for each host."},
        "aggregate": {
            "type": "raw",
            "default": True,
            "null_counts": True,
            "doc": "Add to existing values instead of replacing them.",
        },
    },
    "check_mode": "full",
    "diff": False,
    "platforms": "all",
    "returns": {"ansible_stats": "The values and how they are aggregated."},
}
_OPTIONS = Options("set_stats", OPTIONS)


async def run(call: ActionCall) -> Result:
    """Return the values as `ansible_stats`; the controller adds them up."""
    args = _OPTIONS.check(call.args)
    data = args.get("data", {})
    if not isinstance(data, Mapping):
        raise ActionFailed("The 'data' option needs to be a dictionary/hash")
    values = await call.render(_render_keys, call, data)
    stats: dict[str, Any] = {
        "data": values,
        "per_host": _flag(args, "per_host", default=False),
        "aggregate": _flag(args, "aggregate", default=True),
    }
    return {REQUEST_KEY: "stats", "ansible_stats": stats}


def _render_keys(call: ActionCall, data: Mapping[Any, Any]) -> dict[str, Any]:
    """Return `data` with templates in its keys rendered. Only keys that are written in the task itself are rendered."""
    values: dict[str, Any] = {}
    raw_data = call.task.args.get("data")
    origins = raw_data.key_origins if isinstance(raw_data, SourceMap) else {}
    for raw, value in data.items():
        name: Any = call.templar.resolve(Trusted(raw, origins[raw])) if raw in origins and is_template(raw) else raw
        if not is_variable_name(name):
            raise ActionFailed(f"{invalid_name(name)}: {VARIABLE_NAME_RULES}")
        if not name.startswith("_ansible_"):
            values[str(name)] = value
    return values


def _flag(args: ModuleOptions, option: str, *, default: bool) -> bool:
    """Return a boolean option. Text that is not a boolean counts as false (observed with ansible-core 2.21)."""
    value = args.get(option)
    return default if value is None else read_boolean(value) is True
