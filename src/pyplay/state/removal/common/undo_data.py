"""Read the undo data of a removal from the ledger.

The host uses it to restore the resource, and to check that nobody else has changed it. Some values are encrypted. If
their key is not available, they are replaced by the values with which the host deletes the least.
"""

from functools import reduce

from pyplay.ledger.resources.kept import merge_undo_data, parse_undo_data, with_texts
from pyplay.ledger.resources.model import Attributes
from pyplay.ledger.resources.undo_data import UndoData
from pyplay.state.removal.common.undo_rules import bare_name
lazy from pyplay.ledger.store.sql import Ledger
lazy from pyplay.state.plan.model.removals import Removal

_CAUTIOUS_UNDO_DATA: UndoData = {
    "written": False,  # pyplay has not written the file's content, so the file is not deleted
    "content": False,  # there is no former content to restore
    "configured": True,  # the package's configuration was there before, so it is not purged
    "directory": "used",  # the checkout's directory held files before, so it is not emptied
}


def undo_data_of(ledger: Ledger, removal: Removal) -> UndoData:
    """Return the undo data of the changes that `removal` reverts."""
    contents = [ledger.content(digest) for digest in removal.undo_digests]
    if None in contents:
        return _CAUTIOUS_UNDO_DATA
    undo_data = reduce(merge_undo_data, map(parse_undo_data, contents), UndoData())
    try:
        undo_data = with_texts(ledger, undo_data)
    except LookupError:
        return _CAUTIOUS_UNDO_DATA
    undecryptable = undo_data.get("lost", ())
    cautious: UndoData = {"content": False} if "content" in undecryptable else {}
    # Without `written`, the host compares the file with the digest in the ledger's entry. That is as good for a copy,
    # since its task has set the whole content.
    if "written" in undecryptable and not _is_copied(removal):
        cautious["written"] = False
    return cautious | undo_data


def _is_copied(removal: Removal) -> bool:
    """Whether the file's recorded content came from `copy` or `template`, and not from drift that was accepted."""
    copies = (claim for claim in removal.claims if bare_name(claim.module) == "copy")
    return not removal.entry.accepted and any("content" in claim.watched for claim in copies)


def applied_and_former(removal: Removal, undo_data: UndoData) -> tuple[Attributes | None, Attributes | None]:
    """Return the attributes with which pyplay has left the resource, and those that `removal` restores.

    If a task has set only a file's mode, and somebody else its owner, the owner is not restored.
    """
    entry = removal.entry
    former = removal.former
    applied = entry.attributes
    if entry.key.kind == "path" and applied is not None and "altered" in undo_data:
        altered = undo_data["altered"]  # the attributes that pyplay has changed, with their new values
        applied = {**applied, **altered}
        if former:
            untouched = [name for name in ("owner", "group", "mode") if name not in altered and applied.get(name)]
            former = {**former, **{name: applied[name] for name in untouched}}
    return applied, former
