"""Rename or forget all documents of a host or a stack.

`ledger mv`, a play's `moved` and `ledger forget` all go through `KINDS`, so no feature handles a rename itself.
"""

from collections.abc import Iterable, Mapping
from typing import Any

from pyplay.base.dataclass import replace
from pyplay.ledger.documents import update
from pyplay.ledger.kinds.action_hosts import ACTION_HOSTS
from pyplay.ledger.kinds.base import DocumentKind, Stored
from pyplay.ledger.kinds.baseline import BASELINE
from pyplay.ledger.kinds.baseline_files import BASELINE_FILES
from pyplay.ledger.kinds.host_record import HOST
from pyplay.ledger.kinds.intent import INTENT
from pyplay.ledger.kinds.last_declared import LAST_DECLARED
from pyplay.ledger.kinds.machine import MACHINE
from pyplay.ledger.kinds.observed import OBSERVED
from pyplay.ledger.kinds.pending import PENDING
from pyplay.ledger.kinds.renaming import Renaming
from pyplay.ledger.kinds.renewals import RENEWALS
from pyplay.ledger.kinds.replaced_machine import REPLACED_MACHINE
from pyplay.ledger.kinds.secret_runs import SECRET_RUNS
from pyplay.ledger.kinds.superseded import SUPERSEDED
from pyplay.ledger.model import Document, Transaction
lazy from pyplay.ledger.store.sql import Ledger

_KINDS = (
    HOST,
    PENDING,
    RENEWALS,
    MACHINE,
    REPLACED_MACHINE,
    INTENT,
    OBSERVED,
    BASELINE,
    BASELINE_FILES,
    SECRET_RUNS,
    LAST_DECLARED,
    ACTION_HOSTS,
    SUPERSEDED,
)
KINDS: Mapping[str, DocumentKind[Any]] = {kind.stored_as: kind for kind in _KINDS}
"""Each kind of document that names a host or a stack, apart from the history."""


def former_keys(renaming: Renaming, kind: str, name: str) -> set[tuple[str, str]]:
    """Return the kind and name of each document that `renaming` turns into the document `name`, and of that one."""
    if kind not in KINDS:
        return {(kind, name)}
    return {(kind, former) for former in renaming.former_names(KINDS[kind].naming, name)}


def renaming_transaction(ledger: Ledger, renaming: Renaming, documents: Iterable[Document]) -> Transaction:
    """Return the writes that rename the stored `documents`. Those that already have a new name must be included."""
    stored = {(document.kind, document.name): document for document in documents if document.body is not None}
    new_names = {(kind, name): renaming.name(KINDS[kind].naming, name) for kind, name in stored}
    renamed: dict[tuple[str, str], Document] = {}
    # Renamed documents go first. If one already exists under the new name, it is then merged in as the newer.
    for key in sorted(stored, key=lambda key: (new_names[key] == key[1], key)):
        kind, new_name = KINDS[key[0]], new_names[key]
        if new_name is None:
            continue
        document = replace(kind.renamed(Stored(kind, ledger, stored[key]), renaming), name=new_name)
        if older := renamed.get(kind.key(new_name)):
            document = kind.merged(Stored(kind, ledger, older), Stored(kind, ledger, document))
        renamed[kind.key(new_name)] = document
    transaction = Transaction()
    for key in stored.keys() | renamed.keys():
        transaction.store(stored.get(key) or Document(*key), renamed[key].body if key in renamed else None)
    return transaction


def rename_documents(ledger: Ledger, renaming: Renaming) -> None:
    """Store what `renaming` makes of all documents. Raises LedgerError."""
    update(ledger, lambda: renaming_transaction(ledger, renaming, ledger.documents_of_kinds(KINDS)))


def hosts_with_documents(ledger: Ledger, stack: str | None) -> set[str]:
    """Return the hosts that have a document of `stack`, or any document."""
    owners = {KINDS[document.kind].naming.owner_of(document.name) for document in ledger.documents_of_kinds(KINDS)}
    forgetting_all = Renaming(forgotten={host for _, host in owners if host}, forgotten_in=stack)
    return {host for owning_stack, host in owners if not forgetting_all.keeps(owning_stack, host)}
