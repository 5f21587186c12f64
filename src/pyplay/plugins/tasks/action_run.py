"""The worker's side of a call of an action plugin: choose where it runs, serve its requests, complete its result."""

import io
from functools import partial
from typing import Any

from pyplay.base.diagnostics.errors import AuthorError
from pyplay.base.source.shapes import Result, is_map
from pyplay.plugins.isolation.forking import MAX_PRINTED_BYTES, ChildEndedError
from pyplay.plugins.isolation.threads import PluginThreads, ThreadError
from pyplay.plugins.tasks.action_call import PluginCall
from pyplay.plugins.tasks.action_host import TaskHost
from pyplay.plugins.tasks.action_inputs import action_inputs
from pyplay.plugins.tasks.host_files import HostFiles
from pyplay.plugins.tasks.warm.client import work_of
from pyplay.plugins.tasks.warm.replica import Replica
from pyplay.tasks.actions.base import NO_JOB_KEY, NO_LOG_KEY, ActionCall, ActionRefused
from pyplay.transport.connection.base import BecomeOptions, ConnectionOptions
from pyplay.transport.shipping.fact_rules import named_facts
lazy from pyplay.plugins.network.device import Device
lazy from pyplay.plugins.tasks.plugin_code import PluginCode
lazy from pyplay.plugins.tasks.warm.pool import Pools
lazy from pyplay.tasks.context import TaskContext
lazy from pyplay.tasks.remote import TaskRemote

Route = tuple[ConnectionOptions, BecomeOptions | None]


class ActionRun:
    """One call of an action plugin. `code` is the compiled plugin, and `device` the task's host if that is one."""

    def __init__(
        self, code: PluginCode, call: ActionCall, context: TaskContext, remote: TaskRemote, device: Device | None
    ) -> None:
        self._code, self._call, self._request = code, call, remote.request
        self._device = device
        files = HostFiles(context, remote.request)
        self._host = TaskHost(call, remote, files, code.plugin_env, device, plans=bool(context.options.planning))

    async def result(self, worker: Replica, threads: PluginThreads, pools: Pools | None) -> Result:
        """Run the plugin and return the task's result. Raises the same exceptions as built-in actions.

        A plugin that the setting `unforked_plugins` names runs in a thread of the worker, any other in a process.
        Without `pools`, it also runs in a thread, with its own copy of the modules that it imports. On a cluster, the
        processes are on the controller, so that setting does not apply.
        """
        call, host, printed, background = self._call, self._host, io.StringIO(), self._request.background
        names = {self._code.file.name, call.task.action}
        is_forked = not names.isdisjoint(call.settings.forked_plugins) or "all" in call.settings.forked_plugins
        action = action_inputs(call, self._request, *await self._route(), self._device, needs_new_process=is_forked)
        try:
            is_unforked = not (is_forked or worker.plugin_pools or names.isdisjoint(call.settings.unforked_plugins))
            if pools is None or is_unforked:
                importer = self._device.importer() if self._device and pools is None else None
                plugin = PluginCall(self._code.file, action, call.templar, worker, host)
                result = await threads.run(partial(plugin.result, partial(self._code.fresh, importer)), printed)
            else:
                result = await pools.run(self._code.file, work_of(action, call.templar), host, printed)
        except ThreadError as error:
            raise host.ending or self._failure(error.raised) from None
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


def _printed_text(printed: str) -> str:
    """Return what a plugin printed. Truncated output is withheld, because half of a secret would not be masked."""
    is_cut = len(printed.encode("utf-8", "replace")) >= MAX_PRINTED_BYTES
    return f"{MAX_PRINTED_BYTES // 1024} kB or more, which are not shown" if is_cut else printed.strip()
