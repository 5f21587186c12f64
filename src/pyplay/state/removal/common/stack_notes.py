"""Explain why a prune or a destroy leaves resources alone that belong to another stack, and what to do about it.

A stack is named after its playbook's file. So after `site.yml` is renamed to `web.yml`, the old stack still holds every
resource, and `destroy web.yml` would remove nothing without saying why.
"""

import shlex
from collections import Counter
from collections.abc import Iterator, Sequence

from pyplay.ledger.kinds.run import read_runs
from pyplay.ledger.location import is_other_project, root_of
from pyplay.ledger.store.sql import Ledger
from pyplay.state.plan.model.removals import Disposition, Removal
from pyplay.state.recording.edit.editing import matching_entries
from pyplay.state.removal.common.dispositions import other_claims
lazy from pyplay.run.project import Project


def stack_notes(project: Project, ledger: Ledger, stack: str, removals: Sequence[Removal]) -> Iterator[str]:
    """Yield the notes for the `removals` of `stack`."""
    kept_by_stack = Counter(name for removal in removals for name in _stacks_that_keep(removal, stack))
    for other, count in sorted(kept_by_stack.items()):
        subject = "1 resource is" if count == 1 else f"{count} resources are"
        yield (
            f"{subject} not removed because of the stack {other}. "
            f"To remove all of that stack's resources, run `pyplay destroy --stack {shlex.quote(other)}`."
        )
    for other in _without_playbook(project, ledger, stack):
        move = shlex.join((f"stack:{other}", f"stack:{stack}"))
        yield (
            f"The stack {other} has resources, but its playbook is missing. "
            f"If you renamed the playbook to {stack}, run `pyplay ledger mv {move}`. "
            f"Otherwise, to remove the resources, run `pyplay destroy --stack {shlex.quote(other)}`."
        )


def _stacks_that_keep(removal: Removal, stack: str) -> set[str]:
    """Return the other stacks because of which the resource of `removal` stays on its host."""
    if removal.new_claim is not None:  # its new claim is in the stack of a resource that needs it
        return {removal.new_claim.stack} - {stack}
    if removal.disposition is not Disposition.RELEASE or removal.entry.attributes is None:
        return set()
    # This stack stops managing the resource. The remaining claims say whose tasks still manage it.
    stacks = {claim.stack for claim in other_claims(removal.entry, removal.claims) if claim.present}
    return set() if stack in stacks else stacks


def _without_playbook(project: Project, ledger: Ledger, stack: str) -> Iterator[str]:
    """Yield the project's other stacks that have resources, and are named after a playbook that does not exist."""
    settings = project.settings
    request = project.request
    root = root_of(settings, request)
    last_runs = {run.stack: run for run in read_runs(ledger)}
    for name, run in sorted(last_runs.items()):
        # Playbooks that are applied together share a stack, such as `db.yml+web.yml`.
        paths = [root / path for path in name.split("+") if path.endswith((".yml", ".yaml"))]
        if name == stack or all(path.exists() for path in paths):
            continue
        if is_other_project(settings, request, run.project or "", run.directory):
            continue
        if any(entry.claims for entry in matching_entries(ledger, (), name)):
            yield name
