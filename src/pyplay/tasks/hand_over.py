"""Decide whether pyplay executes a task, or hands it over to an installed ansible-core (`ansible_core`).

`HandOver.choose` decides before the task starts, from its variables and from what its host has said at a login.
A task that is handed over has the `resolved_action` of `handed_over`, so that plans know nothing of its module.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Sequence
from contextlib import suppress
from functools import cached_property
from typing import Any, NamedTuple

from pyplay.base.dataclass import replace
from pyplay.base.diagnostics.errors import AuthorError, OptionsError, not_on_cluster
from pyplay.base.diagnostics.model import Diagnostic, Origin
from pyplay.base.source import inputs
from pyplay.base.source.booleans import read_boolean
from pyplay.base.source.prefixes import BUILTIN_COLLECTION, HANDED_OVER_PREFIX, short_name
from pyplay.base.source.text import origin_of
from pyplay.language.playbook.action_table import traits_of
from pyplay.language.playbook.model import Task
from pyplay.tasks.hosts.option_sources import PROGRAM, OptionSources, first
from pyplay.transport.connection.kinds import CORE_KINDS, CORE_METHODS, CORE_SHELLS
lazy from pyplay.tasks.actions.tables import OptionTables
lazy from pyplay.tasks.ansible_core import programs
lazy from pyplay.transport.shipping.search import ModuleSearch

LINUX = "Linux"
OLD_PYTHON = "Python 2"
"""What a host's login says in place of its system, if it has only a Python older than 3.6."""

_INTERPRETER = "ansible_python_interpreter"
_PYTHON_2 = re.compile(r"\bpython(2[.\d]*|3\.[0-5])(\s|$)")
_LIBRARIES = {"winrm": "winrm", "psrp": "pypsrp"}
WITHOUT_PYTHON = ("raw", "script")
_PORTABLE = frozenset((
    *("assemble", "async_status", "blockinfile", "command", "copy", "expect", "fetch", "file", "find", "get_url"),
    *("getent", "git", "known_hosts", "lineinfile", "ping", "pip", "replace", "shell", "slurp", "stat"),
    *("subversion", "tempfile", "template", "unarchive", "uri", "wait_for", "wait_for_connection"),
    *("authorized_key", "patch", "synchronize"),
))  # fmt: skip
"""The built-in modules that do the same on every POSIX system."""
_KNOWN_SYSTEMS = (LINUX, "FreeBSD")
"""The systems whose facts, services and accounts the built-in modules know."""


class StartOver(BaseException):
    """A login has shown that the item is for ansible-core. Nothing of it has been sent, so it begins anew.

    This is a BaseException so that no action or mode takes it for a failure.
    """


class Need(NamedTuple):
    """Why a task is for ansible-core. If it `is_optional`, pyplay does its best where there is none."""

    reason: str
    is_python_2: bool = False
    is_optional: bool = False
    library: str = ""  # that ansible-core needs for it
    origin: Origin | None = None


class Choice(NamedTuple):
    """The `ansible-playbook` that executes a task, and why; `reason` is empty if the user has named it."""

    program: str
    reason: str = ""


def handed_over(task: Task) -> Task:
    """Return `task` as one that ansible-core executes."""
    return replace(task, resolved_action=HANDED_OVER_PREFIX + task.resolved_action)


def own_action(task: Task) -> str:
    """Return the full name of the task's module, whoever executes it."""
    return task.resolved_action.removeprefix(HANDED_OVER_PREFIX)


class HandOver:
    """Decides for the tasks of one process. `find_plugin` takes a kind, a name and the `collections` keyword."""

    def __init__(self, search: ModuleSearch, find_plugin: Callable[[str, str, Sequence[str]], Any]) -> None:
        self._search, self._find_plugin = search, find_plugin
        self._logins: dict[tuple[str, str], str] = {}  # by host and interpreter: a system's name, or OLD_PYTHON
        self._is_for_windows: dict[str, bool] = {}

    def choose(self, sources: OptionSources) -> Choice | None:
        """Return who executes the task, or None if pyplay does. Raises AuthorError if there is no such program."""
        need = self.need(sources)
        if need is None and PROGRAM not in sources.defined:
            return None
        named, is_on_worker = programs.setting_of(sources), inputs.view().is_remote
        is_off = _is_off(named)
        if (named is None or is_off) and (need is None or (need.is_optional and (is_off or is_on_worker))):
            return None
        if is_on_worker:
            raise OptionsError([refusal_on_worker(sources.host, origin_of(sources.templar.scope.get(PROGRAM)))])
        is_old = need is not None and need.is_python_2
        if need is None or not (named is None or is_off):
            return Choice(programs.named_program(str(named), sources, for_python_2=is_old))
        if program := programs.program_on_path(for_python_2=is_old, library=need.library):
            return Choice(program, need.reason)
        if need.is_optional:
            return None
        wanted, advice = programs.release_for(python_2=is_old), programs.install_advice(for_python_2=is_old)
        message = f"{sources.host} needs {wanted} for {need.reason}, and there is none on PATH"
        raise OptionsError.of("no-ansible-core", message, need.origin, help=advice)

    def is_required(self, sources: OptionSources) -> bool:
        """Whether only ansible-core may execute the task. No program is looked for. Raises AuthorError."""
        named = programs.setting_of(sources) if PROGRAM in sources.defined else None
        if named is not None and not _is_off(named):
            return True
        need = self.need(sources)
        return need is not None and not need.is_optional

    def note_login(self, sources: OptionSources, answer: str) -> Choice | None:
        """Remember the `answer` of the host's login, and return what `choose` then does."""
        self._logins[key := _login_key(sources)] = answer
        try:
            return self.choose(sources)
        except AuthorError:
            if answer == OLD_PYTHON:  # a task may yet install a newer one
                del self._logins[key]
            raise

    def need(self, sources: OptionSources) -> Need | None:
        """Return why pyplay cannot execute the task itself, or None if it can."""
        with suppress(AuthorError):  # a variable that cannot be rendered fails the task when it is needed
            return self._need_of_route(sources) or self._need_of_module(sources)
        return None

    def _need_of_route(self, sources: OptionSources) -> Need | None:
        read, task, options, settings = sources.variable, sources.task, sources.options, sources.settings
        kind = first(
            read("ansible_connection"), sources.keyword(task.connection), options.connection, settings.transport
        )
        if _bare(kind) in CORE_KINDS and not self._is_users("connection", kind, task):
            return Need(
                f"the connection {_bare(kind)}", library=_LIBRARIES.get(_bare(kind), ""), origin=origin_of(kind)
            )
        if (shell := _bare(read("ansible_shell_type"))) in CORE_SHELLS:
            return Need(f"the shell {shell}")
        method = first(
            read("ansible_become_method"), sources.keyword(task.become_method), options.become_method,
            settings.become_method,
        )  # fmt: skip
        if _bare(method) in CORE_METHODS and not self._is_users("become", method, task):
            become = first(read("ansible_become"), sources.keyword(task.become), options.become or settings.become)
            return (
                Need(f"the become method {_bare(method)}", origin=origin_of(method)) if read_boolean(become) else None
            )
        return None

    def _need_of_module(self, sources: OptionSources) -> Need | None:
        task, traits = sources.task, traits_of(sources.task.resolved_action)
        if traits.name in WITHOUT_PYTHON:
            return None
        if traits.is_third_party and self._is_windows_module(task):
            return Need("modules for Windows")
        system = self._logins.get(_login_key(sources), LINUX) if self._logins else LINUX
        python = first(sources.variable(_INTERPRETER), sources.settings.interpreter_python)
        if system == OLD_PYTHON or (isinstance(python, str) and _PYTHON_2.search(python)):
            return Need("a Python older than 3.6", is_python_2=True)
        if system == LINUX or traits.is_third_party or traits.name in _PORTABLE:
            return None
        table = self._tables.of(task)
        platforms = str(table.spec.get("platforms", "posix") if table else "posix").split(", ")
        may_work = bool({"all", "posix", system.lower()}.intersection(platforms))
        has_module = traits.collection == BUILTIN_COLLECTION or self._search.collections.find(traits.collection)
        if may_work and (system in _KNOWN_SYSTEMS or not has_module):
            return None
        return Need(f"the system's own modules and facts on {system}", is_optional=may_work)

    def _is_users(self, kind: str, name: str, task: Task) -> bool:
        file = self._find_plugin(kind, name, task.collections)
        return file is not None and "." not in file.name

    @cached_property
    def _tables(self) -> OptionTables:
        return OptionTables(self._search)

    def _is_windows_module(self, task: Task) -> bool:
        if task.resolved_action not in self._is_for_windows:
            self._is_for_windows[task.resolved_action] = self._search.is_for_windows(task)
        return self._is_for_windows[task.resolved_action]


def refusal_on_worker(host: str, origin: Origin | None) -> Diagnostic:
    """Return the error that a task for ansible-core is in the care of a cluster's worker."""
    what = f"for a host that a worker serves, ansible-core, which would execute the tasks of {host},"
    return not_on_cluster(what, origin, f"set {PROGRAM} in the inventory for a host of the zone `default`")


def _is_off(named: Any) -> bool:
    return named is not None and (not named or read_boolean(named) is False)


def _login_key(sources: OptionSources) -> tuple[str, str]:
    return sources.host, str(sources.templar.scope.get(_INTERPRETER))


def _bare(name: Any) -> str:
    return short_name(name).removeprefix("ansible.netcommon.") if isinstance(name, str) else ""
