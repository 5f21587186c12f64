"""Turn the answer of a probe into a prediction.

The probe sees the host as it is now, but the task will run after the plan's earlier tasks. For example, one task
installs nginx, and the next starts it. The probe of the second fails, because there is no such service yet. The
forecast holds what the earlier tasks will change, and so tells that failure from one that the real run would have, too.

`classify` gives the verdict. If an earlier task may affect it, `Classification.cause` names that task, and the step is
unsettled. The functions after it correct the details of such a step.

A resource has its attributes `before` and `after` the task. None means that it does not exist then. A query of the
forecast returns the name of the responsible task, or "".
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from functools import cache, partial
from typing import Any

from pyplay.base.dataclass import dataclass, replace
from pyplay.base.source.shapes import ModuleOptions, ResultView, is_list, is_map
from pyplay.language.playbook.action_table import traits_of
from pyplay.language.playbook.model import Task
from pyplay.ledger.resources.kinds import kind_of
from pyplay.ledger.resources.model import FILE_CONTENT, Change, Resource, ResourceId
from pyplay.state.plan.model.forecast import OPAQUE, UNSEEN, Forecast, first_cause
from pyplay.state.plan.model.steps import Verdict
from pyplay.state.plan.model.traits import interfering_task, is_really_skipped, is_reloading_handler, may_ask_server
from pyplay.state.plan.model.values import to_stored
from pyplay.tasks.predictions import LACKS, PossibleObjects


@dataclass(frozen=True, slots=True)
class Classification:
    """The verdict on a probe. `cause` names a task that may affect the answer, and `problem` explains a failure.

    `lacks` is the resource without which the real call fails, although the probe has succeeded.
    """

    verdict: Verdict
    cause: str = ""
    problem: str = ""
    lacks: ResourceId | None = None


def classify(
    task: Task,
    args: ModuleOptions,
    answer: ResultView,
    resources: Sequence[Resource],
    forecast: Forecast,
    *,
    read_only: bool,
    unsure: bool,
    earlier_work: str,
) -> Classification:
    """Classify the `answer` that `task` gave in check mode.

    `read_only` means that the real run would do no more than the probe did. `unsure` means that the real call would
    first change something that the prediction depends on, such as apt's package lists. `earlier_work` names a task
    that may change any machine, and so may provide a server that `task` asks.
    """
    managed = [resource for resource in resources if resource.change is not Change.READ]
    changes = any(resource.changes for resource in managed)
    cause = _task_that_affects(resources, forecast)
    if not cause and unsure:  # the task's own first action may make the answer wrong
        cause = task.label
    if not cause and not managed:  # only its arguments tell what it depends on
        cause = interfering_task(task, args, forecast)
    if not cause and answer.get("failed"):
        cause = _task_that_provides(answer.get(LACKS), forecast)
        if not cause and earlier_work and may_ask_server(task, args):
            return Classification(Verdict.READ if read_only else Verdict.UNDECIDED, earlier_work)

    if read_only:
        return Classification(Verdict.READ, cause)
    if answer.get("failed") and not cause:
        # A third party's module does not say what it lacks for its file, such as the directory or a key.
        writes_file = any(resource.writes for resource in managed)
        if forecast.first_writer and writes_file and traits_of(task.resolved_action).is_third_party:
            return Classification(Verdict.UNDECIDED, forecast.first_writer)
        return Classification(Verdict.FAILURE, problem=str(answer.get("msg")))
    # Check mode succeeds without some things that the real call needs, such as the owner of a file.
    if not answer.get("failed") and (needed := _unmet_need(managed, forecast)) is not None:
        problem = (
            f"the task needs the {needed.kind} {needed.identity}, which will not exist: no earlier task creates it"
        )
        return Classification(Verdict.FAILURE, problem=problem, lacks=needed)
    if changes:
        return Classification(Verdict.CHANGE, cause)
    if answer.get("failed"):  # the earlier task may fix that, and the probe has not said what would change then
        return Classification(Verdict.ACTION if answer.get("changed") else Verdict.UNDECIDED, cause)
    if answer.get("skipped") and not managed and not is_really_skipped(task, args):  # it has no check mode
        return Classification(Verdict.ACTION)
    # No resource changes, but the task may still act, as a command does.
    acts = answer.get("changed") or is_reloading_handler(task, args)
    return Classification(Verdict.ACTION if acts else Verdict.NONE, cause)


def _task_that_affects(resources: Sequence[Resource], forecast: Forecast) -> str:
    """Return the name of an earlier task that may change one of `resources`, or what they are made from."""
    if not forecast.first_writer:  # no earlier task changes anything
        return ""
    return forecast.task_with_mark(OPAQUE) or first_cause(map(forecast.may_affect, resources))


def _task_that_provides(lacks: Any, forecast: Forecast) -> str:
    """Return the name of an earlier task that may create the resource that a failed probe was missing.

    `lacks` is the [kind, identity] pair of that resource, as the host sent it.
    """
    if not is_list(lacks) or len(lacks) != 2:
        return ""
    needed = ResourceId(*map(str, lacks))
    if not _may_be_created(needed, forecast):
        return ""
    return forecast.writes(needed.identity) or forecast.changes_kind(needed.kind) or forecast.first_writer


def _unmet_need(resources: Sequence[Resource], forecast: Forecast) -> ResourceId | None:
    """Return a resource that one of `resources` needs but that will not exist, or None if there is none."""
    if forecast.task_with_mark(OPAQUE, UNSEEN):  # an earlier task may create anything
        return None
    managed_by_task = {resource.id for resource in resources}
    may_be_created = cache(partial(_may_be_created, forecast=forecast))
    for resource in resources:
        if resource.after is None:
            continue
        missing = set(resource.missing)  # those of its needs that do not exist now
        for needed in resource.needs:
            will_be_absent = not may_be_created(needed) if needed in missing else forecast.removes(needed)
            if will_be_absent and needed not in managed_by_task:
                return needed
    return None


def _may_be_created(needed: ResourceId, forecast: Forecast) -> bool:
    """Whether an earlier task may create the resource `needed`."""
    if kind_of(needed.kind).is_software:
        return PossibleObjects(paths={path.rstrip("/") for path in forecast.paths}).may_contain(*needed)
    return forecast.provides(needed)


def without_uncertain_values(resource: Resource, forecast: Forecast, *, unsure: bool) -> Resource:
    """Return `resource` with those future values marked as unknown that an earlier task may make wrong.

    Those in `resource.derived` follow from the host's present state, so they always become unknown. Those in
    `resource.moving`, such as a package's latest version, become unknown only if a task changes the resource or a file
    that determines them, such as a package list.
    """
    if resource.after is None:
        return resource
    writes = set(resource.writes)
    sources = replace(resource, reads=tuple(path for path in resource.reads if path not in writes))
    uncertain = set(resource.derived)
    if unsure or forecast.may_affect(sources):
        uncertain.update(resource.moving)
    moving = tuple(name for name in resource.moving if name not in uncertain)
    if not resource.changes:
        return replace(resource, moving=moving)
    after = {name: value for name, value in resource.after.items() if name not in uncertain}
    return replace(resource, after=after, moving=moving, derived=(), unknown=(*resource.unknown, *sorted(uncertain)))


def without_known_content(resource: Resource) -> Resource:
    """Return `resource` with its content marked as unknown, because the probe used a placeholder text."""
    if resource.after is None or "content" not in resource.after:
        return resource
    after = {name: value for name, value in resource.after.items() if name not in ("content", "size")}
    return replace(resource, after=after, unknown=(*resource.unknown, "content"))


def recreated(resources: Iterable[Resource], forecast: Forecast) -> tuple[ResourceId, ...]:
    """Return those of `resources` that the probe found, but that will be gone by the time their task runs."""

    def will_be_gone(resource: Resource) -> bool:
        if resource.id.kind == "path":
            return forecast.removes_path(resource.id.identity)
        return forecast.removes(resource.id) or forecast.removes_lines(resource)

    kept = (each for each in resources if each.change in (Change.NONE, Change.UPDATE) and each.after is not None)
    on_machine = (each for each in kept if not each.endpoint)  # not in a cloud or a database server
    return tuple(each.id for each in on_machine if will_be_gone(each))


def content_diffs(diff: object) -> tuple[Mapping[str, Any], ...]:
    """Return those of a result's diffs whose two sides differ. `diff` may be one diff or a list."""
    diffs: list[Any] = diff if is_list(diff) else [diff]
    # The two defaults differ, so that a diff with neither side, such as a `prepared` text, is kept.
    differing = [each for each in diffs if each and is_map(each) and each.get("before", 0) != each.get("after")]
    return tuple(map(to_stored, differing))


def overwriting_task(resources: Iterable[Resource], forecast: Forecast) -> str:
    """Return the name of an earlier task that overwrites a file that contains one of `resources`, such as a line."""
    if not forecast.first_writer:
        return ""
    file_parts = (each for each in resources if each.writes and FILE_CONTENT in (each.before or ()))
    containing_files = (part.writes[0] for part in file_parts)
    return first_cause(map(forecast.rewrites, containing_files))


def has_new_source(resource: Resource, expected: Forecast) -> bool:
    """Whether an earlier task is `expected` to edit a file on the host from which the path `resource` is made.

    The resource's own files, and the tree below it, are not sources.
    """
    source_paths = set(resource.reads).difference(resource.writes, [resource.id.identity + "/"])
    return resource.id.kind == "path" and any(map(expected.writes, source_paths))
