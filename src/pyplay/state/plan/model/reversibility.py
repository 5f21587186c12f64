"""What a plan knows about whether `pyplay undo` can revert a change."""

from pyplay.ledger.resources.kinds import kind_of
from pyplay.ledger.resources.model import Change, Resource
from pyplay.state.plan.model.traits import restarts
lazy from pyplay.state.plan.model.steps import Plan, Step


def why_irreversible(resource: Resource) -> str:
    """Return what `pyplay undo` could not restore after a task has changed `resource`, or ""."""
    kind = kind_of(resource.id.kind)
    if loss := resource.undo_data.get("loss"):
        return str(loss)
    if resource.undo_data.get("unavailable"):
        return "the installed version is not in any repository"
    if resource.change is Change.UPDATE and (kind.saves_nothing or resource.undo_data.get("recursive")):
        return "changes to existing files are not backed up, including later tasks' edits to them"
    can_be_restored = kind.is_part or kind.returns_with is not None or "version" in (resource.before or ())
    is_in_file = resource.id.file in resource.writes
    if resource.change is Change.REMOVE and not can_be_restored and not is_in_file:
        return "pyplay keeps no backup of this resource"
    return ""


def is_saved(path: Resource) -> bool:
    """Whether the ledger gets what is needed to restore `path`, which is removed or overwritten."""
    path_type = (path.before or {}).get("type")
    if path_type == "link":
        return True
    return bool(path.undo_data.get("content" if path_type == "file" else "directory"))


def tasks_with_undo(plan: Plan) -> set[tuple[str, str]]:
    """Return the host and address of each task that an undo can revert completely, as far as `plan` knows."""
    steps = [(name, step) for name, host in plan.hosts.items() for step in host.steps]
    without_undo = {(name, step.address) for name, step in steps if not _has_undo(step)}
    return {(name, step.address) for name, step in steps} - without_undo


def _has_undo(step: Step) -> bool:
    if step.irreversible:
        return restarts(step.arguments or {})  # the undo of a lockout repeats a restart
    return not any(map(_loses_something, step.resources))


def _loses_something(resource: Resource) -> bool:
    if "loss" in resource.undo_data:
        return True
    if resource.before is None:
        return False
    if resource.id.kind == "path" and (resource.change is Change.REMOVE or "content" in resource.undo_data):
        return not is_saved(resource)
    return bool(why_irreversible(resource))
