"""Complete an undecided step with what its host can tell: the state of its files, and a preview of its changes."""

from __future__ import annotations

from contextlib import suppress
from typing import TYPE_CHECKING, cast

from pyplay.actions.base import ActionCall
from pyplay.diagnostics.errors import AuthorError, BecomeError, HostUnreachable, RunnerError
from pyplay.ledger.resources.bounds import cost_of_keeping
from pyplay.planning.model.forecast import ABSENT, SILENT, Effect
from pyplay.planning.model.steps import CONTROLLER
from pyplay.planning.predict.preview import preview, previewed_arguments, reaches_further
from pyplay.planning.predict.undecided import can_observe, observe
from pyplay.source.blocking import BlockingLookup
from pyplay.source.booleans import may_be_true, read_boolean
from pyplay.startup.dataclass import replace

if TYPE_CHECKING:
    from pyplay.planning.model.steps import Step
    from pyplay.planning.predict.current_values import CurrentValues
    from pyplay.planning.predict.probed_item import ItemProbe
    from pyplay.source.shapes import ModuleOptions
    from pyplay.tasks.remote import TaskRemote
    from pyplay.templating.templar import Templar


async def examined(
    step: Step, probe: ItemProbe, current: CurrentValues, *, is_conditional: bool, is_reached: bool
) -> Step:
    """Return `step` with its `probes` and its `preview`, as far as they can be had.

    `is_conditional` means that the plan does not know whether the real run runs the item. `is_reached` means
    that nothing but the item's own `when` can prevent that.
    """
    item = probe.recorder.item
    is_elsewhere = item.task.delegate_to is not None and not item.outcome.delegate  # the delegate is unknown
    if is_elsewhere or step.lifecycle.get("ignore_changes") or probe.forecast.task_with_mark(ABSENT, SILENT):
        return step
    try:
        with suppress(AuthorError, BecomeError, BlockingLookup, RunnerError):
            if is_conditional and can_observe(item.task, item.arguments or {}):
                step = await _with_probes(step, probe)
            step = await _with_preview(step, probe, current, is_reached=is_reached)
    except HostUnreachable:
        probe.journal.add(probe.machine(), Effect(task=item.task.label, marks=(SILENT,)))
    return step


async def _with_probes(step: Step, probe: ItemProbe) -> Step:
    item, claimant = probe.recorder.item, probe.recorder.claimant
    call = _call(probe, item.templar(), item.arguments or {}, diff=False)
    probes = await observe(call, reads_source=not probe.journal.forecast(CONTROLLER).first)
    if not probes:
        return step
    item.context.quota_of(item.host).keep(sum(cost_of_keeping(each.resources) for each in probes))
    claimant.take_route(*await call.remote.route())
    return replace(step, probes=probes, route=claimant.route)


async def _with_preview(step: Step, probe: ItemProbe, current: CurrentValues, *, is_reached: bool) -> Step:
    """Add the preview. It sends a secret, asks a server or runs third-party code only if `--check` would."""
    item = probe.recorder.item
    if item.context.names.action_plugin(item.task) is not None:
        return step
    if may_be_true(item.task.no_log) and not step.private:  # it is unknown whether the preview may be shown
        return step
    diff = not step.private and (item.task.diff is None or read_boolean(item.task.diff) is True)
    for templar, rendered in list(current.arguments(item, step.item)):
        is_delicate = step.private or reaches_further(item.task, rendered)
        if is_delicate and not (is_reached and current.runs_in_check_mode(item, templar)):
            continue
        if args := previewed_arguments(item.task, rendered):
            resources, diffs = await preview(_call(probe, templar, args, diff=diff))
            item.context.quota_of(item.host).keep(cost_of_keeping(resources))
            step = replace(step, preview=(*step.preview, *resources), diffs=(*step.diffs, *(diffs if diff else ())))
    return step


def _call(probe: ItemProbe, templar: Templar, args: ModuleOptions, *, diff: bool) -> ActionCall:
    """Return a check-mode call of the item's action. Raises BlockingLookup if its connection needs a lookup."""
    item = probe.recorder.item
    context = item.context
    remote = cast("TaskRemote", context.remote(replace(probe.recorder.probe_request(), templar=templar, diff=diff)))
    remote.prepare_without_lookups()
    return ActionCall(
        task=item.task, host=item.host, delegate=item.outcome.delegate, args=dict(args), templar=templar,
        remote=remote, check_mode=True, diff=diff, verbosity=0, search_path=tuple(templar.search_path),
        settings=context.settings, prompter=context.prompter, vault=context.vault, defaults=lambda _: {},
        render=context.evaluator.run,
    )  # fmt: skip
