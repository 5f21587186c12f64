"""A worker's view of the ledger: it tells the controller only what the ledger does not hold yet."""

from __future__ import annotations

from collections import defaultdict
from contextlib import suppress
from functools import cached_property
from typing import TYPE_CHECKING, Any

from pyplay.diagnostics.errors import AuthorError
from pyplay.ledger.codec import dumps
from pyplay.ledger.documents import MACHINE
from pyplay.ledger.errors import LedgerError
from pyplay.ledger.machines import is_other_machine
from pyplay.ledger.model import Unreadable
from pyplay.ledger.receipts import call_digest, portable_arguments
from pyplay.plan.reports import LedgerNotes, reports_of
from pyplay.resources.model import Change, Resource
from pyplay.workers.contract.values import variable
from pyplay.workers.planning.ledger.routes import route_of, words_of
from pyplay.workers.planning.ledger.secrecy import Secrecy, holds_secret

if TYPE_CHECKING:
    from collections.abc import Mapping, Sequence

    from pyplay.connection.base import ConnectionOptions
    from pyplay.ledger.base import Ledger
    from pyplay.ledger.claims import Report
    from pyplay.ledger.model import Claim, Entry
    from pyplay.plan.model import Step
    from pyplay.playbook.model import Play
    from pyplay.templating.secrets import SecretTexts
    from pyplay.templating.templar import Templar
    from pyplay.workers.planning.lifecycle.records import Records


class StackObserver:
    """Follows the tasks of `stack`. The controller makes it, and every worker gets a copy.

    `records` is false in a plan. With `trusts`, a plan may rely on the ledger instead of probing (`--no-refresh`).
    """

    # Reached through the witness, so that a run without a ledger does not load them.
    secrecy, route_of, holds_secret = Secrecy, staticmethod(route_of), staticmethod(holds_secret)

    def __init__(self, ledger: Ledger, stack: str, *, records: bool, trusts: bool = False, run: str = "") -> None:
        self.ledger, self.stack, self.records, self.trusts = ledger, stack, records, trusts
        self.run = run
        self._calls: dict[str, set[str]] = {}  # by machine: the digests of those that have receipts
        self._reported: set[int] = set()  # the hashes of the keys whose entries this run may have changed
        self._met: set[str] = set()
        self._identified: set[str] = set()
        self._unreported: dict[str, dict[str, Any]] = {}
        self._known: dict[str, dict[int, tuple[int, ...]]] = {}  # hashes of claims, by scope and hash of the key
        self._claims: dict[str, Mapping[tuple[str, ...], list[tuple[Entry, Claim]]]] = {}

    @cached_property
    def lifecycle(self) -> Records:
        """The ledger entries and task history that lifecycle rules need."""
        from pyplay.workers.planning.lifecycle import records  # noqa: PLC0415  # most plain runs do without

        return records.Records(self.ledger, self.stack)

    def begin(self, play: Play, templar: Templar) -> None:
        """Treat the answers to the private prompts of `play` as secrets."""
        for prompt in play.vars_prompt:
            with suppress(AuthorError):
                if prompt.get("private", True) and isinstance(answer := variable(templar, prompt["name"]), str):
                    templar.environment.secrets.add(answer)

    def knows(self, machine: str) -> bool:
        """Whether `machine` has identified itself."""
        return machine in self._identified

    def meet(self, machine: str, marks: Mapping[str, str], connection: ConnectionOptions, secrets: SecretTexts) -> None:
        """Record how `machine` is reached, and the `marks` that identify it, if it sent them."""
        if machine in self._met and (not marks or machine in self._identified):
            return
        known: dict[str, Any] = {}
        with suppress(LedgerError):
            known = self.ledger.document(MACHINE, machine).body or {}
        self._met.add(machine)
        self._unreported[machine] = {**marks, "words": words_of(connection, secrets, known.get("words"))}
        if marks:
            self._identified.add(machine)
        if self.records and is_other_machine(known, marks):
            self._known[machine], self._calls[machine] = {}, set()

    def has_receipt(self, machine: str, caller: Sequence[Any], module: str, args: Mapping[str, Any]) -> bool:
        """Whether the ledger holds this call, which then needs reporting only if it changes something."""
        calls = self._calls.get(machine)
        if calls is None:
            calls = self._calls[machine] = set[str]()
            with suppress(LedgerError):
                calls |= self.ledger.recorded_calls(machine, self.stack)
        return bool(calls) and call_digest(self.ledger.codec, caller, module, args) in calls

    def has_news_of(self, machine: str) -> bool:
        """Whether `machine` has yet to be reported to the controller."""
        return machine in self._unreported

    def notes(self, host: str, steps: Sequence[Step]) -> LedgerNotes | None:
        """Return what the controller must record of the `steps` of one task."""
        news: list[Report] = []
        for step in steps if self.records else ():
            if not self.is_recorded(host, step):
                reports = list(reports_of(self.stack, host, step, self.ledger.codec))
                self._reported.update(hash(report.key) for report in reports)
                news += reports
        machines = {
            name: self._unreported.pop(name) for step in steps if (name := step.scope or host) in self._unreported
        }
        return LedgerNotes(reports=tuple(news), machines=machines) if news or machines else None

    def is_recorded(self, host: str, step: Step) -> bool:
        """Whether the ledger can learn nothing from `step`."""
        if any(resource.changes for resource in step.resources):
            return False
        for report in reports_of(self.stack, host, step, self.ledger.codec, with_blobs=False):
            key = hash(report.key)
            known = () if report.tainted or key in self._reported else self._index(report.key.scope).get(key, ())
            if _fingerprint(report.claim, report.resource.after) not in known:
                return False
        return True

    def _index(self, scope: str) -> dict[int, tuple[int, ...]]:
        if scope not in self._known:
            self._known[scope] = {
                hash(entry.key): tuple([_fingerprint(claim, entry.attributes) for claim in entry.claims])
                for entry in self._entries(scope)
                if _is_sound(entry)
            }
        return self._known[scope]

    def _entries(self, scope: str) -> list[Entry]:
        try:
            return list(self.ledger.entries(scope).values())
        except LedgerError:  # then everything is probed, and the controller reports the error
            return []

    def remembered(self, machine: str, claimant: tuple[str, ...], args: Mapping[str, Any]) -> tuple[Resource, ...]:
        """Return the resources of a call as unchanged, if `claimant` last applied it with these arguments."""
        if machine not in self._claims:
            index: defaultdict[tuple[str, ...], list[tuple[Entry, Claim]]] = defaultdict(list)
            self._claims[machine] = index
            for entry in self._entries(machine):
                for claim in entry.claims:
                    index[claim.claimant].append((entry, claim))
        wanted, claims = portable_arguments(args), self._claims[machine].get(claimant, ())
        same = [(entry, claim) for entry, claim in claims if self.ledger.arguments(claim.arguments) == wanted]
        if not all(_is_sound(entry) and _has_last_word(entry, claim) for entry, claim in same):
            return ()
        return tuple(_unchanged(entry) for entry, claim in same if not claim.implied)


def _is_sound(entry: Entry) -> bool:
    return not (entry.tainted or entry.accepted) and (not entry.secret or entry.is_readable)


def _has_last_word(entry: Entry, claim: Claim) -> bool:
    """Whether no later claim can have undone what `claim` asks for."""
    later = entry.claims[entry.claims.index(claim) + 1 :]
    asked = {name.partition(":")[0] for name in claim.watched} - {"type"}  # setting `groups` undoes `groups:adm`
    undone = any(other.arguments != claim.arguments and asked.intersection(other.watched) for other in later)
    return claim.present == (entry.attributes is not None) and not undone


def _fingerprint(claim: Claim, attributes: Mapping[str, Any] | None) -> int:
    state = None if attributes is None else [attributes.get(name) for name in claim.watched]
    words = claim.name, claim.action, claim.arguments, claim.watched, claim.present, claim.secret, claim.machine
    rules = {name: rule for name, rule in claim.lifecycle.items() if not isinstance(rule, Unreadable)}
    return hash((claim.claimant, claim.receipt, words, dumps([state, claim.route, rules])))


def _unchanged(entry: Entry) -> Resource:
    kind, identity = entry.key.id
    path = identity if kind == "path" else identity.partition("#")[0]
    paths = (path,) if path.startswith("/") else ()
    state = entry.attributes
    return Resource(
        id=entry.key.id, change=Change.NONE, before=state, after=state, needs=entry.needs, reads=paths, writes=paths
    )
