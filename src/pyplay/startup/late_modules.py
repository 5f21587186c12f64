"""Lazy imports: placeholder modules that load the real module on first attribute access.

This helps with code that imports more than it uses. For example, click and `dataclasses` import `inspect`, and with it
`ast`, `dis` and `tokenize`. That takes about 5 ms, although no run needs those modules. The standard `LazyLoader` does
not help before Python 3.14, because an `import` statement already triggers the load.

Without this optimization, the benchmark playbook W1 (docs/performance.md) takes 4 % longer on one host, and
`--syntax-check` needs 19 % more instructions.
"""

from __future__ import annotations

import importlib
import sys
from contextlib import contextmanager
from types import ModuleType
from typing import TYPE_CHECKING, Any

from pyplay.startup.switch import OFF

if TYPE_CHECKING:
    from collections.abc import Callable, Generator


@contextmanager
def late_modules(*names: str, functions: tuple[str, ...] = ()) -> Generator[None]:
    """Within the block, importing a module in `names` yields a lazy placeholder, unless the module is already loaded.

    This helps only if the importing code writes `import inspect` and does not use the module at import time. If that
    code writes `from hashlib import sha1`, list `hashlib.sha1` in `functions` instead. The code then gets a wrapper for
    `sha1` that loads the module on its first call.
    """
    if "late_modules" in OFF:
        yield
        return
    late = {name: _LateModule(name) for name in names}
    for function in functions:
        module, _, name = function.rpartition(".")
        late.setdefault(module, _LateModule(module)).add_lazy_function(name)
    placeholders = {name: module for name, module in late.items() if name not in sys.modules}
    sys.modules.update(placeholders)
    try:
        yield
    finally:
        for module in placeholders.values():
            module.unregister()
        for name in names:
            if name in placeholders:
                placeholders[name].attach_to_package()


class _LateModule(ModuleType):
    """A placeholder that imports the real module on first attribute access, and caches the attributes it returns."""

    def add_lazy_function(self, function: str) -> None:
        """Add a wrapper for `function` that loads the module when it is called."""
        setattr(self, function, _late_function(self.__name__, function))

    def unregister(self) -> None:
        """Remove the placeholder from `sys.modules`, so that the next import loads the real module."""
        if sys.modules.get(self.__name__) is self:
            del sys.modules[self.__name__]

    def attach_to_package(self) -> None:
        """Become an attribute of the parent package, if it is loaded, as a real import would."""
        package, _, name = self.__name__.rpartition(".")
        if package in sys.modules and not hasattr(sys.modules[package], name):
            setattr(sys.modules[package], name, self)

    def __getattr__(self, name: str) -> Any:
        if name.startswith("__"):
            raise AttributeError(name)
        self.unregister()
        attribute = getattr(importlib.import_module(self.__name__), name)
        setattr(self, name, attribute)
        return attribute


def _late_function(module: str, name: str) -> Callable[..., Any]:
    def late(*args: Any, **options: Any) -> Any:
        if isinstance(current := sys.modules.get(module), _LateModule):
            current.unregister()
        return getattr(importlib.import_module(module), name)(*args, **options)

    late.__name__ = late.__qualname__ = name
    return late
