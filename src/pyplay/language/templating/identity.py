"""Track which lists and mappings are *the same object* for ansible-core, so that `to_yaml` writes the same anchors.

In ansible-core, a container gets an identity when a template reads it from a variable or passes it to a filter, and
keeps it from then on. Anything else, such as a YAML alias or a list written in the template, is a separate value at
each place where it occurs. pyplay's lazy containers follow the same rule, but filters work on plain copies of them. So
while a template that may write YAML is rendered, each copy is recorded with the identity of its source.

Source: observed with ansible-core 2.21.
"""

import datetime as dt
from contextvars import ContextVar
from typing import Any, cast

from pyplay.language.templating.lazy import LazyList, LazyMap


class Identities:
    """The identities of the plain containers of one rendering."""

    def __init__(self) -> None:
        self._sources: dict[int, tuple[object, object]] = {}  # the entry keeps the container alive, and its id unique

    def of(self, value: object) -> object | None:
        """Return the object that stands for the identity of the container `value`, or None if it has none."""
        if isinstance(value, LazyMap | LazyList):
            return value
        return self._sources.get(id(value), (None, None))[1]

    def record[T](self, container: T, source: object) -> T:
        """Give `container` the identity of `source`, or a new one if that has none. Return `container`."""
        identity = self.of(source)
        self._sources[id(container)] = container, container if identity is None else identity
        return container


IDENTITIES: ContextVar[Identities | None] = ContextVar("identities", default=None)
"""The identities of the current rendering. It is None unless the template may write YAML."""


def identified[T](result: T) -> T:
    """Give the result of a filter an identity, if it is a container that has none. Return it."""
    identities = IDENTITIES.get()
    return result if identities is None or type(result) not in (dict, list) else identities.record(result, result)


def may_write_yaml(template: str) -> bool:
    """Whether `template` calls `to_yaml` or `to_nice_yaml`, or loads another template that may."""
    return "_yaml" in template or (
        "%" in template and any(word in template for word in ("include", "import", "extends"))
    )


def with_shared_containers(value: Any) -> Any:
    """Return a copy of the plain `value` in which exactly the containers of one identity are one object.

    Outside a template, as when a plugin calls `to_yaml` itself, `value` is returned unchanged.
    """
    identities = IDENTITIES.get()
    if identities is None:
        return value
    shared: dict[int, tuple[Any, Any]] = {}

    def copy(member: Any) -> Any:
        if not isinstance(member, dict | list | tuple):
            return member.replace() if isinstance(member, dt.date) else member
        source = cast("Any", member)
        identity = identities.of(source)
        earlier = shared.get(id(identity))
        if earlier is not None and earlier[0] == source:  # the template may have changed one of two copies
            return earlier[1]
        result = {key: copy(source[key]) for key in source} if isinstance(member, dict) else [*map(copy, source)]
        if identity is not None:
            shared[id(identity)] = source, result
        return result

    return copy(value)
