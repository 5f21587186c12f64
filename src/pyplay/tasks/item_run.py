"""Run one loop item of a task on one host. A task without a loop has exactly one item.

The steps are: evaluate `when`, render the arguments, run the action, evaluate `changed_when` and `failed_when`, and
repeat while `until` is false. The methods nest as `run` → `_run` (when) → `_attempts` (until) → `attempt` (timeout) →
`_call` (arguments) → `ActionRunner`. A mode wraps these stages with middleware (see `parts`).
"""

import asyncio
from collections.abc import Callable, Mapping, Sequence
from typing import Any, final

from pyplay.base.config.settings import Settings
from pyplay.base.dataclass import replace
from pyplay.base.diagnostics.errors import AuthorError, BecomeError, HostUnreachable, RunnerError
from pyplay.base.source.shapes import ModuleOptions, Result, Variables
from pyplay.language.playbook.action_table import traits_of
from pyplay.language.playbook.model import Play, Task
from pyplay.language.templating.scope import Stage
from pyplay.language.templating.syntax import is_template
from pyplay.language.templating.templar import Templar
from pyplay.tasks.action_runner import ActionRunner
from pyplay.tasks.actions.base import NO_LOG_KEY, REQUEST_KEY, ActionCall, ActionFailed, ActionRefused
from pyplay.tasks.arguments import module_defaults, render_action_name, render_arguments
from pyplay.tasks.background import Background, background_of
from pyplay.tasks.context import RemoteRequest, TaskContext
from pyplay.tasks.contract import outcome
from pyplay.tasks.contract.values import add_notices, author_failure, explain, variable
from pyplay.tasks.deadline import DEADLINE
from pyplay.tasks.hand_over import Choice, handed_over, own_action
from pyplay.tasks.hosts.become_options import may_have_unknown_become
from pyplay.tasks.hosts.option_sources import OptionSources, defined_names
from pyplay.tasks.includes import INCLUDES, render_include
from pyplay.tasks.interception import intercepted
from pyplay.tasks.item_outcome import HaltError, ItemOutcome, unexpected_failure
from pyplay.tasks.keywords import (
    address_of,
    attempts_of,
    check_values,
    delay_of,
    delegate_of,
    delegated_vars,
    first_false,
    flag,
    inherited_if_omitted,
    lenient_flag,
    notifications_of,
    timeout_of,
    without_omitted,
)
from pyplay.tasks.parts import NO_PARTS, ActionOptions, ItemParts, RunItem, chain
from pyplay.tasks.projections import TASK
from pyplay.tasks.touched import touched_by
lazy from pyplay.tasks.gate import Gate
lazy from pyplay.tasks.loop_state import LoopState
lazy from pyplay.transport.shipping.call_status import CallStatus


@final
class ItemRun:
    """One item of one task on one host.

    `register` is the rendered name of the result variable, if any. `on_retry` is called with the outcome of each
    attempt that will be retried. `gate` is the hook through which module calls are sent.

    `private` is normally None. If the caller has already found that `when` is true, it passes the value of no_log
    instead.

    Attributes:
        task: The task. It is replaced when keywords or the action's name have been rendered.
        outcome: The outcome so far.
        arguments: The rendered arguments, which are the same for all attempts. None before the first attempt.
        overrides: Variables that a mode puts above all others.
        facts_owner: The host that gets the item's facts.
        sent: The status of each call and command that the current attempt has handed to the host.
        core: The ansible-core that executes the item, if it is handed over.
        unexpected_facts: The facts of the last attempt that neither the module's code nor the task mentions.
    """

    def __init__(
        self,
        context: TaskContext,
        task: Task,
        play: Play,
        host: str,
        *,
        base: Templar,
        item_vars: Variables,
        loop_state: LoopState,
        register: str | None,
        on_retry: Callable[[ItemOutcome], None],
        gate: Gate,
        private: bool | None = None,
    ) -> None:
        self.task: Task = task
        self.context, self.play, self.host, self.base = context, play, host, base
        self.item_vars, self.loop_state, self._register, self._on_retry = item_vars, loop_state, register, on_retry
        self.gate, self._named_by_data, self.unexpected_facts = gate, False, set[str]()
        self._when_checked, self.outcome = private is not None, ItemOutcome({}, private=bool(private))
        self.arguments: ModuleOptions | None = None
        self.overrides: Mapping[str, Any] | None = None
        self.facts_owner, self._parts = host, NO_PARTS
        self.sent: list[CallStatus] = []
        self.core: Choice | None = None

    async def run(self, parts: ItemParts = NO_PARTS) -> ItemOutcome:
        """Run the item with the `parts` of a mode. Errors are returned in the result; only cancellation is raised."""
        self._parts = parts
        try:
            self.outcome.result = await chain(parts.around_item, self._run)()
        except AuthorError as error:
            self.outcome.result = author_failure(error)
        except Exception as error:  # noqa: BLE001  # the top-level handler of a host's task
            self.outcome.result = unexpected_failure(error)
        add_notices(self.outcome.result, self.base.take_notices())
        self.expose_result(self.outcome.result)
        task = self.task
        self.outcome.action = own_action(task)
        if task.may_hide and self.item_vars and (self.outcome.result.get("failed") or self.context.options.planning):
            self.outcome.private = True  # an error may quote the item, and so may the reason of a plan's step
        if self.arguments and self.outcome.result.get("changed"):
            self.outcome.touched = touched_by(self.outcome.action, self.arguments, self.outcome.result)
        if task.ignore_errors is not None:
            self.outcome.ignore_errors = lenient_flag(self.templar(), task.ignore_errors, "ignore_errors")
        if task.ignore_unreachable is not None:
            unreachable = lenient_flag(self.templar(), task.ignore_unreachable, "ignore_unreachable")
            self.outcome.ignore_unreachable = unreachable
        self._parts = NO_PARTS  # they refer to this object, and the cycle would wait for the garbage collector
        return self.outcome

    def templar(self) -> Templar:
        """Return a templar with the item's variables and the values that the task has registered or set so far."""
        overlay, delegate = self.overlay(), self.outcome.delegate
        templar = self.base.at(Stage.KEYWORDS, delegate) if delegate else self.base
        templar = templar.with_vars(overlay) if overlay else templar
        return templar.with_vars(self.overrides) if self.overrides else templar

    def overlay(self) -> dict[str, Any]:
        """Return the variables that override all others: from earlier items, from this item, and from the delegate."""
        overlay = {**self.loop_state.overlay, **self.item_vars}
        if self.outcome.delegate:
            overlay["ansible_delegated_vars"] = delegated_vars(self.outcome.delegate)
        return overlay

    async def _run(self) -> Result:
        task, templar, evaluate = self.task, self.templar(), self.context.evaluator.run
        delegate_error: AuthorError | None = None
        # Resolve the delegate first, because `when` may read its variables. An error matters only if the item runs.
        if task.delegate_to is not None:
            try:
                self.outcome.delegate = await evaluate(delegate_of, templar, task)
            except AuthorError as error:
                delegate_error = error
            templar = self.templar()
        if not self._when_checked:
            self.outcome.private = task.no_log is not None or self.context.settings.no_log
            no_log_error = await self.evaluate_no_log(templar) if task.no_log is not None else None
            false_condition = await evaluate(self._parts.conditions.when, templar, task.when) if task.when else None
            if false_condition is not None:
                self.outcome.delegate = None
                return outcome.skipped(false_condition.condition)
            if no_log_error is not None:
                raise no_log_error
        if delegate_error is not None:
            raise delegate_error
        if task.outer:
            self.task = task = await evaluate(without_omitted, templar, task)
        if self.context.needs_value_check(task):
            await evaluate(check_values, templar, task)
        if task.kind in INCLUDES:
            result, self.outcome.include = await render_include(self.context, task, templar, self.item_vars)
            return result
        if is_template(task.action):
            task, self._named_by_data = await evaluate(render_action_name, task, templar, self.context.names)
            self.task = task
        if traits_of(task.resolved_action).contacts_host:
            self.core = await evaluate(self._choose_executor)
            self.task = task = handed_over(task) if self.core else task
        if self.outcome.delegate is not None:
            self.outcome.delegate_address = await evaluate(address_of, templar, self.outcome.delegate, self.host)
        # Evaluated before the action, so that `notify` does not see the item's own result.
        notifications = await evaluate(notifications_of, templar, task) if task.notify else ()
        once = task.retries is None and not task.until
        attempts = 1 if once else await evaluate(attempts_of, templar, task)
        result = await chain(self._parts.around_attempts, self._attempts)(attempts)
        if result.get("changed"):
            self.outcome.notify = notifications
        return result

    def _choose_executor(self) -> Choice | None:
        context, overlay = self.context, self.overlay()
        there = context.variables.templar(self.target, self.play, self.task) if self.outcome.delegate else self.base
        templar, defined = there.with_vars(overlay) if overlay else there, defined_names(there.scope, overlay)
        own = self.templar() if self.outcome.delegate else None
        sources = OptionSources(self.target, templar, self.task, context.options, context.settings, defined, own)
        return context.hand_over.choose(sources)

    async def evaluate_no_log(self, templar: Templar) -> AuthorError | None:
        """Evaluate no_log. If that fails, keep the result hidden and return the error.

        The error is returned instead of raised, because it does not matter if the item is skipped.
        """
        raw, default = self.task.no_log, self.context.settings.no_log
        try:
            if "no_log" in self.task.outer:
                raw = await self.context.evaluator.run(inherited_if_omitted, templar, raw, self.task.outer["no_log"])
            self.outcome.private = await self.context.evaluator.run(flag, templar, raw, "no_log", default)
        except AuthorError as error:
            return error
        return None

    async def _attempts(self, attempts: int) -> Result:
        """Run the action up to `attempts` times, until it succeeds or `until` holds."""
        attempt, quota = 0, self.context.quota_of(self.host)
        while True:
            attempt, used_before = attempt + 1, quota.used
            result, final = await self.attempt()
            if final:
                return result
            if attempts > 1:
                result["attempts"] = attempt
            if attempt > 1 and REQUEST_KEY in result:  # add_host or group_by made its change in the first attempt
                result["changed"] = False
            done = await self.evaluate_conditions(result)
            if done or attempts == 1:
                return result
            if attempt == attempts:
                return _out_of_retries(self.task, result, attempts - 1)
            if not result.get("ansible_facts"):  # facts stay, but the next attempt replaces everything else
                quota.give_back(quota.used - used_before)
            retried = {**result, "retries": attempts - 1}
            self._on_retry(replace(self.outcome, result=retried))
            await self.context.sleep(await self.context.evaluator.run(delay_of, self.templar(), self.task))

    async def evaluate_conditions(self, result: Result) -> bool:
        """Evaluate changed_when, failed_when and until, updating `result`; return whether the item is done."""
        task, evaluate = self.task, self.context.evaluator.run
        if not (task.changed_when or task.failed_when or task.until):
            return not result["failed"]
        if any(isinstance(condition, str) for condition in (*task.changed_when, *task.failed_when, *task.until)):
            self.loop_state.overlay.setdefault(TASK, {})  # a condition may read `_task` through another variable
        self._expose_to_conditions(result)
        if not result.get("skipped"):
            for keyword, conditions in (("changed_when", task.changed_when), ("failed_when", task.failed_when)):
                if not conditions:
                    continue
                is_evaluated = await evaluate(self._apply_condition, result, conditions, keyword)
                self._expose_to_conditions(result)  # each condition sees what the one before has decided
                if not is_evaluated:
                    break
        if not task.until:
            return not result["failed"]
        try:
            return await evaluate(first_false, self.templar(), task.until, "until") is None
        except AuthorError:
            self.outcome.replaced_result = {**result, "failed": True}
            raise

    def _apply_condition(self, result: Result, conditions: Sequence[Any], keyword: str) -> bool:
        """Set `changed` or `failed` of `result`; return whether the conditions could be evaluated."""
        templar = self.templar()
        if self._parts.conditions.defers(templar, conditions, keyword, result):
            return True
        try:
            holds = first_false(templar, conditions, keyword) is None
        except AuthorError as error:
            outcome.fail_condition(result, keyword, explain(error))
            return False
        result[f"{keyword}_result"] = holds
        if keyword == "failed_when":
            outcome.set_failed(result, failed=holds)
        else:
            result["changed"] = holds
        return True

    def visible(self, result: Result) -> Any:
        """Return `result` as templates see it."""
        predicted = self._parts.conditions.prediction(result)
        return outcome.without_internal_keys(result) if predicted is None else predicted

    def expose_result(self, result: Result) -> None:
        """Make the result visible to until, changed_when, labels, and the items after this one."""
        self.loop_state.expose(self.task, self._register, result, self._parts.conditions.prediction(result))

    def _expose_to_conditions(self, result: Result) -> None:
        """The task's own conditions see both lists of notices, even if empty (observed with ansible-core 2.22)."""
        self.expose_result({"warnings": [], "deprecations": [], **result})

    async def attempt(self) -> tuple[Result, bool]:
        """Run the action once.

        Return its result, and whether the result is final, meaning that `until` must not retry.
        """
        self.sent.clear()
        limit = await self._timeout()
        if limit is None:
            return await self.call_catching_errors()
        DEADLINE.set(deadline := asyncio.timeout(limit))
        try:
            async with deadline:
                return await self.call_catching_errors()
        except TimeoutError:
            if not deadline.expired():
                raise
            self.outcome.was_cut_off = True
            return outcome.failure(
                f"Task failed: Timed out after {limit:g} second(s).", timedout={"period": limit}
            ), True
        finally:
            DEADLINE.set(None)

    async def _timeout(self) -> float | None:
        """Return the action's timeout in seconds, or None if it has none."""
        if self.task.timeout is None:
            return self.context.settings.task_timeout or None
        return await self.context.evaluator.run(timeout_of, self.templar(), self.task)

    async def call_catching_errors(self, call: RunItem | None = None) -> tuple[Result, bool]:
        """Run the action, or `call` in its place, without a timeout. Errors become results, as in `attempt`."""
        try:
            return await (call or self._call)(), False
        except HaltError as halt:
            self.outcome.halts = True
            return halt.result, True
        except ActionFailed as error:
            self._hide_if_asked(error.result)
            result = outcome.add_standard_keys({**error.result, "failed": True, "msg": error.msg})
            return result, isinstance(error, ActionRefused)
        except HostUnreachable as error:
            self.loop_state.lost[self.target] = error
            self.outcome.was_cut_off = True
            return self._unreachable_result(error), True
        except (BecomeError, RunnerError) as error:
            self.outcome.was_cut_off = isinstance(error, RunnerError)
            return outcome.failure(f"Task failed: {error}"), True

    @property
    def target(self) -> str:
        """The host on which the item runs."""
        return self.outcome.delegate or self.host

    def _unreachable_result(self, error: HostUnreachable) -> Result:
        """Return the result of a lost connection.

        If a delegate is unreachable, the task fails, and the task's own host stays reachable. There are two exceptions.
        With `ignore_unreachable`, the result counts as unreachable. With `failed_when: false`, the task succeeds.
        """
        is_delegated = self.outcome.delegate is not None and self.outcome.delegate != self.host
        if is_delegated and not flag(self.templar(), self.task.ignore_unreachable, "ignore_unreachable"):
            result = outcome.failure(f"Task failed: the delegate cannot be reached: {error}")
            if self.task.failed_when == (False,):  # other conditions would read output that the module never produced
                outcome.set_failed(result, failed=False)
                result["failed_when_result"] = False
            return result
        return outcome.unreachable(f"Task failed: {error}")

    async def _call(self) -> Result:
        task, context, templar = self.task, self.context, self.templar()
        evaluate = context.evaluator.run
        check_mode, diff, background = await evaluate(self._action_options, templar)
        keeps_invocation = await evaluate(_keeps_invocation, templar, context.settings)  # fail before the action runs
        keeps_invocation |= context.settings.gives_old_values and self.task.loop is not None  # each item had it in 2.16
        is_old_plugin = context.settings.accepts_legacy_syntax and context.names.action_plugin(task) is not None
        self.outcome.diff, self.outcome.check_mode = diff, check_mode
        self._check_background(background)
        self.unexpected_facts = set[str]()
        remote = context.remote(
            RemoteRequest(
                owner=self.host,
                target=self.target,
                task=task,
                play=self.play,
                templar=templar,
                overlay=self.overlay(),
                check_mode=check_mode,
                diff=diff,
                private=self.outcome.private,
                keeps_invocation=keeps_invocation or is_old_plugin,
                background=background,
                gate=self.gate,
                lost=self.loop_state.lost.get(self.target),
                named_by_data=self._named_by_data,
                unexpected_facts=self.unexpected_facts,
                sent=self.sent,
                core=self.core,
                may_start_over=True,
                watch=self._parts.watch,
            )
        )
        if may_have_unknown_become(task, context.options, context.settings):
            await remote.route()  # check the become method, even if the action never contacts the host
        call = ActionCall(
            task=task,
            host=self.host,
            delegate=self.outcome.delegate,
            args=await self._render_arguments(templar),
            templar=templar,
            remote=intercepted(remote, *self._parts.around_call, find_unchanged=self._parts.find_unchanged),
            check_mode=check_mode,
            diff=diff,
            verbosity=context.options.verbosity,
            search_path=tuple(templar.search_path),
            settings=context.settings,
            prompter=context.prompter,
            vault=context.vault,
            defaults=lambda name: module_defaults(task, templar, context.names, name),
            render=evaluate,
            explains_failures=context.options.explains_failures,
        )
        await self.gate.before_action(call, remote)
        runner = ActionRunner(context, background, self._expects_failure, private=self.outcome.private)
        answer = await chain(self._parts.around_action, runner.run)(call)
        self._hide_if_asked(answer)
        result = outcome.add_standard_keys(answer)
        if not keeps_invocation:
            result.pop("invocation", None)
        self.facts_owner = await self.loop_state.take_facts(context, call, result, self.unexpected_facts)
        return result

    async def _expects_failure(self, answer: Result) -> bool:
        """Whether the task's own `failed_when` accepts the failed `answer`."""
        if not self.task.failed_when:
            return False
        trial = {"changed": False, **answer}
        self.loop_state.overlay.setdefault(TASK, {})
        self._expose_to_conditions(trial)
        await self.context.evaluator.run(self._apply_condition, trial, self.task.failed_when, "failed_when")
        return not trial.get("failed")

    async def _render_arguments(self, templar: Templar) -> dict[str, Any]:
        """Return the arguments. They are rendered once, so retries do not see earlier attempts' results."""
        if self.arguments is None:
            evaluate = self.context.evaluator.run
            self.arguments = await evaluate(render_arguments, self.task, templar, self.context.names)
        return dict(self.arguments)

    def _hide_if_asked(self, answer: Result) -> None:
        """Apply no_log to the item if the action requests it, and remove the request from `answer`."""
        if answer.pop(NO_LOG_KEY, False):
            self.outcome.private = True

    def _action_options(self, templar: Templar) -> ActionOptions:
        task, options, settings = self.task, self.context.options, self.context.settings
        check_mode = flag(templar, task.check_mode, "check_mode", options.check)
        diff = flag(templar, task.diff, "diff", options.diff or settings.diff_always)
        asked = ActionOptions(check_mode, diff, background_of(templar, task, settings))
        adjust = self._parts.action_options
        return asked if adjust is None else adjust(templar, asked)

    def _check_background(self, background: Background | None) -> None:
        if background is not None and not traits_of(self.task.resolved_action).may_run_in_background:
            raise ActionFailed(f"{self.task.action} does not support async, because part of it runs on the controller")


def _keeps_invocation(templar: Templar, settings: Settings) -> bool:
    """Whether results keep the module's arguments in `invocation`. A variable can override the setting per host."""
    override = variable(templar, "ansible_inject_invocation")
    return settings.inject_invocation if override is None else flag(templar, override, "ansible_inject_invocation")


def _out_of_retries(task: Task, result: Result, retries: int) -> Result:
    """Return the result of an item whose last attempt has given `result`, and was no success either."""
    if task.failed_when and not result.get("skipped"):  # that has already decided whether it failed
        return {**result, "attempts": retries}
    explained = result.get("msg") or "_ansible_verbose_always" in result  # debug shows only its output
    message = {} if explained else {"msg": _until_message(task.until, retries)}
    return {**result, "failed": True, "attempts": retries, **message}


def _until_message(until: Sequence[Any], attempts: int) -> str:
    """Return the message that `until` was never met, quoting its string conditions."""
    times = "1 attempt" if attempts == 1 else f"{attempts} attempts"
    return f"until was still false after {times}: {' and '.join(map(str, until))}"
