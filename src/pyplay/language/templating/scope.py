"""Scopes, in which a templar looks up variables by name. A scope returns *raw* values, which are not rendered yet.

The scope of a real task is `variables.scope.VariableScope`. This module has the protocol and the simple scopes.
"""

from collections.abc import Iterable, Iterator
from contextvars import ContextVar
from enum import Enum
from typing import Any, Final, Protocol

from pyplay.base.source.read_log import LOOP_ITEM, READS
from pyplay.base.source.text import Trusted
lazy from pyplay.base.source.shapes import Variables


class Missing:
    """The type of `MISSING`."""

    __slots__ = ()

    def __repr__(self) -> str:
        return "MISSING"


MISSING: Final = Missing()
"""The value that a scope returns for an unknown name."""


class Scope(Protocol):
    """Variables by name. Values are raw: `Trusted` strings in them may be templates."""

    def get(self, name: str, /) -> Any:
        """Return the raw value of `name`, or MISSING."""
        ...

    def names(self) -> Iterable[str]:
        """Return all names, possibly with duplicates. Used only for messages and `vars`."""
        ...

    def is_injected(self, name: str, /) -> bool:
        """Whether `name` is a fact that is visible as a variable only because `inject_facts_as_vars` defaults to true.

        Reading such a variable is deprecated. If the user has turned that setting on explicitly, this returns False.
        """
        ...

    def is_fact(self, name: str, /) -> bool:
        """Whether the value of `name` is a fact, and so comes from a host."""
        ...

    def is_constant(self, name: str, /) -> bool:
        """Whether the list or dict in `name` is never changed in place. A new value is then a new object."""
        ...


class MapScope:
    """A scope over one mapping."""

    __slots__ = ("_values",)

    def __init__(self, values: Variables) -> None:
        self._values = values

    def get(self, name: str, /) -> Any:
        """Return the raw value of `name`, or MISSING."""
        return self._values.get(name, MISSING)

    def names(self) -> Iterable[str]:
        """Return all names."""
        return self._values.keys()

    def is_injected(self, name: str, /) -> bool:
        """Return False: this scope has no facts."""
        del name
        return False

    def is_fact(self, name: str, /) -> bool:
        """Return False: this scope has no facts."""
        del name
        return False

    def is_constant(self, name: str, /) -> bool:
        """Return False: the mapping belongs to the caller."""
        del name
        return False


class OverlayScope:
    """A scope in which a few `extra` variables, such as a loop item, take precedence over the scope `base`."""

    __slots__ = ("_base", "_extra")

    def __init__(self, extra: Variables, base: Scope) -> None:
        self._extra, self._base = extra, base

    @property
    def parts(self) -> tuple[Variables, Scope]:
        """The variables of the overlay, and the scope below it."""
        return self._extra, self._base

    def get(self, name: str, /) -> Any:
        """Return the raw value of `name`, or MISSING."""
        value = self._extra.get(name, MISSING)
        if value is MISSING:
            return self._base.get(name)
        if (reads := READS.get()) is not None:
            reads.add(LOOP_ITEM)
        return value

    def names(self) -> Iterator[str]:
        """Yield all names, the overlay's first."""
        yield from self._extra
        yield from self._base.names()

    def is_injected(self, name: str, /) -> bool:
        """Whether `name` is an injected fact of the scope below."""
        return name not in self._extra and self._base.is_injected(name)

    def is_fact(self, name: str, /) -> bool:
        """Whether the value of `name` is a fact: one of the scope below, or one that an earlier loop item returned."""
        extra = self._extra
        if name not in extra:
            return self._base.is_fact(name)
        is_item = name in (extra.get("ansible_loop_var"), extra.get("ansible_index_var"))
        return not is_item and name.removeprefix("ansible_") in extra.get("ansible_facts", ())

    def is_constant(self, name: str, /) -> bool:
        """Whether `name` is a constant of the scope below. An overlay may hold a result that is still being built."""
        return name not in self._extra and self._base.is_constant(name)


class ScopeWrapper:
    """Passes everything on to the scope `base`. A subclass overrides `get` to watch or change what templates read."""

    __slots__ = ("base",)

    def __init__(self, base: Scope) -> None:
        self.base = base

    def get(self, name: str, /) -> Any:
        """Return the raw value of `name`, or MISSING."""
        return self.base.get(name)

    def names(self) -> Iterable[str]:
        """Return all names."""
        return self.base.names()

    def is_injected(self, name: str, /) -> bool:
        """Whether `name` is an injected fact of the wrapped scope."""
        return self.base.is_injected(name)

    def is_fact(self, name: str, /) -> bool:
        """Whether the value of `name` is a fact in the wrapped scope."""
        return self.base.is_fact(name)

    def is_constant(self, name: str, /) -> bool:
        """Whether the value of `name` is never changed in place."""
        return self.base.is_constant(name)


def unwrapped(scope: Scope) -> Any:
    """Return the scope inside any `ScopeWrapper`s. Only that one can tell where its variables come from."""
    while isinstance(scope, ScopeWrapper):
        scope = scope.base
    return scope


_ALIAS_GROUPS = (
    *(
        (f"ansible_ssh_{name}", f"ansible_{name}")
        for name in ("host", "user", "port", "timeout", "private_key_file", "pipelining")
    ),
    ("ansible_ssh_pass", "ansible_password"),
    *(
        (f"ansible_{name}",)
        for name in ("connection", "connection_user", "module_compression", "shell_executable", "shell_type")
    ),
)
ALIASES = {name: names for names in _ALIAS_GROUPS for name in names}
"""For each connection variable that has a default, all names of its option. If several are set, the first wins."""


class Stage(Enum):
    """When a template is rendered. That decides which connection variables have a default (`magic.FALLBACKS`)."""

    UNCONNECTED = "names, loops, `delegate_to`, `vars_files`, and the connection variables themselves"
    KEYWORDS = "arguments, `when`, and the other keywords"
    ACTION = "template files, `until`, and whatever else is evaluated during or after the action"


STAGE: ContextVar[tuple[Stage | None, str | None]] = ContextVar("stage", default=(None, None))
"""The stage and the delegate for which a variable is being looked up. Without a stage, `KEYWORDS` applies."""


class StagedScope(ScopeWrapper):
    """Passes a stage and a delegate ("" for none) through other wrappers to the task's scope. The outermost apply."""

    __slots__ = ("_delegate", "_stage")

    def __init__(self, base: Scope, stage: Stage, delegate: str | None) -> None:
        self.base, self._stage, self._delegate = base, stage, delegate

    def get(self, name: str, /) -> Any:
        """Return the raw value of `name`, or MISSING."""
        if name not in ALIASES:
            return self.base.get(name)
        stage, delegate = STAGE.get()
        token = STAGE.set((stage or self._stage, self._delegate if delegate is None else delegate))
        try:
            return self.base.get(name)
        finally:
            STAGE.reset(token)


class Unconnected(Trusted):
    """A template that is rendered at `Stage.UNCONNECTED`, because it defines a connection variable and may read one."""

    __slots__ = ()
