"""The calls of one task to its device."""

import asyncio
import io
import json
from collections.abc import Callable, Iterable
from functools import partial
from html import escape
from typing import Any
from urllib.parse import quote_plus

from pyplay.base.blocking import refuse_ahead
from pyplay.base.dataclass import replace
from pyplay.base.diagnostics.errors import HostUnreachable
from pyplay.base.source.shapes import JsonObject, ModuleOptions, Result, is_map
from pyplay.plugins.api.ansible.module_utils.connection import SocketPath
from pyplay.plugins.isolation.threads import ThreadError
from pyplay.plugins.network.gate import DryRun, Review
from pyplay.plugins.network.importing import PrivateImporter
from pyplay.plugins.network.modules import run_module
from pyplay.plugins.network.probing import OUTSIDE_SESSION, READERS, Probe
from pyplay.plugins.network.session import Session, TaskOptions
from pyplay.remote.module_utils.secret_names import names_secret
from pyplay.tasks.actions.base import NO_JOB_KEY, ActionRefused
from pyplay.tasks.contract.comparison import commands_in
from pyplay.tasks.keywords import flag
from pyplay.transport.shipping.call_status import CallState, CallStatus
from pyplay.transport.shipping.result import CallResult
from pyplay.transport.shipping.sanitizer import add_deprecators
lazy from pyplay.plugins.api.ansible.playbook.play_context import PlayContext
lazy from pyplay.plugins.loading.class_plugins import PluginFile
lazy from pyplay.plugins.network.devices import Devices
lazy from pyplay.tasks.remote import TaskRemote
lazy from pyplay.transport.connection.base import BecomeOptions, ConnectionOptions
lazy from pyplay.transport.shipping.search import ModuleFile

_STOPPED = "the module was stopped before a request that it may not send"


class Device:
    """One call's access to its device. Implements `tasks.remote.Device`.

    Attributes:
        key: Tasks with equal keys share a session.
        values: The options of the device's plugins.
        review: In an apply, what the gate lets through.
        has_held_back: Whether the gate has kept a request of this call from the device.
        was_called_directly: Whether the action plugin has used the session by itself, without a module.
    """

    def __init__(  # noqa: PLR0917
        self,
        devices: Devices,
        remote: TaskRemote,
        file: PluginFile,
        route: ConnectionOptions,
        become: BecomeOptions | None,
        values: dict[str, Any],
        context: PlayContext,
        *,
        plans: bool,
    ) -> None:
        self._devices, self._remote, self._request, self._plans = devices, remote, remote.request, plans
        self.review: Review | None = None
        self.has_held_back = self.was_called_directly = False
        self.file, self.route, self.become, self.values = file, route, become, values
        context.network_os = values.get("network_os")
        self.key = replace(route, kind=file.name), context.network_os, values.get("use_ssl")
        self._options = TaskOptions((self._request.owner, self._request.task.id), context, values)
        self._secrets = self._request.templar.environment.secrets
        secret = [value for name, value in values.items() if names_secret(name)]
        for value in (route.password, route.passphrase, route.private_key, become and become.password, *secret):
            for text in value.values() if is_map(value) else (value,):
                if isinstance(text, str) and text and text not in self._secrets:
                    self._secrets.add(text)

    def importer(self) -> PrivateImporter:
        """Return a new importer, for one call of a module or an action plugin."""
        return PrivateImporter(self._devices.plugins.code)

    def module_file(self, name: str) -> ModuleFile | None:
        """Return the module `name`, or None if it does not use the device. Raises PlaybookError."""
        task, search = self._request.task, self._devices.search
        file = search.find(name, roles=task.role_paths, collections=task.collections)
        search.rejected.check(name, file.name)
        is_only_action = file.action is not None and file.action.path == file.place
        return file if not is_only_action and self._devices.is_for_devices(file) else None

    async def run(self, file: ModuleFile, args: ModuleOptions, *, main: bool, terms: JsonObject | None) -> Result:
        """Run a module. `args` includes the internal arguments, and `terms` are those of a plan or the ledger."""
        background = self._request.background if main else None
        if background and not background.poll:
            raise ActionRefused("a task on a network device cannot have `poll: 0`, because it needs the only session")
        if self._plans or (terms is not None and args["_ansible_check_mode"]):
            return await self._probe(file, args)
        is_repeated = self._request.gate.is_repeated and not file.name.endswith(READERS)
        seconds = background.seconds if background else None
        result: Result
        try:
            async with asyncio.timeout(seconds):
                result = await (self._repeat(file, args) if is_repeated else self._run_module(file, args, self.review))
        except TimeoutError:
            result = {"failed": True, "msg": f"async task did not complete within the requested time - {seconds}s"}
        commands, diff = commands_in(result), result.get("diff")
        if file.name.endswith(".restconf_config") and is_map(diff) and diff.get("after") == result.get("running"):
            result["diff"] = {"before": diff.get("after"), "after": diff.get("before")}  # the module swaps the sides
        has_own_diff = any(diff.values()) if is_map(diff) else diff
        if args["_ansible_diff"] and commands and not has_own_diff:
            result["diff"] = {"prepared": "\n".join(commands)}
        return result | {NO_JOB_KEY: True} if background else result

    async def _repeat(self, file: ModuleFile, args: ModuleOptions) -> Result:
        """Run a module whose lines may have arrived before the run stopped, so that it now finds nothing to change.

        The unbroken run would have seen a change. It would have saved it, here or in a task that tests the result.
        """
        saving = {"save_when": "always"} if args.get("save_when") == "changed" else {}
        result = await self._run_module(file, {**args, **saving}, None)
        if result.get("failed"):
            self._request.sent[-1].state = CallState.BROKEN_OFF  # the next resume must know, too
            return result
        return result | {"changed": True}

    async def _probe(self, file: ModuleFile, args: ModuleOptions) -> Result:
        request, probe = self._request, Probe(partial(self._run_module, file), args)
        await probe.run(check_mode=flag(request.templar, request.task.check_mode, "check_mode", default=False))
        changing = self._devices.changing
        if probe.has_work:
            self.has_held_back = True
            changing.add(self.key)
        return probe.result(follows_change=self._plans and self.key in changing)

    async def _run_module(self, file: ModuleFile, args: ModuleOptions, policy: DryRun | Review | None) -> Result:
        printed = io.StringIO()
        refused: list[str] | None = [] if isinstance(policy, DryRun) and not args["_ansible_check_mode"] else None

        def work(session: Session) -> CallResult:
            importer, socket = self.importer(), SocketPath(self.route.host, partial(session.answer, self._options))
            if self._remote.environment:
                importer.set_environment(self._remote.environment)
            arguments = {**args, "_ansible_socket": socket}
            return run_module(importer, file, arguments, printed, keep_secret=self._keep_secret, refused=refused)

        ended = await self._in_session(work, policy, printed)
        if refused and isinstance(policy, DryRun):
            policy.doubt = OUTSIDE_SESSION
        if ended is None:
            return {"failed": True, "msg": _STOPPED}
        result = await self._remote.accept(ended)
        add_deprecators(result.get("deprecations", []), file.name)
        return result

    def _keep_secret(self, secret: str) -> None:
        """Mask `secret`, also in the forms that it has in the requests of a plan."""
        text = str(secret)
        for form in (text, json.dumps(text, ensure_ascii=False)[1:-1], escape(text, quote=False), quote_plus(text)):
            self._secrets.add(form, derived=True)

    def allow_only(self, requests: Iterable[str], *, is_partial: bool, may_save: bool, stops: bool) -> None:
        """Put this call under a `Review` with these arguments."""
        self.review = Review(requests, is_partial=is_partial, may_save=may_save, stops=stops)

    @property
    def has_uncommitted(self) -> bool:
        """Whether earlier tasks have left something in the session, such as a lock or an edit."""
        return self._devices.has_uncommitted(self.key)

    async def request(self, method: str, args: Any, kwargs: Any) -> JsonObject:
        """Return the answer to one call that an action plugin makes by itself."""
        self.was_called_directly = True
        policy = DryRun() if self._plans else self.review
        answer = await self._in_session(lambda session: session.answer(self._options, method, args, kwargs), policy)
        self.has_held_back |= isinstance(policy, DryRun) and bool(policy.held)
        return answer or {"error": {"code": 1, "message": _STOPPED}}

    async def reconnect(self) -> None:
        """End the session, and begin a new one. Raises HostUnreachable."""
        await self._devices.reset(self.route.host)
        if reason := await self._in_session(lambda session: session.reach(self._options), None):
            raise HostUnreachable(self.route.host, self.route.address, reason)

    async def _in_session[T](
        self, work: Callable[[Session], T], policy: DryRun | Review | None, printed: io.StringIO | None = None
    ) -> T | None:
        """Return the result of `work`, which runs in a thread, or None if the gate has stopped it."""

        def guarded(session: Session) -> T | None:
            with session.guarded(policy):
                return work(session)
            return None

        refuse_ahead()
        devices, request, status = self._devices, self._request, CallStatus(CallState.SENT)
        async with devices.session(self.key, self.file, self.route, request.owner, self._options.task) as session:
            devices.access.before_call()
            request.sent.append(status)
            try:
                with devices.access.calls.tracking(request.owner, request.task.id, status):
                    result = await devices.threads.run(partial(guarded, session), printed or io.StringIO())
            except ThreadError as error:
                raise error.raised from None
            status.state = CallState.BROKEN_OFF if session.is_broken_off else CallState.FINISHED
            if session.gate.sent or not session.gate.uncommitted:
                status.uncommitted = {f"{self.file.name} {self.route.host}": bool(session.gate.uncommitted)}
        return result
