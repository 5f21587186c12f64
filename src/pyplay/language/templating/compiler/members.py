"""Hide the extra attributes of our own classes from templates.

To a template, a `Trusted` string looks like a plain string, and a `LazyList` or `LazyMap` like a list or dict. An
undefined value has no visible attributes, so `nope.name` is undefined.
"""

from collections.abc import Mapping
from functools import cache

MAPPING_METHODS = frozenset({"get", "items", "keys", "values"})
_OWN_PACKAGE = "pyplay."

BIT_METHODS = frozenset({"__and__", "__lshift__", "__or__", "__rshift__", "__xor__"})
"""The special methods that templates may call on an integer, since Jinja has no such operators."""
DATA_METHODS = frozenset({
    "__add__", "__contains__", "__delitem__", "__eq__", "__getitem__", "__iadd__", "__iter__", "__len__", "__ne__",
    "__setitem__", "__str__",
})  # fmt: skip
"""The special methods of text, numbers, lists and mappings that `compat = 2.16` allows. None leads out of the data."""


def is_hidden(value: object, name: str) -> bool:
    """Whether templates must not see the attribute `name` of `value`.

    Names such as `__class__` are left to Jinja's sandbox, which refuses them with an error.
    """
    if name[:2] == "__":
        return False
    visible = visible_attributes(type(value))
    return visible is not None and name not in visible


@cache
def visible_attributes(cls: type) -> frozenset[str] | None:
    """Return the attributes that templates may read on instances of `cls`, or None if only Jinja's rules apply."""
    if not cls.__module__.startswith(_OWN_PACKAGE):
        return None
    if names := getattr(cls, "TEMPLATE_ATTRIBUTES", None):  # objects that plugins put into their templates
        return frozenset(names)
    if issubclass(cls, Mapping) and not issubclass(cls, dict):
        return MAPPING_METHODS
    return frozenset(
        name for base in cls.__mro__ if not base.__module__.startswith(_OWN_PACKAGE) for name in _public_names(base)
    )


def _public_names(base: type) -> list[str]:
    if base.__module__.startswith("jinja2."):  # an undefined value exposes nothing
        return []
    return [name for name in vars(base) if not name.startswith("_")]
