"""Keep the pending handlers of plain runs in the user's state directory.

Each is one small JSON file, named `PLAYBOOK-HOST-HANDLER` by three digests. It is written when the handler is notified
and removed when the handler has run. A killed run therefore loses none, and runs need no lock.

The same changes go into the run's log, from which `status` shows them. The files are their index for the next run: they
are found without opening a database, and stay when the history is trimmed or switched off.
"""

# ruff: noqa: PTH103, PTH105, PTH108, PTH123, PTH208  # pathlib is slow to import

from __future__ import annotations

import os
from contextlib import suppress
from typing import TYPE_CHECKING, Protocol

from pyplay.resume.pending_handlers import name_digest
from pyplay.source.state import state_directory
from pyplay.startup.fork_safety import cached_property

if TYPE_CHECKING:
    from collections.abc import Callable, Mapping

    from pyplay.history.recorder import HistoryRecorder
    from pyplay.inventory.model import Inventory

FORMAT = 1


class HandlersOfApplies(Protocol):
    """The handlers that applies have left pending. A plain run clears one only by running it."""

    def of(self, host: str) -> Mapping[str, str]:
        """Return the handlers that are pending on `host`."""
        ...

    def label(self, key: str) -> str:
        """Return a handler's name."""
        ...

    def has_run(self, host: str, key: str) -> None:
        """Note that a handler has run on `host`."""

    def save(self) -> None:
        """Clear the handlers that have run."""


class PendingFiles:
    """The stored pending handlers of the playbook at `path`. `on_error` is told if one cannot be stored.

    Attributes:
        labels: The handlers' names for messages, by key.
    """

    def __init__(
        self,
        path: str,
        inventory: Inventory,
        on_error: Callable[[OSError], None] | None = None,
        history: HistoryRecorder | None = None,
        applies: HandlersOfApplies | None = None,
    ) -> None:
        self._history, self._applies = history, applies
        self._path, self._inventory, self._on_error = path, inventory, on_error
        self._directory = f"{state_directory(os.environ)}/pending-handlers"
        self._written: dict[str, set[str]] = {}  # by host, the keys that this run answers for
        self.labels: dict[str, str] = {}
        self._earlier: dict[str, list[str]] = {}  # by the start of the file's name, the keys that earlier runs left
        with suppress(OSError):
            for name in sorted(os.listdir(self._directory)):
                start, _, key = name.rpartition("-")
                if start.startswith(self._playbook):
                    self._earlier.setdefault(start, []).append(key)

    @cached_property
    def _playbook(self) -> str:
        return name_digest(os.path.realpath(self._path))

    def _start(self, host: str) -> str:
        """Return how the files of `host` begin. Its address tells it from a namesake in another inventory."""
        known = self._inventory.hosts.get(host)
        address = known.vars.get("ansible_host", "") if known else ""
        return f"{self._playbook}-{name_digest(f'{host} {address}')}"

    def earlier(self, host: str) -> dict[str, str]:
        """Return the handlers that earlier runs and applies left pending on `host`."""
        handlers: dict[str, str] = {}
        if self._applies is not None:
            handlers.update(self._applies.of(host))
            self.labels.update((key, self._applies.label(key)) for key in handlers)
        for key in self._earlier.get(self._start(host), ()) if self._earlier else ():
            import json  # noqa: PLC0415  # most runs have none

            with (
                suppress(OSError, ValueError, KeyError, TypeError),
                open(f"{self._directory}/{self._start(host)}-{key}", "rb") as file,
            ):
                stored = json.load(file)
                self.labels[key], handlers[key] = str(stored["handler"]), str(stored["notifier"])
        return handlers

    def is_of_an_apply(self, host: str, key: str) -> bool:
        """Whether the ledger has this handler as pending."""
        return self._applies is not None and key in self._applies.of(host)

    def log(self, host: str, key: str, *, is_pending: bool) -> None:
        """Write the state of a handler into the run's log."""
        if self._history is not None:
            self._history.handler_changed(self._path, host, key, self.labels.get(key, key), is_pending=is_pending)

    def has_run(self, host: str, key: str) -> None:
        """Clear a handler that has run on `host`, whoever had left it pending."""
        self.remove_earlier(host, key)
        self.log(host, key, is_pending=False)
        if self._applies is not None:
            self._applies.has_run(host, key)

    def save(self, pending: Mapping[str, Mapping[str, str]]) -> None:
        """Store the handlers that this run has notified, by host, and remove those that it no longer lists."""
        for host, handlers in pending.items():
            written = self._written.get(host, set[str]())
            self._written[host] = set(handlers)
            for key in handlers.keys() - written:
                self._write(host, key, handlers[key])
            for key in written - handlers.keys() - {*self._earlier.get(self._start(host), ())}:
                self._remove(host, key)

    def remove_earlier(self, host: str, key: str) -> None:
        """Forget a handler of `host`, if an earlier run left it pending."""
        keys = self._earlier.get(self._start(host), [])
        if key in keys:
            keys.remove(key)
            self._remove(host, key)

    def _remove(self, host: str, key: str) -> None:
        self.log(host, key, is_pending=self.is_of_an_apply(host, key))
        with suppress(OSError):
            os.unlink(f"{self._directory}/{self._start(host)}-{key}")

    def _write(self, host: str, key: str, notifier: str) -> None:
        import json  # noqa: PLC0415  # most runs notify nothing

        self.log(host, key, is_pending=True)
        stored = {"format": FORMAT, "host": host, "handler": self.labels.get(key, key), "notifier": notifier}
        try:
            write_private(self._directory, f"{self._start(host)}-{key}", json.dumps(stored).encode())
        except OSError as error:
            if self._on_error is not None:
                self._on_error(error)


def write_private(directory: str, name: str, data: bytes) -> None:
    """Write a file that only the user can read, all at once. Raises OSError."""
    os.makedirs(directory.rpartition("/")[0], 0o700, exist_ok=True)
    os.makedirs(directory, 0o700, exist_ok=True)
    temporary = f"{directory}/.{os.getpid()}"
    try:
        with open(temporary, "wb", opener=lambda path, flags: os.open(path, flags, 0o600)) as file:
            file.write(data)
        os.replace(temporary, f"{directory}/{name}")
    except OSError:
        with suppress(OSError):
            os.unlink(temporary)
        raise
