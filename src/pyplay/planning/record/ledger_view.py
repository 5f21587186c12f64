"""A worker's view of the ledger, by which it reports only what the ledger does not hold yet.

Most runs change little. If every task still reported its resources, the controller would have to process them all (see
`ledger_recorder`). Workers avoid that in two ways:

- Before a call, `has_receipt` says whether the same task has made the same call before. The host then need not describe
  its resources unless they change.
- After a call, `is_recorded` compares what the host has described with the ledger.

The view also notes which machine has answered under each name, since the records of a reinstalled host no longer count.
"""

from __future__ import annotations

from collections import defaultdict
from contextlib import suppress
from functools import cache
from typing import TYPE_CHECKING, Any

from pyplay.contract.values import variable
from pyplay.diagnostics.errors import AuthorError
from pyplay.ledger.codec import dumps
from pyplay.ledger.documents import MACHINE
from pyplay.ledger.errors import LedgerError
from pyplay.ledger.machines import belongs_to, bindings_of, is_other_machine, is_proven, updated
from pyplay.ledger.model import Unreadable
from pyplay.ledger.receipts import call_digest, portable_arguments
from pyplay.ledger.resources.model import Attributes, Change, Resource
from pyplay.planning.record.attachments import LedgerNotes
from pyplay.planning.record.routes import connection_variables_of
from pyplay.startup.fork_safety import cached_property

if TYPE_CHECKING:
    from collections.abc import Iterator, Mapping, Sequence

    from pyplay.connection.base import ConnectionOptions
    from pyplay.ledger.claims import Report
    from pyplay.ledger.model import Claim, Key, LedgerEntry
    from pyplay.ledger.store.sql import Ledger
    from pyplay.planning.model.steps import Step
    from pyplay.planning.record.intent_writer import IntentWriter
    from pyplay.planning.record.protection import Protections
    from pyplay.planning.record.recorded_ids import RecordedIds
    from pyplay.planning.record.rule_records import RuleRecords
    from pyplay.playbook.model import Play
    from pyplay.source.shapes import JsonObject, ModuleOptions
    from pyplay.templating.secrets import SecretTexts
    from pyplay.templating.templar import Templar

    _RecordedCall = tuple[ModuleOptions, LedgerEntry, Claim, bool]  # the bool: whether it is still in effect


class LedgerView:
    """Compares the tasks of `stack` with the ledger. The controller creates this object, and every worker gets a copy.

    `records` is true if the run writes to the ledger, and false during planning. If `trusts` is set, a plan may rely on
    the ledger instead of asking the host (`--no-refresh`). `sources` becomes the `Claim.sources` of what it reports.
    """

    def __init__(
        self, ledger: Ledger, stack: str, *, records: bool, trusts: bool = False, run: str = "", sources: str = ""
    ) -> None:
        self.ledger, self.stack, self.records, self.trusts = ledger, stack, records, trusts
        self.run, self.sources = run, sources
        self.to_replace: set[Key] = set()  # in a plan, the resources that `--replace` names
        self._receipts: dict[str, set[str]] = {}  # the receipts, by machine
        self._reported: set[int] = set()  # the hashes of the keys whose entries this run may have changed
        self._identities: dict[str, dict[tuple[str, str], dict[str, Any]]] = {}  # by name, then by binding and route
        self._replaced: set[str] = set()
        self.unreported: dict[str, list[dict[str, Any]]] = {}  # the identities that the controller has not been sent
        self.planned_machines: Mapping[str, Mapping[str, Any]] = {}  # in an apply, the identities of its plan
        self.intent_scopes: dict[tuple[str, str], set[str]] = {}  # where each running (host, address) has intents
        self.disconnected: set[tuple[str, str]] = set()  # the running (host, address) that have lost a connection
        self._confirmed: dict[tuple[str, str], list[tuple[Key, tuple[str, ...]]]] = {}  # see `LedgerNotes`
        self._fingerprints: dict[str, dict[int, tuple[int, ...]]] = {}  # hashes of claims, by scope and hash of the key
        self._claims: dict[str, Mapping[tuple[str, ...], list[_RecordedCall]]] = {}

    @cached_property
    def lifecycle(self) -> RuleRecords:
        """The ledger entries and task history that lifecycle rules need."""
        from pyplay.planning.record import rule_records  # noqa: PLC0415  # rarely needed in plain runs

        return rule_records.RuleRecords(self.ledger, self.stack)

    @cached_property
    def ids(self) -> RecordedIds:
        """The recorded ids of the stack's cloud resources."""
        from pyplay.planning.record import recorded_ids  # noqa: PLC0415  # few runs need it

        return recorded_ids.RecordedIds(self.ledger, self.stack)

    @cached_property
    def intent_writer(self) -> IntentWriter:
        """The writer of this worker's intents."""
        from pyplay.planning.record import intent_writer  # noqa: PLC0415  # only an apply needs it

        return intent_writer.IntentWriter(self.ledger, self.run)

    async def protections(self, scope: str) -> Protections:
        """Return the resources in `scope` that `prevent_destroy` protects, as `check_unprotected` asks for them."""
        return self.lifecycle.protections(scope)

    def protect_prompt_answers(self, play: Play, templar: Templar) -> None:
        """Treat the answers to the private prompts of `play` as secrets."""
        for prompt in play.vars_prompt:
            with suppress(AuthorError):
                if prompt.get("private", True) and isinstance(answer := variable(templar, prompt["name"]), str):
                    templar.environment.secrets.add(answer)

    def has_seen(self, machine: str) -> bool:
        """Whether a machine has answered under this name in this worker. It may not be the one that answers next."""
        return machine in self._identities

    def is_replaced(self, machine: str) -> bool:
        """Whether this run has found that the name `machine` now belongs to a different machine."""
        return machine in self._replaced

    def note_machine(
        self,
        machine: str,
        seen: JsonObject,
        connection: ConnectionOptions,
        secrets: SecretTexts,
        *,
        only_if_changed: bool = False,
    ) -> None:
        """Keep the identity `seen` for the controller, which decides whether the reports with its binding count.

        If the name now belongs to a different machine, the old ledger entries are disregarded. If `only_if_changed` is
        true, the identity is sent only if it differs from the record, or along with a report.
        """
        identities = self._identities.setdefault(machine, {})
        route_anchor = seen["anchors"][0]
        key = seen["binding"], route_anchor
        if key in identities:
            return
        known = self.record_of(machine)
        found = identities[key] = {**seen, "words": connection_variables_of(connection, secrets, known.get("words"))}
        if not (only_if_changed and is_proven(known, found) and updated(known, found) == known):
            self.unreported.setdefault(machine, []).append(found)
        if self.records and is_other_machine(known, found):
            self._receipts[machine] = set()
            self._replaced.add(machine)

    def record_of(self, machine: str) -> Mapping[str, Any]:
        """Return the ledger's record of `machine`, which is empty if there is none."""
        with suppress(LedgerError):
            return self.ledger.document(MACHINE, machine).body or {}
        return {}

    def planned_binding(self, machine: str) -> str:
        """Return the binding of a planned call that the apply does not repeat.

        If the plan did not contact the machine either, it has taken the call's resources from the ledger.
        """
        seen = self.planned_machines.get(machine)
        return seen.get("binding", "") if seen else bindings_of(self.record_of(machine))[-1]

    def has_receipt(self, machine: str, caller: Sequence[str], module: str, args: ModuleOptions) -> bool:
        """Whether the ledger already records this call. If so, it needs to be reported only if it changes something."""
        receipts = self._receipts.get(machine)
        if receipts is None:
            receipts = self._receipts[machine] = set[str]()
            with suppress(LedgerError):
                receipts |= self.ledger.recorded_calls(machine, self.stack)
        return bool(receipts) and call_digest(self.ledger.codec, caller, module, args) in receipts

    def notes(self, host: str, steps: Sequence[Step], contacted: Sequence[str] = ()) -> LedgerNotes | None:
        """Return the resources and machines that the controller must record for one task's `steps`, or None.

        `contacted` names the machines that the task contacted in calls that have no step.
        """
        new_reports: list[Report] = []
        for step in steps:
            if self.records and not self.is_recorded(host, step):
                of_step = self.reports_of(host, step)
                self._reported.update(hash(report.key) for report in of_step)
                new_reports += of_step
        names = (*contacted, *(step.scope or host for step in steps))
        machines = [(name, seen) for name in names if name in self.unreported for seen in self.unreported.pop(name)]
        # A report never arrives before its machine's identity, whichever result reaches the controller first.
        for name, binding in {(report.claim.machine, report.claim.binding) for report in new_reports}:
            machines += [(name, seen) for seen in self._identities.get(name, {}).values() if seen["binding"] == binding]
        scopes = [scope for step in steps for scope in self.intent_scopes.pop((host, step.address), ())]
        lost = self.disconnected.intersection((host, step.address) for step in steps) if self.disconnected else ()
        self.disconnected.difference_update(lost)
        confirmed = tuple(each for step in steps for each in self._confirmed.pop((host, step.address), ()))
        notes = LedgerNotes(tuple(new_reports), tuple(machines), tuple(scopes), bool(lost), confirmed)
        return notes if new_reports or machines or scopes or confirmed else None

    def reports_of(self, host: str, step: Step) -> list[Report]:
        """Return what `step` reports to the ledger."""
        from pyplay.planning.model.reports import reports_of  # noqa: PLC0415

        return list(reports_of(self.stack, host, step, self.ledger.codec, sources=self.sources))

    def is_recorded(self, host: str, step: Step) -> bool:
        """Whether `step` changes nothing, and the ledger already holds everything that it reports.

        The claims that the ledger holds go into the task's `notes` as confirmed.
        """
        if (step.scope or host) in self._replaced or any(resource.changes for resource in step.resources):
            return False
        codec = self.ledger.codec
        from pyplay.planning.model.reports import reports_of  # noqa: PLC0415

        for report in reports_of(self.stack, host, step, codec, sources=self.sources, with_blobs=False):
            key = hash(report.key)
            fingerprints = () if report.tainted or key in self._reported else self._index(report.key.scope).get(key, ())
            if _fingerprint(report.claim, report.resource.after) not in fingerprints:
                return False
            self._confirmed.setdefault((host, step.address), []).append((report.key, report.claim.claimant))
        return True

    def _index(self, scope: str) -> dict[int, tuple[int, ...]]:
        """Return the fingerprints of the reliable claims in `scope`, by the hash of the resource's key."""
        if scope not in self._fingerprints:
            record_of = cache(self.record_of)
            self._fingerprints[scope] = {
                hash(entry.key): tuple(
                    _fingerprint(claim, entry.attributes)
                    for claim in entry.claims
                    # An endpoint keeps the claims of a replaced machine, so its successor must report them again.
                    if claim.machine == scope or belongs_to(record_of(claim.machine), claim)
                )
                for entry in self._entries(scope)
                if _is_reliable(entry)
            }
        return self._fingerprints[scope]

    def _entries(self, scope: str) -> list[LedgerEntry]:
        try:
            return list(self.ledger.entries(scope).values())
        except LedgerError:  # treat everything as unrecorded; the controller reports the error
            return []

    def recorded_resources(self, machine: str, claimant: tuple[str, ...], args: ModuleOptions) -> tuple[Resource, ...]:
        """Return the recorded resources of a call, marked as unchanged, so that a plan need not ask the host.

        `claimant` is the tuple (stack, host, task address, item key). The result is empty unless both of these are
        true:

        - The claimant last applied the resources with the arguments `args`.
        - The entries of the resources are still reliable.
        """
        if machine not in self._claims:
            index: defaultdict[tuple[str, ...], list[_RecordedCall]] = defaultdict(list)
            self._claims[machine], arguments_of = index, cache(self.ledger.arguments)
            for entry in self._entries(machine):
                for claim, holds in _still_in_effect(entry):
                    if claim.stack == self.stack and (stored := arguments_of(claim.arguments)) is not None:
                        index[*claim.claimant, _path_in(stored)].append((stored, entry, claim, holds))
        arguments, calls = portable_arguments(args), self._claims[machine].get((*claimant, _path_in(args)), ())
        matching = [(entry, claim, holds) for stored, entry, claim, holds in calls if stored == arguments]
        if not all(holds and _is_reliable(entry) for entry, _, holds in matching):
            return ()
        return tuple(_unchanged_resource(entry) for entry, claim, _ in matching if not claim.implied)


def _path_in(args: ModuleOptions) -> str:
    """Return what tells apart the many calls that copy a tree."""
    return str(args.get("dest") or args.get("path"))


def _is_reliable(entry: LedgerEntry) -> bool:
    """Whether `entry` can be trusted: it is readable, not tainted, and does not hold accepted drift."""
    return not (entry.tainted or entry.accepted) and (not entry.secret or entry.is_readable)


def _still_in_effect(entry: LedgerEntry) -> Iterator[tuple[Claim, bool]]:
    """Yield each claim, and whether the recorded state still satisfies it and no later claim can have overridden it."""
    later: defaultdict[str, set[str]] = defaultdict(set)  # by attribute: the arguments of the claims that watch it
    for claim in reversed(entry.claims):
        watched = {name.partition(":")[0] for name in claim.watched} - {"type"}  # setting `groups` undoes `groups:adm`
        undone = any(not later[name] <= {claim.arguments} for name in watched)
        yield claim, claim.present == (entry.attributes is not None) and not undone
        for name in claim.watched:
            later[name].add(claim.arguments)


def _fingerprint(claim: Claim, attributes: Attributes | None) -> int:
    """Return a hash of everything that the ledger stores about `claim`. If it is unchanged, no write is needed."""
    state = None if attributes is None else [attributes.get(name) for name in claim.watched]
    fields = claim.name, claim.action, claim.arguments, claim.watched, claim.present, claim.secret, claim.machine
    rules = {name: rule for name, rule in claim.lifecycle.items() if not isinstance(rule, Unreadable)}
    labels = claim.receipt, claim.title, claim.notify, claim.sources
    return hash((claim.claimant, labels, fields, dumps([state, claim.route, rules])))


def _unchanged_resource(entry: LedgerEntry) -> Resource:
    path, state = entry.key.id.file, entry.attributes
    paths = (path,) if path.startswith("/") else ()
    return Resource(
        id=entry.key.id, change=Change.NONE, before=state, after=state, needs=entry.needs, reads=paths, writes=paths
    )
