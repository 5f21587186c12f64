"""Create the mode of a plan's workers. The zygote calls this function: see `lifecycle.modes`."""

from collections.abc import Mapping

lazy from pyplay.state.predict.worker.plan_mode import PlanMode
lazy from pyplay.state.recording.worker.api import LedgerView, ReadLoggingMode
lazy from pyplay.tasks.run_mode import RunMode


def plan_mode(
    forecasts: str,
    ledger_view: LedgerView | None = None,
    *,
    only_shown: bool,
    earlier_results: Mapping[str, str] | None = None,
) -> RunMode:
    """Return the mode that makes a plan. With a ledger, it also logs what tasks read, which a prune needs.

    `forecasts` is the path of the file through which workers share the predicted effects of their tasks. `only_shown`
    means that the plan will be neither saved nor applied, so the data that only an apply needs is omitted.
    `earlier_results` are for the plan of a revision: see `outside_calls`.
    """
    mode = PlanMode(forecasts, ledger_view, only_shown=only_shown, earlier_results=earlier_results)
    return mode if ledger_view is None else ReadLoggingMode(mode)
