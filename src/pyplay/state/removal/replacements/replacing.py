"""Decide which old resources must be removed for the replacements in a plan.

A resource is replaced, instead of updated, for one of three reasons: a lifecycle rule requires it, its identity has
changed, or its last change failed. A plan without replacements does not import this module.

Workers only note that a step requests a replacement. What may go depends on all steps of the host, so the controller
decides that afterwards, with the rules in `forced` and `renamed`. The removals are then tried in check mode, and
`apply_probe_results` withdraws a replacement whose old resource has to stay.

`apply_probe_results` also refuses to replace a protected resource. `spread` passes `create_before_destroy` on to the
tasks that a task depends on.
"""

import re
from collections import defaultdict
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from functools import cached_property, lru_cache
from typing import Any

from pyplay.base.dataclass import replace
from pyplay.base.diagnostics.errors import AuthorError
from pyplay.base.diagnostics.model import Diagnostic
from pyplay.language.playbook.lifecycle.rules import asks_for_replacement
from pyplay.language.playbook.model import Task
from pyplay.ledger.model import Key
from pyplay.ledger.resources.model import Change, ResourceId
from pyplay.run.dependencies import analyses_of
from pyplay.scheduler.graph.lineage import Lineage
from pyplay.state.plan.model.basis import planned_hosts
from pyplay.state.plan.model.removals import Disposition, Removal, by_scope
from pyplay.state.plan.model.replacements import CREATE_FIRST, SPREAD_FROM, Replacement
from pyplay.state.plan.model.reports import claimant_of, key_of
from pyplay.state.plan.model.steps import Basis, Plan, Step, Verdict
from pyplay.state.recording.worker.api import RULE as PREVENT_DESTROY
from pyplay.state.recording.worker.api import Protections, contacts_host, refuse
from pyplay.state.removal.common.dispositions import describe
from pyplay.state.removal.common.needs import needs_of
from pyplay.state.removal.execute.actions import with_actions
from pyplay.state.removal.replacements.forced import ForcedReplacements, downgrade_to_reapply
from pyplay.state.removal.replacements.inputs import ReplacementInputs
from pyplay.state.removal.replacements.renamed import RenamedResources
lazy from pyplay.run.project import Project
lazy from pyplay.state.removal.execute.remover import Remover

_ORDINAL = re.compile(r"#\d+( > |$)")  # as in `site.yml > Web > Copy#2`, the second task of that name


class _TaskIndex:
    """Looks up a project's tasks by their addresses."""

    def __init__(self, project: Project) -> None:
        self._project = project
        self._tasks = {task.address: task for task in project.loader.tasks.values() if not task.implicit}
        self._needs: dict[int, Mapping[Task, Sequence[Task]]] = {}

    def may_replace(self, address: str) -> bool:
        """Whether the task at `address` has an `id` or lifecycle rules, without which nothing is replaced."""
        return address in self._tasks and asks_for_replacement(self._tasks[address])

    def loops(self, address: str) -> bool:
        return self._tasks[address].loop is not None

    def is_named(self, address: str) -> bool:
        """Whether the task has a unique name or id, so that its `address` does not depend on its position."""
        task = self._tasks[address]
        has_name = bool(task.name or task.own_id or task.vars.get("pyplay_id"))
        return has_name and not _ORDINAL.search(address) and not f"{address} > ".startswith(self._repeated_prefixes)

    @cached_property
    def _repeated_prefixes(self) -> tuple[str, ...]:
        """The address prefixes that belong to more than one task, include or play.

        If several of these share a name, the later ones have `#2`, `#3` … in their addresses. The first has no number,
        so it can only be recognised by this list.
        """
        prefixes: set[str] = set()
        for address in self._tasks:
            if match := _ORDINAL.search(address):
                prefixes.add(f"{address[: match.start()]} > ")
        return tuple(prefixes)

    def needed_by(self, address: str) -> set[str]:
        """Return the addresses of the tasks that the task at `address` depends on.

        Indirect dependencies count only if they lead through tasks that do not contact a host, such as `set_fact`.
        """
        needed: set[str] = set()
        waiting = [self._tasks[address]] if address in self._tasks else []
        while waiting:
            new = [dependency for dependency in self._needs_of(waiting.pop()) if dependency.address not in needed]
            needed.update(dependency.address for dependency in new)
            waiting += [dependency for dependency in new if not contacts_host(dependency)]
        return needed

    def _needs_of(self, task: Task) -> Sequence[Task]:
        if task.play_id not in self._needs:
            plays = self._project.loader.plays
            lineage = Lineage(plays[task.play_id])
            lineage.add(other for other in self._tasks.values() if other.play_id == task.play_id)
            profiles = analyses_of(self._project, list(plays.values())).profiles(plays[task.play_id])
            self._needs[task.play_id] = lineage.needs(profiles)
        return self._needs[task.play_id].get(task, ())


def with_replacements(remover: Remover, plan: Plan, basis: Basis, orphans: Sequence[Removal]) -> Plan:
    """Return `plan` with the removals that its replacements need. Raises AuthorError.

    An old resource may also be listed in `orphans`. The replacement then reuses that removal.
    """
    tasks = _TaskIndex(remover.project)
    hosts = dict(plan.hosts)
    chosen_removals: dict[Key, Change] = {}  # shared by all hosts, so that nothing is removed twice
    entries = lru_cache(8)(remover.ledger.entries)
    inputs = ReplacementInputs(
        stack=basis.stack,
        entries=lambda scope: {} if scope in basis.suspect_machines else entries(scope),
        orphans=by_scope(orphans),
        rules=remover.rules.rule,
        may_replace=tasks.may_replace,
        is_named=tasks.is_named,
        loops=tasks.loops,
    )
    for name, host in planned_hosts(plan):
        steps = host.steps
        if any(step.lifecycle.get(CREATE_FIRST) for step in steps):
            steps = spread(steps, tasks.needed_by)
        hosts[name] = replace(host, steps=tuple(choose_replacements(inputs, name, steps, chosen_removals)))
    return replace(plan, hosts=hosts)


def apply_probe_results(plan: Plan, stack: str, removals: Sequence[Removal]) -> Plan:
    """Return `plan` with its replacements updated from `removals`, tried in check mode. Raises ProtectedError."""
    probed = {removal.key: removal for removal in removals}
    hosts = dict(plan.hosts)
    errors: list[Diagnostic] = []
    for name, host in planned_hosts(plan):
        rules = {claimant_of(stack, name, step): step.lifecycle for step in host.steps if step.lifecycle}
        steps = list(host.steps)
        removed_ids: set[ResourceId] = set()
        for number, step in enumerate(steps):
            if step.replacement is None:
                continue
            replacement = _confirm_replacement(
                step.replacement,
                probed,
                # The actions of a destroy run here only if the old resource goes before the new one is created.
                runs_actions=not step.lifecycle.get(CREATE_FIRST),
            )
            # A file in a replaced directory has no removal of its own, and relies on that of the directory. If that
            # removal was withdrawn, the file is not replaced either.
            is_inside_another = _is_recreation(replacement) and not replacement.removals
            if is_inside_another and not removed_ids.issuperset(replacement.resources):
                replacement = downgrade_to_reapply(
                    replacement, "the resource can be removed only together with its parent"
                )
            objections = list(_check_replacement(step, replacement, rules))
            if objections and not replacement.surely_removes:  # one that may never be triggered does not fail the plan
                replacement = downgrade_to_reapply(replacement, f"the resource is protected by {PREVENT_DESTROY}")
                objections = []
            errors += objections
            if replacement.surely_removes:
                removed_ids.update(removal.key.id for removal in replacement.removals)
            steps[number] = replace(step, replacement=replacement)
        hosts[name] = replace(host, steps=tuple(steps))
    refuse(errors)
    return replace(plan, hosts=hosts)


def _is_recreation(replacement: Replacement) -> bool:
    """Whether `replacement` removes resources just before its step creates them again under the same names."""
    return not replacement.renames and replacement.removes_first


def _confirm_replacement(replacement: Replacement, probed: Mapping[Key, Removal], *, runs_actions: bool) -> Replacement:
    """Return `replacement` updated with `probed`, the results of trying its removals in check mode.

    A forced replacement recreates a resource under the same name. If it cannot remove everything, it removes nothing,
    and the task is simply applied again. With `runs_actions`, the removals get their `before_destroy` and
    `after_destroy` actions.
    """
    removals = [probed[removal.key] for removal in replacement.removals]
    if runs_actions:
        removals = with_actions(removals)
    # The old resources that stay on the host: they are not removed, and are not `gone` already.
    staying = [removal for removal in removals if not removal.changes and not removal.gone]
    if _is_recreation(replacement) and staying:
        return downgrade_to_reapply(replacement, _explain_kept(staying[0]))
    # An old resource that is only forgotten does not stop the replacement. One that is kept, or has failed, does.
    if obstacles := [removal for removal in staying if removal.disposition is not Disposition.FORGET]:
        notes = (*replacement.notes, f"nothing is replaced: {_explain_kept(obstacles[0])}")
        resources = frozenset[ResourceId]() if replacement.renames else replacement.resources
        return replace(replacement, resources=resources, change=Change.UPDATE, removals=(), notes=notes)
    if removals and replacement.renames and not any(removal.changes for removal in removals):
        replacement = replace(replacement, resources=frozenset())  # no old one is removed, so the new ones replace none
    return replace(replacement, removals=tuple(removals))


def _explain_kept(removal: Removal) -> str:
    return f"{describe(removal.entry)} is not removed: {removal.reason}"


def _check_replacement(
    step: Step, replacement: Replacement, rules: Mapping[tuple[str, str, str, str], Any]
) -> Iterator[Diagnostic]:
    """Yield an error for each protected resource that `step` would remove.

    `rules` holds the lifecycle rules of all planned tasks, keyed like `Claim.claimant`. They override the rules in the
    claims.
    """
    for removal in replacement.removals:
        claims = tuple(
            replace(claim, lifecycle={**claim.lifecycle, **rules.get(claim.claimant, {})})
            for claim in removal.entry.claims
        )
        # A resource that `destroy: false` leaves on the host needs no protection.
        if removal.changes or not any(claim.lifecycle.get("destroy") is False for claim in claims):
            # The replacing step's own `prevent_destroy` protects the old resource, too. With `stack=""`, its rules
            # override no claim, and so can only add protection.
            planned_rules = {removal.key: [step.lifecycle]} if step.lifecycle.get(PREVENT_DESTROY) else {}
            protections = Protections({removal.key: replace(removal.entry, claims=claims)}, planned_rules, stack="")
            yield from protections.against(removal.key, f"'{step.name}' at {step.place} would replace")


def choose_replacements(
    inputs: ReplacementInputs, host: str, steps: Sequence[Step], chosen_removals: dict[Key, Change]
) -> Iterator[Step]:
    """Yield `steps` with their `replacement` filled in. The removals have not been checked on the host yet.

    A step may recreate its resource under the same name, as with `--replace` (see `forced`). Or it may name another
    resource than before, as when `dest: /srv/v1` becomes `dest: /srv/v2` (see `renamed`).

    `chosen_removals` collects the resources to be removed, so that no two steps remove the same one.
    """
    renamed = RenamedResources(inputs, host, steps, chosen_removals)
    forced = ForcedReplacements(inputs, host, steps, chosen_removals)
    for number, step in enumerate(steps):
        chosen = step.replacement
        if step.verdict in (Verdict.NONE, Verdict.CHANGE) and step.managed:
            scope = key_of(host, step, step.managed[0]).scope
            if chosen is not None:  # the step has requested a forced replacement
                chosen = forced.replacement(number, scope, chosen)
            if chosen is None or not chosen.removes_first:  # nothing is recreated, so look for a renamed resource
                chosen = _combine(chosen, renamed.replacement(number, scope))
        if chosen is not None:
            chosen_removals.update(dict.fromkeys((removal.key for removal in chosen.removals), chosen.change))
        yield step if chosen is None else replace(step, replacement=chosen)


def _combine(forced: Replacement | None, renaming: Replacement | None) -> Replacement | None:
    """Combine a step's forced replacement with the replacement of its earlier, differently named resource.

    The result removes the old, renamed resource. The forced resources could not be removed, so they are only
    `reapplied`: for certain if `sure`, and otherwise only if one of the `watches` of `replace_triggered_by` fires.
    """
    if forced is None or renaming is None:
        return forced or renaming
    notes = (*forced.notes, *renaming.notes)
    return replace(
        renaming, reapplied=forced.resources, forced=True, sure=forced.sure, watches=forced.watches, notes=notes
    )


class ReplacementError(AuthorError):
    """The rules of a plan's tasks require an impossible order."""

    exit_code = 1  # the same as for a failed plan


def spread(steps: Sequence[Step], needed_tasks: Callable[[str], Iterable[str]]) -> list[Step]:
    """Return the steps of one host, with `create_before_destroy` passed on from each task to those it depends on.

    With this rule, the old resource is removed last. It needs its dependencies until then, so they must be removed
    last, too. Raises ReplacementError if one of them cannot be.

    For example, a server has the rule, and both it and its network are replaced. The old server lives until the end of
    the apply, so the old network must, too.

    Given a task's address, `needed_tasks` returns the addresses of the tasks that it names or whose results it reads.
    """
    needs = _needs(steps, needed_tasks)
    # A breadth-first search from the steps that have the rule. The chain that leads to a step is kept for errors.
    pending: list[tuple[int, tuple[Step, ...]]] = [
        (number, (step,)) for number, step in enumerate(steps) if step.lifecycle.get(CREATE_FIRST)
    ]
    visited = {number for number, _ in pending}
    result = list(steps)
    while pending:
        number, chain = pending.pop(0)
        step = steps[number]
        _check_chain(chain)
        inherits_rule = len(chain) > 1
        if inherits_rule and step.managed:
            result[number] = replace(step, lifecycle={**step.lifecycle, CREATE_FIRST: True, SPREAD_FROM: chain[0].name})
        for needed in sorted(needs(number) - visited):
            visited.add(needed)
            pending.append((needed, (*chain, steps[needed])))
    return result


def _needs(steps: Sequence[Step], needed_tasks: Callable[[str], Iterable[str]]) -> Callable[[int], set[int]]:
    """Return a function that maps a step's index to the indexes of the earlier steps that it depends on."""
    by_task: defaultdict[str, list[int]] = defaultdict(list)
    by_resource: defaultdict[tuple[str, ResourceId], list[int]] = defaultdict(list)  # with its server or machine
    for number, step in enumerate(steps):
        by_task[step.address].append(number)
        for resource in step.managed:
            by_resource[resource.endpoint or step.scope, resource.id].append(number)

    def needs(number: int) -> set[int]:
        step = steps[number]
        needed: set[int] = set()
        for resource in step.managed:
            for need in needs_of(resource.id, resource.needs):
                needed.update(by_resource[resource.endpoint or step.scope, need])
        for task in needed_tasks(step.address):
            needed.update(by_task[task])
        return {other for other in needed if other < number}

    return needs


def _check_chain(chain: Sequence[Step]) -> None:
    """Raise ReplacementError if the last step in `chain` cannot follow `create_before_destroy`.

    The first step has the rule, and each step depends on the next.
    """
    first = chain[0]
    last = chain[-1]
    needs = ", which needs ".join(f"'{step.name}' ({step.place})" for step in chain[1:])
    start = f"'{first.name}' ({first.place}) has {CREATE_FIRST}"
    if needs:
        start += f" and needs {needs}"
    if last.lifecycle.get(CREATE_FIRST) is False:
        hint = f"remove `{CREATE_FIRST}: false`; otherwise the old resource would outlive a resource that it needs"
        raise ReplacementError.of("create-before-destroy", f"{start}, which disables the rule", help=hint)
    if any(resource.change is Change.REPLACE for resource in last.managed):
        hint = f"set the rule on '{last.name}' itself, so that its module receives it" if needs else "remove the rule"
        message = f"{start}, but the module {last.action} would remove the old resource of '{last.name}' first"
        raise ReplacementError.of("create-before-destroy", message, help=hint)
