"""Make a plan by running the playbooks in planning mode.

The ordinary scheduler runs them, so includes, loops and handlers behave as they will in the apply. The workers only
probe each task in check mode (`plan_mode`), and the controller collects their predictions (`planner`). With a ledger,
the plan then gets what only the past can tell: why each resource differs, and which ones no task declares any more.

`describe` turns the finished plan into its document, from which all output is made.
"""

from __future__ import annotations

import tempfile
from collections.abc import Callable, Collection, Mapping, Sequence
from contextlib import closing, nullcontext
from functools import partial
from typing import Any, NamedTuple

from pyplay.base.dataclass import replace
from pyplay.base.source import inputs
from pyplay.history.pending_work import PendingWork, stored_form
from pyplay.ledger.kinds.machine import MACHINE
from pyplay.ledger.location import path_in_project
from pyplay.ledger.locks import busy_warning, running_elsewhere
from pyplay.ledger.machines import is_other_machine
from pyplay.ledger.model import Key
from pyplay.ledger.resources.declarations import own_declarations
from pyplay.ledger.store.sql import Ledger
from pyplay.report.diffs import diff_text
from pyplay.report.masking import mask_value
from pyplay.report.shown import one_line
from pyplay.run.console import Console
from pyplay.run.pending_work.tracker import PendingTracker
from pyplay.run.project import Project
from pyplay.run.runs import run_playbooks
from pyplay.scheduler.bystanders import WithoutHosts
from pyplay.scheduler.context import Observer
from pyplay.state.plan.model.basis import compare_with_ledger
from pyplay.state.plan.model.overview import Overview
from pyplay.state.plan.model.read_only_tasks import declaration_warnings
from pyplay.state.plan.model.steps import Basis, Plan
from pyplay.state.plan.render.document import document_of
from pyplay.state.plan.render.host_names import host_groups
from pyplay.state.plan.render.secret_diffs import with_secret_diffs_marked
from pyplay.state.predict.controller.changed_actions import ChangedActions
from pyplay.state.predict.controller.early_logins import EarlyLogins
from pyplay.state.predict.controller.guards import Guards
from pyplay.state.predict.controller.host_dependencies import HostDependencies
from pyplay.state.predict.controller.other_stacks import OtherStacks
from pyplay.state.predict.controller.plan_builder import PlanBuilder
from pyplay.state.predict.controller.planner import Planner
from pyplay.state.predict.controller.replace_option import requested_keys, unmet_requests
from pyplay.state.predict.controller.standing_steps import StandingSteps, without_standing
from pyplay.state.predict.controller.unchanged_hosts import without_unchanged
from pyplay.state.predict.worker.forecast_log import ForecastLog
from pyplay.state.predict.worker.lookups import planned_in_scheduler
from pyplay.state.predict.worker.modes import plan_mode
from pyplay.state.predict.worker.outside_calls import OutsideCalls
from pyplay.state.recording.api import (
    AppliedActions,
    MachineTracker,
    StepSignatures,
    check_stack,
    ended_units,
    git_of,
    in_ledger,
    is_new_workspace,
    latest_rollouts,
    loads_among,
    open_ledger,
    pending_store,
    project_of,
    resolve_intents,
    review_machines,
    sources_of,
    stack_of,
    uses_ledger,
    warn_of_drift,
)
from pyplay.state.recording.worker.api import Holding, LedgerView, check_tasks, refuse
from pyplay.state.removal.api import Trace, check_options, with_removals
from pyplay.tasks.contract.exit_codes import INTERRUPTED
lazy from pyplay.scheduler.run import LoadedPlaybook
lazy from pyplay.state.plan.model.schema import PlanDocument
lazy from pyplay.state.predict.controller.earlier_revision import with_revision


def make_plan(
    project: Project, console: Console, playbooks: Sequence[LoadedPlaybook], holding: Holding | None = None
) -> Plan:
    """Probe the hosts and return the plan. Raises AuthorError and KeyboardInterrupt.

    A rollback passes `holding`, which says which hosts and resources it must leave as they are.
    """
    # The result is not needed. The call raises for a broken resource declaration before any host is contacted.
    own_declarations(project.all_directories)
    check_options(project)
    request = project.request
    option_needs_ledger = request.prune or request.no_refresh or request.stack or request.workspace or request.replace
    if uses_ledger(project) or option_needs_ledger or request.skip_unchanged:
        with closing(open_ledger(project)) as ledger:
            return _LedgerPlanning(project, console, ledger, holding).make_plan(playbooks)
    handlers = _pending_work(project, None, "").handlers
    plan = _run_planning(project, console, playbooks, None, handlers)
    return with_secret_diffs_marked(plan, project.secret_files, None)


class _EarlierWork(NamedTuple):
    """By host, the handlers and the other work that earlier runs left pending."""

    handlers: dict[str, list[PendingWork]]
    other_work: dict[str, list[PendingWork]]


def _pending_work(project: Project, ledger: Ledger | None, stack: str) -> _EarlierWork:
    """Return what earlier runs left pending for the project's playbooks."""
    store = pending_store(project, None, ledger, stack)
    added = () if ledger is None else in_ledger(project, ledger, stack).hosts()  # such as those of `add_host`
    hosts = list(map(str, (*project.inventory.hosts, "localhost", *added)))
    handlers = {host: pending for host in hosts if (pending := store.handlers(host))}
    other_work = {host: pending for host in hosts if (pending := store.other_work(host))}
    return _EarlierWork(handlers, other_work)


def _run_planning(
    project: Project,
    console: Console,
    playbooks: Sequence[LoadedPlaybook],
    tracker: MachineTracker | None,
    handlers: Mapping[str, Sequence[PendingWork]],
    *,
    trace: Trace | None = None,
    standing: StandingSteps | None = None,
    outside_calls: OutsideCalls | None = None,
    wrap_observer: Callable[[Observer], Observer] = lambda observer: observer,
) -> Plan:
    """Run the playbooks in planning mode. `handlers` are those that earlier runs left pending, by host.

    `tracker` gets the machines that are contacted, and `trace` the tasks that are evaluated. `standing` marks the steps
    that are as in the last apply. `outside_calls` collects the results of calls that may have side effects; the plan of
    an earlier revision reuses them instead. `wrap_observer` may add observers around the planner.
    """
    builder = PlanBuilder()
    outside_calls = outside_calls or OutsideCalls()
    view = tracker and tracker.ledger_view
    only_shown = _is_only_shown(project, view)
    with (
        tempfile.NamedTemporaryFile(prefix="pyplay-plan-") as file,
        closing(ForecastLog(file.name, outside_calls)) as forecasts,
        planned_in_scheduler(project.environment, forecasts),
    ):
        planner = Planner(builder, forecasts, trace, standing)
        pending = PendingTracker(EarlyLogins(planner), None, console.warn)
        for host in handlers:
            pending.carry_over(host, handlers[host])
        exit_code = run_playbooks(
            project,
            console,
            playbooks,
            project.caller.zygote,
            mode=partial(plan_mode, file.name, view, only_shown=only_shown, earlier_results=outside_calls.earlier),
            observer=wrap_observer(pending),
            observing=tracker.observing if tracker else nullcontext,
        )
        if exit_code == INTERRUPTED:
            raise KeyboardInterrupt
        for warning in declaration_warnings(project.loader.tasks.values(), project.settings):
            project.warn(warning)
        if exit_code:  # a failure may have ended the run early
            builder.set_unreached(planner.unreached_hosts([play for _, plays in playbooks for play in plays]))
        rollouts = planner.rollouts
        overview = Overview(
            plays=tuple(rollouts.plays.values()), restarts=rollouts.restarts, unread_sources=unread_sources(project)
        )
        stored = {host: stored_form(handlers[host]) for host in handlers}
        return replace(builder.build(forecasts.locations()), overview=overview, pending_handlers=stored)


def _is_only_shown(project: Project, view: LedgerView | None) -> bool:
    """Whether the plan is only displayed, so that its steps can omit the data for the ledger.

    `--skip-unchanged`, which sets `notes_variable_reads`, needs those data even if nothing is applied.
    """
    return project.request.only_shown and not (view and view.notes_variable_reads)


def unread_sources(project: Project) -> tuple[str, ...]:
    """Return the inventory sources that could not be read. The default source may be absent."""
    unread = (source for source, is_read in project.inventory.parsed.items() if not is_read)
    return tuple(path_in_project(each) for each in unread if project.request.inventory or inputs.exists(each))


def describe(project: Project, plan: Plan, *, shows_private: bool, brief: bool = False) -> PlanDocument:
    """Return the document of `plan`, with the project's secrets masked. `brief` omits what only JSON and -v show."""
    diffs = partial(diff_text, safe=str, context=max(0, project.settings.diff_context))
    hide = partial(mask_value, mask=project.secrets.mask)
    document = document_of(plan, hide, diffs, project.secret_files, shows_private=shows_private, brief=brief)
    return {**document, **host_groups(plan.hosts, project.inventory, hide)}


class _LedgerPlanning:
    """Makes a plan, and completes it from `ledger`. No lock is taken.

    The ledger adds:

    - the cause of each change, and how the rollouts and actions differ from the last apply;
    - the replacements and the orphans;
    - the versions of the ledger's entries, which the apply checks to detect a stale plan.
    """

    def __init__(self, project: Project, console: Console, ledger: Ledger, holding: Holding | None) -> None:
        self._project = project
        self._console = console
        self._ledger = ledger
        self._stack = stack_of(project)
        self._view = LedgerView(ledger, self._stack, is_recording=False, replaces_probes=project.request.no_refresh)
        self._view.holding = holding
        requested = project.request.skip_unchanged
        skips_unchanged = project.settings.skip_unchanged if requested is None else requested
        self._view.notes_variable_reads = skips_unchanged and holding is None
        self._dependencies: HostDependencies | None = None
        self._machines = MachineTracker(self._view, project.reads)
        self._outside_calls = OutsideCalls()

    def make_plan(self, playbooks: Sequence[LoadedPlaybook]) -> Plan:
        """Probe the hosts, and return the complete plan."""
        project, ledger, stack = self._project, self._ledger, self._stack
        owner = project_of(project)
        check_stack(project, ledger, stack, owner)
        resolve_intents(project, ledger)  # find out what interrupted runs have left behind
        # Read before the hosts are probed, so that a run which begins meanwhile counts as newer than this plan.
        serial = ledger.serial()
        checkout = git_of(project).checkout()
        requested = self._request_replacements()
        self._note_new_workspace()

        # The trace records what the plan evaluates, as evidence for orphans. To settle a doubt, it may plan an earlier
        # revision. A rollback (`holding`) relies on the ledger's records instead.
        trace = Trace(project, None if self._view.holding else partial(self._plan_revision, checkout.root))
        applied = StepSignatures(ledger, stack)
        plan, standing = self._probe_hosts(playbooks, applied, trace)

        contacted = self._machines.machines
        replaced, suspect_machines = self._replaced_machines()
        # On these machines, no step is *standing*: the last apply says nothing about what is routine there.
        not_comparable = applied.rebuilt_hosts(contacted).union(suspect_machines, standing.reversals.broken_hosts())
        plan = without_standing(plan, not_comparable)
        plan = self._compared_with_last_apply(plan, standing.guards)
        plan, versions = compare_with_ledger(plan, ledger, replaced, only_causes=project.request.only_shown)
        OtherStacks(plan, ledger, stack, project.warn).warn_of_conflicts()
        plan = with_secret_diffs_marked(plan, project.secret_files, ledger)
        self._refuse_protected(plan, replaced)

        # What the plan depends on. The apply compares it with what it finds.
        basis = Basis(
            lineage=ledger.lineage(),
            workspace=ledger.workspace,
            stack=stack,
            project=owner,
            versions=versions,
            machines=contacted,
            suspect_machines=suspect_machines,
            sources=sources_of(project),
            serial=serial,
            checkout=checkout,
        )
        plan = with_removals(project, self._console, ledger, replace(plan, ledger=basis), basis, trace=trace)
        if not (self._view.holding or project.request.no_refresh):
            warn_of_drift(project, ledger, stack, plan)
        if requested:
            for warning in unmet_requests(plan, requested):
                project.warn(warning)
        if self._dependencies is None:  # there is no `--skip-unchanged`
            return plan
        return without_unchanged(project, ledger, plan, basis, self._dependencies)

    def _request_replacements(self) -> dict[str, set[Key]]:
        """Tell the workers what `--replace` names, and return the resources for each of its addresses."""
        addresses = self._project.request.replace
        requested = requested_keys(self._ledger, self._stack, addresses) if addresses else {}
        self._view.to_replace.update(*requested.values())
        return requested

    def _note_new_workspace(self) -> None:
        if is_new_workspace(self._ledger):
            note = f"The workspace {self._ledger.workspace} does not exist yet; an apply creates it."
            self._console.write_note(one_line(note) + "\n")

    def _probe_hosts(
        self, playbooks: Sequence[LoadedPlaybook], applied: StepSignatures, trace: Trace
    ) -> tuple[Plan, StandingSteps]:
        """Run the playbooks with the pending work of earlier runs.

        Return the plan, and the `StandingSteps` that has compared its steps with the last apply.
        """
        project, ledger = self._project, self._ledger
        handlers, other_work = _pending_work(project, ledger, self._stack)
        if holding := self._view.holding:  # the work of other hosts stays pending
            handlers = {host: work for host, work in handlers.items() if host in holding.roles.affected}
            other_work = {host: work for host, work in other_work.items() if host in holding.roles.affected}
        # The tasks whose last change has yet to be loaded, as by a reload command, must report a change again.
        self._view.loads = loads_among(other_work)
        # Signatures tell which steps are standing. They are of no use if there is no earlier apply to compare with, and
        # the plan is `only_shown`, that is, neither saved nor applied.
        self._view.signs_steps = not (project.request.only_shown and applied.is_empty)
        standing = StandingSteps(applied, handlers.keys() | other_work.keys())
        # Without entries, there are no orphans. A prune also looks for commands that are gone.
        needed_trace = trace if self._project.request.prune or ledger.scopes(self._stack) else None
        plan = _run_planning(
            project,
            self._console,
            playbooks,
            self._machines,
            handlers,
            trace=needed_trace,
            standing=standing,
            outside_calls=self._outside_calls,
            wrap_observer=partial(self._wrap_observer, standing.guards),
        )
        if holders := running_elsewhere(ledger, plan.hosts):
            project.warn(busy_warning(holders, "that command is still running, so this plan may become stale"))
        pending = {host: other_work[host] for host in plan.hosts if host in other_work}
        # Work on a service is no longer pending if the service has stopped, or has a unit file again.
        ended = ended_units(project, ledger, pending)
        remaining = {host: tuple(work for work in pending[host] if work not in ended) for host in pending}
        return replace(plan, pending_work=remaining), standing

    def _wrap_observer(self, guards: Guards, observer: Observer) -> Observer:
        """Return `observer`, wrapped for a rollback, or for `--skip-unchanged`. The latter sets `_dependencies`."""
        if self._view.holding:
            return WithoutHosts(observer, self._view.holding.roles.omitted)
        if self._view.notes_variable_reads:
            observer = self._dependencies = HostDependencies(observer, guards)
        return observer

    def _plan_revision(
        self, root: str, name: str, hosts: Collection[str], summarize: Callable[[Plan, Trace], Any]
    ) -> Any:
        """Plan the stored revision `name` on `hosts`. Return the summary of that plan, or None if there is none."""

        def make_plan(project: Project, console: Console, ledger: Ledger) -> Any:
            tracker = MachineTracker(LedgerView(ledger, self._stack, is_recording=False), project.reads)
            trace, outside_calls = Trace(project), OutsideCalls(self._outside_calls.results)
            plan = _run_planning(
                project, console, project.playbooks, tracker, {}, trace=trace, outside_calls=outside_calls
            )
            contacted = self._machines.machines  # the revision's inventory may have other addresses
            moved = {
                host for host, machine in tracker.machines.items() if is_other_machine(contacted.get(host), machine)
            }
            hosts_on_same_machine = {host: plan.hosts[host] for host in plan.hosts.keys() - moved}
            return summarize(replace(plan, hosts=hosts_on_same_machine), trace)

        summary, reason = with_revision(self._project, root, name, hosts, make_plan)
        if reason and self._project.options.verbosity:
            self._console.remark(f"The earlier revision {name[:12]} settles no doubt about orphans: {reason}.")
        return summary

    def _replaced_machines(self) -> tuple[set[str], tuple[str, ...]]:
        """Return the hosts that are certainly another machine than the ledger describes, and all that may be.

        This also warns of the latter, from which `--prune` removes nothing.
        """
        contacted, recorded = self._machines.machines, MACHINE.read_all(self._ledger)
        replaced = {name for name in contacted if is_other_machine(recorded.get(name), contacted[name])}
        return replaced, tuple(sorted(replaced | review_machines(self._project, recorded, contacted)))

    def _compared_with_last_apply(self, plan: Plan, guards: Guards) -> Plan:
        """Add to the overview of `plan` how its rollouts and actions differ from those of the last apply."""
        previous = {rollout.play: rollout for rollout in latest_rollouts(self._ledger, self._stack)}
        mask = self._project.secrets.mask
        plays = tuple(play._replace(previous=previous.get(mask(play.rollout.play))) for play in plan.overview.plays)
        working = self._view.holding.roles.affected if self._view.holding else plan.hosts
        compared = replace(plan, hosts={name: host for name, host in plan.hosts.items() if name in working})
        actions = ChangedActions(self._project, compared, guards, AppliedActions(self._ledger, self._stack, mask))
        moved = actions.moved()
        dropped = actions.dropped(moved)
        overview = replace(plan.overview, plays=plays, moved_actions=tuple(moved), dropped_actions=tuple(dropped))
        return replace(plan, overview=overview)

    def _refuse_protected(self, plan: Plan, replaced: Collection[str]) -> None:
        """Stop if a task would remove a resource that `prevent_destroy` protects."""
        entries_of = self._ledger.entries_without_members
        refuse(check_tasks(plan, lambda scope: {} if scope in replaced else entries_of(scope), self._stack))
