"""Find, load and cache the action, become and connection plugins that one worker's tasks use.

Action plugins run in the processes of `warm`. The imports of a become or connection plugin are first tried in a
*trial process*, a short-lived fork. If they change no process-wide state, the worker runs them, too. The process of
each host then finds the libraries already loaded.
"""

import os
import threading
from collections.abc import Callable, Generator
from contextlib import contextmanager
from functools import cached_property, partial
from typing import Any, cast

from pyplay.base.blocking import refuse_ahead, require_thread
from pyplay.base.diagnostics.errors import OptionsError, PlaybookError
from pyplay.base.source import inputs
from pyplay.language.collections.finder import ResolvedPlugin, split_name
from pyplay.language.collections.homes import install_hint
from pyplay.language.variables.trust import resolve_tracking_data
from pyplay.plugins.api.ansible.utils.display import redirect
from pyplay.plugins.isolation.process import PluginProcess
from pyplay.plugins.isolation.threads import PluginThreads
from pyplay.plugins.loading.class_plugins import PluginFile
from pyplay.plugins.tasks.action_inputs import play_context
from pyplay.plugins.tasks.action_run import ActionRun
from pyplay.plugins.tasks.become import with_become_plugin
from pyplay.plugins.tasks.connection import connection_keywords, with_connection_plugin
from pyplay.plugins.tasks.options import read_options
from pyplay.plugins.tasks.plugin_code import PluginCode
from pyplay.plugins.tasks.warm.pool import Pools
from pyplay.plugins.tasks.warm.replica import Replica
from pyplay.tasks.actions.base import ActionCall
from pyplay.tasks.hosts.option_sources import OptionSources
from pyplay.transport.connection.base import BecomeOptions, ConnectionOptions
from pyplay.transport.connection.kinds import DEVICE_KINDS
from pyplay.transport.shipping.search import is_portable_device_action
lazy from pyplay.plugins.network.device import Device
lazy from pyplay.plugins.network.devices import Devices
lazy from pyplay.tasks.context import TaskContext
lazy from pyplay.tasks.hosts.access import HostAccess
lazy from pyplay.tasks.hosts.connection_options import OptionReader
lazy from pyplay.tasks.remote import TaskRemote

Loaded = tuple[PluginCode, PluginThreads]


class PluginRuntime:
    """Implements `TaskPlugins`."""

    def __init__(self, worker: Replica) -> None:
        self._worker, self._classes, self._plugin_env = worker, worker.plugins.classes, worker.plugins.plugin_env
        self._loaded: dict[PluginFile, PluginCode] = {}
        self._devices: Devices | None = None
        self._devices_lock = threading.Lock()
        self._loading: dict[PluginFile, threading.Lock] = {}

    @cached_property
    def _threads(self) -> PluginThreads:
        return PluginThreads()

    async def run_action(
        self, plugin: ResolvedPlugin, call: ActionCall, context: TaskContext, remote: TaskRemote
    ) -> Any:
        """Run an action plugin and return the task's result. Raises the same exceptions as built-in actions."""
        device = cast("Device | None", await remote.device())
        on_device = bool(device is not None and split_name(plugin.name) and plugin.path)
        if on_device and inputs.view().is_remote:  # the others need the controller's files
            on_device = is_portable_device_action(plugin, call.args)
        file = _action_file(plugin, call)
        if file not in self._loaded:
            self._loaded[file] = PluginCode(file, self._plugin_env())
        run = ActionRun(self._loaded[file], call, context, remote, device)
        return await run.result(self._worker, self._threads, None if on_device else self._pools)

    @cached_property
    def _pools(self) -> Pools:
        return self._worker.plugin_pools or Pools(self._worker, self._threads)

    def device(self, reader: OptionReader, remote: TaskRemote, context: TaskContext, access: HostAccess) -> Device:
        """Return the network device that the task of `reader` runs on. Raises AuthorError."""
        with self._devices_lock:
            devices = self._devices = self._devices or Devices(self._classes, self._threads, context.names, access)
        read = partial(read_options, sources=reader.sources, keywords=connection_keywords(reader.sources))
        file, route, become, values = devices.read(*reader.device_route(), read)
        plans = bool(context.options.planning)
        return Device(devices, remote, file, route, become, values, play_context(route, become), plans=plans)

    def become(self, name: str, become: BecomeOptions, sources: OptionSources) -> BecomeOptions:
        """Return `become` configured to use the plugin called `name`. Raises AuthorError.

        If there is no such plugin, `become` is returned unchanged.
        """
        if (plugin := self._find("become", name, sources, "become_method")) is None:
            return become
        become, pools = with_become_plugin(become, plugin[0], sources, plugin[1]), self._worker.plugin_pools
        return pools.on_controller(become) if pools else become

    def connection(self, route: ConnectionOptions, sources: OptionSources) -> ConnectionOptions:
        """Return `route` configured to use the plugin that `route.kind` names. Raises AuthorError.

        If there is no such plugin, `route` is returned unchanged.
        """
        plugin = self._find("connection", route.kind, sources, "connection")
        return route if plugin is None else with_connection_plugin(route, plugin[0], sources, plugin[1])

    def _find(self, kind: str, name: str, sources: OptionSources, keyword: str) -> Loaded | None:
        refuse_ahead()
        file = self._classes.find(kind, name, sources.task.collections)
        if file is None or ("." in file.name and file.name in DEVICE_KINDS):
            return None
        _check_choice(file, sources, keyword)
        if pools := self._worker.plugin_pools:
            return pools.load(file, self._plugin_env())
        return self.load(file, sources.settings.plugin_timeout)

    def load(self, file: PluginFile, seconds: float) -> Loaded:
        """Return a become or connection plugin, and the threads in which to wait for it. Raises AuthorError."""
        if file not in self._loaded:
            require_thread()
            with self._loading.setdefault(file, threading.Lock()):
                if file not in self._loaded:
                    self._loaded[file] = self._load_with_options(file, seconds)
        return self._loaded[file], self._threads

    def _load_with_options(self, file: PluginFile, seconds: float) -> PluginCode:
        """Return a plugin with its documented options, which are read in a trial process. Raises AuthorError."""
        code = PluginCode(file, self._plugin_env())
        code.compiled()
        with _trial(code) as trial:
            is_harmless = trial("imports_are_harmless", seconds)
            definitions = code.definitions = trial("documented_options", seconds)
        code.plugin_env.config.initialize_plugin_configuration_definitions(file.kind, file.name, definitions)
        if is_harmless:
            code.import_libraries()
        return code


@contextmanager
def _trial(code: PluginCode) -> Generator[Callable[[str, float], Any]]:
    """Start a trial process, and yield a function that calls a method of `code` there with a time limit."""
    process = PluginProcess(code.file, code.plugin_env, lambda _: _silence(code), session=True)
    try:
        yield lambda method, seconds: process.call("its setup", method, seconds, seconds=seconds)
    finally:
        process.kill()


def _silence(code: PluginCode) -> PluginCode:
    """Discard the output of this process, because the plugin prints and warns again when it really runs."""
    null = os.open(os.devnull, os.O_WRONLY)
    os.dup2(null, 1)
    os.dup2(null, 2)
    redirect(code.plugin_env.display, lambda _: None)
    return code


def _action_file(plugin: ResolvedPlugin, call: ActionCall) -> PluginFile:
    """Return the file of an action plugin. Raises PlaybookError if it is missing."""
    if not plugin.path:
        message = f"'{call.task.action}' needs the action plugin '{plugin.name}', which was not found"
        raise PlaybookError.of("unknown-module", message, call.task.origin, help=install_hint(plugin.name))
    return PluginFile("action", plugin.name, plugin.path)


def _check_choice(file: PluginFile, sources: OptionSources, keyword: str) -> None:
    """Raise OptionsError if the plugin was chosen by a template that read data from a host."""
    name = f"ansible_{keyword}"
    raw = sources.templar.scope.get(name) if name in sources.defined else getattr(sources.task, keyword)
    if resolve_tracking_data(raw, sources.templar)[1]:
        message = f"the {file.kind} plugin '{file.name}' runs on the controller, but its name came from a result"
        hint = f"write the name literally in {name} or `{keyword}`, and use 'when' to select the hosts that need it"
        raise OptionsError.of("data-as-option", message, sources.task.origin, help=hint)
