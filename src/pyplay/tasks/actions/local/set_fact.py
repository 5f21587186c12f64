"""set_fact: set variables of a host for the rest of the run."""

from typing import Any

from pyplay.base.source.shapes import Result
from pyplay.language.playbook.fields import VARIABLE_NAME_RULES, invalid_name, is_variable_name
from pyplay.language.templating.syntax import is_template
from pyplay.tasks.actions.base import ActionCall, ActionRefused
from pyplay.tasks.actions.local.computed_names import value_to_store
from pyplay.tasks.actions.options import Options

TRAITS = {
    "computes": True,
    "layer": "set_facts",
    "sets_variables": True,
    "args_are_variables": True,
    "touches": {"independent": True},
}
OPTIONS = {
    "options": {
        "cacheable": {"type": "bool", "default": False, "doc": "Also store the values in the fact cache, as facts."},
    },
    "others": "taken",  # the variables to set
    "check_mode": "full",
    "diff": False,
    "platforms": "all",
    "returns": {"ansible_facts": "The variables that were set."},
}
_OPTIONS = Options("set_fact", OPTIONS)
_OLD_BOOLEANS = {"true": True, "yes": True, "false": False, "no": False}  # the words that 2.16 stored as booleans


async def run(call: ActionCall) -> Result:
    """Return the values as `ansible_facts`. Raises ActionRefused for invalid names."""
    args = _OPTIONS.check(call.args)
    converts = call.settings.gives_old_values and not call.settings.jinja2_native
    facts: dict[str, Any] = {}
    for name, value in args.items():
        if name != "cacheable":
            if converts and isinstance(value, str):
                value = _OLD_BOOLEANS.get(value.lower(), value)  # noqa: PLW2901  # the same value
            template = name if is_template(name) else None
            rendered = await call.render(call.templar.resolve, template) if template else name
            facts[str(rendered)] = await value_to_store(call, rendered, value, template)
    if not facts:
        raise ActionRefused("No key/value pairs provided, at least one is required for this action to succeed")
    for name in facts:
        if not is_variable_name(name):
            raise ActionRefused(f"{invalid_name(name)}: {VARIABLE_NAME_RULES}")
    facts = {name: value for name, value in facts.items() if not name.startswith("_ansible_")}
    return {"ansible_facts": facts, "_ansible_facts_cacheable": args["cacheable"]}
