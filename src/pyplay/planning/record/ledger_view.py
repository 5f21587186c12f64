"""A worker's view of the ledger, by which it reports only what the ledger does not hold yet.

Most runs change little. If every task still reported its resources, the controller would have to process them all (see
`ledger_recorder`). Workers avoid that in two ways:

- Before a call, `has_receipt` says whether the same task has made the same call before. The host then need not describe
  its resources unless they change.
- After a call, `is_recorded` compares what the host has described with the ledger.

The view also notes which machine has answered under each name, since the records of a reinstalled host no longer count.
That answer is the machine's *identity*, and its *binding* is a digest of it (see `ledger.machines`).

The ledger has an *entry* for each resource, with a *claim* for each task that manages it. A *stack* is the claims of
one playbook, and a *scope* is the machine or service that has the resource. A *step* sums up the calls of a loop item.
"""

from __future__ import annotations

from collections import defaultdict
from contextlib import suppress
from functools import cache
from typing import TYPE_CHECKING, Any, NamedTuple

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


class _RecordedCall(NamedTuple):
    """The arguments with which `claim` was last applied to `entry`. For `is_in_effect`, see `_still_in_effect`."""

    args: ModuleOptions
    entry: LedgerEntry
    claim: Claim
    is_in_effect: bool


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

        # What has been read from the ledger.
        self._receipts: dict[str, set[str]] = {}  # by machine, the digests of the recorded calls
        self._fingerprints: dict[str, dict[int, tuple[int, ...]]] = {}  # by scope; see `_fingerprints_in`
        self._calls: dict[str, Mapping[tuple[str, ...], list[_RecordedCall]]] = {}  # by machine; see `_calls_on`
        self._reported: set[int] = set()  # the hashes of the keys whose entries this run may have changed since

        # The machines that have answered, by name.
        self._identities: dict[str, dict[tuple[str, str], dict[str, Any]]] = {}  # then by binding and route
        self._replaced: set[str] = set()
        self.unreported: dict[str, list[dict[str, Any]]] = {}  # the identities that the controller has not been sent
        self.planned_machines: Mapping[str, Mapping[str, Any]] = {}  # in an apply, the identities of its plan

        # What each running task will send in the `LedgerNotes` fields of these names, by host and task address.
        self.intent_scopes: dict[tuple[str, str], set[str]] = {}
        self.disconnected: set[tuple[str, str]] = set()
        self._confirmed: dict[tuple[str, str], list[tuple[Key, tuple[str, ...]]]] = {}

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
        identity: JsonObject,
        connection: ConnectionOptions,
        secrets: SecretTexts,
        *,
        only_if_changed: bool = False,
    ) -> None:
        """Keep `identity` for the controller, which decides whether the reports with its binding count.

        If the name now belongs to a different machine, the old ledger entries are disregarded. If `only_if_changed` is
        true, the identity is sent only if it differs from the record, or along with a report.
        """
        identities = self._identities.setdefault(machine, {})
        route_anchor = identity["anchors"][0]
        key = identity["binding"], route_anchor
        if key in identities:
            return
        record = self.record_of(machine)
        # "words" is the stored key for the variables that reach the machine even without the inventory.
        connection_variables = connection_variables_of(connection, secrets, record.get("words"))
        identity = identities[key] = {**identity, "words": connection_variables}
        may_omit = only_if_changed and is_proven(record, identity) and updated(record, identity) == record
        if not may_omit:
            self.unreported.setdefault(machine, []).append(identity)
        if self.records and is_other_machine(record, identity):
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
        identity = self.planned_machines.get(machine)
        return identity.get("binding", "") if identity else bindings_of(self.record_of(machine))[-1]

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
                step_reports = self.reports_of(host, step)
                self._reported.update(hash(report.key) for report in step_reports)
                new_reports += step_reports
        machines = self._take_identities((*contacted, *(step.scope or host for step in steps)), new_reports)
        tasks = [(host, step.address) for step in steps]
        intent_scopes = tuple(scope for task in tasks for scope in self.intent_scopes.pop(task, ()))
        confirmed = tuple(claim for task in tasks for claim in self._confirmed.pop(task, ()))
        was_disconnected = not self.disconnected.isdisjoint(tasks)
        self.disconnected.difference_update(tasks)
        if not (new_reports or machines or intent_scopes or confirmed):
            return None
        return LedgerNotes(tuple(new_reports), tuple(machines), intent_scopes, was_disconnected, confirmed)

    def _take_identities(self, names: Sequence[str], reports: Sequence[Report]) -> list[tuple[str, dict[str, Any]]]:
        """Return the identities to send, with their names: the unreported ones of `names`, and those of `reports`."""
        to_send = [(name, identity) for name in names for identity in self.unreported.pop(name, ())]
        # A report must never arrive before its machine's identity, whichever result reaches the controller first.
        for name, binding in {(report.claim.machine, report.claim.binding) for report in reports}:
            identities = self._identities.get(name, {}).values()
            to_send += [(name, identity) for identity in identities if identity["binding"] == binding]
        return to_send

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
            key_hash = hash(report.key)
            if report.tainted or key_hash in self._reported:
                return False
            fingerprints = self._fingerprints_in(report.key.scope).get(key_hash, ())
            if _fingerprint(report.claim, report.resource.after) not in fingerprints:
                return False
            self._confirmed.setdefault((host, step.address), []).append((report.key, report.claim.claimant))
        return True

    def _fingerprints_in(self, scope: str) -> dict[int, tuple[int, ...]]:
        """Return the fingerprints of the reliable claims in `scope`, by the hash of the resource's key."""
        if scope in self._fingerprints:
            return self._fingerprints[scope]
        record_of = cache(self.record_of)

        def is_current(claim: Claim) -> bool:
            """A service keeps the claims of a machine that was replaced. Its successor must report them again."""
            return claim.machine == scope or belongs_to(record_of(claim.machine), claim)

        fingerprints: dict[int, tuple[int, ...]] = {}
        for entry in filter(_is_reliable, self._entries(scope)):
            claims = filter(is_current, entry.claims)
            fingerprints[hash(entry.key)] = tuple(_fingerprint(claim, entry.attributes) for claim in claims)
        self._fingerprints[scope] = fingerprints
        return fingerprints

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
        calls = self._calls_on(machine).get((*claimant, _path_in(args)), ())
        args_as_stored = portable_arguments(args)
        matching = [call for call in calls if call.args == args_as_stored]
        if not all(call.is_in_effect and _is_reliable(call.entry) for call in matching):
            return ()
        # A call that changes nothing does not report what it once made on the side, such as a parent directory.
        return tuple(_unchanged_resource(call.entry) for call in matching if not call.claim.implied)

    def _calls_on(self, machine: str) -> Mapping[tuple[str, ...], list[_RecordedCall]]:
        """Return the stack's recorded calls on `machine`, by claimant and path."""
        if machine not in self._calls:
            calls = self._calls[machine] = defaultdict[tuple[str, ...], list[_RecordedCall]](list)
            arguments_of = cache(self.ledger.arguments)
            for entry in self._entries(machine):
                for claim, is_in_effect in _still_in_effect(entry):
                    if claim.stack == self.stack and (args := arguments_of(claim.arguments)) is not None:
                        calls[*claim.claimant, _path_in(args)].append(_RecordedCall(args, entry, claim, is_in_effect))
        return self._calls[machine]


def _path_in(args: ModuleOptions) -> str:
    """Return what tells apart the many calls that copy a tree."""
    return str(args.get("dest") or args.get("path"))


def _is_reliable(entry: LedgerEntry) -> bool:
    """Whether `entry` can be trusted: it is readable, not tainted, and does not hold accepted drift."""
    return not (entry.tainted or entry.accepted) and (not entry.secret or entry.is_readable)


def _still_in_effect(entry: LedgerEntry) -> Iterator[tuple[Claim, bool]]:
    """Yield each claim, and whether the recorded state still satisfies it and no later claim can have overridden it."""
    exists = entry.attributes is not None
    # By attribute, the later calls that set it. A call is known by the digest of its arguments.
    later_calls: defaultdict[str, set[str]] = defaultdict(set)
    for claim in reversed(entry.claims):
        watched = {name.partition(":")[0] for name in claim.watched} - {"type"}  # setting `groups` undoes `groups:adm`
        is_overridden = any(call != claim.arguments for name in watched for call in later_calls[name])
        yield claim, claim.present == exists and not is_overridden
        for name in claim.watched:
            later_calls[name].add(claim.arguments)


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
