"""Track the stacks that have not run on a host since it was rebuilt.

The ledger sets the old machine's entries aside, so drift has nothing to compare. That must not look like a host in
good order. `ledger.machines` writes the documents.
"""

from __future__ import annotations

from typing import TYPE_CHECKING

from pyplay.ledger.documents import PROJECTS, REBUILT
from pyplay.recording.controller.host_documents import HostDocuments, documents_of_stacks
from pyplay.run.history.findings import DRIFT, Finding
from pyplay.run.stack_names import playbooks_of_stack

if TYPE_CHECKING:
    from collections.abc import Collection, Iterator

    from pyplay.ledger.store.sql import Ledger
    from pyplay.run.project import Project


def missing_stacks(ledger: Ledger, stack: str | None, hosts: Collection[str]) -> list[tuple[str, str]]:
    """Return each stack that one of `hosts` lacks, with that host. If `stack` is given, only it counts."""
    return [(owner, host) for owner, host, _ in documents_of_stacks(ledger, REBUILT, stack) if host in hosts]


def forget_rebuilt(ledger: Ledger, stack: str, hosts: Collection[str] | None) -> None:
    """Record that `hosts` do not lack `stack`, or with None, that no host does. Raises LedgerError."""
    HostDocuments(ledger, REBUILT, stack).remove(hosts)


def findings_of_rebuilt(project: Project, ledger: Ledger, stack: str, hosts: Collection[str]) -> Iterator[Finding]:
    """Yield for the status which other playbooks than those of `stack` must still run on `hosts`."""
    for other, host in missing_stacks(ledger, None, hosts):
        if other != stack:
            for playbook in playbooks_of_stack(project, other, ledger.document(PROJECTS, other).body or ()):
                yield Finding(*playbook, host, str(project.identities.of(host)), DRIFT, "replaced", 0)
