"""Track the stacks that have not run on a host since it was rebuilt. `ledger.machines` sets `rebuilt_since`."""

from collections.abc import Collection, Iterator

from pyplay.history.findings import DRIFT, Finding
from pyplay.ledger.kinds.host_record import edit_records, no_longer_rebuilt, read_records
from pyplay.ledger.kinds.projects import PROJECTS
from pyplay.run.stack_names import playbooks_of_stack
lazy from pyplay.ledger.store.sql import Ledger
lazy from pyplay.run.project import Project


def forget_rebuilt(ledger: Ledger, stack: str, hosts: Collection[str] | None) -> None:
    """Clear the mark that `stack` must run again on the rebuilt `hosts`, or on all with None. Raises LedgerError."""
    edit_records(ledger, stack, no_longer_rebuilt(hosts))


def findings_of_rebuilt(project: Project, ledger: Ledger, stack: str, hosts: Collection[str]) -> Iterator[Finding]:
    """Yield a finding for `pyplay status` for each playbook of another stack that must run again on `hosts`."""
    for record in read_records(ledger, None):
        other, host = record.stack, record.host
        if record.rebuilt_since and host in hosts and other != stack:
            for playbook in playbooks_of_stack(project, other, PROJECTS.read(ledger, other)):
                yield Finding(*playbook, host, str(project.identities.of(host)), DRIFT, "replaced", 0)
