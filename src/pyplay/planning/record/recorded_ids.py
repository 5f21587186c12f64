"""Decide which recorded cloud resource a task means, so that `cloud_calls` can give its id to the module.

Say that the task "Machine" has created the instance `web`. If the task is renamed, the instance's name still finds it.
If the instance is renamed to `web-01`, the task's address does. A wrong match would rename another machine, so an
address is not used if only its position tells the task from another one.
"""

from __future__ import annotations

import re
from typing import TYPE_CHECKING, NamedTuple

from pyplay.ledger.resources.cloud import ById, texts_at
from pyplay.ledger.resources.declarations import has_any_value
from pyplay.planning.record.protocol import IDS
from pyplay.source.blocking import refuse_ahead

if TYPE_CHECKING:
    from pyplay.ledger.model import Claim
    from pyplay.ledger.resources.declarations import Declaration
    from pyplay.ledger.store.sql import Ledger
    from pyplay.source.shapes import ModuleOptions
    from pyplay.tasks.item_run import ItemRun

_POSITION = re.compile(r"#\d+")  # in an address, it tells tasks of the same name apart


class _Record(NamedTuple):
    id: str
    claim: Claim
    args: ModuleOptions | None


class RecordedIds:
    """The ids of one stack, as they were when the run first needed them. Raises LedgerError."""

    def __init__(self, ledger: Ledger, stack: str) -> None:
        self._ledger, self._stack = ledger, stack
        self._records: dict[tuple[str, str, str], list[_Record]] = {}  # by scope, kind and host
        self._names: dict[tuple[str, str], str] = {}  # the name that this run gives each resource, by host and id

    def candidates(
        self, declaration: Declaration, args: ModuleOptions, item: ItemRun, key: str
    ) -> dict[str, list[str]]:
        """Return the value of `CANDIDATES` for a call by `item`, whose `Claimant.key` is `key`.

        A resource that was recorded under the call's name comes first, so that a task may be renamed. Otherwise the
        task keeps its resource, which may thus be renamed.
        """
        refuse_ahead()  # the earlier task gets a resource that two tasks could keep
        table, host, address = ById(**declaration.by_id), item.host, item.task.address
        if not table.result or any(texts_at(args, option) for option in table.selectors):
            return {}
        name, terms = table.name_in(args), table.search_terms(args)
        records = self._records_of(declaration.cloud_scope(args), declaration.kind, host)
        taken = {each.id for each in records if name and self._names.get((host, each.id), name) != name}
        free = [each for each in records if each.id not in taken]
        own = [each for each in free if (each.claim.address, each.claim.item) == (address, key)]
        if own and _is_positional(item, key, records):
            own = []
        ids = [each.id for each in (free if name else own) if each.args and table.search_terms(each.args) == terms]
        if not ids and own and not has_any_value(args, declaration.absent):
            latest = (own[0].args or {}).get(IDS) or [own[0].id]  # older claims are those of orphans
            ids = [each.id for each in own if each.id in latest]
        if name:
            self._names.update(((host, each), name) for each in ids)
        return {"ids": list(dict.fromkeys(ids)), "taken": sorted(taken)}

    def _records_of(self, scope: str, kind: str, host: str) -> list[_Record]:
        """Return the claims on existing resources, newest first."""
        if (scope, kind, host) not in self._records:
            records = [
                _Record(entry.key.identity, claim, self._ledger.arguments(claim.arguments))
                for entry in self._ledger.entries(scope).values()
                if entry.key.kind == kind and entry.attributes is not None and entry.is_named
                for claim in entry.claims
                if (claim.stack, claim.host) == (self._stack, host) and claim.present
            ]
            records.sort(key=lambda each: (each.claim.run, each.claim.order), reverse=True)
            self._records[scope, kind, host] = records
        return self._records[scope, kind, host]


def _is_positional(item: ItemRun, key: str, records: list[_Record]) -> bool:
    """Whether the item's address may have been that of another item, because only their order tells them apart."""
    address = item.task.address
    addresses = {task.address for task in item.context.tasks.values()}
    addresses.update(each.claim.address for each in records)
    stem = _POSITION.sub("", address)
    is_unlabelled = bool(item.item_vars) and not key.strip("[]")
    return is_unlabelled or any(other != address and _POSITION.sub("", other) == stem for other in addresses)
