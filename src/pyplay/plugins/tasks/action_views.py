"""The objects that an action plugin gets as `self._task`, `self._play_context` and `self._connection`."""

import os
from collections.abc import Mapping
from functools import cached_property
from typing import Any

from pyplay.base.source.shapes import is_list
from pyplay.language.playbook.keywords import TASK_FIELDS, Takes
from pyplay.plugins.api.ansible.module_utils.connection import SocketPath
from pyplay.plugins.api.ansible.playbook.play import Play
from pyplay.plugins.api.ansible.playbook.play_context import NotesChanges
from pyplay.plugins.api.ansible.playbook.role import Role
from pyplay.plugins.api.ansible.playbook.task import Task
from pyplay.plugins.api.ansible.plugins import AnsiblePlugin
from pyplay.plugins.api.ansible.plugins.become import BecomeBase
from pyplay.plugins.api.ansible.plugins.connection import ConnectionBase
from pyplay.plugins.api.text import to_bytes
from pyplay.plugins.tasks.action_values import as_data
from pyplay.tasks.contract.values import variable
from pyplay.tasks.keywords import environment_of
lazy from pyplay.language.templating.templar import Templar
lazy from pyplay.plugins.api.managers import VariableManager
lazy from pyplay.plugins.tasks.action_host import TaskHost
lazy from pyplay.plugins.tasks.action_inputs import ActionInputs

_CONDITIONS = [row.name for row in TASK_FIELDS if row.takes is Takes.CONDITIONS]
_UNRENDERED = frozenset({*_CONDITIONS, "vars", "loop", "module_defaults"})


class _PlayView(Play):
    def __init__(self, play: Any, templar: Templar, manager: VariableManager) -> None:
        super().__init__(play)
        self._templar, self._variable_manager = templar, manager

    @cached_property
    def hosts(self) -> list[Any]:
        hosts = self._templar.resolve(self.source.hosts)
        return list(hosts) if is_list(hosts) else [hosts]

    @cached_property
    def name(self) -> str:
        name = self._templar.resolve(self.source.name or self.source.hosts)
        return ",".join(map(str, name)) if is_list(name) else str(name)


class TaskView(NotesChanges, Task):
    """A plugin's `self._task`. Keywords that `__init__` does not set are rendered when the plugin reads them."""

    def __init__(self, action: ActionInputs, templar: Templar, loader: Any, manager: VariableManager) -> None:
        super().__init__(action.task)
        task, background, context = action.task, action.background, action.context
        self._templar, self._uuid, self._loader = templar, str(task.id), loader
        self._role, self.play = task.role and Role(task.role), _PlayView(action.play, templar, manager)
        self._variable_manager = self.play.get_variable_manager()
        self.action, self.args = str(task.action), action.args
        self.check_mode, self.diff, self.no_log = context.check_mode, context.diff, context.no_log
        self.delegate_to, self.connection = action.delegate, context.connection
        self.become, self.become_method = context.become, context.become_method
        self.async_val = background.seconds if background else 0
        self.poll = background.poll if background else templar.environment.settings.poll_interval
        self.environment: Any = [environment_of(templar, task)]

    def _shown(self, value: Any) -> Any:
        return value  # Do not convert the value, so that its conditions can still be evaluated. It is already a copy.

    def _keyword(self, name: str) -> Any:
        raw = getattr(self.source, name)
        return as_data(raw) if name in _UNRENDERED else self._templar.resolve(raw)

    @cached_property
    def name(self) -> str:
        """The task's name, rendered if that is possible."""
        raw_name = self.source.name or ""
        rendered = self._templar.render(raw_name)
        return rendered if isinstance(rendered, str) else raw_name

    def copy(self, *_: Any, **__: Any) -> TaskView:
        """Return a copy with its own arguments and environment."""
        other = super().copy()
        other.args, other.environment = dict(self.args), as_data(self.environment)
        return other

    def portable(self, args: Mapping[str, Any]) -> TaskView:
        """Return a picklable copy with only `args` and the keywords that affect a module call."""
        other = object.__new__(TaskView)
        other.args, other.environment = as_data(args), self.merged_environment()
        other.check_mode, other.async_val = bool(self.check_mode), int(self.async_val or 0)
        return other

    def merged_environment(self) -> dict[str, str]:
        """Return `environment`, which the plugin may have changed, as one mapping."""
        levels: list[Any] = self.environment if is_list(self.environment) else [self.environment]
        return {str(name): str(value) for level in levels if level for name, value in level.items()}


class ConnectionView(ConnectionBase):
    """A plugin's `self._connection`: the task's actual connection, behind the API of Ansible's connection plugins."""

    has_pipelining = True

    def __init__(self, host: TaskHost, action: ActionInputs, templar: Templar) -> None:
        context, settings = action.context, templar.environment.settings
        super().__init__(context)
        self.pyplay_host = host
        self.transport = self._load_name = self.ansible_name = str(context.connection)
        self._remote_is_local = context.connection == "local"
        _set_options(self, action.connection_options)
        async_dir = variable(templar, "ansible_async_dir") or settings.async_dir or "~/.ansible_async"
        _set_options(self._shell, {"async_dir": async_dir, "remote_tmp": settings.remote_tmp})
        _set_options(self._shell, {"admin_users": ["root", "toor"], "system_tmpdirs": ["/var/tmp", "/tmp"]})  # noqa: S108
        if context.become:
            self.become = BecomeBase()
            self.become.name = context.become_method
            _set_options(self.become, {name: value for name, value in vars(context).items() if "become_" in name})

    def lead_to_device(self, values: Mapping[str, Any]) -> None:
        """Stand for the session of a network device, whose plugins have the options `values`."""
        _set_options(self, values)
        self.cliconf, self._remote_is_local = self, True
        self._play_context.network_os = self._network_os = values.get("network_os")
        self.socket_path = self._socket_path = SocketPath(values["host"], self.pyplay_host.request)

    def exec_command(self, cmd: str, in_data: bytes | None = None, sudoable: bool = True) -> tuple[int, bytes, bytes]:
        """Run a command line as the login user."""
        result = self.pyplay_host.command(cmd, to_bytes(in_data or b""), None, become=False)
        return result["rc"], result["stdout"].encode(), result["stderr"].encode()

    def put_file(self, in_path: str, out_path: str) -> None:
        """Copy a local file to the host."""
        self.pyplay_host.put(os.fsdecode(in_path), out_path)

    def fetch_file(self, in_path: str, out_path: str) -> None:
        """Copy a file from the host to the controller."""
        self.pyplay_host.fetch(in_path, os.fsdecode(out_path))

    def reset(self) -> None:
        """Close the connection; the next call makes a new one."""
        self.pyplay_host.reset()


def _set_options(plugin: AnsiblePlugin, values: Mapping[str, Any]) -> None:
    for name, value in values.items():
        plugin.set_option(name, value)
