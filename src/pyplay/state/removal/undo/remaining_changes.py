"""Say which changes remain after an undo. If any does, the undo is incomplete.

A change remains if its removal keeps it. It remains in part if the removal restores the resource but has a `reason`,
which says what is lost.
"""

from collections import defaultdict
from collections.abc import Iterator, Sequence

from pyplay.base.dataclass import replace
from pyplay.ledger.model import Key
from pyplay.ledger.resources.kinds import kind_of
from pyplay.state.plan.model.removals import Disposition, Removal
from pyplay.state.removal.common.dispositions import keeps_change
from pyplay.state.removal.common.needs import needs_of
from pyplay.state.removal.undo.run_actions import has_reported_change
from pyplay.state.removal.undo.undo_blockers import is_by_product


def not_undone(removals: Sequence[Removal]) -> list[Removal]:
    """Return the changes that an undo does not revert, or reverts only in part.

    A task that has reported no change is never listed. By-products, such as a package's dependency, are listed only
    together with something else: by themselves, they do not make an undo incomplete.
    """
    kept = [each for each in filter(keeps_change, removals) if not each.is_action or has_reported_change(each)]
    partly_restored = [each for each in removals if each.reason and (_restores(each) or _stays_in_effect(each))]
    has_kept_more_than_by_products = any(each.returns or not is_by_product(each) for each in kept)
    if partly_restored or has_kept_more_than_by_products:
        return kept + partly_restored
    return []


def lost_paths(removals: Sequence[Removal]) -> dict[str, set[str]]:
    """Return, by scope, the files and links whose former state `removals` do not restore."""
    lost: defaultdict[str, set[str]] = defaultdict(set)
    for entry in (removal.entry for removal in not_undone(removals)):
        if entry.key.kind == "path" and entry.original and (entry.attributes or {}).get("type") != "directory":
            lost[entry.key.scope].add(entry.key.identity)
    return lost


def without_losses_in_checkouts(probed: Sequence[Removal]) -> Iterator[Removal]:
    """Yield `probed`, without reasons that no longer matter because the checkout around a path is removed anyway."""
    going = {each.key for each in probed if each.key.kind == "checkout" and each.disposition is Disposition.REMOVE}
    for removal in probed:
        above = needs_of(removal.key.id, ()) if going and _restores(removal) else ()
        if removal.gone and removal.key._replace(kind="checkout") in going:  # the checkout's own directory
            yield replace(removal, disposition=Disposition.RELEASE)
        elif any(Key(removal.key.scope, *need) in going for need in above):  # a restored path in the checkout
            yield replace(removal, reason="")
        else:
            yield removal


def _restores(removal: Removal) -> bool:
    """Whether `removal` restores its resource, or the file of which that is a part."""
    return removal.disposition is Disposition.RESTORE or (removal.changes and kind_of(removal.key.kind).is_part)


def _stays_in_effect(removal: Removal) -> bool:
    """Whether `removal` deletes a file whose effect may last, such as a running service. Its `reason` then says so."""
    return removal.disposition is Disposition.REMOVE and removal.key.kind == "path" and not removal.probe.contents
