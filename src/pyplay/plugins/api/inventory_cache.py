"""The cache of an inventory plugin's results: in memory, and in files between runs."""

import datetime as dt
from collections.abc import Callable, Iterator, Mapping, MutableMapping
from typing import Any, Protocol

from pyplay.base.source.name_facts import CHECKED
from pyplay.base.source.shapes import is_list, is_map
from pyplay.base.source.text import Trusted, may_be_evaluated
from pyplay.base.source.vault import Secret, VaultText
from pyplay.plugins.api.ansible.errors import AnsibleError
from pyplay.plugins.api.inventory_values import closed

_TYPE = "__pyplay_type"
"""`{_TYPE: "date", "value": "2020-01-02"}` stands for a value of a type that JSON lacks."""
_DATES: dict[str, Any] = {"datetime": dt.datetime, "date": dt.date, "time": dt.time}


class CacheBackend(Protocol):
    """Storage that keeps an inventory plugin's results between runs: JSON files, or a cache plugin."""

    def load(self, key: str, /) -> Any:
        """Return the value of `key`, or None."""

    def save(self, key: str, value: Any, /) -> None:
        """Replace the value of `key`. Raises OSError."""

    def remove(self, key: str, /) -> None:
        """Remove the value of `key`."""


class InventoryCache(MutableMapping[str, Any]):
    """The `cache` of an inventory plugin. Entries are loaded from `backend` on demand, and come back with their types.

    Expired entries count as missing. If `backend` is None, entries are kept only in memory. `reveal` returns the
    plugin's form of a vault value, given its ciphertext.
    """

    def __init__(self, backend: CacheBackend | None = None, reveal: Callable[[str], Any] = VaultText) -> None:
        self._backend, self._reveal = backend, reveal
        self._values: dict[str, Any] = {}
        self._stored: dict[str, Any] = {}
        self._assigned: set[str] = set()  # plugins also take apart what they have read, and that must not be saved
        self._is_flushed = False

    def __getitem__(self, key: str) -> Any:
        """Return the cached result for `key`. Raises KeyError."""
        if key not in self._values and key not in self._stored and self._backend is not None:
            if self._is_flushed:
                self._backend.remove(key)
            stored = self._backend.load(key)
            # The fact cache may share this storage. An entry with the key CHECKED holds the facts of a host whose name
            # happens to equal `key`, so it must not be used as an inventory.
            if stored is not None and not (is_map(stored) and CHECKED in stored):
                self._stored[key], self._values[key] = stored, self._decoded(stored)
        return self._values[key]

    def __setitem__(self, key: str, value: Any) -> None:
        self._values[key] = value
        self._assigned.add(key)

    def __delitem__(self, key: str) -> None:
        self[key]  # loads the entry, or raises KeyError
        del self._values[key]
        self._stored.pop(key, None)
        self._assigned.discard(key)
        if self._backend is not None:
            self._backend.remove(key)

    def __iter__(self) -> Iterator[str]:
        return iter(list(self._values))

    def __len__(self) -> int:
        return len(self._values)

    def __repr__(self) -> str:
        return repr(self._values)

    def flush(self) -> None:
        """Remove the entries that the plugin has used, and those that it asks for later."""
        for key in self:
            del self[key]
        self._is_flushed = True

    clear = flush

    def update_cache_if_changed(self) -> None:
        """Save the entries that have got a new value. The others keep their age. Raises AnsibleError."""
        for key in sorted(self._assigned) if self._backend is not None else ():
            if (value := _encoded(closed(self._values[key]))) != self._stored.get(key):
                self._save(key, value)

    write = update_cache_if_changed

    def replace(self, values: Mapping[str, Any]) -> None:
        """Replace all entries with `values`."""
        for key in self:
            del self[key]
        self.update(values)

    def set_cache(self) -> None:
        """Save all entries. Raises AnsibleError."""
        for key, value in self._values.items():
            self._save(key, _encoded(closed(value)))

    def _save(self, key: str, value: Any) -> None:
        try:
            if self._backend is not None:
                self._backend.save(key, value)
        except OSError as error:
            raise AnsibleError(
                f"cannot cache the results in {error.filename or 'the cache'}: {error.strerror}",
                help_text="set cache_connection to a writable directory",
            ) from error
        self._stored[key] = value

    def _decoded(self, data: Any) -> Any:
        if is_list(data):
            return [self._decoded(member) for member in data]
        if not is_map(data):
            return data
        kind, value = data.get(_TYPE), data.get("value")
        if kind in _DATES:
            return _DATES[kind].fromisoformat(value)
        if make := {"trusted": Trusted, "secret": Secret, "vault": self._reveal}.get(str(kind)):
            return make(str(value))
        items: Any = value if kind == "map" else data
        return {key: self._decoded(member) for key, member in items.items()}


def _encoded(value: Any) -> Any:
    """Return `value` as JSON data. A mapping that looks like a typed value is wrapped, so none can be forged."""
    if is_map(value):
        items = {key: _encoded(member) for key, member in value.items()}
        return {_TYPE: "map", "value": items} if _TYPE in items else items
    if isinstance(value, (list, tuple, set)):
        return [_encoded(member) for member in value]  # pyright: ignore[reportUnknownVariableType]  # any
    if isinstance(value, VaultText) or may_be_evaluated(value):
        kind = "vault" if isinstance(value, VaultText) else "secret" if isinstance(value, Secret) else "trusted"
        return {_TYPE: kind, "value": str.__str__(value)}
    kind = next((name for name, cls in _DATES.items() if isinstance(value, cls)), None)
    return value if kind is None else {_TYPE: kind, "value": value.isoformat()}
