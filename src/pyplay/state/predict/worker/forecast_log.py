"""The forecasts of all machines, which the workers of a plan share.

With `delegate_to`, any worker may plan a task on any machine. Workers therefore append each `Effect` to one file, the
log, under the name of its machine. Each record is one `write` in append mode, so the workers need no lock between
them. A worker unpickles only the records of the machines that it asks about.

Any text will do as the name of a forecast. So the log also carries what is not about a machine, under names such as
`variables of web1`.
"""

import os
import pickle
from collections import defaultdict
from collections.abc import Mapping
from hashlib import sha256
from typing import Any

from pyplay.base.fork_safety import ForkSafeLock
from pyplay.base.source import inputs
from pyplay.state.plan.model.forecast import OPAQUE, Effect, Forecast
from pyplay.state.predict.worker.outside_calls import OutsideCalls

_HEADER_SIZE = 4  # bytes that hold the size of a record
_LOCATIONS = b""  # the key of the records that map a machine's name to its location
_WITHHELD = b"withheld"  # the key of the records behind `withheld`; no machine's key lacks quotes
_ANY_MACHINE = "any machine"  # the name of the forecast behind `earlier_work`


def variables_of(host: str) -> str:
    """Return the name of the forecast that describes the variables of `host`."""
    return f"variables of {host}"


def unlisted_files_of(machine: str) -> str:
    """Return the name of the forecast with the paths at which tasks leave files that no plan can name."""
    return f"unlisted files of {machine}"


class ForecastLog:
    """Reads and writes the log at `path`, which only the processes of this plan can open.

    Inventory names share one forecast if they have the same location, that is, the same SSH address and options.
    """

    def __init__(self, path: str, outside_calls: OutsideCalls | None = None) -> None:
        self.outside_calls = outside_calls or OutsideCalls()  # their results are not written to the file
        self._file = inputs.view().create_on_controller(_LogFile, path)
        self._lock = ForkSafeLock()  # lookups read forecasts from other threads
        self._unread: defaultdict[bytes, list[bytes]] = defaultdict(list)  # by key: the values that are still pickled
        self._forecasts: defaultdict[bytes, Forecast] = defaultdict(Forecast)
        self._empty_forecast = Forecast()
        self._locations: dict[str, str] = {}
        self._withheld: dict[str, set[str]] = {}
        self.is_empty = True  # nothing is predicted for any machine

    def close(self) -> None:
        """Close the file."""
        self._file.close()

    def is_located(self, machine: str) -> bool:
        """Whether this process knows where `machine` is."""
        return machine in self._locations

    def locate(self, machine: str, location: str) -> None:
        """Record the location of `machine`, unless another worker already has.

        If `location` is empty, the machine shares its forecast with no other machine.
        """
        shared_name = machine
        if location:  # it is hashed, because SSH options may hold a password
            shared_name = sha256(ascii(location).encode()).hexdigest()
        self._file.append(_record(_LOCATIONS, (machine, shared_name)))
        self.locations()

    def locations(self) -> Mapping[str, str]:
        """Return the location of each machine that any worker has recorded."""
        self.refresh()
        with self._lock:
            for machine, location in self._take(_LOCATIONS):
                self._locations.setdefault(machine, location)
        return self._locations

    def add(self, machine: str, effect: Effect) -> None:
        """Send `effect` to all workers."""
        self._send(_record(self._key(machine), effect))

    def set_withheld(self, name: str, host: str, *, is_withheld: bool) -> None:
        """Tell all workers whether `name` depends on `ansible_check_mode` on `host`. See `withholding`."""
        if is_withheld != (host in self.withheld().get(name, ())):
            self._send(_record(_WITHHELD, (str.__str__(name), str.__str__(host), is_withheld)))

    def withheld(self) -> Mapping[str, set[str]]:
        """Return the hosts of each name that `set_withheld` has recorded, as of the last `refresh`."""
        if _WITHHELD in self._unread:
            with self._lock:
                for name, host, is_withheld in self._take(_WITHHELD):
                    hosts = self._withheld.setdefault(name, set())
                    if is_withheld:
                        hosts.add(host)
                    else:
                        hosts.discard(host)
        return self._withheld

    def _send(self, record: bytes) -> None:
        # On a cluster's worker, note the record directly. Reading it back would cost a round trip for each host.
        if inputs.view().is_remote:
            with self._lock:
                self._file.append(record, is_known=True)
                self._note(record)
        else:
            self._file.append(record)
            self.refresh()

    @property
    def earlier_work(self) -> str:
        """The first task that may change something on any machine, or ""."""
        return self.forecast(_ANY_MACHINE).first_writer

    def add_work(self, task: str) -> None:
        """Tell all workers that later reads may be affected by `task`."""
        if not self.earlier_work:
            self.add(_ANY_MACHINE, Effect(task=task, marks=(OPAQUE,)))

    def refresh(self) -> None:
        """Read the records that any worker has added since the last call."""
        with self._lock:
            for record in self._file.new_records():
                self._note(record)

    def forecast(self, machine: str) -> Forecast:
        """Return the forecast of `machine` as of the last `refresh` or `add`."""
        if self.is_empty:
            return self._empty_forecast
        key = self._key(machine)
        with self._lock:
            forecast = self._forecasts[key]
            if key in self._unread:
                for effect in self._take(key):
                    forecast.add(effect)
            return forecast

    def _key(self, machine: str) -> bytes:
        return ascii(self._locations.get(machine, machine)).encode()

    def _take(self, key: bytes) -> list[Any]:
        """Return the unread records under `key`, unpickled, and forget them. The caller holds the lock."""
        return [pickle.loads(record) for record in self._unread.pop(key, ())]  # noqa: S301  # written by our own workers

    def _note(self, record: bytes) -> None:
        """Keep `record` under its key, still pickled, until `_take` needs it."""
        key, _, pickled = record.partition(b"\n")
        self._unread[key].append(pickled)
        if key not in (_LOCATIONS, _WITHHELD):
            self.is_empty = False


def _record(key: bytes, value: object) -> bytes:
    return key + b"\n" + pickle.dumps(value)


class _LogFile:
    """The log's file, which is on the controller even if the worker is not."""

    UNAWAITED = ("append",)  # a cluster's worker does not wait for the controller's reply to these methods

    def __init__(self, path: str) -> None:
        self._fd = os.open(path, os.O_RDWR | os.O_APPEND)
        self._position = 0
        self._known: set[int] = set()  # the ends of the records that `new_records` omits

    def close(self) -> None:
        os.close(self._fd)

    def append(self, record: bytes, *, is_known: bool = False) -> None:
        """Write `record`. `is_known` means that the caller has noted it, and needs no copy from `new_records`."""
        os.write(self._fd, len(record).to_bytes(_HEADER_SIZE) + record)
        if is_known:
            self._known.add(os.lseek(self._fd, 0, os.SEEK_CUR))

    def new_records(self) -> list[bytes]:
        records: list[bytes] = []
        while len(header := os.pread(self._fd, _HEADER_SIZE, self._position)) == _HEADER_SIZE:
            size = int.from_bytes(header)
            record = os.pread(self._fd, size, self._position + _HEADER_SIZE)
            if len(record) < size:  # another worker is still writing it
                break
            self._position += _HEADER_SIZE + size
            if self._position not in self._known:
                records.append(record)
        return records
