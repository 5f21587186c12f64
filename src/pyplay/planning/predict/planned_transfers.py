"""Probe a `synchronize`, and tell how far the apply can be held to what rsync lists now."""

from __future__ import annotations

from typing import TYPE_CHECKING

from pyplay.base.dataclass import replace
from pyplay.base.source import inputs
from pyplay.planning.calls.transfers import dry_run
from pyplay.planning.model.forecast import UNSEEN
from pyplay.planning.model.steps import CONTROLLER
from pyplay.planning.predict.controller_files import ControllerFiles

if TYPE_CHECKING:
    from pyplay.base.source.shapes import Result
    from pyplay.planning.model.transfers import Transfer
    from pyplay.planning.predict.forecast_log import ForecastLog
    from pyplay.planning.record.item_recorder import ItemRecorder
    from pyplay.tasks.actions.base import ActionCall


async def probe_transfer(call: ActionCall, recorder: ItemRecorder, journal: ForecastLog) -> tuple[Result, Transfer]:
    """Return the answer of `call` in check mode, and its transfer. Raises ActionFailed."""
    connection, become = await call.remote.route()
    recorder.claimant.take_route(connection, become)
    dest, pulls = call.args.get("dest"), call.args.get("mode") == "pull"
    ends = [recorder.machine(), call.host, *([CONTROLLER] if pulls else [])]
    if isinstance(dest, str) and not (pulls or call.delegate or connection.kind == "local"):
        # No module runs on the host that could be told of the links which earlier tasks will set.
        real = journal.forecast(ends[0]).through_links(dest + "/").removesuffix("/")
        call = replace(call, args={**call.args, "dest": real})
    answer, transfer = await dry_run(call.task.resolved_action, call)
    is_untouched = not any(each.first or each.task_with_mark(UNSEEN) for each in map(journal.forecast, ends))
    is_source_final = is_untouched
    if transfer.source:
        inputs.note_path(transfer.source, is_listed=True)
        files = ControllerFiles(journal)
        is_source_final = files.writer_of([inputs.abspath(transfer.source) + "/"]) is None
        if files.has_changes and not (is_source_final or answer.get("failed")):
            answer["changed"] = True  # rsync goes by times, so it sends even what is built with the same content
    if transfer.changes:  # with `link_dest`, the module may report none
        answer["changed"] = True
    if transfer.deleted and recorder.resources and call.diff:  # the entry of a tree does not show rsync's own list
        answer["diff"] = {"before": "".join(f"{name}\n" for name in transfer.deleted), "after": ""}
    return answer, replace(transfer, is_source_final=is_source_final, is_dest_final=is_untouched)
