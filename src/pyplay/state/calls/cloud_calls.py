"""Call a cloud module so that it keeps acting on the same resource, and report that resource by its id.

A module such as `ec2_instance` searches by name. If the user renames the instance, it finds nothing and starts a second
one. It is therefore told the ids that the ledger has recorded. One call of the task becomes these:

1. The module's `_info` companion reads the recorded ids.
2. The module runs in check mode, if it has one. Without ids, that shows what its own search finds.
3. It runs for real, unless this is a plan or the prediction differs from the approved one.
4. If something has changed, the companion reads the resources again.

A resource counts as created only if the search has found nothing, so pyplay never owns what was there before.

How to do all this for a module is in its `by_id` table (see `docs/internals/resources.md`). Most of its values are
dotted paths, such as `vpc.id`, which `texts_at` looks up in the arguments, in a result, or in the description that the
companion returns for one resource. Resources are built here as the JSON mappings that a host would send, and are
validated like those.
"""

from __future__ import annotations

import hashlib
from collections.abc import Awaitable, Iterator, Mapping, Sequence
from typing import Any, NamedTuple, Protocol

from pyplay.base.blocking import refuse_ahead
from pyplay.base.dataclass import replace
from pyplay.base.source.shapes import ModuleOptions, Result, is_list
from pyplay.ledger.resources.cloud import ById, texts_at, value_at
from pyplay.ledger.resources.declarations import Declaration, has_any_value
from pyplay.ledger.resources.entries import BadResourceError, resources_of
from pyplay.ledger.resources.model import Attributes, Change, Resource
from pyplay.state.calls.protocol import CANDIDATES, CERTAIN, IDS, Finding
lazy from pyplay.state.plan.model.steps import Call

type _ResourceJson = dict[str, Any]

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


class _Found(NamedTuple):
    """The resources of a call, as they are before it.

    Attributes:
        descriptions: What the `_info` companion says of each, by id.
        told_ids: The ids that the module is told. There are none if it searches by itself.
    """

    descriptions: Mapping[str, Any]
    told_ids: list[str]


class CloudCall:
    """One call of `module`. `args` may hold one of two pseudo-arguments, which the module never sees.

    `IDS` comes with a recorded call that is repeated, as for a removal. It must act on exactly those resources.
    `CANDIDATES` comes with a task's call. The call keeps those of the recorded "ids" that still fit its arguments, and
    does not claim the "taken" ones, which earlier tasks of the run have.
    """

    def __init__(self, send: Send, module: str, declaration: Declaration, args: ModuleOptions) -> None:
        self._send = send
        self._module = module
        self._kind = declaration.kind
        self._table = ById(**declaration.by_id)
        self._args = {name: value for name, value in args.items() if name not in (IDS, CANDIDATES)}
        self._exact_ids: list[str] = list(args.get(IDS) or ())
        self._candidates: Mapping[str, Sequence[str]] | None = args.get(CANDIDATES)
        self._scope = declaration.cloud_scope(self._args)  # the endpoint of its resources
        self._present = not has_any_value(self._args, declaration.absent)  # false for `state: absent`
        self._declared = self._table.wanted(self._args)  # the attributes that the arguments declare
        # `result` is the path of the ids in the module's result. A bucket has none, since its name is its id.
        self._name_is_id = not self._table.result  # such a module needs no check mode

    async def run(self, *, check: bool, approved: Call | None, needs_result: bool) -> Finding:
        """Make the call, or only predict it if `check` is set. It is not made unless it matches `approved`.

        `needs_result` says that later tasks read the module's result.
        """
        # If look-ahead has started this task early, it must start again after the earlier tasks.
        refuse_ahead()
        try:
            predicted, found = await self._predict(needs_result=needs_result)
        except _ProbeError as error:
            # The search for its resources has failed, so the module runs without tracking them.
            has_recorded_ids = self._exact_ids or (self._candidates or {}).get("ids")
            # But it must not run if it has known resources: without their ids, it could make a second one.
            if has_recorded_ids or (approved and approved.resources):
                return replace(error.finding, result={**error.finding.result, "changed": False})
            return await self._run_untracked(error.finding)
        if check or self._are_exact_ids_gone(found):
            return predicted
        if approved is not None:
            if _summary(approved.resources) != _summary(predicted.resources):
                return replace(predicted, result={"failed": True, "changed": False}, contradicted=True)
            if not self._name_is_id and not predicted.result.get("changed"):
                return predicted  # the module's own check mode has found nothing to do
        finding = await self._with_account(await self._make_call(predicted, found))
        return replace(finding, machine=finding.machine or predicted.machine)

    def _are_exact_ids_gone(self, found: _Found) -> bool:
        """Whether a repeated call has lost all its resources. It must not make others in their place."""
        return bool(self._exact_ids) and not found.descriptions

    async def _with_account(self, finding: Finding) -> Finding:
        """Return `finding` with the account and region noted in its resources, if it has created or updated one.

        With the credentials of another account, a resource would later seem to be gone. The note exposes that.
        """
        has_written = any(resource.changes and resource.after is not None for resource in finding.resources)
        # `place` names the modules, and the paths in their results, that tell the account and region.
        if has_written and self._table.place and (account := await self.account_digest()):
            resources = (
                replace(resource, undo_data={**resource.undo_data, "place": account}) for resource in finding.resources
            )
            return replace(finding, resources=tuple(resources))
        return finding

    async def account_digest(self) -> str:
        """Return a digest of the account and region to which the call leads, or "" if the cloud does not tell."""
        answers: list[list[str]] = []
        for module, path in self._table.place.items():
            connection_args = self._table.connecting(self._args)  # the task's credentials, region and the like
            result = (await self._send(module, connection_args)).result
            answers.append(sorted(set(texts_at(result, path))))
        return hashlib.sha256(ascii(answers).encode()).hexdigest()[:16] if all(answers) else ""

    async def _run_untracked(self, failed: Finding) -> Finding:
        """Make the call as a regular run would, with a warning, because the search for its resources has `failed`."""
        finding = await self._send(self._module, self._args, real=True)
        if not finding.result.get("failed"):
            warning = f"cannot tell which resources {self._module} manages: {failed.result.get('msg')}"
            finding.result["warnings"] = [*finding.result.get("warnings", ()), warning]
        return finding

    async def _probe(self, module: str, args: ModuleOptions) -> Finding:
        """Call `module` in check mode. Raises _ProbeError if it fails or is skipped."""
        finding = await self._send(module, args)
        if finding.result.get("failed") or finding.result.get("skipped"):
            raise _ProbeError(replace(finding, result={**finding.result, "failed": True, "skipped": False}))
        return finding

    async def _read(self, ids: Sequence[str]) -> Finding | None:
        """Return the answer of the `_info` companion about `ids`, or None if there are no ids."""
        return await self._probe(self._table.read, self._table.read_arguments(self._args, ids)) if ids else None

    def _descriptions(self, read: Finding | None, ids: Sequence[str]) -> dict[str, Any]:
        """Return the descriptions of those of `ids` that exist according to `read`, in the same order."""
        descriptions = read and value_at(read.result, self._table.found)
        if not is_list(descriptions):
            return {}
        by_id = {"".join(texts_at(description, self._table.id)): description for description in descriptions}
        return {cloud_id: by_id[cloud_id] for cloud_id in ids if cloud_id in by_id}

    async def _describe(self, ids: Sequence[str]) -> dict[str, Any]:
        """Read the resources `ids`, and return the descriptions of those that exist."""
        return self._descriptions(await self._read(ids), ids)

    # -- predicting the call -------------------------------------------------------------------------------------

    async def _predict(self, *, needs_result: bool) -> tuple[Finding, _Found]:
        """Find the resources. Return what the call would do to them, and how they are now."""
        named_ids = texts_at(self._args, self._table.name) if self._name_is_id else []
        ids = self._exact_ids or named_ids or (self._candidates or {}).get("ids", ())
        read = await self._read(ids)
        found = self._select(self._descriptions(read, ids))
        gone = [self._mapping(each, None, None) for each in self._exact_ids if each not in found.descriptions]
        if read is not None and self._are_exact_ids_gone(found):
            return _with_resources(replace(read, result={"changed": False}), gone, found), found
        if read is not None and named_ids:  # such a module may lack check mode
            return self._predict_from_fields(read, found, named_ids[0], needs_result=needs_result), found
        return await self._predict_in_check_mode(found, gone)

    def _select(self, descriptions: Mapping[str, Any]) -> _Found:
        """Return those of the described resources on which the module is to act."""
        ids = list(descriptions)
        if not self._exact_ids:
            # A resource is of no use if the task declares a value that no update can give it.
            ids = [cloud_id for cloud_id in ids if self._table.can_become(descriptions[cloud_id], self._args)]
            if not self._table.count:  # without an option such as `exact_count`, a call has one resource
                ids = ids[:1]
        return _Found({cloud_id: descriptions[cloud_id] for cloud_id in ids}, ids)

    async def _predict_in_check_mode(self, found: _Found, gone: Sequence[_ResourceJson]) -> tuple[Finding, _Found]:
        """Let the module predict its call. `gone` has the recorded resources that no longer exist."""
        table = self._table
        args_with_ids = table.selecting(self._args, found.told_ids)
        dry_run = await self._probe(self._module, args_with_ids)
        matched_ids = texts_at(dry_run.result, table.result)
        if not found.told_ids:  # the module has searched by itself, and may have found another task's resource
            taken_ids = (self._candidates or {}).get("taken", ())
            found = _Found(await self._describe([each for each in matched_ids if each not in taken_ids]), [])

        new_names = self._new_names(found) if dry_run.result.get("changed") or matched_ids else []
        changed = bool(dry_run.result.get("changed") or new_names)
        dry_run.result["changed"] = changed
        if self._present:
            removed_ids = texts_at(dry_run.result, table.removed)  # as when `exact_count` is lowered
        else:
            removed_ids = list(found.descriptions) if changed else []
        only_updates = changed and not (new_names or removed_ids)

        mappings = [*gone, *(self._mapping(name, None, self._declared) for name in new_names)]
        mappings += self._predict_existing(found, removed_ids, changed=changed, only_updates=only_updates)
        if self._candidates is None and not self._exact_ids and not new_names:
            # This tells the recovery of an interrupted apply that nothing exists under the provisional name.
            mappings.append(self._mapping(self._provisional_name(1), None, None) | {"change": "read"})
        if self._candidates is not None and only_updates:
            # An update keeps the ids, so the plan can give them to the tasks that read this result.
            dry_run.result[CERTAIN] = table.result.partition("|")[0]  # `a|b` names alternative paths
        return _with_resources(dry_run, mappings, found), found

    def _predict_existing(
        self, found: _Found, removed_ids: Sequence[str], *, changed: bool, only_updates: bool
    ) -> Iterator[_ResourceJson]:
        """Yield the predictions for the resources that exist already."""
        # The module does not say which resources it updates. If no attribute shows that either, all of them count.
        updates_all = only_updates and all(self._state(each) == self._declared for each in found.descriptions.values())
        for cloud_id, description in found.descriptions.items():
            if cloud_id in removed_ids:
                after = None
            elif changed:
                after = self._declared
            else:
                after = self._state(description)
            yield self._mapping(cloud_id, description, after, changes=updates_all)

    def _predict_from_fields(self, read: Finding, found: _Found, name: str, *, needs_result: bool) -> Finding:
        """Predict the call of a module without check mode, by comparing its arguments with the description.

        The call also counts as changed if it has options that no description shows, or if its result is needed.
        """
        mapping = self._mapping(name, found.descriptions.get(name), self._declared if self._present else None)
        must_run = self._present and (needs_result or not self._table.is_predictable(self._args))
        changed = mapping["change"] != "none" or must_run
        return _with_resources(replace(read, result={"changed": changed}), [mapping], found)

    def _count(self) -> int:
        """Return how many resources the task declares, and at least 1."""
        count = "".join(texts_at(self._args, self._table.count))
        return max(int(count), 1) if count.isdecimal() else 1

    def _new_names(self, found: _Found) -> list[str]:
        """Return a provisional name for each resource that is missing to reach that count."""
        numbers = range(len(found.descriptions) + 1, min(self._count(), _MAX_COUNT) + 1)
        return list(map(self._provisional_name, numbers)) if self._present else []

    def _provisional_name(self, number: int) -> str:
        """Return the identity under which a plan lists a resource that has no id yet."""
        suffix = f"(new {number})" if number > 1 else "(new)"
        return f"{self._table.name_in(self._args)} {suffix}".lstrip()

    # -- making the call -----------------------------------------------------------------------------------------

    async def _make_call(self, predicted: Finding, found: _Found) -> Finding:
        """Make the real call, and return it with what it has done to each resource."""
        table = self._table
        args = table.selecting(self._args, found.told_ids)
        if self._present and 0 < len(found.told_ids) < self._count():
            # A call that both updates and creates may return only the ids that it was told. So first update the
            # existing resources alone, and let the second call create the rest.
            await self._send(self._module, {**args, table.count: len(found.told_ids)}, real=True)
        finding = await self._send(self._module, args, real=True)
        if "ansible_job_id" in finding.result:  # an async job, whose outcome is not known yet
            return finding
        may_create = any(resource.change is Change.CREATE for resource in predicted.resources)
        mappings = await self._resources_after(finding.result, found, may_create=may_create)
        remaining_ids = [mapping["id"] for mapping in mappings if mapping["after"] is not None]
        return replace(_with_resources(finding, mappings, found), ids=tuple(remaining_ids or found.descriptions))

    async def _resources_after(self, result: Result, found: _Found, *, may_create: bool) -> list[_ResourceJson]:
        """Return the resources after the real call's `result`. A new id counts as created only with `may_create`."""
        table = self._table
        changed = result.get("changed")
        failed = result.get("failed")
        returned_ids = texts_at(self._args, table.name) if self._name_is_id else texts_at(result, table.result)
        ids = list(dict.fromkeys((*found.descriptions, *returned_ids)))
        try:
            now = await self._describe(ids) if changed or failed else found.descriptions
        except _ProbeError:
            now = {}
        if changed and not failed:
            removed_ids = texts_at(result, table.removed) if self._present else ids
            after = self._states_after_change([each for each in ids if each not in removed_ids], now, found)
        else:
            after = {cloud_id: self._state(now.get(cloud_id, old)) for cloud_id, old in found.descriptions.items()}
        mappings = [
            self._mapping(cloud_id, found.descriptions.get(cloud_id), after.get(cloud_id), now=now.get(cloud_id))
            for cloud_id in ids
            if cloud_id in found.descriptions or (may_create and cloud_id in after)
        ]
        if changed and all(mapping["change"] == "none" for mapping in mappings):  # no attribute shows what has changed
            return [mapping | {"change": "update"} for mapping in mappings]
        return mappings

    def _states_after_change(
        self, ids: Sequence[str], descriptions: Mapping[str, Any], found: _Found
    ) -> dict[str, dict[str, Any]]:
        """Return the attributes of the resources `ids` after a successful change.

        A cloud may take a while to show a change, so a resource without a description is taken to be as declared. That
        needs some sign that it exists: the module has returned its id, or it was there before.
        """
        states: dict[str, dict[str, Any]] = {}
        for cloud_id in ids:
            if cloud_id in descriptions:
                states[cloud_id] = self._state(descriptions[cloud_id])
            elif not self._name_is_id or found.descriptions:
                states[cloud_id] = self._declared
        return states

    # -- reporting resources -------------------------------------------------------------------------------------

    def _state(self, description: Any) -> dict[str, Any]:
        """Return the described resource's values for the attributes that the task sets."""
        return self._table.actual(description, self._args)

    def _mapping(
        self, name: str, description: Any, after: Attributes | None, *, changes: bool = False, now: Any = None
    ) -> _ResourceJson:
        """Return the mapping for a resource. `description` is from before the call, and `now` from after it.

        `changes` makes it an update even if its attributes stay the same.
        """
        before = None if description is None else self._state(description)
        if before is None:
            change = "none" if after is None else "create"
        elif after is None:
            change = "remove"
        else:
            change = "update" if changes or before != after else "none"
        needs: list[list[str]] = []  # what it depends on, such as the subnet of an instance
        for kind, path in self._table.needs.items():
            needs += ([kind, needed_id] for needed_id in texts_at(now or description, path))
        return {
            "kind": self._kind,
            "id": name,
            "endpoint": self._scope,
            "change": change,
            "before": before,
            "after": after,
            "needs": needs,
            "opaque": change in ("create", "remove"),  # it may have further effects, which are unknown
        }


def _with_resources(finding: Finding, mappings: list[_ResourceJson], found: _Found) -> Finding:
    """Return `finding` with `mappings` as its resources. An invalid one fails the call."""
    try:
        resources = resources_of(mappings)
    except BadResourceError as error:
        finding.result.update(failed=True, msg=f"the module reported invalid resources: {error}")
        return finding
    return replace(finding, resources=resources, ids=tuple(found.descriptions))


def _summary(resources: Sequence[Resource]) -> dict[Any, Any]:
    """Return what must be the same in the approved plan and now: each resource's change and its state before."""
    return {each.id: (each.change, each.before) for each in resources if each.change is not Change.READ}
