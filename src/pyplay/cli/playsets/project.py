"""A playset file with everything that it works with: settings, inventories, the ledger and a working directory."""

from __future__ import annotations

import json
import os
import sys
from dataclasses import replace
from functools import cache, cached_property
from pathlib import Path
from typing import TYPE_CHECKING, Any, Self
from urllib.parse import quote

from pyplay.cli.planning.ledger.opening import open_ledger, project_directory
from pyplay.cli.playsets.options import SECRET_FILES, values_of
from pyplay.cli.running.session import Session
from pyplay.diagnostics.errors import OptionsError, PlaybookError
from pyplay.diagnostics.suggest import did_you_mean
from pyplay.inventory.load import load_inventory
from pyplay.ledger.locks import is_dead
from pyplay.playset.definition.parse import parse_playsets
from pyplay.playset.errors import PlaysetError
from pyplay.playset.generators.base import Context
from pyplay.playset.git import Repositories
from pyplay.playset.reconcile import Reconciled, reconcile
from pyplay.playset.rollout.state import Rollout
from pyplay.playset.snapshots import Snapshots
from pyplay.playset.sync.children import Children
from pyplay.playset.sync.commands import Setup
from pyplay.playset.sync.jobs import ProcessJobs
from pyplay.playset.sync.store import RolloutStore, lock_name
from pyplay.playset.templates import Templates
from pyplay.report.names import ReporterChoice
from pyplay.report.shown import printable
from pyplay.source import outside
from pyplay.source.shapes import is_list, is_map
from pyplay.source.text import SourceList, SourceMap, Trusted
from pyplay.source.yaml import load_file

if TYPE_CHECKING:
    from collections.abc import Collection, Iterable, Mapping, Sequence

    from pyplay.inventory.model import Inventory
    from pyplay.playset.definition.model import Playset
    from pyplay.playset.endpoints import Endpoint
    from pyplay.playset.text import Line

_FOUND_LATER = ("unknown-module", "missing-", "unknown-filter", "unknown-test", "unknown-lookup")
"""The code prefixes of errors that the files in an application's snapshot may resolve."""


class Project:
    """The playsets that a command's options select. Every method raises AuthorError."""

    def __init__(self, params: Mapping[str, Any]) -> None:
        for option, value in values_of(params, *SECRET_FILES):
            if value.rpartition("@")[2] in ("prompt", "-"):
                message = f"{option} cannot prompt for a password, because each application runs in its own process"
                raise OptionsError.of("playset-option", message, help="use a password file or script")
        self.params, self.path = params, Path(params["file"]).absolute()
        self.session = Session(
            {**params, "playbook_dir": str(self.path.parent)}, choose_reporters=lambda _: ReporterChoice("null")
        )
        self.playsets = self._read()
        self.ledger = open_ledger(self.session)
        self.stores = {playset.name: RolloutStore(self.ledger, playset.name) for playset in self.playsets}
        self.directory = project_directory() / ".pyplay" / "playsets" / quote(self.ledger.workspace, safe="")

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.ledger.close()

    def reread(self) -> None:
        """Read the file again. After an error, `playsets` stay as they were."""
        playsets = self._read()
        if {playset.name for playset in playsets} != self.stores.keys():
            raise PlaysetError.of("playset-state", "a playset was added or removed", help="restart the controller")
        self.playsets = playsets

    def _read(self) -> list[Playset]:
        """Return the selected playsets, as the file has them now."""
        try:
            document = load_file(
                outside.named_by_user(str(self.params["file"])), vault=self.session.vault, duplicates="error"
            )
        except PlaybookError as error:
            raise PlaysetError(error.diagnostics) from error
        playsets, names = parse_playsets(document, self.params["file"]), self.params.get("playset")
        for written in document["playsets"]:
            for tasks in filter(None, (written.get("health", {}).get("tasks"), written.get("on_delete"))):
                self._check_tasks(tasks)
        check_names("playset", names or (), [playset.name for playset in playsets])
        if self.params.get("ignore_windows"):
            playsets = [replace(playset, windows=()) for playset in playsets]
        return [playset for playset in playsets if not names or playset.name in names]

    def reconcile(self, playset: Playset, *, alone: bool = False) -> Reconciled:
        """Generate, render and compare with fresh sources. With `alone`, treat the ledger as empty."""
        templates = Templates(self.session.render, self.session.secrets.mask, self.path.parent)
        repositories, store = self._repositories(), self.stores[playset.name]
        context = Context(playset.name, templates, repositories, cache(self._inventory), self.endpoint)
        snapshots = self._snapshots(playset, repositories)
        try:
            if alone:
                return reconcile(playset, context, snapshots, Rollout(), lambda _: {})
            return reconcile(playset, context, snapshots, store.read(), store.foreign)
        except PlaysetError as error:
            raise error.masked(self.session.secrets.mask) from None
        except OSError as error:
            hint = f"check the paths in the playset, and the free space and permissions of {self.directory}"
            raise PlaysetError.of("playset-state", f"{playset.name}: {error!s:.300}", help=hint) from error

    def endpoint(self, options: Mapping[str, Any]) -> Endpoint:
        """Return the program or server that a part of the file describes."""
        from pyplay.playset.endpoints import Endpoint  # noqa: PLC0415  # HTTP and TLS take 50 ms to import

        return Endpoint(options, self.path.parent, self.session.vault, os.environ)

    @cached_property
    def jobs(self) -> ProcessJobs:
        """The runner of jobs on hosts."""
        settings = self.session.settings
        setup = Setup(
            directory=self._private_directory,
            snapshots=lambda playset: self._snapshots(playset, self._repositories()),
            inventory=self._sources,
            options=[f"{option}={value}" for option, value in values_of(self.params, *SECRET_FILES, "user", "forks")],
            search_paths={
                "ANSIBLE_ROLES_PATH": settings.roles_path,
                "ANSIBLE_COLLECTIONS_PATH": settings.collections_path,
            },
        )
        return ProcessJobs(setup, Children({**os.environ, "PYPLAY_WORKSPACE": self.ledger.workspace}), self.ledger)

    def controller_of(self, playset: Playset) -> str | None:
        """Return the user and process of a playset's controller, if one is running."""
        holder = self.ledger.locks().get(lock_name(playset.name))
        return f"{holder.who}, process {holder.pid}" if holder and not is_dead(holder) else None

    def say(self, lines: Iterable[Line]) -> None:
        """Print lines, with secrets masked and control characters escaped."""
        output = self.session.screen.output
        for text, colour in lines:
            output.line(printable(self.session.secrets.mask(text)).replace("\n", "\\n"), colour)
        sys.stdout.flush()

    def say_json(self, document: Any) -> None:
        """Print a document as one line of JSON."""
        self.session.screen.output.line(json.dumps(document))
        sys.stdout.flush()

    def _check_tasks(self, tasks: SourceList) -> None:
        play = SourceMap({"hosts": Trusted("all"), "tasks": tasks}, tasks.origin)
        try:
            self.session.loader.load_plays(SourceList([play], tasks.origin), str(self.path))
        except PlaybookError as error:
            if faults := [fault for fault in error.diagnostics if not fault.code.startswith(_FOUND_LATER)]:
                raise PlaysetError(faults) from error

    def _sources(self, written: Sequence[str]) -> Sequence[str]:
        return [str(self.path.parent / source) for source in written] or self.session.options.inventory_sources

    def _inventory(self, written: tuple[str, ...]) -> Inventory:
        """Load an inventory. An unreadable source is an error, so that it is not mistaken for an empty one."""
        session, sources = self.session, self._sources(written)
        if not sources:
            raise PlaysetError.of(
                "playset-inventory", "no inventory was specified", help="specify one with -i or in ansible.cfg"
            )
        for source in sources if written else ():
            if not Path(source).exists():
                hint = "`inventory` takes paths, relative to the playset file"
                raise PlaysetError.of("playset-inventory", f"inventory {source} not found", help=hint)
        return load_inventory(
            sources, session.settings.changed(inventory_any_unparsed_is_failed=True), basedir=str(Path.cwd()),
            vault=session.vault, on_warning=session.warn, render=session.render,
            find_plugin=session.plugins.inventory_plugin,
        )  # fmt: skip

    @cached_property
    def _private_directory(self) -> Path:
        try:
            for directory in (self.directory.parent.parent, self.directory.parent, self.directory):
                directory.mkdir(0o700, exist_ok=True)
            (self.directory.parent / ".gitignore").write_text("*\n")
        except OSError as error:
            message = f"cannot write {error.filename}: {error.strerror}"
            raise PlaysetError.of(
                "playset-state", message, help="run pyplay in a directory that you can write to"
            ) from error
        return self.directory

    def _repositories(self) -> Repositories:
        return Repositories(self._private_directory / ".repositories", os.environ)

    def _snapshots(self, playset: Playset, repositories: Repositories) -> Snapshots:
        """Return snapshots that leave out the playset's own inputs, its secrets, the ledger and our output."""
        settings = self.session.settings
        secrets = [value for _, value in values_of(self.params, *SECRET_FILES)] + list(settings.vault_identity_list)
        files = [
            *(self.path, *self._sources(()), "/proc/self/fd/1", "/proc/self/fd/2", settings.log_path),
            *(*secrets, *(each.partition("@")[2] for each in secrets), os.environ.get("PYPLAY_KEY_FILE")),
            *(settings.vault_password_file, settings.become_password_file, settings.connection_password_file),
            *(settings.private_key_file, *(f"{settings.ledger_url}{end}" for end in ("", "-wal", "-shm"))),
            *(self.path.parent / each for each in _token_files([[*p.generators, *p.notify] for p in self.playsets])),
        ]
        excluded = {Path(os.path.realpath(file)) for file in files if file}
        return Snapshots(self._private_directory / playset.name / "snapshots", self.path.parent, repositories, excluded)


def _token_files(written: Any) -> list[str]:
    if is_map(written):
        return [str(written["token_file"])] if "token_file" in written else _token_files(list(written.values()))
    return [file for each in written for file in _token_files(each)] if is_list(written) else []


def check_names(kind: str, names: Iterable[str], known: Collection[str]) -> None:
    """Raise OptionsError for a name on the command line that is not `known`."""
    for name in names:
        if name not in known:
            hint = did_you_mean(name, known) or f"available: {', '.join(sorted(known)[:10]) or 'none'}"
            raise OptionsError.of("playset-option", f"unknown {kind} {name}", help=hint)
