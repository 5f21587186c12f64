"""The variable manager builds the scope and the templar for a task on a host.

A *scope* looks up variables by name, and a *templar* renders templates with a scope. The controller and each worker
have their own manager.
"""

from __future__ import annotations

import os
from collections.abc import Callable, Sequence
from typing import Protocol

from pyplay.base.dataclass import dataclass, replace
from pyplay.base.diagnostics.model import Diagnostic
from pyplay.base.source import inputs
from pyplay.base.source.shapes import Variables
from pyplay.base.source.vault import VaultSecrets
from pyplay.language.inventory.layers import VarsSource, host_layers
from pyplay.language.inventory.members import Host
from pyplay.language.inventory.varfiles import VarsFiles
from pyplay.language.playbook.model import Play, Task
from pyplay.language.playbook.places import search_path, subdirectory
from pyplay.language.templating.atoms import AtomList
from pyplay.language.templating.scope import Stage
from pyplay.language.templating.templar import Templar
from pyplay.language.templating.untrusted_templates import templar_class
from pyplay.language.variables.hostvars import HostVars
from pyplay.language.variables.layers import RoleLayers, StaticVars, role_layers
from pyplay.language.variables.precedence import Stack, Values, build_stack
from pyplay.language.variables.scope import VariableScope
from pyplay.language.variables.store import Store
lazy from pyplay.base.config.options import RunOptions
lazy from pyplay.base.config.settings import Settings
lazy from pyplay.language.inventory.model import Inventory
lazy from pyplay.language.templating.environment import TemplateEnvironment


@dataclass(frozen=True, slots=True)
class _HostIndependent:
    """The part of a task's scope that is the same on every host. The manager caches it.

    Attributes:
        role_count: The number of the play's roles when this was computed. A public `include_role` adds a role, which
        makes the cached value stale.
        stack: The precedence layers that apply to the task (see `precedence`).
        vars_roots: The directories whose `group_vars` and `host_vars` apply.
        search_path: The directories in which the task's files are searched.
    """

    role_count: int
    stack: Stack
    vars_roots: tuple[str, ...]
    search_path: tuple[str, ...]


class VariableManager:
    """Builds scopes and templars. Variables are looked up layer by layer, and never merged for each task.

    `plays` are the run's plays. A play's `group_vars` and `host_vars` are searched for next to its file, unless the
    setting `playbook_vars_root` says otherwise. `store` holds the values gathered during the run.
    """

    def __init__(  # noqa: PLR0917  # its six dependencies, in the order in which they are created
        self,
        inventory: Inventory | Callable[[], Inventory],
        plays: Sequence[Play],
        settings: Settings,
        extra_vars: Variables,
        options: RunOptions,
        store: Store,
        *,
        environment: TemplateEnvironment,
        vault: VaultSecrets | None = None,
        on_warning: Callable[[Diagnostic], None] | None = None,
        vars_plugins: PluginSources | None = None,
    ) -> None:
        self._vars_plugins = vars_plugins
        self._inventory, self.settings, self.extra_vars = inventory, settings, extra_vars
        self.options, self.store, self.environment = options, store, environment
        self.basedir = plays[0].basedir if plays else "."
        self._hostvars: dict[str, HostVars] = {}
        self.merging = settings.hash_behaviour == "merge"
        self.inject_facts = settings.inject_facts_as_vars
        self.injects_by_default = self.inject_facts and "inject_facts_as_vars" not in settings.origins
        self._templar_class = templar_class(settings.untrusted_template_behavior)
        self._vault, self._on_warning = vault, on_warning
        self._vars_files: dict[str, VarsFiles] = {}
        self._by_file: dict[tuple[int, int, int, str, tuple[str, ...], bool], _HostIndependent] = {}
        self._by_task: dict[tuple[int, int, bool], tuple[Task | None, _HostIndependent]] = {}
        self._role_layers_by_play: dict[int, tuple[int, tuple[RoleLayers, ...]]] = {}
        self._host_layers: dict[tuple[str, tuple[str, ...]], tuple[Values, ...]] = {}
        self._host_templars: dict[tuple[str, str], Templar] = {}
        self._groups: dict[str, AtomList] | None = None
        self._inventory_version = -1
        # In the process of a plugin, this returns the `inventory_layers` of the worker.
        self.borrow_layers: Callable[[str, tuple[str, ...]], tuple[Values, ...] | None] = lambda _name, _roots: None

    @property
    def inventory(self) -> Inventory:
        """The inventory. If a function was passed for it, that is called on first use."""
        if callable(self._inventory):
            self._inventory = self._inventory()
        return self._inventory

    def add_vars_plugins(self, folder: str, new: Callable[[], PluginSources]) -> None:
        """Also use the vars plugins in `folder` from now on. `new` serves a run that has none. Raises AuthorError."""
        if self._vars_plugins is None:
            self._vars_plugins = new()
        self._vars_plugins.add_folder(folder)
        self._inventory_version = -1

    def clear_caches(self) -> None:
        """Forget what was derived from the variables of plays, roles and the inventory."""
        self._by_file, self._by_task, self._role_layers_by_play, self._inventory_version = {}, {}, {}, -1

    def notice_changed_files(self) -> None:
        """Drop what was read of the `group_vars` and `host_vars` outside the snapshot, if a task has changed them."""
        if any(files.is_stale() for files in list(self._vars_files.values())):
            self.inventory.version += 1

    def scope(self, host: str | None, play: Play | None, task: Task | None = None) -> VariableScope:
        """Return the variables that `task` of `play` sees on `host`.

        If `host` is None, these are the extra, play, role and task variables.

        A host may be missing from the inventory, as a delegate can be. It then has only its name, the variables of the
        group `all`, and the values gathered for it during the run.
        """
        return self._scope(host, play, task, self._host_independent(play, task, with_host=host is not None))

    def _scope(self, host: str | None, play: Play | None, task: Task | None, common: _HostIndependent) -> VariableScope:
        inventory_host = self.inventory.get_host(host) if host is not None else None
        return VariableScope(
            self,
            host,
            inventory_host,
            play,
            task,
            stack=common.stack,
            inventory_vars=self.inventory_layers(host, common.vars_roots) if host is not None else (),
        )

    def templar(self, host: str | None, play: Play, task: Task | None = None, *, connected: bool = True) -> Templar:
        """Return a templar with the variables that `task` of `play` sees on `host`.

        If `connected` is false, connection variables such as `ansible_host` have no default values.
        """
        common = self._host_independent(play, task, with_host=host is not None)
        scope = self._scope(host, play, task, common)
        templar = self._templar_class(
            self.environment, scope, search_path=common.search_path, basedir=play.basedir, subdir=subdirectory(task)
        )
        return templar if connected else templar.at(Stage.UNCONNECTED)

    def hostvars_of(self, play: Play | None) -> HostVars:
        """Return the magic variable `hostvars` for `play`."""
        basedir = self.basedir if play is None else play.basedir
        hostvars = self._hostvars.get(basedir)
        if hostvars is None:
            hostvars = self._hostvars[basedir] = HostVars(self, basedir)
        return hostvars

    def host_templar(self, name: str, basedir: str) -> Templar:
        """Return a host's templar for `hostvars`, without a play or task. `basedir` is the calling play's directory.

        Raises KeyError if there is no such host.
        """
        self._refresh()
        templar = self._host_templars.get((name, basedir))
        if templar is None:
            if self.inventory.get_host(name) is None:
                raise KeyError(name)
            common = replace(self._host_independent(None, None, with_host=True), vars_roots=(basedir,))
            templar = self._host_templars[name, basedir] = self._templar_class(
                self.environment, self._scope(name, None, None, common), search_path=(), basedir=basedir
            )
        return templar

    @property
    def groups(self) -> dict[str, AtomList]:
        """Host names by group name (the magic variable `groups`). The result is shared, so do not change it."""
        self._refresh()
        if self._groups is None:
            self._groups = {name: AtomList(hosts) for name, hosts in self.inventory.groups_map().items()}
        return self._groups

    def _host_independent(self, play: Play | None, task: Task | None, *, with_host: bool) -> _HostIndependent:
        """Return the host-independent layers of `task` in `play`."""
        key = (play.id if play is not None else -1, task.id if task is not None else -1, with_host)
        role_count = len(play.roles) if play is not None else 0  # a public `include_role` adds a role
        owner, shared = self._by_task.get(key, (None, None))
        if shared is None or owner is not task or shared.role_count != role_count:  # a stand-in may have the same id
            shared = self._host_independent_for_file(play, task, role_count, with_host=with_host)
            self._by_task[key] = task, shared
        return shared

    def _host_independent_for_file(
        self, play: Play | None, task: Task | None, role_count: int, *, with_host: bool
    ) -> _HostIndependent:
        """Like `_host_independent`, but with a cache for each task file.

        Tasks from the same file and role share one result, unless they have variables of their own.
        """
        if play is None or task is None or task.vars or task.include_params or any(task.block_vars):
            return self._compute_host_independent(play, task, role_count, with_host=with_host)
        role = task.role.id if task.role is not None else -1
        key = (play.id, role, role_count, task.origin.path, task.search_dirs, with_host)
        shared = self._by_file.get(key)
        if shared is None:
            shared = self._by_file[key] = self._compute_host_independent(play, task, role_count, with_host=with_host)
        return shared

    def _compute_host_independent(
        self, play: Play | None, task: Task | None, role_count: int, *, with_host: bool
    ) -> _HostIndependent:
        static_vars = StaticVars(self.extra_vars, play, task, self._role_layers(play, role_count), self.merging)
        path = search_path(play, task) if play is not None else ()
        return _HostIndependent(
            role_count, build_stack(static_vars, with_host=with_host), self.vars_roots(play, task), path
        )

    def _role_layers(self, play: Play | None, role_count: int) -> tuple[RoleLayers, ...]:
        if play is None:
            return ()
        cached = self._role_layers_by_play.get(play.id)
        if cached is None or cached[0] != role_count:
            cached = self._role_layers_by_play[play.id] = (role_count, role_layers(play))
        return cached[1]

    def inventory_layers(self, name: str, vars_roots: tuple[str, ...]) -> tuple[Values, ...]:
        """Return a host's inventory layers, highest precedence first. An unknown host gets the layers of `all`."""
        self._refresh()
        cached = self._host_layers.get((name, vars_roots))
        if cached is None:
            cached = self.borrow_layers(name, vars_roots)
            if cached is None:
                cached = tuple(reversed(self._read_layers(name, vars_roots)))
            self._host_layers[name, vars_roots] = cached
        return cached

    def _read_layers(self, name: str, vars_roots: tuple[str, ...]) -> Sequence[Values]:
        host = self.inventory.get_host(name) or Host(name)
        inventory_files, vars_files = self._readers(vars_roots)
        if (plugins := self._vars_plugins) is None:
            return host_layers(self.inventory, host, vars_files, inventory_files)
        inventory_sources = plugins.sources_for_inventory(self.inventory, inventory_files)
        return host_layers(
            self.inventory, host, plugins.sources_for(self.inventory, vars_roots, vars_files), inventory_sources
        )

    def _readers(self, vars_roots: tuple[str, ...]) -> tuple[list[VarsFiles], list[VarsFiles]]:
        """Return the readers of `group_vars` and `host_vars` next to the inventory, and those in `vars_roots`."""
        if not self.settings.reads_vars_files:
            return [], []
        inventory_files = [self._vars_files_of(files.basedir) for files in self.inventory.vars_files]
        return inventory_files, [self._vars_files_of(root) for root in vars_roots]

    def vars_roots(self, play: Play | None, task: Task | None) -> tuple[str, ...]:
        """Return the directories whose `group_vars` and `host_vars` apply, highest precedence last.

        The setting `playbook_vars_root` chooses them:

        - `top`: the directory of the play's file.
        - `bottom`: the directory of the task's role, or else of the task's file.
        - `all`: the directories of the role, of the enclosing roles (inner ones first) and of the task's file.

        Source: observed with ansible-core 2.21.
        """
        if play is None:
            return (self.basedir,)
        mode = self.settings.playbook_vars_root
        if mode == "top" or task is None:
            return (play.basedir,)
        roots = dict.fromkeys([*task.role_paths, os.path.dirname(inputs.abspath(task.origin.path))])  # noqa: PTH120  # links are not resolved
        return tuple(roots)[:1] if mode == "bottom" else tuple(roots)

    def _vars_files_of(self, basedir: str) -> VarsFiles:
        """Return the reader of the `group_vars` and `host_vars` directories in `basedir`."""
        files = self._vars_files.get(basedir)
        if files is None:
            files = self._vars_files[basedir] = VarsFiles(
                basedir,
                vault=self._vault,
                extensions=self.settings.yaml_valid_extensions,
                on_warning=self._on_warning,
                duplicates=self.settings.duplicate_dict_key,
                merging=self.merging,
                snapshot=self.store.snapshot,
            )
        return files

    def _refresh(self) -> None:
        """Clear the caches if the inventory has changed."""
        if self._inventory_version != self.inventory.version:
            self._inventory_version = self.inventory.version
            self._host_layers.clear()
            self._host_templars.clear()
            self._groups = None
            for files in list(self._vars_files.values()):  # another thread may add one
                files.forget()


class PluginSources(Protocol):
    """The vars plugins of a run. Sources are listed lowest precedence first."""

    def add_folder(self, folder: str) -> None:
        """Add the plugins in `folder`."""

    def sources_for_inventory(self, inventory: Inventory, files: Sequence[VarsFiles]) -> list[VarsSource]:
        """Return the sources of variables for the inventory's own directories, with `files` among them."""
        ...

    def sources_for(
        self, inventory: Inventory, directories: Sequence[str], files: Sequence[VarsFiles]
    ) -> list[VarsSource]:
        """Return the sources of variables for `directories`, with `files` among them."""
        ...
