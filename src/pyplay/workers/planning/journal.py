"""The forecasts of all machines. Workers share them through a file, because a delegate may belong to any worker."""

from __future__ import annotations

import os
import pickle
import threading
from collections import defaultdict

from pyplay.plan.forecast import Effect, Forecast

_HEAD = 4  # bytes that hold the size of an entry


class Journal:
    """Effects by machine, appended to the file at `path`, which only the processes of this plan can open."""

    def __init__(self, path: str) -> None:
        self._descriptor = os.open(path, os.O_RDWR | os.O_APPEND)
        self._position = 0
        self._lock = threading.Lock()  # lookups ask from threads
        self._unread: defaultdict[bytes, list[bytes]] = defaultdict(list)
        self._forecasts: defaultdict[str, Forecast] = defaultdict(Forecast)

    def add(self, machine: str, effect: Effect) -> None:
        """Let all workers know of `effect`."""
        entry = ascii(machine).encode() + b"\n" + pickle.dumps(effect)
        os.write(self._descriptor, len(entry).to_bytes(_HEAD) + entry)

    def forecast(self, machine: str) -> Forecast:
        """Return the forecast of `machine` with every effect so far."""
        with self._lock:
            self._read()
            forecast = self._forecasts[machine]
            for entry in self._unread.pop(ascii(machine).encode(), ()):
                forecast.add(pickle.loads(entry))  # noqa: S301  # written by our own workers
            return forecast

    def _read(self) -> None:
        while len(head := os.pread(self._descriptor, _HEAD, self._position)) == _HEAD:
            size = int.from_bytes(head)
            entry = os.pread(self._descriptor, size, self._position + _HEAD)
            if len(entry) < size:  # another worker is still writing it
                return
            self._position += _HEAD + size
            machine, _, effect = entry.partition(b"\n")
            self._unread[machine].append(effect)
