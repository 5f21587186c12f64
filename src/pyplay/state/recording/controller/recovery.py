"""Recover from an interrupted apply, by checking on the hosts which of its intended changes were made.

For example, the controller is killed while a host creates `/srv/app`. The next apply would find the directory, record
it as pre-existing, and never remove it. So the open intents are compared with the hosts first. A change that was made
is recorded as pyplay's, and its handlers become pending.
"""

import asyncio
from collections import defaultdict
from collections.abc import Collection, Mapping
from functools import partial

from pyplay.base.diagnostics.errors import HostUnreachable
from pyplay.history.pending_work import notification_work
from pyplay.ledger import intents
from pyplay.ledger.kinds.intent import INTENT
from pyplay.ledger.lock_names import scope_lock
from pyplay.ledger.locks import locks_of_others
from pyplay.ledger.store.sql import Ledger
from pyplay.run.project import Project
from pyplay.state.calls.direct_calls import call_hosts
from pyplay.state.calls.direct_mode import DirectAccess, DirectCall
from pyplay.state.inspection.machine_state import MachineState
from pyplay.state.inspection.readers import intent_reader
from pyplay.state.inspection.state_reader import StateReader
from pyplay.state.recording.controller.pending_work import in_ledger

_SECONDS_OUTSIDE_INVENTORY = 60


async def _briefly(reader: StateReader, connect: DirectAccess) -> MachineState:
    """Read a machine that is not in the inventory. If it takes long, give up, so that it cannot hold up every run."""
    try:
        async with asyncio.timeout(_SECONDS_OUTSIDE_INVENTORY):
            return await reader(connect)
    except TimeoutError:
        raise HostUnreachable(reader.machine, reader.machine, "no answer") from None


def recover(project: Project, ledger: Ledger, hosts: Collection[str], stack: str | None = None) -> None:
    """Resolve open intents by reading the state of their resources.

    Only the intents that concern `hosts` or belong to `stack` are resolved. An intent stays open if its apply is still
    running or its machine is unreachable.
    """
    runs = _interrupted_runs(ledger, set(hosts), stack)
    direct_calls: dict[str, DirectCall] = {}
    for machine, runs_by_scope in runs.items():
        reader = intent_reader(ledger, machine, runs_by_scope)
        direct_calls[machine] = reader if project.inventory.get_host(machine) else partial(_briefly, reader)
    for machine, state in call_hosts(project, ledger, direct_calls).items():
        if not isinstance(state, MachineState):  # the machine could not be read
            continue
        for scope, run_names in runs[machine].items():
            # The handlers come first, since only the intents know of them.
            for claim in intents.notifying_claims(ledger, scope, state.observed, run_names):
                pending = in_ledger(project, ledger, claim.stack)
                for name in claim.notify:
                    pending.put(claim.host, notification_work(name, claim.address))
                pending.save()
            intents.resolve(ledger, scope, state.observed, run_names)


def _interrupted_runs(ledger: Ledger, hosts: set[str], stack: str | None) -> Mapping[str, Mapping[str, set[str]]]:
    """Return the names of the runs that have left intents, by the machine that made the call, and then by scope."""
    documents = INTENT.all_stored(ledger)
    busy_locks = locks_of_others(ledger)
    runs: defaultdict[str, defaultdict[str, set[str]]] = defaultdict(lambda: defaultdict(set))
    for stored in documents:
        scope = stored.name
        if scope_lock(scope) in busy_locks:
            continue
        for intent in stored.value:
            claim = intent.entry.claims[0]  # describes the task that announced the change
            if scope_lock(claim.host) in busy_locks:  # an apply does not lock all of a delegate
                continue
            if claim.stack == stack or hosts & {claim.host, claim.machine, scope}:
                runs[claim.machine][scope].add(intent.entry.run)
    return runs
