"""Validate the value of one keyword, and convert it to the form that the model stores.

Each keyword has a type (`Takes`) in `keywords.py`, and `READERS` maps each type to its conversion function. These
functions raise BadValueError, which `read_field` turns into an error or warning with a location.
"""

import re
from collections.abc import Callable, Iterator, Mapping
from typing import Any

from pyplay.base.diagnostics.model import Origin
from pyplay.base.diagnostics.suggest import did_you_mean
from pyplay.base.source.booleans import read_boolean
from pyplay.base.source.combining import add_vars
from pyplay.base.source.reserved import RESERVED_TAGS, reserved_variables
from pyplay.base.source.shapes import is_list, is_map
from pyplay.base.source.text import SourceMap, Trusted, origin_of
from pyplay.language.playbook.keywords import LOOP_CONTROL, TASK, Keyword, Takes, keywords_of
from pyplay.language.playbook.model import DependsOn, LoopControl
from pyplay.language.playbook.workspace import Workspace, is_template


class BadValueError(ValueError):
    """A value is invalid for its keyword; `hint` suggests a fix."""

    def __init__(self, message: str, hint: str = "", origin: Origin | None = None) -> None:
        self.hint, self.origin = hint, origin
        super().__init__(message)

    def message_for(self, keyword: str) -> str:
        """Return the error message, with the name of `keyword` added."""
        return f"'{keyword}' {self}"


class MisplacedKeyError(BadValueError):
    """A task keyword is indented too far, so that it is nested in the value of another keyword."""

    def __init__(self, key: str, origin: Origin | None) -> None:
        self.key = key
        super().__init__(f"has no option '{key}'", f"'{key}' is a task keyword", origin)


class BadNameError(BadValueError):
    """A value is not a valid variable name."""

    def __init__(self, name: Any, origin: Origin | None = None) -> None:
        super().__init__(invalid_name(name), VARIABLE_NAME_RULES, origin)

    def message_for(self, keyword: str) -> str:
        """Return the error message, with the name of `keyword` added."""
        return f"{self} in '{keyword}'"


def read_field(
    workspace: Workspace, row: Keyword, value: Any, origin: Origin | None, *, defer_errors: bool = False
) -> Any:
    """Validate and convert the `value` of a keyword. If it is invalid, record an error at `origin` and return None.

    `row` is the keyword's row in the keyword table.

    If `defer_errors` is true and the keyword is only evaluated at run time, an invalid value is kept and merely causes
    a warning. The task then fails when it runs, unless its conditions skip it (observed with ansible-core 2.21).
    """
    if row.takes is Takes.VARS:
        value = merged_vars(workspace, value, origin)
    elif row.takes is Takes.CONDITIONS and workspace.settings.gives_old_values:
        value = [_old_condition(workspace, condition) for condition in _list(value)]
    try:
        parsed = READERS[row.takes](value)
    except BadValueError as error:
        if row.bad_value == "dropped":
            _warn(workspace, row.name, error, value, origin, consequence="it is ignored")
            return tuple(item for item in _list(value) if is_map(item) or is_template(item))
        if defer_errors and row.takes in _RUN_TIME_TYPES and row.bad_value != "fatal":
            _warn(workspace, row.name, error, value, origin)
            return _list(value) if row.takes is Takes.CONDITIONS else value
        place, length = _error_location(error, value, origin)
        hint = error.hint
        if isinstance(error, MisplacedKeyError) and origin is not None:
            hint, length = f"{hint}: indent it by {origin.column - 1} spaces", len(error.key)
        workspace.error("bad-value", error.message_for(row.name), place, hint=hint, length=length)
        return None
    if row.takes in (Takes.VARS, Takes.NAME):
        _warn_about_reserved_names(workspace, parsed if is_map(parsed) else {parsed: None})
    elif row.takes is Takes.TAGS:
        _warn_about_reserved_tags(workspace, parsed, value, origin)
    if isinstance(parsed, LoopControl):
        for name, error in _loop_control_errors(parsed):
            _warn(workspace, f"loop_control.{name}", error, getattr(parsed, name), parsed.origin or origin)
    return parsed


def merged_vars(workspace: Workspace, value: Any, origin: Origin | None = None) -> Any:
    """Return the value of `vars` as one mapping if it is a list of mappings, which is an old form."""
    if not (is_list(value) and all(map(is_map, value))):
        return value
    workspace.old_form("vars-list", origin or origin_of(value), length=len("vars") if origin else 0)
    merged = SourceMap(origin=origin_of(value))
    for part in value:
        add_vars(merged, part, merging=workspace.settings.hash_behaviour == "merge")
        merged.key_origins.update(getattr(part, "key_origins", {}))
    return merged


def _old_condition(workspace: Workspace, condition: Any) -> Any:
    """Return `condition`, or its truth value if it is a list or mapping: ansible-core 2.16 did not look inside."""
    if not (is_list(condition) or is_map(condition)):
        return condition
    message = f"the condition is {describe(condition)}, so it is always {str(bool(condition)).lower()}"
    workspace.warn("broken-condition", message, origin_of(condition), hint="write an expression, in quotes")
    return bool(condition)


def _warn_about_reserved_names(workspace: Workspace, variables: Mapping[Any, Any]) -> None:
    for warning in reserved_variables(variables):
        workspace.services.warn(warning)


def _warn_about_reserved_tags(workspace: Workspace, tags: tuple[Any, ...], value: Any, origin: Origin | None) -> None:
    for tag in tags:
        if tag in RESERVED_TAGS:
            message = f"the tag '{tag}' has a special meaning when tags are selected"
            place = origin_of(tag) or origin_of(value) or origin
            workspace.warn("reserved-name", message, place, hint="rename it")


def _warn(
    workspace: Workspace,
    name: str,
    error: BadValueError,
    value: Any,
    origin: Origin | None,
    *,
    consequence: str = "the task will fail",
) -> None:
    place, length = _error_location(error, value, origin)
    workspace.warn("bad-value", f"{error.message_for(name)}: {consequence}", place, hint=error.hint, length=length)


def _error_location(error: BadValueError, value: Any, origin: Origin | None) -> tuple[Origin | None, int]:
    length = len(value) if isinstance(value, str) and "\n" not in value else 0
    return error.origin or origin_of(value) or origin, length


def describe(value: Any) -> str:
    """Describe `value` for an error message."""
    if is_map(value):
        return "a mapping"
    if is_list(value):
        return "a list"
    if value is None:
        return "nothing"
    if isinstance(value, bool):
        return f"'{str(value).lower()}'"
    return f"'{value}'"


def key_hint(value: Any) -> str:
    """Suggest a fix for a string that was meant as a mapping: both `a:1` and `a 1` should be `a: 1`."""
    match = re.fullmatch(r"([A-Za-z_]\w*)(?::(\S.*)| +(\S.*))", value) if isinstance(value, str) else None
    return f"write: {match[1]}: {match[2] or match[3]}" if match else ""


VARIABLE_NAME_RULES = (
    "names start with a letter or underscore and contain only ASCII letters, digits and underscores; true, false, "
    "none and not are reserved"
)


def invalid_name(name: Any) -> str:
    """Return the message for an invalid variable name. Users' scripts may match on its first words."""
    return f"Invalid variable name {describe(name)}"


_RESERVED_WORDS = frozenset(("True", "False", "None", "true", "false", "none", "not"))


def is_variable_name(name: Any) -> bool:
    """Whether `name` is a valid name for a variable.

    Source: the Ansible documentation, "Creating valid variable names", and observed with ansible-core 2.21.
    """
    return isinstance(name, str) and name.isidentifier() and name.isascii() and name not in _RESERVED_WORDS


def _any(value: Any) -> Any:
    return value


def _bool(value: Any) -> Any:
    if isinstance(value, bool) or is_template(value):
        return value
    boolean = read_boolean(value)
    if boolean is None:
        hint = did_you_mean(value, ("true", "false", "yes", "no")) if isinstance(value, str) else ""
        raise BadValueError(f"takes true or false, not {describe(value)}", hint)
    return boolean


def _number(value: Any) -> Any:
    if is_template(value) or isinstance(value, (int, float)):
        return int(value) if isinstance(value, bool) else value
    if isinstance(value, str):
        text = value.strip().removesuffix("%")
        try:
            number = float(text)
        except ValueError:
            pass
        else:
            return int(number) if number.is_integer() and "." not in text else number
    raise BadValueError(f"takes a number, not {describe(value)}")


def _int(value: Any) -> Any:
    number = _number(value)
    if isinstance(number, float):
        if not number.is_integer():
            raise BadValueError(f"takes an integer, not {describe(value)}")
        return int(number)
    return number


def _text(value: Any) -> Any:
    if isinstance(value, str):
        return value
    if is_map(value) or is_list(value):
        hint = "quote strings that contain ': ' or start with '{' or '['"
        raise BadValueError(f"takes a string, not {describe(value)}", hint)
    # A number gets the trust of the text that it stands for. Other values may hold text that a host chose.
    return Trusted(str(value)) if isinstance(value, (int, float)) else str(value)


def _name(value: Any) -> Any:
    """Validate the value of `register`: a variable name, or a mapping of variable names to expressions."""
    for name in value if is_map(value) else (value,):
        if not is_variable_name(name):
            raise BadNameError(name)
        if name == "_task":
            raise BadValueError("cannot use '_task', which is reserved for the running task", "rename the variable")
    return value


def _list(value: Any) -> tuple[Any, ...]:
    return tuple(value) if is_list(value) else (value,)


def _plain_list(value: Any) -> tuple[Any, ...]:
    if is_map(value):
        raise BadValueError("takes a list, not a mapping", "start each item with '- '")
    return _list(value)


def _texts(value: Any) -> tuple[Any, ...]:
    if is_map(value):
        raise BadValueError("takes a string or a list of strings, not a mapping")
    return tuple(_text(item) for item in _list(value) if item is not None)


def _task_names(value: Any) -> tuple[DependsOn]:
    if any(map(is_map, _list(value))):
        raise BadValueError("takes task names, not a mapping", "write role:NAME without a space, or quote the name")
    return (DependsOn(_texts(value)),)


def _tags(value: Any) -> tuple[Any, ...]:
    """Return the individual tags.

    A single string is split at commas, but the items of a list are not (observed with ansible-core 2.21).
    """
    if isinstance(value, str) and not is_template(value):
        return tuple(dict.fromkeys(part for part in (word.strip() for word in value.split(",")) if part))
    if not (value is None or isinstance(value, str) or is_list(value) or is_map(value)):
        raise BadValueError(f"takes a string or a list of strings, not {describe(value)}", f"quote it: '{value}'")
    return tuple(dict.fromkeys(_texts(value)))


def _map(value: Any) -> Any:
    if is_map(value) or is_template(value):
        return value
    raise BadValueError(f"takes a mapping, not {describe(value)}", key_hint(value))


def _maps(value: Any) -> tuple[Any, ...]:
    return tuple(_map(item) for item in _list(value) if item is not None)


def _conditions(value: Any) -> tuple[Any, ...]:
    conditions = tuple(item for item in _list(value) if item is not None)
    for item in conditions:
        if is_map(item) or is_list(item):
            raise BadValueError(
                f"takes expressions, not {describe(item)}",
                "quote an expression that contains ': ', '{' or '['",
                origin_of(item),
            )
    return conditions


def _vars(value: Any) -> Any:
    if not is_map(value):
        raise BadValueError(
            f"takes a mapping of variables, not {describe(value)}", key_hint(value) or "write 'name: value' below it"
        )
    variables: dict[Any, Any] = value
    for name in variables:
        if not is_variable_name(name):
            origins: Mapping[Any, Origin] = value.key_origins if isinstance(value, SourceMap) else {}
            raise BadNameError(name, origins.get(name))
    return variables


def _loop_control(value: Any) -> Any:
    if not is_map(value):
        raise BadValueError(f"takes a mapping, not {describe(value)}", key_hint(value))
    fields: dict[str, Any] = {}
    options: dict[Any, Any] = value
    for name, item in options.items():
        if name not in LOOP_CONTROL:
            origins: Mapping[Any, Origin] = value.key_origins if isinstance(value, SourceMap) else {}
            if name in keywords_of(TASK):
                raise MisplacedKeyError(str(name), origins.get(name))
            raise BadValueError(
                f"has no option '{name}'",
                did_you_mean(str(name), LOOP_CONTROL) or f"choose from {', '.join(LOOP_CONTROL)}",
                origins.get(name),
            )
        if item is not None:
            fields[str(name)] = _list(item) if name == "break_when" else item
    return LoopControl(origin=origin_of(value), **fields)


def _loop_control_errors(control: LoopControl) -> Iterator[tuple[str, BadValueError]]:
    """Yield the name and the error of each invalid `loop_control` option."""
    for name, reader in _LOOP_READERS.items():
        value = getattr(control, name)
        try:
            if value is not None and (name == "break_when" or not is_template(value)):
                reader(value)
        except BadValueError as error:
            yield name, error


_LOOP_READERS: Mapping[str, Callable[[Any], Any]] = {
    "loop_var": _name,
    "index_var": _name,
    "pause": _number,
    "extended": _bool,
    "extended_allitems": _bool,
    "break_when": lambda conditions: _conditions(list(conditions)),
}

_RUN_TIME_TYPES = frozenset({Takes.BOOL, Takes.INT, Takes.NUMBER, Takes.CONDITIONS})
"""The types of value that are not evaluated until the task runs."""


READERS: Mapping[Takes, Callable[[Any], Any]] = {
    Takes.ANY: _any,
    Takes.BOOL: _bool,
    Takes.INT: _int,
    Takes.NUMBER: _number,
    Takes.TEXT: _text,
    Takes.NAME: _name,
    Takes.LIST: _plain_list,
    Takes.TEXTS: _texts,
    Takes.TAGS: _tags,
    Takes.TASK_NAMES: _task_names,
    Takes.MAP: _map,
    Takes.MAPS: _maps,
    Takes.CONDITIONS: _conditions,
    Takes.VARS: _vars,
    Takes.TASKS: _any,
    Takes.ROLES: _any,
    Takes.LOOP_CONTROL: _loop_control,
    Takes.LIFECYCLE: lambda rules: (rules,),  # validated later, in `lifecycle/parse.py`
}
