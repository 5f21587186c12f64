"""Decide which recorded cloud resource a task means, so that `cloud_calls` can give its id to the module.

For example, the task "Machine" has created the instance `web`. If the task is renamed, the instance's name still finds
it. If the instance is renamed to `web-01`, the task's address does. A wrong match would rename another machine, so an
address is not used if only its position tells the task from another one.
"""

from __future__ import annotations

from typing import NamedTuple

from pyplay.base.blocking import refuse_ahead
from pyplay.base.source.shapes import ModuleOptions
from pyplay.language.playbook.addresses import Address
from pyplay.ledger.resources.cloud import ById, texts_at
from pyplay.ledger.resources.declarations import Declaration, has_any_value
from pyplay.state.calls.protocol import IDS
lazy from pyplay.ledger.model import Claim
lazy from pyplay.ledger.store.sql import Ledger
lazy from pyplay.tasks.item_run import ItemRun


class _Record(NamedTuple):
    """A cloud id, the claim of the task that manages it, and that task's arguments, if they are readable."""

    id: str
    claim: Claim
    args: ModuleOptions | None


class RecordedIds:
    """The ids of one stack, as they were when the run first needed them. Raises LedgerError."""

    def __init__(self, ledger: Ledger, stack: str) -> None:
        self._ledger = ledger
        self._stack = stack
        self._records: dict[tuple[str, str, str], list[_Record]] = {}  # by scope, kind and host
        self._names: dict[tuple[str, str], str] = {}  # the name that this run gives each resource, by host and id

    def candidates(
        self, declaration: Declaration, args: ModuleOptions, item: ItemRun, key: str
    ) -> dict[str, list[str]]:
        """Return the "ids" that a call by `item` should keep, and those that earlier tasks of the run have "taken".

        `key` names the loop item, and `declaration` is what `resources.yml` says about the module.

        A resource that was recorded under the call's name comes first, so that a task may be renamed. Otherwise the
        task keeps its resource, which may thus be renamed.
        """
        refuse_ahead()  # wait for the task's turn: the earlier task gets a resource that two tasks could keep
        table = ById(**declaration.by_id)  # says which options name the resource, and which result has its id
        host = item.host
        name_is_id = not table.result
        task_chooses_ids = any(texts_at(args, option) for option in table.selectors)  # as with `instance_ids`
        if name_is_id or task_chooses_ids:
            return {}
        name = table.name_in(args)
        records = self._records_of(declaration.cloud_scope(args), declaration.kind, host)
        # A resource is taken if this run has already given it another name.
        taken: set[str] = set()
        if name:
            taken = {record.id for record in records if self._names.get((host, record.id), name) != name}
        free = [record for record in records if record.id not in taken]
        of_task = [record for record in free if (record.claim.address, record.claim.item) == (item.task.address, key)]
        if of_task and _is_positional(item, key, records):
            of_task = []

        # First match by name, together with the options that no update can change. A call without a name can match only
        # the resources of its own task.
        terms = table.search_terms(args)
        eligible = free if name else of_task
        ids = [record.id for record in eligible if record.args and table.search_terms(record.args) == terms]
        # Then match by the task's address, but not for `state: absent`: with a new name, that must not remove the
        # resource which has the old one.
        if not ids and of_task and not has_any_value(args, declaration.absent):
            ids = _ids_of_last_call(of_task)
        if name:
            for cloud_id in ids:
                self._names[host, cloud_id] = name
        return {"ids": list(dict.fromkeys(ids)), "taken": sorted(taken)}

    def _records_of(self, scope: str, kind: str, host: str) -> list[_Record]:
        """Return the claims on existing resources, newest first."""
        if (scope, kind, host) not in self._records:
            records: list[_Record] = []
            for entry in self._ledger.entries(scope).values():
                exists = entry.attributes is not None
                has_readable_id = entry.is_named
                if entry.key.kind == kind and exists and has_readable_id:
                    records += [
                        _Record(entry.key.identity, claim, self._ledger.arguments(claim.arguments))
                        for claim in entry.claims
                        if (claim.stack, claim.host) == (self._stack, host) and claim.present
                    ]
            records.sort(key=lambda record: (record.claim.run, record.claim.order), reverse=True)
            self._records[scope, kind, host] = records
        return self._records[scope, kind, host]


def _ids_of_last_call(records: list[_Record]) -> list[str]:
    """Return the ids that a task managed last. Its older `records` are of resources that only await a prune."""
    newest = records[0]
    last_ids = (newest.args or {}).get(IDS) or [newest.id]
    return [record.id for record in records if record.id in last_ids]


def _is_positional(item: ItemRun, key: str, records: list[_Record]) -> bool:
    """Whether the item's address may have been that of another item, because only their order tells them apart."""
    address = item.task.address
    addresses = {task.address for task in item.context.tasks.values()}
    addresses.update(each.claim.address for each in records)
    stem = Address(address).stem
    is_unlabelled = bool(item.item_vars) and not key.strip("[]")  # a loop item without a name has the key "[]"
    return is_unlabelled or any(other != address and Address(other).stem == stem for other in addresses)
