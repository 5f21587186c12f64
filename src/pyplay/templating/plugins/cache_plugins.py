"""A cache plugin as a store for facts and inventories, with the keys and values that ansible-core gives it."""

from __future__ import annotations

import os
import threading
from typing import TYPE_CHECKING, Any

from pyplay.diagnostics.errors import AuthorError
from pyplay.source.json_cache import SCHEMA, unwrapped, wrapped
from pyplay.templating.plugins.containment import as_warning, contained

if TYPE_CHECKING:
    from collections.abc import Callable, Mapping

    from pyplay.diagnostics.model import Diagnostic
    from pyplay.templating.plugins.class_plugins import ClassPlugins, PluginFile


class PluginCache:
    """Keeps values in the plugin `file`. Its first failure is a warning, after which nothing is cached.

    `options` go to its constructor; `seconds` is how long one call may take.
    """

    def __init__(
        self, classes: ClassPlugins, file: PluginFile, options: Mapping[str, Any], *,
        seconds: float, on_warning: Callable[[Diagnostic], None],
    ) -> None:  # fmt: skip
        self._classes, self._file, self._options = classes, file, options
        self._seconds, self._on_warning = seconds, on_warning
        self._by_process: dict[int, Any] = {}  # a forked worker must not share a connection to a server
        self._lock = threading.Lock()
        self._failed = False

    def load(self, key: str) -> Any:
        """Return the value of `key`, or None."""

        def read(plugin: Any) -> Any:
            try:
                return unwrapped(plugin.get(SCHEMA + key))
            except KeyError:
                return None

        return self._call("get", read)

    def save(self, key: str, value: Any, /) -> None:
        """Replace the value of `key`."""
        self._call("set", lambda plugin: plugin.set(SCHEMA + key, wrapped(value)))

    def remove(self, key: str) -> None:
        """Remove the value of `key`."""
        if self.load(key) is not None:  # some plugins can only delete what they have read
            self._call("delete", lambda plugin: plugin.delete(SCHEMA + key))

    def _call(self, step: str, use: Callable[[Any], Any]) -> Any:
        with self._lock:
            if self._failed:
                return None
            try:
                plugin = self._plugin()
                with contained(self._file, step, self._seconds):
                    return use(plugin)
            except AuthorError as error:
                self._failed = True
                self._on_warning(as_warning(error, "the run goes on without the cache"))
                return None

    def _plugin(self) -> Any:
        process = os.getpid()
        if process not in self._by_process:
            with contained(self._file, "its setup", self._seconds):
                self._by_process[process] = self._classes.load(self._file).create(**self._options)
        return self._by_process[process]
