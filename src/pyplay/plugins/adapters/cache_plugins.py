"""Use an Ansible cache plugin to store facts or inventories. Keys and values are the same as in ansible-core."""

from collections.abc import Callable, Mapping
from typing import Any

from pyplay.base.diagnostics.errors import AuthorError
from pyplay.base.diagnostics.model import Diagnostic
from pyplay.base.fork_safety import ForkSafeLock
from pyplay.base.source.json_cache import SCHEMA_PREFIX, short_key, unwrap_payload, wrap_payload
from pyplay.plugins.isolation.containment import as_warning, contain_errors
from pyplay.plugins.isolation.process import PluginProcess
from pyplay.plugins.loading.class_plugins import ClassPlugins, PluginFile


class PluginCache:
    """A cache backed by the plugin that is defined in `file`. The plugin runs in a process of its own.

    The plugin's first failure causes a warning, and nothing is cached after that. `options` are passed to the plugin's
    constructor, and `seconds` is the time limit of each call.
    """

    def __init__(
        self, classes: ClassPlugins, file: PluginFile, options: Mapping[str, Any], *,
        seconds: float, on_warning: Callable[[Diagnostic], None],
    ) -> None:  # fmt: skip
        self._classes, self._file, self._options = classes, file, options
        self._seconds, self._on_warning = seconds, on_warning
        self._process: PluginProcess | None = None
        self._lock = ForkSafeLock()
        self._failed = False

    def load(self, key: str) -> Any:
        """Return the value of `key`, or None."""
        return self._call("get", SCHEMA_PREFIX + short_key(key))

    def save(self, key: str, value: Any, /, max_size: int = 0) -> None:
        """Replace the value of `key`. Raises as `wrap_payload` does."""
        self._call("set", SCHEMA_PREFIX + short_key(key), wrap_payload(value, max_size))

    def remove(self, key: str) -> None:
        """Remove the value of `key`."""
        if self.load(key) is not None:  # some plugins can only delete what they have read
            self._call("delete", SCHEMA_PREFIX + short_key(key))

    def _call(self, method: str, *args: Any) -> Any:
        with self._lock:
            if self._failed:
                return None
            file, seconds = self._file, self._seconds
            try:
                if self._process is None or not self._process.alive:
                    server = _CacheServer(self._classes, file, seconds)
                    self._process = PluginProcess(file, self._classes.plugin_env(), lambda _: server)
                    self._process.call("its setup", "create", self._options, seconds=seconds)
                    self._process.close_at_exit()
                return self._process.call(method, "use", method, args, seconds=seconds)
            except AuthorError as error:
                self._failed = True
                self._on_warning(as_warning(error, "the run continues without the cache"))
                return None


class _CacheServer:
    """Runs in the plugin's process, where it creates the plugin object and calls its methods."""

    def __init__(self, classes: ClassPlugins, file: PluginFile, seconds: float) -> None:
        self._classes, self._file, self._seconds = classes, file, seconds
        self._plugin: Any = None

    def create(self, options: Mapping[str, Any]) -> None:
        with contain_errors(self._file, "its setup", self._seconds):
            self._plugin = self._classes.load(self._file).create(**options)

    def use(self, method: str, args: tuple[Any, ...]) -> Any:
        with contain_errors(self._file, method, self._seconds):
            if method != "get":
                getattr(self._plugin, method)(*args)
                return None
            try:
                return unwrap_payload(self._plugin.get(*args))
            except KeyError:
                return None
