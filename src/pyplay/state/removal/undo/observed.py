"""Work out the removals that restore the files which changed while a run's commands and third-party modules ran.

pyplay does not know what else such a task did. So an undo only lists its files, unless the user requests them or the
module's description says that the file is its whole effect. See `ledger.observed_files`.
"""

from collections import defaultdict
from collections.abc import Collection, Iterable, Iterator, Sequence
from itertools import pairwise

from pyplay.base.dataclass import replace
from pyplay.ledger.model import PLAIN_TEXT, ChangeRecord, Claim, Key, Observation, Ownership
from pyplay.ledger.resources.undo import UndoRule
from pyplay.report.shown import join_names
from pyplay.state.plan.model.removals import Disposition, Removal
from pyplay.state.recording.api import restored_task

RESTORE_FILES_OPTION = "--restore-files"
_MAX_LISTED = 20
_RESTORABLE = (Observation.OTHER_EFFECTS, Observation.WHOLE_EFFECT)


def task_of(claim: Claim) -> tuple[str, str, str]:
    """Return what the loop items of one task have in common on one host."""
    return claim.stack, claim.host, claim.address


def changed_database(records: Iterable[ChangeRecord]) -> Observation | None:
    """Return the database that the task of one of `records` has changed, if any."""
    return next((record.observation for record in records if record.observation not in _RESTORABLE), None)


def without_restored(records: Iterable[ChangeRecord], restored: Collection[tuple[str, str]]) -> Iterator[ChangeRecord]:
    """Yield `records`, except for the observed files of the `restored` tasks."""
    for record in records:
        # The file of a described module stays, so that an undo finds that the module's resource is reverted.
        if record.observation is not Observation.OTHER_EFFECTS or restored_task(record.entry.claims[0]) not in restored:
            yield record


def file_removals(records: Iterable[ChangeRecord]) -> list[Removal]:
    """Return for each file of `records` the removal that restores its state before the first of them."""
    by_file: defaultdict[Key, list[ChangeRecord]] = defaultdict(list)
    for record in records:
        by_file[record.entry.key].append(record)
    return [_removal(group) for group in by_file.values() if group[0].before or group[-1].entry.attributes]


def _removal(records: Sequence[ChangeRecord]) -> Removal:
    """Return the removal that reverts `records`, which are the changes of one file."""
    former, last = records[0].before, records[-1].entry
    # The first claim decides the user. That user has reported the former state, so no other user writes it.
    earliest_by_task = {task_of(claim): claim for record in reversed(records) for claim in record.entry.claims}
    first_claim = records[0].entry.claims[0]
    claims = (first_claim, *(claim for claim in earliest_by_task.values() if claim is not first_claim))
    secret = {name for record in records for name in record.entry.secret}
    if not all(record.entry.may_show_text for record in records):
        secret.discard(PLAIN_TEXT)
    ownership = Ownership.ADOPTED if former else Ownership.OWNED
    removal = Removal(
        entry=replace(last, ownership=ownership, original=former, claims=claims, secret=tuple(sorted(secret))),
        claims=claims,
        disposition=Disposition.RESTORE if former else Disposition.REMOVE,
        rule=UndoRule(remove=True, restore=True),
        former=former,
        found=former,
        undo_digests=tuple(record.kept for record in records if record.kept),
        returns=last.attributes is None,
    )
    if not all(record.entry.is_readable and not record.entry.claims[0].unreadable for record in records):
        reason = "the file's undo data is encrypted with another key"
        return replace(removal, disposition=Disposition.KEEP, reason=reason, sealed=True)
    if any(earlier.entry.attributes != later.before for earlier, later in pairwise(records)):
        reason = "this task changed the file more than once, and another task or program changed it in between"
        return replace(removal, disposition=Disposition.KEEP, reason=reason)
    return removal


def listing(records: Sequence[ChangeRecord]) -> str:
    """Return the line that names the files of `records`, which are those of one task."""
    names = join_names([removal.entry.label for removal in file_removals(records)], _MAX_LISTED)
    if database := changed_database(records):
        return f"files changed while the task ran (not restorable, because the {database} database changed): {names}"
    return f"files changed while the task ran: {names}" if names else ""
