"""The fact cache keeps facts between runs, in JSON files or through a cache plugin.

A host's cached facts are loaded only when its facts are first read.
"""

import os
from collections.abc import Callable
from typing import Any, Protocol

from pyplay.base.diagnostics.errors import OptionsError
from pyplay.base.diagnostics.model import Diagnostic, Severity
from pyplay.base.source.prefixes import short_name
from pyplay.base.source.shapes import Variables, is_map
from pyplay.language.collections.homes import home_hint
lazy from pyplay.base.config.settings import Settings
lazy from pyplay.base.source.json_cache import JsonCache, OversizeError


class Cache(Protocol):
    """Keeps facts between runs: `FactCache`, or a cache plugin."""

    def load(self, host: str, /) -> Any:
        """Return the facts of `host`, or None."""

    def save(self, host: str, facts: Variables, /, max_size: int = 0) -> None:
        """Store the facts of `host`."""

    def remove(self, host: str, /) -> None:
        """Forget the facts of `host`."""


class FactCache:
    """Stores each host's facts in a JSON file.

    Args:
        directory: The directory of the files.
        timeout: The seconds after which cached facts expire, or 0 if they never expire.
        prefix: The text that precedes the host's name in each file name.
        on_warning: Called when a write first fails, for example on a full disk. Nothing is saved after that.
    """

    def __init__(
        self,
        directory: str,
        *,
        timeout: int = 0,
        prefix: str = "",
        on_warning: Callable[[Diagnostic], None] = lambda _: None,
    ) -> None:
        self._files = JsonCache(directory, timeout=timeout, prefix=prefix)
        self._on_warning = on_warning
        self._writable = True

    @property
    def directory(self) -> str:
        """The directory of the cache files."""
        return self._files.directory

    def load(self, host: str) -> dict[str, Any] | None:
        """Return the facts of `host`, or None if they are missing, stale or unreadable."""
        facts = self._files.load(host)
        return dict(facts) if is_map(facts) else None

    def save(self, host: str, facts: Variables, max_size: int = 0) -> None:
        """Save the facts of `host`, replacing the previous ones atomically. Raises OversizeError."""
        if not self._writable:
            return
        try:
            self._files.save(host, dict(facts), max_size)
        except OSError as error:
            self._writable = False
            message = f"facts are no longer cached in {self.directory}: {error.strerror}"
            hint = "set fact_caching_connection to a writable directory"
            self._on_warning(Diagnostic("fact-cache", message, help=hint, severity=Severity.WARNING))

    def remove(self, host: str) -> None:
        """Forget the facts of `host`."""
        self._files.remove(host)


class BoundedCache:
    """Writes to `cache`, but drops a host whose facts take more than a sixteenth of `max_host_data` MiB.

    Cached facts are kept alongside the new ones, so a host that invents names in each run would grow without end. Facts
    take many times their size once they are loaded.
    """

    def __init__(self, cache: Cache, max_host_data: int, on_warning: Callable[[Diagnostic], None]) -> None:
        self._cache, self._on_warning = cache, on_warning
        self._max_size = (max_host_data << 20) // 16
        self._dropped: set[str] = set()

    def save(self, host: str, facts: Variables) -> None:
        """Save the facts of `host`, or forget them if they are too large."""
        if host in self._dropped:
            return
        try:
            self._cache.save(host, facts, self._max_size)
        except OversizeError:
            self._cache.remove(host)
            self._dropped.add(host)
            message = f"the facts of {host} are no longer cached: they take more than {self._max_size >> 10:,} KiB"
            hint = "gather fewer facts with gather_subset, or raise max_host_data"
            self._on_warning(Diagnostic("fact-cache", message, help=hint, severity=Severity.WARNING))

    def remove(self, host: str) -> None:
        """Forget the facts of `host`."""
        self._cache.remove(host)
        self._dropped.discard(host)


def fact_cache(
    settings: Settings,
    on_warning: Callable[[Diagnostic], None],
    find_plugin: Callable[[str, dict[str, Any]], Cache | None] = lambda _name, _options: None,
) -> Cache | None:
    """Return the cache that the settings select, or None if facts are not kept between runs.

    Raises OptionsError if `fact_caching` is `jsonfile` but no directory is set.
    """
    kind = short_name(settings.fact_caching)
    if kind == "memory":
        return None
    if kind != "jsonfile":
        if cache := find_plugin(kind, _plugin_options(settings)):
            return cache
        message = f"facts are not cached between runs: unknown fact_caching '{settings.fact_caching}'"
        hint = home_hint("cache", kind) or "set fact_caching to jsonfile, and fact_caching_connection to a directory"
        on_warning(Diagnostic("fact-cache", message, help=hint, severity=Severity.WARNING))
        return None
    directory = settings.fact_caching_connection
    if not directory:
        raise OptionsError.of(
            "fact-cache", "fact_caching = jsonfile needs a directory", help="set fact_caching_connection to a directory"
        )
    prefix = settings.fact_caching_prefix if "fact_caching_prefix" in settings.origins else ""
    if settings.config_file and settings.origins.get("fact_caching_connection", "").startswith("["):
        # The setting comes from a section of the configuration file, so it is relative to that file.
        base = os.path.dirname(settings.config_file)  # noqa: PTH120  # text, as users wrote it
        directory = os.path.join(base, os.path.expanduser(os.path.expandvars(directory)))  # noqa: PTH111, PTH118
    return FactCache(directory, timeout=settings.fact_caching_timeout, prefix=prefix, on_warning=on_warning)


def _plugin_options(settings: Settings) -> dict[str, Any]:
    """Return the cache options that were set through a `PYPLAY_*` variable or the `[pyplay]` section.

    A plugin reads its options by itself, but only under Ansible's names. So it would miss these.
    """
    names = {"_uri": "fact_caching_connection", "_prefix": "fact_caching_prefix", "_timeout": "fact_caching_timeout"}
    return {
        option: getattr(settings, name)
        for option, name in names.items()
        if settings.origins.get(name, "").startswith(("PYPLAY_", "[pyplay]"))
    }
