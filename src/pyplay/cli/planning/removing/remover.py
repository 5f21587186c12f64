"""Probe removals on the hosts, carry them out, and record them."""

from __future__ import annotations

import json
from collections import Counter, defaultdict
from functools import cached_property, partial
from typing import TYPE_CHECKING, Any

from pyplay.inventory.patterns import select_names
from pyplay.ledger.base import Batch, Ledger
from pyplay.ledger.documents import MACHINE, new_run, update
from pyplay.ledger.errors import StaleError
from pyplay.ledger.locks import now
from pyplay.ledger.machines import aliases
from pyplay.plan.model import CONTROLLER, Plan
from pyplay.plan.removals.aliases import keep_shared
from pyplay.plan.removals.document import shown_reason
from pyplay.plan.removals.fates import describe
from pyplay.plan.removals.model import Fate, Outcome, Removal, Status
from pyplay.plan.removals.outcomes import apply_probe, batch_of, users_named, without_claims
from pyplay.report.removals_text import one_line
from pyplay.resources.declarations import Declarations
from pyplay.resources.kept import has_lost_original
from pyplay.startup.dataclass import replace
from pyplay.workers.planning.removals.rules import rule_of

if TYPE_CHECKING:
    from collections.abc import Callable, Iterable, Mapping, Sequence

    from pyplay.cli.running.session import Session
    from pyplay.ledger.model import Claim, Entry, Key
    from pyplay.resources.undo import UndoRule

FAILED = 2
"""The exit code for a failed removal; the same as for a failed task."""

_DONE = {Fate.REMOVE: "removed", Fate.RESTORE: "restored", Fate.FORGET: "forgotten"}


def grouped(removals: Iterable[Removal], name_of: Callable[[Removal], str]) -> dict[str, list[Removal]]:
    """Group `removals` by `name_of`, keeping their order."""
    groups: defaultdict[str, list[Removal]] = defaultdict(list)
    for removal in removals:
        groups[name_of(removal)].append(removal)
    return groups


class Remover:
    """Makes removals for one command. `settle` returns an entry as it is after its removal.

    `unknown` collects the hosts that have claims and are not in the inventory.
    """

    def __init__(
        self, session: Session, ledger: Ledger, settle: Callable[[Entry, Removal], Entry] = without_claims
    ) -> None:
        self.session, self.ledger, self._settle = session, ledger, settle
        self.unknown: set[str] = set()
        self._counts: Counter[Fate] = Counter()
        self._code = 0

    @cached_property
    def _declarations(self) -> Declarations:
        return Declarations.load(self.session.all_directories)

    def rule(self, entry: Entry, claim: Claim) -> UndoRule:
        """Return the undo rule for `entry`."""
        return rule_of(self.ledger, self._declarations, entry, claim)

    @cached_property
    def _limited(self) -> set[str]:
        return set(select_names(self.session.inventory, ["all", CONTROLLER], limit=self.session.options.limit))

    def covers(self, claim: Claim) -> bool:
        """Whether the command covers the host of `claim`. An unknown host may belong to another inventory."""
        if self.session.options.limit:
            return claim.host in self._limited
        if self.session.inventory.get_host(claim.host):
            return True
        self.unknown.add(claim.host)
        return False

    def notes(self) -> tuple[str, ...]:
        """Return notes about the hosts that are skipped."""
        names = ", ".join(sorted(self.unknown)[:5]) + (" …" if len(self.unknown) > 5 else "")
        hint = "To revert the changes on such a host, run `pyplay destroy` with `-i NAME, --limit NAME`."
        return (f"Skipped because they are in the ledger but not in the inventory: {names}.", hint) if names else ()

    @cached_property
    def machines(self) -> dict[str, Any]:
        """The machines of the ledger by name."""
        return {document.name: document.body for document in self.ledger.documents(MACHINE)}

    def unless_shared(
        self, removals: Sequence[Removal], plan: Plan | None = None, met: Mapping[str, Any] | None = None
    ) -> Sequence[Removal]:
        """Return `removals`, sparing resources that are wanted under an alias of a known or newly `met` machine."""
        for names in sorted(aliases({**self.machines, **(met or {})}), key=sorted) if removals else ():
            removals = keep_shared(removals, names, self.ledger.entries, plan)
        return removals

    def _unless_sealed(self, removal: Removal) -> Removal:
        """Return `removal`, deferred if the original content is sealed under another key."""
        contents = map(self.ledger.content, removal.kept if removal.fate is Fate.RESTORE else ())
        if any(each is None or has_lost_original(json.loads(each)) for each in contents):
            return replace(removal, fate=Fate.KEEP, reason="its previous content is encrypted with another key")
        return removal

    def probe(self, removals: Sequence[Removal]) -> tuple[Removal, ...]:
        """Return `removals` updated with the outcomes that their hosts predict. Nothing is changed."""
        outcomes: dict[Key, Outcome] = {}
        removals = list(map(self._unless_sealed, removals))

        def take(asked: Sequence[Removal], answers: Sequence[Outcome]) -> None:
            missing = answers[-1] if answers[-1].status is Status.FAILED else Outcome(Status.FAILED, "no answer")
            outcomes.update(dict.fromkeys((each.key for each in asked), missing))
            outcomes.update(zip((each.key for each in asked), answers, strict=False))

        self._visit(removals, take, check=True)
        named = {each.key: users_named(each, outcomes[each.key]) for each in removals if each.changes}
        leaving = {
            each.key
            for each in removals
            if (each.changes or each.fate is Fate.FORGET)
            and not any(user.id in each.neighbours for user in named.get(each.key, ()))
        }
        users = {user for each in named.values() for user in each} - leaving
        staying = self.ledger.find(list(users)) if users else {}
        return tuple(apply_probe(each, outcomes[each.key], staying) if each.changes else each for each in removals)

    def _visit(
        self, removals: Iterable[Removal], take: Callable[[Sequence[Removal], Sequence[Outcome]], None], *, check: bool
    ) -> None:
        asked = grouped((each for each in removals if each.changes), lambda each: each.machine)
        if not asked:
            return
        from pyplay.cli.planning.visits import VisitFailure, visit_hosts  # noqa: PLC0415  # these load the workers' code
        from pyplay.workers.planning.removals.taking_back import RemovalVisit  # noqa: PLC0415

        known: dict[str, Mapping[str, Any]] = {name: self.ledger.document(MACHINE, name).body or {} for name in asked}

        def on_answer(machine: str, answer: VisitFailure | Sequence[Outcome]) -> None:
            take(
                asked[machine], [Outcome(Status.FAILED, answer.reason)] if isinstance(answer, VisitFailure) else answer
            )

        visits = {
            name: RemovalVisit(self.ledger, each, check=check, machine=known[name]) for name, each in asked.items()
        }
        words = {name: body.get("words", {}) for name, body in known.items()}
        visit_hosts(self.session, visits, words=words, on_answer=on_answer)

    def record(self, removals: Iterable[Removal], outcomes: Mapping[Key, Outcome] | None = None) -> None:
        """Write into the ledger that `removals` were made. Raises LedgerError."""
        for scope, each in grouped(removals, lambda each: each.key.scope).items():
            made = [(removal, (outcomes or {}).get(removal.key, Outcome(Status.DONE))) for removal in each]
            update(self.ledger, partial(self._batch, scope, made))
            self._counts.update(removal.fate for removal in each)

    def _batch(self, scope: str, made: Sequence[tuple[Removal, Outcome]]) -> Batch:
        return batch_of(self.ledger.entries(scope), made, self._settle)

    def carry_out(self, removals: Sequence[Removal], stack: str, operation: str) -> tuple[int, str]:
        """Make and record `removals`; return the exit code, and how many were made. Raises AuthorError.

        If a probe fails, its whole machine is skipped, because that resource may depend on the others.
        """
        failing = {each.machine for each in removals if each.fate is Fate.FAIL}
        by_machine = grouped((each for each in removals if each.machine not in failing), lambda each: each.machine)
        run, self._code = new_run(stack, operation), max(self._code, FAILED if failing else 0)
        for each in by_machine.values():
            if not any(removal.changes for removal in each):
                self.record(each)
        self._visit((one for each in by_machine.values() for one in each), partial(self._take, by_machine), check=False)
        changed = self._counts[Fate.REMOVE] + self._counts[Fate.RESTORE]
        self.ledger.write(Batch(put=[replace(run, body={**run.body, "ended": now(), "seen": {}, "changed": changed})]))
        counts = ", ".join(f"{self._counts[fate]} {word}" for fate, word in _DONE.items() if self._counts[fate])
        return self._code, counts or "nothing"

    def _take(
        self, by_machine: Mapping[str, Sequence[Removal]], asked: Sequence[Removal], answers: Sequence[Outcome]
    ) -> None:
        outcomes = dict(zip((each.key for each in asked), answers, strict=False))
        made = {key for key, each in outcomes.items() if each.status in (Status.DONE, Status.GONE)}
        stop = next((each for each in asked if each.key not in made), None)
        self.record(
            by_machine[asked[0].machine] if stop is None else (each for each in asked if each.key in made), outcomes
        )
        for outcome in answers:
            self._code = max(self._code, FAILED if outcome.halts else 0)
            for complaint in outcome.complaints:
                self.say(f"On {asked[0].machine}, {complaint}")
        if stop is not None:
            outcome = outcomes.get(stop.key, Outcome(Status.FAILED, "it was not reached"))
            left = outcome.status is Status.LEFT
            self._code = max(self._code, StaleError.exit_code if left else FAILED)
            how = "no longer matches the plan, and stopped" if left else "failed"
            reason = shown_reason(stop if left else replace(stop, fate=Fate.FAIL), outcome.reason)
            self.say(f"{stop.machine} {how} at {describe(stop.entry)}: {reason}")

    def contradict(self, text: str) -> None:
        """Report a deviation from the plan, and set the exit code accordingly."""
        self._code = StaleError.exit_code
        self.say(text)

    def say(self, text: str) -> None:
        """Print a line that may contain untrusted text from a host."""
        self.session.screen.add(one_line(self.session.secrets.mask(text)) + "\n")
