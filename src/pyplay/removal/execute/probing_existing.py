"""Probe the removals of a prune or destroy, among which may be resources that existed before the first apply."""

from __future__ import annotations

from typing import TYPE_CHECKING

from pyplay.base.dataclass import replace
from pyplay.plan.model.removals import Disposition
from pyplay.removal.execute.probing import probe

if TYPE_CHECKING:
    from collections.abc import Sequence

    from pyplay.plan.model.removals import Removal
    from pyplay.removal.execute.remover import Remover


def probe_orphans(remover: Remover, removals: Sequence[Removal], *, diff: bool) -> list[Removal]:
    """Like `probe`. A line that stays because it existed before gets the diff of its removal, which has its text."""
    probed = probe(remover, removals, diff=diff)
    # A host refuses to delete a file that a package ships. If pyplay has changed it, it is restored as usual.
    if refused := {each.key for each in probed if each.existing and each.remains and _was_changed(each)}:
        removals = [_restoring(each) if each.key in refused else each for each in removals]
        probed = probe(remover, removals, diff=diff)
    lines = [each for each in probed if each.key.kind == "part" and each.advice.existing_name]
    trials = [replace(each, disposition=Disposition.REMOVE) for each in lines if each.entry.may_show_text]
    diffs = {each.key: each.probe.diff for each in probe(remover, trials, diff=True)}
    return [each.with_probe(diff=diffs[each.key]) if each.key in diffs else each for each in probed]


def _was_changed(removal: Removal) -> bool:
    """Whether pyplay has changed a path, and has saved what it was before."""
    return removal.key.kind == "path" and bool(removal.entry.original and removal.kept)


def _restoring(removal: Removal) -> Removal:
    return replace(removal, disposition=Disposition.RESTORE, former=removal.entry.original, existing=False, force=False)
