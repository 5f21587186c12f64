"""Send a call to ansible-core, and take its result as that of any module: a host may have chosen all of it."""

import json
import re
from functools import partial
from pathlib import Path
from typing import Any, cast

from pyplay.base.diagnostics.errors import HostUnreachable
from pyplay.base.diagnostics.model import PLUGIN_MESSAGE, Diagnostic, Severity
from pyplay.base.shortening import shorten
from pyplay.base.source.shapes import JsonObject, ModuleOptions, Result, is_map
from pyplay.tasks.actions.gather_facts import GATHERED_FACT
from pyplay.tasks.ansible_core.environment import passed_on
from pyplay.tasks.ansible_core.hosts import CoreHost, CoreHosts
from pyplay.tasks.ansible_core.request import CoreRequest
from pyplay.tasks.ansible_core.server import CoreServer
from pyplay.tasks.call_results import check_facts, parse_answer
from pyplay.tasks.call_secrets import learn_from_arguments, learn_from_result
from pyplay.tasks.deadline import uncounted
from pyplay.tasks.hand_over import Choice, own_action
from pyplay.transport.shipping.call_status import CallStatus
from pyplay.transport.shipping.quota import cost_of
from pyplay.transport.shipping.result import CallResult
lazy from pyplay.tasks.context import RemoteRequest, TaskContext
lazy from pyplay.tasks.destination_resolver import DestinationResolver
lazy from pyplay.tasks.hosts.access import HostAccess

CONTENT = "_content"
"""The pseudo-argument with the digest of a rendered template, by which an apply compares it with its plan."""
DEFAULTS = "_module_defaults"
"""The pseudo-argument with the `module_defaults` of the modules that an action such as `package` may choose."""
_NOT_SENT = (CONTENT, DEFAULTS, "_async_dir")  # ansible-core knows where it has put its jobs
_DISCOVERED = "discovered_interpreter_python"
_HEADINGS = {
    "[WARNING]:": ("plugin-warning", Severity.WARNING),
    "[ERROR]:": ("plugin-error", Severity.WARNING),
    "[DEPRECATION WARNING]:": ("plugin-deprecation", Severity.DEPRECATION),
}
_MODULE_OUTPUT = re.compile(r"""(<[^>]*> )\((\d+), b['"].*""", re.DOTALL)
_MAX_MESSAGE = 4000  # characters


class CoreRemote:
    """Implements `Remote.module` for the `request` of a task that is handed over."""

    def __init__(
        self, request: RemoteRequest, context: TaskContext, access: HostAccess, resolver: DestinationResolver
    ) -> None:
        self._request, self._context, self._access, self._resolver = request, context, access, resolver
        self._registered: list[str] = []  # the secrets that the call has named

    async def directory(self) -> Path:
        """Return a private directory that goes when the run ends, even by a kill. Raises RunnerError."""
        server = self._server()
        with uncounted():
            await server.join()
        return server.directory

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
        core = CoreRequest(request, context, self._resolver.option_reader().sources, connection)
        message = await context.evaluator.run(core.describe, name, args, keywords)
        host, status = self._hosts().of(request.target, self._server()), CallStatus()
        self._access.before_call()
        request.sent.append(status)
        with self._access.calls.tracking(request.owner, request.task.id, status):
            hear = partial(self._hear, core, host)
            answer = await host.execute(message, status, hear, is_local=connection.kind == "local")
        context.quota_of(request.owner).take(cost_of(answer))
        result = await parse_answer(CallResult(0, answer, b""), secrets, context.evaluator)
        if b'"rc": null' in answer and json.loads(answer).get("rc", 0) is None:  # old releases register that
            result["rc"] = None
        result["_secrets"] = self._registered  # the short ones are masked only within this result
        learn_from_result(secrets, result)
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
                host.discovered.update({_DISCOVERED: python} if isinstance(python, str) else {})
                result["ansible_facts"].update(host.discovered)
        return result

    def _hosts(self) -> CoreHosts:
        if not isinstance(self._access.cores, CoreHosts):
            self._access.cores = CoreHosts()
        return self._access.cores

    def _server(self) -> CoreServer:
        access, servers = self._access, self._hosts().servers
        program, reason = cast("Choice", self._request.core)
        if reason:
            said = f"{program} executes the tasks that need {reason}"
            hint = "to choose another ansible-core, or to silence this, set pyplay_ansible for those hosts"
            access.warn(Diagnostic("handed-over", said, help=hint, severity=Severity.WARNING))
        if program not in servers:
            seconds = self._context.settings.plugin_timeout
            servers[program] = CoreServer(program, access.run_key, passed_on(self._context), seconds, access.warn)
        return servers[program]

    async def _hear(self, core: CoreRequest, host: CoreHost, letter: str, content: Any) -> JsonObject | None:
        """Act on a message of the task's process. See `call`."""
        if letter == "T":
            return await self._context.evaluator.run(core.render, content)
        if letter == "D":
            self._show(content.strip())
        elif letter == "S":
            self._registered += content
            learn_from_result(self._request.templar.environment.secrets, {"_secrets": content})
        elif letter == "C":
            host.socket = content
        return None

    def _show(self, text: str) -> None:
        """Report what ansible-core has said, as for a plugin that pyplay runs itself."""
        heading = next(filter(text.startswith, _HEADINGS), "")
        if not heading and self._request.private:  # the verbose lines have the command
            return
        if output := _MODULE_OUTPUT.fullmatch(text):  # its secrets are known only once it is parsed
            text = f"{output[1]}rc={output[2]}"
        text = shorten(self._request.templar.environment.secrets.mask(text.removeprefix(heading).strip()), _MAX_MESSAGE)
        self._context.quota_of(self._request.owner).take(len(text))
        code, severity = _HEADINGS.get(heading, (PLUGIN_MESSAGE, Severity.WARNING))
        self._access.warn(Diagnostic(code, text, severity=severity))
