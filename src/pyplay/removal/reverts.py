"""Add to the plan of a rollback the removals that revert what newer revisions have added.

They take the place of the plan's orphans, and are carried out as a prune is. But a broken drop-in would fail the tasks
of the good revision, so each host gets them first: in its own batch, once the `pre_tasks` have drained it.

The plan probes the hosts before that. So `mark_plays` gives it a command at that point, after which it takes nothing
for certain. The apply has no such task.
"""

from __future__ import annotations

import math
from collections import defaultdict
from pathlib import PurePosixPath
from typing import TYPE_CHECKING

from pyplay.base.dataclass import replace
from pyplay.base.diagnostics.errors import AuthorError
from pyplay.base.source.text import Trusted
from pyplay.language.playbook.addresses import Address, stable_address
from pyplay.language.playbook.model import Block
from pyplay.ledger.model import Key, Ownership
from pyplay.plan.model.basis import planned_hosts
from pyplay.plan.model.removals import Disposition, Removal, by_machine
from pyplay.plan.model.reports import key_of
from pyplay.plan.model.steps import WHOLE_TASK
from pyplay.recording.controller.applied_actions import AppliedActions, is_action
from pyplay.recording.controller.hosts import resolve_intents
from pyplay.recording.controller.revisions import runs_by_stack
from pyplay.recording.worker.protection import RULE, check_removals
from pyplay.removal.common.batches import Schedule, playbook_rollouts
from pyplay.removal.common.dispositions import describe
from pyplay.removal.common.order import Graph
from pyplay.removal.execute.actions import with_actions
from pyplay.removal.execute.notifying import read_by_handlers, with_handlers
from pyplay.removal.execute.outcomes import without_claims
from pyplay.removal.execute.probing import probe
from pyplay.removal.execute.remover import Remover
from pyplay.removal.remaining_files import notes_on, remaining_files
from pyplay.removal.undo.newer_runs import NewerRuns
from pyplay.removal.undo.undoing import not_undone
from pyplay.report.shown import join_names
from pyplay.scheduler.gather import inherited_fields

if TYPE_CHECKING:
    from collections.abc import Iterator, Mapping, Sequence

    from pyplay.ledger.model import Claim, LedgerEntry
    from pyplay.ledger.resources.model import Resource
    from pyplay.ledger.store.sql import Ledger
    from pyplay.plan.model.steps import Plan, Step
    from pyplay.recording.controller.revisions import Target
    from pyplay.run.console import Console
    from pyplay.run.project import Project

_MARKER = "Revert what newer revisions added"
_IN_USE_UNTIL_RESTART = ("user", "group", "mount")


class Reverts:
    """What the rollback to `target` reverts on `hosts`.

    Attributes:
        remaining: Once the plan is made, a line for all that stays of the newer revisions.
        late: The resources that go only at the end of their batch, because a running service or a handler needs them.
    """

    def __init__(self, ledger: Ledger, target: Target, hosts: Sequence[str], *, with_data: bool) -> None:
        self._ledger, self._target, self._with_data = ledger, target, with_data
        self._baselines = target.baselines(hosts)
        self._markers: set[str] = set()
        self.remaining: list[str] = []
        self.late: set[Key] = set()

    def mark_plays(self, project: Project) -> None:
        """Give the loaded plays a task that stands for the reverts. Raises AuthorError."""
        # Only now are the hosts locked. The bad apply may have been running until then, or have crashed.
        resolve_intents(project, self._ledger)
        runs = runs_by_stack(self._ledger)[self._target.run.stack]
        self._newer = NewerRuns(self._ledger, runs, self._baselines)
        plays, claims = list(project.loader.plays.values()), self._newer.added.values()
        elsewhere = {each.host for each in claims if not any(_is_in(each, play.address) for play in plays)}
        for play in plays:
            if hosts := sorted(elsewhere.union(claim.host for claim in claims if _is_in(claim, play.address))):
                when = (Trusted("inventory_hostname in reverted_hosts", play.origin),)
                fields = {"name": _MARKER, "when": when, "vars": {"reverted_hosts": hosts}, "tags": ("always",)}
                task = project.loader.make_task(
                    play, "ansible.builtin.command", {"cmd": "true"}, **inherited_fields(play) | fields
                )
                play.pre_tasks = [*play.pre_tasks, Block(tasks=[task])]
                self._markers.add(task.address)

    def added_to(self, plan: Plan, project: Project, console: Console) -> Plan:
        """Return `plan` with the reverts, which are probed on the hosts. Raises AuthorError."""
        if plan.ledger and (moved := [host for host in plan.ledger.void if host in self._baselines]):
            message = f"in that revision, {join_names(moved)} is not the machine that the last apply has changed"
            hint = "omit that host with --limit; to return it, check the revision out, correct the inventory, and apply"
            raise AuthorError.of("machine-replaced", message, help=hint)
        hosts = {
            name: replace(host, steps=tuple(_unsure(step) for step in host.steps if step.address not in self._markers))
            for name, host in plan.hosts.items()
        }
        plan = replace(plan, hosts=hosts)
        planned = _Planned(plan, project)
        remover = Remover(project, console, self._ledger)
        removals: Sequence[Removal] = list(self._decided(remover, planned))
        removals = remover.spare_shared(removals, plan, plan.ledger and plan.ledger.machines)
        schedule = Schedule(playbook_rollouts(project, list(project.loader.plays.values())))
        removals = remover.spare_replicated(removals, lambda: schedule, plan)
        removals = self._newer.completed(probe(remover, removals, diff=project.options.diff))
        removals = with_handlers(project, {name: host.plays for name, host in hosts.items()}, removals)
        removals = self._with_plays(plan, schedule, with_actions(removals), planned)
        dropped = self._dropped_actions(planned, project)
        files = remaining_files(self._ledger, self._target.run.stack, planned.hosts, removals, lambda _: False)
        left = self._remaining_lines([*not_undone(removals), *dropped])
        self.remaining = [*left, *notes_on(files), *_missing_handlers(removals), *self._doubts(plan, project)]
        removals = [*self._with_own_entries(removals), *self._newer.with_observed_files(dropped)]
        keys = {removal.key for removal in removals}
        released = [each for each in plan.orphans.removals if each.disposition is Disposition.RELEASE]
        removals += (each for each in (*released, *self._only_found(planned)) if each.key not in keys)
        notes = list(self.remaining)
        if any(each.changes for each in removals):
            notes.insert(0, "Each host is reverted in its own batch, after its pre_tasks.")
        paths = tuple((machine, file.path) for machine, file in files)
        orphans = replace(
            plan.orphans, removals=tuple(removals), prunes=True, notes=tuple(notes), remaining_files=paths
        )
        return replace(plan, orphans=orphans)

    def _dropped_actions(self, planned: _Planned, project: Project) -> list[Removal]:
        """Return the actions, such as commands, that only the newer runs have run."""
        newer = self._newer
        actions = [each for scope in list(newer.scopes) for each in newer.actions_in(scope)]
        applied = AppliedActions(self._ledger, self._target.run.stack, project.secrets.mask)
        planned.note_renamed([each.claim for each in actions], applied)
        return not_undone([each for each in actions if planned.lacks_action(each.claim, newer.items_run(each.claim))])

    def _decided(self, remover: Remover, planned: _Planned) -> Iterator[Removal]:
        newer = self._newer
        newer.disregard_actions(lambda claim: not planned.lacks_action(claim, 1))
        managed = {key for key in newer.added if key in planned.resources}
        for key, claim in list(newer.added.items()):
            had_task = newer.scopes[key.scope][key][0].previous is not None
            is_undecided = key not in managed and had_task and planned.is_undecided(claim)
            was_created = newer.scopes[key.scope][key][0].before is None
            if claim.host not in planned.hosts or is_undecided or (key in managed and was_created):
                del newer.added[key]
        for scope in sorted({key.scope for key in newer.added}):
            entries = newer.entries(scope)
            protected = {key: entry for key, entry in entries.items() if _has_protection_rule(entry)}
            for removal in newer.decide(scope, entries, remover.rule, with_data=self._with_data):
                if removal.key in managed:
                    yield from self._of_attributes(removal, planned.resources[removal.key])
                elif removal.changes and any(check_removals([removal], protected, "rollback")):
                    yield replace(removal, disposition=Disposition.KEEP, reason="it has prevent_destroy")
                else:
                    yield removal

    def _of_attributes(self, removal: Removal, wanted: Sequence[Resource]) -> Iterator[Removal]:
        """Yield `removal`, reduced to the attributes that the revision's tasks would leave as they are, if any."""
        former, applied = removal.entry.original or {}, removal.entry.attributes or {}
        left = {name: value for name, value in former.items() if applied.get(name, value) != value}
        is_whole = (removal.key.scope, removal.key.id.file) in self._newer.protected
        for each in () if is_whole else wanted:
            after, before = each.after or {}, each.before or {}
            own = {*each.unknown, *(each.wanted or ()), *(name for name in after if after[name] != before.get(name))}
            left = {name: value for name, value in left.items() if name not in own and each.after is not None}
        if left:
            self._newer.attribute_only.add(removal.key)
            keeps_content = removal.key.kind == "path" and "content" not in left
            kept = () if keeps_content and not is_whole else removal.kept
            yield replace(removal, former={**applied, **left}, kept=kept)

    def _with_plays(
        self, plan: Plan, schedule: Schedule, removals: Sequence[Removal], planned: _Planned
    ) -> list[Removal]:
        """Give each of `removals` the play in whose batch it is made: its own, unless it waits for a later one."""
        plays: dict[Key, str] = {}
        changing = [removal for removal in removals if removal.changes]
        for removal in changing:
            of_host = plan.hosts[removal.claim.host].plays if removal.claim.host in plan.hosts else ()
            own = (play for play in of_host if _is_in(removal.claim, play))
            rolling = (play for play in of_host if schedule.rollout_at(play).is_rolling)
            plays[removal.key] = next(iter((*own, *rolling, *of_host)), "")
        self.late = read_by_handlers(changing) | {
            each.key for each in changing if each.key.kind in _IN_USE_UNTIL_RESTART and not each.former
        }
        self.late.update(self._behind_links(changing, planned))
        for group in by_machine(changing).values():
            order = plan.hosts[group[0].claim.host].plays if group[0].claim.host in plan.hosts else ()
            for play in reversed(order):
                for is_late in (True, False):
                    graph = Graph(group)
                    for removal in group:
                        if plays[removal.key] == play and (removal.key in self.late) == is_late:
                            graph.hold_up(removal)
                    for key in (each.key for each in group if graph.waits_for(each)):
                        if plays[key] in order[: order.index(play) + 1]:
                            plays[key] = play
                            if is_late:
                                self.late.add(key)
        return [replace(removal, rolling_play=plays.get(removal.key, "")) for removal in removals]

    def _behind_links(self, removals: Sequence[Removal], planned: _Planned) -> Iterator[Key]:
        """Yield what stays in use until the revision switches one of its links, as a release behind `current` does."""
        deleted = {each.key for each in removals if each.disposition is Disposition.REMOVE}
        scopes = {key.scope for key in deleted}
        paths = [key for key in planned.resources if key.kind == "path" and key.scope in scopes]
        in_use: set[tuple[str, str]] = set()  # by scope: the links' targets, and the deleted directories around them
        for key, link in self._ledger.find(paths).items():
            if link.link_target is not None:
                target, *parents = _at_and_above(link.link_target.identity)
                around = (path for path in parents if Key(key.scope, "path", path) in deleted)
                in_use.update((key.scope, path) for path in (target, *around))
        for key in deleted if in_use else ():
            if any((key.scope, path) in in_use for path in _at_and_above(key.id.file)):
                yield key

    def _with_own_entries(self, removals: Sequence[Removal]) -> Iterator[Removal]:
        """Yield `removals` with what the ledger says of their past. A prune checks that, and an undo restores it."""
        entries = {scope: self._ledger.entries(scope) for scope in {removal.key.scope for removal in removals}}
        for removal in removals:
            own = entries[removal.key.scope].get(removal.key, removal.entry)
            yield replace(removal, entry=replace(own, attributes=removal.entry.attributes))

    def _only_found(self, planned: _Planned) -> Iterator[Removal]:
        """Yield the removals that forget the resources which only the newer runs have claimed, without a change."""
        for scope in self._ledger.scopes(self._target.run.stack):
            entries = self._ledger.entries(scope) if scope in planned.scopes else {}
            for key, entry in entries.items():
                is_new = entry.claims and all(
                    claim.run in self._newer.names and claim.host in planned.hosts and not planned.is_undecided(claim)
                    for claim in entry.claims
                )
                if is_new and entry.ownership is Ownership.OBSERVED and key not in planned.resources:
                    reason = "only a newer revision declared it, and did not change it"
                    yield Removal(entry=entry, claims=entry.claims, disposition=Disposition.FORGET, reason=reason)

    def entry_after(self, entry: LedgerEntry, removal: Removal) -> LedgerEntry:
        """Return `entry` as it is after `removal`."""
        is_reverted = removal.key in self._newer.added and (removal.changes or removal.gone)
        return self._newer.entry_after_undo(entry, removal) if is_reverted else without_claims(entry, removal)

    def _remaining_lines(self, left: Sequence[Removal]) -> Iterator[str]:
        hosts: dict[str, list[str]] = {}
        for each in left:
            name = f"the task '{each.claim.shown_name}'" if each.is_action else describe(each.entry)
            hosts.setdefault(name, []).append(each.key.scope if each.machine != "localhost" else each.claim.host)
        for name, scopes in hosts.items():
            yield f"Not rolled back on {join_names(sorted(set(scopes)))}: {name}."

    def _doubts(self, plan: Plan, project: Project) -> Iterator[str]:
        """Yield a line for each reason why more may remain than the ledger lists."""
        if expired := [run.name for run in self._target.runs if run.trimmed and run.name in self._newer.names]:
            yield f"Not rolled back: what {join_names(expired)} added, because that undo data has expired."
        unknown = [host for host in self._baselines if not project.inventory.get_host(host) and host not in plan.hosts]
        if unknown:
            yield f"Not rolled back: {join_names(unknown)}, which the revision's inventory does not have."
        steps = (step for _, host in planned_hosts(plan) for step in host.steps)
        if names := sorted({f"'{step.name}'" for step in steps if step.transfer and step.transfer.source}):
            yield f"Not rolled back: what {join_names(names)} sends, because rsync reads the files as they are now."


def _missing_handlers(removals: Sequence[Removal]) -> Iterator[str]:
    """Yield a line for each handler that has loaded a reverted resource, and that the revision lacks."""
    hosts: defaultdict[str, set[str]] = defaultdict(set)
    for removal in removals:
        for name in removal.notifications.unnotified if removal.changes else ():
            hosts[name].add(removal.claim.host)
    for name, of_handler in hosts.items():
        where = join_names(sorted(of_handler))
        yield f"Not rolled back on {where}: what the handler '{name}' loaded, because the revision lacks that handler."


def _unsure(step: Step) -> Step:
    """Return `step`, without relying on the state of its service. A bad release may have left that in a crash loop."""
    if step.settled and any(resource.id.kind == "service" for resource in step.managed):
        return replace(step, settled=False, reason="the state of the service during the rollback")
    return step


def _has_protection_rule(entry: LedgerEntry) -> bool:
    return any(RULE in claim.lifecycle for claim in entry.claims)


def _at_and_above(path: str) -> list[str]:
    return [path, *map(str, PurePosixPath(path).parents)]


def _is_in(claim: Claim, play: str) -> bool:
    return Address(claim.address).is_inside(play)


class _Planned:
    """What the steps of `plan` manage and run."""

    def __init__(self, plan: Plan, project: Project) -> None:
        self.hosts = dict(planned_hosts(plan))
        self.resources: dict[Key, list[Resource]] = {}
        self._items: defaultdict[tuple[str, str], float] = defaultdict(float)  # their number, by host and task
        self._undecided: set[tuple[str, str]] = set()
        self._renamed: dict[tuple[str, str], str] = {}  # the plan's address of an action, by host and newer address
        tasks = project.loader.tasks.values()
        self._tasks = {each for task in tasks for each in (stable_address(task.address), task.name) if each}
        for name, host in self.hosts.items():
            for step in host.steps:
                for resource in (*step.managed, *(each for each in step.outlook.preview if not each.implied)):
                    self.resources.setdefault(key_of(name, step, resource), []).append(resource)
                address = stable_address(step.address)
                self._items[name, address] += math.inf if step.item == WHOLE_TASK else 1
                if step.is_uncertain:
                    self._undecided.add((name, address))
        self.scopes: Mapping[str, object] = self.hosts | dict.fromkeys(key.scope for key in self.resources)

    def is_undecided(self, claim: Claim) -> bool:
        """Whether the plan cannot tell what the task of `claim`, or the include around it, manages."""
        return any((claim.host, stable_address(each)) in self._undecided for each in Address(claim.address).lineage())

    def note_renamed(self, claims: Sequence[Claim], applied: AppliedActions) -> None:
        """Find the actions of `claims` that the plan has at another address, with the same name or arguments."""
        addresses = {(claim.host, stable_address(claim.address)) for claim in claims}
        recorded = applied.by_host()
        digests = {(host, action.address): action.digest for host in recorded for action in recorded[host]}
        unmatched: dict[tuple[str, str], str] = {}  # the addresses of planned actions, by host and by name or digest
        for name, host in self.hosts.items():
            for action in applied.actions_of(filter(is_action, host.steps)):
                if (name, action.address) not in addresses:
                    unmatched |= {(name, each): action.address for each in (action.name, action.digest) if each}
        for claim in claims:
            key = claim.host, stable_address(claim.address)
            by_digest = unmatched.get((claim.host, digests.get(key, "")))
            if address := by_digest or unmatched.get((claim.host, claim.name)):
                self._renamed[key] = address

    def lacks_action(self, claim: Claim, items: int) -> bool:
        """Whether only a newer revision runs the action of `claim`, or runs it for as many loop `items`."""
        address = stable_address(claim.address)
        if claim.host not in self.hosts:
            return False
        if claim.handler:
            return self._tasks.isdisjoint((address, claim.name))
        return self._items[claim.host, self._renamed.get((claim.host, address), address)] < items
