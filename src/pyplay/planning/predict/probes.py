"""Interpret the answer of a probe (a check-mode call) in view of the plan's earlier tasks.

The probe sees the host as it is now. The `Forecast` says what earlier tasks will have changed by the time this task
runs. If an earlier task may affect the answer, the prediction is *unsettled*, and the earlier task is its *cause*.
"""

from __future__ import annotations

from functools import cache, partial
from typing import TYPE_CHECKING, Any

from pyplay.ledger.resources.kinds import kind_of
from pyplay.ledger.resources.model import FILE_CONTENT, Change, Resource, ResourceId
from pyplay.planning.model.forecast import OPAQUE, Forecast, first_cause
from pyplay.planning.model.steps import Call, Verdict
from pyplay.planning.model.values import to_stored
from pyplay.planning.record.traits import interfering_task, is_read, is_really_skipped
from pyplay.source.shapes import is_list, is_map
from pyplay.startup.dataclass import dataclass, replace
from pyplay.tasks.predictions import LACKS, PossibleObjects

if TYPE_CHECKING:
    from collections.abc import Iterable, Mapping, Sequence

    from pyplay.playbook.model import Task
    from pyplay.source.shapes import ModuleOptions


@dataclass(frozen=True, slots=True)
class Judgement:
    """The verdict on a probe.

    `cause` names an earlier task that may affect the answer. `problem` explains a failure.
    """

    verdict: Verdict
    cause: str = ""
    problem: str = ""


def judge(
    task: Task,
    args: ModuleOptions,
    answer: Mapping[str, Any],
    resources: Sequence[Resource],
    forecast: Forecast,
    *,
    read_only: bool,
    unsure: bool = False,
) -> Judgement:
    """Classify the `answer` that `task` gave in check mode.

    `read_only` means that the real run would do no more than the probe did. `unsure` means that the real call would
    first change something that the prediction depends on, such as apt's package lists.
    """
    managed = [resource for resource in resources if resource.change is not Change.READ]
    cause = forecast.first and (forecast.task_with_mark(OPAQUE) or first_cause(map(forecast.disturbs, resources)))
    if unsure:
        cause = cause or task.label
    if not managed:
        cause = cause or interfering_task(task, args, forecast)
    if answer.get("failed"):
        cause = cause or _provider(answer.get(LACKS), forecast)
    if read_only or (is_read(task) and not answer.get("skipped")):
        return Judgement(Verdict.READ, cause)
    changes = any(resource.changes for resource in managed)
    if answer.get("failed"):
        if not cause:
            return Judgement(Verdict.FAILURE, problem=str(answer.get("msg")))
        otherwise = Verdict.ACTION if answer.get("changed") else Verdict.UNDECIDED
        return Judgement(Verdict.CHANGE if changes else otherwise, cause)
    if (needed := _unmet_need(managed, forecast)) is not None:
        problem = f"it needs the {needed.kind} {needed.identity}, which will not exist: no earlier task creates it"
        return Judgement(Verdict.FAILURE, problem=problem)
    if changes:
        return Judgement(Verdict.CHANGE, cause)
    if answer.get("skipped") and not managed and not is_really_skipped(task, args):
        return Judgement(Verdict.ACTION)
    return Judgement(Verdict.ACTION if answer.get("changed") else Verdict.NONE, cause)


def without_stale_values(resource: Resource, forecast: Forecast, *, unsure: bool) -> Resource:
    """Return `resource` without the values that an earlier task may invalidate before this task is applied."""
    if resource.after is None:
        return resource
    stale = {*resource.derived, *(resource.moving if unsure or _source_changes(resource, forecast) else ())}
    moving = tuple(name for name in resource.moving if name not in stale)
    if not resource.changes:
        return replace(resource, moving=moving)
    after = {name: value for name, value in resource.after.items() if name not in stale}
    return replace(resource, after=after, moving=moving, derived=(), unknown=(*resource.unknown, *sorted(stale)))


def without_content(call: Call) -> Call:
    """Return `call` with its file content marked as unknown, because the probe used a placeholder text."""
    return replace(call, resources=tuple(map(without_known_content, call.resources)))


def without_known_content(resource: Resource) -> Resource:
    """Like `without_content`, for one resource."""
    if resource.after is None or "content" not in resource.after:
        return resource
    after = {name: value for name, value in resource.after.items() if name not in ("content", "size")}
    return replace(resource, after=after, unknown=(*resource.unknown, "content"))


def recreated(resources: Iterable[Resource], forecast: Forecast) -> tuple[ResourceId, ...]:
    """Return those of `resources` that the probe found, but that will be gone by the time their task runs."""
    return tuple(
        each.id
        for each in resources
        if each.change in (Change.NONE, Change.UPDATE)
        and each.after is not None
        and not each.endpoint
        and (
            forecast.removes_path(each.id.identity)
            if each.id.kind == "path"
            else forecast.removes(each.id) or forecast.removes_lines(each)
        )
    )


def content_diffs(diff: Any) -> tuple[Mapping[str, Any], ...]:
    """Return those parts of a result's `diff` whose two sides differ."""
    parts: list[Any] = diff if is_list(diff) else [diff]
    return tuple(
        [to_stored(part) for part in parts if part and is_map(part) and part.get("before", 0) != part.get("after")]
    )


def overwriting_task(resources: Iterable[Resource], forecast: Forecast) -> str:
    """Return the name of an earlier task that overwrites a file that contains one of `resources`, such as a line."""
    if not forecast.first:
        return ""
    files = (
        resource.writes[0] for resource in resources if resource.writes and FILE_CONTENT in (resource.before or ())
    )
    return first_cause(map(forecast.rewrites, files))


def _source_changes(resource: Resource, forecast: Forecast) -> bool:
    """Whether an earlier task changes the resource, or a file that determines values such as its latest version."""
    writes = set(resource.writes)
    sources = tuple(path for path in resource.reads if path not in writes)
    return bool(forecast.disturbs(replace(resource, reads=sources)))


def _unmet_need(resources: Sequence[Resource], forecast: Forecast) -> ResourceId | None:
    """Return a resource that one of `resources` needs but that will not exist, or None if there is none."""
    if forecast.task_with_mark(OPAQUE):
        return None
    own = {resource.id for resource in resources}
    is_predicted = cache(partial(_is_predicted, forecast=forecast))
    for resource in resources:
        missing = set(resource.missing)
        for needed in resource.needs if resource.after is not None else ():
            absent = not is_predicted(needed) if needed in missing else forecast.removes(needed)
            if absent and needed not in own:
                return needed
    return None


def _provider(lacks: Any, forecast: Forecast) -> str:
    """Return the name of an earlier task that may create the resource that a failed probe was missing.

    `lacks` is the [kind, identity] pair of that resource, as the host sent it.
    """
    if not is_list(lacks) or len(lacks) != 2:
        return ""
    needed = ResourceId(*map(str, lacks))
    if not _is_predicted(needed, forecast):
        return ""
    return forecast.writes(needed.identity) or forecast.changes_kind(needed.kind) or forecast.first


def _is_predicted(needed: ResourceId, forecast: Forecast) -> bool:
    """Whether an earlier task may create the resource `needed`."""
    if kind_of(needed.kind).is_software:
        return PossibleObjects(paths={path.rstrip("/") for path in forecast.paths}).may_contain(*needed)
    return forecast.provides(needed)
