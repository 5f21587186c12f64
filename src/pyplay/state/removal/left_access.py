"""Find the orphans that a prune leaves, and that are not known to be harmless. The apply names them, and exits with 2.

An example is an SSH key that no task declares, but that is kept or was left by an earlier prune. A "trial" is its
removal with `--force`, made in check mode. The trial ensures that nothing is reported which is already gone, and that
no command is suggested which the host would refuse.
"""

import shlex
from collections import Counter, defaultdict
from collections.abc import Iterator, Mapping, Sequence

from pyplay.base.dataclass import replace
from pyplay.ledger.drift import groups_of
from pyplay.ledger.model import Key, LedgerEntry, Ownership
from pyplay.ledger.prefetch import each_scope
from pyplay.ledger.resources.kinds import KINDS, kind_of
from pyplay.ledger.resources.model import Change
from pyplay.ledger.selection import Entries
from pyplay.report.shown import join_names
from pyplay.state.plan.model.basis import planned_hosts
from pyplay.state.plan.model.removals import Disposition, Orphans, Removal, by_scope
from pyplay.state.plan.model.reports import key_of
from pyplay.state.plan.model.steps import Basis, Plan
from pyplay.state.plan.render.access_lines import lists_logins
from pyplay.state.removal.common.batches import current_schedule
from pyplay.state.removal.common.dispositions import FORCE, describe, forced, own_disposition
from pyplay.state.removal.common.harmless import is_harmless
from pyplay.state.removal.common.needs import needs_of
from pyplay.state.removal.common.paths import is_drop_in
from pyplay.state.removal.common.suggested_commands import destroy_command, existing_command
from pyplay.state.removal.execute.probing import probe
from pyplay.state.removal.execute.reading import read_states
from pyplay.state.removal.execute.removal_reporter import FAILED
from pyplay.state.removal.execute.remover import Remover
from pyplay.state.removal.orphans.memberships import membership_key
lazy from pyplay.state.removal.orphans.trace import Trace

_MAX_NAMED = 20


def report_left_access(remover: Remover, orphans: Orphans) -> int:
    """Print the orphans that a successful apply has left, and return the exit code. Raises AuthorError."""
    # A task may have removed one after all, as `ufw reset` does.
    probed = probe(remover, orphans.access_trials)
    trials = [trial for trial, now in zip(orphans.access_trials, probed, strict=True) if not now.gone]
    if not trials:
        return 0
    for line in (*_lines_about(trials), *orphans.access_advice):
        remover.reporter.print_line(line)
    return FAILED


def with_left_access(remover: Remover, plan: Plan, basis: Basis, trace: Trace) -> Orphans:
    """Return the probed orphans of `plan` with the lines about the access that they leave. Raises AuthorError."""
    return _AccessSearch(remover, plan, basis, trace).orphans()


def _name_of(trial: Removal) -> str:
    name = describe(trial.entry)
    return f"the membership of {name} in {join_names(trial.revoked, _MAX_NAMED)}" if trial.revoked else name


def _may_predate_ledger(key: Key) -> bool:
    """Whether the earlier state of a resource may be the playbook's work, too, from a run without a ledger.

    That holds for an account, a key or a file in `conf.d`. The earlier text of any other file counts as the host's own.
    """
    file = key.id.file
    if not (key.kind == "path" or kind_of(key.kind).is_part):
        return True
    has_logins = lists_logins(key.id) or "htpasswd" in file.rpartition("/")[2]
    return (has_logins and file != "/etc/sudoers") or (key.kind == "path" and is_drop_in(file))


def _lines_about(trials: Sequence[Removal]) -> Iterator[str]:
    """Yield the lines that name the resources of `trials`. Hosts that have the same ones share a line."""
    scopes: defaultdict[str, list[str]] = defaultdict(list)  # by the names of their resources
    for scope, group in by_scope(trials).items():
        scopes[join_names([_name_of(each) for each in group], _MAX_NAMED)].append(scope)
    for names, group in scopes.items():
        yield f"Orphans that still grant access on {join_names(group)} (exit code {FAILED}): {names}."


class _AccessSearch:
    """Compares the ledger with what `plan` declares and removes."""

    def __init__(self, remover: Remover, plan: Plan, basis: Basis, trace: Trace) -> None:
        self._remover = remover
        self._plan = plan
        self._basis = basis
        self._trace = trace
        self._removals = {removal.key: removal for removal in plan.orphans.removals}
        # The attributes that the plan's tasks declare for each resource, or None if a task removes it.
        self._declared = {
            key_of(name, step, resource): resource.after
            for name, host in planned_hosts(plan)
            for step in host.steps
            for resource in step.resources
            if resource.change is not Change.READ
        }
        self._dependents: dict[Key, list[LedgerEntry]] = {}  # `_dependents_of` each of the `_candidates`

    def orphans(self) -> Orphans:
        """Return the plan's orphans with their trials, the lines that report them, and the advice."""
        probed = probe(self._remover, self._not_declared_elsewhere())
        trials = [each.with_probe(diff=None) for each in probed if not (each.gone or self._is_package_file(each))]
        trials = sorted((*trials, *self._memberships()), key=lambda each: each.key)
        lines = tuple(_lines_about(trials))
        # A restored account must stay in the ledger, for the suggested commands and for the next prune.
        keys = {trial.key for trial in trials}
        removals = (
            replace(each, remains=True) if each.key in keys and each.changes else each
            for each in self._plan.orphans.removals
        )
        advice = tuple(dict.fromkeys(self._advice(trials))) if trials else ()
        orphans = replace(self._plan.orphans, removals=tuple(removals))
        return replace(orphans, access_trials=tuple(trials), left_access=lines, access_advice=advice)

    def _memberships(self) -> Iterator[Removal]:
        """Yield the group memberships that the prune does not revoke, and that the users still have."""
        # So far, `access_trials` has only the memberships that the search for orphans has left, one trial per user.
        trials = self._plan.orphans.access_trials
        states = read_states(self._remover, {each.key: each.claim for each in trials})
        for each in trials:
            current = groups_of(states[each.key] or {}) if each.key in states else each.revoked
            if groups := tuple(group for group in each.revoked if group in current):
                yield replace(each, revoked=groups)

    def _not_declared_elsewhere(self) -> list[Removal]:
        """Return the forced removal of each candidate, unless another name of its machine or a replica declares it."""
        remover, project = self._remover, self._remover.project
        trials = {entry.key: self._forced(entry) for entry in self._candidates()}
        if not trials:
            return []
        all_removals = list((self._removals | trials).values())
        spared = remover.shared.keep_aliased(all_removals, self._plan, self._basis.machines)
        spared = remover.shared.keep_replicated(spared, lambda: current_schedule(project), self._plan)
        return [each for each in spared if each.key in trials and each.disposition is trials[each.key].disposition]

    def _candidates(self) -> Iterator[LedgerEntry]:
        """Yield the orphans that stay and are not harmless, and note their dependents."""
        remover = self._remover
        hosts = remover.project.inventory.hosts
        scopes = set(remover.ledger.scopes(self._basis.stack)).difference(self._basis.suspect_machines)
        covered = sorted(scope for scope in scopes if scope not in hosts or remover.hosts.covers_host(scope))
        for scope, view in each_scope(remover.ledger, covered, Entries.WITHOUT_MEMBERS):
            entries = view.entries_without_members(scope)
            for entry in entries.values():
                if self._is_staying_orphan(entry) and not is_harmless(
                    remover.ledger, remover.rules.rule, self._after_prune(entry)
                ):
                    self._dependents[entry.key] = self._dependents_of(entry, entries)
                    yield entry

    def _is_staying_orphan(self, entry: LedgerEntry) -> bool:
        """Whether no task declares the resource, and it is still there after the prune."""
        if entry.key in self._declared or not self._outlasts_prune(entry):
            return False
        claims = (claim for claim in entry.last_claims if claim.present)
        is_own = all(claim.stack == self._basis.stack and self._remover.hosts.covers(claim) for claim in claims)
        return is_own and not self._goes_with_another(entry) and not self._has_declared_synonym(entry)

    def _outlasts_prune(self, entry: LedgerEntry) -> bool:
        """Whether the resource, which no step of the plan declares, remains as an orphan after the prune."""
        removal = self._removals.get(entry.key)
        if removal is None:  # an earlier prune may have left it, or have kept it for another resource
            return bool(entry.ended) or all(claim.along for claim in entry.claims)
        if removal.disposition is Disposition.KEEP:
            return bool(removal.reason)  # there is none if a doubt keeps it: its task may still declare it
        if removal.disposition is Disposition.RESTORE:
            return not removal.revoked and _may_predate_ledger(removal.key)  # `revoked`: a user only leaves groups
        return removal.remains

    def _after_prune(self, entry: LedgerEntry) -> LedgerEntry:
        """Return `entry` with the attributes that the prune restores, if it restores any."""
        former = self._removals[entry.key].former if self._is_restored(entry.key) else None
        return replace(entry, attributes={**(entry.attributes or {}), **former}) if former else entry

    def _is_restored(self, key: Key) -> bool:
        return key in self._removals and self._removals[key].disposition is Disposition.RESTORE

    def _is_package_file(self, trial: Removal) -> bool:
        """Whether the prune restores a file that the host would not remove, because a package ships it."""
        return self._is_restored(trial.key) and trial.existing and trial.remains

    def _goes_with_another(self, entry: LedgerEntry) -> bool:
        """Whether the resource is a line of a file, or a key of a user, that a task or the prune removes."""
        scope, kind, _ = entry.key
        if kind_of(kind).is_part and self._is_removed(Key(scope, "path", entry.key.id.file)):
            return True
        users = [Key(scope, *need) for need in entry.needs if need.kind == "user" and kind == "authorized_key"]
        return bool(users) and all(map(self._is_removed, users))

    def _is_removed(self, key: Key) -> bool:
        removal = self._removals.get(key)
        is_pruned = removal is not None and (removal.gone or removal.disposition is Disposition.REMOVE)
        return is_pruned or self._declared.get(key, {}) is None

    def _has_declared_synonym(self, entry: LedgerEntry) -> bool:
        """Whether a task declares the same resource under another spelling, as a firewall rule has several."""
        if entry.key.kind != "ufw_rule":
            return False
        synonyms = (Key(entry.key.scope, *need) for need in entry.needs if need.kind == "ufw_rule")
        return any(self._declared.get(key) is not None for key in synonyms)

    def _dependents_of(self, entry: LedgerEntry, entries: Mapping[Key, LedgerEntry]) -> list[LedgerEntry]:
        """Return the databases, grants and the like that stay, and that keep a server from dropping the resource."""
        # `KINDS` has the kinds of the built-in modules, such as files and packages, which do not count here.
        others = (each for each in entries.values() if each.key.kind not in (*KINDS, entry.key.kind))
        existing = (each for each in others if each.attributes is not None and not self._is_removed(each.key))
        return [each for each in existing if entry.key.id in needs_of(each.key.id, each.needs)]

    def _forced(self, entry: LedgerEntry) -> Removal:
        """Return the trial for `entry`. A path that existed before is marked so, since a package may ship it."""
        entry = replace(entry, claims=entry.last_claims, ended=())
        removal = forced(own_disposition(entry, entry.claims, self._remover.rules.rule, with_data=False))
        return replace(removal, existing=entry.key.kind == "path" and entry.ownership is not Ownership.OWNED)

    def _declared_dependent(self, trial: Removal) -> str:
        """Return the name of a resource that needs the resource of `trial`, and that a task may declare, or ""."""
        claim = self._removals.get(trial.key, trial).new_claim or trial.claim
        declared = [key for each in claim.along if (key := Key(trial.key.scope, *each)) in self._declared]
        declared += (each.key for each in self._dependents[trial.key] if not self._is_staying_orphan(each))
        if not declared:
            return ""
        entry = self._remover.ledger.entries(trial.key.scope).get(declared[0])
        return describe(entry) if entry else "a new resource"

    def _advice(self, trials: Sequence[Removal]) -> Iterator[str]:
        """Yield the commands that remove and forget the resources of the probed `trials`, and what they cannot do."""
        request = self._remover.project.request
        removable: defaultdict[bool, list[LedgerEntry]] = defaultdict(list)  # by whether they need `--with-data`
        for trial in (each for each in trials if not each.revoked):
            name, dependents = describe(trial.entry), self._dependents[trial.key]
            needing = self._declared_dependent(trial)
            if needing:
                yield f"Before you remove {name}, change the task of {needing}, which needs it."
            if needing and trial.key.kind != "user":  # `--force` removes an account all the same
                continue
            if trial.disposition is not Disposition.REMOVE:
                reason = trial.reason if trial.force else f"{trial.claim.module} does not support removal"
                yield f"pyplay cannot remove {name}: {reason}. Remove it manually or with a task."
            else:
                with_data = [each for each in dependents if self._remover.rules.rule(each, each.last_claims[0]).data]
                removable[bool(with_data)] += (*dependents, trial.entry)
                if with_data:
                    yield f"Removing {name} also deletes {join_names(list(map(describe, with_data)))}, which needs it."
        # Each resource is in one command only, since the second would fail for what the first has removed.
        with_others = {entry.key for entry in removable[True]}
        removable[False] = [entry for entry in removable[False] if entry.key not in with_others]
        for needs_data_option, entries in removable.items():
            if entries:
                command = destroy_command(replace(request, with_data=needs_data_option), self._keys_of(entries))
                yield f"To remove: {command} {FORCE}"
        revoked = [LedgerEntry(key=membership_key(each.entry, group)) for each in trials for group in each.revoked]
        if memberships := self._keys_of(revoked):
            options = shlex.join(word for key in memberships for word in ("--prune-existing", key))
            command = existing_command(request, "apply", request.max_prune, memberships)
            yield f"To remove: {command or f'repeat this command with {options}'}"
        keys = shlex.join(self._keys_of([trial.entry for trial in trials]))
        yield f"To stop tracking: {self._plan.orphans.forget_command} {keys}"

    def _keys_of(self, entries: Sequence[LedgerEntry]) -> list[str]:
        """Return the keys of `entries` for a command. Several hosts become `*` if no other host has the resource."""
        ledger, own = self._remover.ledger, {entry.key for entry in entries}
        counts = Counter(entry.key.id for entry in entries if not entry.is_hidden)
        shared = {name for name, count in counts.items() if count > 1}
        others = {Key(scope, *name) for scope in ledger.scopes(self._basis.stack) for name in shared} - own
        shared -= {key.id for key in ledger.find(list(others))}
        keys = (entry.shown._replace(scope="*") if entry.key.id in shared else entry.shown for entry in entries)
        return list(dict.fromkeys(key.pattern for key in keys))
