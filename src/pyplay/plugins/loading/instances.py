"""Keep what a filter, test or lookup stores in its own file from reaching other tasks.

ansible-core forks for each task, so such state ends with the task. Here, a call borrows an *instance*: one execution of
the plugin's file. Other tasks get that instance only if it is known to be unchanged. Otherwise it stays with the
calling task, and the file runs again. It does not run for every task, because what it does to libraries would add up:
log handlers, `sys.path`. State in the modules that the file imports is not noticed.
"""

import functools
import gc
import re
import sys
from collections.abc import Callable, Iterable, Mapping
from enum import Enum
from pathlib import PurePath
from types import BuiltinFunctionType, CellType, FunctionType, GetSetDescriptorType, MethodType, ModuleType, NoneType
from typing import Any, cast

from pyplay.language.templating.marks import TASK_STATE, is_builtin_function
from pyplay.plugins.api.variables import for_plugin

_CONSTANTS = (NoneType, str, bytes, int, float, range, Enum, PurePath, re.Pattern, GetSetDescriptorType, ModuleType)
_HOLDERS = (
    tuple,
    frozenset,
    object,
    staticmethod,
    classmethod,
    property,
    functools.partial,
    MethodType,
    BuiltinFunctionType,
)
"""Objects of these types change only with those that they refer to."""
_SHARED_PACKAGES = ("__future__.", "_abc.", "datetime.", "logging.", "pyplay.plugins.api.", "typing.")
"""Objects of these packages' classes never change, or are the same in every instance, as a logger or `Display` is."""
_LOADS_PER_COLLECTION = 100


class Instance:
    """One execution of a plugin's file: its `functions` by name, and the `objects` that were created to get them."""

    def __init__(self, module: ModuleType, functions: Mapping[str, Any], *objects: object) -> None:
        self.functions = functions
        self._module, self._name = module, module.__name__
        self._state: list[Any] = []
        self._at_first: list[Any] = []
        self._is_comparable = True
        pending: list[Any] = [vars(module), *functions.values(), *objects]
        seen = {id(vars(module).get(name)) for name in ("__builtins__", "__spec__", "__loader__")}
        while pending and self._is_comparable:
            if id(value := pending.pop()) not in seen:
                seen.add(id(value))
                pending += self._watch(value)

    def call(self, name: str, /, *args: Any, **kwargs: Any) -> Any:
        """Call the function `name`."""
        self.publish()
        return self.functions[name](*args, **kwargs)

    def publish(self) -> None:
        """Replace any other instance in `sys.modules`, where pickle looks for the file's functions and classes."""
        if self._name in sys.modules:
            sys.modules[self._name] = self._module

    def is_unchanged(self) -> bool:
        """Whether all that the file has created is as it was. That is unknown for a cache or a connection."""
        try:
            return self._is_comparable and self._state == self._at_first
        except Exception:  # noqa: BLE001  # a new value may be of any class
            return False

    def _watch(self, value: Any) -> Iterable[Any]:
        """Note the present state of `value`, and return the objects that it holds."""
        kind = type(cast("object", value))
        if issubclass(kind, _CONSTANTS):
            return ()
        if issubclass(kind, type):
            return (
                self._note(members := value.__dict__, dict(members)).values() if value.__module__ == self._name else ()
            )
        if kind is FunctionType:
            if value.__module__ != self._name and "<locals>" not in value.__qualname__:
                return ()
            return value.__dict__, value.__defaults__, value.__kwdefaults__, value.__closure__
        if kind is dict:
            return self._note(value, dict(value)).values()
        if kind in (list, set):
            return self._note(value, value.copy())
        if kind is CellType:
            held = gc.get_referents(value)
            self._note(value, CellType(*held))
            return held
        if kind in _HOLDERS:
            return gc.get_referents(value)
        if kind.__module__ == self._name and kind.__base__ is object and hasattr(value, "__dict__"):
            return value.__dict__, kind
        if not f"{kind.__module__}.".startswith(_SHARED_PACKAGES):
            self._is_comparable = False
        return ()

    def _note(self, container: Any, copy: Any) -> Any:
        self._state.append(container)
        self._at_first.append(copy)
        return copy


class Instances:
    """The instances of one plugin file. `load` runs the file; its errors propagate from here and from any call."""

    def __init__(self, load: Callable[[], Instance]) -> None:
        _allow_sqlite_in_any_thread()
        self._load, self.first = load, load()
        self._idle = [self.first] if self.first.is_unchanged() else []
        self._loads = 0
        self._outside_tasks: dict[Any, Any] = {}

    def call(self, name: str, /, *args: Any, **kwargs: Any) -> Any:
        """Call the function `name` of the current task's instance."""
        owned = TASK_STATE.get()
        if owned is None:
            owned = self._outside_tasks
        if (instance := owned.get(self)) is not None:
            return instance.call(name, *args, **kwargs)
        instance = owned[self] = self._borrow()
        try:
            return instance.call(name, *args, **kwargs)
        finally:
            if instance.is_unchanged():
                owned.pop(self, None)
                self._idle.append(instance)

    def _borrow(self) -> Instance:
        try:
            return self._idle.pop()
        except IndexError:
            self._loads += 1
        if not self._loads % _LOADS_PER_COLLECTION:
            gc.collect()  # the instances of ended tasks may hold open files
        return self._load()

    def functions(self) -> dict[str, Any]:
        """Return the file's filters or tests, in the form in which templates call them."""
        return {name: self._entry(name, function) for name, function in self.first.functions.items()}

    def _entry(self, name: str, function: Any) -> Any:
        if not callable(function) or is_builtin_function(function):
            return function

        @functools.wraps(function)
        def call(*args: Any, **kwargs: Any) -> Any:
            return self.call(name, *map(for_plugin, args), **for_plugin(kwargs))

        return call


@functools.cache
def _allow_sqlite_in_any_thread() -> None:
    """Let a plugin keep a SQLite connection, although its next call may come from another thread."""
    try:
        import sqlite3  # noqa: PLC0415  # some builds of Python lack it
    except ImportError:
        return
    sqlite3.connect = functools.partial(sqlite3.connect, check_same_thread=False)
