"""Find the changes that an apply has made although its plan did not show them. The summary lists them."""

from collections.abc import Iterator, Sequence
from pathlib import PurePosixPath

from pyplay.base.source.prefixes import short_name
from pyplay.ledger.resources.model import Change, ResourceId, kind_name
from pyplay.state.apply.worker.transfers import unlisted_deletions, unlisted_files
from pyplay.state.plan.model.steps import Expectation, Step, Transfer, Verdict
from pyplay.state.plan.render.document import HIDDEN
from pyplay.state.plan.render.plan_text import pluralize

_SIGNS = {Change.CREATE: "+", Change.REMOVE: "-"}


def has_planned_values(planned: Step, done: Step) -> bool:
    """Whether the resources of `done` have all the values that `planned` has shown for them."""
    results = {each.id: each.after or {} for each in done.resources}
    for resource in planned.resources:
        if resource.id not in results:
            continue
        for name, value in (resource.after or {}).items():
            if name not in resource.unknown and results[resource.id].get(name) != value:
                return False
    return True


def unshown_changes(done: Step, planned: Sequence[Step]) -> Iterator[str]:
    """Yield a plan's line, such as `~ path /etc/motd`, for each change of `done` that none of `planned` has shown.

    Such a change is allowed: the plan has said that the step is undecided, or is checked again. But nobody has read it,
    so the apply's summary names it. An example is a `copy` whose `when` tests the output of an earlier command.
    """
    if any(step.replacement and step.replacement.sure for step in planned):  # the plan has shown a replacement
        return
    if done.transfer is not None:
        if done.verdict is not Verdict.FAILURE:
            yield from _unlisted(done.transfer, planned[0].transfer if planned else None, is_private=done.private)
        return
    announced = [step for step in planned if not step.is_expected_idle]
    if any(step.verdict is Verdict.ACTION for step in announced):  # "it runs" covers whatever it does
        return
    changed = [each for each in done.resources if each.changes]
    shown = _shown_as_changing(announced, {each.id for each in changed if each.change is Change.REMOVE})
    written = [path for each in changed if each.id in shown for path in each.writes]
    trees = tuple(path for path in written if path.endswith("/"))
    parents = set[str]()
    if len(changed) > len(shown):
        for path in map(PurePosixPath, written):
            parents.update(map(str, (path, *path.parents)))
    for resource in changed:
        may_have_new_id = resource.endpoint and shown  # the id of a new cloud resource is known only now
        # The parents of what the plan has shown come with it, and so do the files of an archive.
        is_side_effect = resource.implied and (
            resource.id.identity in parents or resource.id.identity.startswith(trees)
        )
        if resource.id not in shown and not may_have_new_id and not is_side_effect:
            identity = HIDDEN if done.private else resource.id.without_digest
            yield f"{_SIGNS.get(resource.change, '~')} {kind_name(*resource.id)} {identity}"
    if not changed and not shown and not any(map(_is_announced, planned)):
        yield f"! {short_name(done.action)}"  # an action without resources, such as a command


def _unlisted(done: Transfer, planned: Transfer | None, *, is_private: bool) -> Iterator[str]:
    """Yield a line for each path that rsync has deleted beyond its `planned` list, and one for all that it has sent."""
    for name in unlisted_deletions(done, planned):
        yield f"- path {HIDDEN if is_private else PurePosixPath(done.dest, name)}"
    if sent := unlisted_files(done, planned):
        yield f"~ {pluralize(len(sent), 'file')} sent to {HIDDEN if is_private else done.dest}"


def _shown_as_changing(steps: Sequence[Step], removed: set[ResourceId]) -> set[ResourceId]:
    """Return the resources for which the planned `steps` show a change, whether certain or only expected.

    `removed` are those that the apply has removed. If the plan showed one as staying, its `?` does not cover that.
    """
    shown: set[ResourceId] = set()
    for step in steps:
        if step.verdict is Verdict.NONE and not step.settled:  # it is listed with `?`
            shown.update(each.id for each in step.resources if each.after is None or each.id not in removed)
        shown.update(resource.id for resource in step.outlook.preview if resource.changes)
        shown.update(resource.id for resource in step.resources if step.change_of(resource) is not Change.NONE)
        shown.update(resource.id for resource in step.resources if "content" in resource.unknown)
    return shown


def _is_announced(step: Step) -> bool:
    """Whether the plan has said that the action of `step` runs, or that it changes nothing whatever it reports."""
    return step.harmless or step.verdict is Verdict.READ or step.outlook.expected is Expectation.RUNS
