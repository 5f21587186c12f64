"""Go through a project's settings, inventory and playbooks."""

from __future__ import annotations

import os
import re
import sys
from collections.abc import Callable, Generator, Iterable, Mapping, Sequence
from contextlib import closing, contextmanager, nullcontext, redirect_stdout, suppress
from functools import partial
from pathlib import Path
from typing import Any, NamedTuple

from jinja2 import nodes

from pyplay.base.config.settings import SETTINGS, Settings, load_settings
from pyplay.base.dataclass import replace
from pyplay.base.diagnostics.errors import AuthorError, OptionsError, PluginExit
from pyplay.base.diagnostics.model import AD_HOC, Diagnostic, Origin, Severity
from pyplay.base.diagnostics.suggest import nearest
from pyplay.base.source.booleans import read_boolean
from pyplay.base.source.paths import without_cwd
from pyplay.base.source.prefixes import short_name
from pyplay.base.source.text import origin_of
from pyplay.base.source.vault import is_vault_text
from pyplay.commands.doctor import differences
from pyplay.commands.doctor.conditions import has_bare_template, is_literal_non_boolean, is_never_boolean, results
from pyplay.commands.doctor.findings import GIVE_PASSWORD, NO_PLAYBOOK, REMOVED_IN, Finding, Findings
from pyplay.commands.doctor.installs import add_installs
from pyplay.commands.doctor.inventory import check_inventory
from pyplay.commands.doctor.misspellings import MisspellingCheck
from pyplay.commands.doctor.pins import find_pin, project_folders
from pyplay.commands.doctor.plugin_imports import source_of
from pyplay.commands.doctor.plugins import PluginCheck, may_be_ours
from pyplay.commands.doctor.portable import PortableCheck
from pyplay.language.collections.ansible_package import package_directories
from pyplay.language.inventory.model import LOCALHOST_NAMES
from pyplay.language.inventory.patterns import select_names
from pyplay.language.playbook.model import Play, Task, TaskKind
from pyplay.language.playbook.places import search_path
from pyplay.language.playbook.unused_plugins import unused_plugins
from pyplay.language.templating.scope import MISSING, unwrapped
from pyplay.language.templating.syntax import has_template
from pyplay.language.templating.templar import Templar
from pyplay.language.variables.log import LogWriter
from pyplay.remote.module_utils.core_version import COMPAT_NOTE
from pyplay.run.callbacks import add_callbacks
from pyplay.run.checks.connections import first_defined, plain_sources, route_key
from pyplay.run.checks.options import is_unknown, option_diagnostics
from pyplay.run.checks.plays import registered_names
from pyplay.run.checks.static import check_plays, check_syntax
from pyplay.run.cluster import require_libraries
from pyplay.run.opening import open_for_planning
from pyplay.run.project import Project
from pyplay.run.reachable import Reachable, files_like
from pyplay.run.variables import LazyVariables
from pyplay.scheduler.graph.expressions import analyze_text
from pyplay.scheduler.graph.variables import templates_in
from pyplay.scheduler.render import flattened, host_pattern
from pyplay.scheduler.strategy.registry import find_strategy
from pyplay.tasks.actions.tables import OptionTables
from pyplay.tasks.ansible_core.programs import install_advice
from pyplay.tasks.contract.hints import SHELL_OPERATOR, USE_SHELL, shell_operator
from pyplay.tasks.hand_over import HandOver
from pyplay.tasks.hosts.option_sources import PROGRAM
from pyplay.tasks.projections import projections
from pyplay.transport.connection.kinds import DEVICE_KINDS
lazy from pyplay.commands.doctor.cluster import check_cluster
lazy from pyplay.run.request import Caller, RunRequest

_ROUTE_CODES = ("connection-unknown", "no-ansible-core")  # the examination reports these for all hosts and tasks
_TEMPLATE_CODES = ("template-syntax", "unknown-filter", "unknown-test")  # likewise
_PLUGIN_CODES = ("broken-plugin", "plugin-failed", "plugin-timeout")
_INVENTORY_CODES = ("no-inventory", "unmatched-pattern")  # these may only follow from an unread source
_OPT_IN = re.compile(r"CALLBACK_NEEDS_(ENABLED|WHITELIST) *= *True")
_ALLOW_CONDITIONS = Finding("set allow_broken_conditionals = true under [defaults] in ansible.cfg", "not boolean")
_PLACE_VARIABLES = frozenset({
    "ansible_collection_name", "ansible_parent_role_names", "ansible_parent_role_paths", "ansible_role_name",
    "playbook_dir", "role_name", "role_path",
})  # fmt: skip
_ROUTE_VARIABLES = {"connection": "ansible_connection", "become": "ansible_become_method"}


class Scope(NamedTuple):
    """How to examine a project.

    Attributes:
        unknown_settings: Returns the errors for the unknown entries of the configuration file.
        on_progress: Called with the current step, and what it is working on.
        portable: Whether to look for what ansible-core would refuse.
    """

    unknown_settings: Callable[[Settings], Iterable[Diagnostic]]
    on_progress: Callable[[str, str], None]
    portable: bool


def examine(request: RunRequest, caller: Caller, scope: Scope) -> Findings:
    """Return the findings about the project of `request`. Raises AuthorError if its options or settings are invalid.

    A project with old syntax is examined again with `compat`, because only then can all of it be read.
    """
    with redirect_stdout(sys.stderr):  # plugins may print
        lacks: Sequence[Diagnostic] = ()
        try:
            first = _Examination(request, caller, scope)
        except AuthorError as error:  # if it recurs, it is not about the vault passwords that the settings name
            lacks, first = error.diagnostics, _Examination(request, _without_passwords(caller, os.environ), scope)
        findings = first.run()
        if places := findings.places.get(findings.set_compat):
            environ = {**os.environ, "PYPLAY_COMPAT": "2.18" if findings.is_pinned_new else "2.16"}
            findings = _Examination(request, _without_passwords(caller, environ), scope, first.project).run()
            for place in places:
                findings.add_step(findings.set_compat, place, certain=True)
        for lack in lacks:
            findings.add_step(GIVE_PASSWORD, lack.message, certain=True)
    return findings


def _without_passwords(caller: Caller, environ: Mapping[str, str]) -> Caller:
    settings = load_settings(environ, str(Path.cwd()))
    return replace(
        caller, settings=settings.changed(vault_password_file=None, vault_identity_list=(), ask_vault_pass=False)
    )


class _Examination(Reachable):
    """One examination. It takes every condition as unknown."""

    def __init__(self, request: RunRequest, caller: Caller, scope: Scope, earlier: Project | None = None) -> None:
        directories = [str(Path(path).parent) for path in request.playbooks]
        self._findings = Findings(find_pin(project_folders(directories)))
        self._scope = scope
        self._accepts_old_forms = False
        self._broken: list[Diagnostic] = []  # about files of filters and tests
        self._unread: list[Diagnostic] = []  # about sources of the inventory
        project, self._console = open_for_planning(request, caller, earlier=earlier, on_warning=self._warn)
        super().__init__(project.loader)
        self.project = project
        self._accepts_old_forms = project.settings.accepts_legacy_syntax and not scope.portable
        self._plugins = PluginCheck(project, self._findings)
        self._misspellings = MisspellingCheck(project, self._findings)
        self._checked: set[object] = set()  # template files and mappings of variables
        self._checked_values: dict[int, object] = {}  # by id
        self._folders: dict[str, None] = {}  # where tasks look for templates
        self._action_names: set[str] = set()  # of the action plugins in use, both resolved and as tasks write them
        self._devices: set[str] = set()
        self._connections: dict[str, str] = {}  # those that variables choose, each with its first host
        self._assigned: set[str] = set()  # the variables that the tasks so far may have set
        self._inventory_names: set[str] = set()  # of its variables
        self._tables = OptionTables(project.search)
        self._hand_over = HandOver(project.search, project.plugins.classes.find)
        self._handed_over: dict[str, bool] = {}  # by `route_key`

    def _warn(self, diagnostic: Diagnostic) -> None:
        if diagnostic.code == "unknown-handler" and self.project.settings.error_on_missing_handler:
            self._findings.add_fault(diagnostic.message, diagnostic.origin, diagnostic.help, certain=False)
            self._findings.may_be_installed(diagnostic.message, diagnostic.help)
        elif diagnostic.code in REMOVED_IN and self._accepts_old_forms:
            pass  # its new form may be too new for the team's Ansible
        elif diagnostic.code == "broken-plugin":
            self._broken.append(diagnostic)
        elif diagnostic.code == "unparsed-inventory":
            self._unread.append(diagnostic)
        elif diagnostic.code not in (*_ROUTE_CODES, *_TEMPLATE_CODES, *(_INVENTORY_CODES if self._unread else ())):
            self._findings.add_diagnostic(diagnostic)

    @contextmanager
    def _noting_errors(self, but: Sequence[str] = (), *, is_ours: bool = False) -> Generator[None]:
        try:
            yield
        except AuthorError as error:
            for diagnostic in error.diagnostics:
                if diagnostic.code not in but:
                    self._findings.add_diagnostic(diagnostic, is_ours=is_ours)

    def run(self) -> Findings:
        project = self.project
        with self._noting_errors():
            project.load_plays()
        project.services.add_role_plugins()
        plays = [play for play in project.loader.plays.values() if play.flush_points]  # those parsed to their end
        self._settings()
        with self._noting_errors():
            self._plays(plays or [project.loader.empty_play(project.directory)])
        with self._noting_errors():
            check_inventory(project, self._unread, self._plugins, self._findings)
        self._other_templates()
        with self._noting_errors():
            self._callbacks(plays)
        if project.request.executor not in (None, "", "local"):  # only on request: all else works offline
            with self._noting_errors(is_ours=True):
                require_libraries()
                check_cluster(project, plays, self._findings)
        elif project.settings.executor != "local":
            self._findings.add("not_checked", "the cluster, since --executor was not given")
        for name, place in differences.of_project(project):
            self._findings.add("difference", differences.DIFFERENCES[name], place)
        for name, path in project.collections.used().items():
            for directory in filter(path.startswith, package_directories()):
                self._findings.add("found", f"collections in {directory}", name)
        for warning in unused_plugins({*project.directories, *(role.path for role in project.loader.roles.values())}):
            project.warn(warning)
        if project.request.playbooks:
            self._plugins_in_settings()
        else:
            self._findings.add("not_checked", NO_PLAYBOOK.message)
        for warning in self._broken:
            if not any(path in f"{warning.origin} {warning.message}" for path in self._plugins.reported):
                self._findings.add_diagnostic(warning)
        self._scope.on_progress("checking the names of variables", "")
        self._misspellings.run()
        add_installs(project, self._findings)
        differences.check_compat(project.settings, self._findings)
        self._findings.add("not_checked", differences.UNSEEN)
        if self._scope.portable:
            PortableCheck(project, self._findings).run(self._connections)
        return self._findings

    def _settings(self) -> None:
        settings = self.project.settings
        for row in SETTINGS:
            source = settings.origins.get(row.name)
            if row.no_effect and source in settings.no_effect:
                self._findings.add("setting", f"{source}: {row.no_effect}")
        for diagnostic in self._scope.unknown_settings(settings):
            self._findings.add_diagnostic(replace(diagnostic, severity=Severity.WARNING), warning="setting")
            if not diagnostic.help:  # it may be a setting of a plugin
                self._findings.may_be_installed(diagnostic.message, diagnostic.help)
        self._plugins.named("cache", settings.fact_caching, settings.origins.get("fact_caching"))

    def _callbacks(self, plays: Sequence[Play]) -> None:
        """Load the callbacks as a plan does, which stops them before any side effect.

        Both programs go on without a callback that fails. It is in the way only if it may work with ansible-core.
        """
        project, named = self.project, self._console.choice.names
        for name in named:
            self._plugins.named("callback", name, project.settings.config_file)
        files = project.plugins.classes.local("callback", project.automatic_folders("callback"))
        idle = {file.path for file in files if file.name not in named and _OPT_IN.search(source_of(Path(file.path)))}
        for file in files:
            if file.name not in named:
                subject = f"the callback plugin {file.name}"
                self._plugins.imports("callback", subject, file.path, file.path, certain=file.path not in idle)

        def note(warning: Diagnostic) -> None:
            path = warning.origin and warning.origin.path
            if warning.code in _PLUGIN_CODES and path not in self._plugins.reported:
                is_ours = warning.code == "plugin-timeout" or may_be_ours(warning.message)
                certain = is_ours and path not in idle
                self._findings.add_fault(
                    warning.message, warning.origin, warning.help, certain=certain, is_ours=is_ours
                )

        project.send_warnings_to(note)
        try:
            with closing(LogWriter()) as log:
                callbacks = add_callbacks(project, self._console, [("", plays)], LazyVariables(project, plays), log)
                with callbacks or nullcontext():
                    pass
        except PluginExit as error:
            hint = f"if it checks Ansible's version, {self._findings.version_advice}"
            self._findings.add("blocker", without_cwd(str(error)), hint=hint)
        finally:
            project.send_warnings_to(self._warn)

    def _plugins_in_settings(self) -> None:
        """Report the names that match no task. A typo in `forked_plugins` would cost a plugin its isolation."""
        settings = self.project.settings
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
                self._findings.may_be_installed(message, hint)

    def _plays(self, plays: Sequence[Play]) -> None:
        project = self.project
        variables = LazyVariables(project, plays)
        if not project.inventory.hosts and not self._unread:
            self._findings.add("not_checked", "connections, since the inventory has no hosts", hint="name it with -i")
        with self._noting_errors(but=_ROUTE_CODES):
            check_plays(project, plays, variables, run=True)
        for number, play in enumerate(plays, 1):
            hosts = self._hosts(play)
            with self._noting_errors():
                self._play(play, hosts, variables)
            for task, position in self.walk_play(play):
                self._scope.on_progress(f"checking play {number} of {len(plays)}", task.role.fqcn if task.role else "")
                project.services.add_role_plugins()
                certain = position.certain and "never" not in task.tags and bool(hosts or not project.inventory.hosts)
                self._task(play, task, certain=certain)
                if not self._is_handed_over(play, task, hosts, variables):
                    self._execution(task, certain=certain)
                templar = partial(variables.templar, next(iter(hosts), None), play, task)
                self._conditions(task, templar, certain=certain)
                self._find_devices(play, task, hosts, variables)
                self._module(task, partial(self._runs_with_our_python, play, task, hosts, variables), certain=certain)
                for name in differences.of_task(play, task, templar, rescued=position.rescued):
                    if name != "loop_text" or not self._findings.is_pinned_old:
                        self._findings.add("difference", differences.DIFFERENCES[name], task.origin)
        for name, place in differences.between_tasks(project, self._inventory_names):
            self._findings.add("difference", differences.DIFFERENCES[name], place)
        with self._noting_errors(but=_TEMPLATE_CODES if self._findings.of("blocker", "error") else ()):
            check_syntax(project, plays, variables)

    def _hosts(self, play: Play) -> Sequence[str]:
        pattern = host_pattern(play.hosts)
        pattern = "all" if has_template(pattern) else pattern
        return select_names(
            self.project.inventory, pattern, limit=self.project.options.limit, on_warning=self._warn_of_pattern
        )

    def _warn_of_pattern(self, warning: Diagnostic) -> None:
        if warning.code == "mixed-pattern":  # a group that matches nothing may come from `add_host` or `group_by`
            self._warn(warning)

    def _is_handed_over(self, play: Play, task: Task, hosts: Sequence[str], variables: LazyVariables) -> bool:
        """Report the hosts whose tasks go to ansible-core. Return whether `task` does so wherever it runs."""
        if (route := route_key(play, task)) not in self._handed_over:
            probe = replace(task, action="ping", resolved_action="ansible.builtin.ping")
            answers = [self._report_executor(play, probe, host, variables) for host in hosts]
            self._handed_over[route] = bool(answers) and all(answers)
        return self._handed_over[route] or self.project.search.is_for_windows(task)

    def _report_executor(self, play: Play, task: Task, host: str, variables: LazyVariables) -> bool:
        sources, place = plain_sources(self.project, variables, host, play, task), f"host {host}"
        if sources is None:
            return False
        try:
            choice = self._hand_over.choose(sources)
        except OptionsError as error:
            need, diagnostic = self._hand_over.need(sources), error.diagnostics[0]
            if need is None or PROGRAM in sources.defined:
                self._findings.add("blocker", diagnostic.message.removeprefix(f"{host}: "), place, diagnostic.help)
            else:
                self._findings.add_step(
                    Finding(install_advice(for_python_2=need.is_python_2), f"for {need.reason}"), place, certain=True
                )
            return True
        if choice is not None:
            self._findings.add("handed_over", choice.program + (choice.reason and f", for {choice.reason}"), place)
        return choice is not None

    def _play(self, play: Play, hosts: Sequence[str], variables: LazyVariables) -> None:
        project = self.project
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
        self._misspellings.add(project.extra_vars, place="-e")
        self._misspellings.add(play.vars, play.file_vars, place=play.origin)
        defaults = {"connection": project.settings.transport, "become": project.settings.become_method}
        for host in hosts:
            scope = variables.templar(host, play, connected=False).scope
            for kind, variable in _ROUTE_VARIABLES.items():
                name = scope.get(variable)
                self._plugins.named(kind, defaults[kind] if name is MISSING else name, f"host {host}")
            self._connections.setdefault(str(scope.get("ansible_connection")), f"host {host}")
            for values in unwrapped(scope).inventory_vars:
                self._variables(values)
                self._misspellings.add(values, place=f"host {host}")
                self._inventory_names.update(values)

    def _find_devices(self, play: Play, task: Task, hosts: Sequence[str], variables: LazyVariables) -> None:
        if (route := (id(play), str(task.connection))) in self._checked:
            return
        self._checked.add(route)
        default = task.connection or self.project.options.connection or self.project.settings.transport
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
        for values in (task.vars, *task.block_vars, *((task.role.vars, task.role.defaults) if task.role else ())):
            self._variables(values)
        if task.role:
            self._misspellings.add(task.role.params, task.role.entry_vars, place=task.role.origin or task.origin)
        elif short_name(task.resolved_action) == "set_fact":
            self._misspellings.add(task.args, place=task.origin)
        self._misspellings.add(task.vars, *task.block_vars, *task.include_params, place=task.origin)
        keywords = task.loop, task.environment, task.delegate_to, task.become_user, projections(task)
        for text in templates_in([dict(task.args), *keywords]):
            self._plugins.template(text, text.origin or task.origin, certain=certain)
        if task.loop_with:
            self._plugins.function("lookup", task.loop_with, task.origin, certain=certain)
        folders = [path for base in search_path(play, task) for path in (f"{base}/templates", base)]
        self._folders.update(dict.fromkeys(folders))
        if short_name(task.resolved_action) == "template":
            sources = self.values(task.args.get("src"), task) or ()
            paths = [path for source in sources for path in files_like(str(source), folders)]
            if any(key.endswith("_string") for key in task.args):  # it has other delimiters
                self._checked.update(paths)
            for path in paths:
                self._template_file(path, certain=certain)

    def _execution(self, task: Task, *, certain: bool) -> None:
        """Check what pyplay needs to execute `task` itself."""
        self._plugins.named("connection", task.connection, origin_of(task.connection), certain=certain)
        if read_boolean(task.become):
            self._plugins.named("become", task.become_method, origin_of(task.become_method), certain=certain)
        if task.kind is not TaskKind.META and not is_unknown(task.action) and (table := self._tables.of(task)):
            for diagnostic in option_diagnostics(task, table, compat=self.project.settings.accepts_legacy_syntax):
                self._findings.add_diagnostic(diagnostic, certain=False)  # `check_plays` finds those that are certain
        if short_name(task.resolved_action) == "command" and (operator := shell_operator(task.args)):
            self._findings.add("mistake", SHELL_OPERATOR.format(operator), task.origin, USE_SHELL)
        if action := self.project.search.action_plugin(task):
            self._action_names |= {action.name, task.action}
            if action.path:
                self._plugins.imports("action", f"the action {task.action}", action.path, task.origin, certain=certain)

    def _conditions(self, task: Task, templar: Callable[[], Templar], *, certain: bool) -> None:
        """Check the conditions of `task`. A variable is judged by its literal value, unless a task may have set it."""
        action = short_name(task.resolved_action)
        self._assigned.update(registered_names(task), map(str, task.args) if action == "set_fact" else ())
        conditions = [*task.when, *task.until, *task.changed_when, *task.failed_when]
        conditions += flattened(task.args.get("that")) if action == "assert" else ()
        for text in (text for text in conditions if text is not None and not isinstance(text, bool)):
            place = origin_of(text) or task.origin
            tree: nodes.Node | None = nodes.Const(text)
            if isinstance(text, str) and text.strip():
                tree = self._plugins.template(text, place, certain=certain, bare=not has_template(text))
                if has_bare_template(text) and not self.project.settings.accepts_legacy_syntax:
                    message = "a condition has {{ }} around a part of it"
                    fault = Diagnostic("broken-condition", message, place, help="remove them", notes=(COMPAT_NOTE,))
                    self._findings.add_diagnostic(fault, certain=certain)
            if tree is None or self.project.environment.allows_broken_conditionals:
                continue
            parts = list(results(tree)) if not has_template(str(text)) else []
            names = {part.name for part in parts if isinstance(part, nodes.Name)} - self._assigned
            is_proved = any(map(is_never_boolean, parts))
            if is_proved or any(is_literal_non_boolean(templar().scope.get(name)) for name in names):
                needs_compat = self._findings.is_pinned_old and not self.project.settings.accepts_legacy_syntax
                step = self._findings.set_compat if needs_compat else _ALLOW_CONDITIONS
                self._findings.add_step(step, place, certain=is_proved)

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
            self._scope.on_progress("checking templates", str(folder))
            for path in sorted(folder.rglob("*.j2") if folder.name == "templates" else folder.glob("*.j2")):
                self._template_file(str(path), certain=False)

    def _runs_with_our_python(self, play: Play, task: Task, hosts: Sequence[str], variables: LazyVariables) -> bool:
        """Whether the module of `task` runs for a device or on the implicit localhost, with pyplay's Python."""
        targets = [str(task.delegate_to)] if task.delegate_to else hosts
        is_implicit = any(name in LOCALHOST_NAMES and name not in self.project.inventory.hosts for name in targets[:3])
        if is_implicit and variables.templar(None, play, task).scope.get("ansible_python_interpreter") is MISSING:
            return True
        return not self._devices.isdisjoint(targets)

    def _module(self, task: Task, runs_with_our_python: Callable[[], bool], *, certain: bool) -> None:
        """Check the module of `task`, unless it is built in."""
        roles = task.role_paths
        with suppress(AuthorError):  # the loader has reported an unknown module
            file = self.project.search.find(task.action, roles=roles, collections=task.collections)
            if file.builtin:
                return
            if runs_with_our_python():
                self._plugins.libraries(f"the module {task.action}", file.place, certain=certain)
            if differences.module_loads_facts(file.place):
                self._findings.add("difference", differences.DIFFERENCES["fact_names"], task.origin)

    def texts(self, template: str, task: Task) -> list[str] | None:
        """Render a template that reads only where its task stands. Any other variable may differ in a run."""
        project = self.project
        if _PLACE_VARIABLES.issuperset(analyze_text(project.environment.jinja, template).names):
            with suppress(AuthorError):
                return [str(project.services.render(template, project.loader.plays[task.play_id], task))]
        return None

    def stopped(self, include: Task, error: AuthorError | None, *, certain: bool) -> None:
        if error is None:
            self._findings.add("not_checked", "includes whose target is known only at run time", include.origin)
            return
        for diagnostic in error.with_origin(include.origin).diagnostics:
            self._findings.add_diagnostic(diagnostic, certain=certain)
        if error.diagnostics[0].code != "missing-role":  # `add_installs` says that
            self._findings.add("not_checked", "the remaining tasks of an include that has an error", include.origin)
