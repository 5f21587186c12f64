"""The `Project`: the settings, inventory, plugins and playbooks that one command reads.

Files and the environment are read through `base.source.inputs`, so that a plan can record those reads and an apply can
replay them.
"""

import os
from collections.abc import Callable, Iterable, Sequence
from functools import cached_property, partial
from typing import Any

from pyplay.base.config.options import RunOptions
from pyplay.base.config.settings import Settings, load_settings
from pyplay.base.diagnostics.errors import AuthorError, InventoryError, PlaybookError
from pyplay.base.diagnostics.model import Diagnostic, Origin, Severity
from pyplay.base.diagnostics.suggest import shell_word
from pyplay.base.source import inputs, limits
from pyplay.base.source.booleans import read_boolean
from pyplay.base.source.ownership import is_world_writable, other_owner
from pyplay.base.source.paths import directories_with_ledger, similar_file_hint
from pyplay.base.source.prefixes import short_name
from pyplay.base.source.read_log import ReadLog
from pyplay.base.source.shapes import Variables
from pyplay.base.source.vault import VaultSecrets
from pyplay.base.state import timed_name
from pyplay.executor.plugin_services import PluginServices
from pyplay.language.collections.finder import Collections, split_name
from pyplay.language.inventory.context import SourceParser
from pyplay.language.inventory.load import load_inventory
from pyplay.language.inventory.model import LOCALHOST_NAMES, Inventory
from pyplay.language.inventory.patterns import select
from pyplay.language.inventory.varfiles import VarsFiles
from pyplay.language.playbook.loader import PlaybookLoader
from pyplay.language.playbook.model import Play, Task
from pyplay.language.templating.secrets import SecretTexts
from pyplay.plugins.adapters.user_plugins import UserPlugins
from pyplay.run.extra_vars import parse_extra_vars
from pyplay.run.loader_services import InstalledServices
from pyplay.run.passwords import vault_secrets
from pyplay.run.run_options import run_options
lazy from pyplay.base.source.clear_text import ClearText
lazy from pyplay.history.identity import HostIdentities
lazy from pyplay.language.inventory.layers import VarsSource
lazy from pyplay.language.templating.environment import TemplateEnvironment
lazy from pyplay.language.templating.scope import MapScope
lazy from pyplay.language.templating.secrecy.named import NamedSecrets
lazy from pyplay.language.templating.templar import Templar
lazy from pyplay.language.variables.fact_cache import Cache, fact_cache
lazy from pyplay.language.variables.magic import may_be_injected
lazy from pyplay.language.variables.manager import VariableManager
lazy from pyplay.language.variables.store import Store, load_cached
lazy from pyplay.plugins.adapters.inventory_plugins import InventoryPlugins
lazy from pyplay.plugins.adapters.vars_plugins import VarsPlugins
lazy from pyplay.report.secret_files import SecretFiles
lazy from pyplay.run.request import Caller, RunRequest
lazy from pyplay.transport.shipping.search import ModuleSearch

_DISPLAY_SKIPPED_VARIABLE = "ansible_display_skipped_hosts"
"""The only output setting that can be set by a variable, and only with `-e`.

Source: observed with ansible-core 2.21.
"""


class Project:
    """What one command reads. Most parts are read on first use. `opening.open_project` gives it a console.

    One command may read several times, such as once to plan and once to apply. Pass the previous project as `earlier`.
    The new one then reuses its passwords and does not repeat its warnings.
    """

    def __init__(self, request: RunRequest, caller: Caller, earlier: Project | None = None) -> None:
        self.request, self.caller = request, caller
        environ = dict(os.environ) if inputs.view().is_live else inputs.environ()  # a dict is faster to query
        self.settings: Settings = caller.settings or load_settings(environ, inputs.getcwd())
        if not inputs.view().is_live:
            self.settings = _with_current_safeguards(self.settings)
        limits.install(self.settings)
        self.secrets: SecretTexts = earlier.secrets if earlier else SecretTexts()
        self.warned: set[tuple[str, str]] = set(earlier.warned if earlier else ())
        self.database_waits: dict[str, float] = {}  # see `timeouts`
        self.playbooks: Sequence[tuple[str, Sequence[Play]]] = ()  # set by the command that is to run them
        # In a rollback: the revision's project, unless that is the one around its files, and its git commit.
        self.restored: tuple[str | None, str] | None = None
        # In a rollback to before a stack was renamed: what the status now calls each playbook of the revision.
        self.present_names: dict[tuple[str, str], tuple[str, str]] = {}
        self.adapt_inventory: Callable[[Inventory], None] = lambda _: None  # a rollback brings it up to date
        self._early_warnings = [*self.settings.warnings, *caller.warnings]
        self._on_warning: Callable[[Diagnostic], None] = self._early_warnings.append
        self.vault: VaultSecrets = earlier.vault if earlier else vault_secrets(request, self.settings, self.warn)
        for text in self.vault.masked_passwords():
            self.secrets.add(text)
        merging = self.settings.hash_behaviour == "merge"
        self.callback_variables: dict[str, set[str]] = {}  # by plugin: those of which an apply's plan has no record
        self.reads = ReadLog()  # what the controller evaluates itself, such as the names of imports
        self.extra_vars_files: dict[str, str] = {}
        self.extra_vars = parse_extra_vars(
            request.extra_vars, self.vault, self.warn, merging=merging, files=self.extra_vars_files
        )
        self.options: RunOptions = run_options(
            request,
            self.settings,
            self.extra_vars,
            self.secrets,
            earlier.options if earlier else None,
        )
        if request.executor:
            self.settings = self.settings.changed(executor=request.executor)
        if request.planning:
            self.settings = self.settings.changed(retry_files_enabled=False)
        if _DISPLAY_SKIPPED_VARIABLE in self.extra_vars:
            shown = bool(read_boolean(self.extra_vars[_DISPLAY_SKIPPED_VARIABLE]))
            self.settings = self.settings.changed(display_skipped_hosts=shown)

    def send_warnings_to(self, on_warning: Callable[[Diagnostic], None]) -> None:
        """Pass all further warnings to `on_warning`, after those that nobody has seen yet."""
        self._on_warning = on_warning
        while self._early_warnings:
            on_warning(self._early_warnings.pop(0))

    def warn(self, diagnostic: Diagnostic) -> None:
        """Report a warning."""
        self._on_warning(diagnostic)

    def has_ledger(self) -> bool:
        """Whether the project uses a ledger that may exist. This does not open it."""
        settings, starts = self.settings, (".", *self.request.playbooks[:1])
        return settings.ledger != "never" and bool(settings.ledger_url or any(map(directories_with_ledger, starts)))

    @property
    def shows_private_text(self) -> bool:
        """Whether a plan, drift report or preview may show the text of files that are not world-readable."""
        return self.request.diff or self.settings.diff_reveal

    @cached_property
    def secret_files(self) -> SecretFiles:
        """The files whose old text no diff may show."""
        return SecretFiles(self.secrets, self.clear_text, self.vault, reveals=self.settings.diff_reveal)

    @cached_property
    def run_id(self) -> str:
        """The id of this run in the history and in the ledger.

        Ids sort by time. This one is made on first use, so that an apply gets it after any wait for a lock.
        """
        return timed_name()

    @cached_property
    def installed(self) -> PluginServices:
        """The installed collections, plugins and modules."""
        installed = PluginServices(
            self.options,
            self.settings,
            self.directories,
            inventory=lambda: self.inventory,
            loaded=lambda: self.loader,
            vault=self.vault,
            secrets=self.secrets,
            warn=self.warn,
        )
        if self.options.is_reviewed:  # even those that no task uses: a file's old text may have them
            supplied = NamedSecrets(self.secrets, self._clear_text_in(lambda: installed.directories))
            supplied.add("", self.extra_vars, is_supplied=True)
        return installed

    @cached_property
    def clear_text(self) -> ClearText:
        """What a reviewer can read in the project. Ask it only once the playbooks are loaded."""
        return self._clear_text_in(lambda: self.installed.source_locations())  # noqa: PLW0108  # both are made on demand

    def _clear_text_in(self, locations: Callable[[], Iterable[str]]) -> ClearText:
        # A job may have written the file of an `-e` into the checkout.
        return ClearText(locations, (text[1:] for text in self.request.extra_vars if text.startswith("@")))

    @property
    def environment(self) -> TemplateEnvironment:
        """The template environment."""
        return self.installed.environment

    @property
    def plugins(self) -> UserPlugins:
        """The plugins of users and collections."""
        return self.installed.plugins

    @property
    def search(self) -> ModuleSearch:
        """The search path for modules."""
        return self.installed.search

    @property
    def collections(self) -> Collections:
        """The collections in the playbook directories and in the configured paths."""
        return self.installed.collections

    @cached_property
    def inventory(self) -> Inventory:
        """The inventory of all sources."""
        return self._with_plugin_variables(self._parsed_inventory)

    @property
    def workspace(self) -> str:
        """The name of the ledger's workspace."""
        return self.request.workspace or self.settings.workspace

    @cached_property
    def identities(self) -> HostIdentities:
        """What tells the inventory's hosts from their namesakes in others."""
        directory = next(iter(self.directories), self.directory)
        files = VarsFiles(directory, vault=self.vault, extensions=self.settings.yaml_valid_extensions)
        return HostIdentities(
            self.inventory,
            files,
            self.extra_vars,
            self.workspace,
            self.render,
            connection=self.request.connection,
            is_pulling=self.caller.is_pull,
        )

    @cached_property
    def _parsed_inventory(self) -> Inventory:
        """The inventory without the vars plugins, which are known only once all roles have been read."""
        return self.parse_inventory(self.options.inventory_sources, self.warn, fresh=self.options.flush_cache)

    def prepare_direct_calls(self, inventory: Inventory) -> None:
        """Prepare to call modules on the hosts of `inventory` without a playbook."""
        self.settings = self.settings.changed(retry_files_enabled=False)
        self.inventory = inventory

    def reload_inventory(self) -> Inventory | None:
        """Load the inventory again, without the caches of plugins. Raises AuthorError.

        The job that applies a plan may lack a script or its credentials. It then keeps its inventory, and gets None.
        """
        inventory = self.parse_inventory(self.options.inventory_sources, self.warn, fresh=True)
        lost = [name for name, is_read in self.inventory.parsed.items() if is_read and not inventory.parsed.get(name)]
        if lost and not inputs.view().is_live:
            message = f"the inventory is not refreshed, because {lost[0]} can no longer be read"
            hint = "if the playbook changes the inventory, give this job the access that the plan had"
            self.warn(Diagnostic("saved-result", message, help=hint, severity=Severity.WARNING))
            return None
        return self._with_plugin_variables(inventory)

    def parse_inventory(self, sources: Sequence[str], warn: Callable[[Diagnostic], None], *, fresh: bool) -> Inventory:
        """Return the inventory of `sources`, without the variables of vars plugins. Raises AuthorError."""
        inventory = load_inventory(
            sources,
            self.settings,
            basedir=inputs.getcwd(),
            vault=self.vault,
            on_warning=warn,
            render=self.render,
            extra_vars=self.extra_vars,
            find_plugin=self.inventory_plugin,
            fresh=fresh,
            cached_facts=self.cached_facts,
        )
        self.adapt_inventory(inventory)
        return inventory

    def inventory_plugin(self, name: str) -> SourceParser | None:
        """Return the parser of the inventory plugin `name`, or None if there is none. Raises AuthorError."""
        return InventoryPlugins(self.plugins, self._templar({}), self._early_vars_sources).find(name)

    def _early_vars_sources(self, inventory: Inventory) -> Sequence[VarsSource]:
        """Return the sources of variables beside the inventory, without the vars plugins of roles yet to be read."""
        plugins = self._start_vars_plugins()
        return (
            inventory.vars_files
            if plugins is None
            else plugins.sources_for_inventory(inventory, inventory.vars_files, all_stages=True)
        )

    def _with_plugin_variables(self, inventory: Inventory) -> Inventory:
        self.secrets.public_names.add((*inventory.hosts, *inventory.groups))
        if self.vars_plugins is not None:
            self.vars_plugins.add_to(inventory)
        return inventory

    @cached_property
    def vars_plugins(self) -> VarsPlugins | None:
        """The vars plugins of users and collections, or None if there are none. Raises AuthorError."""
        return self._start_vars_plugins()

    def _start_vars_plugins(self) -> VarsPlugins | None:
        sources = [inputs.abspath(inputs.expanduser(source)) for source in self.options.inventory_sources]
        inventory_folders = [
            f"{os.path.dirname(path) if inputs.is_file(path) else path}/vars_plugins"  # noqa: PTH120
            for path in sources
        ]
        folders = [*self.automatic_folders("vars"), *filter(inputs.is_dir, inventory_folders)]
        if not folders and all(short_name(name) == "host_group_vars" for name in self.settings.vars_plugins_enabled):
            return None
        return self.installed.vars_plugins(folders, reveals=self.caller.exports_variables)

    def automatic_folders(self, kind: str) -> list[str]:
        """Return the directories whose plugins of type `kind` run without being enabled.

        A directory such as `./callback_plugins` is included only if the working directory is also a playbook directory,
        or if the settings list it.
        """
        folders = self.plugins.folders(kind)
        if not folders:
            return []
        playbook_directories = [play.basedir for play in self.loader.plays.values()] if self.request.playbooks else []
        playbook_directories += [self.directory] if self.request.playbook_dir or self.settings.playbook_dir else []
        playbook_directories += [os.path.dirname(inputs.abspath(path)) for path in self.request.playbooks]  # noqa: PTH120  # str paths
        explicit_folders = {
            *(f"{directory}/{kind}_plugins" for directory in playbook_directories),
            *inputs.with_subdirectories(getattr(self.settings, f"{kind}_plugins")),
        }
        return [
            folder for folder in folders if folder in explicit_folders or folder != f"{inputs.getcwd()}/{kind}_plugins"
        ]

    @cached_property
    def loader(self) -> PlaybookLoader:
        """The playbook loader."""
        loader = self.new_loader()
        self.secrets.public_names.add_tasks(loader.tasks)
        return loader

    def new_loader(self) -> PlaybookLoader:
        """Return a loader that has read nothing yet."""
        return PlaybookLoader(self.settings, self.services, extra_vars=self.extra_vars, vault=self.vault)

    @cached_property
    def services(self) -> InstalledServices:
        """The services that the loader uses."""
        render = partial(self.reads.evaluate, ("imports",), self._render_while_parsing)
        return InstalledServices(self.installed, self.warn, render)

    def _render_while_parsing(self, value: Any, play: Play, task: Task | None) -> Any:
        # A play that is parsed to its end is running, and includes the file that holds `value`.
        return self.new_variables([play], running=bool(play.flush_points)).templar(None, play, task).resolve(value)

    def new_variables(self, plays: Sequence[Play], *, running: bool = True) -> VariableManager:
        """Return a manager of the variables of `plays`.

        Unless `running`, it leaves out the store and the vars plugins, and reads the inventory only on demand.
        """
        return VariableManager(
            self.inventory if running else lambda: self._parsed_inventory,
            plays,
            self.settings,
            self.extra_vars,
            self.options,
            self.store if running else Store(),
            environment=self.environment,
            vault=self.vault,
            on_warning=self.warn,
            vars_plugins=self.vars_plugins if running else None,
        )

    @cached_property
    def store(self) -> Store:
        """The controller's variable store, backed by the fact cache."""
        return Store(self.inventory, cache=self.open_fact_cache(), merging=self.settings.hash_behaviour == "merge")

    @cached_property
    def _fact_cache(self) -> Cache | None:
        return fact_cache(self.settings, self.warn, self.plugins.cache)

    def cached_facts(self, host: str) -> Variables:
        """Return the facts of `host` that are in the fact cache, for inventory plugins."""
        facts = {} if self._fact_cache is None else load_cached(self._fact_cache, host)
        return {name: value for name, value in facts.items() if may_be_injected(name)}

    def open_fact_cache(self) -> Cache | None:
        """Return the fact cache, if there is one. With `--flush-cache`, the inventory's hosts are removed from it."""
        cache = self._fact_cache
        if cache is not None and self.options.flush_cache:
            for host in (*self.inventory.hosts, *LOCALHOST_NAMES):
                cache.remove(host)
        return cache

    @cached_property
    def directories(self) -> list[str]:
        """The directories that provide modules and plugins: the playbooks' directories and the working directory.

        If other users control the working directory, it counts only when it holds one of the playbooks. If the command
        has no playbook and `--playbook-dir` is set, only that directory is used.
        """
        playbooks: Sequence[str] = [path for path in self.request.playbooks if not _is_full_name(path)]
        # Symlinks are not resolved.
        playbook_directories = [os.path.dirname(inputs.abspath(path)) for path in playbooks]  # noqa: PTH120
        if not playbook_directories and (self.request.playbook_dir or self.settings.playbook_dir):
            return [self.directory]
        cwd = inputs.getcwd()
        return list(
            dict.fromkeys(
                [
                    *playbook_directories,
                    *([cwd] if cwd in playbook_directories or self._is_trusted_directory(cwd) else ()),
                ],
            ),
        )

    @property
    def all_directories(self) -> Sequence[str]:
        """The `directories`, plus the directories of the playbooks imported so far."""
        return self.installed.directories

    def _is_trusted_directory(self, directory: str) -> bool:
        """Whether it is safe to load plugins and modules from `directory`, although the user did not ask for it.

        If the directory is unsafe and contains plugins or modules, warn that they are ignored.
        """
        owner = inputs.constant(("owner", directory), lambda: other_owner(directory, os.environ))
        if owner is None and not is_world_writable(directory):
            return True
        if any(name == "library" or name.endswith("_plugins") for name in inputs.listdir(directory)):
            reason = f"it belongs to another user, {owner}" if owner else "it is world-writable"
            self.warn(
                Diagnostic(
                    "unsafe-directory", f"plugins and modules in {directory} are ignored: {reason}", Origin(directory),
                    help="put them beside the playbook, or name the directory explicitly (--playbook-dir, "
                    "ANSIBLE_LIBRARY …)",
                    severity=Severity.WARNING,
                ),
            )  # fmt: skip
        return False

    @property
    def directory(self) -> str:
        """The playbook directory of a command that has no playbook."""
        path = self.request.playbook_dir or self.settings.playbook_dir or ""
        return inputs.abspath(inputs.expanduser(path))

    def load_plays(self, loader: PlaybookLoader | None = None) -> list[tuple[str, list[Play]]]:
        """Return the plays of each playbook on the command line, in order.

        Raises AuthorError with the errors of all the playbooks.
        """
        paths = {path: self._playbook_path(path) for path in self.request.playbooks}
        missing = [_missing_playbook_error(path) for path in paths.values() if not inputs.can_be_read(path)]
        if missing:
            raise AuthorError(missing)
        errors: list[Diagnostic] = []
        plays: list[tuple[str, list[Play]]] = []
        for path in self.request.playbooks:
            try:
                plays.append((path, (loader or self.loader).load_playbook(paths[path])))
            except PlaybookError as error:
                errors += error.diagnostics
        if errors:
            raise PlaybookError(dict.fromkeys(errors))  # a playbook may be named twice
        self.services.add_role_plugins()
        return plays

    def _playbook_path(self, name: str) -> str:
        """Return the path of a playbook that may be named as `namespace.collection.playbook`."""
        parts = split_name(name) if _is_full_name(name) else None
        collection = self.collections.find(parts[0]) if parts else None
        if parts is None or collection is None:
            return name
        base = os.path.join(collection.directory("playbooks"), *parts[1].split("."))  # noqa: PTH118  # str paths
        return next((base + end for end in (".yml", ".yaml") if inputs.is_file(base + end)), name)

    def check_hosts(self, pattern: str = "all") -> None:
        """Warn if the inventory is empty, unless `pattern` names the implicit localhost."""
        is_localhost = pattern in LOCALHOST_NAMES
        if self.settings.localhost_warning and not is_localhost and not self.inventory.hosts:
            message = (
                "the inventory has no hosts: only the implicit localhost is available, and 'all' does not match it"
            )
            self.warn(Diagnostic("no-hosts", message, severity=Severity.WARNING))

    def check_limit(self) -> None:
        """Raise InventoryError if --limit leaves no host at all."""
        limit = self.options.limit
        candidates = "all" if self.inventory.hosts else "localhost"
        if limit is None or select(self.inventory, candidates, limit=limit, on_warning=self.warn):
            return
        message = "Specified inventory, host pattern and/or --limit leaves us with no hosts to target."
        raise InventoryError.of("empty-limit", message, help=f"no host matches --limit {shell_word(limit)}")

    def render(self, value: Any, variables: Variables) -> Any:
        """Return `value` with its templates rendered against plain variables."""
        return self._templar(variables).resolve(value)

    def _templar(self, variables: Variables) -> Templar:
        return Templar(self.environment, MapScope(variables))


def _is_full_name(playbook: str) -> bool:
    """Whether a playbook argument has the form `namespace.collection.playbook` and is not a file."""
    return split_name(playbook) is not None and not inputs.is_file(playbook)


def _missing_playbook_error(path: str) -> Diagnostic:
    """Return the error for a playbook that is missing or is not a file."""
    if inputs.exists(path):
        hint = f"name a playbook in it; if it is the inventory, write -i {shell_word(path)}"
        return Diagnostic("missing-playbook", f"the playbook {path} is not a file", help=hint)
    return Diagnostic("missing-playbook", f"the playbook {path} was not found", help=_missing_playbook_hint(path))


def _missing_playbook_hint(word: str) -> str:
    """Say what an argument that names no playbook may have been meant as."""
    if "=" in word or word.startswith(("@", "{")):
        return "to set variables, write -e NAME=VALUE or -e @FILE; each value needs its own -e"
    if hint := similar_file_hint(word):
        return hint
    if word.endswith((".yml", ".yaml")) or "/" in word:
        return ""
    return "to select hosts or tags, write --limit A,B or --tags A,B; `pyplay help` lists the commands"


def _with_current_safeguards(settings: Settings) -> Settings:
    """Return a plan's `settings` with today's `plugin_filters_cfg` and `on_lockout`, so that they hold for it too."""
    snapshot_view = inputs.install(inputs.InputView())
    try:
        current = load_settings(os.environ, inputs.getcwd())
    finally:
        inputs.install(snapshot_view)
    values = {name: getattr(current, name) for name in ("plugin_filters_cfg", "on_lockout")}
    changes = {name: value for name, value in values.items() if value not in (None, getattr(settings, name))}
    return settings.changed(**changes) if changes else settings
