"""Undo a change by calling the module that made it, as its `undo` table says."""

from __future__ import annotations

import re
from typing import TYPE_CHECKING, Any

from pyplay.plan.model import Call
from pyplay.plan.removals.model import Fate, Outcome, Removal, Status
from pyplay.resources.model import Change, Resource, ResourceId
from pyplay.workers.planning.examine import Finding, Terms, examine
from pyplay.workers.planning.removals.rules import module_of

if TYPE_CHECKING:
    from collections.abc import Collection, Mapping

    from pyplay.actions.base import Remote

LONGEST_REASON = 500
_CHANGED = Outcome(Status.LEFT, "it has changed since pyplay applied it")
_FOLLOWING = frozenset({"live", "persistent", "modified"})
"""Attributes that follow another one, and have no separate option."""


def failure(result: Mapping[str, Any]) -> Outcome:
    """Return the outcome of a call that failed."""
    return Outcome(Status.FAILED, str(result.get("msg")).strip()[:LONGEST_REASON])


class ModuleUndo:
    """The call for one removal. `arguments` are the applied ones; `altered` is what pyplay's changes have set."""

    def __init__(self, removal: Removal, arguments: Mapping[str, Any], altered: Mapping[str, Any]) -> None:
        self._removal, self._module = removal, module_of(removal.entry, removal.claim)
        rule, former, applied = removal.rule, removal.former or {}, removal.entry.attributes or {}
        self._expected = {name: applied[name] for name in rule.same if name in applied}
        self._lost: list[str] = []
        if removal.fate is Fate.REMOVE and not isinstance(rule.remove, bool):
            self._asked = self._filled(rule.remove)
        elif rule.roll_back:
            self._asked, self._expected = self._filled(rule.roll_back), dict(applied)
        else:
            restorable = () if isinstance(rule.restore, bool) else rule.restore
            differing = [name for name in altered if former.get(name) != altered[name]]
            self._asked = {name: former[name] for name in differing if name in restorable and name in former}
            self._expected |= {name: altered[name] for name in self._asked}
            self._lost = sorted(set(differing) - self._asked.keys() - _FOLLOWING)
            unaltered = {name: value for name, value in self._expected.items() if name in restorable}
            self._asked = self._asked and unaltered | self._asked  # selinux takes no state without its policy
        repeated = {name: value for name, value in arguments.items() if rule.options is None or name in rule.options}
        self._args = {name: value for name, value in (repeated | self._asked).items() if value is not None}

    def _filled(self, options: Mapping[str, Any]) -> dict[str, Any]:
        name = self._removal.key.identity.rpartition("#")[2]
        words = {**(self._removal.former or {}), "name": name, "bare_name": name.partition(":")[0]}

        def fill(value: Any) -> Any:
            return re.sub(r"\{(\w+)\}", lambda match: str(words.get(match[1], match[0])), value)

        return {option: fill(value) if isinstance(value, str) else value for option, value in options.items()}

    async def run(self, remote: Remote, leaving: Collection[ResourceId], *, check: bool) -> Outcome:
        """Probe, then make the call unless `check` is set. Of the named resources, only those `leaving` may change."""
        lost = f"cannot be undone: its {', '.join(self._lost)}" if self._lost else ""
        if not self._asked:
            return Outcome(Status.LEFT if lost else Status.GONE, lost)
        probe = await examine(remote, self._module, self._args, Terms(), check_mode=True)
        outcome = self._against(probe, leaving)
        if outcome is not None or check:
            return outcome or Outcome(Status.DONE, lost)
        approved = Call(module=self._module, args=self._args, changed=True, resources=probe.resources)
        made = await examine(remote, self._module, self._args, Terms(approved=approved), check_mode=False)
        if made.contradicted:
            return _CHANGED
        result = made.result if made.result.get("failed") else await self._fix_groups(remote, made.resources)
        return failure(result) if result.get("failed") else Outcome(Status.DONE, lost)

    def _against(self, probe: Finding, leaving: Collection[ResourceId]) -> Outcome | None:
        """Return why the call is not made, or None if it is."""
        removal = self._removal
        own = next((each for each in probe.resources if each.id == removal.key.id), None)
        if own is not None and own.before is None and removal.entry.attributes is not None:
            return Outcome(Status.GONE)
        if probe.result.get("failed") or probe.result.get("skipped"):
            failed = failure(probe.result)
            return (
                Outcome(Status.LEFT, f"cannot be undone: {failed.reason}")
                if removal.former and removal.rule.roll_back
                else failed
            )
        if not probe.result.get("changed"):
            return Outcome(Status.GONE)
        others = [each for each in probe.resources if _is_harmed(each) and each.id not in leaving]
        if own is None or others:
            return Outcome(Status.LEFT, "its module would change another resource, too")
        observed, former = own.before or {}, removal.former or {}
        differs = any(
            observed.get(name, value) not in (value, former.get(name)) for name, value in self._expected.items()
        )
        return _CHANGED if differs else None

    async def _fix_groups(self, remote: Remote, resources: Collection[Resource]) -> Mapping[str, Any]:
        """Recreate the group that userdel removed. If it should be removed, it has its own removal."""
        for each in resources:
            if each.implied and each.id.kind == "group" and each.change is Change.REMOVE and each.before:
                args = {"name": each.id.identity, "gid": each.before.get("gid")}
                return await remote.module("ansible.builtin.group", args, check_mode=False)
        return {}


def _is_harmed(resource: Resource) -> bool:
    return resource.change is Change.REMOVE and resource.id.kind != "group" if resource.implied else resource.changes
