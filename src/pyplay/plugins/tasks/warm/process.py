"""The main loop of a warm process, which runs the calls of one action plugin for one worker."""

import contextvars
import io
import os
import random
import signal
import socket
import sys
import threading
import time
from collections.abc import Callable, Iterable, Mapping, Sequence
from contextlib import suppress
from functools import cached_property
from typing import Any, cast

from jinja2 import TemplateError

from pyplay.base.diagnostics.errors import PyplayError
from pyplay.base.diagnostics.model import Diagnostic, Severity
from pyplay.base.portable import BusyClock
from pyplay.base.source import inputs
from pyplay.base.source.shapes import Variables
from pyplay.language.templating.marks import TASK_STATE
from pyplay.plugins.api.ansible.utils.display import redirect
from pyplay.plugins.api.variables import touched_variables
from pyplay.plugins.isolation.channel import Channel, PluginPickler
from pyplay.plugins.isolation.forking import Parent, attempt
from pyplay.plugins.loading.class_plugins import LoadedPlugin, PluginFile
from pyplay.plugins.tasks.action_call import PluginCall
from pyplay.plugins.tasks.action_values import as_data, unknown_of
from pyplay.plugins.tasks.plugin_code import PluginCode
from pyplay.plugins.tasks.warm.leftovers import Leftovers
from pyplay.tasks.contract.messages import Round
lazy from pyplay.plugins.loading.environment import PluginEnvironment
lazy from pyplay.plugins.tasks.action_inputs import ActionInputs
lazy from pyplay.plugins.tasks.warm.replica import Replica

_CPU_REPORT_SECONDS = 0.05


class WarmProcess:
    """This process, just forked. The descriptors `channel` and `output` lead to a worker's `ProcessHandle`."""

    def __init__(self, file: PluginFile, replica: Replica, channel: int, output: int) -> None:
        self._file, self._replica, self._plugin_env = file, replica, replica.plugins.plugin_env()
        _redirect_output(output)
        signal.signal(signal.SIGINT, signal.SIG_DFL)
        end = socket.socket(fileno=channel)
        os.register_at_fork(after_in_child=end.close)
        self._parent = Parent(Channel(end))
        self._host = HostProxy(self._parent, self._plugin_env, plans=bool(replica.options.planning))
        redirect(self._plugin_env.display, self._host.warn)
        self._plugin_env.display.prompt = self._host.prompt
        replica.redirect_notices(self._host.warn)
        inputs.view().take_records()  # inherited, and not this plugin's reads
        # Files, vars plugins and the fact cache may give other values now than when the worker asked them.
        self._layers: dict[object, Mapping[str, Any]] = {}
        replica.variables.borrow_layers = self._inventory_layers
        if replica.variables.store.cache is not None:
            replica.variables.store.cache = cast("Any", self)
        self._is_busy, self._clock, self._cpu_reported = threading.Event(), BusyClock(), 0.0

    @cached_property
    def _code(self) -> PluginCode:
        return PluginCode(self._file, self._plugin_env)

    def serve(self) -> None:
        """Answer calls until the worker has this process killed. Raises EOFError if the worker ends first."""
        replica, parent = self._replica, self._parent
        threading.Thread(target=self._keep_reporting_cpu, daemon=True).start()
        parent.start_thread()
        self._is_busy.set()
        leftovers = Leftovers(self._plugin_env.importer)
        parent.answer((None, None))  # ready
        while True:
            update, secrets, task = parent.next_request()
            self._is_busy.set()
            update.apply(replica)
            self._host.learn_secrets(secrets)
            action, overlays, continuation = replica.codec.decode(task)
            replica.mode.begin(Round(action.task.id, (), update.position))
            leftovers.begin_call()
            with continuation(replica.variables.environment.state):
                outcome = contextvars.copy_context().run(self._outcome, action, overlays, leftovers)
            leftover = "" if action.needs_new_process else leftovers.end_call()
            if leftover:
                message = f"the action plugin '{self._file.name}' gets a new process, because it left {leftover}"
                self._host.warn(Diagnostic("plugin-restarted", message, severity=Severity.NOTE))
            is_reusable = not (action.needs_new_process or leftover)
            self._is_busy.clear()
            self._report_cpu()
            parent.answer(((outcome, is_reusable), None))

    def _outcome(self, action: ActionInputs, overlays: Sequence[Mapping[str, Any]], leftovers: Leftovers) -> bytes:
        """Run the plugin, and return its result and its error, encoded."""

        def load() -> LoadedPlugin:
            plugin = self._code.fresh()
            leftovers.accept_path()
            return plugin

        def run() -> dict[str, Any]:
            templar = self._replica.variables.templar(action.host, action.play, action.task)
            for overlay in overlays:
                templar = templar.with_vars(overlay)
            self._host.take_notices = templar.take_notices
            call = PluginCall(self._code.file, action, templar, self._replica, cast("Any", self._host))
            return call.result(load, self._parent.end_if_forked)

        random.seed()
        TASK_STATE.set({})
        outcome = attempt(run)
        self._parent.end_if_forked(outcome[1])
        attempt(self._host.share)
        return self._replica.codec.encode(outcome, PluginPickler)

    def _inventory_layers(self, host: str, roots: tuple[str, ...]) -> tuple[Mapping[str, Any], ...] | None:
        answer, error = attempt(self._parent.call, "inventory_layers", host, roots)
        if error is not None:  # a value cannot be pickled, or this is a fork that the plugin has made
            return None
        keys, new_layers, secrets = answer
        self._layers |= {key: self._replica.codec.decode(data) for key, data in new_layers.items()}
        self._host.learn_secrets(secrets)
        return tuple(self._layers[key] for key in keys)

    def load(self, host: str, /) -> Any:
        """Stand in for the fact cache, and return the facts that the worker has for `host`."""
        return self._parent.call("facts", host)

    def _keep_reporting_cpu(self) -> None:
        with suppress(OSError):  # the worker has ended
            while self._is_busy.wait():
                time.sleep(_CPU_REPORT_SECONDS)
                # A worker that is waiting for the host reads nothing, so a process that waits too must not write.
                if self._clock.seconds() - self._cpu_reported > _CPU_REPORT_SECONDS / 10:
                    self._report_cpu()

    def _report_cpu(self) -> None:
        before, self._cpu_reported = self._cpu_reported, self._clock.seconds()
        self._parent.tell("report_cpu", self._cpu_reported - before)


def _redirect_output(descriptor: int) -> None:
    os.dup2(descriptor, 1)
    os.dup2(descriptor, 2)
    os.close(descriptor)
    sys.stdout = sys.stderr = io.TextIOWrapper(io.FileIO(1, "w", closefd=False), "utf-8", "replace", write_through=True)


def _forwarded(method: str) -> Callable[..., Any]:
    def call(self: HostProxy, /, *args: Any, **kwargs: Any) -> Any:
        return self.call(method, *(arg if type(arg) is bytes else as_data(arg) for arg in args), **kwargs)

    return call


class HostProxy:
    """Forwards the methods of `TaskHost` to the worker. Arguments are converted to plain data first.

    `take_notices` returns the warnings of the running call's templates. `plans` is true during planning.
    """

    def __init__(self, parent: Parent, plugin_env: PluginEnvironment, *, plans: bool) -> None:
        self._parent, self.plugin_env, self._plans = parent, plugin_env, plans
        self._secrets_sent = len(plugin_env.secrets)
        self.take_notices: Callable[[], list[Diagnostic]] = list

    command = _forwarded("command")
    keep_changed_variables = _forwarded("keep_changed_variables")
    keep_secret = _forwarded("keep_secret")
    make_copy = _forwarded("make_copy")
    make_directory = _forwarded("make_directory")
    make_executable = _forwarded("make_executable")
    program = _forwarded("program")
    read = _forwarded("read")
    remove_copies = _forwarded("remove_copies")
    remove_directory = _forwarded("remove_directory")
    request = _forwarded("request")
    reset = _forwarded("reset")
    set_variables = _forwarded("set_variables")
    stop_plan = _forwarded("stop_plan")

    def module(self, task: Any, name: str, args: Mapping[str, Any], **flags: bool) -> Any:
        """Run a module and return its result."""
        return self.call("module", task.portable({}), str(name), as_data(args), **flags)

    def builtin(self, task: Any, name: str, variables: Variables | None) -> Any:
        """Run a built-in action and return its result.

        Variables that cannot be converted to plain data are left out.
        """
        values: dict[str, Any] = {}
        for key, value in touched_variables(variables).items():
            if key not in ("hostvars", "vars"):
                with suppress(PyplayError, TemplateError):
                    values[key] = as_data(value)
        return self.call("builtin", task.portable(task.args), name, values)

    def put(self, source: bytes | str, path: str) -> None:
        """Write bytes, or a local file, to the host."""
        self.call("put", source if isinstance(source, bytes) else os.path.abspath(source), str(path))  # noqa: PTH100

    def fetch(self, path: str, local: str) -> None:
        """Copy a file from the host to the controller."""
        self.call("fetch", str(path), os.path.abspath(local))  # noqa: PTH100

    def check_known(self, value: Any) -> None:
        """During planning, end the plugin if `value` is not known until apply."""
        if self._plans and (unknown := unknown_of(value)) is not None:
            self.call("check_known", unknown)

    def share(self) -> None:
        """Send this process's new secrets, warnings and recorded reads (for a plan) to the worker."""
        secrets = self.plugin_env.secrets.since(self._secrets_sent)
        updates = secrets, self.take_notices(), inputs.view().take_records()
        self._secrets_sent += len(secrets)
        if any(updates):
            self._parent.call("call_host", "learn", *updates)

    def learn_secrets(self, secrets: Iterable[str]) -> None:
        """Add the worker's `secrets` to those of this process."""
        for secret in secrets:
            self.plugin_env.secrets.add(secret)

    def warn(self, diagnostic: Diagnostic) -> None:
        """Show a warning."""
        self.call("warn", diagnostic)

    def prompt(self, msg: Any, private: bool = False) -> str:  # noqa: FBT001, FBT002
        """Implement `Display.prompt`."""
        return self.call("ask", str(msg), private=bool(private))

    def call(self, method: str, /, *args: Any, **kwargs: Any) -> Any:
        """Call a method of the worker's `TaskHost`."""
        self.share()
        return self._parent.call("call_host", method, *args, **kwargs)
