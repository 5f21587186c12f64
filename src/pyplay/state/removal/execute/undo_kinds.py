"""What users and services need besides the call of their module when they are removed or restored."""

from collections.abc import Collection, Mapping
from typing import Any

from pyplay.base.dataclass import replace
from pyplay.base.shortening import shorten
from pyplay.base.source.shapes import ModuleOptions, ResultView, is_list
from pyplay.ledger.drift import groups_of
from pyplay.ledger.resources.model import Attributes, Change, Resource
from pyplay.ledger.resources.undo_data import UndoData
from pyplay.state.calls.examine import Finding, Terms
from pyplay.state.plan.model.removals import Removal, RemovalAnswer
from pyplay.state.removal.execute.undo_by_module import MAX_REASON_LENGTH, UndoByModule, failure
lazy from pyplay.tasks.actions.base import Remote

_MAX_WARNINGS = 5


class UndoService(UndoByModule):
    """Reverts a service."""

    def __init__(self, removal: Removal, arguments: ModuleOptions, undo_data: UndoData) -> None:
        super().__init__(removal, arguments, undo_data)
        self._name_unit(removal.key.identity.rpartition("/")[2])

    def _name_unit(self, unit: str) -> None:
        """Make the call name `unit` itself. The task may have used an alias, which disabling the unit has deleted."""
        for option in self._revert.arguments.keys() & {"name", "service", "unit"}:
            if f"{self._revert.arguments[option]}.service" != unit:
                self._revert.arguments[option] = unit

    def _is_saved_without_change(self, probe: Finding) -> bool:
        """Save even the state of a stopped service: an undo that reinstalls its package would start it."""
        return any(each.id == self._removal.key.id and each.before for each in probe.resources)

    async def unrestored_attributes(self, remote: Remote) -> list[str]:
        """Read a service again, and return the attributes that lack the value which the call was to give them."""
        resources = (await self._call(remote, self._revert.arguments)).resources
        found = next((each.before for each in resources if each.id == self._removal.key.id), None) or {}
        names = [name for name, value in self._revert.options.items() if found.get(name, value) != value]
        # For a unit that did not exist before, only `state` counts. It may be a static unit, which cannot be disabled.
        return [name for name in names if self._removal.former or name == "state"]


class UndoUser(UndoByModule):
    """Reverts a user. `directories` is given if a removed user is restored; see `Terms.user_directories`."""

    def __init__(
        self, removal: Removal, arguments: ModuleOptions, undo_data: UndoData, directories: Mapping[str, str] | None
    ) -> None:
        super().__init__(removal, arguments, undo_data)
        self._terms = Terms(user_directories=directories)
        self._groups_to_leave: set[str] | None = None
        if "groups" in self._revert.options:
            applied = removal.entry.attributes or {}
            altered = undo_data.get("altered", applied)
            self._groups_to_leave = set(removal.revoked) or _granted_groups(removal.former or {}, applied, altered)

    async def _probe(self, remote: Remote) -> Finding:
        if self._groups_to_leave is not None:
            await self._keep_other_groups(remote, self._groups_to_leave)
        return await super()._probe(remote)

    async def _keep_other_groups(self, remote: Remote, granted: set[str]) -> None:
        """Make the call take the user out of the `granted` groups, and leave all other memberships as they are now."""
        probe = await self._call(remote, {**self._revert.arguments, "groups": []})
        for resource in probe.resources:
            if resource.id == self._removal.key.id and resource.before and "groups" in resource.before:
                self._revert.arguments["groups"] = sorted(groups_of(resource.before) - granted)
                self._revert.expected["groups"] = resource.before["groups"]

    async def _conclude(self, remote: Remote, finding: Finding, outcome: RemovalAnswer) -> RemovalAnswer:
        result = await self._recreate_group(remote, finding.resources)
        if result.get("failed"):
            return failure(result)
        return replace(outcome, complaints=self._ownership_warnings(finding.result))

    def _ownership_warnings(self, result: ResultView) -> tuple[str, ...]:
        """Return the host's warnings about the directories of a restored user."""
        warnings = result.get("warnings")
        if self._terms.user_directories is None or self._removal.is_secret or not is_list(warnings):
            return ()
        return tuple(shorten(str(warning), MAX_REASON_LENGTH) for warning in warnings[:_MAX_WARNINGS])

    async def _recreate_group(self, remote: Remote, resources: Collection[Resource]) -> Mapping[str, Any]:
        """Recreate the group that userdel removed along with its user.

        If the group is meant to be removed, too, a separate removal does that.
        """
        for resource in resources:
            is_removed_group = resource.id.kind == "group" and resource.change is Change.REMOVE
            if is_removed_group and resource.implied and resource.before:
                args = {"name": resource.id.identity, "gid": resource.before.get("gid")}
                return await remote.module("ansible.builtin.group", args, check_mode=False)
        return {}


def _granted_groups(former: Attributes, applied: Attributes, altered: Attributes) -> set[str] | None:
    """Return the groups that pyplay has added a user to, or None if it may also have taken the user out of one.

    `altered` has all groups that the user had after the last change, including those that someone else had added.
    `applied` lacks those, but still has the groups that someone else had taken away.
    """
    if not is_list(applied.get("groups")):
        return None
    lost_groups = groups_of(former) - groups_of(applied) - groups_of(altered)
    if lost_groups:
        return None
    return (groups_of(applied) & groups_of(altered)) - groups_of(former)
