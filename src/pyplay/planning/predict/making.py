"""Make a plan by running the playbooks in planning mode.

The ordinary scheduler runs them, so includes, loops and handlers behave as they will in the apply. The workers only
probe each task in check mode (`plan_mode`), and the controller collects their predictions (`planner`). With a ledger,
the plan then gets what only the past can tell: why each resource differs, and which ones no task asks for any more.

The *ledger* is the database of applied resources, like Terraform's state. A *stack* is one playbook's share of it, and
a *scope* is the machine or server on which a resource lives.

The *document* of a plan is its JSON form, with secrets masked. The text output is generated from the document.
"""

from __future__ import annotations

import tempfile
from contextlib import closing, nullcontext
from functools import partial
from typing import TYPE_CHECKING, Any

from pyplay.base.dataclass import replace
from pyplay.ledger.machines import is_other_machine, known_machines
from pyplay.ledger.resources.declarations import own_declarations
from pyplay.planning.git import git_of
from pyplay.planning.model.basis import compare_with_ledger
from pyplay.planning.model.read_only_tasks import declaration_warnings
from pyplay.planning.model.steps import Basis, Plan
from pyplay.planning.modes import plan_mode
from pyplay.planning.predict.builder import PlanBuilder
from pyplay.planning.predict.forecast_log import ForecastLog
from pyplay.planning.predict.lookups import planned_in_scheduler
from pyplay.planning.predict.other_stacks import OtherStacks
from pyplay.planning.predict.planner import Planner
from pyplay.planning.record.hosts import review_machines, settle_intents
from pyplay.planning.record.ledger_recorder import MachineTracker
from pyplay.planning.record.ledger_view import LedgerView
from pyplay.planning.record.opening import check_stack, is_new_workspace, open_ledger, project_of, stack_of, uses_ledger
from pyplay.planning.record.pending_handlers import PendingNotifications, all_pending
from pyplay.planning.record.protection import check_tasks, refuse
from pyplay.planning.record.sources import sources_of
from pyplay.planning.remove.pruning import check_options, with_removals
from pyplay.planning.remove.replacements.requests import requested_keys, unmet_requests
from pyplay.planning.remove.trace import Trace
from pyplay.planning.render.document import document_of
from pyplay.planning.render.host_names import host_groups
from pyplay.planning.render.secret_diffs import with_secret_diffs_marked
from pyplay.report.diffs import diff_text
from pyplay.report.masking import mask_value
from pyplay.report.shown import one_line
from pyplay.run.runs import run_playbooks
from pyplay.tasks.contract.exit_codes import INTERRUPTED

if TYPE_CHECKING:
    from collections.abc import Mapping, Sequence

    from pyplay.run.console import Console
    from pyplay.run.project import Project
    from pyplay.scheduler.run import LoadedPlaybook


def make_plan(project: Project, console: Console, playbooks: Sequence[LoadedPlaybook]) -> Plan:
    """Probe the hosts and return the plan. Raises AuthorError as a run does, and KeyboardInterrupt."""
    # report errors in users' resource declarations before any host is contacted
    own_declarations(project.all_directories)
    check_options(project)
    request = project.request
    asks_for_ledger = request.prune or request.no_refresh or request.stack or request.workspace or request.replace
    if uses_ledger(project) or asks_for_ledger:
        return _plan_with_ledger(project, console, playbooks)
    owed = all_pending(project)  # the handlers that earlier runs have notified, but not run
    plan = replace(_run_planning(project, console, playbooks, None, owed), owed=owed)
    return with_secret_diffs_marked(plan, project.secret_files, None)


def _run_planning(
    project: Project,
    console: Console,
    playbooks: Sequence[LoadedPlaybook],
    tracker: MachineTracker | None,
    owed: Mapping[str, Any],
    *,
    trace: Trace | None = None,
) -> Plan:
    """Run the playbooks in planning mode. `owed` holds the handlers that earlier runs notified but did not run.

    `tracker` gets the machines that are contacted, and `trace` the tasks that are evaluated.
    """
    builder = PlanBuilder()
    planner = Planner(builder, trace)
    with (
        tempfile.NamedTemporaryFile(prefix="pyplay-plan-") as file,
        closing(ForecastLog(file.name)) as journal,
        planned_in_scheduler(project.environment, journal),
    ):
        exit_code = run_playbooks(
            project,
            console,
            playbooks,
            project.caller.zygote,
            mode=partial(plan_mode, file.name, tracker and tracker.ledger_view, only_shown=project.request.only_shown),
            observer=PendingNotifications(planner, owed, warn=console.warn),
            observing=tracker.observing if tracker else nullcontext,
        )
        if exit_code == INTERRUPTED:
            raise KeyboardInterrupt
        for warning in declaration_warnings(project.loader.tasks.values(), project.settings):
            project.warn(warning)
        if exit_code:  # a failure may have ended the run early
            builder.set_unreached(planner.unreached_hosts([play for _, plays in playbooks for play in plays]))
        return builder.build(journal.locations())


def describe(project: Project, plan: Plan, *, brief: bool = False) -> dict[str, Any]:
    """Return the document of `plan`, with the project's secrets masked. `brief` omits what only JSON and -v show."""
    diffs = partial(diff_text, safe=str, context=max(0, project.settings.diff_context))
    hide = partial(mask_value, mask=project.secrets.mask)
    document = document_of(plan, hide, diffs, project.secret_files, brief=brief)
    return document | host_groups(plan.hosts, project.inventory, hide)


def _plan_with_ledger(project: Project, console: Console, playbooks: Sequence[LoadedPlaybook]) -> Plan:
    """Make a plan, and complete it from the ledger. No lock is taken.

    The ledger adds:

    - the cause of each change;
    - the replacements, and the orphans (resources that no task manages any more);
    - the versions of the ledger's entries, which the apply checks to detect a stale plan.
    """
    request = project.request
    with closing(open_ledger(project)) as ledger:
        stack, owner = stack_of(project), project_of(project)
        check_stack(project, ledger, stack, owner)
        settle_intents(project, ledger)  # find out what interrupted runs have left behind
        # Read before the hosts are probed, so that a run which begins meanwhile counts as newer than this plan.
        serial, checkout = ledger.serial(), git_of(project).checkout()
        tracker = MachineTracker(LedgerView(ledger, stack, records=False, trusts=request.no_refresh), project.reads)
        requested = requested_keys(ledger, stack, request.replace) if request.replace else {}
        tracker.ledger_view.to_replace.update(*requested.values())
        if is_new_workspace(ledger):
            note = f"The workspace {ledger.workspace} does not exist yet; an apply creates it."
            console.write_note(one_line(note) + "\n")

        owed = all_pending(project, ledger, stack)
        trace = Trace(project)  # the evidence on which a recorded resource counts as an orphan
        has_entries = bool(ledger.scopes(stack))
        plan = _run_planning(project, console, playbooks, tracker, owed, trace=trace if has_entries else None)

        # A host name may lead to another machine than it did when its entries were recorded.
        contacted, recorded = tracker.machines, known_machines(ledger)
        replaced = {name for name in contacted if is_other_machine(recorded.get(name), contacted[name])}
        # The scopes whose entries may describe another machine. `--prune` removes nothing from them.
        void = tuple(sorted(replaced | review_machines(project, recorded, contacted)))
        plan, versions = compare_with_ledger(plan, ledger, replaced, only_causes=project.request.only_shown)
        OtherStacks(plan, ledger, stack, project.warn).warn_of_conflicts()
        plan = with_secret_diffs_marked(plan, project.secret_files, ledger)

        # What the plan rests on. The apply compares it with what it finds.
        basis = Basis(
            lineage=ledger.lineage(),
            workspace=ledger.workspace,
            stack=stack,
            project=owner,
            versions=versions,
            machines=contacted,
            void=void,
            sources=sources_of(project),
            serial=serial,
            checkout=checkout,
        )
        # Stop if a task would remove a resource that `prevent_destroy` protects.
        refuse(check_tasks(plan, lambda scope: {} if scope in replaced else ledger.entries(scope), stack))
        plan = with_removals(project, console, ledger, replace(plan, ledger=basis, owed=owed), basis, trace=trace)
    if requested:
        for warning in unmet_requests(plan, requested):
            project.warn(warning)
    return plan
