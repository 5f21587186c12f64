"""Filters on single values: truth, choice, presence, type."""

from typing import Any

from jinja2 import Undefined, pass_environment

from pyplay.language.templating.effects import pure
from pyplay.language.templating.filters.errors import FilterError
from pyplay.language.templating.filters.plain import note_deprecated, raise_undefined, short_repr, type_name
from pyplay.language.templating.marks import lazy

_YES = (True, "yes", "on", "true", "1")
_NO = (False, "no", "off", "false", "0")


@pure
@pass_environment
def to_bool(environment: Any, value: Any) -> bool:
    """Whether a value means yes: True, 1, or the words yes, on, true, 1 in any case. All else is no.

    Passing a value that means neither yes nor no is deprecated.
    """
    word = value.lower() if isinstance(value, str) else value
    if word in _YES:
        return True
    if word not in _NO:
        note_deprecated(environment, "bool-coercion", value=short_repr(value))
    return False


@pure
@lazy
def ternary(value: Any, true_val: Any, false_val: Any, none_val: Any = None) -> Any:
    """Return `true_val` if a value is true, else `false_val`.

    If the value is None and `none_val` is given, return that.
    """
    if isinstance(value, Undefined):
        raise_undefined(value)
    chosen = true_val if value else false_val
    if value is None and none_val is not None:
        chosen = none_val
    if isinstance(chosen, Undefined):
        raise_undefined(chosen)
    return chosen


@pure
@lazy
def mandatory(value: Any, msg: Any = None) -> Any:
    """Return the value, or fail with the message `msg` if it is undefined."""
    if not isinstance(value, Undefined):
        return value
    if msg is not None and not isinstance(msg, Undefined):
        raise FilterError(str(msg))
    name = getattr(value, "_undefined_name", None)  # jinja2 gives it no public name
    raise FilterError(f"Mandatory variable {name!r} is not defined" if name else "Mandatory variable is not defined")


@pure
@lazy
def type_debug(value: Any) -> str:
    """Return the name of a value's type: `str`, `int`, `list`, `NoneType` and the like."""
    return "UndefinedMarker" if isinstance(value, Undefined) else type_name(value)
