"""The resource of the module `pyplay.builtin.data`: a value that exists only in the ledger, not on any host."""

from __future__ import annotations

import hashlib
from typing import TYPE_CHECKING, Any

from pyplay.actions.base import ActionRefused
from pyplay.ledger.codec import dumps
from pyplay.ledger.resources.model import Resource, ResourceId
from pyplay.planning.model.replacements import change_for
from pyplay.planning.model.values import to_stored
from pyplay.planning.record.examine import Finding

if TYPE_CHECKING:
    from collections.abc import Iterable

    from pyplay.ledger.model import LedgerEntry


def data_finding(value: Any, name: str, recorded: Iterable[LedgerEntry]) -> Finding:
    """Compare `value` with the last applied value, and report the difference as a module call would.

    `recorded` holds the task's ledger entries. `name` identifies the resource if it is new. Raises ActionRefused if the
    recorded value cannot be decrypted.
    """
    entry = next((each for each in recorded if each.key.kind == "data"), None)
    if entry is not None and not entry.is_readable:
        raise ActionRefused("the last applied value is encrypted with another key")
    before = entry.attributes if entry else None
    after = {"content": hashlib.sha256(dumps(to_stored(value)).encode()).hexdigest()}
    change = change_for(exists=before is not None, replaces=False, create_first=False, differs=before != after)
    resource = Resource(
        id=entry.key.id if entry else ResourceId("data", name), change=change, before=before, after=after
    )
    return Finding({"changed": resource.changes}, (resource,))
