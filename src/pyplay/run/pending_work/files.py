"""Keep the pending handlers of regular runs in the user's state directory.

Each is one small JSON file, named `PLAYBOOK-HOST-IDENTITY-HANDLER` by digests. It is written when the handler is
notified and removed when the handler has run. A killed run therefore loses none, and runs need no lock. The files are
found without opening a database, and stay when the history is trimmed or switched off.

In format 1, the name was `PLAYBOOK-HOST-HANDLER`, by the playbook's real path and the host's name and listed address.
"""

# ruff: noqa: PTH103, PTH105, PTH108, PTH123, PTH208  # pathlib is slow to import

import json
import os
from collections.abc import Callable, Iterator
from contextlib import suppress
from functools import cached_property
from typing import Any

from pyplay.base.state import state_directory
from pyplay.history.origin import playbook_identity
from pyplay.history.pending_work import PendingWork, name_digest
from pyplay.run.stack_names import declared_moves, playbook_name, renamed_playbooks
lazy from pyplay.history.rows import Playbook
lazy from pyplay.run.project import Project

FORMAT = 2


class PendingFiles:
    """The `store.Backend` in the files of `playbook`."""

    def __init__(self, project: Project, playbook: Playbook, on_error: Callable[[OSError], None]) -> None:
        self._project, self._playbook, self._on_error = project, playbook, on_error
        self._directory = f"{state_directory(os.environ)}/pending-handlers"
        self._pending: dict[str, dict[str, PendingWork]] = {}
        self._files: dict[tuple[str, str], dict[str, dict[str, Any]]] = {}  # by host and key, and then by name
        self._listed: dict[tuple[str, ...], list[str]] = {}  # by the digests of the playbook and the host
        with suppress(OSError):
            for name in sorted(os.listdir(self._directory)):
                self._listed.setdefault(tuple(name.split("-")[:2]), []).append(name)

    def of(self, host: str) -> dict[str, PendingWork]:
        """Return the handlers that are pending on `host`."""
        if host not in self._pending:
            self._pending[host] = {}
            for start in self._starts(host) if self._listed else ():
                for name in self._listed.get(start, ()):
                    self._read(host, name)
        return self._pending[host]

    def _read(self, host: str, name: str) -> None:
        with suppress(OSError, ValueError, KeyError, TypeError), open(f"{self._directory}/{name}", "rb") as file:
            stored, key = dict(json.load(file)), name.rpartition("-")[2]
            if self._project.identities.owes(host, str(stored.get("identity", ""))):
                self._pending[host][key] = PendingWork.parse(key, str(stored["notifier"]), str(stored["handler"]))
                self._files.setdefault((host, key), {})[name] = stored

    def taken_over(self, host: str) -> list[PendingWork]:
        """Return the handlers of `host` that were notified under another identity, such as an earlier address."""
        pending = self.of(host).items()
        return [
            work for key, work in pending if any(self._left(host, each) for each in self._files[host, key].values())
        ]

    def _left(self, host: str, stored: dict[str, Any]) -> str:
        return self._project.identities.after_run(host, str(stored.get("identity", "")))

    def _starts(self, host: str) -> Iterator[tuple[str, str]]:
        """Yield how the names of the files of `host` may begin."""
        hosts = [host]
        for old, new in self._host_moves:
            hosts += [old] if new in hosts else []
        yield from ((_digest_of(playbook), name_digest(name)) for playbook in self._playbook_names for name in hosts)
        for path in self._real_paths:
            yield name_digest(path), name_digest(f"{host} {self._project.identities.listed_address(host)}")

    @cached_property
    def _host_moves(self) -> list[tuple[str, str]]:
        return [(move.old, move.new) for move in declared_moves(self._project) if move.kind == "host"][::-1]

    @cached_property
    def _playbook_names(self) -> list[Playbook]:
        """The playbook's name, and those that it had before it was renamed."""
        paths = self._project.request.playbooks if self._project.request.stack else ()  # a regular run has no --stack
        names = [self._playbook, *map(playbook_identity, paths)]
        for move in reversed([*declared_moves(self._project)]):
            names += [old for old, new in renamed_playbooks(self._project, move) if new in names]
        return names

    @cached_property
    def _real_paths(self) -> list[str]:
        paths = self._project.request.playbooks
        return [os.path.realpath(path) for path in paths if playbook_name(self._project, path) == self._playbook]

    def put(self, host: str, work: PendingWork) -> None:
        """Write a handler's file."""
        self.of(host)[work.key], identity = work, self._project.identities.mark(host)
        name = "-".join((_digest_of(self._playbook), name_digest(host), name_digest(identity), work.key))
        stored = {"format": FORMAT, "host": host, "identity": identity, "handler": work.name, "notifier": work.value}
        self._files.setdefault((host, work.key), {})[name] = stored
        self._write(name, stored)

    def delete(self, host: str, key: str) -> None:
        """Remove a handler's files. One that may belong to another host of this name stays pending for that host."""
        self.of(host).pop(key, None)
        for name, stored in self._files.pop((host, key), {}).items():
            if marks := self._left(host, stored):
                self._write(name, stored | {"identity": marks})
            else:
                with suppress(OSError):
                    os.unlink(f"{self._directory}/{name}")

    def _write(self, name: str, stored: dict[str, Any]) -> None:
        try:
            write_private(self._directory, name, json.dumps(stored).encode())
        except OSError as error:
            self._on_error(error)


def _digest_of(playbook: Playbook) -> str:
    return name_digest("\n".join(playbook))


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
