"""The cache of an inventory plugin's results: in memory, and in files between runs."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, MutableMapping
from typing import TYPE_CHECKING, Any, Protocol

from pyplay.base.source.name_facts import CHECKED
from pyplay.base.source.shapes import is_map
from pyplay.plugins.api.ansible.errors import AnsibleError

if TYPE_CHECKING:
    from collections.abc import Callable

    FindCache = Callable[[str, Mapping[str, Any]], "CacheBackend | None"]


class CacheBackend(Protocol):
    """Storage that keeps an inventory plugin's results between runs: JSON files, or a cache plugin."""

    def load(self, key: str, /) -> Any:
        """Return the value of `key`, or None."""

    def save(self, key: str, value: Any, /) -> None:
        """Replace the value of `key`. Raises OSError."""

    def remove(self, key: str, /) -> None:
        """Remove the value of `key`."""


class InventoryCache(MutableMapping[str, Any]):
    """The `cache` of an inventory plugin. Entries are loaded from `backend` on demand, and saved by `write`.

    Expired entries count as missing. If `backend` is None, entries are kept only in memory.
    """

    def __init__(self, backend: CacheBackend | None) -> None:
        self._backend = backend
        self._values: dict[str, Any] = {}
        self._unsaved_keys: set[str] = set()

    def __getitem__(self, key: str) -> Any:
        """Return the cached result for `key`. Raises KeyError."""
        if key not in self._values:
            cached = self._backend.load(key) if self._backend is not None else None
            # The fact cache may share this storage. An entry with the key CHECKED holds the facts of a host whose name
            # happens to equal `key`, so it must not be used as an inventory.
            if cached is None or (is_map(cached) and CHECKED in cached):
                raise KeyError(key)
            self._values[key] = cached
        return self._values[key]

    def __setitem__(self, key: str, value: Any) -> None:
        self._values[key] = value
        self._unsaved_keys.add(key)

    def __delitem__(self, key: str) -> None:
        self[key]  # loads the entry, or raises KeyError
        del self._values[key]
        self._unsaved_keys.discard(key)
        if self._backend is not None:
            self._backend.remove(key)

    def __iter__(self) -> Iterator[str]:
        return iter(list(self._values))

    def __len__(self) -> int:
        return len(self._values)

    def replace(self, values: Mapping[str, Any]) -> None:
        """Replace all entries with `values`."""
        self.clear()
        self.update(values)

    def write(self) -> None:
        """Save the new entries to the backend. Raises AnsibleError."""
        for key in sorted(self._unsaved_keys):
            if self._backend is not None:
                try:
                    self._backend.save(key, self._values[key])
                except OSError as error:
                    raise AnsibleError(
                        f"cannot cache the results in {error.filename or 'the cache'}: {error.strerror}",
                        help_text="set cache_connection to a writable directory",
                    ) from error
        self._unsaved_keys.clear()
