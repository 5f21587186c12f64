"""Give plugins the variables as the dicts that they expect.

In templates, `vars`, `hostvars` and `hostvars[name]` are views onto the running program. A plugin gets dicts in their
place, which it can change, copy, dump and pickle. Each value is fetched when it is first read.
Source: observed with ansible-core 2.22.
"""

import copy
from collections import deque
from collections.abc import Callable, Collection, Iterable
from typing import Any, Self, cast

from pyplay.base.source.shapes import Variables, is_list, is_map
from pyplay.base.source.text import Computed, SourceList, SourceMap, Trusted
from pyplay.base.source.vault import SECRET_SCALARS, Secret, VaultText
from pyplay.language.templating.atoms import ATOMS, AtomList
from pyplay.language.templating.context import NameView, ScopeContext, VarsView
from pyplay.language.templating.guarded import GuardedDict, GuardedList
from pyplay.language.templating.lazy import RAW_MAP, LazyCopy, LazyMap
from pyplay.language.templating.scope import MISSING, Scope, ScopeWrapper, Unconnected
from pyplay.language.templating.values import defined_members
from pyplay.language.variables.magic import FALLBACKS
lazy from pyplay.plugins.api.managers import InventoryManager

MIN_ENTRIES = 16
_MIN_VALUES = 5000  # at all depths
SCALARS = ATOMS | {Trusted, Computed}
MAPS = frozenset({dict, SourceMap})
_LISTS = frozenset({list, SourceList, AtomList})
_known: deque[object] = deque(maxlen=16)


class _Unread(str):
    """A placeholder for a variable that has not been read yet."""

    __slots__ = ()


_REST = _Unread("(the names that are not listed yet)")


def _after_listing(method: Callable[..., Any]) -> Any:
    """Return `method` of `LazyMap` as a method of `_Variables` that needs all names."""

    def call(self: _Variables, /, *args: Any, **kwargs: Any) -> Any:
        self.list_names()
        return method(self, *args, **kwargs)

    return call


class _Variables(LazyMap):
    """A dict of the variables in the view `pyplay_view`, whose values come from `read`.

    Listing thousands of names costs far more than reading a few, so that waits until a plugin uses the dict as a whole.
    """

    __slots__ = ("_is_listed", "pyplay_view")

    def __init__(self, view: Any, read: Callable[[str], Any]) -> None:
        # The dict must not be empty: `json` would write `{}` without calling any method.
        super().__init__(lambda value: read(str(value)) if type(value) is _Unread else value, {_REST: _REST})
        self.pyplay_view: Any = view
        self._is_listed = False

    def _names(self) -> Iterable[str]:
        return self.pyplay_view

    def _is_defined(self, name: str) -> bool:
        return name in self.pyplay_view

    def _is_unlisted(self, name: str) -> bool:
        """Whether `name` can be read, although iterating does not yield it."""
        del name
        return False

    def list_names(self) -> None:
        """Give the dict all its keys."""
        if not self._is_listed:
            members: dict[Any, Any] = {name: _Unread(name) for name in self._names()}
            members |= self.touched()
            RAW_MAP.clear(self)
            RAW_MAP.update(self, members)
            self._is_listed = True

    __len__ = _after_listing(LazyMap.__len__)
    __iter__ = _after_listing(LazyMap.__iter__)
    __reversed__ = _after_listing(LazyMap.__reversed__)
    __delitem__ = _after_listing(LazyMap.__delitem__)
    _render_all = _after_listing(LazyMap._render_all)  # noqa: SLF001  # the base class
    keys = _after_listing(LazyMap.keys)
    pop = _after_listing(LazyMap.pop)
    popitem = _after_listing(LazyMap.popitem)
    setdefault = _after_listing(LazyMap.setdefault)
    clear = _after_listing(LazyMap.clear)

    def __bool__(self) -> bool:
        return "playbook_dir" in self or bool(len(self))  # spares `task_vars or {}` the listing

    def __contains__(self, name: object) -> bool:
        if RAW_MAP.__contains__(self, name):
            return True
        return isinstance(name, str) and (self._is_unlisted(name) if self._is_listed else self._is_defined(name))

    def __missing__(self, name: Any) -> Any:
        if name not in self:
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
        other.pyplay_view, other._is_listed = self.pyplay_view, self._is_listed  # noqa: SLF001  # the same class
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

        def read(name: str) -> Any:
            if name == "vars":
                return _InnerVars(view, read)
            raw = scope.get(name)
            check(raw)
            return templar.resolve(raw) if type(raw) is Unconnected else _copy_variable(raw, templar)

        return cls(view, read)

    @property
    def scope(self) -> Scope:
        """The scope that the variables come from."""
        return self.pyplay_view.templar.scope

    def changed_containers(self) -> dict[str, Any]:
        """Return the lists and dicts that the plugin has changed, except for those of a single loop item."""
        scope, templar = self.scope, self.pyplay_view.templar
        return {
            name: value
            for name, value in self.touched().items()
            if type(value) in (dict, list, LazyCopy)
            and scope.is_constant(name)
            and value != _copy_variable(scope.get(name), templar)
        }

    def _names(self) -> Iterable[str]:
        return (*self.scope.names(), *filter(self._is_defined, (*FALLBACKS, "vars")))

    def _is_defined(self, name: str) -> bool:
        return name == "vars" or self.scope.get(name) is not MISSING


class _InnerVars(TaskVars):
    """`task_vars['vars']`, which does not contain itself."""

    __slots__ = ()

    def _names(self) -> Iterable[str]:
        return (name for name in self.scope.names() if name != "vars")

    def _is_defined(self, name: str) -> bool:
        return name != "vars" and super()._is_defined(name)


class HostVarsVars(_Variables):
    """`hostvars[name]` or `vars`: variables that are rendered when they are read."""

    __slots__ = ()

    def __reduce__(self) -> tuple[Any, ...]:
        """Pickle as a plain dict. Values that are undefined outside a play are left out."""
        return dict, (defined_members(self),)


class HostVars(_Variables):
    """`hostvars`: the variables of each host."""

    __slots__ = ()

    def _is_unlisted(self, name: str) -> bool:
        return name in self.pyplay_view  # the implicit localhost

    def __bool__(self) -> bool:
        return bool(len(self) if self._is_listed else len(self.pyplay_view) or self.touched())

    @property
    def _inventory(self) -> InventoryManager:
        """The hosts and groups. Plugins know this private attribute of ansible-core."""
        manager = self.pyplay_view._manager  # noqa: SLF001  # a public name would be visible in templates
        return InventoryManager(manager.inventory, manager.options.limit)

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
    elif kind is GuardedDict or kind is GuardedList:
        value.guard.adapt = for_plugin
    elif kind is ScopeContext:
        value = copy.copy(value)
        value.__class__ = _Context
    elif isinstance(value, NameView):
        view = value
        cls = HostVarsVars if isinstance(view, VarsView) else HostVars
        return cls(view, lambda name: for_plugin(view[name]))
    return value


def touched_variables(variables: Variables | None) -> Variables:
    """Return the variables that a plugin may have changed.

    For a `TaskVars`, these are the variables that the plugin has read or set. Any other mapping is returned whole.
    """
    return variables.touched() if isinstance(variables, TaskVars) else variables or {}


def _copy_variable(value: Any, templar: Any) -> Any:
    """Like `decrypted_copy`, but an entry of a large table is copied only when it is read."""
    if value.__class__ in MAPS and not templar.environment.settings.accepts_legacy_syntax:
        if len(value) < MIN_ENTRIES:
            return {key: _copy_variable(member, templar) for key, member in value.items()}
        if is_large_table(value):
            return LazyCopy.of(value, lambda entry: decrypted_copy(entry, templar))
    return decrypted_copy(value, templar)


def decrypted_copy(value: Any, templar: Any) -> Any:
    """Return a deep copy of an unrendered value. Vault values are decrypted, and are masked in all later output."""
    # A table may have a million members, so the usual classes are tested first, and spare a call.
    kind = value.__class__
    if kind is SourceList or kind is list or (kind not in MAPS and is_list(value)):
        return [each if each.__class__ in SCALARS else decrypted_copy(each, templar) for each in value]
    if kind not in MAPS and isinstance(value, (NameView, _Variables)):
        return for_plugin(value)
    if kind in MAPS or is_map(value):
        return {
            key: each if each.__class__ in SCALARS else decrypted_copy(each, templar) for key, each in value.items()
        }
    if isinstance(value, Secret):
        templar.environment.secrets.add(value)
    return templar.render(value) if isinstance(value, (VaultText, *SECRET_SCALARS)) else value


def with_plugin_variables(templar: Any, variables: Variables, *, only: bool = False) -> Any:
    """Return a templar in which `variables` take precedence. If `only` is true, all other variables are hidden."""
    if isinstance(variables, TaskVars):
        return templar.with_scope(_PluginScope(variables.touched(), variables.scope, only=False))
    return templar.with_scope(_PluginScope(variables, templar.scope, only=only))


class _PluginScope(ScopeWrapper):
    """A scope over the variables that a plugin passes on, usually a copy of its `task_vars`.

    `is_fact` is delegated to the original scope. So a copied fact is still recognized as a fact, and cannot set a
    plugin option.
    """

    def __init__(self, variables: Variables, base: Scope, *, only: bool) -> None:
        super().__init__(base)
        self._variables, self._only = variables, only

    def get(self, name: str, /) -> Any:
        if name in self._variables:
            return self._variables[name]
        return MISSING if self._only else self.base.get(name)

    def names(self) -> Iterable[str]:
        return [name for name in (*self._variables, *(() if self._only else self.base.names())) if name != "vars"]

    def is_constant(self, name: str, /) -> bool:
        return name not in self._variables and self.base.is_constant(name)


def is_large_table(mapping: dict[Any, Any]) -> bool:
    """Whether `mapping` is large, and holds only plain data.

    A library such as orjson reads a dict's memory. It would see a secret that is neither decrypted nor masked.
    """
    if id(mapping) in map(id, list(_known)):
        return True
    try:
        is_large = _count(mapping.values()) >= _MIN_VALUES
    except _NotPlainError:
        return False
    if is_large:
        _known.append(mapping)
    return is_large


class _NotPlainError(Exception):
    pass


def _count(values: Collection[Any]) -> int:
    count = len(values)
    for value in values:
        kind = value.__class__
        if kind in MAPS:
            count += _count(value.values())
        elif kind in _LISTS:
            count += _count(value)
        elif kind not in SCALARS:
            raise _NotPlainError
    return count
