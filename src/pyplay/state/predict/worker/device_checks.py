"""Decide whether a plan can trust what it has found on a network device.

Where it cannot, `Unknown.refuse()` raises an error that leaves the item undecided until the apply.
"""

from pyplay.base.source.shapes import Result
from pyplay.language.templating.unknowns.value import Unknown
from pyplay.state.plan.model.forecast import first_cause
from pyplay.state.plan.model.steps import CONTROLLER
from pyplay.state.predict.worker.probes import content_diffs
from pyplay.tasks.contract.comparison import COMMANDS, REQUESTS
lazy from pyplay.plugins.network.device import Device
lazy from pyplay.state.predict.worker.forecast_log import ForecastLog
lazy from pyplay.state.predict.worker.removed_lines import RemovedLines
lazy from pyplay.state.recording.worker.api import ItemRecorder
lazy from pyplay.tasks.actions.base import ActionCall


class DeviceChecks:
    """Checks the answer of the item of `recorder`. `removed_lines` has what earlier steps remove from its device."""

    def __init__(self, recorder: ItemRecorder, forecasts: ForecastLog, removed_lines: RemovedLines) -> None:
        self._recorder = recorder
        self._forecasts = forecasts
        self._removed_lines = removed_lines

    def defer_if_commands_unknown(self, device: Device, answer: Result, *, is_read: bool) -> None:
        """Leave the item undecided if the plan cannot show what the real run would send to the device.

        A plan sends `show running-config`, but does not send a request that may change the device. The plugin then
        continues without the device's real answer, and `device.has_held_back` is set.

        `is_read` says that the task only reads, so its step shows no change.
        """
        # A step can show such requests only as the diff of a single module call.
        can_be_shown = not is_read and len(self._recorder.calls) == 1 and answer.get("diff")
        if device.has_held_back and not can_be_shown:
            Unknown("the device's response to a request that may change its state").refuse()
        # The plugin has used the connection without any module, so there is no call to show its change.
        if device.was_called_directly and answer.get("changed") and not (is_read or self._recorder.calls):
            Unknown("the requests that the action plugin sends outside check mode").refuse()

    def defer_if_source_changes(self, call: ActionCall, answer: Result) -> None:
        """Leave a device's item undecided if an earlier task may write its `src`, as a `template` on localhost does."""
        # The plugin finds `src` by itself, so any file of that name that an earlier task writes may be the one.
        if isinstance(source := call.args.get("src"), str):
            controller = self._forecasts.forecast(CONTROLLER)
            name = "/" + source.rpartition("/")[2]
            cause = first_cause(task for path, task in controller.paths.items() if path.rstrip("/").endswith(name))
            if not cause and answer.get("failed"):
                cause = controller.first_writer
            if cause:
                Unknown(f"a controller file that '{cause}' may change").refuse()

    def defer_if_lines_removed(self, answer: Result) -> None:
        """Leave a device's item undecided if it may add again what an earlier one removes. Note what it removes."""
        diffs = content_diffs(answer.get("diff"))
        # For a module that would change the device, the last diff has the requests and commands that it would send.
        if not diffs or REQUESTS not in diffs[-1]:
            return
        commands = [diffs[-1][REQUESTS], diffs[-1][COMMANDS]]
        # The arguments of the module have the text of a `src`, too.
        if remover := self._removed_lines.remover_of([each.args for each in self._recorder.calls], commands):
            Unknown(f"configuration lines that '{remover}' removes and this task may add again").refuse()
        self._removed_lines.add(self._recorder.item.task.label, commands)
