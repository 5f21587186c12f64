"""The base classes of cache plugins.

Source: the Ansible documentation, "Developing plugins".
"""

import json
import os
import tempfile
import time
from contextlib import suppress
from pathlib import Path
from typing import Any

from pyplay.base.source.json_cache import is_trusted_file
from pyplay.plugins.api.ansible.errors import AnsibleError
from pyplay.plugins.api.ansible.plugins import AnsiblePlugin


class BaseCacheModule(AnsiblePlugin):
    """The base class of cache plugins. They define `get`, `set`, `keys`, `contains`, `delete` and `flush`."""

    def __init__(self, *_: Any, **options: Any) -> None:
        self.set_options(direct=options)


class BaseFileCacheModule(BaseCacheModule):
    """A cache with one file per key. Subclasses override `_load` and `_dump`, which use JSON here."""

    def __init__(self, *args: Any, **options: Any) -> None:
        """Raise AnsibleError if no directory is set, or if it cannot be created."""
        super().__init__(*args, **options)
        values = dict(options)
        for name in "_uri", "_timeout", "_prefix":
            with suppress(KeyError):
                values[name] = self.get_option(name)
        if not values.get("_uri"):
            raise AnsibleError("it needs a directory: set fact_caching_connection, or cache_connection in an inventory")
        self.plugin_name = self._load_name.rpartition(".")[2]
        self._cache_dir = str(Path(os.path.expandvars(values["_uri"])).expanduser())
        self._timeout, self._prefix = float(values.get("_timeout") or 0), str(values.get("_prefix") or "")
        self._cache: dict[str, Any] = {}
        try:
            Path(self._cache_dir).mkdir(mode=0o700, parents=True, exist_ok=True)
        except OSError as error:
            raise AnsibleError(f"cannot create the directory {self._cache_dir}: {error.strerror}") from error

    def get(self, key: str) -> Any:
        """Return the value of `key`. Raises KeyError, and AnsibleError. A damaged file is removed."""
        if not self.contains(key):
            raise KeyError(key)
        try:
            return self._load(self._get_cache_file_name(key))
        except ValueError as error:
            self.delete(key)
            raise AnsibleError(f"{self._get_cache_file_name(key)} was damaged, and has been removed") from error
        except Exception as error:
            raise AnsibleError(f"cannot read {self._get_cache_file_name(key)}: {error}") from error

    def set(self, key: str, value: Any) -> None:
        """Replace the value of `key` atomically."""
        handle, temporary = tempfile.mkstemp(dir=self._cache_dir, prefix=".pyplay-")
        os.close(handle)
        try:
            self._dump(value, temporary)
            Path(temporary).replace(self._get_cache_file_name(key))
        finally:
            Path(temporary).unlink(missing_ok=True)

    def contains(self, key: str) -> bool:
        """Whether `key` has a file that has not expired.

        Files that another user could have written are ignored, because loading one, such as a pickle, may run code.
        """
        try:
            return is_trusted_file(os.lstat(self._get_cache_file_name(key))) and not self.has_expired(key)
        except OSError:
            return False

    def has_expired(self, key: str) -> bool:
        """Whether the file of `key` is older than the timeout."""
        path = Path(self._get_cache_file_name(key))
        return path.exists() and 0 < self._timeout < time.time() - path.stat().st_mtime

    def keys(self) -> list[str]:
        """Return the keys that have values."""
        names = (path.name for path in Path(self._cache_dir).glob("[!.]*") if path.name.startswith(self._prefix))
        return [key for name in names if self.contains(key := name.removeprefix(self._prefix))]

    def delete(self, key: str) -> None:
        """Remove the value of `key`."""
        Path(self._get_cache_file_name(key)).unlink(missing_ok=True)

    def flush(self) -> None:
        """Remove all values."""
        for key in self.keys():
            self.delete(key)

    def _get_cache_file_name(self, key: str) -> str:
        return f"{self._cache_dir}/{self._prefix}{key.replace(os.sep, '_')}"

    def _load(self, filepath: str) -> Any:
        return json.loads(Path(filepath).read_bytes())

    def _dump(self, value: Any, filepath: str) -> None:
        Path(filepath).write_text(json.dumps(value), encoding="utf-8")
