"""Intents: a write-ahead record of the changes that an apply is about to make.

They stay if a call gets no answer or the apply crashes. Later, pyplay reads the hosts, and `resolve` records
the changes that did happen, and drops the rest.

An intent is stored as a `ChangeRecord`, whose entry is what the change would lead to. That entry's one claim names the
task. All intents of a scope are in one document.
"""

import hashlib
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence

from pyplay.base.source.prefixes import short_name
from pyplay.ledger.claims import Report, own_attributes
from pyplay.ledger.documents import update
from pyplay.ledger.drift import drifted_attributes
from pyplay.ledger.kinds.intent import INTENT, append_intents, replace_intents
from pyplay.ledger.kinds.machine import MACHINE
from pyplay.ledger.machine_records import admitted
from pyplay.ledger.model import ChangeRecord, Claim, Document, Key, LedgerEntry, Transaction
from pyplay.ledger.prefetch import prefetched
from pyplay.ledger.resources.kept import stored_undo_data
from pyplay.ledger.resources.model import Attributes, Change, Resource, ResourceId
from pyplay.ledger.resources.undo_data import UndoData
from pyplay.ledger.selection import Selection
from pyplay.ledger.writer import Writer, store_undo_data
lazy from pyplay.ledger.store.sql import Ledger

_EMPTY_DIGEST = hashlib.sha1(usedforsecurity=False).hexdigest()


def intent_of(ledger: Ledger, report: Report, run: str, transaction: Transaction) -> ChangeRecord:
    """Return the intent for a planned change. The call's arguments and undo data are added to `transaction`."""
    resource = report.resource
    transaction.blobs[report.claim.arguments] = report.blob
    entry = LedgerEntry(
        key=report.key,
        attributes=own_attributes(resource.after),
        needs=resource.needs,
        claims=(report.claim,),
        secret=resource.secret,
        tainted=report.tainted,
        run=run,
    )
    kept = store_undo_data(ledger.codec, resource.undo_data, resource.secret, transaction)
    return ChangeRecord(change=resource.change, entry=entry, before=own_attributes(resource.before), kept=kept)


def add(ledger: Ledger, reports: Iterable[Report], run: str) -> dict[str, Document]:
    """Write an intent for each change among `reports`. Return their machines' records by name. Raises LedgerError."""
    changing = [report for report in reports if report.resource.changes]
    machines = {report.claim.machine for report in changing}
    documents = {*map(MACHINE.key, machines), *(INTENT.key(report.key.scope) for report in changing)}
    view = prefetched(ledger, Selection(documents=documents))
    records: dict[str, Document] = {}

    def build_transaction() -> Transaction:
        records.update({name: MACHINE.stored(view, name).document for name in machines})
        return adding(view, changing, run)

    update(view, build_transaction)
    return records


def adding(ledger: Ledger, reports: Sequence[Report], run: str) -> Transaction:
    """Return the writes that add an intent for each of `reports`, which are changes. Existing intents are kept."""
    machines = {report.claim.machine for report in reports}
    transaction = Transaction(unchanged=[MACHINE.stored(ledger, name).document for name in machines], durable=True)
    by_scope: dict[str, list[Report]] = {}
    for report in admitted(ledger, reports):
        by_scope.setdefault(report.key.scope, []).append(report)
    for scope, own in by_scope.items():
        append_intents(ledger, scope, [intent_of(ledger, report, run, transaction) for report in own], transaction)
    return transaction


def notifying_claims(
    ledger: Ledger, scope: str, observed: Mapping[Key, Attributes | None], runs: Collection[str]
) -> Iterable[Claim]:
    """Return the claims of the open intents whose tasks notify handlers, and whose resources have changed since."""
    claims: dict[tuple[str, ...], Claim] = {}  # one for all items of a task that notify the same handlers
    for intent in INTENT.read(ledger, scope):
        entry = intent.entry
        claim = entry.claims[0]
        if entry.run not in runs or not claim.notify:
            continue
        if entry.pending:  # a task that leaves a job behind has had its result
            continue
        if entry.key in observed and _differs(intent.before, observed[entry.key]):
            claims[claim.stack, claim.host, claim.address, *claim.notify] = claim
    return claims.values()


def resolve(ledger: Ledger, scope: str, observed: Mapping[Key, Attributes | None], runs: Iterable[str]) -> None:
    """Resolve the intents that `runs` left in `scope`. Record those that were carried out, and drop the others.

    `observed` holds the attributes that each resource has on the host now.
    """
    for run in sorted(runs):
        update(ledger, lambda run=run: _resolve_run(ledger, scope, observed, run))


def _resolve_run(ledger: Ledger, scope: str, observed: Mapping[Key, Attributes | None], run: str) -> Transaction:
    stored = INTENT.stored(ledger, scope)
    entries = ledger.entries(scope)
    intents = stored.value
    run_intents = [record for record in intents if record.entry.run == run and record.entry.key in observed]
    reports = list(_completed_changes(ledger, run_intents, entries, observed))
    transaction = Writer(ledger, run).transaction_for(reports)
    done = {report.key for report in reports}
    # The intent of a background job stays until its change is seen, since the job may still be running.
    closed = {id(record) for record in run_intents if record.entry.key in done or not record.entry.pending}
    still_open = [record for record in intents if id(record) not in closed]
    replace_intents(ledger, stored, still_open, transaction)
    return transaction


def _completed_changes(
    ledger: Ledger,
    intents: Sequence[ChangeRecord],
    entries: Mapping[Key, LedgerEntry],
    observed: Mapping[Key, Attributes | None],
) -> Iterator[Report]:
    """Yield a report for each resource whose intended change was carried out.

    That is the case if the resource has changed since the run last saw it, and its new state matches an intent.
    """
    by_resource: dict[Key, list[ChangeRecord]] = {}
    edited: set[ResourceId] = set()  # what the changed resources need, such as the file of a changed line
    for record in intents:
        by_resource.setdefault(record.entry.key, []).append(record)
        if observed[record.entry.key] != record.before:
            edited.update(record.entry.needs)
    for key, planned in by_resource.items():
        entry = entries.get(key)
        after = observed[key]
        matching = [record for record in planned if _matches_intent(record.entry, after, edited=key.id in edited)]
        was_changed_by_later_run = entry is not None and entry.run > planned[0].entry.run
        if not matching or was_changed_by_later_run:
            continue
        claim = matching[0].entry.claims[0]
        # The former state comes from the first intent whose user may be believed about it.
        intent = next(record for record in planned if record.entry.claims[0].may_speak_for(claim))
        before = intent.before
        if entry is not None and entry.run == intent.entry.run:  # the run has recorded an earlier change
            before = entry.attributes
        if not _differs(before, after):
            continue
        resource = Resource(
            id=key.id,
            change=_change_between(before, after),
            before=before,
            after=after,
            needs=intent.entry.needs,
            secret=tuple({name for record in planned for name in record.entry.secret}),
            undo_data=_undo_data(ledger, intent, matching, after),
        )
        tainted = any(record.entry.tainted for record in planned)
        yield Report(key=key, claim=claim, resource=resource, tainted=tainted)


def _change_between(before: Attributes | None, after: Attributes | None) -> Change:
    if before is None:
        return Change.CREATE
    if after is None:
        return Change.REMOVE
    return Change.UPDATE


def _undo_data(
    ledger: Ledger, first: ChangeRecord, matching: Sequence[ChangeRecord], after: Attributes | None
) -> UndoData:
    """Return the undo data of a recovered change.

    If only the `file` module created a file, pyplay wrote it empty. Any content in it therefore came from elsewhere.
    """
    kept = stored_undo_data(ledger, first.kept)
    is_only_touched = all(short_name(record.entry.claims[0].module) == "file" for record in matching)
    is_new_file = first.before is None and after is not None and "content" in after
    if is_only_touched and is_new_file:
        return {"written": _EMPTY_DIGEST, **kept}
    return kept


def _differs(before: Attributes | None, after: Attributes | None) -> bool:
    if before is None or after is None:
        return before is not after
    return any(after.get(name, value) != value for name, value in before.items())


def _matches_intent(intent: LedgerEntry, actual: Attributes | None, *, edited: bool) -> bool:
    """Whether the change that `intent` announces has produced the `actual` state, as far as anyone can tell.

    Files are written atomically, so type, target and content must match. A crash may have left the mode or owner unset,
    so those are ignored. If `edited` is true, later intents have edited the file, so its content is ignored, too.
    A resource without content may be anybody's work, so everything that the task sets must match.
    """
    planned = intent.attributes
    if planned is None or actual is None:
        return planned is actual
    if "content" not in planned and drifted_attributes(intent, actual):
        return False
    decisive = ("type", "target") if edited else ("type", "target", "content")
    return all(actual.get(name) == planned[name] for name in decisive if name in planned)
