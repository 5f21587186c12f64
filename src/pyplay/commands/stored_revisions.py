"""Connect plans and applies with the revisions in the ledger. A plan that is only shown loads little of this."""

from contextlib import closing
from functools import partial
from pathlib import PurePath

from pyplay.base.diagnostics.model import Diagnostic, Severity
from pyplay.ledger.revisions import add_contents, load_revision, playset_revision
from pyplay.state.recording.api import open_ledger, rolled_back, runs_by_stack
lazy from pyplay.run.project import Project
lazy from pyplay.state.apply.controller.progress import NewRevision
lazy from pyplay.state.plan.model.records import Proposal
lazy from pyplay.state.plan.model.steps import Basis
lazy from pyplay.state.plan.snapshot.capture import read_contents
lazy from pyplay.state.plan.snapshot.revision import PACK, Revision


def warn_if_rolled_back(project: Project, basis: Basis) -> None:
    """Warn if the last apply was a rollback, and `project` still has the revision that it took back."""
    with closing(open_ledger(project)) as ledger:
        runs = runs_by_stack(ledger).get(basis.stack, [])
        if not ((run := rolled_back(runs)) and basis.checkout):
            return
        stored = load_revision(ledger, run.revision, only=PACK)  # the packs have the digests of all files
    if stored and Revision.unpacked(stored).moved_to(basis.checkout.root).is_checked_out(project.request.options()):
        message = f"this plan applies the revision of run {run.name}, which run {runs[-1].name} rolled back"
        hint = "revert or fix the change in the project first, unless you mean to apply it again"
        project.warn(Diagnostic("rolled-back", message, help=hint, severity=Severity.WARNING))


def supplied(proposal: Proposal, project: Project) -> NewRevision | None:
    """Return the revision of an apply that has a ledger."""
    basis = proposal.plan.ledger
    if basis is None or basis.checkout is None:
        return None
    revision = Revision.of(proposal, project, basis.checkout)
    contents = partial(read_contents, proposal.snapshot, lambda path: path in revision.snapshot.sources)
    return NewRevision(revision, revision.identity(proposal), contents)


def add_to_playset(proposal: Proposal, project: Project, directory: str) -> None:
    """Add the files that the apply has read to the ledger's copy of the playset's snapshot in `directory`."""
    contents = read_contents(proposal.snapshot, lambda path: path.startswith(f"{directory}/"))
    with closing(open_ledger(project)) as ledger:
        add_contents(ledger, playset_revision(PurePath(directory)), contents)
