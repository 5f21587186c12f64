"""Ask a host what an item would do now, when its unknown values are replaced by their present ones.

A `template` with `when: check.rc == 0` is undecided, but the plan should still show the diff that it would make.

A preview is only displayed, and an apply does not compare it. It goes no further than `--check` would: modules run in
check mode, a `wait_for` tests its condition once, and the only commands that run are those that `read_only_tasks`
allows. It sees the host without the changes of earlier tasks, except that the host is told of the symbolic links that
they will create. It runs no lookup that may have side effects. A command whose result is unused is not run, and any
other gets its `timeout` or `_MAX_READ_SECONDS`.

Templates see present values only inside `Assumptions.call`. An answer may be out of date by the time the task runs:
`find` lists a directory in which an earlier task is expected to create a file, for example. `forecast.expected` holds
those changes. An empty `Preview()` means that nothing could be found out.
"""

from __future__ import annotations

import asyncio
import re
from collections.abc import Callable, Mapping
from typing import Any

from pyplay.base.dataclass import dataclass, replace
from pyplay.base.source import inputs
from pyplay.base.source.booleans import may_be_true, read_boolean
from pyplay.base.source.shapes import ModuleOptions, Result, is_map
from pyplay.language.playbook.action_table import traits_of
from pyplay.language.playbook.model import Task
from pyplay.language.templating.templar import Templar
from pyplay.language.templating.unknowns.present import Assumptions, Flaw
from pyplay.language.templating.unknowns.value import unknown_in
from pyplay.ledger.resources.bounds import cost_of_keeping
from pyplay.ledger.resources.model import Change, Resource, ResourceId
from pyplay.state.calls.examine import Terms, examine
from pyplay.state.plan.model import traits
from pyplay.state.plan.model.conditions import truth_of
from pyplay.state.plan.model.forecast import Forecast
from pyplay.state.plan.model.read_only_tasks import is_marked_read_only, is_reading_command
from pyplay.state.plan.model.steps import Step
from pyplay.state.predict.worker.extra_calls import can_ask_host, extra_call, tolerating_errors
from pyplay.state.predict.worker.known_content import run_with_known_content
from pyplay.state.predict.worker.probes import without_known_content
from pyplay.tasks.actions.registry import action_of
from pyplay.tasks.contract.outcome import add_standard_keys
from pyplay.tasks.interception import intercepted
from pyplay.tasks.keywords import timeout_of
from pyplay.tasks.parts import RemoteCall, SendCall
lazy from pyplay.state.predict.worker.item_probe import ItemProbe

# Without these options, a task still changes the same files in the same places.
_OPTIONAL = ("attributes", "backup", "group", "mode", "owner", "selevel", "serole", "setype", "seuser", "validate")
_WITHOUT_PREVIEW = ("synchronize", "tempfile", "uri")
# In `grep app /etc/passwd`, this finds `grep` and `app`.
_NAME_IN_COMMAND = re.compile(r"(?<![\w/.@+-])\w[\w/.@+-]*")
_MAX_READ_SECONDS = 30  # a command may wait for something that only the apply will provide


@dataclass(frozen=True, slots=True)
class Preview:
    """What one item would do if it ran now.

    Attributes:
        answer: The action's result, or None if there is none that holds for the task as a whole.
        changes: Whether the action changes the host, whatever it reports. None if that is unknown.
        is_outdated: Whether a change that the plan expects makes `answer` wrong.
        only_reads: Whether the item is known to do nothing but read.
    """

    answer: Result | None = None
    changes: bool | None = None
    resources: tuple[Resource, ...] = ()
    diffs: tuple[Mapping[str, Any], ...] = ()
    is_outdated: bool = False
    only_reads: bool = False


class Previewer:
    """Previews the item of `probe`, whose step is `step`. `is_reached` means that only its own `when` can skip it."""

    def __init__(self, step: Step, probe: ItemProbe, assumptions: Assumptions, *, is_reached: bool) -> None:
        self._step = step
        self._probe = probe
        self._assumptions = assumptions
        self._is_reached = is_reached
        self._item = probe.recorder.item
        self._task = self._item.task

    async def preview(self, templar: Templar, args: ModuleOptions, *, runs: bool) -> Preview:
        """Return what the item would do with `args`. `runs` means that it is expected to run."""
        task = self._task
        action = traits_of(task.resolved_action)
        with tolerating_errors(self._probe):
            # A command does nothing in check mode, so one that only reads must really run to give an answer.
            runs_for_real = is_marked_read_only(task, templar, self._item.context.settings) or (
                task.check_mode is None and is_reading_command(task, args)
            )
            runs_for_real = runs_for_real and not self._probe.withholding.is_withheld
            if runs_for_real or traits.is_read(task):  # `is_read`: a module such as `stat`
                is_needed = traits.is_read(task) or task.register or task.notify
                answer = None
                if runs and is_needed:
                    answer = await self._read(templar, args, check_mode=not runs_for_real)
                is_outdated = answer is not None and may_appear(answer, self._probe.forecast)
                return Preview(answer, changes=False, is_outdated=is_outdated, only_reads=True)
            runs_with_known_args = runs and unknown_in(args) is None
            if runs_with_known_args and action.name in ("fetch", "wait_for") and self._can_ask():
                return Preview(changes=False if await self._is_done(templar, args) else None)
            if traits.always_runs(task, args) or traits.restarts(args) or traits.is_reloading_handler(task, args):
                return Preview(changes=True)
            # Any command that is left has `creates` or `removes`. Check mode tests that path, and runs nothing.
            if runs_with_known_args and action.is_command_or_shell and self._can_ask():
                return await self._check(templar, args)
            if self._may_check(templar, args, runs=runs):
                return await self._check(templar, args)
        return Preview()

    def _can_ask(self) -> bool:
        """Whether the host may be asked: not through an action plugin, nor if `no_log` may yet hide the answer."""
        may_be_private = may_be_true(self._task.no_log) and not self._step.private
        is_plugin = self._item.context.names.action_plugin(self._task) is not None
        return not (may_be_private or is_plugin) and can_ask_host(self._step, self._probe)

    async def _read(self, templar: Templar, args: ModuleOptions, *, check_mode: bool) -> Result | None:
        """Run a task that only reads. Return None if it cannot run, or if its answer would be of no use."""
        task = self._task
        action = traits_of(task.resolved_action)
        if task.async_seconds or action.waits or action.gathers_facts or traits.is_temporary(task, args):
            return None
        if unknown_in(args) is not None or not self._can_ask() or is_read_outdated(task, args, self._probe.forecast):
            return None
        with tolerating_errors(self._probe):
            limit = self._assumptions.call(timeout_of, templar, task) if task.timeout is not None else None
            call = extra_call(self._probe, templar, args, diff=False, check_mode=check_mode)
            async with asyncio.timeout(limit or _MAX_READ_SECONDS):
                if await self._probe.withholding.withholds(call):
                    return None
                answer = await self._probe.forecasts.outside_calls.action(call, action_of(task.resolved_action))
            return None if answer.get("skipped") else add_standard_keys(answer)
        return None

    async def _is_done(self, templar: Templar, args: ModuleOptions) -> bool:
        """Whether a `fetch` has its file already, or the condition of a `wait_for` holds."""
        if is_read_outdated(self._task, args, self._probe.forecast):
            return False
        call = extra_call(self._probe, templar, args, diff=False, check_mode=False)
        if traits_of(self._task.resolved_action).name == "fetch":
            return await self._probe.unchanged_fetch(call) is not None
        if not (args.get("port") or args.get("path")):  # it only sleeps
            return False
        seconds = 1 if args.get("port") and args.get("search_regex") else 0  # the server needs time to answer
        once = replace(call, args={**args, "delay": 0, "timeout": seconds})
        return not (await action_of(self._task.resolved_action)(once)).get("failed")

    def _may_check(self, templar: Templar, args: ModuleOptions, *, runs: bool) -> bool:
        """Whether to run the action in check mode.

        If the task is not expected to run, a preview sends a secret, asks a server or runs third-party code only where
        `--check` would, too.
        """
        action = traits_of(self._task.resolved_action)
        runs_alone = action.fence  # such as `reboot`
        if self._step.harmless or not action.may_manage or runs_alone or action.name in _WITHOUT_PREVIEW:
            return False
        if not self._can_ask():
            return False
        if runs or not (self._step.private or traits.may_ask_server(self._task, args)):
            return True
        # `--check` makes up an empty output and `rc: 0` for each command. Would the task run with those?
        as_in_check_mode = Assumptions(Flaw.INVENTED)
        return self._is_reached and as_in_check_mode.call(truth_of, templar, self._task.when, "when") is True

    async def _check(self, templar: Templar, args: ModuleOptions) -> Preview:
        """Run the action in check mode, and return its preview. Raises what `tolerating_errors` tolerates.

        This also updates the probe's `readable_files`, and its `unsure`. That is set if the real call would first
        change something that the answer depends on, as `apt` does with `update_cache`.
        """
        task = self._task
        action = traits_of(task.resolved_action)
        reported: list[Resource] = []

        async def probe(_proceed: SendCall, sent: RemoteCall) -> Result:
            links = self._probe.forecast.links_along(traits.paths_to_follow(sent.args))
            terms = Terms(predicted=links, is_probe=True, tracks_ids=False)
            with inputs.watching_paths(None):  # the module's own code is not among the task's source files
                finding = await examine(sent.remote, sent.name, sent.args, terms, **sent.options)
            reported.extend(finding.resources)
            self._probe.unsure |= finding.unsure
            self._probe.readable_files |= finding.readable_files
            return finding.result

        async def render(function: Callable[..., Any], *arguments: Any) -> Any:
            return self._assumptions.call(function, *arguments)

        optional = (*_OPTIONAL, "password") if action.name == "user" else _OPTIONAL
        known_args = {name: value for name, value in args.items() if name not in optional or unknown_in(value) is None}
        diff = not self._step.private and (task.diff is None or read_boolean(task.diff) is True)
        call = extra_call(self._probe, templar, known_args, diff=diff)
        call = replace(call, remote=intercepted(call.remote, probe))
        if action.name == "template":  # the template file gets present values, too
            call = replace(call, render=render)
        with self._probe.watching_sources():
            answer, unknown_content = await run_with_known_content(call)
        if answer.get("failed") or answer.get("skipped"):
            return Preview()
        # An unknown option was omitted, and may yet cause a change. `backup` and `validate` cannot.
        is_partial = bool(args.keys() - known_args.keys() - {"backup", "validate"})
        return self._preview_from(
            answer, reported, args, diff=diff, has_unknown_content=unknown_content is not None, is_partial=is_partial
        )

    def _preview_from(
        self,
        answer: Result,
        reported: list[Resource],
        args: ModuleOptions,
        *,
        diff: bool,
        has_unknown_content: bool,
        is_partial: bool,
    ) -> Preview:
        """Return the preview for a successful `answer` in check mode, whose calls have `reported` their resources.

        `is_partial` means that an unknown option, such as `owner`, was omitted. "No change" is then not certain, so the
        preview's `changes` is None (unknown) instead of False.
        """
        task = self._task
        resources = tuple(each for each in reported if each.change is not Change.READ)
        # What a host reports counts against its quota of the controller's memory.
        self._item.context.quota_of(self._item.host).keep(cost_of_keeping(resources))
        diffs = self._probe.current_diffs(answer) if diff else ()
        changes = bool(answer.get("changed")) or any(each.changes for each in resources)
        if traits_of(task.resolved_action).is_third_party and not (resources or diffs):  # it only says `changed`
            module = ResourceId("module", str.__str__(task.resolved_action))
            resources = (Resource(id=module, change=Change.UPDATE if changes else Change.NONE),)
        if has_unknown_content or self._probe.has_changing_source():
            # A new file is a change, whatever its content.
            creates = any(each.change is Change.CREATE for each in resources)
            resources = tuple(map(without_known_content, resources))
            return Preview(changes=True if creates else None, resources=resources, diffs=diffs)
        # Correct an undecided step for the changes of earlier items. For any other step, its own probe has done so.
        if self._step.is_uncertain:
            expected_work = self._probe.simulate(resources)
            # Earlier items change these resources first, so the item will do something else than was just reported.
            if expected_work.revised:
                changes_later = expected_work.changes  # True, False, or None if unknown
                if is_partial and not changes_later:  # the omitted option may yet cause a change
                    changes_later = None
                return Preview(changes=changes_later, resources=expected_work.resources, diffs=diffs)
        # "Nothing to do" may be wrong, so the preview leaves open whether the item changes something.
        if not changes and (is_partial or self._is_outdated(reported) or self._probe.may_find_upgrades(args, reported)):
            return Preview(resources=resources)
        return Preview(add_standard_keys(answer), changes, resources, diffs)

    def _is_outdated(self, resources: list[Resource]) -> bool:
        """Whether earlier tasks are expected to change `resources`."""
        return any(map(self._probe.forecast.expected.may_affect, resources))


def is_read_outdated(task: Task, args: ModuleOptions, forecast: Forecast) -> bool:
    """Whether the plan expects a change to something that `task` names or is known to read."""
    action = traits_of(task.resolved_action)
    if action.is_third_party:  # what a third-party module reads is unknown, so only its arguments can tell
        return any(forecast.expected.writes(f"{path}/") for path in traits.paths_in(args))
    if action.runs_command:
        line = str(args.get("_raw_params") or args.get("cmd") or args.get("argv"))
        if forecast.expected.changes_named(set(_NAME_IN_COMMAND.findall(line))):
            return True
        args = {**args, "paths": traits.PATH_IN_COMMAND.findall(line)}
    return bool(traits.interfering_task(task, args, forecast.expected))


def may_appear(answer: Result, forecast: Forecast) -> bool:
    """Whether a read has found nothing, but an expected change of packages may create what it looks for.

    A plan does not know which files and users a package creates, or whether it requires a reboot.
    """
    stat = answer.get("stat")
    is_missing = (is_map(stat) and not stat.get("exists")) or answer.get("matched") == 0  # `stat` or `find`
    has_failed = answer.get("rc") or answer.get("failed")
    return bool((is_missing or has_failed) and forecast.expected.changes_kind("package"))
