"""Lazy imports of pyplay's own modules: placeholders that load the real module on first attribute access."""

from __future__ import annotations

import importlib
import sys
from contextlib import contextmanager
from types import ModuleType
from typing import TYPE_CHECKING, Any

if TYPE_CHECKING:
    from collections.abc import Generator


@contextmanager
def late_modules(*names: str) -> Generator[None]:
    """Within the block, importing a module in `names` yields a lazy placeholder, unless the module is already loaded.

    Only pyplay's own modules are deferred.
    """
    placeholders = {name: _LateModule(name) for name in names if name.startswith("pyplay.") and name not in sys.modules}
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
