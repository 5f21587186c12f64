"""Make sure that an apply sends a network device only the commands that its plan has shown.

A device's module works out its commands from the running configuration. If somebody has edited that since the plan, the
same task may send other commands, such as an extra `no vlan 20`.

There are two checks. Before a module runs, it is probed again, so that a task with other commands stops before its
first one. While it runs, the device's session lets only those commands through, since the device may change even then.

A probe appends one more mapping to the module's diffs. `_prediction` returns it, and it may have these keys:

- REQUESTS: what the module tried to send in a dry run.
- COMMANDS: the commands that the module itself reports.
- DOUBT: why the real run may send more requests than those, or "".
- MAY_SAVE: whether the plan has announced that the configuration is saved.
- DEVICE_STATE, REPLACED: checksums of the state that the module found, and of the diff of an HTTP PUT.
"""

import re
from collections import Counter
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import suppress
from pathlib import Path
from typing import Any, cast

from pyplay.base.dataclass import replace
from pyplay.base.source import inputs
from pyplay.base.source.shapes import ModuleOptions, Result
from pyplay.language.playbook.action_table import traits_of
from pyplay.state.calls.examine import Terms, examine
from pyplay.state.plan.model.steps import Step, Verdict
from pyplay.state.plan.render.contradictions import halting_result
from pyplay.state.plan.snapshot.extra_files import plugin_source
from pyplay.state.predict.worker.probes import content_diffs
from pyplay.state.recording.worker.api import ItemRecorder, contacts_host
from pyplay.tasks.actions.base import ActionCall, ActionFailed
from pyplay.tasks.context import RemoteRequest, TaskContext
from pyplay.tasks.contract.comparison import COMMANDS, DEVICE_STATE, DOUBT, MAY_SAVE, REPLACED, REQUESTS
from pyplay.tasks.item_outcome import HaltError
from pyplay.tasks.parts import RemoteCall, RunAction, SendCall
from pyplay.tasks.remote import TaskRemote
lazy from pyplay.plugins.network.device import Device
lazy from pyplay.state.apply.worker.plan_exemption import PlanExemption

type Diffs = Sequence[Mapping[str, Any]]
"""A module's own diffs, followed by the prediction of `plugins.network.probing`."""

_MAX_SHOWN = 10  # commands of each side
_SECTION = re.compile(r"(interface|router|vlan|vrf|line|route-map|class-map|policy-map|ip(v[46])? access-list) ")
_LINE_OR_TAG_BOUNDARY = re.compile(r"\s*\n\s*|(?<=>)(?=<)")
_ALLOW = "  to send the unplanned commands anyway, add --allow-unplanned-commands"


def configures_device(step: Step) -> bool:
    """Whether `step` has a prediction of a network device's module, and the call to probe it again."""
    return _has_prediction(step) and len(step.calls) == 1


def _has_prediction(step: Step) -> bool:
    return COMMANDS in _prediction(step.diffs)


def _is_shown_as_work(step: Step) -> bool:
    """Whether the plan's text lists `step` as work, so that its reader expects it to send more than reads."""
    is_omitted = step.harmless or step.is_only_counted
    return not is_omitted and step.verdict not in (Verdict.NONE, Verdict.READ, Verdict.FAILURE)


def _prediction(diffs: Diffs) -> Mapping[str, Any]:
    return diffs[-1] if diffs else {}


async def changed_commands(step: Step, args: ModuleOptions, context: TaskContext, request: RemoteRequest) -> list[str]:
    """Probe the call of `step`, and return lines that say how it differs from the plan. Raises ActionFailed."""
    diffs = await _probe(step.calls[0].module, args, context, request)
    return _differences(step, diffs, request, is_exact=True)


class DeviceCheck:
    """The middleware that checks one item of an apply, if its host is a device.

    `steps` are the planned steps that match the item. Only a handler that runs at several flushes has more than one.
    An item without any, such as one behind an include that the plan could not load, may only read.
    """

    def __init__(self, recorder: ItemRecorder, exemption: PlanExemption, *, strict: bool, allows_more: bool) -> None:
        self._recorder = recorder
        self._exemption = exemption
        self._strict = strict
        self._allows_more = allows_more  # `--allow-unplanned-commands`
        self.steps: Sequence[Step] = ()
        self._device: Device | None = None  # set by `act`; None if the host is no network device
        self._is_compared = False  # whether a call of the item has been probed again
        # Set if the probe before the call has failed or has found other commands. The call was then never made.
        self.has_failed_probe = False

    async def act(self, proceed: RunAction, call: ActionCall) -> Result:
        """Run the action, and let it send only the planned commands. Raises HaltError if it tries to send others."""
        if not (contacts_host(call.task) and traits_of(call.task.resolved_action).is_third_party):
            return await proceed(call)
        device = cast("Device | None", await cast("TaskRemote", call.remote).device())
        self._device = device
        predictions = [_prediction(step.diffs) for step in self.steps if _has_prediction(step)]
        # There are four cases:
        # - The plan shows no work: the session is restricted to reads.
        # - It has the requests of a dry run: the session is restricted to those.
        # - It has only the commands that the module reports: `call` compares them, and the session is unrestricted.
        # - It lists the task as work, but without commands: only the file in `src` can be compared.
        is_read = not predictions and not any(map(_is_shown_as_work, self.steps))
        is_work_without_commands = not predictions and not is_read
        has_requests = any(REQUESTS in prediction for prediction in predictions)
        if device is not None and is_work_without_commands:
            await self._recorder.item.context.evaluator.run(self._check_source, call)
        if device is None or not (is_read or has_requests):
            return await proceed(call)
        device.allow_only(
            [request for prediction in predictions for request in prediction[REQUESTS]],
            is_partial=any(prediction[DOUBT] for prediction in predictions),
            may_save=any(prediction[MAY_SAVE] for prediction in predictions),
            stops=not self._allows_more,
        )
        result = await proceed(call)
        # `unplanned` has the requests that the module has tried to send beyond the allowed ones.
        if device.review is None or not device.review.unplanned:
            return result
        mask = _masker(self._recorder.probe_request(), is_private=self._recorder.item.outcome.private)
        unplanned = mask(_listed(device.review.unplanned))
        if not self._allows_more:
            name = self.steps[0].name if self.steps else call.task.label
            line = f"'{name}' was stopped before sending commands that are not in the plan: {unplanned}"
            raise HaltError(halting_result([line, _ALLOW]))
        warning = f"the task sent commands that were not in the plan: {unplanned}"
        return result | {"warnings": [*result.get("warnings", ()), warning]}

    def _check_source(self, call: ActionCall) -> None:
        """Raise HaltError if the plugin, which opens `src` by itself, would find other text than the plan has saved."""
        if inputs.view().is_remote:  # a cluster's worker cannot see the controller's disk
            return
        if (path := plugin_source(call.task, call.args, self._recorder.item.play.basedir)) is None:
            return
        with suppress(OSError):  # the plan has no copy, or the file is gone, which the plugin reports
            if isinstance(saved := inputs.view().content(path), bytes) and Path(path).read_bytes() != saved:
                raise HaltError(halting_result(["the file in `src` has changed since the plan"]))

    async def call(self, proceed: SendCall, call: RemoteCall) -> Result:
        """Make a module call, unless it would send other commands than planned. Raises HaltError then."""
        has_prediction = len(self.steps) == 1 and _has_prediction(self.steps[0])
        if self._device is not None and has_prediction and not self._is_compared:
            self._is_compared = True  # only once: a retry finds what the first attempt has changed
            self.has_failed_probe = True  # stays set if `_compare` raises
            await self._compare(self.steps[0], self._device, call)
        self.has_failed_probe = False
        return await proceed(call)

    async def _compare(self, step: Step, device: Device, call: RemoteCall) -> None:
        """Probe `call` again, and tell `device` what it will send. Raises HaltError if that differs from `step`."""
        # While the device has uncommitted edits of earlier tasks, a probe cannot tell its own edits from those.
        if self._allows_more or device.has_uncommitted:
            return
        request = self._recorder.probe_request()
        now = await _probe(call.name, call.args, self._recorder.item.context, request)
        # A task that the plan did not predict, as in a retried block, may find some of its work done.
        is_exact = (step.settled or self._strict) and not self._exemption.granted
        if lines := _differences(step, now, request, is_exact=is_exact):
            raise HaltError(halting_result([*lines, _ALLOW]))
        if now and device.review is not None:
            device.review.expect(_prediction(now)[REQUESTS])


async def _probe(module: str, args: ModuleOptions, context: TaskContext, request: RemoteRequest) -> Diffs:
    """Run `module` in check mode, and return its diffs. Raises ActionFailed."""
    remote = context.remote(replace(request, check_mode=True, diff=True))
    result = (await examine(remote, module, args, Terms())).result
    if result.get("failed"):
        raise ActionFailed(**{"msg": "", **result, "diff": []})
    return content_diffs(result.get("diff"))


def _differences(step: Step, diffs: Diffs, request: RemoteRequest, *, is_exact: bool) -> list[str]:
    """Return how the new probe's `diffs` differ from those of `step`, or [] if the task may run.

    Without `is_exact`, the task may send only some of its planned commands, since earlier tasks may have done the rest.
    """
    planned = _prediction(step.diffs)
    now = _prediction(diffs)
    # The plan's dry run saw all requests, but the new one did not, so its list cannot be compared as a whole. If even
    # its first request differs, the code below shows that difference instead. A plan without DOUBT has had no dry run;
    # the default True keeps it from counting as complete, and its missing REQUESTS from being read.
    has_become_incomplete = now.get(DOUBT) and not planned.get(DOUBT, True)
    if has_become_incomplete and now[REQUESTS][:1] == planned[REQUESTS][:1]:
        return [f"'{step.name}' can no longer be compared with the plan: {now[DOUBT]}"]
    # Compare the requests of the dry run. If the plan had none, or one that gave up before its first request, it has
    # shown the commands that the module reports in check mode, so compare those.
    has_requests = REQUESTS in planned and (planned[REQUESTS] or not planned[DOUBT])
    key = REQUESTS if has_requests else COMMANDS
    old = planned[key]
    new = now.get(key, [])
    # The plan has warned that more requests may follow its list, so the new list need only begin with it.
    if has_requests and planned[DOUBT] and new[: len(old)] == old:
        return []
    # Resource modules iterate over sets, whose order differs from one process to the next. So if the device is in the
    # same state, the same words in another order count as the same commands.
    has_same_state = DEVICE_STATE in now and now[DEVICE_STATE] == planned.get(DEVICE_STATE)
    is_same = old == new or (has_same_state and _words(old) == _words(new))
    if is_same or (not is_exact and _are_among(new, old, in_any_order=DEVICE_STATE in now)):
        has_effect = _has_planned_effect(step.diffs, diffs, is_exact=is_exact)
        return [] if has_effect else [f"'{step.name}' would not make the planned changes to the device"]
    return _describe_commands(step, old, new, _masker(request, is_private=step.private))


def _describe_commands(step: Step, old: Sequence[str], new: Sequence[str], mask: Callable[[str], str]) -> list[str]:
    """Return lines that show the planned commands `old` and the commands `new`, from where they begin to differ."""
    shared = 0
    for old_command, new_command in zip(old, new, strict=False):
        if old_command != new_command:
            break
        shared += 1
    start = max(0, shared - 1)  # the command before the difference may name its section
    return [
        f"'{step.name}' would send commands that differ from the plan",
        f"  in the plan: {mask(_listed(old, start))}",
        f"  now: {mask(_listed(new, start))}",
    ]


def _has_planned_effect(planned: Diffs, now: Diffs, *, is_exact: bool) -> bool:
    """Whether the requests, though as planned, still make only the changes that the plan showed.

    That needs its own check, because a NETCONF edit or an HTTP PUT replaces whatever it finds on the device.
    """
    old_prediction = _prediction(planned)
    new_prediction = _prediction(now)
    if not new_prediction.get(REQUESTS):
        return True
    # `prepared` is Ansible's key for a diff that is already text. The prediction has one if there is a change to show.
    if "prepared" in new_prediction and "prepared" not in old_prediction:  # the plan showed none
        return False
    if is_exact and REPLACED in old_prediction:
        return old_prediction[REPLACED] == new_prediction.get(REPLACED)
    # The module's own diffs, which precede the prediction, must change no line that those of the plan did not.
    old = _changed_lines(planned[:-1])
    new = _changed_lines(now[:-1])
    return not old or new <= old


def _changed_lines(diffs: Diffs) -> Counter[str]:
    """Return the lines, or XML elements, that `diffs` add and remove."""
    lines = Counter[str]()
    for diff in diffs:
        before = Counter(_LINE_OR_TAG_BOUNDARY.split(str(diff.get("before", ""))))
        after = Counter(_LINE_OR_TAG_BOUNDARY.split(str(diff.get("after", ""))))
        lines.update(f"-{line}" for line in (before - after).elements())
        lines.update(f"+{line}" for line in (after - before).elements())
        for line in str(diff.get("prepared", "")).splitlines():
            sign, text = line[:1], line[1:]
            if sign in ("+", "-"):
                lines[sign + text.strip()] += 1
    return lines


def _are_among(commands: Sequence[str], planned: Sequence[str], *, in_any_order: bool) -> bool:
    """Whether all `commands` are among the `planned` ones, each in the same section, such as the same interface."""
    remaining = _with_sections(planned)
    if in_any_order:
        return Counter(_with_sections(commands)) <= Counter(remaining)
    # `in` consumes the iterator, so the commands must come in the planned order.
    return all(command in remaining for command in _with_sections(commands))


def _with_sections(commands: Sequence[str]) -> Iterator[tuple[str, str]]:
    """Yield (section, command) pairs. A section is named by the command that opens it, such as `vlan 20`."""
    section = ""
    for command in commands:
        if _SECTION.match(command) or command.startswith(("commit", "copy running-config")):
            section = command
        yield section, command


def _words(commands: Sequence[str]) -> list[str]:
    """Return the words of `commands`, sorted, for a comparison that ignores their order."""
    return sorted(re.split(r"[\s,\[\]{}]+", " ".join(commands)))


def _masker(request: RemoteRequest, *, is_private: bool) -> Callable[[str], str]:
    if is_private or request.task.diff not in (None, True):
        return lambda _: "(hidden)"
    return request.templar.environment.secrets.mask


def _listed(commands: Sequence[str], start: int = 0) -> str:
    end = start + _MAX_SHOWN
    before = ["…"] if start else []
    after = ["…"] if commands[end:] else []
    return "; ".join([*before, *commands[start:end], *after]) or "none"
