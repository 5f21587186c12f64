"""A table of functions whose modules are imported on first use, since a run needs few of them."""

import importlib
from collections.abc import Callable, Iterator, Mapping
from typing import Any


class LateFunctions(Mapping[str, "Callable[..., Any]"]):
    """A mapping of names to functions. `locations` maps each name to a `module.function` inside `package`."""

    def __init__(self, package: str, locations: Mapping[str, str]) -> None:
        self._package, self._locations = package, dict(locations)
        self._functions: dict[str, Callable[..., Any]] = {}

    def __getitem__(self, name: str) -> Callable[..., Any]:
        loaded = self._functions.get(name)
        if loaded is None:
            module, _, function = self._locations[name].partition(".")
            loaded = self._functions[name] = getattr(importlib.import_module(f"{self._package}.{module}"), function)
        return loaded

    def __contains__(self, name: object) -> bool:
        return name in self._locations

    def __iter__(self) -> Iterator[str]:
        return iter(self._locations)

    def __len__(self) -> int:
        return len(self._locations)

    def with_prefix(self, prefix: str) -> LateFunctions:
        """Return the same table with `prefix` prepended to every name."""
        return LateFunctions(self._package, {prefix + name: location for name, location in self._locations.items()})
