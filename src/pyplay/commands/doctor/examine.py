"""Go through a project's settings, inventory and playbooks."""

from __future__ import annotations

import re
from contextlib import closing, contextmanager, suppress
from pathlib import Path
from typing import TYPE_CHECKING, Any

from pyplay.base.config.settings import SETTINGS
from pyplay.base.diagnostics.errors import AuthorError
from pyplay.base.diagnostics.model import AD_HOC, Origin
from pyplay.base.diagnostics.suggest import nearest
from pyplay.base.source.booleans import read_boolean
from pyplay.base.source.prefixes import short_name
from pyplay.base.source.text import origin_of
from pyplay.base.source.vault import is_vault_text
from pyplay.commands.doctor import differences
from pyplay.commands.doctor.findings import Findings
from pyplay.commands.doctor.plugins import PluginCheck
from pyplay.commands.doctor.portable import PortableCheck
from pyplay.commands.doctor.progress import Progress
from pyplay.language.inventory.model import LOCALHOST_NAMES
from pyplay.language.inventory.patterns import select_names
from pyplay.language.playbook.places import search_path
from pyplay.language.playbook.unused_plugins import unused_plugins
from pyplay.language.templating.scope import MISSING
from pyplay.language.templating.syntax import has_template
from pyplay.run.checks.connections import first_defined
from pyplay.run.checks.static import check_plays, check_syntax
from pyplay.run.cluster import require_libraries
from pyplay.run.opening import open_quietly
from pyplay.run.reachable import Reachable, files_like
from pyplay.run.variables import LazyVariables
from pyplay.scheduler.graph.expressions import analyze_text
from pyplay.scheduler.graph.variables import templates_in
from pyplay.scheduler.render import comma_joined, flattened
from pyplay.scheduler.strategy.registry import find_strategy
from pyplay.tasks.projections import projections
from pyplay.transport.connection.kinds import DEVICE_KINDS

if TYPE_CHECKING:
    from collections.abc import Generator, Sequence

    from pyplay.language.playbook.model import Play, Task
    from pyplay.run.project import Project
    from pyplay.run.request import Caller, RunRequest

_INVENTORY_PLUGIN = re.compile(r"""(?m)^plugin: *["']?([\w.]+)""")
_ROUTE_CODES = ("connection-unknown", "unsupported-plugin")  # `PluginCheck` reports these for all hosts and tasks
_PLACE_VARIABLES = frozenset({
    "ansible_collection_name", "ansible_parent_role_names", "ansible_parent_role_paths", "ansible_role_name",
    "playbook_dir", "role_name", "role_path",
})  # fmt: skip
_ROUTE_VARIABLES = {"connection": "ansible_connection", "become": "ansible_become_method"}


def examine(request: RunRequest, caller: Caller, *, portable: bool = False) -> Findings:
    """Return the findings about the project of `request`. Raises AuthorError if its options or settings are invalid."""
    project, _ = open_quietly(request, caller)
    with closing(Progress(project.settings)) as progress:
        return _Examination(project, progress).run(portable=portable)


class _Examination(Reachable):
    """One examination. It takes every condition as unknown."""

    def __init__(self, project: Project, progress: Progress) -> None:
        super().__init__(project.loader)
        self._progress = progress
        self._project, self._findings = project, Findings()
        self._plugins = PluginCheck(project, self._findings)
        self._checked: set[object] = set()  # template files and mappings of variables
        self._checked_values: dict[int, object] = {}  # by id
        self._folders: dict[str, None] = {}  # where tasks look for templates
        self._action_names: set[str] = set()  # of the action plugins in use, both resolved and as tasks write them
        self._devices: set[str] = set()
        self._connections: dict[str, str] = {}  # those that variables choose, each with its first host
        project.send_warnings_to(self._findings.add_diagnostic)

    @contextmanager
    def _noting_errors(self, but: Sequence[str] = ()) -> Generator[None]:
        try:
            yield
        except AuthorError as error:
            for diagnostic in error.diagnostics:
                if diagnostic.code not in but:
                    self._findings.add_diagnostic(diagnostic)

    def run(self, *, portable: bool) -> Findings:
        project = self._project
        with self._noting_errors():
            project.load_plays()
        project.services.add_role_plugins()
        plays = [play for play in project.loader.plays.values() if play.flush_points]  # those parsed to their end
        self._settings()
        self._inventory_plugins()
        with self._noting_errors():
            self._plays(plays or [project.loader.empty_play(project.directory)])
        self._other_templates()
        if project.request.executor not in (None, "", "local"):  # only on request: all else works offline
            with self._noting_errors():
                require_libraries()
                from pyplay.commands.doctor.cluster import check_cluster  # noqa: PLC0415  # needs those libraries

                check_cluster(project, plays, self._findings)
        elif project.settings.executor != "local":
            self._findings.add("not_checked", "the cluster, since --executor was not given")
        for name, place in differences.of_project(project):
            self._findings.add("difference", differences.DIFFERENCES[name], place)
        for warning in unused_plugins({*project.directories, *(role.path for role in project.loader.roles.values())}):
            project.warn(warning)
        if project.request.playbooks:
            self._plugins_in_settings()
        else:
            self._findings.add("not_checked", "tasks and roles, since no playbook was named")
        self._findings.add("not_checked", differences.UNSEEN)
        if portable:
            PortableCheck(project, self._findings).run(self._connections)
        return self._findings

    def _settings(self) -> None:
        settings = self._project.settings
        for row in SETTINGS:
            source = settings.origins.get(row.name)
            if row.no_effect and source in settings.no_effect:
                self._findings.add("setting", f"{source}: {row.no_effect}")
        for name in (settings.stdout_callback, *settings.callbacks_enabled):  # a run goes on without a callback
            self._plugins.named("callback", name.strip(), settings.config_file, certain=False)
        self._plugins.named("cache", settings.fact_caching, settings.origins.get("fact_caching"))

    def _plugins_in_settings(self) -> None:
        """Report the names that match no task. A typo in `forked_plugins` would cost a plugin its isolation."""
        settings = self._project.settings
        lists = {
            "forked_plugins": {*settings.forked_plugins} - {"all"},
            "unforked_plugins": {*settings.unforked_plugins},
        }
        for setting, names in lists.items():
            for name in sorted(names - self._action_names):
                match = nearest(name, self._action_names)
                message = f"{setting}: none of the checked tasks uses an action plugin named '{name}'"
                hint = f"did you mean '{match}'?" if match else "write the name as the tasks do"
                self._findings.add("setting", message, settings.origins.get(setting), hint)

    def _inventory_plugins(self) -> None:
        for source in map(Path, self._project.options.inventory_sources):
            with suppress(OSError):
                for file in sorted(source.rglob("*.y*ml")) if source.is_dir() else [source]:
                    is_config = file.suffix in (".yml", ".yaml") and not {"group_vars", "host_vars"} & set(file.parts)
                    if is_config and (match := _INVENTORY_PLUGIN.search(file.read_text(errors="replace"))):
                        self._plugins.named("inventory", match[1], str(file))

    def _plays(self, plays: Sequence[Play]) -> None:
        project = self._project
        variables = LazyVariables(project, plays)
        if not project.inventory.hosts:
            self._findings.add("not_checked", "connections, since the inventory has no hosts", hint="name it with -i")
        with self._noting_errors(but=_ROUTE_CODES):
            check_plays(project, plays, variables, run=True)
        for number, play in enumerate(plays, 1):
            hosts = self._hosts(play)
            with self._noting_errors():
                self._play(play, hosts, variables)
            for task, position in self.walk_play(play):
                self._progress.show(f"checking play {number} of {len(plays)}", task.role.fqcn if task.role else "")
                project.services.add_role_plugins()
                self._task(play, task, certain=position.certain)
                self._find_devices(play, task, hosts, variables)
                if self._runs_with_our_python(play, task, hosts, variables):
                    self._module_libraries(task, certain=position.certain)
                for name in differences.of_task(play, task, rescued=position.rescued):
                    self._findings.add("difference", differences.DIFFERENCES[name], task.origin)
        if not self._findings.blockers:  # otherwise it would mostly repeat them in other words
            with self._noting_errors():
                check_syntax(project, plays, variables)

    def _hosts(self, play: Play) -> Sequence[str]:
        pattern = comma_joined(play.hosts)
        pattern = "all" if has_template(pattern) else pattern
        return select_names(self._project.inventory, pattern, limit=self._project.options.limit)

    def _play(self, play: Play, hosts: Sequence[str], variables: LazyVariables) -> None:
        project = self._project
        strategy = str(play.strategy or project.settings.strategy)
        if not has_template(strategy):
            find = project.plugins.classes.find
            find_strategy(
                strategy, play.origin, project.warn, lambda name: getattr(find("strategy", name), "path", None)
            )
        for name, place in differences.of_play(project, play, len(hosts)) if play.origin.path != AD_HOC else ():
            self._findings.add("difference", differences.DIFFERENCES[name], place)
        self._variables(play.vars)
        self._variables(play.file_vars)
        defaults = {"connection": project.settings.transport, "become": project.settings.become_method}
        for host in hosts:
            scope: Any = variables.templar(host, play, connected=False).scope
            for kind, variable in _ROUTE_VARIABLES.items():
                name = scope.get(variable)
                self._plugins.named(kind, defaults[kind] if name is MISSING else name, f"host {host}")
            self._connections.setdefault(str(scope.get("ansible_connection")), f"host {host}")
            for values in scope.inventory_vars:
                self._variables(values)

    def _find_devices(self, play: Play, task: Task, hosts: Sequence[str], variables: LazyVariables) -> None:
        if (route := (id(play), str(task.connection))) in self._checked:
            return
        self._checked.add(route)
        default = task.connection or self._project.options.connection or self._project.settings.transport
        for host in hosts:
            scope: Any = variables.templar(host, play, connected=False).scope
            if kind := DEVICE_KINDS.get(str(first_defined(scope.get("ansible_connection"), default))):
                self._plugins.platform(kind, scope.get("ansible_network_os"), f"host {host}")
                self._devices.add(host)

    def _variables(self, values: Any) -> None:
        """Check the templates in a mapping of variables. A run renders only those that it reads."""
        if id(values) not in self._checked:
            self._checked.add(id(values))
            # Each use of a role has a mapping of its own, with the same values.
            new_values = [value for value in values.values() if id(value) not in self._checked_values]
            self._checked_values.update((id(value), value) for value in new_values)
            for text in templates_in(new_values):
                self._plugins.template(text, text.origin, certain=False)

    def _task(self, play: Play, task: Task, *, certain: bool) -> None:
        self._plugins.named("connection", task.connection, origin_of(task.connection), certain=certain)
        if read_boolean(task.become):
            self._plugins.named("become", task.become_method, origin_of(task.become_method), certain=certain)
        for values in (task.vars, *task.block_vars, *((task.role.vars, task.role.defaults) if task.role else ())):
            self._variables(values)
        for text in templates_in([dict(task.args), task.loop, task.environment, task.delegate_to, projections(task)]):
            self._plugins.template(text, text.origin or task.origin, certain=certain)
        conditions = [*task.when, *task.until, *task.changed_when, *task.failed_when]
        conditions += flattened(task.args.get("that")) if short_name(task.resolved_action) == "assert" else ()
        for text in (text for text in conditions if isinstance(text, str) and text.strip()):
            self._plugins.template(text, origin_of(text) or task.origin, certain=certain, bare=not has_template(text))
        if task.loop_with:
            self._plugins.function("lookup", task.loop_with, task.origin, certain=certain)
        folders = [path for base in search_path(play, task) for path in (f"{base}/templates", base)]
        self._folders.update(dict.fromkeys(folders))
        if short_name(task.resolved_action) == "template":
            source = self._known(task.args.get("src"), task)
            paths = [] if source is None else files_like(str(source), folders)
            if any(key.endswith("_string") for key in task.args):  # it has other delimiters
                self._checked.update(paths)
            for path in paths:
                self._template_file(path, certain=certain)
        if action := self._project.search.action_plugin(task):
            self._action_names |= {action.name, task.action}
            if action.path:
                self._plugins.imports("action", f"the action {task.action}", action.path, task.origin, certain=certain)

    def _template_file(self, path: str, *, certain: bool) -> None:
        if path not in self._checked:
            self._checked.add(path)
            with suppress(OSError):
                data = Path(path).read_bytes()
                if is_vault_text(data) or data.startswith(b"#jinja2:"):
                    self._findings.add("not_checked", "templates that are encrypted or have a `#jinja2:` header", path)
                else:
                    self._plugins.template(data.decode(errors="replace"), Origin(path), certain=certain)

    def _other_templates(self) -> None:
        """Check the templates that no task names literally. A loop, a lookup or another template may use them."""
        for folder in map(Path, self._folders):
            self._progress.show("checking templates", str(folder))
            for path in sorted(folder.rglob("*.j2") if folder.name == "templates" else folder.glob("*.j2")):
                self._template_file(str(path), certain=False)

    def _runs_with_our_python(self, play: Play, task: Task, hosts: Sequence[str], variables: LazyVariables) -> bool:
        """Whether the module of `task` runs for a device or on the implicit localhost, with pyplay's Python."""
        targets = [str(task.delegate_to)] if task.delegate_to else hosts
        is_implicit = any(name in LOCALHOST_NAMES and name not in self._project.inventory.hosts for name in targets[:3])
        if is_implicit and variables.templar(None, play, task).scope.get("ansible_python_interpreter") is MISSING:
            return True
        return not self._devices.isdisjoint(targets)

    def _module_libraries(self, task: Task, *, certain: bool) -> None:
        roles = task.role_paths
        with suppress(AuthorError):  # the loader has reported an unknown module
            file = self._project.search.find(task.action, roles=roles, collections=task.collections)
            if not file.builtin:
                self._plugins.libraries(f"the module {task.action}", file.place, task.origin, certain=certain)

    def text(self, template: str, task: Task) -> str | None:
        """Render a template that reads only where its task stands. Any other variable may differ in a run."""
        project = self._project
        if _PLACE_VARIABLES.issuperset(analyze_text(project.environment.jinja, template).names):
            with suppress(AuthorError):
                return str(project.services.render(template, project.loader.plays[task.play_id], task))
        return None

    def stopped(self, include: Task, error: AuthorError | None, *, certain: bool) -> None:
        if error is None:
            self._findings.add("not_checked", "includes whose target only a run can name", include.origin)
            return
        for diagnostic in error.with_origin(include.origin).diagnostics:
            self._findings.add_diagnostic(diagnostic, certain=certain)
        self._findings.add("not_checked", "the rest of what an include with an error brings in", include.origin)
