"""Call a cloud module so that it keeps acting on the same resource, and report that resource by its id.

A module such as `ec2_instance` searches by name. If the user renames the instance, it finds nothing and starts a second
one. It is therefore told the ids that the ledger has recorded. One call of the task becomes these:

1. The module's `_info` companion reads the recorded ids.
2. The module runs in check mode, if it has one. Without ids, that shows what its own search finds.
3. It runs for real, unless this is a plan or the prediction differs from the approved one.
4. If something has changed, the companion reads the resources again.

A resource counts as created only if the search has found nothing, so pyplay never owns what was there before.
`ledger.resources.cloud` describes the table that says how to do all this for a module.
"""

from __future__ import annotations

import hashlib
from typing import TYPE_CHECKING, Any, Protocol

from pyplay.ledger.resources.cloud import ById, texts_at, value_at
from pyplay.ledger.resources.declarations import has_any_value
from pyplay.ledger.resources.entries import BadEntryError, resources_of
from pyplay.ledger.resources.kept import PLACE
from pyplay.ledger.resources.model import Attributes, Change
from pyplay.planning.record.protocol import CANDIDATES, CERTAIN, IDS
from pyplay.source.blocking import refuse_ahead
from pyplay.source.shapes import is_list
from pyplay.startup.dataclass import replace

if TYPE_CHECKING:
    from collections.abc import Awaitable, Mapping, Sequence

    from pyplay.ledger.resources.declarations import Declaration
    from pyplay.ledger.resources.model import Resource
    from pyplay.planning.model.steps import Call
    from pyplay.planning.record.protocol import Finding
    from pyplay.source.shapes import ModuleOptions

_MAX_COUNT = 1000  # the most new resources that a plan lists for one call


class Send(Protocol):
    """Makes one module call. Only the `real` one has the task's options; any other is made in check mode."""

    def __call__(self, name: str, args: ModuleOptions, *, real: bool = False) -> Awaitable[Finding]:
        """Return the call's outcome."""
        ...


class _ProbeError(Exception):
    """A call that only reads has failed."""

    def __init__(self, finding: Finding) -> None:
        self.finding = finding


class CloudCall:
    """One call of `module`. `args` may hold `IDS` or `CANDIDATES`."""

    def __init__(self, send: Send, module: str, declaration: Declaration, args: ModuleOptions) -> None:
        self._send, self._module, self._kind = send, module, declaration.kind
        self._table = ById(**declaration.by_id)
        self._args = {name: value for name, value in args.items() if name not in (IDS, CANDIDATES)}
        self._exact_ids: list[str] = list(args.get(IDS) or ())
        self._candidates: Mapping[str, Sequence[str]] | None = args.get(CANDIDATES)
        self._scope = declaration.cloud_scope(self._args)
        self._present = not has_any_value(self._args, declaration.absent)
        self._wanted = self._table.wanted(self._args)
        self._selected: list[str] = []  # the ids that the module is told
        self._before: dict[str, Any] = {}  # the descriptions, by id
        self._last_read: Finding | None = None

    async def run(self, *, check: bool, approved: Call | None, needs_result: bool) -> Finding:
        """Make the call, or only predict it if `check` is set. It is not made unless it matches `approved`.

        `needs_result` says that later tasks read the module's result.
        """
        refuse_ahead()
        try:
            predicted = await self._predict(needs_result=needs_result)
        except _ProbeError as error:
            # Without its recorded id, the module could make a second resource.
            if self._exact_ids or (self._candidates or {}).get("ids") or (approved and approved.resources):
                return replace(error.finding, result={**error.finding.result, "changed": False})
            return await self._run_untracked(error.finding)
        if check or (self._exact_ids and not self._before):
            return predicted
        if approved is not None:
            if _summary(approved.resources) != _summary(predicted.resources):
                return replace(predicted, result={"failed": True, "changed": False}, contradicted=True)
            if self._table.result and not predicted.result.get("changed"):
                return predicted
        finding = await self._carry_out(predicted)
        has_made = any(each.changes and each.after is not None for each in finding.resources)
        if has_made and self._table.place and (place := await self.place()):
            resources = (replace(each, kept={**each.kept, PLACE: place}) for each in finding.resources)
            finding = replace(finding, resources=tuple(resources))
        return replace(finding, machine=finding.machine or predicted.machine)

    async def place(self) -> str:
        """Return a digest of the account and region to which the call leads, or "" if the cloud does not tell."""
        answers: list[list[str]] = []
        for module, path in self._table.place.items():
            result = (await self._send(module, self._table.connecting(self._args))).result
            answers.append(sorted(set(texts_at(result, path))))
        return hashlib.sha256(ascii(answers).encode()).hexdigest()[:16] if all(answers) else ""

    async def _run_untracked(self, failed: Finding) -> Finding:
        """Make the call as a plain run would, with a warning, because the search for its resources has `failed`."""
        finding = await self._send(self._module, self._args, real=True)
        if not finding.result.get("failed"):
            warning = f"cannot tell which resources {self._module} manages: {failed.result.get('msg')}"
            finding.result["warnings"] = [*finding.result.get("warnings", ()), warning]
        return finding

    async def _probe(self, module: str, args: ModuleOptions) -> Finding:
        finding = await self._send(module, args)
        if finding.result.get("failed") or finding.result.get("skipped"):
            raise _ProbeError(replace(finding, result={**finding.result, "failed": True, "skipped": False}))
        return finding

    async def _read(self, ids: Sequence[str]) -> dict[str, Any]:
        """Return the descriptions of those of `ids` that exist, in the same order."""
        if not ids:
            return {}
        table = self._table
        self._last_read = await self._probe(table.read, table.reading(self._args, ids))
        found = value_at(self._last_read.result, table.found)
        by_id = {"".join(texts_at(each, table.id)): each for each in found} if is_list(found) else {}
        return {name: by_id[name] for name in ids if name in by_id}

    async def _predict(self, *, needs_result: bool) -> Finding:
        """Find the resources, and return what the call would do to them."""
        table, candidates = self._table, self._candidates or {}
        named = [] if table.result else texts_at(self._args, table.name)
        self._before = await self._read(self._exact_ids or named or candidates.get("ids", ()))
        if not self._exact_ids:
            usable = [name for name, each in self._before.items() if table.can_become(each, self._args)]
            self._before = {name: self._before[name] for name in (usable if table.count else usable[:1])}
        self._selected = list(self._before)
        gone = [self._entry(name, None, None) for name in self._exact_ids if name not in self._before]
        if self._last_read is not None and gone and not self._before:
            return self._with_entries(replace(self._last_read, result={"changed": False}), gone)
        if self._last_read is not None and named:
            return self._predict_from_fields(self._last_read, named[0], needs_result=needs_result)
        dry = await self._probe(self._module, table.selecting(self._args, self._selected))
        found = texts_at(dry.result, table.result)
        if not self._selected:
            self._before = await self._read([name for name in found if name not in candidates.get("taken", ())])
        new = self._new_names() if dry.result.get("changed") or found else []
        changed = dry.result["changed"] = bool(dry.result.get("changed") or new)
        all_if_changed = list(self._before) if changed else []
        removed = texts_at(dry.result, table.removed) if self._present else all_if_changed
        # If several resources are managed, the module does not say which of them change.
        explained = new or removed or any(self._state(each) != self._wanted for each in self._before.values())
        entries = [*gone, *(self._entry(name, None, self._wanted) for name in new)]
        for name, each in self._before.items():
            state = self._wanted if changed else self._state(each)
            after = None if name in removed else state
            entries.append(self._entry(name, each, after, changes=changed and not explained))
        if self._candidates is None and not self._exact_ids and not new:
            # This tells the recovery of an interrupted apply that nothing exists under the provisional name.
            entries.append(self._entry(self._provisional_name(1), None, None) | {"change": "read"})
        if self._candidates is not None and changed and not (new or removed):
            dry.result[CERTAIN] = table.result.partition("|")[0]
        return self._with_entries(dry, entries)

    def _predict_from_fields(self, read: Finding, name: str, *, needs_result: bool) -> Finding:
        """Predict the call of a module without check mode. What the fields cannot show counts as an action."""
        entry = self._entry(name, self._before.get(name), self._wanted if self._present else None)
        is_unknown = self._present and (needs_result or not self._table.is_predictable(self._args))
        return self._with_entries(replace(read, result={"changed": entry["change"] != "none" or is_unknown}), [entry])

    def _count(self) -> int:
        count = "".join(texts_at(self._args, self._table.count))
        return max(int(count), 1) if count.isdecimal() else 1

    def _new_names(self) -> list[str]:
        numbers = range(len(self._before) + 1, min(self._count(), _MAX_COUNT) + 1)
        return list(map(self._provisional_name, numbers)) if self._present else []

    def _provisional_name(self, number: int) -> str:
        """Return the identity under which a plan lists a resource that has no id yet."""
        return f"{self._table.name_in(self._args)} (new{f' {number}' if number > 1 else ''})".lstrip()

    async def _carry_out(self, predicted: Finding) -> Finding:
        """Make the real call, and return it with what it has done to each resource."""
        table, args = self._table, self._table.selecting(self._args, self._selected)
        if self._present and 0 < len(self._selected) < self._count():
            # A call that both updates and creates may return only the ids that it was told.
            await self._send(self._module, {**args, table.count: len(self._selected)}, real=True)
        finding = await self._send(self._module, args, real=True)
        result = finding.result
        if "ansible_job_id" in result:
            return finding
        returned = texts_at(result, table.result) if table.result else texts_at(self._args, table.name)
        ids = list(dict.fromkeys((*self._before, *returned)))
        may_create = any(each.change is Change.CREATE for each in predicted.resources)
        changed = bool(result.get("changed"))
        try:
            now = await self._read(ids) if changed or result.get("failed") else self._before
        except _ProbeError:
            now = {}
        if changed and not result.get("failed"):  # a cloud may take a while to show a change
            removed = texts_at(result, table.removed) if self._present else ids
            expected = [name for name in ids if name not in removed and (table.result or name in now or self._before)]
            after = {name: self._state(now[name]) if name in now else self._wanted for name in expected}
        else:
            after = {name: self._state(now.get(name, each)) for name, each in self._before.items()}
        entries = [
            self._entry(name, self._before.get(name), after.get(name), now=now.get(name))
            for name in ids
            if name in self._before or (may_create and name in after)
        ]
        if changed and all(entry["change"] == "none" for entry in entries):
            entries = [entry | {"change": "update"} for entry in entries]
        remaining = [entry["id"] for entry in entries if entry["after"] is not None]
        return replace(self._with_entries(finding, entries), ids=tuple(remaining or self._before))

    def _state(self, description: Any) -> dict[str, Any]:
        return self._table.actual(description, self._args)

    def _entry(
        self, name: str, description: Any, after: Attributes | None, *, changes: bool = False, now: Any = None
    ) -> dict[str, Any]:
        """Return the entry of a resource. `description` is from before the call, and `now` from after it."""
        before = None if description is None else self._state(description)
        if before is None:
            change = "none" if after is None else "create"
        elif after is None:
            change = "remove"
        else:
            change = "update" if changes or before != after else "none"
        needs = [
            [kind, each] for kind, path in self._table.needs.items() for each in texts_at(now or description, path)
        ]
        return {
            "kind": self._kind, "id": name, "endpoint": self._scope, "change": change, "before": before, "after": after,
            "needs": needs, "opaque": change in ("create", "remove"),
        }  # fmt: skip

    def _with_entries(self, finding: Finding, entries: list[dict[str, Any]]) -> Finding:
        try:
            resources = resources_of(entries)
        except BadEntryError as error:
            finding.result.update(failed=True, msg=f"the module reported invalid resources: {error}")
            return finding
        return replace(finding, resources=resources, ids=tuple(self._before))


def _summary(resources: Sequence[Resource]) -> dict[Any, Any]:
    return {each.id: (each.change, each.before) for each in resources if each.change is not Change.READ}
