"""The answers to module calls that a plan or an apply has sent before their tasks were reached.

An *early call* is a guess at a call that a later task will make (see `state.calls.read_ahead`). It runs in check
mode. Its answer is used only if all of this holds:

- The task makes the same call, to the same Runner.
- The answer says that there is nothing to change.
- The answer is recent, and there has been no *disturbance* since the call was sent.

A disturbance is anything in the run that is not known to only read. It counts on whichever host it happens, because
hosts depend on each other, and two names may lead to one machine. A worker tells the controller of its disturbances
before it sends a task's result, and the controller passes their count on with each round.
"""

from __future__ import annotations

import asyncio
import json
import time
from collections import defaultdict
from collections.abc import Awaitable
from typing import Any, NamedTuple

from pyplay.base.dataclass import replace
from pyplay.base.diagnostics.errors import PyplayError
from pyplay.base.source.booleans import read_boolean
from pyplay.base.source.shapes import ModuleOptions, Result, ResultView
from pyplay.language.playbook.action_table import traits_of
from pyplay.ledger.codec import portable_arguments
from pyplay.transport.shipping.module_call import EARLY_PIPELINE, CallHeld, ModuleCall, RunnerStale
from pyplay.transport.shipping.quota import Quota
from pyplay.transport.shipping.result import CallResult, parse_result
lazy from pyplay.language.playbook.model import Task
lazy from pyplay.language.templating.read_hook import Call
lazy from pyplay.tasks.contract.messages import TaskResult
lazy from pyplay.transport.shipping.build import BuiltModule
lazy from pyplay.transport.shipping.session import RunnerSession

MAX_WINDOW = 32
"""The most calls that are sent ahead to one host."""
MAX_AGE = 5.0
"""The seconds for which an answer may be used."""
_MAX_MEBIBYTES = 1  # of one answer. That of an unchanged resource is much smaller.

_SERVICE_MODULES = ("service", "systemd", "systemd_service")
# Their check mode only reads, but a real call may have an effect that it does not report, such as `apt-mark manual`.
_READ_IN_CHECK_MODE = ("cron", "sysctl", "user")
_OBSERVED_IN_CHECK_MODE = ("apt", "dpkg_selections")  # with other options than the `observed`, apt may download

# What may differ between an early call and its task's call, because it has no effect on an answer without a change.
_LOG_ARGUMENTS = ("_ansible_no_log", "_ansible_secrets")
_RUNNER_OPTIONS = ("changes", "pipeline")


def is_settled_by_check_mode(module: str, args: ModuleOptions) -> bool:
    """Whether a real call does nothing at all, if the same call in check mode reports no change."""
    traits = traits_of(module)
    if traits.name == "copy":  # without `force`, the result names the source, which the ledger does not record
        return bool(read_boolean(args.get("force", True))) and not args.get("remote_src")
    if traits.name in _SERVICE_MODULES:
        return traits.is_observed(args) and not any(option.startswith("daemon") for option in args)
    return traits.exact_check or traits.name == "group"


def may_be_sent_early(module: str, args: ModuleOptions) -> bool:
    """Whether a call is known to only read its host, if it runs in check mode."""
    traits = traits_of(module)
    if traits.name in _OBSERVED_IN_CHECK_MODE:
        return traits.is_observed(args)
    return traits.name in _READ_IN_CHECK_MODE or is_settled_by_check_mode(module, args)


def only_calls_modules(task: Task) -> bool:
    """Whether `task` neither waits nor repeats itself, and acts only through calls of built-in modules."""
    traits = traits_of(task.resolved_action)
    if traits.waits or not (traits.ahead or traits.detects or traits.computes or traits.statement):
        return False
    repeats = task.until or task.retries or task.repeat or task.attempt
    pauses = task.debugger or (task.loop_control and task.loop_control.pause)
    return not (repeats or pauses or task.lifecycle)


def _is_unchanged(result: ResultView) -> bool:
    return not (result.get("changed") or result.get("failed") or result.get("skipped"))


def arguments_of(call: ModuleCall) -> dict[str, Any]:
    """Return the arguments of `call` as the host gets them."""
    return json.loads(call.args.decode("utf-8", "surrogateescape"))["ANSIBLE_MODULE_ARGS"]


def _essence_of(call: ModuleCall) -> object:
    """Return all that decides the answer to `call`."""
    args = {name: value for name, value in portable_arguments(arguments_of(call)).items() if name not in _LOG_ARGUMENTS}
    options = {name: value for name, value in call.options.items() if name not in _RUNNER_OPTIONS}
    return call.module.digest, json.dumps(args, sort_keys=True), options  # as text, `true` differs from `1`


class _Answer(NamedTuple):
    result: CallResult
    arrived: float  # by the wall clock, which goes on while the process is suspended


class EarlyCall:
    """A `call` that is sent to `session` at once. Whatever goes wrong with it only leaves it without an answer."""

    def __init__(self, session: RunnerSession, call: ModuleCall) -> None:
        self.session = session
        self.call = replace(call, options={**call.options, "pipeline": EARLY_PIPELINE}, quota=Quota(_MAX_MEBIBYTES))
        self._running = asyncio.create_task(self._run(), eager_start=True)

    async def _run(self) -> _Answer | None:
        try:
            result = await self.session.send(self.call)
        except PyplayError, RunnerStale, CallHeld:
            return None
        return _Answer(result, time.time()) if _is_unchanged(parse_result(result)) else None

    def stands_for(self, session: RunnerSession, call: ModuleCall) -> bool:
        """Whether it is as good as sending `call` to `session`."""
        return session is self.session and _essence_of(call) == _essence_of(self.call)

    @property
    def is_outdated(self) -> bool:
        """Whether its answer has arrived too long ago."""
        answer = self._running.result() if self._running.done() else None
        return answer is not None and not 0 <= time.time() - answer.arrived <= MAX_AGE

    async def answer(self) -> CallResult | None:
        """Wait for the answer. Return None unless it says that there is nothing to change."""
        answer = await self._running
        return answer and answer.result

    def cancel(self) -> None:
        """Keep the host from working on it, unless it has done so."""
        self._running.cancel()


class Window:
    """The early calls of one host.

    Attributes:
        calls: Those that no task has taken yet, by their position among the host's expected calls.
        size: How far to read ahead. It shrinks if answers are discarded, so that a busy run wastes few calls.
        end: The position up to which calls have last been sent.
    """

    def __init__(self) -> None:
        self.calls: dict[int, EarlyCall] = {}
        self.size = MAX_WINDOW
        self.end = 0
        self._taken = 0
        self._disturbances = 0

    def discard_if_stale(self, position: int, disturbances: int) -> None:
        """Discard all calls if the count of `disturbances` has grown, or if the answer at `position` is too old."""
        is_outdated = position in self.calls and self.calls[position].is_outdated
        if disturbances == self._disturbances and not is_outdated:
            return
        if self.calls:
            self.size = max(1, min(self.size, self._taken))
        for call in self.calls.values():
            call.cancel()
        self.calls.clear()
        self._taken, self._disturbances = 0, disturbances

    def take(self, position: int) -> EarlyCall | None:
        """Remove the call at `position`, and return it."""
        self._taken += 1
        self.size = min(MAX_WINDOW, self.size + 1)
        return self.calls.pop(position, None)


class EarlyAnswers:
    """The early calls of one worker, and the disturbances that it knows of.

    Attributes:
        own_disturbances: How many this worker has caused.
        reported_disturbances: How many all workers have reported, as of the latest round.
    """

    def __init__(self) -> None:
        self.own_disturbances = 0
        self.reported_disturbances = 0
        self._windows: defaultdict[str, Window] = defaultdict(Window)

    def window_at(self, host: str, position: int) -> Window:
        """Return the window of `host`, which has reached its expected call at `position`."""
        window = self._windows[host]
        window.discard_if_stale(position, self.own_disturbances + self.reported_disturbances)
        return window

    def disturb(self) -> None:
        """Make all answers so far unusable. Any thread may call this."""
        self.own_disturbances += 1

    def note_read(self, call: Call) -> None:
        """Count a lookup, filter or test as a disturbance if it may have side effects."""
        if call.effects.acts:
            self.disturb()

    async def watch(self, module: BuiltModule, args: ModuleOptions, call: Awaitable[Result]) -> Result:
        """Return the result of a `call` of `module`. Count it as a disturbance, unless it has only read."""
        try:
            result = await call
        except BaseException:
            self.disturb()
            raise
        traits = traits_of(module.name)
        is_checked = args["_ansible_check_mode"] and traits.name != "ping"  # which also carries removals
        was_idle = _is_unchanged(result) and is_settled_by_check_mode(module.name, args)
        if not (module.builtin and (is_checked or traits.reads or was_idle)):
            self.disturb()
        return result

    def task_ended(self, task: Task, result: TaskResult) -> None:
        """Count a task as a disturbance, unless all that it has done has passed through `watch`."""
        if result.failed or not (result.skipped or only_calls_modules(task)):
            self.disturb()
