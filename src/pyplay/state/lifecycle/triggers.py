"""Run the actions of `action_trigger`: tasks that run before or after a resource is created, updated or removed.

Unlike a handler, an action runs at once, inside its task's loop item, and can run before the change. So the worker runs
it, and the scheduler never sees it as a task. The actions for a later prune or destroy are rendered in advance and
stored in the ledger, because their task may be deleted by then.
"""

from __future__ import annotations

from collections.abc import Callable, Mapping
from functools import partial
from typing import Any

from pyplay.base.dataclass import dataclass, replace
from pyplay.base.diagnostics.errors import PlaybookError
from pyplay.base.source.shapes import Result, Variables, is_list
from pyplay.base.source.text import Trusted, origin_of
from pyplay.language.playbook.lifecycle.rules import EVENTS, ON_FAILURE, Trigger, check_recordable
from pyplay.language.playbook.model import Play, Task
from pyplay.language.templating.templar import Templar
from pyplay.language.templating.unknowns.value import Unknown
from pyplay.state.calls.routes import anchor_of, route_of
from pyplay.state.calls.secrecy import holds_secret
from pyplay.state.plan.model.conditions import any_of
from pyplay.state.plan.model.steps import Step, Verdict
from pyplay.state.plan.model.values import to_stored
from pyplay.state.recording.worker.api import Attachments, check_unprotected, may_destroy, steps_of
from pyplay.tasks.actions.base import Remote
from pyplay.tasks.arguments import render_arguments
from pyplay.tasks.interception import intercepted
from pyplay.tasks.keywords import delegate_of, environment_of, first_false, flag, timeout_of
from pyplay.tasks.parts import RemoteCall, SendCall
lazy from pyplay.state.recording.worker.api import ItemRecorder, LedgerView
lazy from pyplay.tasks.context import RemoteRequest, TaskContext, TaskVariables
lazy from pyplay.tasks.contract.messages import TaskResult
lazy from pyplay.tasks.run_mode import RunnableTask

type TaskRunFactory = Callable[[TaskContext, Task, str], RunnableTask]
"""Returns the run of a trigger's action on a host. Its changes must not be recorded in the ledger."""

FIRES = "pyplay_triggered"
"""The variable that says whether the trigger fires. It is prepended to each action's `when`, and may be unknown."""


def fires(templar: Templar, trigger: Trigger, happening: Mapping[str, bool | Unknown]) -> bool | Unknown:
    """Whether the trigger fires. `happening` maps each event name to whether it occurs. Raises AuthorError."""
    return any_of([happening.get(event, False) for event in _render_choices(templar, trigger.events, EVENTS)])


def on_failure(templar: Templar, trigger: Trigger) -> str:
    """Return the trigger's rendered `on_failure` setting. Raises AuthorError."""
    return _render_choices(templar, [trigger.on_failure], ON_FAILURE)[0]


async def run_action(
    task_run: TaskRunFactory, recorder: ItemRecorder, trigger: Trigger, action: Task, variables: Variables
) -> TaskResult:
    """Run one action of the item of `recorder`, with the additional `variables`."""
    context = recorder.item.context
    ledger_view = recorder.ledger_view
    # A plan removes nothing, so its actions need no guard.
    if ledger_view is not None and ledger_view.is_recording:
        context = replace(context, remote=partial(_guarded_remote, context, ledger_view))
    context = replace(context, variables=_WithVariables(context.variables, variables), emit=_drop)
    task = replace(action, when=(Trusted(FIRES), *trigger.condition, *action.when))
    result = await task_run(context, task, recorder.item.host).run()
    steps = tuple(_as_action(step) for step in steps_of(result))
    return replace(result, attachments=Attachments(steps))


def _guarded_remote(context: TaskContext, ledger_view: LedgerView, request: RemoteRequest) -> Remote:
    """Return a `Remote` for a trigger's action that refuses to remove resources under `prevent_destroy`."""

    async def guard(proceed: SendCall, call: RemoteCall) -> Result:
        if may_destroy(call.args) and not request.check_mode:
            probe = replace(request, check_mode=True, background=None)
            await check_unprotected(context, probe, call, ledger_view.protections, lifts=False)
        return await proceed(call)

    return intercepted(context.remote(request), guard)


def _as_action(step: Step) -> Step:
    """Return `step` as a plain action without calls, because a trigger's action manages no recorded resources."""
    verdict = Verdict.ACTION if step.verdict in (Verdict.NONE, Verdict.CHANGE, Verdict.READ) else step.verdict
    return replace(step, verdict=verdict, calls=(), answer=None)


def _render_choices(templar: Templar, raw: Any, choices: tuple[str, ...]) -> list[str]:
    """Render `raw`, a value or a list, to a list. Raises PlaybookError for a value that is not in `choices`."""
    value = templar.resolve(raw)
    values = value if is_list(value) else [value]
    for choice in values:
        if choice not in choices:
            hint = f"choose from {', '.join(choices)}"
            raise PlaybookError.of(
                "bad-lifecycle", f"'action_trigger' does not take {choice!r}", origin_of(raw), help=hint
            )
    return values


def _drop(_: object) -> None:
    """Discard the result of an action's loop item, because the scheduler does not know the action as a task."""


@dataclass(frozen=True, slots=True)
class _WithVariables:
    """The variables of `base`, with `extra` on top. That is how an action sees its task's `item` and `self`."""

    base: TaskVariables
    extra: Mapping[str, Any]

    def templar(self, host: str, play: Play, task: Task | None) -> Templar:
        return self.base.templar(host, play, task).with_vars(self.extra)


async def render_destroy_actions(context: TaskContext, request: RemoteRequest) -> dict[str, list[dict[str, Any]]]:
    """Return the actions to run `before` and `after` the task's resource is removed. Raises AuthorError.

    By then, the task and its variables may be gone from the playbook. The actions are therefore rendered now, and the
    ledger stores them for `DirectAccess.act`.
    """
    actions: dict[str, list[dict[str, Any]]] = {}
    for moment in ("before", "after"):
        for trigger in request.task.lifecycle.action_trigger:
            if fires(request.templar, trigger, {f"{moment}_destroy": True}) is False:
                continue
            for action in await _render_actions_of(trigger, context, request):
                actions.setdefault(moment, []).append(action)
    return actions


async def _render_actions_of(trigger: Trigger, context: TaskContext, request: RemoteRequest) -> list[dict[str, Any]]:
    """Render the actions of `trigger` whose conditions hold. `request` is that of the task that has the resource."""
    ignores_failures = on_failure(request.templar, trigger) == "continue"
    actions: list[dict[str, Any]] = []
    for task in trigger.actions:
        check_recordable(task)
        templar = context.variables.templar(request.owner, request.play, task).with_vars(request.overlay)
        false_condition = await context.evaluator.run(first_false, templar, (*trigger.condition, *task.when), "when")
        if false_condition is not None:
            continue
        connection, _become = await context.remote(request).route()
        action_request = replace(request, task=task, templar=templar)
        action = await _render_action(context, action_request, is_local=connection.kind == "local")
        if ignores_failures:
            action["goes_on"] = True
        actions.append(action)
    return actions


async def _render_action(context: TaskContext, request: RemoteRequest, *, is_local: bool) -> dict[str, Any]:
    """Render the action of `request`. `is_local` says whether the resource is on the controller."""
    task = request.task
    templar = request.templar
    evaluate = context.evaluator.run
    target = await evaluate(delegate_of, templar, task) or request.owner
    connection, become = await context.remote(replace(request, target=target)).route()
    # No delegate is stored if the action runs on the machine that has the resource. The same host name does not prove
    # that: the resource's task may have had `connection: local`.
    leaves_controller = is_local and connection.kind != "local"
    is_beside_resource = target == request.target and not leaves_controller
    action = {
        "name": task.label,
        "module": task.resolved_action,
        "args": await evaluate(render_arguments, task, templar, context.names),
        "environment": await evaluate(environment_of, templar, task),
        "timeout": None if task.timeout is None else await evaluate(timeout_of, templar, task),
        "delegate": None if is_beside_resource else target,
        "route": route_of(task, connection, become, context.variables.templar(target, request.play, task).scope),
        "goes_on": flag(templar, task.ignore_errors, "ignore_errors"),  # whether its failure is ignored
    }
    if not is_beside_resource:
        # Where the delegate's name leads now. `DirectAccess.act` refuses the action if it leads to another machine.
        action["dialled"] = anchor_of(connection)
    has_secret = holds_secret(to_stored(action), templar.environment.secrets)
    is_private = has_secret or request.private or flag(templar, task.no_log, "no_log")
    return to_stored({**action, "private": is_private})
