"""The directories that a plan removes, and the check that nothing was added or written to them since."""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

from pyplay.planning.model.steps import Verdict
from pyplay.playbook.action_table import traits_of
from pyplay.playbook.lifecycle.rules import FORCE_DESTROY

if TYPE_CHECKING:
    from collections.abc import Mapping

    from pyplay.ledger.resources.model import Resource
    from pyplay.planning.model.steps import Step


def is_forced(step: Step, resource: Resource) -> bool:
    """Whether the task removes the path `resource` whatever it holds by then."""
    return resource.id.kind == "path" and resource.after is None and bool(step.lifecycle.get(FORCE_DESTROY))


def inventory_of(resource: Resource, planned_at: float) -> Mapping[str, Any] | None:
    """Return what the directory `resource` held when the plan was made, or None unless the plan removes its tree.

    If the plan has no inventory, whatever is newer than the time `planned_at` counts as added.
    """
    if not resource.removes_tree:
        return None
    return resource.contents or ({"since": planned_at} if f"{resource.id.identity}/" in resource.writes else None)


def may_write_anywhere(step: Step) -> bool:
    """Whether `step` may write to files that the plan does not list, as a command or a stopping service does."""
    return (
        step.verdict in (Verdict.ACTION, Verdict.UNDECIDED)
        or traits_of(step.action).text == "command"
        or any(resource.changes and resource.id.kind not in ("path", "part") for resource in step.resources)
    )


def added_lines(resource: Resource) -> list[str]:
    """Return lines that name what the host has found to be new in the directory `resource`, if anything."""
    if not (added := (resource.contents or {}).get("added")):
        return []
    return [
        f"path {resource.id.identity}: its removal would also delete what is changed or new since the plan: "
        + ", ".join(added),
        f"for a cache or logs, allow that with `lifecycle: {{{FORCE_DESTROY}: true}}` on the task",
    ]
