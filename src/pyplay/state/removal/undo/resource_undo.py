"""Make the removal that restores one resource, from the changes that a run has recorded of it.

If a run has created a file and then edited it, the removal deletes the file. If it has edited an existing file twice,
the removal restores the content from before the first edit. `run_undo` decides whether the removal may be made.
"""

from collections.abc import Iterable

from pyplay.base.dataclass import replace
from pyplay.base.state import is_before
from pyplay.ledger.model import ChangeRecord, LedgerEntry, Ownership
from pyplay.ledger.resources.kept import stored_undo_data
from pyplay.ledger.resources.kinds import kind_of
from pyplay.ledger.resources.model import Attributes, Change
from pyplay.ledger.resources.undo import UndoRule
from pyplay.remote.module_utils.resources.kinds import STILL_IN_FORCE
from pyplay.state.plan.model.removals import Disposition, Removal
from pyplay.state.removal.common.dispositions import Rules, own_disposition
from pyplay.state.removal.common.undo_data import undo_data_of
lazy from pyplay.ledger.store.sql import Ledger


def changes_among(records: Iterable[ChangeRecord]) -> list[ChangeRecord]:
    """Return the `records` that are about a host, without those that only confirm a removal."""
    return [record for record in records if record.change is not Change.NONE]


def restoring_removal(
    ledger: Ledger,
    run: str,
    current: LedgerEntry | None,
    records: list[ChangeRecord],
    rules: Rules,
    *,
    with_data: bool,
) -> Removal:
    """Return the removal that restores one resource to its state before the first change in `records`.

    `current` is its present entry in the ledger, if it has one.
    """
    if records[-1].is_removal and (current is None or not is_before(run, current.run)):
        # A prune or destroy has saved what the host had at that time, so no earlier undo data is needed.
        current = replace(records[-1].previous or records[-1].entry, run=run, kept="")
    current = current or records[-1].entry
    changes = changes_among(records)
    if not changes:  # the run has only dropped claims, which are restored without a call to the host
        return Removal(entry=current, claims=current.claims, disposition=Disposition.RELEASE, gone=True, returns=True)
    first = changes[0]
    last = changes[-1]
    was_created = first.before is None
    # Decide as if this run were the only one that had ever touched the resource.
    ownership = Ownership.OWNED if was_created else Ownership.ADOPTED
    entry = replace(current, ownership=ownership, original=first.before, attributes=_state_after(ledger, last))
    claims = (*first.entry.claims, *current.claims)
    removal = own_disposition(entry, claims, rules, with_data=with_data, undone=current)
    undo_digests = tuple(record.kept for record in records if record.kept)
    returns = not was_created and (last.is_removal or entry.attributes is None)
    was_file = "content" in (first.before or ()) and entry.key.kind == "path"
    found = first.before if was_file else None
    removal = replace(removal, found=found, undo_digests=undo_digests, returns=returns, remains=False)
    if not removal.sealed:  # `sealed`: what would revert it is encrypted with another key
        removal = _with_saved_data(ledger, removal)
    if was_created and entry.attributes is None:  # the run has removed it again
        return replace(removal, disposition=Disposition.RELEASE)
    return removal


def _state_after(ledger: Ledger, change: ChangeRecord) -> Attributes | None:
    """Return how `change` has left its resource.

    If somebody has run `chown` and no task manages the owner, the entry still has the old owner. So an attribute
    that the change has not altered is taken from what its task found on the host.
    """
    recorded = change.entry.attributes
    found = change.before
    if change.is_removal or recorded is None or found is None:
        return recorded
    # The undo data names the attributes that the change has altered. If it does not, all of them count as altered.
    altered = stored_undo_data(ledger, change.kept).get("altered", recorded)
    names = {"owner", "group", "mode"} if change.entry.key.kind == "path" else set(found)
    untouched = names.intersection(found, recorded).difference(altered)
    return {**recorded, **{name: found[name] for name in untouched}}


def _with_saved_data(ledger: Ledger, removal: Removal) -> Removal:
    """Return `removal`, extended to restore what only the run's undo data has.

    - The attributes in `kind.saved`, such as a password, of which the ledger's entry has only a digest.
    - The lines that a third-party module has edited in a file. The undo data then has the key "file".
    - A resource that the run has deleted (`removal.returns`).
    """
    rule = removal.rule
    kind = kind_of(removal.key.kind)
    former = removal.entry.original
    undo_data = undo_data_of(ledger, removal)
    if kind.saved and not isinstance(rule.restore, bool):  # `restore` lists the attributes that a module restores
        removal = replace(removal, rule=replace(rule, restore=(*rule.restore, *kind.saved)))
    if "file" in undo_data and not removal.has_destroy_false:
        removal = replace(removal, rule=UndoRule(remove=True, restore=True))  # by pyplay's code, not the module's
    elif not removal.returns:  # what `own_disposition` has decided stands
        return removal
    disposition = Disposition.REMOVE if former is None else Disposition.RESTORE
    return replace(removal, disposition=disposition, former=former, reason="")


def as_shown(ledger: Ledger, removal: Removal) -> Removal:
    """Return `removal` as the preview shows it. If its change has destroyed something, its reason says so."""
    # `loss` warns that a removal cannot be undone. That holds for every removal of an undo, so omit the warning.
    removal = replace(removal, loss="", remains=False)
    if removal.reason == STILL_IN_FORCE:  # the kernel had that value before the run, too
        removal = replace(removal, reason="")
    if removal.returns and removal.gone:  # `gone`: the host has nothing to revert, so it is restored already
        return replace(removal, disposition=Disposition.RELEASE)
    had_state = removal.former or kind_of(removal.key.kind).is_part  # a new line has changed its file
    is_restored = removal.returns or (had_state and (removal.changes or removal.gone))
    if is_restored and (loss := undo_data_of(ledger, removal).get("loss")):
        return replace(removal, reason=f"cannot be undone: {loss}", gone=False)
    return removal
