"""Plan the revision of a rollback so that it reaches the recorded state, and changes nothing else.

The goal of a resource is its recorded state before the newer runs, which are the runs that the rollback reverts. A
first plan shows which goals the revision's tasks reach. The other resources are *reverted*: restored from the record,
as by an undo. Those reverts take the place of the plan's orphans, and are carried out as a prune is.

The tasks are probed before any revert is made, so the reverts are added to the forecast. The first plan assumes that
they are those of the resources which the newer runs have added. If that turns out wrong, the revision is planned again.
"""

from collections import defaultdict
from collections.abc import Collection, Iterable, Iterator, Sequence
from functools import partial

from pyplay.base.dataclass import replace
from pyplay.base.diagnostics.errors import AuthorError
from pyplay.base.state import is_before, timed_name
from pyplay.language.playbook.addresses import Address, stable_address
from pyplay.language.playbook.sections import Section
from pyplay.ledger.drift import drifted_attributes
from pyplay.ledger.kinds.run import read_runs
from pyplay.ledger.model import ChangeRecord, Claim, Key, LedgerEntry, Ownership
from pyplay.ledger.resources.kinds import kind_of
from pyplay.ledger.resources.model import Change, Resource
from pyplay.ledger.store.sql import Ledger
from pyplay.report.shown import join_names
from pyplay.run.console import Console
from pyplay.state.plan.model.removals import Disposition, Removal
from pyplay.state.plan.model.steps import Plan, Step
from pyplay.state.recording.api import Goal, NetChanges, Subject, resolve_intents
from pyplay.state.recording.worker.api import RULE, Holding, Revert, Roles, check_removals, file_of
from pyplay.state.removal.common.batches import Schedule, current_schedule
from pyplay.state.removal.common.dispositions import describe
from pyplay.state.removal.execute.actions import with_actions
from pyplay.state.removal.execute.links import Links
from pyplay.state.removal.execute.notified_handlers import with_handlers
from pyplay.state.removal.execute.outcomes import without_claims
from pyplay.state.removal.execute.probing import probe
from pyplay.state.removal.execute.reading import read_states
from pyplay.state.removal.execute.remover import Remover
from pyplay.state.removal.left_effects import ended_effects, notes_on, remaining
from pyplay.state.removal.rollback import remainder
from pyplay.state.removal.rollback.access_warnings import access_warnings, by_hosts
from pyplay.state.removal.rollback.newer_runs import NewerRuns
from pyplay.state.removal.rollback.revision_plan import RevisionActions, RevisionPlan
from pyplay.state.removal.rollback.slots import Slot, slots_of
from pyplay.state.removal.undo.run_actions import has_reported_change
lazy from pyplay.run.project import Project
lazy from pyplay.state.removal.rollback.lasting_options import lasting_options
lazy from pyplay.state.removal.rollback.shares import Share

_NO_SLOT = Slot(number=0, position=0)
_UNKNOWN_EFFECT = "pyplay does not know what the task changed"
_MAX_HELD = 20
"""The most held resources that a preview names for one host."""


class Reverts:
    """Plans and verifies one `share` of the rollback of `subject`. It does not contact the `omitted` hosts.

    The caller uses `prepare` before each plan, `added_to` after it, and `verify` after the apply.

    Attributes:
        holding: What the revision's tasks may change, once `prepare` has been called.
        needs_new_plan: Whether the last plan has assumed other reverts than it has found.
        slots: When each revert is made.
        remaining: A line for all that stays of the newer runs: as planned, and after `verify` as found.
    """

    # Set by `prepare`.
    holding: Holding
    _changes: NetChanges  # those of the newer runs
    _goals: dict[Key, Goal]
    _newer: NewerRuns
    _transient: set[Key]  # the resources that an apply changes and changes back, as a drain does
    _hosts_without_past: frozenset[str]  # those whose state before the newer runs is not recorded
    _assumed: set[Key]  # the reverts that the first plan assumes

    # Set by `added_to`, for `verify`.
    _planned: RevisionPlan
    _gone: set[Key]  # the resources that need no revert any more
    _kept: dict[Key, str]  # the goals that will not be reached, each with the reason
    _leftovers: list[remainder.Leftover]  # what remains whatever the apply does, such as backups and commands' effects
    _certain_lines: list[str]  # more of what remains in any case, already worded for the user
    _action_files: list[Removal]  # the files that show whether the revision's own task has reverted an action
    _named_files: set[Key]  # the files of commands that are reported already

    def __init__(
        self, ledger: Ledger, subject: Subject, share: Share, omitted: Collection[str], *, with_data: bool
    ) -> None:
        self._ledger = ledger
        self.subject = subject
        self.share = share
        self._with_data = with_data
        self._roles = Roles(
            affected=share.affected.difference(omitted),
            reached=frozenset(subject.hosts if subject.taken_runs else ()),
            elsewhere=share.elsewhere | share.affected.intersection(omitted),
            omitted=frozenset(omitted),
            with_revision=share.with_revision,
            reads_all=subject.named is not None,
        )
        self._chosen: set[Key] | None = None  # the resources that are reverted; None until the first plan is made
        self.needs_new_plan = False
        self.slots: dict[Key, Slot] = {}
        self.remaining: list[str] = []

    def prepare(self, project: Project) -> Holding:
        """Return what the workers need to plan `project`, and make its plays linear. Raises AuthorError.

        The first call also resolves open intents and works out the goals. `Holding` describes the fields that it gets.
        """
        run_in_order(project)
        if self._chosen is not None:
            return self.holding
        # Only now are the hosts locked. The bad apply may have been running until then, or have crashed.
        resolve_intents(project, self._ledger)
        changes = self._changes = self.subject.changes(self._roles.affected)
        self._goals = {key: goal for key, goal in changes.goals.items() if goal.is_change}
        self._transient = changes.transient | self.subject.changes_of(self.share.target).transient
        self._hosts_without_past = self.share.without_target | self.subject.unrecorded_hosts | self._rebuilt_hosts()
        self._newer = NewerRuns(self._ledger, self.subject.taken, _undoable(changes))
        changed = [each for each in changes.records if each.change is not Change.NONE or each.is_removal]
        claims = (each.entry.claims[0] for each in changed)
        plays = [play.address for play in project.loader.plays.values()]
        rolling = [play for play in project.loader.plays.values() if play.serial]
        assumed = [
            goal for goal in self._goals.values() if _may_fail_its_task(goal) and goal.key not in self._transient
        ]
        self._assumed = {goal.key for goal in assumed}
        self.holding = Holding(
            ledger=self._ledger,
            roles=self._roles,
            drains=Section(block for play in rolling for block in (*play.pre_tasks, *play.post_tasks)),
            draining_plays={play.address for play in rolling if any(block.tasks for block in play.pre_tasks)},
            touched={each.entry.key for each in changed},
            transient=self._transient,
            rewritten={file_of(key) for key, goal in self._goals.items() if _is_rewritten(goal)},
            tasks={(claim.host, stable_address(claim.address), claim.item) for claim in claims},
            free={*self._hosts_without_past, *self.share.free},
            removed=self._removed_since(),
            frozen=changes.superseded,
            reverts=_reverts_by_host((goal, Address(goal.claim.address).nearest(plays)) for goal in assumed),
        )
        return self.holding

    def _rebuilt_hosts(self) -> set[str]:
        """Return the hosts that the ledger first saw in the newer runs. A revert would remove all that they have."""
        first = min((run.name for run in self.subject.taken_runs), default="")
        claims = (claim for entry in self._changes.entries.values() for claim in entry.claims)
        # A host is known if it has a claim from before the first of those runs, or if they changed an existing entry.
        # `Claim.order` is the claim's time in microseconds.
        known = {claim.host for claim in claims if is_before(timed_name(claim.order / 1e6), first)}
        known.update(goal.claim.host for goal in self._changes.goals.values() if goal.records[0].previous)
        return {goal.claim.host for goal in self._goals.values()} - known

    def _removed_since(self) -> set[Key]:
        """Return the resources that other runs than the reverted ones have removed since the revision was applied."""
        runs = (
            run
            for run in read_runs(self._ledger)
            if is_before(self.share.target.name, run.name) and run.may_have_changed
        )
        names = {run.stands_for for run in runs}.difference(self.subject.taken)
        goals = NetChanges(self._ledger, dict.fromkeys(names, self.subject.hosts)).goals
        return {key for key, goal in goals.items() if goal.records[-1].entry.attributes is None}

    def added_to(self, plan: Plan, project: Project, console: Console) -> Plan:
        """Return `plan` with the reverts, which are probed on the hosts. Raises AuthorError."""
        if plan.ledger and (moved := [host for host in plan.ledger.suspect_machines if host in self._roles.affected]):
            message = f"{join_names(moved)} is not the machine that the last apply has changed"
            hint = "omit that host with --limit; to return it, check the revision out, correct the inventory, and apply"
            raise AuthorError.of("machine-replaced", message, help=hint)
        plan = self._without_unreachable_hosts(plan)
        planned = self._planned = RevisionPlan(plan, self._transient)
        ran = self.subject.changes_of(self.share.target).actions
        actions = RevisionActions(plan, project, ran, self._ledger.codec)
        self._newer.disregard_actions(actions.repeats)
        remover = Remover(project, console, self._ledger)
        schedule = current_schedule(project)
        probed = partial(self._probed, remover, plan, schedule)
        is_first = self._chosen is None
        removals = self._choose(probed) if self._chosen is None else probed(self._chosen)
        plays_by_host = {name: host.plays for name, host in plan.hosts.items()}
        removals = with_actions(with_handlers(project, plays_by_host, removals))
        self.slots = slots_of(removals, self._goals, self._changes.entries, planned, schedule)
        removals = [replace(each, rolling_play=self.slots.get(each.key, _NO_SLOT).play) for each in removals]
        self._hold_for(removals)
        reverted = {key: slot.task for key, slot in self.slots.items()}
        # The first plan expected the `_assumed` reverts, each at the start of its play, where a slot's task is "".
        # If the real ones differ, its forecast was wrong.
        is_as_assumed = reverted == dict.fromkeys(self._assumed, "")
        self.needs_new_plan = is_first and (not is_as_assumed or self._freezes_planned_resource())
        if not self.needs_new_plan:
            unchanged = planned.unchanged_resources
            self.holding = replace(self.holding, reverts={}, as_wanted=unchanged, held=set(planned.held))
        return self._with_removals(plan, remover, removals, actions)

    def _without_unreachable_hosts(self, plan: Plan) -> Plan:
        """Return `plan` without the unreachable idle hosts, which are omitted from now on.

        The steps of services become unsettled, too (see `_without_service_state`).
        """
        unreachable = {
            name
            for name, host in plan.hosts.items()
            if name not in self._roles.affected and any((step.answer or {}).get("unreachable") for step in host.steps)
        }
        self._roles = replace(self._roles, omitted=self._roles.omitted | unreachable)
        hosts = {name: host for name, host in plan.hosts.items() if name not in unreachable}
        for name, host in hosts.items():
            hosts[name] = replace(host, steps=tuple(map(_without_service_state, host.steps)))
        return replace(plan, hosts=hosts)

    def _choose(self, probed: partial[list[Removal]]) -> list[Removal]:
        """Set `_chosen` to the resources whose goals no task reaches, and return their removals.

        If a resource cannot be restored from the record, but a task of the revision manages it, it is left to the task.
        """
        planned, goals = self._planned, self._goals
        for key, goal in list(goals.items()):
            # A host without a recorded past has no state to return to. Neither has an `overwritten` file, whose former
            # state is only that of an archive that the newer runs unpacked. The revision's task then decides the state.
            is_managed = bool(planned.uses_of(goal))
            if is_managed and (goal.claim.host in self._hosts_without_past or key in self._newer.overwritten):
                del goals[key]
        due = {key for key, goal in goals.items() if goal.claim.host in planned.hosts and not planned.reaches(goal)}
        # Another run has changed these since, so a revert would lose that change.
        due -= self._changes.superseded
        self._chosen = chosen = self._with_whole_files(due)
        removals = probed(chosen)
        failed = {each.key for each in removals if not (each.changes or each.gone)}
        if unrestorable := self._with_whole_files({key for key in failed if planned.uses_of(goals[key])}):
            chosen -= unrestorable
            # A task with a `moving` value, such as a branch, would fetch the newest commit, so it may not run either.
            moving = {key for key in unrestorable for use in planned.uses.get(key, ()) if use.resource.moving}
            self.holding.frozen = moving.union(self.holding.frozen)
            return probed(chosen)
        return removals

    def _with_whole_files(self, keys: set[Key]) -> set[Key]:
        """Return `keys` with all changes to their files. A mode is restored only together with the former content."""
        files = {file_of(key) for key in keys if key.kind == "path" or kind_of(key.kind).is_part} & self._goals.keys()
        parts = {key for key in self._goals if kind_of(key.kind).is_part and file_of(key) in files}
        return keys | ((files | parts) - self._transient)

    def _probed(self, remover: Remover, plan: Plan, schedule: Schedule, chosen: Collection[Key]) -> list[Removal]:
        """Return the probed removals that revert the `chosen` resources."""
        removals: list[Removal] = []
        newer = self._newer
        newer.chosen = chosen
        for scope in sorted({key.scope for key in chosen}):
            entries = newer.as_one_run(self._ledger.entries(scope))
            protected = {key: entry for key, entry in entries.items() if _has_protection_rule(entry)}
            for removal in newer.decide(scope, entries, remover.rules.rule, with_data=self._with_data):
                is_protected = removal.changes and any(check_removals([removal], protected, "rollback"))
                kept = replace(removal, disposition=Disposition.KEEP, reason="it has prevent_destroy")
                removals.append(kept if is_protected else removal)
        spared = remover.shared.keep_aliased(removals, plan, plan.ledger and plan.ledger.machines)
        spared = remover.shared.keep_replicated(spared, lambda: schedule, plan)
        probed = probe(remover, spared, diff=remover.project.options.diff, links=Links(self._ledger, plan))
        return newer.after_probe(probed, partial(read_states, remover))

    def _hold_for(self, removals: Sequence[Removal]) -> None:
        """Update `holding`, so that no task changes what `removals` restore, and the next plan expects them."""
        final = [each for each in removals if (each.changes or each.gone) and not _is_rebuilt(self._goals[each.key])]
        self.holding = replace(
            self.holding,
            roles=self._roles,
            frozen={*self.holding.frozen, *(each.key for each in final)},
            restored={each.key for each in final if each.changes},
            reverts=_reverts_by_host((self._goals[key], slot.task or slot.play) for key, slot in self.slots.items()),
        )

    def _freezes_planned_resource(self) -> bool:
        """Whether a task of the plan manages a resource that it may no longer change."""
        frozen = set(self.holding.frozen).difference(self._changes.superseded)
        return any(key in frozen or file_of(key) in frozen for key in self._planned.uses)

    def _with_removals(
        self, plan: Plan, remover: Remover, removals: Sequence[Removal], actions: RevisionActions
    ) -> Plan:
        """Return `plan` with `removals` in the place of its orphans, and note for `verify` what will remain."""
        planned = self._planned
        affected = self._roles.affected & planned.hosts.keys()
        unreverted = self._unreverted_actions(remover, actions, affected)
        ended = list(ended_effects(self._ledger, self.share.target.stack, affected, removals))
        left = remaining(remover, ended, removals)
        self._leftovers = [
            *map(_leftover_of_action, unreverted),
            *remainder.backups(self._goals.values(), self._ledger),
            *remainder.unrecorded(self._goals.values(), self._changes.emptied, planned),
            *remainder.lost_data(self._goals.values(), remover),
            *remainder.missing_handlers(each for each in removals if not self.slots.get(each.key, _NO_SLOT).task),
        ]
        self._certain_lines = [*notes_on(left), *self._unlisted_remains(plan, remover.project)]
        self._named_files = {Key(each.machine, "path", file.path) for each in left for file in each.effect.files}
        self._named_files.update(each.key for each in self._action_files)
        self._gone = {each.key for each in removals if each.gone}
        self._kept = self._reasons_to_keep(removals)
        unreached = (remainder.leftover_of(self._goals[key], reason) for key, reason in self._kept.items())
        notes = self._note_remaining(unreached)

        # The plan lists the reverts, the actions that cannot be undone, and the claims that only the ledger drops.
        keys = {removal.key for removal in removals}.union(planned.held)
        released = (each for each in plan.orphans.removals if each.disposition is Disposition.RELEASE)
        forgotten = (*(each for each in released if each.claim.host in affected), *self._forgotten_entries(affected))
        reason = f"cannot be undone: {_UNKNOWN_EFFECT}"
        shown = [
            *self._with_own_entries(removals),
            *self._newer.with_observed_files(replace(each, reason=reason) for each in unreverted),
            *(each for each in forgotten if each.key not in keys),
        ]
        if self.slots:
            notes.insert(0, "Each host is reverted in its own batch, after its pre_tasks.")
        orphans = replace(
            plan.orphans,
            removals=tuple(shown),
            prunes=True,
            notes=(*notes, *self._held_lines()),
            unwanted=tuple((host, order) for host, order in plan.orphans.unwanted if host in affected),
            ended_effects=tuple((each.machine, each.effect.id) for each in ended),
        )
        return replace(plan, orphans=orphans)

    def _unreverted_actions(self, remover: Remover, actions: RevisionActions, hosts: Collection[str]) -> list[Removal]:
        """Return the actions that only the newer runs have made on `hosts`. This also sets `_action_files`."""
        new = [each for each in self._changes.actions if each.claims[0].host in hosts and not actions.has(each)]
        kept = [Removal(entry=each, claims=each.claims, disposition=Disposition.KEEP) for each in new]
        by_task = {each.claim.claimant: each for each in kept if has_reported_change(each)}

        # An action of a module with a `resources.yml`, such as setting ufw's log level, may be reverted by the
        # revision's own task. It is not returned, since `verify` checks the files that it has changed instead.
        files_by_task = {
            task: self._newer.files_of(action)
            for task, action in by_task.items()
            if remover.rules.declaration(action.claim) and actions.has_task(action.claim)
        }
        self._action_files = list({file.key: file for files in files_by_task.values() for file in files}.values())
        return [action for task, action in by_task.items() if not files_by_task.get(task)]

    def _reasons_to_keep(self, removals: Sequence[Removal]) -> dict[Key, str]:
        """Return the goals that neither `removals` nor a task will reach, each with the reason."""
        reasons = dict.fromkeys(self.holding.frozen, "its earlier state cannot be restored")
        reasons |= dict.fromkeys(self._changes.superseded, "another run changed it later")
        for removal in removals:
            if removal.changes or removal.gone:
                reasons.pop(removal.key, None)
            else:
                reasons[removal.key] = removal.reason.removeprefix("cannot be undone: ") or "it cannot be restored"
        return {key: reasons[key] for key in self._goals if key in reasons}

    def _note_remaining(self, found: Iterable[remainder.Leftover]) -> list[str]:
        """Set `remaining` from `found` and the known leftovers. Return its lines, and those about by-products."""
        left = [*found, *self._leftovers]
        self.remaining = [
            *remainder.remaining_lines(each for each in left if not each.is_by_product),
            *self._certain_lines,
        ]
        return [*self.remaining, *remainder.remaining_lines(each for each in left if each.is_by_product)]

    def verify(self, remover: Remover, run: str) -> list[str]:
        """Compare the hosts with their goals after the rollback `run`, and return the lines on what differs."""
        goals = [goal for goal in self._goals.values() if goal.claim.host in self._planned.hosts]
        # If a removal restores `former` attributes and has a `reason`, that says what remains. It does not count.
        restored = self._gone.union(each.key for each in remover.recorder.done if not each.reason or not each.former)
        unmet = remainder.unmet_goals(remover, goals, self._planned, restored, run)
        reasons = {goal.key: self._kept.get(goal.key, reason) for goal, reason in unmet}
        # The other goals were met by the revision's tasks, but an option that only the newer runs set may still apply.
        set_again = self._goals.keys() - reasons.keys() - restored
        reasons |= lasting_options(remover, (goal for goal in goals if goal.key in set_again))
        left = [remainder.leftover_of(self._goals[key], reason) for key, reason in reasons.items()]
        left += remainder.unmet_settings(remover, self._action_files)

        # Finally, look for remaining files that commands created in the newer runs or in a rollback.
        hosts = self._planned.hosts.keys() - self._hosts_without_past
        all_records = (*self._changes.records, *self._ledger.changes(run))
        records = [each for each in all_records if any(claim.host in hosts for claim in each.entry.last_claims)]
        rollbacks = {run, *(each.name for each in self.subject.runs if each.rolls_back_to)}
        left += remainder.created_files(remover, records, rollbacks, self._named_files)
        return self._note_remaining(left)

    def returning(self) -> list[str]:
        """Return the preview's first lines, which name the accounts and secrets that the rollback restores."""
        return list(access_warnings(self._goals.values()))

    def _with_own_entries(self, removals: Sequence[Removal]) -> Iterator[Removal]:
        """Yield `removals` with their real ledger entries. A prune checks those, and an undo restores them."""
        for removal in removals:
            own = self._changes.entries.get(removal.key, removal.entry)
            yield replace(removal, entry=replace(own, attributes=removal.entry.attributes))

    def _forgotten_entries(self, hosts: Collection[str]) -> Iterator[Removal]:
        """Yield a `FORGET` for each resource that only the newer runs have claimed, and that needs no revert."""
        planned = self._planned

        def is_from_newer_run(claim: Claim) -> bool:
            is_newer = claim.host in hosts and claim.host in self.subject.taken.get(claim.run, ())
            return is_newer and planned.undecided_position(claim) is None

        for scope in self._ledger.scopes(self.share.target.stack):
            if scope not in hosts and not any(key.scope == scope for key in planned.uses):
                continue
            for key, entry in self._ledger.entries(scope).items():
                is_new = entry.claims and all(map(is_from_newer_run, entry.claims))
                # Nothing can be reverted if it already matched its task, or if its update saved nothing (an archive).
                is_overwritten = key in self._goals and kind_of(key.kind).saves_nothing
                if is_new and (entry.ownership is Ownership.OBSERVED or is_overwritten) and key not in planned.uses:
                    reason = "only a newer revision declared it, and it leaves nothing to revert"
                    yield Removal(entry=entry, claims=entry.claims, disposition=Disposition.FORGET, reason=reason)

    def entry_after(self, entry: LedgerEntry, removal: Removal) -> LedgerEntry:
        """Return `entry` as it is after `removal`."""
        is_reverted = removal.key in self._newer.chosen and (removal.changes or removal.gone)
        return self._newer.entry_after_undo(entry, removal) if is_reverted else without_claims(entry, removal)

    def _unlisted_remains(self, plan: Plan, project: Project) -> Iterator[str]:
        """Yield a line for each reason why more may remain than the ledger lists."""
        if expired := [run.name for run in self.subject.taken_runs if run.trimmed]:
            yield f"Not rolled back: what {join_names(expired)} changed, because that undo data has expired."
        unknown = sorted(self._roles.affected.difference(plan.hosts, plan.unreached))
        if unknown := [host for host in unknown if self._has_work(host) or not project.inventory.get_host(host)]:
            yield f"Not rolled back: {join_names(unknown)}, which no play of the revision has."
        steps = (step for host in self._planned.hosts.values() for step in host.steps)
        if names := sorted({f"'{step.name}'" for step in steps if step.transfer and step.transfer.source}):
            yield f"Not rolled back: what {join_names(names)} sends, because rsync reads the files as they are now."
        if self.subject.named:
            yield from self._held_lines(drifted=True)

    def _has_work(self, host: str) -> bool:
        return any(goal.claim.host == host for goal in self._goals.values())

    def _held_lines(self, *, drifted: bool = False) -> Iterator[str]:
        """Name the held resources that the newer runs have not changed: either the `drifted` ones, or the others."""
        held = {key: use for key, use in self._planned.held.items() if key not in self._goals}
        held = {key: use for key, use in held.items() if file_of(key) not in self._goals}
        held = {key: use for key, use in held.items() if use.host not in self._roles.elsewhere}
        entries = {
            key: entry for scope in {key.scope for key in held} for key, entry in self._ledger.entries(scope).items()
        }
        names: defaultdict[str, list[str]] = defaultdict(list)
        for key, use in held.items():
            entry = entries.get(key)
            has_drifted = entry is not None and bool(drifted_attributes(entry, use.resource.before))
            counts_as_drift = has_drifted and self.subject.named is not None  # only if the user has named the target
            if counts_as_drift == drifted:
                names[use.host].append(describe(entry or LedgerEntry(key=key, secret=use.resource.secret)))
        if drifted:
            return by_hosts("Changed outside an apply, and not rolled back, on", names)
        return by_hosts("Held as it is on", {host: [join_names(own, _MAX_HELD)] for host, own in names.items()})


def run_in_order(project: Project) -> None:
    """Have the hosts of `project` run their tasks in step, so that a revert can be made between two tasks."""
    for play in project.loader.plays.values():
        if (play.strategy or project.settings.strategy) != "linear":
            play.strategy = "linear"


def _leftover_of_action(action: Removal) -> remainder.Leftover:
    return remainder.Leftover(action.claim, f"the task '{action.claim.shown_name}'", _UNKNOWN_EFFECT)


def _reverts_by_host(reverts: Iterable[tuple[Goal, str]]) -> dict[str, list[Revert]]:
    """Return, by host, the reverts to add to the forecast. Each goal comes with the address at which it is reverted."""
    by_host: defaultdict[str, list[Revert]] = defaultdict(list)
    for goal, address in reverts:
        key, claim = goal.key, goal.claim
        before = goal.records[-1].entry.attributes
        after = None if _is_rebuilt(goal) else goal.state
        if after is None:
            change = Change.REMOVE
        else:
            change = Change.CREATE if before is None else Change.UPDATE
        is_tree = kind_of(key.kind).is_tree or (before or {}).get("type") == "directory"
        path = f"{key.id.file}/" if is_tree else key.id.file
        resource = Resource(
            id=key.id,
            change=change,
            endpoint="" if key.scope == claim.machine else key.scope,
            before=before,
            after=after,
            writes=(path,) if key.identity.startswith("/") else (),
            opaque=kind_of(key.kind).is_software,
        )
        by_host[claim.host].append(Revert(address, claim.machine, resource))
    return dict(by_host)


def _may_fail_its_task(goal: Goal) -> bool:
    """Whether the first plan must assume the revert of `goal`, since the revision's task may fail without it.

    That holds for a resource that the newer runs first claimed or gave another type, and for a package's downgrade.
    """
    earlier, now = goal.earlier_claim, goal.records[-1].entry.attributes or {}
    has_other_type = goal.state is not None and now.get("type", goal.state.get("type")) != goal.state.get("type")
    return earlier is None or has_other_type or goal.key.kind == "package"


def _is_rewritten(goal: Goal) -> bool:
    """Whether the runs have changed all that is in a file or directory."""
    is_recursive = any("recursive" in each for each in goal.undo_data)
    is_whole = goal.state is None or is_recursive or not goal.altered.isdisjoint(("content", "type", "target"))
    return kind_of(goal.key.kind).is_tree or (goal.key.kind == "path" and is_whole)


def _is_rebuilt(goal: Goal) -> bool:
    """Whether the runs have replaced a directory with a file or link. Only tasks then restore the directory."""
    now = goal.records[-1].entry.attributes
    was_removed = any(each.change is Change.REMOVE for each in goal.records)
    was_directory = (goal.state or {}).get("type") == "directory"
    is_something_else = now is not None and now.get("type") != "directory"
    return was_removed and was_directory and is_something_else


def _undoable(changes: NetChanges) -> list[ChangeRecord]:
    """Return the records of `changes`, without those of the directories that no undo restores."""
    omitted: set[int] = set()
    for goal in filter(_is_rebuilt, changes.goals.values()):
        last_removal = max(number for number, each in enumerate(goal.records) if each.change is Change.REMOVE)
        omitted.update(map(id, goal.records[: last_removal + 1]))
    return [each for each in changes.records if id(each) not in omitted]


def _without_service_state(step: Step) -> Step:
    """Return `step`, without relying on the state of its service. A bad release may have left that in a crash loop."""
    if step.settled and any(resource.id.kind == "service" for resource in step.managed):
        return replace(step, settled=False, reason="the state of the service during the rollback")
    return step


def _has_protection_rule(entry: LedgerEntry) -> bool:
    return any(RULE in claim.lifecycle for claim in entry.claims)
