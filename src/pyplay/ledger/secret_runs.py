"""Remember where a run with a secret or `no_log` may have put lines into files that no apply has read since.

For example, a command appends the hash of a password to `app.conf`. That line does not hold the secret, so masking does
not find it, and it looks like any edit by hand. So a diff hides all added lines of the machine's files, until an apply
has checked a file's content again.

Each such machine has a document, which starts out as `{}`. A later apply adds its stack, with the digests of the
paths of those files that it has not checked. So `{"site.yml": []}` means that all files of `site.yml` are checked.
"""

from collections.abc import Iterable, Iterator

from pyplay.ledger.kinds.secret_runs import SECRET_RUNS
from pyplay.ledger.model import Claim, Document, LedgerEntry
lazy from pyplay.ledger.store.sql import Ledger


def with_secret_run(ledger: Ledger, machines: Iterable[str]) -> list[Document]:
    """Return the documents to store after such a run on `machines`."""
    recorded = {stored.name: stored for stored in SECRET_RUNS.all_stored(ledger)}
    documents: list[Document] = []
    for machine in machines:
        if machine not in recorded:
            documents.append(SECRET_RUNS.new(ledger, machine, {}))
        elif recorded[machine].value:
            documents.append(recorded[machine].with_value({}))
    return documents


def with_stack_checked(ledger: Ledger, machine: str, stack: str, left_out: Iterable[LedgerEntry]) -> list[Document]:
    """Return the document to store, if any, after an apply has checked all files of `stack` but those `left_out`."""
    stored = SECRET_RUNS.stored(ledger, machine)
    if not stored.exists:
        return []
    unchecked = {_digest(ledger, entry) for entry in left_out}
    if stack in stored.value:  # what an earlier apply has checked stays checked
        unchecked.intersection_update(stored.value[stack])
    value = {**stored.value, stack: sorted(unchecked)}
    return [] if value == stored.value else [stored.with_value(value)]


def unread_files(ledger: Ledger, machine: str, entries: Iterable[LedgerEntry]) -> Iterator[LedgerEntry]:
    """Yield those `entries` of `machine` that are files in which such a run may have left a line."""
    stored = SECRET_RUNS.stored(ledger, machine)
    if not stored.exists:
        return
    unchecked = {stack: set(digests) for stack, digests in stored.value.items()}

    def has_checked(stack: str, entry: LedgerEntry) -> bool:
        return stack in unchecked and _digest(ledger, entry) not in unchecked[stack]

    for entry in entries:
        stacks = {claim.stack for claim in content_claims(entry)}
        if stacks and not any(has_checked(stack, entry) for stack in stacks):
            yield entry


def content_claims(entry: LedgerEntry) -> list[Claim]:
    """Return the claims of the tasks that write `entry` as a whole file."""
    if entry.key.kind != "path":
        return []
    return [claim for claim in entry.claims if "content" in claim.watched]


def _digest(ledger: Ledger, entry: LedgerEntry) -> str:
    return ledger.codec.short_digest(entry.key.identity.encode("utf-8", "surrogatepass"))
