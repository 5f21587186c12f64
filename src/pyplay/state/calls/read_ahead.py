"""Send the calls that a host's next tasks are expected to make, so that their answers share one round trip.

A plan expects the calls of the last apply (`recording.worker.last_calls`), and an apply those of its plan
(`apply.worker.rechecks`). No task is evaluated early. The tasks run sequentially, each up to the point at which it
would send its call, and may then take an early answer instead. `tasks.lookahead.early_answers` says when it may.
"""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any, NamedTuple, cast

from pyplay.base.diagnostics.errors import AuthorError
from pyplay.base.source.shapes import JsonObject, ModuleOptions
from pyplay.state.calls.examine import Examiner, Terms
from pyplay.tasks.lookahead.early_answers import EarlyAnswers, EarlyCall, Window, arguments_of, only_calls_modules
from pyplay.tasks.lookahead.guard import is_ahead
from pyplay.tasks.parts import PREFETCHED, RemoteCall
from pyplay.tasks.remote import TaskRemote
from pyplay.transport.shipping.module_call import ModuleCall
from pyplay.transport.shipping.result import CallResult
lazy from pyplay.tasks.item_run import ItemRun
lazy from pyplay.transport.shipping.client import RunnerClient
lazy from pyplay.transport.shipping.session import RunnerSession


class ExpectedCall(NamedTuple):
    """A call that a task is expected to make on its own host, as the user that `route` names."""

    module: str
    args: ModuleOptions
    route: JsonObject


async def may_read_ahead(item: ItemRun, call: RemoteCall) -> bool:
    """Whether `call` of `item` may take an early answer, and send the calls that follow it."""
    # A handed-over task (`core`) does not call the Runner, and a `PREFETCHED` call has its answer already.
    if item.context.early_answers is None or item.outcome.delegate or item.core or PREFETCHED in call.options:
        return False
    # A loop item that look-ahead has started early has earlier ones in flight, which may yet change the host.
    if is_ahead() or not only_calls_modules(item.task) or call.remote.request.background:
        return False
    # An early answer lacks the real `invocation`, and leaves none of the files that `keep_remote_files` asks for.
    if call.remote.request.keeps_invocation or item.context.settings.keep_remote_files:
        return False
    destination = await call.remote.resolve()
    # A task's variables may lead the host's name to another machine, which must not get the other tasks' arguments.
    visited = {(each.connection.address, each.connection.port) for each in call.remote.access.visits.of(item.host)}
    return destination.has_lasting_login and visited == {(destination.connection.address, destination.connection.port)}


class ReadAhead:
    """Finds the early answer for the call of `item`, which is the one at `position` among the `expected` calls.

    The other expected calls are sent with the same `terms`. None stands for a task that may change the host.
    """

    def __init__(
        self, item: ItemRun, remote: TaskRemote, expected: Sequence[ExpectedCall | None], position: int, terms: Terms
    ) -> None:
        self._early_answers = cast("EarlyAnswers", item.context.early_answers)
        self._remote = remote
        self._expected = expected
        self._position = position
        self._terms = terms
        self._is_used = False

    async def __call__(self, runner: RunnerClient, call: ModuleCall) -> CallResult | None:
        """Send the next expected calls, and return the answer to `call`, or None if it must be sent after all."""
        if self._is_used:  # a plan may probe a second time, with predictions
            return None
        self._is_used = True
        request = self._remote.request
        session = await runner.session()
        window = self._early_answers.window_at(request.owner, self._position)
        # `window` has the calls in flight. Refill it only once half is used, so that several calls share their packets.
        if self._position not in window.calls or self._position + window.size // 2 >= window.end:
            self._fill(window, runner, session, call)
        early = window.take(self._position)
        if early is None or not early.stands_for(session, call):
            return None
        with self._remote.access.calls.tracking(request.owner, request.task.id, early.call.status):
            return await early.answer()

    def _fill(self, window: Window, runner: RunnerClient, session: RunnerSession, call: ModuleCall) -> None:
        """Send the expected calls that `window` lacks, as far as they are for the same user as `call`."""
        # The other calls get this call's internal arguments, apart from its terms, which `_prepare` makes for each.
        internal = {name: value for name, value in arguments_of(call).items() if name.startswith("_ansible_")}
        internal.pop("_ansible_terms", None)
        route = cast("ExpectedCall", self._expected[self._position]).route
        window.end = self._position + window.size
        for position, expected in enumerate(self._expected[self._position : window.end], self._position):
            if expected is None:
                break
            is_due = position not in window.calls and expected.route == route
            if is_due and (prepared := self._prepare(expected, runner, internal)):
                window.calls[position] = EarlyCall(session, prepared)

    def _prepare(self, expected: ExpectedCall, runner: RunnerClient, internal: ModuleOptions) -> ModuleCall | None:
        """Return `expected` in check mode, with the `internal` arguments. Return None unless its module is built in."""
        remote = self._remote
        try:
            module = remote.build(expected.module)
        except AuthorError:
            return None
        if not module.builtin:
            return None
        module, terms = Examiner(expected.args, self._terms)(module, remote.access)
        args: dict[str, Any] = {
            **expected.args,
            **internal,
            "_ansible_module_name": module.name,
            "_ansible_check_mode": True,
            # It is not known yet which arguments are secret, so the host must log none of them.
            "_ansible_no_log": True,
            "_ansible_secrets": [],
        }
        is_copy = "checksum" in args
        if is_copy:  # the answer for a file that differs is not used, so it needs neither the content nor a diff
            args["_diff_limit"] = 1
        return remote.prepare(runner, module, args, blobs={"src": b""} if is_copy else None, terms=terms)
