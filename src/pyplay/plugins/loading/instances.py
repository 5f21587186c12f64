"""Keep what a filter, test or lookup writes to its file's globals from reaching other tasks.

ansible-core forks for each task, so such state ends with the task. Here, all tasks of a worker share one instance of a
plugin's file until a call changes it. That instance then belongs to the calling task, and the next task runs the file
again. State in the modules that the file imports is not noticed.
"""

from __future__ import annotations

import functools
from types import FunctionType
from typing import TYPE_CHECKING, Any, cast

from pyplay.plugins.api.variables import for_plugin
from pyplay.templating.marks import TASK_STATE, is_builtin_function

if TYPE_CHECKING:
    from collections.abc import Callable, Mapping
    from types import ModuleType

_DEPTH = 4  # how deep a change in nested containers is noticed


class Instance:
    """One execution of a plugin's file: its `functions` by name, and the `objects` that were created to get them."""

    def __init__(self, module: ModuleType, functions: Mapping[str, Any], *objects: object) -> None:
        self.functions = functions
        own = [value for value in vars(module).values() if _is_defined_in(module, value)]
        self._state: list[Any] = [getattr(owner, "__dict__", {}) for owner in (module, *own, *objects)]
        self._at_first = [{name: _copy(name, value, _DEPTH) for name, value in names.items()} for names in self._state]

    def has_changed(self) -> bool:
        """Whether the globals, or the attributes of the file's classes and functions, have changed."""
        try:
            return self._state != self._at_first
        except Exception:  # noqa: BLE001  # a new value may be of any class
            return True


def _is_defined_in(module: ModuleType, value: object) -> bool:
    return issubclass(type(value), (type, FunctionType)) and value.__module__ == module.__name__


def _copy(name: object, value: Any, depth: int) -> Any:
    """Return a value that equals `value` until its containers change."""
    kind = type(cast("object", value))
    if not depth or name == "__builtins__":
        return value
    if issubclass(kind, dict):
        return {key: _copy(key, member, depth - 1) for key, member in value.items()}
    if issubclass(kind, list):
        return [_copy(None, member, depth - 1) for member in value]
    return set(value) if issubclass(kind, set) else value


class Instances:
    """The instances of one plugin file. `load` runs the file; its errors propagate from here and from any call."""

    def __init__(self, load: Callable[[], Instance]) -> None:
        self._load, self.first = load, load()
        self._shared: Instance | None = self.first

    def call(self, name: str, /, *args: Any, **kwargs: Any) -> Any:
        """Call the function `name` of the current task's instance."""
        owned = TASK_STATE.get()
        if owned is not None and self in owned:
            return owned[self].functions[name](*args, **kwargs)
        instance = self._shared = self._shared or self._load()
        try:
            return instance.functions[name](*args, **kwargs)
        finally:
            if owned is not None and instance.has_changed():
                owned[self], self._shared = instance, None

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
