"""Make a plan by running the playbooks in planning mode.

The *document* of a plan is its JSON form, with secrets masked. The text output is generated from the document.
"""

from __future__ import annotations

import tempfile
from contextlib import closing, nullcontext
from functools import partial
from typing import TYPE_CHECKING, Any

from pyplay.contract.exit_codes import INTERRUPTED
from pyplay.ledger.resources.declarations import own_declarations
from pyplay.planning.modes import plan_mode
from pyplay.planning.predict.builder import PlanBuilder
from pyplay.planning.predict.forecast_log import ForecastLog
from pyplay.planning.predict.planner import Planner
from pyplay.planning.predict.with_ledger import plan_with_ledger
from pyplay.planning.record.pending_handlers import PendingNotifications
from pyplay.planning.render.document import document_of
from pyplay.report.diffs import diff_text
from pyplay.report.masking import mask_value
from pyplay.run.runs import run_playbooks

if TYPE_CHECKING:
    from collections.abc import Mapping, Sequence

    from pyplay.engine.run import LoadedPlaybook
    from pyplay.planning.model.steps import Plan
    from pyplay.planning.record.ledger_recorder import MachineTracker
    from pyplay.planning.remove.trace import Trace
    from pyplay.run.console import Console
    from pyplay.run.project import Project


def make_plan(project: Project, console: Console, playbooks: Sequence[LoadedPlaybook]) -> Plan:
    """Probe the hosts and return the plan. Raises AuthorError as a run does, and KeyboardInterrupt."""
    # report errors in users' resource declarations before any host is contacted
    own_declarations(project.all_directories)
    return plan_with_ledger(project, console, partial(_run_planning, project, console, playbooks))


def _run_planning(
    project: Project,
    console: Console,
    playbooks: Sequence[LoadedPlaybook],
    ledger_tracker: MachineTracker | None,
    owed: Mapping[str, Any],
    *,
    trace: Trace | None = None,
) -> Plan:
    """Run the playbooks in planning mode. `owed` holds the handlers that earlier applies notified but did not run."""
    builder = PlanBuilder()
    planner = Planner(builder, trace)
    with tempfile.NamedTemporaryFile(prefix="pyplay-plan-") as file, closing(ForecastLog(file.name)) as journal:
        code = run_playbooks(
            project,
            console,
            playbooks,
            project.caller.zygote,
            mode=partial(
                plan_mode,
                file.name,
                ledger_tracker and ledger_tracker.ledger_view,
                only_shown=project.request.only_shown,
            ),
            observer=PendingNotifications(planner, owed).as_observer(),
            observing=ledger_tracker.observing if ledger_tracker else nullcontext,
        )
        if code == INTERRUPTED:
            raise KeyboardInterrupt
        if code:
            builder.set_unreached(planner.unreached_hosts([play for _, plays in playbooks for play in plays]))
        return builder.build(journal.locations())


def describe(project: Project, plan: Plan, *, brief: bool = False) -> dict[str, Any]:
    """Return the document of `plan`, with the project's secrets masked. `brief` omits what only JSON and -v show."""
    diffs = partial(diff_text, safe=str, context=max(0, project.settings.diff_context))
    return document_of(plan, partial(mask_value, mask=project.secrets.mask), diffs, brief=brief)
