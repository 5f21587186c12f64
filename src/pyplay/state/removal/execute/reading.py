"""Read resources on their hosts, to compare them with the state that a removal or a rollback is to reach."""

from collections import defaultdict
from collections.abc import Mapping

from pyplay.ledger.model import Claim, Key, LedgerEntry
from pyplay.ledger.resources.model import Attributes
lazy from pyplay.state.calls.direct_calls import call_hosts
lazy from pyplay.state.inspection.machine_state import MachineState
lazy from pyplay.state.inspection.state_reader import ComparedWith, Request, StateReader
lazy from pyplay.state.removal.execute.remover import Remover


def read_states(remover: Remover, claims: Mapping[Key, Claim]) -> dict[Key, Attributes | None]:
    """Read each resource over the route of its claim. A missing one is None, and an unreadable one is omitted."""
    if not claims:
        return {}
    requests: defaultdict[str, list[Request]] = defaultdict(list)
    for key, claim in claims.items():
        requests[claim.machine or claim.host].append(Request(LedgerEntry(key=key, claims=(claim,)), claim))
    ledger = remover.ledger
    readers = {machine: StateReader(ledger, machine, ComparedWith.INTENTS, own) for machine, own in requests.items()}
    guard = remover.guard if remover.undoes_lockout else None
    answers = call_hosts(remover.project, ledger, readers, guard=guard).values()
    return {key: state for each in answers if isinstance(each, MachineState) for key, state in each.observed.items()}
