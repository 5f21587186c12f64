"""Store which inputs a run had when it declared a resource, so that a later prune notices if one is missing.

A read record says, for example, that the variable `sites` came from `group_vars/web.yml`. That file is the read's
`source`, which is "" if nothing defined the variable. A record never has the value. Each claim has the record of the
last run that declared the resource. Such a run is said to renew the claim, even if it changes nothing.

A record holds all that decided anything for the claim's host, and not only what the claim's task read. That is enough,
because a prune uses a record only to find the inputs that are missing now. The prune follows those through
`set_fact`, items and includes in its own plan (see `removal.orphans.uncertain_tasks`).

Records are documents beside the entries, so that an apply which changes nothing need not rewrite every entry. They know
a claim by `Claim.order`, a number that holds no secret and survives moves. A stored record is a `Renewal`, which refers
to the `READS` and `TASKS` documents that hosts and runs share. `SUPERSEDED` keeps the renewals whose reads a run has
changed or dropped, for an undo or a rollback.

`Renewals` writes them during a run, and `ReadRecords` reads them for a prune.
"""

from __future__ import annotations

import hashlib
import os
from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping, Sequence
from functools import cache, cached_property, partial
from typing import Any, NamedTuple

from pyplay.base.source import inputs, read_log
from pyplay.base.source.read_log import Read
from pyplay.language.playbook.action_table import traits_of
from pyplay.language.playbook.addresses import stable_address
from pyplay.language.playbook.model import Task
from pyplay.language.playbook.walk import tasks_of
from pyplay.ledger.checkout import Checkout
from pyplay.ledger.codec import dumps
from pyplay.ledger.documents import update
from pyplay.ledger.drift import groups_of, watched_groups
from pyplay.ledger.kinds.base import DocumentKind
from pyplay.ledger.kinds.reads import READS, ReadSet
from pyplay.ledger.kinds.renaming import stack_and_host
from pyplay.ledger.kinds.renewals import RENEWALS, Renewal, claims_of, restricted_to
from pyplay.ledger.kinds.superseded import SUPERSEDED
from pyplay.ledger.kinds.tasks import TASKS
from pyplay.ledger.model import Claim, Document, LedgerEntry, Transaction
from pyplay.ledger.prefetch import in_groups, prefetched, with_documents
from pyplay.ledger.selection import Entries, Selection
from pyplay.state.recording.worker.attachments import TaskReads, notes_of, reads_of
lazy from pyplay.ledger.store.sql import Ledger
lazy from pyplay.run.project import Project
lazy from pyplay.tasks.contract.messages import TaskResult

_ALL_HOSTS = ""  # in place of a host's name


class ReadRecord(NamedTuple):
    """What one run read for one host.

    Attributes:
        run: The name of the run.
        checkout: What the run was made from.
        reads: The reads of variables, and of other sources that can vanish, as `portable` returns them.
        conditions: The reads of conditions that may be the host's state, each with the digest of its condition.
        tasks: The `task_digest` of each task that the project had.
        regrouped: Whether a task such as `add_host` may have changed the groups.
    """

    run: str
    checkout: Checkout
    reads: frozenset[Read]
    conditions: frozenset[tuple[str, Read]]
    tasks: frozenset[str]
    regrouped: bool


class _HostReads(NamedTuple):
    """The reads that may have decided something for one host."""

    of_tasks: frozenset[TaskReads]
    of_controller: frozenset[Read]


def task_digest(task: Task) -> str:
    """Return what identifies `task`. Its address is not enough: unnamed tasks inherit those of deleted ones."""
    subjects = [task.args.get(option) for option in ("dest", "path", "name")]
    texts = [text for text in (*subjects, task.loop, *task.when) if isinstance(text, str)]
    return _digest([stable_address(task.address), *texts])[:10]


def portable(read: Read, project: Project, root: str) -> Read:
    """Return `read` without secrets, and with the paths that it would have in any checkout. `root` is this one's."""

    def relative(text: str) -> str:
        if text and text == project.extra_vars_files.get("playset_parameters"):
            return "@(the playset's variables)"  # each sync writes them to a new temporary file
        if text.startswith("@"):  # as in `-e @vars.yml`
            return "@" + relative(inputs.abspath(text[1:]))
        path = os.path.relpath(text, root) if text.startswith("/") else text
        is_far_outside = path.startswith("../../")  # such a path does not move with the checkout
        return project.secrets.mask(text if is_far_outside else path)

    # A read of `groups.web` has the group as its name, and a read of `group_names` has each group as a source.
    group = {read_log.GROUP: read.name, read_log.MEMBERSHIP: read.source}.get(read.kind)
    if group in project.inventory.unfilled:
        # An inventory script has listed no hosts in the group. For a prune, it is a missing input.
        read = read._replace(source="")
    # The source names the file of `-e @FILE` that has set the variable, if there is one.
    if read.source == read_log.EXTRA_VARS:
        return read._replace(source=read.source + relative(project.extra_vars_files.get(read.name, "")))
    is_label = read.source.startswith("(")  # such as "(fact)", and so no path
    return Read(read.kind, relative(read.name), read.source if is_label else relative(read.source))


def project_reads(project: Project) -> Iterator[Read]:
    """Yield the reads that have decided which tasks the project has."""
    yield from project.reads.parts.get(("imports",), ())
    for role in project.loader.roles.values():
        if role.entry != "main":  # it was loaded with `tasks_from`
            continue
        has_tasks = any(task.origin.path.startswith(f"{role.path}/tasks/") for task in tasks_of(role.tasks))
        # A role loads without these files, as it does before its submodule is checked out.
        for directory, has_content in {"tasks": has_tasks, "meta": bool(role.dependencies)}.items():
            source = f"{role.path}/{directory}/main*" if has_content else ""
            yield Read(read_log.ROLE_FILE, f"{directory}/main.yml of the role {role.name}", source)


class _SharedDocuments:
    """The READS and TASKS documents that one transaction refers to."""

    def __init__(self, ledger: Ledger) -> None:
        self._ledger = ledger
        self._names: set[tuple[str, str]] = set()  # with their kinds
        self.unwritten: list[Document] = []  # those that the ledger does not have yet

    def add[T](self, kind: DocumentKind[T], value: T) -> str:
        """Add the document with `value`, and return its name."""
        name = _digest(kind.encode(value, self._ledger))
        if kind.key(name) not in self._names and not kind.stored(self._ledger, name).exists:
            self.unwritten.append(kind.new(self._ledger, name, value))
        self._names.add(kind.key(name))
        return name

    def add_merged_reads(self, stored_name: str, added: ReadSet) -> str:
        """Add a copy of stored reads that also has the reads in `added` that have a source. Return its name."""
        stored = READS.read(self._ledger, stored_name)
        with_source = {read for read in added.reads if read.source}
        return self.add(READS, stored._replace(reads=stored.reads | with_source))


class Renewals:
    """Collects what a run of `stack` reads, and which claims it makes or renews."""

    def __init__(self, project: Project, ledger: Ledger, stack: str, run: str, checkout: Checkout) -> None:
        self._project = project
        self._ledger = ledger
        self._stack = stack
        self._run = run
        self._checkout = checkout
        self._distinct: dict[TaskReads, TaskReads] = {}  # so that hosts share equal values
        self._reads: defaultdict[str, set[TaskReads]] = defaultdict(set)  # by host, or under _ALL_HOSTS
        self._declared: defaultdict[str, set[int]] = defaultdict(set)  # by scope, hashes of key and claimant
        # By scope, the `Claim.order` of the claims that keep their older records. That includes the claims which this
        # run has pruned, since an undo may restore them.
        self._not_renewed: defaultdict[str, set[int]] = defaultdict(set)

    def add(self, task: Task, result: TaskResult) -> None:
        """Collect the reads and claims of `result`."""
        reads = reads_of(result)
        notes = notes_of(result)
        # What such a task reads may decide for any host.
        affects_others = task.run_once or task.delegate_facts or traits_of(task.resolved_action).changes_inventory
        host = _ALL_HOSTS if affects_others else result.host
        self._reads[host].add(self._distinct.setdefault(reads, reads))
        if notes is None:
            return
        for report in notes.reports:
            self._declared[report.key.scope].add(hash((report.key, report.claim.claimant)))
        for key, claimant in notes.confirmed:  # claims that the ledger holds already
            self._declared[key.scope].add(hash((key, claimant)))

    def write(self) -> None:
        """Write this run's read records, once its claims have been written. Raises LedgerError."""
        update(self._ledger, self._transaction)

    def _transaction(self) -> Transaction:
        """Return the writes that give each declared claim a new record, and add this run's reads to the older ones."""
        shared = _SharedDocuments(self._ledger)
        tasks = self._project.loader.tasks.values()
        tasks_name = shared.add(TASKS, sorted(set(map(task_digest, tasks))))
        regrouped = any(traits_of(task.resolved_action).changes_inventory for task in tasks)
        checkout = self._checkout._replace(root="")

        # Most hosts have read the same, so each distinct document is made only once.
        read_set_of = cache(self._read_set)
        add_reads = cache(partial(shared.add, READS))
        add_merged_reads = cache(shared.add_merged_reads)

        transaction = Transaction()
        superseded: dict[str, list[Renewal]] = {}
        for scope, view in self._scopes():
            stored = RENEWALS.stored(view, stack_and_host(self._stack, scope))
            older, renewed_claims = self._split_renewed(view, scope, stored.value)
            renewals: list[Renewal] = []
            # A claim that this run did not report may still be declared, by a task that has moved into a role or got
            # another condition. So its record gains the sources of this run.
            for renewal in older:
                reads = read_set_of(self._reads_for(renewal.host))
                renewals.append(renewal._replace(reads=add_merged_reads(renewal.reads, reads)))
            for host, claims in renewed_claims.items():
                reads_name = add_reads(read_set_of(self._reads_for(host)))
                renewals.append(Renewal(self._run, checkout, host, claims, reads_name, tasks_name, regrouped))
            stored.write(renewals, transaction)
            if replaced := _with_other_reads(stored.value, renewals):
                superseded[stored.name] = replaced
        saved = SUPERSEDED.stored(self._ledger, self._run)
        # A run writes a second time after the handlers of its prune. An undo needs what the first write superseded.
        if not saved.exists:
            saved.write(superseded, transaction)
        transaction.put.extend(shared.unwritten)
        return transaction

    def _scopes(self) -> Iterator[tuple[str, Ledger]]:
        """Yield the stack's scopes, each with a view that has its records, and its entries if this run needs them."""
        for group in in_groups(self._ledger.scopes(self._stack)):
            records = {RENEWALS.key(stack_and_host(self._stack, scope)) for scope in group}
            selection = Selection(self._declared.keys() & group, Entries.WITHOUT_MEMBERS, documents=records)
            view = prefetched(self._ledger, selection)
            for scope in group:
                yield scope, view

    def _split_renewed(
        self, view: Ledger, scope: str, records: list[Renewal]
    ) -> tuple[list[Renewal], Mapping[str, list[int]]]:
        """Return what remains of the older `records` of `scope`, and by host the claims that get a new one.

        This also updates `_not_renewed`.
        """
        if scope not in self._declared:
            return records, {}
        with_record = claims_of(records)
        renewed = defaultdict[str, list[int]](list)
        not_renewed = self._not_renewed[scope]
        for entry in view.entries_without_members(scope).values():
            not_renewed.update(claim.order for claim in entry.ended)
            has_undeclared_groups = _has_undeclared_groups(entry)
            for claim in entry.claims:
                was_declared = hash((entry.key, claim.claimant)) in self._declared[scope]
                needs_older_record = has_undeclared_groups and claim.order in with_record
                if was_declared and not needs_older_record:
                    renewed[claim.host].append(claim.order)
                    not_renewed.discard(claim.order)
                else:
                    not_renewed.add(claim.order)
        return restricted_to(records, not_renewed), renewed

    @cached_property
    def _controller_reads(self) -> Mapping[str, set[Read]]:
        """What the controller has read, by host or under _ALL_HOSTS."""
        project = self._project
        reads = defaultdict[str, set[Read]](set)
        reads[_ALL_HOSTS].update(project_reads(project))
        extra_vars_files = (text for text in project.request.extra_vars if text.startswith("@"))
        reads[_ALL_HOSTS].update(Read(read_log.OPTION, text) for text in extra_vars_files)
        for read_for, logged in project.reads.parts.items():
            match read_for:
                case ("vars_files" | "meta", _, host):  # these were read for one host
                    reads[host] |= logged
                case _:
                    reads[_ALL_HOSTS] |= logged
        return reads

    def _reads_for(self, host: str) -> _HostReads:
        """Return the reads of `host`, and those of the hosts whose `hostvars` it has read."""
        hosts = {_ALL_HOSTS, host}
        for task_reads in self._reads[_ALL_HOSTS] | self._reads[host]:
            hosts.update(read.name for read in task_reads.all if read.kind == read_log.HOST)
        return _HostReads(
            of_tasks=frozenset(task_reads for name in hosts for task_reads in self._reads[name]),
            of_controller=frozenset(read for name in hosts for read in self._controller_reads[name]),
        )

    def _read_set(self, host_reads: _HostReads) -> ReadSet:
        """Return the reads that a prune needs of `host_reads`, in the form that `portable` gives them."""
        project = self._project
        root = self._checkout.root
        reads = set(host_reads.of_controller)
        conditions = set[tuple[str, Read]]()
        for task_reads in host_reads.of_tasks:
            reads |= task_reads.all
            for condition_digest, read in task_reads.conditions:
                # A condition that reads a result, a fact or a file may turn false because the work is done, and not
                # because the resource is no longer wanted.
                may_be_state = read.kind == read_log.STATE or read.source in (read_log.TASK, read_log.FACT)
                if may_be_state:
                    conditions.add((condition_digest, portable(read, project, root)))
        stored_reads = {portable(read, project, root) for read in reads if _is_stored(read)}
        return ReadSet(frozenset(stored_reads), frozenset(conditions))


def _with_other_reads(old: Sequence[Renewal], new: Sequence[Renewal]) -> list[Renewal]:
    """Return the `old` records of the claims whose reads differ in the `new` ones. In most runs there are none."""
    new_reads = {order: renewal.reads for renewal in new for order in renewal.claims}
    claims = {order for renewal in old for order in renewal.claims if new_reads.get(order) != renewal.reads}
    return restricted_to(old, claims)


def _is_stored(read: Read) -> bool:
    """Whether `read` is of configuration, which a later prune compares. Magic variables and loop items are not.

    The read of an undefined variable is stored, too. Otherwise the prune would take that variable for a new typo.
    """
    return read.kind not in (read_log.STATE, read_log.HOST, read_log.LOOP_ITEM.kind) and read.source != read_log.MAGIC


def _has_undeclared_groups(entry: LedgerEntry) -> bool:
    """Whether `entry` is a user who was given groups that no task declares any more.

    A prune may revoke those, and needs the record of the run that declared them.
    """
    if entry.key.kind != "user" or "groups" in entry.secret or not entry.run:  # without `run`, nothing was ever changed
        return False
    watched = {name for claim in entry.claims for name in claim.watched}
    granted = groups_of(entry.attributes or {}) - groups_of(entry.original or {})
    return "groups" not in watched and not granted <= watched_groups(watched)


class ReadRecords:
    """Finds the record of a claim in `ledger`."""

    def __init__(self, ledger: Ledger) -> None:
        self._ledger = ledger
        self._of_scope = cache(self._load_scope)
        self._reads = cache(partial(READS.read, ledger))
        self._tasks = cache(self._load_tasks)

    def expect(self, stack: str, scopes: Iterable[str]) -> None:
        """Read the records of `stack` in `scopes` together, as soon as one of them is needed."""
        names = (stack_and_host(stack, scope) for scope in scopes)
        self._ledger = with_documents(self._ledger, RENEWALS, names)

    def of(self, entry: LedgerEntry, claim: Claim) -> ReadRecord | None:
        """Return the record of `claim`. There is none if the claim was imported, or made before pyplay 0.4."""
        renewal = self._of_scope(claim.stack, entry.key.scope).get(claim.order) or self._elsewhere.get(claim.order)
        if renewal is None:
            return None
        reads, conditions = self._reads(renewal.reads)
        tasks = self._tasks(renewal.tasks)
        return ReadRecord(renewal.run, renewal.checkout, reads, conditions, tasks, renewal.regrouped)

    @cached_property
    def _elsewhere(self) -> dict[int, Renewal]:
        """All records, for a claim that has none in its own scope.

        The run after a prune supersedes the records of the pruned claims, which a rollback may restore later. And
        before schema 10, those of a renamed stack or host stayed under the old name.
        """
        documents = (RENEWALS.read_all(self._ledger), *SUPERSEDED.read_all(self._ledger).values())
        return _by_claim(renewal for by_name in documents for renewals in by_name.values() for renewal in renewals)

    def _load_scope(self, stack: str, scope: str) -> dict[int, Renewal]:
        return _by_claim(RENEWALS.read(self._ledger, stack_and_host(stack, scope)))

    def _load_tasks(self, name: str) -> frozenset[str]:
        return frozenset(TASKS.read(self._ledger, name))


def _by_claim(renewals: Iterable[Renewal]) -> dict[int, Renewal]:
    """Return the newest of `renewals` for each claim, by `Claim.order`."""
    oldest_first = sorted(renewals, key=lambda renewal: renewal.run)
    return {order: renewal for renewal in oldest_first for order in renewal.claims}


def _digest(value: Any) -> str:
    return hashlib.sha256(dumps(value).encode()).hexdigest()[:20]
