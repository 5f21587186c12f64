"""Check the variables that `set_fact` and `add_host` set under names that the task does not spell out."""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

from pyplay.source.reads import with_computed_name
from pyplay.source.text import Trusted
from pyplay.variables.trust import resolve_tracking_data

if TYPE_CHECKING:
    from pyplay.actions.base import ActionCall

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
