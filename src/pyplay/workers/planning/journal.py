"""The forecasts of all machines. Workers share them through a file, because a delegate may belong to any worker."""

from __future__ import annotations

import os
import pickle
import threading
from collections import defaultdict
from hashlib import sha256
from typing import TYPE_CHECKING, Any

from pyplay.plan.forecast import Effect, Forecast

if TYPE_CHECKING:
    from collections.abc import Mapping

_HEAD = 4  # bytes that hold the size of an entry
_LOCATIONS = b""  # the key of the entries that say where a machine is


def variables_of(host: str) -> str:
    """Return the name of the forecast that is about the variables of `host`, not about its machine."""
    return f"variables of {host}"


class Journal:
    """Effects by machine, appended to the file at `path`, which only the processes of this plan can open.

    Names that have the same location share one forecast.
    """

    def __init__(self, path: str) -> None:
        self._descriptor = os.open(path, os.O_RDWR | os.O_APPEND)
        self._position = 0
        self._lock = threading.Lock()  # lookups ask from threads
        self._unread: defaultdict[bytes, list[bytes]] = defaultdict(list)
        self._forecasts: defaultdict[bytes, Forecast] = defaultdict(Forecast)
        self._nothing = Forecast()
        self._locations: dict[str, str] = {}
        self.is_empty = True  # nothing is predicted for any machine

    def close(self) -> None:
        """Close the file."""
        os.close(self._descriptor)

    def is_located(self, machine: str) -> bool:
        """Whether this process knows where `machine` is."""
        return machine in self._locations

    def locate(self, machine: str, location: str) -> None:
        """Record where `machine` is, unless another worker already has. An empty `location` matches no other."""
        digest = location and sha256(ascii(location).encode()).hexdigest()  # SSH options may hold a password
        self._append(_LOCATIONS, (machine, digest or machine))
        self.locations()

    def locations(self) -> Mapping[str, str]:
        """Return the location of each machine that was met."""
        self.refresh()
        with self._lock:
            for machine, location in self._take(_LOCATIONS):
                self._locations.setdefault(machine, location)
        return self._locations

    def add(self, machine: str, effect: Effect) -> None:
        """Send `effect` to all workers."""
        self._append(self._key(machine), effect)
        self.refresh()

    def refresh(self) -> None:
        """Read what all workers have added."""
        with self._lock:
            self._read()

    def forecast(self, machine: str) -> Forecast:
        """Return the forecast of `machine` as of the last `refresh` or `add`."""
        if self.is_empty:
            return self._nothing
        key = self._key(machine)
        with self._lock:
            forecast = self._forecasts[key]
            for effect in self._take(key) if key in self._unread else ():
                forecast.add(effect)
            return forecast

    def _key(self, machine: str) -> bytes:
        return ascii(self._locations.get(machine, machine)).encode()

    def _append(self, key: bytes, value: object) -> None:
        entry = key + b"\n" + pickle.dumps(value)
        os.write(self._descriptor, len(entry).to_bytes(_HEAD) + entry)

    def _take(self, key: bytes) -> list[Any]:
        return [pickle.loads(entry) for entry in self._unread.pop(key, ())]  # noqa: S301  # written by our own workers

    def _read(self) -> None:
        while len(head := os.pread(self._descriptor, _HEAD, self._position)) == _HEAD:
            size = int.from_bytes(head)
            entry = os.pread(self._descriptor, size, self._position + _HEAD)
            if len(entry) < size:  # another worker is still writing it
                return
            self._position += _HEAD + size
            machine, _, effect = entry.partition(b"\n")
            self._unread[machine].append(effect)
            self.is_empty &= machine == _LOCATIONS
