"""Make the host calls that a plan needs besides an item's own probe. None of them changes the host or fails the plan.

- `with_probes` reads the files that an undecided step would manage, as for a `copy` with `when: check.rc == 0`. If
  somebody edits its `dest` after the review, the apply notices that, and does not overwrite the edit.
- `with_revoked_access` and `with_readable_files` find out what the plan may show of a file's text.

These probes predict nothing. They see the host as it is now, render no template, and run no lookup that may have side
effects.
"""

import base64
from collections.abc import Generator
from contextlib import contextmanager, suppress
from typing import cast

from pyplay.base.blocking import BlockingLookup
from pyplay.base.dataclass import replace
from pyplay.base.diagnostics.errors import AuthorError, BecomeError, HostUnreachable, RunnerError
from pyplay.base.source.booleans import read_boolean
from pyplay.base.source.shapes import ModuleOptions, Result
from pyplay.language.playbook.action_table import traits_of
from pyplay.language.playbook.model import Task
from pyplay.language.templating.syntax import is_template
from pyplay.language.templating.templar import Templar
from pyplay.language.templating.unknowns.value import unknown_in
from pyplay.ledger.resources.bounds import cost_of_keeping
from pyplay.ledger.resources.model import Change
from pyplay.remote.module_utils.readability import keeps_readable
from pyplay.report.secret_files import path_in
from pyplay.state.calls.examine import Terms, examine, is_world_readable
from pyplay.state.plan.model.forecast import ABSENT, SILENT, Effect, Forecast
from pyplay.state.plan.model.steps import CONTROLLER, Call, Step
from pyplay.state.plan.model.traits import TEXT_OPTIONS, paths_to_follow
from pyplay.state.plan.model.values import to_stored
from pyplay.state.plan.render.access_lines import controls_access
from pyplay.tasks.actions.base import ActionCall, ActionFailed
from pyplay.tasks.actions.copy import put_content
from pyplay.tasks.actions.files import Content
from pyplay.tasks.actions.registry import action_of
from pyplay.tasks.interception import intercepted
from pyplay.tasks.parts import RemoteCall, SendCall
from pyplay.tasks.remote import TaskRemote
lazy from pyplay.state.predict.worker.item_probe import ItemProbe

_OMITTED_OPTIONS = ("owner", "group", "validate")  # an earlier task may create the account; a validator is a program


def can_ask_host(step: Step, probe: ItemProbe) -> bool:
    """Whether the plan may make an extra call for `step`: its machine is known and reachable.

    It may not for a task with `ignore_changes`, since an extra call would not follow that rule.
    """
    item = probe.recorder.item
    has_unknown_delegate = item.task.delegate_to is not None and not item.outcome.delegate
    if has_unknown_delegate or step.lifecycle.get("ignore_changes"):
        return False
    # ABSENT: an earlier task has yet to create the machine. SILENT: it did not answer an earlier extra call.
    return not probe.forecast.task_with_mark(ABSENT, SILENT)


@contextmanager
def tolerating_errors(probe: ItemProbe) -> Generator[None]:
    """End the block quietly if its call fails. The real run may not make that call, so the plan must not fail."""
    try:
        with suppress(ActionFailed, AuthorError, BecomeError, BlockingLookup, RunnerError, TimeoutError):
            yield
    except HostUnreachable:  # note that, so that later undecided tasks do not try again
        probe.forecasts.add(probe.machine(), Effect(task=probe.recorder.item.task.label, marks=(SILENT,)))


async def with_probes(step: Step, probe: ItemProbe) -> Step:
    """Return `step` with the present state of its files in `undecided.probes`, if the plan can name them."""
    item = probe.recorder.item
    if can_ask_host(step, probe) and _can_observe(item.task, item.arguments or {}):
        with tolerating_errors(probe):
            return await _probed(step, probe)
    return step


async def _probed(step: Step, probe: ItemProbe) -> Step:
    item = probe.recorder.item
    claimant = probe.recorder.claimant
    call = extra_call(probe, item.templar(), item.arguments or {}, diff=False)
    source_may_change = probe.forecasts.forecast(CONTROLLER).first_writer  # an earlier task writes on the controller
    probes = await _observe(call, probe.forecast, reads_source=not source_may_change)
    if not probes:
        return step
    # What a host reports counts against its quota of the controller's memory.
    item.context.quota_of(item.host).keep(sum(cost_of_keeping(each.resources) for each in probes))
    # The apply needs the route to look at the same files again.
    claimant.set_route(*await call.remote.route())
    return replace(step, undecided=replace(step.undecided, probes=probes), route=claimant.route)


async def with_revoked_access(step: Step, probe: ItemProbe) -> Step:
    """Return `step` with a diff of the jobs, sudo rules or keys whose file it deletes. Its module gives none."""
    removed = [each.id for each in (*step.resources, *step.outlook.preview) if each.change is Change.REMOVE]
    if not removed or removed[0].kind not in ("path", "sudoers_rule") or not controls_access(removed[0]):
        return step
    has_text = any(isinstance(diff.get("before"), str) for diff in step.diffs)
    if has_text or step.private or step.keywords.hides_diff or not can_ask_host(step, probe):
        return step
    kind, identity = removed[0]
    path = identity if kind == "path" else "/".join(identity.rsplit(":", 1))  # a rule is named DIRECTORY:FILE
    with tolerating_errors(probe), suppress(KeyError, TypeError, ValueError):
        remote = extra_call(probe, probe.recorder.item.templar(), {}, diff=False).remote
        text = base64.b64decode((await remote.module("ansible.builtin.slurp", {"src": path}))["content"]).decode()
        if len(text) <= probe.recorder.item.context.settings.max_diff_size:
            probe.readable_files[path] = False
            return replace(step, diffs=({"before": text, "after": "", "before_header": path},))
    return step


async def with_readable_files(step: Step, probe: ItemProbe) -> Step:
    """Return `step` with `readable_files`: which of its files are world-readable, so that their text may be shown.

    If no probe has found that out, and the arguments contain the text of a file, this asks the host.
    """
    args = step.arguments or step.shown.arguments or {}
    path = path_in(args)
    has_text = path.startswith("/") and not is_template(path) and not TEXT_OPTIONS.isdisjoint(args)
    files = probe.readable_files
    if has_text and not (files or step.private or step.is_idle) and can_ask_host(step, probe):
        with tolerating_errors(probe):
            remote = extra_call(probe, probe.recorder.item.templar(), {}, diff=False).remote
            may_create = traits_of(step.action).whole_file or read_boolean(args.get("create")) is True
            stays_public = keeps_readable(args.get("mode"))
            files = {path: stays_public and await is_world_readable(remote, path, may_create=may_create)}
    return replace(step, shown=replace(step.shown, readable_files=files)) if files else step


def extra_call(
    probe: ItemProbe, templar: Templar, args: ModuleOptions, *, diff: bool, check_mode: bool = True
) -> ActionCall:
    """Return an unrecorded call of the item's action. Raises BlockingLookup if its connection needs a lookup."""
    item = probe.recorder.item
    context = item.context
    request = replace(probe.recorder.probe_request(), templar=templar, diff=diff, check_mode=check_mode)
    remote = cast("TaskRemote", context.remote(request))
    remote.prepare_without_lookups()
    return ActionCall(
        task=item.task, host=item.host, delegate=item.outcome.delegate, args=dict(args), templar=templar,
        remote=remote, check_mode=check_mode, diff=diff, verbosity=0, search_path=tuple(templar.search_path),
        settings=context.settings, prompter=context.prompter, vault=context.vault, defaults=lambda _: {},
        render=context.evaluator.run,
    )  # fmt: skip


def _can_observe(task: Task, args: ModuleOptions) -> bool:
    """Whether `task` only manages files, and `args` say which."""
    is_known = bool(args) and unknown_in({**args, "content": None}) is None
    action = traits_of(task.resolved_action)
    return is_known and (action.whole_file or action.edits_file)


async def _observe(call: ActionCall, forecast: Forecast, *, reads_source: bool) -> tuple[Call, ...]:
    """Probe `call`, which is in check mode, and return the module calls that succeeded. Raises HostUnreachable.

    `reads_source` allows `copy` to read its source on the controller, which is how it finds the files of a tree.
    """
    probes: list[Call] = []

    async def probe(_proceed: SendCall, sent: RemoteCall) -> Result:
        remote, name, args, options = sent
        terms = Terms(predicted=forecast.links_along(paths_to_follow(args)), is_probe=True, identify=True)
        finding = await examine(remote, name, args, terms, **options)
        if finding.resources and finding.machine and not finding.result.get("failed"):
            binding = finding.machine["binding"]  # identifies the connection over which it was reported
            probes.append(Call(module=name, args=to_stored(args), resources=finding.resources, binding=binding))
        return finding.result

    args = {name: value for name, value in call.args.items() if name not in _OMITTED_OPTIONS}
    call = replace(call, args=args, remote=intercepted(call.remote, probe))
    action = traits_of(call.task.resolved_action)
    has_local_source = action.name == "copy" and "content" not in args and not args.get("remote_src")
    with suppress(ActionFailed, AuthorError, BecomeError, RunnerError):
        if action.edits_file or (has_local_source and reads_source):
            await action_of(call.task.resolved_action)(call)
        else:
            # Only the file's present state matters, so any content will do.
            destination = {name: args[name] for name in ("dest", "follow", "force") if name in args}
            basename = str(args.get("src", "")).rpartition("/")[2]  # the file's name if `dest` is a directory
            await put_content(call, destination, Content.of(b""), name=basename, source="")
    return tuple(probes)
