"""The read-only visit that finds the current state of recorded resources."""

from __future__ import annotations

from collections import defaultdict
from dataclasses import field
from typing import TYPE_CHECKING, Any

from pyplay.diagnostics.errors import AuthorError, BecomeError
from pyplay.ledger import intents
from pyplay.ledger.codec import dumps
from pyplay.ledger.documents import INTENT, MACHINE
from pyplay.ledger.machines import is_unproven
from pyplay.playbook.action_table import DATA
from pyplay.resources.observation import request
from pyplay.startup.dataclass import dataclass
from pyplay.workers.planning.examine import Finding, Terms, examine

if TYPE_CHECKING:
    from collections.abc import Collection, Iterator, Mapping, Sequence

    from pyplay.ledger.base import Ledger
    from pyplay.ledger.model import Claim, Entry, Key
    from pyplay.workers.planning.visits import Connect

SECRET = "secret"  # noqa: S105  # a reason, not a password


@dataclass(slots=True)
class Surveyed:
    """The answer of a survey.

    Attributes:
        machine: Where it was made; `marks` identify that machine.
        observed: The attributes of each resource that could be looked at, None for one that does not exist.
        unmet: Those for which the recorded call would change something, although it asks for nothing that moves.
        unprobed: Why the others could not be looked at.
        versions: The version that each entry had.
    """

    machine: str
    marks: Mapping[str, str] = field(default_factory=dict[str, str])
    observed: dict[Key, Mapping[str, Any] | None] = field(default_factory=dict["Key", "Mapping[str, Any] | None"])
    unmet: set[Key] = field(default_factory=set["Key"])
    unprobed: dict[Key, str] = field(default_factory=dict["Key", str])
    versions: dict[Key, int] = field(default_factory=dict["Key", int])


def deciding_claim(entry: Entry, stack: str | None) -> Claim | None:
    """Return the claim by which drift probes `entry`; None if it is unclaimed, or not claimed by `stack`."""
    direct = [claim for claim in entry.claims if not claim.implied and claim.module != DATA]
    return direct[-1] if any(stack in (None, claim.stack) for claim in direct) else None


@dataclass(frozen=True, slots=True)
class LedgerSurvey:
    """Observes the entries of `scopes` whose calls ran on `machine`, or with `of_intents`, the open intents.

    If `hosts` are given, only their own resources and those that they claim elsewhere are observed.
    """

    ledger: Ledger
    machine: str
    scopes: Sequence[str]
    stack: str | None = None
    hosts: Collection[str] | None = None
    of_intents: bool = False

    async def __call__(self, connect: Connect) -> Surveyed:
        """Observe all resources of one user by one call, and probe the rest with their recorded arguments."""
        answer = Surveyed(self.machine)
        by_route: defaultdict[str, dict[Key, Claim]] = defaultdict(dict)
        for entry, claim in self._subjects():
            answer.versions[entry.key] = entry.version
            if claim.module == DATA:  # an intent: what the ledger does not have did not happen
                answer.observed[entry.key] = None
            elif entry.is_named and not claim.unreadable:
                by_route[dumps(claim.route)][entry.key] = claim
            else:
                answer.unprobed[entry.key] = SECRET
        for claims in by_route.values():
            try:
                await self._look(connect, claims, answer)
            except BecomeError as error:
                if not error.no_such_user:
                    raise
                answer.unprobed |= dict.fromkeys(claims, str(error))
        return answer

    def _subjects(self) -> Iterator[tuple[Entry, Claim]]:
        ledger = self.ledger
        for scope in self.scopes:
            if self.of_intents:
                pairs = [
                    (each.entry, each.entry.claims[0]) for each in intents.read(ledger, ledger.document(INTENT, scope))
                ]
            else:
                entries = filter(self._is_covered, ledger.entries(scope).values())
                pairs = [(entry, deciding_claim(entry, self.stack)) for entry in entries]
            yield from ((entry, claim) for entry, claim in pairs if claim and claim.machine == self.machine)

    def _is_covered(self, entry: Entry) -> bool:
        hosts = self.hosts
        return hosts is None or entry.key.scope in hosts or any(claim.host in hosts for claim in entry.claims)

    async def _look(self, connect: Connect, claims: Mapping[Key, Claim], answer: Surveyed) -> None:
        remote = connect(next(iter(claims.values())).route, check_mode=True)
        own = {key.id: key for key in claims if key.scope == self.machine}
        finding = await examine(remote, *request(own), Terms(), identify=True)
        answer.marks = finding.marks or answer.marks
        answer.observed |= {own[each.id]: each.after for each in finding.resources if each.id in own}
        if is_unproven(self.ledger.document(MACHINE, self.machine).body, finding.marks):
            claims = {key: claim for key, claim in claims.items() if key.scope != self.machine}  # they hold secrets
        probes: dict[tuple[str, str], Finding | str] = {}
        for key, claim in claims.items():
            if key not in answer.observed:
                call = claim.module, claim.arguments
                probes[call] = probe = probes.get(call) or await self._probe(connect, claim)
                _take(key, probe, answer)

    async def _probe(self, connect: Connect, claim: Claim) -> Finding | str:
        """Return what the call of `claim` finds in check mode, or why it cannot be made."""
        args = self.ledger.arguments(claim.arguments)
        if args is None:
            return SECRET
        remote, args = connect.again(claim.route, args, check_mode=True)
        try:
            finding = await examine(remote, claim.module, args, Terms())
        except AuthorError:
            return f"module {claim.module} not found; specify its directory with -M"
        # The module's message is left out: it may repeat sealed arguments.
        return f"{claim.module} fails without its playbook" if finding.result.get("failed") else finding


def _take(key: Key, probe: Finding | str, answer: Surveyed) -> None:
    resource = None if isinstance(probe, str) else next((each for each in probe.resources if each.id == key.id), None)
    if resource is None:
        answer.unprobed[key] = probe if isinstance(probe, str) else "its module does not report it"
        return
    answer.observed[key] = resource.before
    if resource.changes and not resource.moving:
        answer.unmet.add(key)
