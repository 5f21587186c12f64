"""Send a call to ansible-core, and take its result as that of any module: a host may have chosen all of it."""

from __future__ import annotations

import json
from functools import partial
from typing import TYPE_CHECKING, Any, cast

from pyplay.base.diagnostics.errors import HostUnreachable
from pyplay.base.diagnostics.model import Diagnostic, Severity
from pyplay.base.source.shapes import is_map
from pyplay.tasks.actions.gather_facts import GATHERED_FACT
from pyplay.tasks.ansible_core.process import CoreProcesses
from pyplay.tasks.ansible_core.request import CoreRequest
from pyplay.tasks.call_results import check_facts, parse_answer
from pyplay.tasks.call_secrets import learn_from_arguments
from pyplay.tasks.hand_over import own_action
from pyplay.transport.shipping.call_status import CallStatus
from pyplay.transport.shipping.quota import cost_of
from pyplay.transport.shipping.result import CallResult

if TYPE_CHECKING:
    from pyplay.base.source.shapes import JsonObject, ModuleOptions, Result
    from pyplay.tasks.context import RemoteRequest, TaskContext
    from pyplay.tasks.destination_resolver import DestinationResolver
    from pyplay.tasks.hand_over import Choice
    from pyplay.tasks.hosts.access import HostAccess

CONTENT = "_content"
"""The pseudo-argument with the digest of a rendered template, by which an apply compares it with its plan."""
DEFAULTS = "_module_defaults"
"""The pseudo-argument with the `module_defaults` of the modules that an action such as `package` may choose."""
_NOT_SENT = (CONTENT, DEFAULTS, "_async_dir")  # ansible-core knows where it has put its jobs
_DISCOVERED = "discovered_interpreter_python"


class CoreRemote:
    """Implements `Remote.module` for the `request` of a task that is handed over."""

    def __init__(
        self, request: RemoteRequest, context: TaskContext, access: HostAccess, resolver: DestinationResolver
    ) -> None:
        self._request, self._context, self._access, self._resolver = request, context, access, resolver

    async def module(self, name: str, args: ModuleOptions, *, check_mode: bool | None, main: bool) -> Result:
        """Execute the action `name`. Raises HostUnreachable, RunnerError, AuthorError."""
        request, context, secrets = self._request, self._context, self._request.templar.environment.secrets
        connection = (await self._resolver.resolve()).connection
        keywords: dict[str, Any] = {
            "check_mode": request.check_mode if check_mode is None else check_mode,
            "environment": self._resolver.environment,
            "module_defaults": args.get(DEFAULTS, {}),
        }
        if main and request.background:  # pyplay polls
            keywords |= {"async": request.background.seconds, "poll": 0}
            self._access.calls.note_job(request.owner, request.task.id)
        args = {option: value for option, value in args.items() if option not in _NOT_SENT}
        learn_from_arguments(secrets, args, ())
        core = CoreRequest(request, context, self._resolver.option_reader().sources, connection.kind)
        answer = await self._send(core, await context.evaluator.run(core.describe, name, args, keywords))
        context.quota_of(request.owner).take(cost_of(answer))
        result = await parse_answer(CallResult(0, answer, b""), secrets, context.evaluator)
        result.pop("ansible_parsed", None)  # ansible-core registers this internal key, but never prints it
        for error in core.errors if result.get("failed") else ():
            if str(error) in str(result.get("msg")):  # so that `failed_when` does not apply
                raise error
        if result.get("unreachable"):
            reason = str(result.get("msg")).removeprefix("Task failed: ")
            raise HostUnreachable(request.target, connection.address, reason)
        if is_map(facts := result.get("ansible_facts")):
            facts.pop(GATHERED_FACT, None)
            check_facts(request, result, core.fact_rule(own_action(request.task) if main else name))
            if _DISCOVERED.encode() in answer:  # parsing has removed it
                python = json.loads(answer)["ansible_facts"].get(_DISCOVERED)
                result["ansible_facts"].update({_DISCOVERED: python} if isinstance(python, str) else {})
        return result

    async def _send(self, core: CoreRequest, message: JsonObject) -> bytes:
        request, access, choice = self._request, self._access, cast("Choice", self._request.core)
        if choice.reason:
            said = f"{choice.program} executes the tasks that need {choice.reason}"
            hint = "to choose another ansible-core, or to silence this, set pyplay_ansible for those hosts"
            access.warn(Diagnostic("handed-over", said, help=hint, severity=Severity.WARNING))
        if not isinstance(access.cores, CoreProcesses):
            access.cores = CoreProcesses(self._context.settings)
        process, status = access.cores.of(request.owner, choice.program), CallStatus()
        access.before_call()
        request.sent.append(status)
        with access.calls.tracking(request.owner, request.task.id, status):
            return await process.execute(message, status, partial(self._context.evaluator.run, core.render), core.setup)
