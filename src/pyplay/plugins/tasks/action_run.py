"""Run one call of an action plugin: build the objects that it expects, and convert its result or exception."""

from __future__ import annotations

import asyncio
import io
import os
import pwd
from contextlib import suppress
from functools import cache, partial
from typing import TYPE_CHECKING, Any, cast

from pyplay.actions.base import NO_JOB_KEY, NO_LOG_KEY, ActionCall, ActionFailed, ActionRefused
from pyplay.connection.base import BecomeOptions, ConnectionOptions
from pyplay.diagnostics.errors import AuthorError, HostUnreachable, PlaybookError, PyplayError
from pyplay.playbook.action_table import traits_of
from pyplay.plugins.adapters import ara
from pyplay.plugins.api.ansible.errors import (
    AnsibleActionFail,
    AnsibleActionNoCheckMode,
    AnsibleActionSkip,
    AnsibleConnectionFailure,
)
from pyplay.plugins.api.managers import VariableManager
from pyplay.plugins.api.templar import PluginTemplar
from pyplay.plugins.api.variables import TaskVars
from pyplay.plugins.isolation.forking import MAX_PRINTED_BYTES, ChildEndedError
from pyplay.plugins.isolation.threads import PluginThreads, ThreadError
from pyplay.plugins.loading.class_plugins import LoadedPlugin, describe_exception
from pyplay.plugins.tasks.action_host import TaskHost
from pyplay.plugins.tasks.action_loader import ActionLoader
from pyplay.plugins.tasks.action_process import ActionProcess
from pyplay.plugins.tasks.action_values import as_data
from pyplay.plugins.tasks.action_views import ConnectionView, TaskView, play_context
from pyplay.plugins.tasks.host_files import HostFiles
from pyplay.shipping.fact_rules import named_facts
from pyplay.shipping.sanitizer import sanitize
from pyplay.source.shapes import is_map
from pyplay.templating.values import UnstorableError

if TYPE_CHECKING:
    import threading

    from pyplay.plugins.loading.importer import Importer
    from pyplay.plugins.network.device import Device
    from pyplay.plugins.tasks.plugin_code import PluginCode
    from pyplay.source.shapes import Result
    from pyplay.tasks.context import TaskContext
    from pyplay.tasks.remote import TaskRemote

Route = tuple[ConnectionOptions, BecomeOptions | None]
_ALLOWED_INTERNAL_KEYS = (
    NO_LOG_KEY,
    "_ansible_verbose_always",
    "_ansible_verbose_override",
    "_ansible_facts_cacheable",
)
"""The internal keys that a plugin's result may contain. Others are dropped, because they may come from a host."""


class ActionRun:
    """One call of an action plugin. `code` is the compiled plugin, and `device` the task's host if that is one."""

    def __init__(
        self, code: PluginCode, call: ActionCall, context: TaskContext, remote: TaskRemote, device: Device | None
    ) -> None:
        self._code, self._call, self._request = code, call, remote.request
        self._context, self._device = context, device
        files = HostFiles(context, remote.request)
        self._host = TaskHost(call, remote, files, code.plugin_env, device, plans=bool(context.options.planning))

    async def result(self, threads: PluginThreads, forks: threading.Semaphore | None) -> Result:
        """Run the plugin and return the task's result. Raises the same exceptions as built-in actions.

        A plugin that the setting `unforked_plugins` names runs in a thread of the worker, any other in a process.
        Without `forks`, it also runs in a thread, with its own copy of the modules that it imports.
        """
        host, printed, background = self._host, io.StringIO(), self._request.background
        route = await self._route()
        process = ActionProcess(host, self._call.templar, printed)
        importer = self._device.importer() if self._device and forks is None else None
        work = partial(self._outcome, process, route, importer)
        is_unforked = not {self._code.file.name, self._call.task.action}.isdisjoint(
            self._call.settings.unforked_plugins
        )
        try:
            run = partial(work, host) if forks is None or is_unforked else partial(process.run, work, forks)
            result = await threads.run(run, printed)
        except ThreadError as error:
            raise host.ending or self._failure(error.raised) from None
        except asyncio.CancelledError:
            process.kill()
            raise
        finally:
            await host.close(background.seconds if background else 0)
        if host.ending is not None:
            raise host.ending
        if printed.tell() and not (self._request.private or result.get(NO_LOG_KEY)):
            host.notices["warnings"].append(f"{self._call.task.action} printed: {_printed_text(printed.getvalue())}")
        return self._add_side_results(result)

    async def _route(self) -> Route:
        """Return the task's connection and become options, or placeholders if they are invalid.

        Invalid options must not fail a plugin that never contacts its host.
        """
        try:
            return await self._call.remote.route()
        except AuthorError:  # raised again if the plugin contacts the host
            return ConnectionOptions(kind="unknown", host=self._request.target, address=self._request.target), None

    def _failure(self, error: BaseException) -> BaseException:
        if isinstance(error, (ChildEndedError, OSError)):
            what = f"cannot be started: {error.strerror}" if isinstance(error, OSError) else error
            return ActionRefused(f"Task failed: the plugin {what} ({self._code.file.path})")
        return error

    def _outcome(
        self, process: ActionProcess, route: Route, importer: Importer | None, host: TaskHost
    ) -> dict[str, Any]:
        """Run the plugin and return its result. The plugin's exceptions are converted to pyplay's."""
        try:
            return self._run(host, self._code.fresh(importer), *route)
        except BaseException as error:  # noqa: BLE001  # the top-level handler for plugin code
            process.end_if_forked(error)
            try:
                return self._handle_error(error)
            except UnstorableError as unstorable:  # the result attached to the exception cannot be serialized
                return self._handle_error(unstorable)

    def _run(
        self, host: TaskHost, loaded: LoadedPlugin, route: ConnectionOptions, become: BecomeOptions | None
    ) -> dict[str, Any]:
        call = self._call
        loader = ActionLoader(call, host)
        self._check_class(loaded)
        context = play_context(route, become)
        if route.kind == "local":
            context.remote_addr, context.connection_user = self._request.target, _controller_user()
        context.check_mode, context.diff = call.check_mode, call.diff
        context.no_log, context.verbosity = self._request.private, call.verbosity
        variables = TaskVars.of(call.templar, host.check_known)
        task = TaskView(call, self._request, context, loader, self._manager(host))
        if access := cast("Any", self._context.variables).store.play_value(ara.PLAY_VALUE):
            vars(task.play).update(_uuid=access.play_uuid, _ara_client=ara.connect(access))
        connection = ConnectionView(host, call, route, context)
        if self._device is not None:
            connection.lead_to_device(self._device.values)
        plugin = loaded.create(
            task=task,
            connection=connection,
            play_context=context,
            loader=loader,
            templar=PluginTemplar(loader, variables),
            shared_loader_obj=None,
        )
        if self._device is not None and self._context.options.planning:
            self._device.write_no_backup(plugin, call.args)
        if not plugin._supports_check_mode:  # noqa: SLF001
            host.stop_plan("it does not support check mode")
        try:
            result = plugin.run(task_vars=variables)
        except AnsibleActionNoCheckMode:
            host.stop_plan("it does not support check mode")
            raise
        finally:
            plugin.cleanup()
        if result is not None and not is_map(result):
            raise TypeError(f"run() must return a dict, not {type(result).__name__}")
        return _sanitize(result or {})

    def _manager(self, host: TaskHost) -> VariableManager:
        variables: Any = self._context.variables

        def variables_of(name: str | None, play: Any, task: Any) -> TaskVars:
            return TaskVars.of(variables.templar(name, play or self._request.play, task), host.check_known)

        return VariableManager(variables_of, variables.inventory, self._context.options)

    def _check_class(self, loaded: LoadedPlugin) -> None:
        task = self._call.task
        once = task.run_once or traits_of(task.resolved_action).once_per_batch
        if loaded.cls.BYPASS_HOST_LOOP and not once:
            message = f"the action plugin '{loaded.file.name}' must run once for all hosts (BYPASS_HOST_LOOP)"
            raise PlaybookError.of("unsupported-plugin", message, task.origin, help="add `run_once: true` to the task")

    def _handle_error(self, error: BaseException) -> dict[str, Any]:
        """If `error` ends the task without a failure, return the result. Otherwise raise the matching pyplay error."""
        if isinstance(error, AnsibleActionSkip):
            return {**_sanitize(error.result), "skipped": True, "msg": str(error)}
        if isinstance(error, AnsibleActionNoCheckMode):
            return {**_sanitize(error.result), "changed": False, "msg": str(error)}
        if isinstance(error, AnsibleActionFail):
            raise ActionRefused(**{**_sanitize(error.result), "msg": str(error)})
        cause = error.__cause__
        if isinstance(cause, PyplayError) and str(cause) == str(error):  # our own error, which the plugin did not catch
            raise cause
        if isinstance(error, AnsibleConnectionFailure):
            raise HostUnreachable(self._request.target, self._request.target, str(error))
        if isinstance(error, (AuthorError, ActionFailed)):
            raise error
        raise ActionRefused(f"Task failed: {describe_exception(error)} ({self._code.file.origin_of(error)})")

    def _add_side_results(self, result: Result) -> dict[str, Any]:
        """Add the facts, warnings and requests from the plugin's calls to `result`, even if the plugin dropped them."""
        host, store = self._host, self._call.store
        facts: dict[str, Any] = result.pop("ansible_facts") if is_map(result.get("ansible_facts")) else {}
        if host.has_called and (unchecked := facts.keys() - host.checked_facts):  # perhaps parsed from a host's output
            named = named_facts(self._code.source.decode("latin-1"), self._call.task.args)
            self._request.unexpected_facts.update(unchecked - named)
        if result.get(NO_LOG_KEY):
            host.keep_secret([store, facts])
        stored = {name for hosts in store.values() for names in hosts.values() for name in names}
        if facts := {name: value for name, value in facts.items() if name not in stored} | host.facts:
            result["ansible_facts"] = facts
        for key, notices in host.notices.items():
            if notices:
                result[key] = [*notices, *(notice for notice in result.get(key, ()) if notice not in notices)]
        if self._request.background is not None and not (host.started_job and "ansible_job_id" in result):
            result[NO_JOB_KEY] = True
        return result | host.extras


@cache
def _controller_user() -> str | None:
    with suppress(KeyError):
        return pwd.getpwuid(os.getuid()).pw_name
    return None


def _printed_text(printed: str) -> str:
    """Return what a plugin printed. Truncated output is withheld, because half of a secret would not be masked."""
    is_cut = len(printed.encode("utf-8", "replace")) >= MAX_PRINTED_BYTES
    return f"{MAX_PRINTED_BYTES // 1024} kB or more, which are not shown" if is_cut else printed.strip()


def _sanitize(result: Any) -> dict[str, Any]:
    data = {str(key): value for key, value in as_data(result).items()}
    flags = {key: True for key in _ALLOWED_INTERNAL_KEYS if data.get(key)}
    return sanitize(data) | flags
