"""A device's *session*: the connection plugin's object, and the calls that modules make to its methods."""

from __future__ import annotations

import copy
import json
import pickle
from collections.abc import Generator, Hashable, Mapping
from contextlib import contextmanager, suppress
from functools import partial
from types import SimpleNamespace
from typing import Any, NamedTuple
from urllib.error import HTTPError

from pyplay.base.source.shapes import JsonObject, is_map
from pyplay.plugins.api.ansible.module_utils.connection import ConnectionError as PluginConnectionError
from pyplay.plugins.api.resolved_options import ResolvedOptions
from pyplay.plugins.isolation.confinement import Stopped, confined
from pyplay.plugins.network.cli import CliConnection, Shell
from pyplay.plugins.network.gate import DryRun, Gate, Review
from pyplay.plugins.network.httpapi import HttpConnection, open_within
from pyplay.plugins.network.link import Link, SessionLost
lazy from pyplay.plugins.api.ansible.playbook.play_context import PlayContext
lazy from pyplay.plugins.loading.class_plugins import PluginFile
lazy from pyplay.plugins.network import netconf
lazy from pyplay.plugins.network.loading import DevicePlugins

_NO_SUCH_METHOD, _INTERNAL_ERROR = -32601, -32603  # JSON-RPC 2.0, whose codes modules test
_CLOSE_SECONDS = 5
_CONTAINERS = (dict, list, set)
_LEVELS = {"log": "vvvv", "error": "vvvv"}  # an `error` comes with an exception, which says the same


class TaskOptions(NamedTuple):
    """What one task asks of its session. The items of a loop have the same `task`, and may stay in a mode."""

    task: Hashable
    context: PlayContext
    values: Mapping[str, Any]


class Session:
    """The connection plugin in `file`, which is created when it is first called. One thread at a time may use it.

    `is_broken_off` says that the current call has failed after it may have changed the device.
    """

    def __init__(self, plugins: DevicePlugins, file: PluginFile, link: Link) -> None:
        self._plugins, self._file, self.link = plugins, file, link
        self._plugin: Any = None
        self._options: TaskOptions | None = None
        self.gate, self.is_broken_off = Gate(self._keep_vendor_state), False
        self._last_held_call: object = None

    @contextmanager
    def guarded(self, policy: DryRun | Review | None) -> Generator[None]:
        """Put one call of a module or an action plugin under `policy`. The block ends early if the gate stops it."""
        self.gate.policy, self.gate.sent, self.is_broken_off, self._last_held_call = policy, [], False, None
        try:
            yield
        except Stopped:
            if isinstance(policy, Review):
                self.is_broken_off = any(request.changes_device for request in self.gate.sent)
                self.link.failure = "the apply has stopped"  # nobody may commit half of an edit
        finally:
            if isinstance(policy, DryRun):
                with suppress(SessionLost):
                    policy.cleanup.close()
            self.gate.policy = None

    def _keep_vendor_state(self, dry_run: DryRun) -> None:
        """Let an httpapi plugin forget the assumed answers after `dry_run`, such as that it holds a lock."""
        if self._file.name.endswith("httpapi"):
            state: dict[str, Any] = self._plugin.httpapi.__dict__
            saved = {key: copy.copy(value) if type(value) in _CONTAINERS else value for key, value in state.items()}
            dry_run.cleanup.callback(state.update, saved)

    def answer(self, options: TaskOptions, method: str, args: Any, kwargs: Any) -> JsonObject:
        """Call a method of the plugin, and return the `result` or the `error` as JSON-RPC does. Raises Stopped."""
        call, held = (method, repr(args), repr(kwargs)), self._held_changes()
        if call == self._last_held_call:  # the module retries, because the assumed answer does not satisfy it
            raise Stopped
        with confined(None):
            answer = self._call(options, method, args, kwargs)
        self._last_held_call = call if self._held_changes() > held else None
        if "error" in answer and self.link.is_established:
            changes = sum(request.changes_device for request in self.gate.sent)
            # A command line takes an edit line by line, and keeps those before a rejected one.
            edits_lines = isinstance(self._plugin, CliConnection) and method.startswith("edit_")
            self.is_broken_off |= changes > 1 or (changes > 0 and edits_lines) or not self.is_usable
        return answer

    def _held_changes(self) -> int:
        policy = self.gate.policy
        return sum(request.changes_device for request in policy.held) if isinstance(policy, DryRun) else 0

    def _call(self, options: TaskOptions, method: str, args: Any, kwargs: Any) -> JsonObject:
        try:
            plugin = self._prepared(options)
            if method.startswith("_") or (function := getattr(plugin, method, None)) is None:
                return {"error": {"code": _NO_SUCH_METHOD, "message": "Method not found"}}
            args, kwargs = json.loads(json.dumps([args, kwargs], default=_as_json))
            result = function(*args, **kwargs)
        except PluginConnectionError as error:
            return {"error": {"code": getattr(error, "code", _INTERNAL_ERROR), "message": str(error)}}
        except (Exception, SessionLost) as error:  # noqa: BLE001  # the top-level handler for plugin code
            return {"error": {"code": _INTERNAL_ERROR, "message": "Internal error", "data": str(error)}}
        finally:
            self._show_messages()
        with suppress(TypeError):  # such as an open response
            result = copy.deepcopy(result)  # the plugin may keep it for later tasks
        if is_map(result) and "jsonrpc" in result:
            return result
        return {"result": result.decode("utf-8", "surrogateescape") if isinstance(result, bytes) else result}

    def reach(self, options: TaskOptions) -> str:
        """Log in, and return why that has failed, or ""."""
        try:
            plugin = self._prepared(options)
            if self._file.name.endswith("httpapi"):
                with suppress(HTTPError):
                    plugin.transport_test(self.link.check())
            else:
                plugin._connect()  # noqa: SLF001
        except (Exception, SessionLost) as error:  # noqa: BLE001  # the top-level handler for plugin code
            return str(error)
        return ""

    @property
    def is_usable(self) -> bool:
        """Whether the next task can go on with this session."""
        return not (self.link.failure or self.link.was_closed)

    def log_out(self) -> None:
        """Let the plugin say goodbye."""
        if self._plugin is not None:
            self.link.allow(_CLOSE_SECONDS)
            with suppress(Exception, SessionLost):
                self._plugin.close()

    def _prepared(self, options: TaskOptions) -> Any:
        """Return the plugin, set up for a request of the task with these `options`."""
        is_new, is_other_task = self._plugin is None, options is not self._options
        plugin = self._plugin = self._plugin or self._create(options.context.copy())
        if is_other_task:
            self._options = options
            plugin.set_options(direct=options.values)
        self.link.allow(plugin.get_option("persistent_command_timeout"))
        self.link.check()
        if is_other_task and not is_new and hasattr(plugin, "update_play_context"):
            try:
                with self.gate.opened():  # `enable` and `disable`
                    plugin.update_play_context(pickle.dumps(vars(options.context)))
            except Exception as error:  # noqa: BLE001  # the device's mode is unknown now
                self.link.fail(str(error))
        if is_other_task and isinstance(plugin, CliConnection):
            plugin.set_check_prompt(options.task)  # pyright: ignore[reportUnknownMemberType, reportAttributeAccessIssue]
        return plugin

    def _create(self, context: PlayContext) -> Any:
        kind, link = self._file.name.rpartition(".")[2], self.link
        importer = self._plugins.importer_for(self._file)
        module: Any = importer.import_module(self._file.module)
        bases: tuple[type, ...] = (module.Connection, ResolvedOptions)
        members: dict[str, Any] = {"_update_connection_state": _do_nothing}  # it looks for a daemon's socket
        if kind == "network_cli":
            bases = (CliConnection, *bases)
            members |= {"link": link, "gate": self.gate, "ssh_type_conn": Shell(link, self.gate)}
        elif kind == "netconf":
            module.manager = SimpleNamespace(connect=partial(netconf.connect, link, self.gate))
        else:
            bases = (HttpConnection, *bases)
            members["gate"] = self.gate
            module.open_url = partial(open_within, link, module.open_url)
        return self._plugins.create(self._file, type("Connection", bases, members), context, None)

    def _show_messages(self) -> None:
        if self._plugin is None:
            return
        display = self._plugins.display
        messages: list[tuple[str, str]] = self._plugin.pop_messages()
        for level, message in messages:
            show = getattr(display, _LEVELS.get(level, level), display.vvvv)
            show(f"{self._plugin.get_option('host')}: {message}")


def _do_nothing(_: object) -> None:
    pass


def _as_json(value: Any) -> Any:
    return value.decode("utf-8", "surrogateescape") if isinstance(value, bytes) else list(value)
