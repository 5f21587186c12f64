"""Give callback plugins access to the parts of a run that events do not carry: variables, inventory and files."""

from __future__ import annotations

import datetime as dt
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import field
from functools import cached_property
from typing import Any, cast

from pyplay.base.dataclass import dataclass
from pyplay.base.diagnostics.errors import AuthorError
from pyplay.base.diagnostics.model import Origin
from pyplay.base.source.paths import is_file
from pyplay.base.source.shapes import is_list, is_map
from pyplay.base.source.text import origin_of
from pyplay.base.source.yaml import load_file
from pyplay.language.playbook.model import Play, Task
from pyplay.language.variables.changes import change_inventory
from pyplay.plugins.api.ansible.parsing.dataloader import DataLoader
from pyplay.plugins.api.ansible.playbook.play_context import PlayContext
from pyplay.plugins.api.managers import VariableManager
from pyplay.plugins.api.members import Host
from pyplay.plugins.api.variables import for_plugin
from pyplay.plugins.callbacks.edits import Edits, Watched
from pyplay.plugins.isolation.confinement import confined
from pyplay.scheduler.render import Renderer
lazy from pyplay.base.config.options import RunOptions
lazy from pyplay.base.config.settings import Settings
lazy from pyplay.language.inventory.model import Inventory
lazy from pyplay.language.templating.templar import Templar
lazy from pyplay.scheduler.context import TemplarSource
lazy from pyplay.scheduler.run import LoadedPlaybook


@dataclass(frozen=True, kw_only=True)
class RunAccess:
    """The state of the run that callback plugins may read.

    `tasks` maps ids to tasks, and grows as includes are loaded. `mask` removes secrets from a text. `changes`
    collects what a plugin sets on hosts and groups, until its process passes them to the controller.
    """

    settings: Settings
    options: RunOptions
    inventory: Inventory
    variables: TemplarSource
    playbooks: Sequence[LoadedPlaybook]
    tasks: Mapping[int, Task]
    mask: Callable[[str], str]
    changes: list[Mapping[str, Any]] = field(default_factory=list[Any])
    edits: Edits = field(default_factory=Edits)

    @cached_property
    def plays(self) -> list[Play]:
        """The plays of all playbooks."""
        return [play for _, plays in self.playbooks for play in plays]

    @cached_property
    def loader(self) -> DataLoader:
        """The `_loader` of plays and tasks."""
        return _Loader(self)

    @cached_property
    def variable_manager(self) -> VariableManager:
        """The `_variable_manager` of plays and tasks."""
        manager = _VariableManager(self._variables_of, self.inventory, self.options, self._change)
        vars(manager)["_edits"] = self.edits
        return manager

    def play_context(self, **attributes: Any) -> PlayContext:
        """Return a `PlayContext` with the options of the command line, or else with `attributes`."""
        options, settings = self.options, self.settings
        context = _PlayContext(
            connection=options.connection or "ssh", remote_user=options.user or settings.remote_user,
            private_key_file=options.private_key_file, timeout=int(options.timeout or settings.timeout),
            check_mode=options.check, diff=options.diff, verbosity=options.verbosity,
        )  # fmt: skip
        context.deserialize({name: getattr(options, name) for name in ("force_handlers", "start_at_task", "step")})
        context.deserialize(attributes)
        return context

    def _change(self, change: Mapping[str, Any]) -> None:
        """Apply a plugin's change to this process's inventory, and keep it for the controller. Raises TypeError."""
        change = _as_data(change)
        change_inventory(self.inventory, change)
        self.changes.append(change)

    @confined(None)  # vars plugins and vault passwords are the project's business, not the callback's
    def _variables_of(self, host: str | None, play: Play | None, task: Task | None) -> dict[str, Any]:
        scope = self.variables.templar(host, play or self.plays[0], task).scope
        values = {name: scope.get(name) for name in scope.names() if name != "vars"}
        values["hostvars"] = for_plugin(values["hostvars"])
        return {**values, "vars": values}

    @cached_property
    def _mappings(self) -> dict[str, dict[tuple[int, int], Any]]:
        return {}

    def written_at(self, origin: Origin) -> Any:
        """Return the YAML mapping of the play, block or task at `origin`, as the user wrote it.

        This parses the file again. Returns None if the file is encrypted or can no longer be read.
        """
        if origin.path not in self._mappings:
            self._mappings[origin.path] = {}
            with suppress(AuthorError):
                self._mappings[origin.path].update(
                    _mappings_by_position(load_file(origin.path)) if is_file(origin.path) else ()
                )
        return self._mappings[origin.path].get((origin.line, origin.column))

    def host(self, name: str) -> Host:
        """Return the `Host` object that plugins get for the host `name`."""
        return Host(name, inventory=self.inventory, on_change=self._change)

    def render(self, play: Play, raw: Any) -> Any:
        """Render `raw`, the value of one of `play`'s keywords. If rendering fails, return `raw` unchanged."""
        try:
            return Renderer(self.variables, play).value(raw)
        except AuthorError:
            return raw


class _VariableManager(Watched, VariableManager):
    pass


class _PlayContext(Watched, PlayContext):
    pass


def _as_data(value: Any) -> Any:
    """Return a copy of `value` that a variable can hold. Text keeps its trust and its secrecy. Raises TypeError."""
    if is_map(value):
        return {_as_data(key): _as_data(member) for key, member in value.items()}
    if isinstance(value, list | tuple | set):
        return [_as_data(member) for member in cast("Iterable[Any]", value)]
    if value is None or isinstance(value, str | int | float | dt.date):
        return value
    raise TypeError(f"a variable cannot hold a value of type {type(value).__name__}")


def _mappings_by_position(items: Any) -> Iterator[tuple[tuple[int, int], Any]]:
    """Yield the plays, blocks and tasks in a list, each with its line and column."""
    for item in items if is_list(items) else ():
        if is_map(item) and (origin := origin_of(item)):
            yield (origin.line, origin.column), item
            for key in ("pre_tasks", "tasks", "post_tasks", "handlers", "block", "rescue", "always"):
                yield from _mappings_by_position(item.get(key))


class _Loader(DataLoader):
    def __init__(self, run: RunAccess) -> None:
        super().__init__()
        self._run = run
        self.set_basedir(run.plays[0].basedir if run.plays else "")

    @property
    def _FILE_CACHE(self) -> dict[str, None]:  # noqa: N802  # the ARA callback uploads these files
        paths = {play.path for play in self._run.plays} | {task.origin.path for task in self._run.tasks.values()}
        return dict.fromkeys(sorted(filter(is_file, paths)))

    @property
    def default_templar(self) -> Templar:
        """The templar that does the rendering when a plugin creates Ansible's `Templar` with this loader."""
        return self._run.variables.templar(None, self._run.plays[0])
