"""`pyplay ledger purge`: delete the history that the ledger stores, such as a secret that has leaked.

The undo data of a run holds what that run has replaced. So to remove a rotated secret, the run that rotated it must
lose its undo data, too. Only its revision, which has the new secret, can stay.
"""

from collections import defaultdict
from collections.abc import Callable, Iterator, Sequence

from pyplay.base.diagnostics.errors import OptionsError
from pyplay.base.diagnostics.suggest import did_you_mean
from pyplay.base.state import is_before
from pyplay.ledger.kinds.intent import INTENT
from pyplay.ledger.kinds.moves import MOVES
from pyplay.ledger.kinds.replaced_machine import REPLACED_MACHINE
from pyplay.ledger.kinds.revision import REVISION
from pyplay.ledger.kinds.run import RunRecord, read_runs
from pyplay.ledger.model import WORKSPACE, Key, LedgerEntry, Ownership, Transaction
from pyplay.ledger.revisions import drop_revisions
from pyplay.ledger.store.sql import Ledger
from pyplay.ledger.store.trimming import present_stack, purge_runs, runs_with_records
from pyplay.ledger.superseded import drop_superseded
from pyplay.report.shown import join_names
from pyplay.state.plan.render.approval import check_can_ask, is_confirmed
from pyplay.state.plan.render.plan_text import pluralize
from pyplay.state.recording.controller.opening import check_recorded_key, locks_of
from pyplay.state.recording.edit.editing import check_exists, matches
from pyplay.tasks.contract.terminal import ControllerTerminal
lazy from pyplay.run.project import Project

_LIST_HINT = "`pyplay runs applied` lists the runs and their stacks"


def purge(
    project: Project,
    ledger: Ledger,
    names: Sequence[str],
    keep: int,
    *,
    auto_approve: bool,
    show: Callable[[str], None],
) -> int:
    """Show what a purge deletes, confirm that with the user, and delete it. Return the exit code.

    Raises AuthorError.
    """
    is_check = project.request.check
    if not (is_check or auto_approve):
        check_can_ask((), "add --auto-approve, or use --check to see what would be deleted")
    check_exists(ledger)
    with locks_of(project, ledger, "ledger purge") as locks:
        locks.take([] if is_check else [WORKSPACE])
        check_recorded_key(ledger)
        planned = Purge(ledger, names, keep, project.request.stack)
        deletions = list(planned.deletions())
        for line in (*(deletions or ["No revision or undo data is left to delete."]), *planned.remainders()):
            show(line)
        if is_check:
            return 0
        if deletions and not (auto_approve or is_confirmed(ControllerTerminal(), "Delete this permanently?")):
            show("Nothing was deleted.")
            return 1
        # Even without `deletions`, this finishes an interrupted purge, and deletes the data of forgotten resources.
        has_unreadable = purge_runs(ledger, [run.name for run in planned.runs], planned.removals)
        drop_revisions(ledger, planned.revisions)
    ledger.database.erase_deleted()
    if has_unreadable:
        show("Some saved contents are encrypted with another key. They stay, and so do old module arguments.")
    show("Purged. Backups of the ledger and the history (`pyplay runs delete`) are not changed.")
    return 0


def _hosts_behind(runs: Sequence[RunRecord]) -> set[str]:
    """Return the hosts of `runs` on which no apply of their newest revision has completed."""
    newest = next((run.revision for run in reversed(runs) if run.revision), None)
    completed = (set(run.seen).difference(run.incomplete) for run in runs if run.revision == newest)
    return {host for run in runs if run.revision for host in run.seen}.difference(*completed)


class Purge:
    """What a purge deletes: the runs `names`, or else all but the newest `keep` runs of each stack (or of `stack`).

    Attributes:
        runs: The runs that are purged.
        revisions: The names of the revisions that are deleted.
        removals: The writes that delete superseded values, and the records of replaced machines and ended stacks.
    """

    def __init__(self, ledger: Ledger, names: Sequence[str], keep: int, stack: str | None) -> None:
        self._ledger = ledger
        self._with_records = runs_with_records(ledger)
        self._stored_revisions = set(REVISION.names(ledger))
        renamings = MOVES.read_all(ledger)
        self._stacks: defaultdict[str, list[RunRecord]] = defaultdict(list)
        for run in read_runs(ledger):
            self._stacks[present_stack(run, renamings)].append(run)
        if stack is not None:
            self._stacks = defaultdict(list, {stack: self._runs_of(stack)})
        self.removals = Transaction()
        self._read_entries(stack)
        self._replaced_entry_count = 0
        self._forgotten: list[LedgerEntry] = []

        if names:
            selected = {self._find(name).stands_for for name in names}  # a prune's changes are stored under its apply
        else:
            selected = {run.name for runs in self._stacks.values() for run in self._all_but_newest(runs, keep)}
            self._remove_replaced_machines(stack)
            if not keep:  # only then forget what a destroy has left: a run that stays may need it for its undo
                self._forgotten = [entry for entry in self._left if self._has_ended(entry.ended[0].stack)]
                self.removals.remove += self._forgotten
        self._needed_by = self._needed_revisions(selected, is_by_name=bool(names))
        self._selected = [run for runs in self._stacks.values() for run in runs if run.name in selected]
        self._selected_revisions = self._stored_revisions.intersection(run.revision for run in self._selected)
        self.revisions = self._selected_revisions - self._needed_by.keys()
        self.runs = [run for run in self._selected if self._losses(run) or (run.revision and not run.purged)]
        self._is_partial = bool(names or keep)

    def _needed_revisions(self, selected: set[str], *, is_by_name: bool) -> dict[str, RunRecord]:
        """Return, for each revision that stays when the `selected` runs are purged, the newest run that needs it."""
        users: dict[str, RunRecord] = {}
        for stack, runs in self._stacks.items():
            users |= {run.revision: run for run in runs if run.name not in selected and not run.purged}
            newest = next((run for run in reversed(runs) if run.revision), None)
            # A stack that is in use keeps its newest revision, unless the user has named that run.
            if newest and not self._has_ended(stack) and not (is_by_name and newest.name in selected):
                users[newest.revision] = newest
        return users

    def _runs_of(self, stack: str) -> list[RunRecord]:
        if stack not in self._stacks:
            hint = did_you_mean(stack, list(self._stacks)) or _LIST_HINT
            raise OptionsError.of("unknown-run", f"the ledger has no run of the stack {stack}", help=hint)
        return self._stacks[stack]

    def _find(self, name: str) -> RunRecord:
        runs = sorted((run for runs in self._stacks.values() for run in runs), key=lambda run: run.name)
        found = runs[-1:] if name == "last" else [run for run in runs if name and run.has_name(name)]
        if len({run.stands_for for run in found}) != 1:  # a prune stands for its apply
            message = f"the ledger has {'several runs' if found else 'no run'} '{name}'"
            raise OptionsError.of("unknown-run", message, help=_LIST_HINT)
        return found[0]

    def _all_but_newest(self, runs: Sequence[RunRecord], keep: int) -> Sequence[RunRecord]:
        """Return `runs` without the newest `keep`. Those that have stored nothing, such as an undo, do not count."""
        storing = [run for run in runs if run.name in self._with_records or run.revision in self._stored_revisions]
        return storing[:-keep] if keep else storing

    def _read_entries(self, stack: str | None) -> None:
        """Collect what the entries of `stack`, or of all stacks, mean for the purge."""
        self._without_claims = set(self._ledger.stacks())  # the stacks that once had claims, and now have none
        self._hosts: defaultdict[str, set[str]] = defaultdict(set)  # by stack
        self._left: list[LedgerEntry] = []  # what a prune or destroy left on its host
        self._with_original: list[Key] = []  # the resources whose state before pyplay is saved
        self._with_old_edits: list[Key] = []  # those whose earlier versions a prune needs
        for scope in self._ledger.scopes(stack):
            entries = self._ledger.entries(scope)
            selected = [entry for entry in entries.values() if matches(entry, (), stack)]
            managed = [entry for entry in selected if entry.claims]
            self._without_claims.difference_update(claim.stack for entry in managed for claim in entry.claims)
            for claim in (claim for entry in managed for claim in entry.claims):
                self._hosts[claim.stack].add(claim.host)
            self._left += (entry for entry in selected if entry.ended)
            self._with_original += (each.shown for each in managed if each.ownership is Ownership.ADOPTED and each.kept)
            self._with_old_edits += drop_superseded(self._ledger, entries, managed, self.removals)

    def _has_ended(self, stack: str) -> bool:
        """Whether `stack` was destroyed or forgotten."""
        return stack in self._without_claims

    def _remove_replaced_machines(self, stack: str | None) -> None:
        def is_removed(entry: LedgerEntry) -> bool:
            return stack is None or all(claim.stack == stack for claim in entry.last_claims)

        for stored in REPLACED_MACHINE.all_stored(self._ledger):
            kept = [entry for entry in stored.value.entries if not is_removed(entry)]
            self._replaced_entry_count += len(stored.value.entries) - len(kept)
            stored.write(stored.value._replace(entries=kept), self.removals)

    def _losses(self, run: RunRecord) -> list[str]:
        """Return a phrase for each thing that `run` loses in the purge."""
        losses: list[str] = []
        if run.name in self._with_records:
            losses.append("its undo data, so it cannot be undone or rolled back")
        if run.revision in self.revisions:
            losses.append(f"its revision {run.revision[:12]}, so no rollback can return to it")
        return losses

    def deletions(self) -> Iterator[str]:
        """Yield a line for each thing that is deleted."""
        for run in self.runs:
            if losses := self._losses(run):
                yield f"Run {run.name} ({run.operation} {run.stack}) loses {'; and '.join(losses)}."
        if keys := sorted(str(entry.shown) for entry in self._forgotten):
            yield f"The ledger forgets {pluralize(len(keys), 'resource')} that a destroy left: {join_names(keys)}."
        if count := self._replaced_entry_count:
            yield f"The ledger forgets {pluralize(count, 'resource')} of machines that were replaced."

    def remainders(self) -> Iterator[str]:
        """Yield a line for each kind of data that stays, and may hold an old value."""
        for revision in sorted(self._selected_revisions - self.revisions):
            user = self._needed_by[revision]
            yield f"Kept: the revision {revision[:12]}, because run {user.name} ({user.stack}) uses it."
        for stack, runs in self._stacks.items():
            if hosts := sorted(_hosts_behind(runs) & self._hosts[stack]):
                yield f"Kept: old arguments of {stack} on {join_names(hosts)}, which missed its newest revision."
        first = min((run.name for run in self._selected), default="")
        purged = {run.name for run in self._selected}
        later = (run.name for runs in self._stacks.values() for run in runs if is_before(first, run.name))
        if self._is_partial and (names := sorted(self._with_records.intersection(later) - purged)):
            yield f"Kept: the undo data of {join_names(names)}, which may hold any earlier value."
        if keys := sorted(map(str, self._with_original)):
            yield f"Kept: the original state of {join_names(keys)}, which a prune or destroy restores."
        if keys := sorted(map(str, self._with_old_edits)):
            yield f"Kept: the earlier versions of {join_names(keys)}, without which a prune could not revert them."
        forgotten = {entry.key for entry in self._forgotten}
        if keys := sorted(str(entry.shown) for entry in self._left if entry.key not in forgotten):
            yield f"Kept: the records of {join_names(keys)}, which a prune or destroy left on the host."
        if scopes := INTENT.names(self._ledger):
            yield f"Kept: the changes of an interrupted apply on {join_names(scopes)}. Apply again, and then purge."
        if playsets := sorted({name.split()[1] for name in self._stored_revisions if name.startswith("playset ")}):
            yield f"Kept: the snapshots that these playsets use or can roll back to: {join_names(playsets)}."
