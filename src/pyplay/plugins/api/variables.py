"""Give plugins the variables as the dicts that they expect.

In templates, `vars`, `hostvars` and `hostvars[name]` are views onto the running program. A plugin gets dicts in their
place, which it can change, copy, dump and pickle. Each value is fetched when it is first read.
Source: observed with ansible-core 2.22.
"""

from __future__ import annotations

import copy
from typing import TYPE_CHECKING, Any, Self, cast

from pyplay.source.shapes import is_list, is_map
from pyplay.source.vault import SECRET_SCALARS, Secret, VaultText
from pyplay.templating.context import NameView, ScopeContext, VarsView
from pyplay.templating.lazy import RAW_MAP, LazyMap
from pyplay.templating.scope import MISSING
from pyplay.templating.values import defined_members
from pyplay.variables.magic import FALLBACKS

if TYPE_CHECKING:
    from collections.abc import Callable, Iterable

    from pyplay.source.shapes import Variables
    from pyplay.templating.scope import Scope


class _Unread(str):
    """A placeholder for a variable that has not been read yet."""

    __slots__ = ()


class _Variables(LazyMap):
    """A dict of `names` in the view `pyplay_view`, whose values come from `read`."""

    __slots__ = ("pyplay_view",)

    def __init__(self, view: Any, names: Iterable[str], read: Callable[[str], Any]) -> None:
        unread = {name: _Unread(name) for name in names}
        super().__init__(lambda value: read(str(value)) if type(value) is _Unread else value, unread)
        self.pyplay_view: Any = view

    def _is_unlisted(self, name: Any) -> bool:
        """Whether `name` can be read, although iterating does not yield it."""
        del name
        return False

    def __contains__(self, name: object) -> bool:
        return RAW_MAP.__contains__(self, name) or self._is_unlisted(name)

    def __missing__(self, name: Any) -> Any:
        if not self._is_unlisted(name):
            raise KeyError(name)
        return _Unread(name)

    def touched(self) -> dict[str, Any]:
        """Return the variables that were read or set."""
        return {name: value for name, value in RAW_MAP.items(self) if type(value) is not _Unread}

    def name_in_messages(self) -> str:
        """Return the name by which templates know this mapping."""
        return self.pyplay_view.name_in_messages()

    def copy(self) -> Self:
        """Return a copy, without reading anything."""
        other = RAW_MAP.__new__(type(self))
        LazyMap.__init__(other, self._render, dict(RAW_MAP.items(self)))
        other.pyplay_view = self.pyplay_view
        return other

    __copy__ = copy

    def __deepcopy__(self, memo: Any) -> Self:
        other = self.copy()
        for name, value in self.touched().items():
            if isinstance(value, (dict, list)):
                other[name] = copy.deepcopy(cast("Any", value), memo)
        return other


class TaskVars(_Variables):
    """All variables of a task, unrendered: the `task_vars` of an action plugin, and the `variables` of a lookup."""

    __slots__ = ()

    @classmethod
    def of(cls, templar: Any, check: Callable[[Any], None] = lambda _: None) -> TaskVars:
        """Return the variables of `templar`. `check` is called with each value that the plugin reads."""
        scope, view = templar.scope, VarsView(templar)
        names = [name for name in scope.names() if name != "vars"]

        def read(name: str) -> Any:
            if name == "vars":
                return cls(view, names, read)
            raw = scope.get(name)
            check(raw)
            return decrypted_copy(raw, templar)

        connection = [name for name in ("ansible_connection", "ansible_host") if scope.get(name) is not MISSING]
        return cls(view, (*names, *connection, "vars"), read)

    @property
    def scope(self) -> Scope:
        """The scope that the variables come from."""
        return self.pyplay_view.templar.scope

    def _is_unlisted(self, name: Any) -> bool:
        return name in FALLBACKS and self.scope.get(name) is not MISSING


class HostVarsVars(_Variables):
    """`hostvars[name]` or `vars`: variables that are rendered when they are read."""

    __slots__ = ()

    def __reduce__(self) -> tuple[Any, ...]:
        """Pickle as a plain dict. Values that are undefined outside a play are left out."""
        return dict, (defined_members(self),)


class HostVars(_Variables):
    """`hostvars`: the variables of each host."""

    __slots__ = ()

    def _is_unlisted(self, name: Any) -> bool:
        return name in self.pyplay_view  # the implicit localhost

    def raw_get(self, host_name: str) -> TaskVars:
        """Return a host's variables, unrendered. Raises KeyError."""
        return TaskVars.of(self.pyplay_view[host_name].templar)


class _Context(ScopeContext):
    """The Jinja context of a filter or test that asks for it."""

    def resolve_or_missing(self, key: str) -> Any:
        return for_plugin(super().resolve_or_missing(key))

    def get_all(self) -> Any:
        return for_plugin(super().get_all())


def for_plugin(value: Any, seen: set[int] | None = None) -> Any:
    """Return `value` with dicts in place of the views in it. Plain lists and dicts are changed in place."""
    kind = value.__class__
    if kind is dict or kind is list:
        seen = set() if seen is None else seen
        if id(value) not in seen:
            seen.add(id(value))
            for key, member in value.items() if kind is dict else enumerate(value):
                if member.__class__ is not str:
                    value[key] = for_plugin(member, seen)
    elif kind is ScopeContext:
        value = copy.copy(value)
        value.__class__ = _Context
    elif isinstance(value, NameView):
        view = value
        cls = HostVarsVars if isinstance(view, VarsView) else HostVars
        return cls(view, view, lambda name: for_plugin(view[name]))
    return value


def touched_variables(variables: Variables | None) -> Variables:
    """Return the variables that a plugin may have changed.

    For a `TaskVars`, these are the variables that the plugin has read or set. Any other mapping is returned whole.
    """
    return variables.touched() if isinstance(variables, TaskVars) else variables or {}


def decrypted_copy(value: Any, templar: Any) -> Any:
    """Return a deep copy of an unrendered value. Vault values are decrypted, and are masked in all later output."""
    if isinstance(value, (NameView, _Variables)):
        return for_plugin(value)
    if is_map(value):
        return {key: decrypted_copy(member, templar) for key, member in value.items()}
    if is_list(value):
        return [decrypted_copy(member, templar) for member in value]
    if isinstance(value, Secret):
        templar.environment.secrets.add(value)
    return templar.render(value) if isinstance(value, (VaultText, *SECRET_SCALARS)) else value


def with_plugin_variables(templar: Any, variables: Variables, *, only: bool = False) -> Any:
    """Return a templar in which `variables` take precedence. If `only` is true, all other variables are hidden."""
    if isinstance(variables, TaskVars):
        return templar.with_scope(_PluginScope(variables.touched(), variables.scope, only=False))
    return templar.with_scope(_PluginScope(variables, templar.scope, only=only))


class _PluginScope:
    """A scope over the variables that a plugin passes on, usually a copy of its `task_vars`.

    `is_fact` is delegated to the original scope. So a copied fact is still recognized as a fact, and cannot set a
    plugin option.
    """

    def __init__(self, variables: Variables, base: Scope, *, only: bool) -> None:
        self._variables, self._base, self._only = variables, base, only

    def get(self, name: str, /) -> Any:
        if name in self._variables:
            return self._variables[name]
        return MISSING if self._only else self._base.get(name)

    def names(self) -> Iterable[str]:
        return [name for name in (*self._variables, *(() if self._only else self._base.names())) if name != "vars"]

    def __getattr__(self, name: str) -> Any:
        return getattr(self._base, name)
