"""Probe a `synchronize` task with a dry run of rsync, since it makes no module call that could report resources."""

from pyplay.base.dataclass import replace
from pyplay.base.source import inputs
from pyplay.base.source.shapes import Result
from pyplay.state.calls.transfers import dry_run
from pyplay.state.plan.model.forecast import UNSEEN
from pyplay.state.plan.model.steps import CONTROLLER, Transfer
from pyplay.state.predict.worker.controller_files import ControllerFiles
lazy from pyplay.state.predict.worker.forecast_log import ForecastLog
lazy from pyplay.state.recording.worker.api import ItemRecorder
lazy from pyplay.tasks.actions.base import ActionCall


async def probe_transfer(call: ActionCall, recorder: ItemRecorder, forecasts: ForecastLog) -> tuple[Result, Transfer]:
    """Return the answer of `call` in check mode, and its transfer. Raises ActionFailed."""
    connection, become = await call.remote.route()
    recorder.claimant.set_route(connection, become)
    dest = call.args.get("dest")
    pulls = call.args.get("mode") == "pull"
    machines = [recorder.machine(), call.host]  # the machines that the transfer may read or write
    if pulls:
        machines.append(CONTROLLER)
    if isinstance(dest, str) and not (pulls or call.delegate or connection.kind == "local"):
        # No module runs on the host that could be told of the links which earlier tasks will set.
        real = forecasts.forecast(machines[0]).through_links(dest + "/").removesuffix("/")
        call = replace(call, args={**call.args, "dest": real})
    answer, transfer = await dry_run(call.task.resolved_action, call)
    is_untouched = not any(
        each.first_writer or each.task_with_mark(UNSEEN) for each in map(forecasts.forecast, machines)
    )
    is_source_final = is_untouched
    if transfer.source:
        inputs.note_path(transfer.source, is_listed=True)
        files = ControllerFiles(forecasts)
        is_source_final = files.writer_of([inputs.abspath(transfer.source) + "/"]) is None
        if files.has_changes and not (is_source_final or answer.get("failed")):
            answer["changed"] = True  # rsync compares times, so it sends a rebuilt file with the same content, too
    if transfer.changes:  # with `link_dest`, the module may report none
        answer["changed"] = True
    if transfer.deleted and recorder.resources and call.diff:  # for a tree, a plan would not show rsync's own list
        answer["diff"] = {"before": "".join(f"{name}\n" for name in transfer.deleted), "after": ""}
    return answer, replace(transfer, is_source_final=is_source_final, is_dest_final=is_untouched)
