"""Probe the removals of a prune or destroy, among which may be resources that existed before the first apply."""

from __future__ import annotations

from typing import TYPE_CHECKING

from pyplay.base.dataclass import replace
from pyplay.ledger.runs import read_runs
from pyplay.plan.model.removals import Disposition
from pyplay.removal.common.dispositions import left_in_place
from pyplay.removal.execute.probing import probe

if TYPE_CHECKING:
    from collections.abc import Sequence

    from pyplay.ledger.model import Key
    from pyplay.ledger.store.sql import Ledger
    from pyplay.plan.model.removals import Removal
    from pyplay.removal.execute.remover import Remover


def probe_orphans(remover: Remover, removals: Sequence[Removal], *, diff: bool) -> list[Removal]:
    """Like `probe`. A line that stays because it existed before gets the diff of its removal, which has its text."""
    probed = probe(remover, without_own_text(remover.ledger, removals), diff=diff)
    # A host refuses to delete a file that a package ships. If pyplay has changed it, it is restored as usual.
    if refused := {each.key for each in probed if each.existing and each.remains and _was_changed(each)}:
        removals = [_restoring(each) if each.key in refused else each for each in removals]
        probed = probe(remover, without_own_text(remover.ledger, removals), diff=diff)
    lines = [each for each in probed if each.key.kind == "part" and each.advice.existing_name]
    trials = [replace(each, disposition=Disposition.REMOVE) for each in lines if each.entry.may_show_text]
    diffs = {each.key: each.probe.diff for each in probe(remover, trials, diff=True)}
    return [each.with_probe(diff=diffs[each.key]) if each.key in diffs else each for each in probed]


def without_own_text(ledger: Ledger, removals: Sequence[Removal]) -> list[Removal]:
    """Return `removals`, of which none restores a text that a task had declared, such as a rotated password.

    Up to 0.9, such a text was saved as the original. Only the change records of those runs show where it came from.
    """
    former_texts: dict[Key, object] = {}
    for removal in removals:
        text = (removal.former or {}).get("content")
        if removal.changes and text and text != (removal.entry.attributes or {}).get("content"):
            former_texts[removal.key] = text
    old_runs = [run for run in read_runs(ledger) if not run.revision] if former_texts else []
    own: set[Key] = set()
    for entry in (change.previous for run in old_runs for change in ledger.changes(run.name)):
        if entry and entry.key in former_texts and not entry.accepted:
            is_declared = any(claim.present and "content" in claim.watched for claim in entry.claims)
            if is_declared and (entry.attributes or {}).get("content") == former_texts[entry.key]:
                own.add(entry.key)
    reason = "its earlier text was the playbook's own, so it is not restored"
    return [
        left_in_place(replace(each, former=None, kept=()), reason) if each.key in own else each for each in removals
    ]


def _was_changed(removal: Removal) -> bool:
    """Whether pyplay has changed a path, and has saved what it was before."""
    return removal.key.kind == "path" and bool(removal.entry.original and removal.kept)


def _restoring(removal: Removal) -> Removal:
    return replace(removal, disposition=Disposition.RESTORE, former=removal.entry.original, existing=False, force=False)
