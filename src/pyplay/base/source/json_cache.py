"""A cache of JSON values with one file per key, like Ansible's `jsonfile` cache plugin. It holds facts and inventories.

The files are interchangeable with ansible-core's. The file `<prefix>s1_<key>` contains `{"__payload__": "<the value as
a JSON string>"}`. Before ansible-core 2.19, the file was `<prefix><key>` and contained the value itself; that form is
still read. Source: observed in ansible-core 2.21.
"""

# ruff: noqa: PTH103, PTH105, PTH108, PTH111, PTH118, PTH123  # paths stay strings, which is faster for many small files

import hashlib
import json
import os
import stat
import tempfile
import time
from contextlib import suppress
from typing import Any

from pyplay.base.source.name_facts import CHECKED
from pyplay.base.source.shapes import is_list, is_map

SCHEMA_PREFIX = "s1_"
"""What ansible-core 2.19 and later put before each cache key, to mark the version of the format."""
_PAYLOAD = "__payload__"
_TYPE, _VALUE = "__ansible_type", "value"


_MAX_CLOCK_SKEW = 60  # seconds of clock skew allowed between machines that share the directory
_MAX_KEY_BYTES = 200  # leaves room for prefixes in a file name of 255 bytes


class OversizeError(Exception):
    """A value is too large to be cached."""


class JsonCache:
    """Stores values in `directory`. `timeout` is in seconds (0: no expiry); `prefix` is prepended to file names."""

    def __init__(self, directory: str, *, timeout: int = 0, prefix: str = "") -> None:
        self.directory = os.path.abspath(os.path.expanduser(os.path.expandvars(directory)))  # noqa: PTH100
        self._timeout, self._prefix = timeout, prefix

    def load(self, key: str) -> Any:
        """Return the value of `key`, or None if it is missing, stale, unreadable or untrusted.

        A file is untrusted if it is a symbolic link, is world-writable, or belongs to another user (other than root).
        """
        for schema_prefix in (SCHEMA_PREFIX, ""):
            path = self._path(key, schema_prefix)
            try:
                with open(path, encoding="utf-8", opener=_open_without_following) as stream:
                    stat_result = os.fstat(stream.fileno())
                    if not is_trusted_file(stat_result) or (
                        self._timeout and self._is_stale(time.time() - stat_result.st_mtime)
                    ):
                        continue
                    return unwrap_payload(json.load(stream))
            except OSError, ValueError:
                continue
        return None

    def _is_stale(self, age: float) -> bool:
        """Whether an entry that is `age` seconds old has expired.

        An entry dated in the future counts as expired, because it was written with a wrong clock.
        """
        return not -_MAX_CLOCK_SKEW <= age <= self._timeout

    def save(self, key: str, value: object, max_size: int = 0) -> None:
        """Save the value of `key`, replacing the previous one atomically. Raises OSError, and as `wrap_payload`."""
        text = json.dumps(wrap_payload(value, max_size))
        os.makedirs(self.directory, mode=0o700, exist_ok=True)
        fd, temporary = tempfile.mkstemp(dir=self.directory, prefix=".pyplay-")
        try:
            with open(fd, "w", encoding="utf-8") as stream:
                stream.write(text)
            os.replace(temporary, self._path(key, SCHEMA_PREFIX))
        except OSError:
            os.unlink(temporary)
            raise

    def remove(self, key: str) -> None:
        """Forget the value of `key`.

        The older form of its file has no prefix. It is removed only if it holds JSON, since the directory may have
        another file that is named after a host.
        """
        with suppress(OSError):
            os.unlink(self._path(key, SCHEMA_PREFIX))
        path = self._path(key, "")
        with suppress(OSError, ValueError), open(path, encoding="utf-8", opener=_open_without_following) as stream:
            json.load(stream)
            os.unlink(path)

    def _path(self, key: str, schema_prefix: str) -> str:
        return os.path.join(self.directory, self._prefix + schema_prefix + short_key(key).replace(os.sep, "_"))


def short_key(key: str) -> str:
    """Return `key`, or its digest if it is too long for a file name. A host may have chosen it, through `add_host`."""
    data = key.encode("utf-8", "surrogatepass")
    return key if len(data) <= _MAX_KEY_BYTES else hashlib.sha256(data).hexdigest()


def wrap_payload(value: object, max_size: int = 0) -> dict[str, str]:
    """Return `value` in the form in which it is stored: `{"__payload__": "<JSON>"}`.

    Keys named `__ansible_type` are dropped. On loading they would be read as ansible-core's type tags, so a host could
    use one to smuggle facts past our checks.

    The key `CHECKED` (see `name_facts`) is stored next to the payload rather than in it, so a host cannot forge it.

    Raises OversizeError if the JSON has more than `max_size` bytes, unless that is 0.
    """
    if is_map(value) and CHECKED in value:
        unmarked = {name: item for name, item in value.items() if name != CHECKED}
        return {**wrap_payload(unmarked, max_size), CHECKED: "yes"}
    text = _json_of(value)
    if 0 < max_size < len(text):
        raise OversizeError
    return {_PAYLOAD: text}


def _json_of(value: Any) -> str:
    with suppress(TypeError):  # raised if a key is a date or bytes; handled below
        if _TYPE not in (text := json.dumps(value, default=_json_default)):
            return text
    return json.dumps(_drop_type_keys(value), default=_json_default, skipkeys=True)


def unwrap_payload(data: Any) -> Any:
    """Return the value stored as `data`; the reverse of `wrap_payload`. Raises ValueError."""
    is_wrapped = is_map(data) and isinstance(data.get(_PAYLOAD), str)
    value: Any = _unwrap_tagged_values(json.loads(data[_PAYLOAD]) if is_wrapped else data)
    if not is_map(value):
        return value
    items = {name: item for name, item in value.items() if name != CHECKED}
    return {**items, CHECKED: True} if is_wrapped and CHECKED in data else items


def _open_without_following(path: str, flags: int) -> int:
    return os.open(path, flags | os.O_NOFOLLOW | os.O_NONBLOCK)  # do not block on a pipe


def is_trusted_file(stat_result: os.stat_result) -> bool:
    """Whether `stat_result` describes a regular file that belongs to this user or root and is not world-writable."""
    has_trusted_owner = stat_result.st_uid in (0, os.geteuid())
    return stat.S_ISREG(stat_result.st_mode) and has_trusted_owner and not stat_result.st_mode & stat.S_IWOTH


def _unwrap_tagged_values(value: Any) -> Any:
    """Return a cached value without ansible-core's type tags."""
    if is_map(value):
        if _VALUE in value and str(value.get(_TYPE, "")).startswith("_AnsibleTagged"):
            return _unwrap_tagged_values(value[_VALUE])
        return {str(name): _unwrap_tagged_values(item) for name, item in value.items()}
    return [_unwrap_tagged_values(item) for item in value] if is_list(value) else value


def _drop_type_keys(value: Any) -> Any:
    """Return `value` with all keys converted to strings, and without `__ansible_type` keys."""
    if is_map(value):
        return {str(name): _drop_type_keys(item) for name, item in value.items() if str(name) != _TYPE}
    return [_drop_type_keys(item) for item in value] if isinstance(value, (list, tuple)) else value  # pyright: ignore[reportUnknownVariableType]  # any


def _json_default(value: Any) -> Any:
    """Return a JSON-compatible substitute for `value`."""
    return list(value) if isinstance(value, (tuple, set, frozenset)) else str(value)  # pyright: ignore[reportUnknownArgumentType, reportUnknownVariableType]  # any
