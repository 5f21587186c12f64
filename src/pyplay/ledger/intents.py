"""Intents: the changes that an apply is about to make. They outlive a crash, and the next command settles them."""

from __future__ import annotations

import hashlib
import json
from itertools import groupby
from typing import TYPE_CHECKING, Any

from pyplay.ledger.base import Batch
from pyplay.ledger.claims import Report, own_attributes
from pyplay.ledger.documents import INTENT, update
from pyplay.ledger.model import ChangeRecord, Document, Entry, Key
from pyplay.ledger.writer import Writer, keep
from pyplay.resources.model import Change, Resource
from pyplay.source.prefixes import short_name
from pyplay.startup.dataclass import replace

if TYPE_CHECKING:
    from collections.abc import Iterable, Iterator, Mapping, Sequence

    from pyplay.ledger.base import Ledger


_EMPTY = hashlib.sha1(usedforsecurity=False).hexdigest()


def intent_of(ledger: Ledger, report: Report, run: str, batch: Batch) -> ChangeRecord:
    """Return the intent for a planned change; its arguments and what it will overwrite go into `batch`."""
    resource = report.resource
    batch.blobs[report.claim.arguments] = report.blob
    entry = Entry(
        key=report.key,
        attributes=own_attributes(resource.after),
        needs=resource.needs,
        claims=(report.claim,),
        secret=resource.secret,
        run=run,
    )
    kept = keep(ledger.codec, resource.kept, resource.secret, batch)
    return ChangeRecord(change=resource.change, entry=entry, before=own_attributes(resource.before), kept=kept)


def read(ledger: Ledger, document: Document) -> list[ChangeRecord]:
    """Return the intents of a document."""
    return [ledger.codec.read_change(body) for body in document.body or ()]


def store(ledger: Ledger, document: Document, intents: Iterable[ChangeRecord], batch: Batch) -> None:
    """Add a write to `batch` that replaces the document's contents with `intents`."""
    if body := [ledger.codec.change(intent) for intent in intents]:
        batch.put.append(replace(document, body=body))
    elif document.version:
        batch.remove.append(document)


def add(ledger: Ledger, reports: Iterable[Report], run: str) -> None:
    """Write intents for the changes among `reports`, besides those that are open. Raises LedgerError."""
    changing = [report for report in reports if report.resource.changes]

    def extended() -> Batch:
        batch = Batch(durable=True)
        for scope in {report.key.scope for report in changing}:
            document = ledger.document(INTENT, scope)
            new = (intent_of(ledger, each, run, batch) for each in changing if each.key.scope == scope)
            batch.put.append(replace(document, body=[*(document.body or ()), *map(ledger.codec.change, new)]))
        return batch

    update(ledger, extended)


def settle(ledger: Ledger, scope: str, observed: Mapping[Key, Mapping[str, Any] | None], runs: Iterable[str]) -> None:
    """Record the intents of `runs` that were carried out, as `observed` shows, and drop those that were not."""
    for run in sorted(runs):
        update(ledger, lambda run=run: _settled(ledger, scope, observed, run))


def _settled(ledger: Ledger, scope: str, observed: Mapping[Key, Mapping[str, Any] | None], run: str) -> Batch:
    document, entries = ledger.document(INTENT, scope), ledger.entries(scope)
    intents = read(ledger, document)
    ours = [each for each in intents if each.entry.run == run and each.entry.key in observed]
    reports = list(_carried_out(ledger, ours, entries, observed))
    batch, done = Writer(ledger, run).batch(reports), {report.key for report in reports}
    closed = {id(each) for each in ours if each.entry.key in done or not each.entry.pending}
    store(ledger, document, [each for each in intents if id(each) not in closed], batch)
    return batch


def _carried_out(
    ledger: Ledger,
    intents: Sequence[ChangeRecord],
    entries: Mapping[Key, Entry],
    observed: Mapping[Key, Mapping[str, Any] | None],
) -> Iterator[Report]:
    """Yield a report for each resource that is no longer as the run found or last recorded it."""
    first = {key: position for position, key in enumerate(dict.fromkeys(each.entry.key for each in intents))}
    edited = {need for each in intents if observed[each.entry.key] != each.before for need in each.entry.needs}
    for key, group in groupby(sorted(intents, key=lambda each: first[each.entry.key]), lambda each: each.entry.key):
        planned, entry, after = list(group), entries.get(key), observed[key]
        intent = planned[0]
        if entry is not None and entry.run > intent.entry.run:
            continue
        before = entry.attributes if entry is not None and entry.run == intent.entry.run else intent.before
        matching = [each for each in planned if _fits(each.entry.attributes, after, edited=key.id in edited)]
        if matching and _differs(before, after):
            change = Change.CREATE if before is None else Change.REMOVE if after is None else Change.UPDATE
            resource = Resource(
                id=key.id,
                change=change,
                before=before,
                after=after,
                needs=intent.entry.needs,
                secret=tuple({name for each in planned for name in each.entry.secret}),
                kept=_kept(ledger, intent, matching, after),
            )
            tainted = any(each.entry.tainted for each in planned)
            yield Report(key=key, claim=matching[0].entry.claims[0], resource=resource, tainted=tainted)


def _kept(
    ledger: Ledger, first: ChangeRecord, matching: Sequence[ChangeRecord], after: Mapping[str, Any] | None
) -> dict[str, Any]:
    """Return the undo data of a recovered change. The content of a file that was only touched is not ours."""
    kept = json.loads(ledger.content(first.kept) or "{}")
    touched = all(short_name(each.entry.claims[0].module) == "file" for each in matching)
    return {"written": _EMPTY, **kept} if touched and first.before is None and "content" in (after or ()) else kept


def _differs(before: Mapping[str, Any] | None, after: Mapping[str, Any] | None) -> bool:
    if before is None or after is None:
        return before is not after
    return any(after.get(name, value) != value for name, value in before.items())


def _fits(planned: Mapping[str, Any] | None, actual: Mapping[str, Any] | None, *, edited: bool) -> bool:
    """Whether pyplay may have caused the `actual` state. Files are written whole; modes and owners may be half set."""
    if planned is None or actual is None:
        return planned is actual
    decisive = ("type", "target") if edited else ("type", "target", "content")
    return all(actual.get(name) == planned[name] for name in decisive if name in planned)
