"""Complete an undecided step with what its host can tell. Neither part predicts anything for later tasks.

- Its *probes* look at the files that the item would manage, so that an apply notices when they change.
- Its *preview* is what the item would change if it ran now. It is only displayed, and an apply does not compare it.

Both see the host as it is now, without the forecast, and run no lookup that may have side effects. The probes render no
template either.
"""

from __future__ import annotations

from contextlib import suppress
from typing import TYPE_CHECKING, Any, cast

from pyplay.actions.base import ActionCall, ActionFailed
from pyplay.actions.copy import put_content
from pyplay.actions.files import Content
from pyplay.actions.registry import action_of
from pyplay.diagnostics.errors import AuthorError, BecomeError, HostUnreachable, RunnerError
from pyplay.ledger.resources.bounds import cost_of_keeping
from pyplay.ledger.resources.model import Change, Resource, ResourceId
from pyplay.planning.model.forecast import ABSENT, SILENT, Effect
from pyplay.planning.model.steps import CONTROLLER, Call
from pyplay.planning.model.values import to_stored
from pyplay.planning.predict.probed_item import run_with_known_content
from pyplay.planning.predict.probes import content_diffs, without_known_content
from pyplay.planning.record.examine import Terms, examine
from pyplay.playbook.action_table import traits_of
from pyplay.source.blocking import BlockingLookup, without_blocking
from pyplay.source.booleans import may_be_true, read_boolean
from pyplay.source.prefixes import BUILTIN_COLLECTION, POSIX_COLLECTION
from pyplay.startup.dataclass import replace
from pyplay.tasks.parts import RemoteCall, SendCall, intercepted
from pyplay.templating.unknowns.value import unknown_in

if TYPE_CHECKING:
    from collections.abc import Callable, Mapping

    from pyplay.planning.model.steps import Step
    from pyplay.planning.predict.current_values import CurrentValues
    from pyplay.planning.predict.probed_item import ItemProbe
    from pyplay.playbook.model import Task
    from pyplay.source.shapes import ModuleOptions, Result
    from pyplay.tasks.remote import TaskRemote
    from pyplay.templating.templar import Templar

_LEFT_OUT = ("owner", "group", "validate")  # an earlier task may create the account; a validator is a program
# Without these options, a task still changes the same files in the same places.
_OPTIONAL = ("attributes", "backup", "group", "mode", "owner", "selevel", "serole", "setype", "seuser", "validate")
_WITHOUT_PREVIEW = ("synchronize", "tempfile", "uri")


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
            if is_conditional and _can_observe(item.task, item.arguments or {}):
                step = await _with_probes(step, probe)
            step = await _with_preview(step, probe, current, is_reached=is_reached)
    except HostUnreachable:
        probe.journal.add(probe.machine(), Effect(task=item.task.label, marks=(SILENT,)))
    return step


async def _with_probes(step: Step, probe: ItemProbe) -> Step:
    item, claimant = probe.recorder.item, probe.recorder.claimant
    call = _call(probe, item.templar(), item.arguments or {}, diff=False)
    probes = await _observe(call, reads_source=not probe.journal.forecast(CONTROLLER).first)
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
        is_delicate = step.private or _reaches_further(item.task, rendered)
        if is_delicate and not (is_reached and current.runs_in_check_mode(item, templar)):
            continue
        if args := _previewed_arguments(item.task, rendered):
            resources, diffs = await _preview(_call(probe, templar, args, diff=diff))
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


def _can_observe(task: Task, args: ModuleOptions) -> bool:
    """Whether `task` only manages files, and `args` say which."""
    is_known = bool(args) and unknown_in({**args, "content": None}) is None
    row = traits_of(task.resolved_action)
    return is_known and (row.whole_file or row.edits_file)


async def _observe(call: ActionCall, *, reads_source: bool) -> tuple[Call, ...]:
    """Probe `call`, which is in check mode, and return the module calls that succeeded. Raises HostUnreachable.

    `reads_source` allows `copy` to read its source on the controller, which is how it finds the files of a tree.
    """
    probes: list[Call] = []

    async def probe(_proceed: SendCall, sent: RemoteCall) -> Result:
        remote, name, args, options = sent
        found = await examine(remote, name, args, Terms(is_probe=True, identify=True), **options)
        if found.resources and found.machine and not found.result.get("failed"):
            binding = found.machine["binding"]
            probes.append(Call(module=name, args=to_stored(args), resources=found.resources, binding=binding))
        return found.result

    args = {name: value for name, value in call.args.items() if name not in _LEFT_OUT}
    call = replace(call, args=args, remote=intercepted(call.remote, probe))
    row = traits_of(call.task.resolved_action)
    has_local_source = row.name == "copy" and "content" not in args and not args.get("remote_src")
    with suppress(ActionFailed, AuthorError, BecomeError, RunnerError):
        if row.edits_file or (has_local_source and reads_source):
            await action_of(call.task.resolved_action)(call)
        else:
            place = {name: args[name] for name in ("dest", "follow", "force") if name in args}
            await put_content(call, place, Content.of(b""), name=str(args.get("src", "")).rpartition("/")[2], source="")
    return tuple(probes)


def may_have_preview(task: Task) -> bool:
    """Whether `task` can be previewed."""
    row = traits_of(task.resolved_action)
    return row.may_manage and not (row.fence or row.name in _WITHOUT_PREVIEW)


def _reaches_further(task: Task, args: ModuleOptions) -> bool:
    """Whether a preview of `task` would run third-party code, or ask a server."""
    row = traits_of(task.resolved_action)
    names_url = not (row.exact_check or row.whole_file) and "://" in str(args)
    return row.collection not in (BUILTIN_COLLECTION, POSIX_COLLECTION) or row.moving_source or names_url


def _previewed_arguments(task: Task, args: ModuleOptions) -> dict[str, Any]:
    """Return the arguments with which to preview `task`, or {} if `args` allow no preview."""
    row = traits_of(task.resolved_action)
    known = {name: value for name, value in args.items() if name not in _OPTIONAL or unknown_in(value) is None}
    if unknown_in({**known, "content": None} if row.ahead == "copy" else known) is not None:
        return {}
    return {} if known.get("state") in ("restarted", "reloaded") else known


async def _preview(call: ActionCall) -> tuple[tuple[Resource, ...], tuple[Mapping[str, Any], ...]]:
    """Probe `call`, which is in check mode. Return its resources and diffs, or none if it fails.

    Raises HostUnreachable.
    """
    resources: list[Resource] = []

    async def probe(_proceed: SendCall, sent: RemoteCall) -> Result:
        remote, name, args, options = sent
        found = await examine(remote, name, args, Terms(is_probe=True, tracks_ids=False), **options)
        resources.extend(each for each in found.resources if each.change is not Change.READ)
        return found.result

    async def render_without_side_effects(function: Callable[..., Any], *args: Any) -> Any:
        return without_blocking(function, *args, repeatable=False)

    call = replace(call, remote=intercepted(call.remote, probe))
    if traits_of(call.task.resolved_action).name == "template":
        call = replace(call, render=render_without_side_effects)
    try:
        answer, unknown = await run_with_known_content(call)
    except (ActionFailed, AuthorError, BecomeError, BlockingLookup, RunnerError):
        return (), ()
    if answer.get("failed") or answer.get("skipped"):
        return (), ()
    diffs = content_diffs(answer.get("diff"))
    if not (resources or diffs or traits_of(call.task.resolved_action).name):  # the module only says `changed`
        change = Change.UPDATE if answer.get("changed") else Change.NONE
        return (Resource(id=ResourceId("module", str.__str__(call.task.resolved_action)), change=change),), ()
    shown = resources if unknown is None else map(without_known_content, resources)
    return tuple(shown), diffs
