"""Open a playset file, together with the settings, inventories, ledger and working directory that its commands need.

The docstring of `pyplay.playset` explains playsets, applications and rollouts.
"""

from __future__ import annotations

import json
import os
import sys
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from contextlib import ExitStack, closing, suppress
from dataclasses import replace
from functools import cache, cached_property, partial
from pathlib import Path
from typing import Any, Self
from urllib.parse import quote

from pyplay.base.dataclass import dataclass
from pyplay.base.diagnostics.errors import AuthorError, OptionsError, PlaybookError
from pyplay.base.diagnostics.model import Diagnostic, Severity
from pyplay.base.diagnostics.suggest import did_you_mean
from pyplay.base.portable import path_of_descriptor
from pyplay.base.source import inputs
from pyplay.base.source.diagnostic_text import escape
from pyplay.base.source.project_roots import project_name, project_root
from pyplay.base.source.shapes import JsonValue, is_list, is_map
from pyplay.base.source.text import SourceList, SourceMap, Trusted
from pyplay.language.inventory.export import InventoryView
from pyplay.language.inventory.load import load_inventory
from pyplay.language.inventory.model import Inventory
from pyplay.ledger.location import project_directory
from pyplay.ledger.locks import is_dead
from pyplay.playset.application import Application
from pyplay.playset.clashes import Clashes
from pyplay.playset.definition.model import Playset
from pyplay.playset.definition.parse import parse_playsets
from pyplay.playset.definition.text_rules import load_playset_file
from pyplay.playset.errors import PlaysetError
from pyplay.playset.generators.base import Context
from pyplay.playset.generators.generate import describe
from pyplay.playset.git import MIRRORS, Repositories
from pyplay.playset.reconcile import Reconciled, reconcile
from pyplay.playset.rollout.state import Rollout
from pyplay.playset.search_paths import SearchPaths
from pyplay.playset.snapshots import Snapshots
from pyplay.playset.sync.children import Children
from pyplay.playset.sync.commands import Setup
from pyplay.playset.sync.events import Event
from pyplay.playset.sync.jobs import ProcessJobs
from pyplay.playset.sync.store import RolloutStore, lock_name
from pyplay.playset.templates import Templates
from pyplay.playset.text import Line, event_line
from pyplay.report.masking import mask_texts
from pyplay.report.shown import printable
from pyplay.run.opening import open_quietly
from pyplay.run.request import Caller, RunRequest
from pyplay.state.recording.api import check_workspace, open_ledger
lazy from pyplay.playset.endpoints import Endpoint

WATCHING = "playset sync --watch"
"""The operation in the lock of a controller that takes requests from `sync --app`."""

_DEFERRED_ERROR_CODES = ("unknown-module", "missing-", "unknown-filter", "unknown-test", "unknown-lookup")
"""Code prefixes of the errors to ignore when checking a playset's own tasks, such as health checks.

The missing module, plugin or file may be among the application's files, which are not available yet.
"""

_SECRET_FILES = ("vault_id", "vault_password_file", "private_key", "connection_password_file", "become_password_file")


@dataclass(frozen=True, slots=True, kw_only=True)
class PlaysetRequest:
    """The options that the playset commands share. Each but `run` is the command line's option of that name."""

    file: str
    run: RunRequest
    playset: Sequence[str] = ()
    app: Sequence[str] = ()
    ignore_windows: bool = False
    as_json: bool = False

    @classmethod
    def of(cls, options: Mapping[str, Any]) -> PlaysetRequest:
        """Return the request among the `options` of a command."""
        run = RunRequest.of({**options, "playbook_dir": str(Path(options["file"]).absolute().parent)})
        return cls(run=run, **{name: options[name] for name in options.keys() & cls.__annotations__.keys()})

    def values_of(self, *names: str) -> Iterator[tuple[str, str]]:
        """Yield an (`--option`, value) pair for each value that was given for the options `names` of `run`."""
        for name in names:
            given = getattr(self.run, name) or ()
            for value in [given] if isinstance(given, str | int) else given:
                yield f"--{name.replace('_', '-')}", str(value)


class Project:
    """The playsets that a command's options select from one file. Any method may raise AuthorError.

    In a shared ledger, a playset is refused if another project has one of the same name, unless `adopts` is true.
    `name` identifies this project (see `pyplay.ledger.projects`).
    """

    def __init__(self, request: PlaysetRequest, caller: Caller, *, adopts: bool = False) -> None:
        for option, value in request.values_of(*_SECRET_FILES):
            if value.rpartition("@")[2] in ("prompt", "-"):
                message = f"{option} cannot prompt for a password, because each application runs in its own process"
                raise OptionsError.of("playset-option", message, help="use a password file or script")
        self.request, self.path = request, Path(request.file).absolute()
        self.context, self.console = open_quietly(request.run, caller)
        self.playsets = self._read_playsets()
        self.name = project_name(project_root(self.path.parent.resolve()))
        with ExitStack() as on_error:
            self.ledger = on_error.enter_context(closing(open_ledger(self.context)))
            self.stores = {playset.name: RolloutStore(self.ledger, playset.name) for playset in self.playsets}
            if self.context.settings.ledger_url and not adopts:
                self._check_ownership()
            on_error.pop_all()
        self.directory = project_directory() / ".pyplay" / "playsets" / quote(self.ledger.workspace, safe="")

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.ledger.close()

    def _check_ownership(self) -> None:
        for name, store in self.stores.items():
            if other := store.other_project(self.name):
                message = f"the playset {name} belongs to the project {other}, but this project is {self.name}"
                hint = (
                    "if they are different projects, rename the playset or use another --workspace; "
                    "if they are the same project, run `pyplay playset adopt` once"
                )
                raise PlaysetError.of("other-project", message, help=hint)

    def reread(self) -> None:
        """Read the playset file again. If that raises, `playsets` is left unchanged."""
        playsets = self._read_playsets()
        if {playset.name for playset in playsets} != self.stores.keys():
            raise PlaysetError.of("playset-state", "a playset was added or removed", help="restart the controller")
        self.playsets = playsets

    def _read_playsets(self) -> list[Playset]:
        """Parse and check the playset file, and return the selected playsets."""
        try:
            path = inputs.named_by_user(self.request.file)
            document = load_playset_file(path, self.context.vault, self.context.warn)
        except PlaybookError as error:
            raise PlaysetError(error.diagnostics) from error
        playsets, names = parse_playsets(document, self.request.file), self.request.playset
        for raw_playset in document["playsets"]:
            for tasks in filter(None, (raw_playset.get("health", {}).get("tasks"), raw_playset.get("on_delete"))):
                self._check_tasks(tasks)
        check_names("playset", names, [playset.name for playset in playsets])
        if self.request.ignore_windows:
            playsets = [replace(playset, windows=()) for playset in playsets]
        return [playset for playset in playsets if not names or playset.name in names]

    def reconcile(self, playset: Playset, *, ignore_ledger: bool = False) -> Reconciled:
        """Generate the applications of `playset` from fresh inputs, and compare them with the ledger.

        If `ignore_ledger` is true, compare them with an empty ledger instead.
        """
        templates = Templates(self.context.render, self.context.secrets.mask, self.path.parent)
        repositories, store = self._repositories(), self.stores[playset.name]
        context = Context(playset.name, templates, repositories, cache(self._inventory), self.endpoint)
        snapshots = self._snapshots(playset, repositories)
        try:
            if ignore_ledger:
                reconciled = reconcile(playset, context, snapshots, Rollout(), lambda _: {})
            else:
                reconciled = reconcile(playset, context, snapshots, store.read(), store.other_owners)
            for reason, identity in context.left_out:
                message = f"{playset.name}: {describe(identity)} is left as it is: {reason}"
                self.context.warn(Diagnostic("playset-left-out", message, severity=Severity.WARNING))
            self._warn_of_clashes(reconciled, context, snapshots)
        except PlaysetError as error:
            raise error.masked(self.context.secrets.mask) from None
        except OSError as error:
            hint = f"check the paths in the playset, and the free space and permissions of {self.directory}"
            raise PlaysetError.of("playset-state", f"{playset.name}: {error!s:.300}", help=hint) from error
        return reconciled

    def reconcile_all(self, *, ignore_ledger: bool = False) -> list[Reconciled]:
        """Reconcile all playsets without storing anything, and check the names of `--app`."""
        results = [self.reconcile(playset, ignore_ledger=ignore_ledger) for playset in self.playsets]
        names = {difference.name for result in results for difference in result.differences}
        check_names("application", self.request.app, names)
        return results

    def read_rollouts(self) -> dict[str, Rollout]:
        """Return the stored rollout of each playset, and check the names of `--app`."""
        check_workspace(self.ledger)
        rollouts = {name: store.read() for name, store in self.stores.items()}
        check_names(
            "application", self.request.app, {name for rollout in rollouts.values() for name in rollout.members}
        )
        return rollouts

    def _warn_of_clashes(self, reconciled: Reconciled, context: Context, snapshots: Snapshots) -> None:
        @cache
        def variables_of(sources: tuple[str, ...], host: str) -> Mapping[str, Any]:
            inventory = context.inventory(sources)
            return InventoryView(inventory).host_vars(inventory.hosts[host]) if host in inventory.hosts else {}

        clashes = Clashes(self.context.warn, self._search_paths)
        for application in reconciled.applications.values():
            with suppress(AuthorError):  # the application's run reports it, and other applications are not held up
                clashes.check_playbook(application, snapshots)
                clashes.check_inventory(application, partial(variables_of, tuple(application.spec["inventory"])))

    @property
    def _search_paths(self) -> SearchPaths:
        return SearchPaths(self.context.settings.roles_path, self.context.settings.collections_path)

    def endpoint(self, options: Mapping[str, Any]) -> Endpoint:
        """Return the external program or HTTP server that `options`, a mapping from the playset file, describes."""
        return Endpoint(options, self.path.parent, self.context.vault, os.environ)

    @cached_property
    def jobs(self) -> ProcessJobs:
        """The service that plans and applies applications in child processes."""
        setup = Setup(
            directory=self._private_directory,
            snapshots=lambda playset: self._snapshots(playset, self._repositories()),
            inventory=self._inventory_sources,
            options=[f"{option}={value}" for option, value in self.request.values_of(*_SECRET_FILES, "user", "forks")],
            search_paths=self._search_paths,
            warn=self.context.warn,
        )
        return ProcessJobs(setup, Children({**os.environ, "PYPLAY_WORKSPACE": self.ledger.workspace}), self.ledger)

    def store_snapshots(self, playset: Playset) -> None:
        """Store the files of the rollout's local playbooks in the ledger, so that any checkout can roll back."""
        try:
            self._snapshots(playset, self._repositories()).store(self.stores[playset.name].read())
        except OSError as error:
            hint = f"check the permissions of {self.directory}"
            raise PlaysetError.of("playset-state", f"{playset.name}: {error!s:.300}", help=hint) from error

    def check_snapshot(self, playset: Playset, application: Application) -> None:
        """Raise PlaysetError unless this checkout, git or the ledger has the files of a revision."""
        if not application.commit:
            self._snapshots(playset, self._repositories()).restore(application)

    def controller_of(self, playset: Playset) -> str | None:
        """Return the user and process id of the controller that is running the rollout of `playset`, or None."""
        holder = self.ledger.locks().get(lock_name(playset.name))
        return f"{holder.who}, process {holder.pid}" if holder and not is_dead(holder) else None

    def takes_requests(self, playset: Playset) -> bool:
        """Whether a controller keeps running for all applications of `playset`."""
        holder = self.ledger.locks().get(lock_name(playset.name))
        return holder is not None and holder.operation == WATCHING and not is_dead(holder)

    def print_event(self, event: Event) -> None:
        """Print an event as JSON, or as text unless it is routine."""
        if self.request.as_json:
            self.print_json(event.document())
        elif not event.is_routine:
            self.print_lines([event_line(event)])

    def print_lines(self, lines: Iterable[Line], *, wraps: bool = True) -> None:
        """Print lines, with secrets masked and control characters escaped. `wraps` applies only to a terminal."""
        output = self.console.output if wraps else self.console.verbatim_output
        for text, colour in lines:
            output.line(printable(self.context.secrets.mask(text)).replace("\n", "\\n"), colour)
        sys.stdout.flush()

    def print_json(self, document: JsonValue) -> None:
        """Print a document as one line of JSON."""
        self.console.verbatim_output.out(json.dumps(mask_texts(document, self.context.secrets.mask)) + "\n")
        sys.stdout.flush()

    def print_warning(self, text: str) -> None:
        """Print text to standard error, with control characters escaped."""
        self.console.erase_view()
        sys.stderr.write(f"{escape(text)}\n")

    def _check_tasks(self, tasks: SourceList) -> None:
        """Parse `tasks` as if they were in a play, and raise PlaysetError for their errors."""
        play = SourceMap({"hosts": Trusted("all"), "tasks": tasks}, tasks.origin)
        try:
            self.context.loader.load_plays(SourceList([play], tasks.origin), str(self.path))
        except PlaybookError as error:
            if errors := [
                diagnostic for diagnostic in error.diagnostics if not diagnostic.code.startswith(_DEFERRED_ERROR_CODES)
            ]:
                raise PlaysetError(errors) from error

    def _inventory_sources(self, paths: Sequence[str]) -> Sequence[str]:
        return [str(self.path.parent / source) for source in paths] or self.context.options.inventory_sources

    def _inventory(self, paths: tuple[str, ...]) -> Inventory:
        """Load an inventory. An unreadable source is an error, so that it is not mistaken for an empty one."""
        context, sources = self.context, self._inventory_sources(paths)
        if not sources:
            raise PlaysetError.of(
                "no-inventory", "no inventory was specified", help="specify one with -i or in ansible.cfg"
            )
        for source in sources if paths else ():
            if not Path(source).exists():
                hint = "`inventory` takes paths, relative to the playset file"
                raise PlaysetError.of("playset-inventory", f"inventory {source} not found", help=hint)
        return load_inventory(
            sources, context.settings.changed(inventory_any_unparsed_is_failed=True), basedir=str(Path.cwd()),
            vault=context.vault, on_warning=context.warn, render=context.render,
            find_plugin=context.inventory_plugin, cached_facts=context.cached_facts,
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
        return Repositories(self._private_directory / MIRRORS, os.environ)

    def _snapshots(self, playset: Playset, repositories: Repositories) -> Snapshots:
        """Return the store that keeps a copy (a *snapshot*) of each application's files.

        Snapshots exclude the playset file, inventories, secrets, the ledger and pyplay's own output files.
        """
        settings = self.context.settings
        secrets = [value for _, value in self.request.values_of(*_SECRET_FILES)] + list(settings.vault_identity_list)
        files = [
            *(self.path, *self._inventory_sources(()), *map(path_of_descriptor, (1, 2)), settings.log_path),
            *(*secrets, *(secret.partition("@")[2] for secret in secrets), os.environ.get("PYPLAY_KEY_FILE")),
            *(settings.vault_password_file, settings.become_password_file, settings.connection_password_file),
            *(settings.private_key_file, *(f"{settings.ledger_url}{end}" for end in ("", "-wal", "-shm"))),
            *(
                self.path.parent / token_file
                for token_file in _token_files([[*p.generators, *p.notify] for p in self.playsets])
            ),
        ]
        excluded = {Path(os.path.realpath(file)) for file in files if file}
        directory = self._private_directory / playset.name / "snapshots"
        return Snapshots(self.ledger, directory, self.path.parent, repositories, excluded, warn=self.context.warn)


def _token_files(value: Any) -> list[str]:
    if is_map(value):
        return [str(value["token_file"])] if "token_file" in value else _token_files(list(value.values()))
    return [file for item in value for file in _token_files(item)] if is_list(value) else []


def check_names(kind: str, names: Iterable[str], valid_names: Collection[str]) -> None:
    """Raise OptionsError if any of `names`, which come from the command line, is not in `valid_names`."""
    for name in names:
        if name not in valid_names:
            hint = did_you_mean(name, valid_names) or f"available: {', '.join(sorted(valid_names)[:10]) or 'none'}"
            raise OptionsError.of("playset-option", f"unknown {kind} {name}", help=hint)
