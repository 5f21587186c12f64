"""Consult the ledger for `prevent_destroy` in a regular run, which otherwise has nothing to do with the ledger.

`guard_mode` calls this module before a call such as `state: absent`. The call is tried in check mode to learn what it
would remove. If the ledger cannot be read in time, the call is refused, since the resource may be protected. Tasks that
remove nothing never wait for the ledger.
"""

import asyncio
import threading
import time
from collections.abc import Sequence
from concurrent.futures import Future
from contextlib import closing

from pyplay.base.blocking import refuse_ahead
from pyplay.base.config.settings import Settings
from pyplay.base.dataclass import replace
from pyplay.base.diagnostics.errors import AuthorError
from pyplay.base.source import inputs
from pyplay.base.source.vault import VaultSecrets
from pyplay.ledger.location import Files, default_stack, ledger_key, ledger_location
from pyplay.ledger.model import Key, LedgerEntry
from pyplay.ledger.store.sql import connect
from pyplay.state.recording.worker.api import RULE, Protections, check_unprotected, machine_behind
from pyplay.tasks.actions.base import ActionRefused
from pyplay.tasks.gate import Gate
from pyplay.tasks.keywords import flag
from pyplay.tasks.parts import RemoteCall
lazy from pyplay.tasks.context import RemoteRequest, TaskContext

_TIMEOUT = 5.0  # seconds


class LedgerGuard:
    """The protections that the ledger holds for a run of `playbooks`. Each scope is read once."""

    def __init__(self, context: TaskContext, playbooks: Sequence[str]) -> None:
        self._context = context
        self._playbooks = playbooks
        self._futures: dict[str, tuple[Future[Protections], float]] = {}  # by scope, each with its deadline

    async def check(self, request: RemoteRequest, call: RemoteCall) -> None:
        """Raise ActionRefused if the call would remove a protected resource, or if the ledger cannot be read."""
        connection, _ = await call.remote.route()
        machine = machine_behind(connection, request.target)
        # Look-ahead may have started this task early. If anything is protected, it must start again after the earlier
        # tasks, so that check mode sees what they have done.
        if await self._protections(machine):
            refuse_ahead()
        rules = request.task.lifecycle
        # Only an explicit `prevent_destroy: false` lifts the protection of the task's own resource.
        lifts = rules is not None and not flag(request.templar, rules.prevent_destroy, RULE, default=True)
        check_request = replace(request, check_mode=True, diff=False, background=None, gate=Gate())
        await check_unprotected(self._context, check_request, call, self._protections, lifts=lifts)

    async def _protections(self, scope: str) -> Protections:
        """Return the protected resources of `scope`. Raises ActionRefused if they cannot be read in time."""
        future, deadline = self._future_for(scope)
        try:
            if future.done():
                return future.result()
            return await asyncio.wait_for(asyncio.wrap_future(future), max(0, deadline - time.monotonic()))
        except TimeoutError:
            reason = f"the ledger did not answer within {_TIMEOUT:g} s"
        except AuthorError as error:
            reason = error.diagnostics[0].message
        raise ActionRefused(
            f"nothing is removed, because {RULE} cannot be checked: {reason}; "
            "to run without that check, set `ledger = never` under [pyplay], or PYPLAY_LEDGER=never"
        )

    def _future_for(self, scope: str) -> tuple[Future[Protections], float]:
        """Return the query for `scope` that all tasks share, and its deadline. A failed query is started again."""
        if scope in self._futures:
            future, deadline = self._futures[scope]
            has_failed = future.done() and future.exception() is not None
            if not has_failed:
                return future, deadline
        future = Future[Protections]()
        future.set_running_or_notify_cancel()  # other tasks still need it if this one is cancelled
        self._futures[scope] = future, time.monotonic() + _TIMEOUT
        # A daemon thread, because a database that hangs must hold up neither the other hosts nor the exit.
        threading.Thread(target=self._read, args=(scope, future), daemon=True).start()
        return self._futures[scope]

    def _read(self, scope: str, future: Future[Protections]) -> None:
        settings = self._context.settings
        try:
            entries, stack = inputs.on_controller(_read_entries, settings, self._context.vault, self._playbooks, scope)
            future.set_result(Protections(entries, {}, stack))
        except Exception as error:  # noqa: BLE001  # raised again in the tasks that wait for the future
            future.set_exception(error)


def _read_entries(
    settings: Settings, vault: VaultSecrets | None, playbooks: Sequence[str], scope: str
) -> tuple[dict[Key, LedgerEntry], str]:
    """Return the tainted or protected entries of `scope`, and the stack of `playbooks`."""
    location = ledger_location(settings, Files(playbooks))
    with closing(connect(location, settings.workspace, ledger_key(settings, vault))) as ledger:
        return ledger.tainted_or_protected(scope), default_stack(settings, playbooks)
