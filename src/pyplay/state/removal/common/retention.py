"""Decide the removals of one scope together, so that nothing goes that is still needed.

An orphan would normally be removed or restored (see `dispositions`). But a directory stays while a managed file is in
it, and a user while a task runs as that user. The orphan then gets a new claim that ties it to what needs it, and it
goes when that does.

An implied resource, such as a package's dependency, stays for as long as a resource that it came with stays.
`Claim.along` lists those resources. But if a task installed several packages and only one of them goes, the ledger
cannot tell which dependencies belong to that package. The host decides that.

A line that other tasks still manage is preserved when its neighbours go, and so is a service when a package or unit
file goes.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping
from dataclasses import field
from functools import cached_property

from pyplay.base.dataclass import dataclass, replace
from pyplay.base.state import is_before
from pyplay.language.playbook.addresses import stable_address
from pyplay.ledger.model import Claim, Key, LedgerEntry, Ownership
from pyplay.ledger.resources.kinds import KINDS, kind_of
from pyplay.ledger.resources.model import Resource, ResourceId, text_digest
from pyplay.ledger.resources.path_index import PathIndex
from pyplay.state.plan.model.removals import NOTHING_PRESERVED, Disposition, Preserved, Removal
from pyplay.state.removal.common.dispositions import (
    FORCE,
    Rules,
    as_existing,
    describe,
    forced,
    keep_for,
    keeps_its_dependencies,
    left_in_place,
    other_claims,
    own_disposition,
    unless_superseded,
)
from pyplay.state.removal.common.needs import needs_of, users_of
from pyplay.state.removal.common.order import in_order
from pyplay.state.removal.common.services import is_unit_file

FUTURE_RUN = "~"  # every real run is before it
_PLANNED_STACK = ""  # stands for the stack that is being planned


@dataclass(frozen=True, slots=True, kw_only=True)
class PlannedResources:
    """What a plan still needs on one machine or endpoint.

    Attributes:
        resources: The resources that the plan's tasks manage.
        whole: The files whose entire content a task sets.
        used: The resources that a task relies on without managing them, each with the name of that task.
    """

    resources: dict[ResourceId, Resource] = field(default_factory=dict["ResourceId", "Resource"])
    whole: set[str] = field(default_factory=set[str])
    used: dict[ResourceId, str] = field(default_factory=dict["ResourceId", str])


def decide(
    entries: Iterable[LedgerEntry],
    ends: Callable[[LedgerEntry, Claim], bool],
    planned: PlannedResources,
    rules: Rules,
    *,
    with_data: bool,
    apply_options: Callable[[Removal], Removal] = lambda removal: removal,
    depends_on: Iterable[tuple[str, str]] = (),
    is_probed: bool = True,
) -> list[Removal]:
    """Return the removals for `entries`, in execution order. `ends` returns whether a claim has ended.

    `planned` is what the plan still needs. If `with_data` is true (`--with-data`), resources that hold data may be
    removed, too. `apply_options` adjusts a removal to the user's other options. `RemovalOrder` explains `depends_on`.
    `is_probed` says that the removals will be tried on the host, which then tells whose dependency a package is.
    Otherwise the dependencies of a list of packages stay while any package of that list does.
    """
    by_id = {entry.key.id: entry for entry in entries}
    ending = {name: tuple(claim for claim in entry.claims if ends(entry, claim)) for name, entry in by_id.items()}
    if not any(ending.values()):
        return []

    def removal_of(name: ResourceId) -> Removal:
        return apply_options(own_disposition(by_id[name], ending[name], rules, with_data=with_data))

    # When `--prune-existing` removes a user or a cron job, it also removes a companion: the user's own group, or the
    # job's empty file. A companion that the ledger lacks is added here, as an entry whose claims all end.
    users_and_jobs = [removal_of(name) for name in by_id if name.kind in ("user", "cron") and ending[name]]
    removed_along = (_removed_along_with(removal, by_id) for removal in users_and_jobs)
    companions = {entry.key.id: entry for entry in removed_along if entry}
    for name in companions.keys() - by_id.keys():
        by_id[name], ending[name] = companions[name], companions[name].claims

    scope = _ScopeDecider(by_id, ending, planned)
    orphans: dict[ResourceId, Removal] = {}
    for name in by_id:
        if ending[name] and name not in scope.staying:
            orphans[name] = as_existing(removal_of(name)) if name in companions else removal_of(name)
    releases = scope.releases()
    # A resource whose record cannot be decrypted stays, and so does all that it needs.
    sealed = [removal for removal in orphans.values() if removal.sealed]
    scope.staying |= {removal.key.id: removal.claim.stack for removal in sealed}
    undecided = _undecided_dependencies(orphans) if is_probed else ()
    kept = [*sealed, *scope.keep_needed(orphans, undecided)]

    not_kept = {name: removal for name, removal in orphans.items() if name not in scope.staying}
    leaving = {removal.key.id: scope.protect_managed(removal) for removal in _leave_with_forgotten(not_kept)}
    leaving |= {removal.key.id: removal for removal in attached_to(leaving, by_id.values(), rules)}
    return [*releases, *kept, *in_order(leaving.values(), depends_on)]


def _removed_along_with(source: Removal, entries: Mapping[ResourceId, LedgerEntry]) -> LedgerEntry | None:
    """If `source` removes a resource that existed before, return the entry of what `state: absent` would also remove.

    That is a user's own group, or the file of a cron job if nothing else is in it. Only the task that creates the
    resource reports those, so the ledger usually lacks them.
    """
    entry, (scope, kind, identity) = source.entry, source.key
    if not source.existing or entry.is_hidden:
        return None
    if kind == "user" and (entry.attributes or {}).get("group") == identity:
        companion = LedgerEntry(key=Key(scope, "group", identity), attributes={})
    elif kind == "cron" and identity.startswith("/"):
        empty_file = {"type": "file", "content": text_digest("")}
        companion = LedgerEntry(key=Key(scope, "path", _file_of(entry.key.id)), attributes=empty_file)
    else:
        return None
    claim = replace(source.claim, implied=True, along=(entry.key.id,), watched=())
    companion = entries.get(companion.key.id) or replace(companion, claims=(claim,))
    return companion if companion.claims and all(claim.implied for claim in companion.claims) else None


def attached_to(
    leaving: Mapping[ResourceId, Removal], entries: Iterable[LedgerEntry], rules: Rules
) -> Iterator[Removal]:
    """Yield a removal for each resource that goes with one of `leaving`, as a grant does with its role.

    A grant's undo rule says so with `only_with: postgresql_role`. The result includes the resources that an earlier
    prune has left, whose claims are in `entry.ended`.
    """
    removed = {name for name, removal in leaving.items() if removal.disposition is Disposition.REMOVE}
    for entry in entries:
        is_built_in_kind = entry.key.kind in KINDS  # such as a file or a user
        needed = () if is_built_in_kind else removed.intersection(entry.needs)
        if needed and (entry.ended or entry.key.id in leaving):
            claims = entry.last_claims
            removal = own_disposition(replace(entry, claims=claims, ended=()), claims, rules, with_data=False)
            kinds = {name.kind for name in needs_of(entry.key.id, needed)}
            if removal.rule.only_with in kinds and not removal.has_destroy_false:
                yield forced(removal)


def _leave_with_forgotten(removals: Mapping[ResourceId, Removal]) -> list[Removal]:
    """Return `removals`, adjusted for the resources that are forgotten, and so stay on the host.

    The dependencies of a database, or of a resource with `destroy: false`, stay too. So do the implied resources that
    came with any forgotten resource.
    """
    result = _leave_dependencies(removals)
    for name, removal in result.items():
        only_came_along = all(claim.along and claim.implied for claim in removal.claims)
        sources = [result.get(source) for claim in removal.claims for source in claim.along]
        sources_stay = all(source is not None and source.disposition is Disposition.FORGET for source in sources)
        if removal.changes and only_came_along and sources_stay:
            left = left_in_place(removal, "created along with another resource that is not removed")
            result[name] = replace(left, remains=any(source and source.remains for source in sources))
    return list(result.values())


def _leave_dependencies(removals: Mapping[ResourceId, Removal]) -> dict[ResourceId, Removal]:
    """Return `removals`, changed to leave all that a forgotten resource needs, even indirectly."""
    result = dict(removals)
    # A grant (`only_with`) does not keep its role. It is removed with the role, unless it has `destroy: false`.
    pending = [
        removal
        for removal in removals.values()
        if keeps_its_dependencies(removal) and (removal.has_destroy_false or not removal.rule.only_with)
    ]
    while pending:
        dependent = pending.pop()
        for name in needs_of(dependent.key.id, dependent.entry.needs):
            if name in result and result[name].disposition is Disposition.REMOVE:
                left = left_in_place(result[name], f"{describe(dependent.entry)} needs it", (FORCE,))
                result[name] = replace(left, remains=dependent.remains)
                pending.append(result[name])
    return result


def stable_task_of(claim: Claim) -> tuple[str, str, str]:
    """Return the stack, the host and the address of the task of `claim`."""
    return claim.stack, claim.host, stable_address(claim.address)


def _undecided_dependencies(orphans: Mapping[ResourceId, Removal]) -> set[ResourceId]:
    """Return the dependencies of each list of packages that loses a package. Only the host knows which can go."""
    packages = {name: removal for name, removal in orphans.items() if name.kind == "package"}
    dropped = {
        name
        for name, removal in packages.items()
        if removal.disposition is Disposition.REMOVE and not any(claim.along for claim in removal.claims)
    }
    # `along` may list only some packages of a long list, so dependencies are also matched by their task.
    tasks = {stable_task_of(claim) for name in dropped for claim in packages[name].claims}

    def came_with_dropped(claim: Claim) -> bool:
        return bool(claim.along) and (stable_task_of(claim) in tasks or not dropped.isdisjoint(claim.along))

    return {name for name, removal in packages.items() if any(map(came_with_dropped, removal.claims))}


class _ScopeDecider:
    """Works out which resources of one scope must stay.

    `ending` has the claims that end, by resource. The attribute `staying` maps each resource that stays to a stack
    that keeps it.
    """

    def __init__(
        self,
        entries: Mapping[ResourceId, LedgerEntry],
        ending: Mapping[ResourceId, tuple[Claim, ...]],
        planned: PlannedResources,
    ) -> None:
        self._entries = entries
        self._ending = ending
        self._planned = planned
        self._planned_states = {name: resource.after for name, resource in planned.resources.items()}
        self._remaining_claims = {name: other_claims(entry, ending[name]) for name, entry in entries.items()}
        self.staying: dict[ResourceId, str] = {}
        for name, claims in self._remaining_claims.items():
            for claim in claims:
                if claim.present:  # its task declares the resource as present
                    self.staying[name] = claim.stack
        self.staying |= dict.fromkeys(planned.resources, _PLANNED_STACK)
        # The rest is what `protect_managed` preserves: the parts that stay in each file, and the services.
        parts: defaultdict[str, dict[str, str]] = defaultdict(dict)
        self._relied_on: dict[str, str] = {}  # by file: the latest result of `_relies_on_runs_before` for its parts
        for name in self.staying:
            if kind_of(name.kind).is_part:
                file = _file_of(name)
                parts[file][name.identity] = name.kind
                self._relied_on[file] = max(self._relied_on.get(file, ""), self._relies_on_runs_before(name))
        self._parts = {file: Preserved(kinds) for file, kinds in parts.items()}
        self._services = Preserved(
            {name.identity: name.kind for name in self.staying if name.kind == "service" and self._is_present(name)}
        )

    @cached_property
    def _services_and_packages(self) -> Preserved:
        packages = (name for name in self.staying if name.kind == "package" and self._is_present(name))
        return Preserved({**self._services.kinds, **{name.identity: name.kind for name in packages}})

    def _is_present(self, name: ResourceId) -> bool:
        """Whether the plan leaves the resource `name` in existence, or does not mention it."""
        planned = self._planned.resources.get(name)
        return planned is None or planned.after is not None

    def releases(self) -> list[Removal]:
        """Return a `RELEASE` for each resource on which some claims end while others remain."""
        releases: list[Removal] = []
        for name, claims in self._ending.items():
            if name not in self.staying:
                continue
            if ended := tuple(claim for claim in claims if not self._is_still_implied(claim)):
                releases.append(Removal(entry=self._entries[name], claims=ended, disposition=Disposition.RELEASE))
        return releases

    def _is_still_implied(self, claim: Claim) -> bool:
        """Whether `claim` came with a resource that its own stack, or the one being planned, keeps."""
        return any(self.staying.get(name) in (_PLANNED_STACK, claim.stack) for name in claim.along)

    def keep_needed(self, orphans: Mapping[ResourceId, Removal], undecided: Collection[ResourceId]) -> list[Removal]:
        """Return a `KEEP` removal for each orphan that must stay, and add those orphans to `staying`.

        An orphan must stay if a remaining resource needs or implies it, or if a task uses it. The `undecided`
        dependencies of packages are not kept for being implied, since the probe asks the host about them.
        """
        needed = self._keep_dependencies(list(self.staying) if orphans else [], orphans, undecided)
        used: dict[ResourceId, Removal] = {}
        for name, task in self._planned.used.items():
            if name in orphans and name not in self.staying and orphans[name].disposition is Disposition.REMOVE:
                used[name] = replace(orphans[name], disposition=Disposition.KEEP, reason=f"the task '{task}' uses it")
        self.staying |= dict.fromkeys(used, _PLANNED_STACK)
        return [*needed, *used.values(), *self._keep_dependencies(list(used), orphans, undecided)]

    def _keep_dependencies(
        self, pending: list[ResourceId], orphans: Mapping[ResourceId, Removal], undecided: Collection[ResourceId]
    ) -> list[Removal]:
        """Return a `KEEP` for each orphan that `pending` needs or implies, even indirectly, and add it to `staying`."""
        implied_by: defaultdict[ResourceId, list[ResourceId]] = defaultdict(list)
        for name, removal in orphans.items():
            if name in undecided:
                continue
            for claim in removal.claims:
                for source in claim.along:
                    implied_by[source].append(name)
        implied = PathIndex((f"{name.identity}/", name) for name, orphan in orphans.items() if orphan.claim.implied)
        kept_for: list[tuple[Removal, ResourceId]] = []
        while pending:
            dependent = pending.pop()
            for name in (*implied_by[dependent], *self._needed_by(dependent, orphans, implied)):
                is_forced_user = name.kind == "user" and orphans[name].force  # a file can do without its owner
                if name not in self.staying and not is_forced_user:
                    self.staying[name] = self.staying[dependent]
                    kept_for.append((orphans[name], dependent))
                    pending.append(name)
        return [
            self._keep_for(orphan, dependent)
            for orphan, dependent in kept_for
            # An orphan whose claim already ties it to a resource that stays needs no new claim.
            if not any(map(self._is_still_implied, orphan.claims))
        ]

    def _keep_for(self, removal: Removal, dependent: ResourceId) -> Removal:
        """Return `removal` changed to keep its resource for `dependent`, normally with a claim that ties the two."""
        entry = self._entries.get(dependent)
        reason = f"{describe(entry) if entry else 'a new task'} needs it"
        is_at_endpoint = removal.key.scope != removal.claim.machine  # such as a cloud or a database server
        if is_at_endpoint and self.staying[dependent] in (_PLANNED_STACK, removal.claim.stack):
            # It stays an orphan, because the need may end first: an instance can leave its security group.
            return replace(removal, disposition=Disposition.KEEP, reason=reason)
        return keep_for(removal, dependent, self.staying[dependent], reason)

    def _needed_by(
        self, dependent: ResourceId, orphans: Mapping[ResourceId, Removal], implied: PathIndex[ResourceId]
    ) -> list[ResourceId]:
        """Return the orphans that `dependent` needs. For a tree, this may remove paths from the index `implied`."""
        if not self._is_present(dependent):
            return []
        resource = self._planned.resources.get(dependent)
        needs = needs_of(dependent, (resource or self._entries[dependent]).needs)
        if resource is None:
            for claim in self._remaining_claims[dependent]:
                needs.update(users_of(claim.route))
        elif kind_of(dependent.kind).is_tree:
            needs.update(_files_of_tree(resource, implied))

        def would_harm_dependent(name: ResourceId) -> bool:
            """A dependency may be restored, unless it is the file of which `dependent` is a part."""
            if orphans[name].disposition is Disposition.REMOVE:
                return True
            return orphans[name].changes and dependent in self._parts.get(name.identity, NOTHING_PRESERVED)

        return sorted(filter(would_harm_dependent, needs & orphans.keys()))

    def protect_managed(self, removal: Removal) -> Removal:
        """Return `removal`, restricted so that it preserves the lines and services that other tasks still manage."""
        kind = removal.key.kind
        # The host must refuse to remove a package or unit file that a managed service still needs.
        service_may_need_it = kind == "package" or is_unit_file(removal.key) or (kind == "path" and removal.existing)
        if removal.disposition is Disposition.REMOVE and service_may_need_it:
            is_dependency = kind == "package" and any(claim.along for claim in removal.claims)
            removal = replace(removal, preserved=self._services_and_packages if is_dependency else self._services)
        file = _file_of(removal.key.id)
        # The identity of an SSH key names its file as `~USER/…`. The real path is among the entry's `needs`.
        files = (file, *(need.identity for need in removal.entry.needs))
        if (kind == "sudoers_rule" or kind_of(kind).is_part) and not self._planned.whole.isdisjoint(files):
            reason = "another task writes the whole file"
            return Removal(entry=removal.entry, claims=removal.claims, disposition=Disposition.FORGET, reason=reason)
        removal = unless_superseded(removal, self._planned_states)
        if not kind_of(kind).is_part or not removal.changes:
            return removal
        if is_before(removal.entry.run, self._relied_on.get(file, "")):
            return left_in_place(removal, "a newer task edits this file, and may rely on these lines")
        return replace(removal, preserved=self._parts.get(file, NOTHING_PRESERVED))

    def _relies_on_runs_before(self, part: ResourceId) -> str:
        """If `part` is an edit that may rely on the lines of earlier runs, return the run that added it. Otherwise "".

        An edit is the part that a task such as `replace` manages. If the task has never had to change the file, nothing
        records which lines it needs, so it may need any older line. A task that is only planned gets `FUTURE_RUN`.
        """
        _file, _, selector = part.identity.partition("#")
        if not selector.startswith("edit:"):
            return ""
        if (entry := self._entries.get(part)) is None:
            return FUTURE_RUN
        if entry.ownership is not Ownership.OBSERVED:
            return ""
        return min((claim.run for claim in entry.claims), default=FUTURE_RUN)


def _files_of_tree(tree: Resource, implied: PathIndex[ResourceId]) -> list[ResourceId]:
    """Return the paths in `implied` that may belong to `tree`, such as an archive that the plan unpacks.

    A newer archive or tree does not claim the files that it has in common with the old one, so they look like orphans.
    If its files are unknown, all paths in its directories count, and are taken out of `implied`.
    """
    directories = [path for path in tree.writes if path.endswith("/")]
    # `members` has the first 12 digits of the digest of each path in the archive.
    file_digests = set(tree.members.split())
    if not file_digests:
        return [name for directory in directories for name in implied.take(directory)]
    inside = (name for directory in directories for name in implied.starting_with(directory))
    return [name for name in inside if text_digest(name.identity)[:12] in file_digests]


def _file_of(part: ResourceId) -> str:
    """Return the path of the file that contains `part`. In an identity, a `#` in the path is escaped as `//23`."""
    return part.file.replace("//23", "#")
