"""Find collections, plugins and modules, and create the template environment.

The controller has one `PluginServices`. The zygote (the process that forks the workers) creates another, which the
workers inherit.
"""

from collections.abc import Callable, Iterator, Mapping, Sequence
from functools import cached_property
from typing import Any, Protocol

from pyplay.base.diagnostics.model import Diagnostic, Origin
from pyplay.base.source import inputs
from pyplay.base.source.vault import HEAD_SIZE, VaultSecrets, VaultText, is_vault_text, vault_text_of
from pyplay.language.collections.finder import Collections
from pyplay.language.inventory.patterns import select
from pyplay.plugins.adapters.user_plugins import UserPlugins
from pyplay.plugins.api.layered import all_lookups
lazy from pyplay.base.config.options import RunOptions
lazy from pyplay.base.config.settings import Settings
lazy from pyplay.base.source.clear_text import ClearText
lazy from pyplay.language.inventory.model import Inventory
lazy from pyplay.language.playbook.model import Play, Role, Task
lazy from pyplay.language.templating.environment import TemplateEnvironment
lazy from pyplay.language.templating.secrecy.named import NamedSecrets
lazy from pyplay.language.templating.secrets import SecretTexts
lazy from pyplay.language.templating.unknowns.environment import PlanEnvironment
lazy from pyplay.plugins.adapters.vars_plugins import VarsPlugins
lazy from pyplay.plugins.api.standard import standard_environment
lazy from pyplay.transport.shipping.search import ModuleSearch


class Loaded(Protocol):
    """What has been loaded of the playbooks so far, by id."""

    @property
    def plays(self) -> Mapping[int, Play]:
        """The plays."""
        ...

    @property
    def roles(self) -> Mapping[Any, Role]:
        """The roles."""
        ...

    @property
    def tasks(self) -> Mapping[int, Task]:
        """The tasks."""
        ...


class PluginServices:
    """Collections, user plugins, the template environment and the module search, each created on first use.

    `directories` are the playbook directories, including imported playbooks once they are read. `inventory` returns the
    inventory for lookups. `secrets` receives decrypted values, and `warn` receives warnings.
    """

    def __init__(
        self,
        options: RunOptions,
        settings: Settings,
        directories: Sequence[str],
        *,
        inventory: Callable[[], Inventory],
        loaded: Callable[[], Loaded],
        vault: VaultSecrets | None,
        secrets: SecretTexts,
        warn: Callable[[Diagnostic], None],
    ) -> None:
        self._options, self._settings, self.directories = options, settings, list(directories)
        self._inventory, self._vault, self._secrets, self._warn = inventory, vault, secrets, warn
        self._loaded = loaded
        secrets.expects_short = bool(vault and vault.secrets)
        if options.is_reviewed:
            secrets.named = NamedSecrets(secrets, ClearText(self.source_locations))

    def source_locations(self) -> Iterator[str]:
        """Yield the directories and files that hold the sources of the playbooks, their roles and the inventory."""
        loaded = self._loaded()
        yield from self.directories
        yield from (role.path for role in list(loaded.roles.values()))
        for source in map(inputs.abspath, self._options.inventory_sources):
            if source.startswith(tuple(f"{directory}/" for directory in self.directories)):
                yield from (source, f"{source}/../group_vars", f"{source}/../host_vars", f"{source}/hosts")
        names: list[tuple[Play | None, Any]] = [
            (play, name) for play in list(loaded.plays.values()) for name in play.vars_files
        ]
        for task in list(loaded.tasks.values()):
            yield task.origin.path
            names.append((loaded.plays.get(task.play_id), task.args.get("src")))
        for play, name in names:
            if play and isinstance(name, str) and not name.startswith(("/", "..")):
                yield f"{play.basedir}/{name}"

    @cached_property
    def collections(self) -> Collections:
        """The collections next to the playbooks, and the installed ones."""
        return Collections.of(self._settings, self.directories, self._warn)

    @cached_property
    def plugins(self) -> UserPlugins:
        """The user's plugins: first those next to the playbooks, then the configured paths. Roles add theirs later."""
        plugins = UserPlugins(
            self._settings,
            on_warning=self._warn,
            verbosity=self._options.verbosity,
            collections=self.collections,
            owns_process=True,
            options=self._options,
            secrets=self._secrets,
            search=lambda: self.search,
        )
        for directory in self.directories:
            plugins.add_base_directory(directory)
        plugins.add_configured()
        return plugins

    def vars_plugins(self, folders: Sequence[str] = (), *, reveals: bool = False) -> VarsPlugins:
        """Start the vars plugins in `folders` and those that the settings enable. Raises AuthorError."""
        return VarsPlugins(
            self.plugins, folders, self._settings, vault=self._vault, on_warning=self._warn, reveals=reveals
        )

    @cached_property
    def lookups(self) -> Mapping[str, Callable[..., Any]]:
        """All lookups by name, both the user's and the built-in ones. This does not load the template engine."""
        return all_lookups(self.plugins.lookups, self.plugins.short_name_finders["lookup"])

    @cached_property
    def search(self) -> ModuleSearch:
        """The search path for modules."""
        return ModuleSearch(
            self._settings, self.directories, module_path=self._options.module_path, collections=self.collections
        )

    @property
    def action_folders(self) -> list[str]:
        """The directories that may contain the user's action plugins, apart from those in roles."""
        local = (f"{directory}/action_plugins" for directory in self.directories)
        return [*local, *inputs.with_subdirectories(self._settings.action_plugins)]

    def add_playbook(self, directory: str) -> None:
        """Append the plugins and modules next to an imported playbook to the search paths."""
        if directory in self.directories:
            return
        self.directories.append(directory)
        cached = vars(self)
        if "plugins" in cached:
            self.plugins.add_base_directory(directory)
        if "search" in cached:
            self.search.add_playbook(directory)

    def add_role(self, directory: str) -> None:
        """Add the plugins and modules of the role in `directory` to the search paths."""
        self.plugins.add_base_directory(directory)
        self.search.add_role(directory)

    @cached_property
    def environment(self) -> TemplateEnvironment:
        """The controller's template environment, in which lookups may block. Workers use `new_environment`."""
        return self.new_environment()

    def new_environment(self, **guards: Any) -> TemplateEnvironment:
        """Return a new template environment.

        `guards` are passed to `standard_environment`, which accepts `guard_lookups` and `reader`.
        """
        # Imported late, because it would double the time of --list-tasks.
        if self._options.planning:
            guards["kind"] = PlanEnvironment
        plugins = self.plugins
        return standard_environment(
            self._settings,
            filters=plugins.filters,
            tests=plugins.tests,
            lookups=plugins.lookups,
            short_name_finders=plugins.short_name_finders,
            secrets=self._secrets,
            inventory_hostnames=self._inventory_hostnames,
            read_bytes=self._read_bytes,
            **guards,
        )

    def _inventory_hostnames(self, pattern: str) -> list[str]:
        return [host.name for host in select(self._inventory(), pattern)]

    def _read_bytes(self, path: str) -> bytes:
        """Return the contents of a file, decrypted if it is vaulted."""
        with inputs.open_bytes(path) as stream:
            data = stream.read(HEAD_SIZE)
            if not is_vault_text(data):
                return data + inputs.read_rest(stream)
            data += stream.read()  # no limit: `copy` must decrypt a file of any size in memory
        plain = VaultText(vault_text_of(data), Origin(path), self._vault).reveal_bytes()
        self._secrets.add(plain.decode("utf-8", "replace"))
        return plain
