"""Check the variables of a statically imported role against its `argument_specs`, before the run starts.

This finds invalid literal values in role parameters, extra vars and `vars`. It also finds required variables that are
not defined anywhere.
"""

import re
from collections.abc import Callable, Iterator, Mapping
from typing import Any

from pyplay.base.diagnostics.model import Diagnostic
from pyplay.base.source.shapes import Variables, is_list, is_map
from pyplay.base.source.text import SourceMap, origin_of
from pyplay.language.playbook.model import Role, Task
from pyplay.run.checks.options import is_unknown, item_with_origin
from pyplay.tasks.actions.base import ActionFailed
from pyplay.tasks.actions.local.validate_argument_spec import options_of
from pyplay.tasks.actions.spec import Fault, names_in, validate_args

_UNKNOWN_VALUE = "{{ … }}"  # placeholder for a value that is not known yet
_PATH_PART = re.compile(r"[^.\[\]]+")


def role_diagnostics(
    task: Task, role: Role, extra_vars: Variables, is_missing: Callable[[str], bool]
) -> Iterator[tuple[Diagnostic, bool]]:
    """Yield (error, may be overridden) for each problem with the values passed to `role`.

    The second item is true if a variable that is set during the run could replace the invalid value. `is_missing(name)`
    returns whether a variable is certain to be undefined when the role starts.
    """
    spec: Any = task.args.get("argument_spec")
    if not is_map(spec) or _has_templates(spec):
        return
    try:
        options = options_of(spec)
    except ActionFailed:
        return  # an invalid specification is reported when the task runs
    sources = [role.params, extra_vars, task.vars, *reversed(task.block_vars)]
    names = names_in(options)
    source_of = {name: source for source in reversed(sources) for name in names if name in source}
    values: dict[str, Any] = {name: source[name] for name, source in source_of.items()}
    for name, option in options.items():
        aliases = [alias for alias, canonical in names.items() if canonical == name]
        if option.get("required") and source_of.keys().isdisjoint(aliases) and not all(map(is_missing, aliases)):
            values[name] = _UNKNOWN_VALUE
    for fault in validate_args({"options": options}, values, is_unknown).faults:
        source = source_of.get(next(iter(_PATH_PART.findall(fault.option)), ""), {})
        is_final = not source or source is role.params or source is extra_vars
        yield _diagnostic(fault, task, role, source), not is_final


def _diagnostic(fault: Fault, task: Task, role: Role, source: Mapping[str, Any]) -> Diagnostic:
    """Return a diagnostic located at the value, or at the role reference if the value is missing."""
    parts: list[str] = _PATH_PART.findall(fault.option)
    key = parts[0] if parts else ""
    origin = source.key_origins.get(key) if isinstance(source, SourceMap) else None
    value = source.get(key)
    for part in parts[1:]:
        inner, place = item_with_origin(value, part)
        if inner is None:
            break
        value, origin = inner, place or origin
    origin = origin_of(value) or origin or task.origin
    secret = is_map(spec := task.args["argument_spec"].get(key)) and spec.get("no_log")
    message = "invalid value for this option" if secret and fault.code != "missing-option" else fault.message
    return Diagnostic(fault.code, f"role '{role.name}': {message}", origin, help="" if secret else fault.help, key=key)


def _has_templates(value: Any) -> bool:
    if is_map(value):
        return any(map(_has_templates, value.values()))
    return any(map(_has_templates, value)) if is_list(value) else is_unknown(value)
