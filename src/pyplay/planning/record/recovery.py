"""Recover from an interrupted apply, by checking on the hosts which of its intended changes were made.

An apply records each change as an *intent* before it makes the change. The intent is *open* until the outcome is known.

Say that the controller is killed while a host creates `/srv/app`. The next apply would find the directory, take it for
somebody else's, and never remove it. So the open intents are compared with the hosts first. A change that was made is
recorded as pyplay's, and its handlers become pending.
"""

from __future__ import annotations

import asyncio
from collections import defaultdict
from functools import partial
from typing import TYPE_CHECKING

from pyplay.diagnostics.errors import HostUnreachable
from pyplay.ledger import intents
from pyplay.ledger.documents import INTENT
from pyplay.ledger.locks import is_dead, is_this_process, scope_lock
from pyplay.planning.record.direct_calls import call_hosts
from pyplay.planning.record.pending_handlers import add_pending, notifications
from pyplay.planning.record.state_reader import MachineState, StateReader

if TYPE_CHECKING:
    from collections.abc import Collection

    from pyplay.ledger.store.sql import Ledger
    from pyplay.planning.record.direct_mode import DirectAccess, DirectCall
    from pyplay.run.project import Project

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
    documents, selected_hosts = ledger.documents(INTENT), set(hosts)
    busy = {name for name, holder in ledger.locks().items() if not (is_dead(holder) or is_this_process(holder))}
    # machine → scope → the runs that left intents there
    runs: defaultdict[str, defaultdict[str, set[str]]] = defaultdict(lambda: defaultdict(set))
    for document in (candidate for candidate in documents if scope_lock(candidate.name) not in busy):
        for intent in intents.read(ledger, document):
            claim = intent.entry.claims[0]
            if claim.stack == stack or not selected_hosts.isdisjoint((claim.host, claim.machine, document.name)):
                runs[claim.machine][document.name].add(intent.entry.run)
    direct_calls: dict[str, DirectCall] = {}
    for machine, scopes in runs.items():
        reader = StateReader(ledger, machine, list(scopes), of_intents=True)
        direct_calls[machine] = reader if project.inventory.get_host(machine) else partial(_briefly, reader)
    for machine, answer in call_hosts(project, ledger, direct_calls).items():
        for scope, names in runs[machine].items():
            if isinstance(answer, MachineState):
                for claim in intents.notifying_claims(ledger, scope, answer.observed, names):
                    add_pending(ledger, claim.stack, {claim.host: notifications(claim.notify, claim.address)})
                intents.settle(ledger, scope, answer.observed, names)
