"""validate_argument_spec: check variables against a specification, as roles with `argument_specs` do."""

from collections.abc import Iterator, Mapping
from typing import Any

from pyplay.base.source.shapes import Result, is_list, is_map
from pyplay.language.templating.omit import OMIT
from pyplay.language.templating.scope import MISSING
from pyplay.remote.module_utils.no_log import texts_in
from pyplay.remote.module_utils.options import validate  # pyright: ignore[reportUnknownVariableType]  # host-side code has no full types
from pyplay.tasks.actions.base import ActionCall, ActionFailed
from pyplay.tasks.actions.options import Options
from pyplay.tasks.actions.spec import is_unset, null_warning

TRAITS = {"fence": True}
OPTIONS = {
    "options": {
        "argument_spec": {"type": "raw", "required": True, "doc": "Options by name, as in `meta/argument_specs.yml`."},
        "provided_arguments": {"type": "raw", "doc": "Values that override variables of the same name."},
        "validate_args_context": {"type": "raw", "doc": "Returned unchanged in the result."},
        "mutually_exclusive": {"type": "raw", "doc": "Lists of mutually exclusive names."},
        "required_together": {"type": "raw", "doc": "Lists of names that must be given together."},
        "required_one_of": {"type": "raw", "doc": "Lists of names, at least one of which must be given."},
        "required_if": {
            "type": "raw",
            "doc": "Lists of [name, value, names]: if `name` has that value, `names` are required.",
        },
        "required_by": {"type": "raw", "doc": "Maps a name to the names that must be given with it."},
    },
    "others": "ignored",  # as in Ansible
    "check_mode": "full",
    "diff": False,
    "platforms": "all",
    "returns": {"argument_errors": "One message for each error."},
}
_OPTIONS = Options("validate_argument_spec", OPTIONS)

_RULES = ("mutually_exclusive", "required_together", "required_one_of", "required_if", "required_by")


async def run(call: ActionCall) -> Result:
    """Check the variables that `argument_spec` names. Raises ActionFailed if any of them is invalid.

    A value in `provided_arguments` is used instead of the variable of the same name.
    """
    args = call.args
    if "argument_spec" not in args:
        raise ActionFailed('"argument_spec" arg is required in args: %s' % sorted(args))  # noqa: UP031  # avoids nested quotes
    args = _OPTIONS.check(args)
    spec: Any = args["argument_spec"]
    provided: Any = call.args.get("provided_arguments", {})
    if not isinstance(spec, Mapping) or not isinstance(provided, Mapping):
        raise ActionFailed("argument_spec and provided_arguments need to be mappings")
    context: Any = args.get("validate_args_context") or {}
    values = await call.render(_values_to_check, call, spec, provided)
    options = options_of(spec)
    checked: Any = validate({"options": options, **{rule: args[rule] for rule in _RULES if rule in args}}, values)
    warnings: list[str] = []
    for name, option, value in _values_by_option(options, values):
        for secret in texts_in(value) if option.get("no_log") else ():
            call.templar.environment.secrets.add(secret)
        if value is None and is_unset(value, option) and (warning := null_warning(name, {**option, "default": None})):
            warnings.append(warning)  # it names no default, since the variable stays null
    if not checked.faults:
        passed: Result = {"msg": "The arg spec validation passed", "validate_args_context": context}
        return passed | ({"warnings": warnings} if warnings else {})
    faults = [str(fault) for fault in checked.faults]
    raise ActionFailed(
        "Validation of arguments failed:\n" + "\n".join(faults),
        argument_errors=faults,
        argument_spec_data=spec,
        validate_args_context=context,
    )


def _values_by_option(options: Mapping[str, Any], values: Any) -> Iterator[tuple[str, Mapping[str, Any], Any]]:
    """Yield the name, the option and the value or default of each option, at any depth, whether or not it is valid."""
    for name, option in options.items() if is_map(values) else ():
        given = [values[key] for key in (name, *(option.get("aliases") or ())) if key in values]
        for value in given or filter(None, [option.get("default")]):
            yield name, option, value
            for member in value if is_list(value) else [value]:
                yield from _values_by_option(option.get("options") or {}, member)


def _values_to_check(call: ActionCall, spec: Mapping[str, Any], provided: Mapping[str, Any]) -> dict[str, Any]:
    """Return the values to check: the defined variables and aliases, plus `provided`."""
    values: dict[str, Any] = {}
    for name, option in spec.items():
        for candidate in (name, *(option.get("aliases") or ())):
            raw = call.templar.scope.get(candidate)
            value = MISSING if raw is MISSING else call.templar.resolve(raw)
            if value is not MISSING and value is not OMIT:
                values[candidate] = value
    return {**values, **provided}


def options_of(spec: Any) -> dict[str, Any]:
    """Convert an argument spec to the form of our modules' OPTIONS. As in Ansible, `suboptions` is ignored.

    Raises ActionFailed unless `spec` is a mapping of mappings.
    """
    options: dict[str, Any] = {}
    if not isinstance(spec, Mapping):
        raise ActionFailed("options of an argument_spec need to be a mapping")
    for name, option in spec.items():  # pyright: ignore[reportUnknownVariableType]  # checked below
        if not isinstance(option, Mapping):
            raise ActionFailed(f"argument_spec: {name} needs to be a mapping")
        converted: dict[str, Any] = {str(key): value for key, value in option.items() if key != "suboptions"}  # pyright: ignore[reportUnknownVariableType, reportUnknownArgumentType]  # checked by validate
        if "options" in option:
            converted["options"] = options_of(option["options"])
        is_choice_of_texts = converted.get("choices") and converted.get("type", "str") in ("str", "path", "raw")
        if converted.get("required") or (converted.get("default") is not None and not is_choice_of_texts):
            # As in Ansible, an explicit null is then validated. For an optional choice of texts it only gets a warning.
            converted["null_counts"] = True
        options[str(name)] = converted  # pyright: ignore[reportUnknownArgumentType]  # a name
    return options
