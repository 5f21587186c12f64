"""Store which inputs a run had when it asked for a resource, so that a later prune notices if one is missing.

A record says, for example, that the variable `sites` came from `group_vars/web.yml`. It never has the value. Each
*claim*, the ledger's note that a task manages a resource, has the record of the last run that asked for the resource,
and so *renewed* the claim.

A record holds all that decided anything for the claim's host, and not only what the claim's task read. That is enough,
because a prune uses a record only to find the sources that have vanished. It follows those through `set_fact`, items
and includes in its own plan (see `remove.open_tasks`).

Records are documents beside the entries, so that an apply which changes nothing need not rewrite every entry. They know
a claim by `Claim.order`, which holds no secret and survives moves.
"""

from __future__ import annotations

import hashlib
import os
from collections import defaultdict
from functools import cache
from typing import TYPE_CHECKING, Any, NamedTuple

from pyplay.ledger.codec import dumps
from pyplay.ledger.documents import READS, RENEWALS, TASKS, update
from pyplay.ledger.drift import groups_of, watched_groups
from pyplay.ledger.model import Transaction
from pyplay.planning.model.checkout import Checkout
from pyplay.planning.record.attachments import notes_of, reads_of
from pyplay.playbook.action_table import traits_of
from pyplay.playbook.addresses import stable_address
from pyplay.playbook.walk import tasks_of
from pyplay.source import inputs, read_log
from pyplay.source.read_log import Read
from pyplay.startup.dataclass import replace
from pyplay.startup.fork_safety import cached_property

if TYPE_CHECKING:
    from collections.abc import Iterable, Iterator, Mapping

    from pyplay.contract.messages import TaskResult
    from pyplay.ledger.model import Claim, Document, LedgerEntry
    from pyplay.ledger.store.sql import Ledger
    from pyplay.planning.record.attachments import TaskReads
    from pyplay.playbook.model import Task
    from pyplay.run.project import Project


class ReadRecord(NamedTuple):
    """What one run read for one host.

    Attributes:
        run: The name of the run.
        checkout: What the run was made from.
        reads: The reads of variables, and of other sources that can vanish, as `portable` returns them.
        conditions: The reads of conditions that may be the host's state, each with the digest of its condition.
        tasks: The `task_digest` of each task that the project had.
    """

    run: str
    checkout: Checkout
    reads: frozenset[Read]
    conditions: frozenset[tuple[str, Read]]
    tasks: frozenset[str]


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
        if text.startswith("@"):
            return "@" + relative(inputs.abspath(text[1:]))
        path = os.path.relpath(text, root) if text.startswith("/") else text
        return project.secrets.mask(text if path.startswith("../../") else path)

    group = {read_log.GROUP: read.name, read_log.MEMBERSHIP: read.source}.get(read.kind)
    if group in project.inventory.unfilled:
        read = read._replace(source="")  # it counts as missing, see `remove.vanished`
    if read.source == read_log.EXTRA_VARS:
        return read._replace(source=read.source + relative(project.extra_vars_files.get(read.name, "")))
    return Read(read.kind, relative(read.name), read.source if read.source[:1] == "(" else relative(read.source))


def project_reads(project: Project) -> Iterator[Read]:
    """Yield the reads that have decided which tasks the project has."""
    yield from project.reads.parts.get(("imports",), ())
    for role in project.loader.roles.values():
        has_tasks = any(task.origin.path.startswith(f"{role.path}/tasks/") for task in tasks_of(role.tasks))
        # A role loads without these files, as it does before its submodule is checked out.
        for directory, content in (("tasks", has_tasks), ("meta", role.dependencies)):
            path = f"{role.path}/{directory}/main*"
            if role.entry == "main":
                yield Read(read_log.ROLE_FILE, f"{directory}/main.yml of the role {role.name}", path if content else "")


class Renewals:
    """Collects what a run of `stack` reads, and which claims it makes or renews."""

    def __init__(self, project: Project, ledger: Ledger, stack: str, run: str, checkout: Checkout) -> None:
        self._project, self._ledger, self._stack, self._run, self._checkout = project, ledger, stack, run, checkout
        self._distinct: dict[TaskReads, TaskReads] = {}  # so that hosts share equal values
        self._reads: defaultdict[str, set[TaskReads]] = defaultdict(set)  # by host; "" stands for all hosts
        self._renewed: defaultdict[str, set[int]] = defaultdict(set)  # by scope, hashes of key and claimant

    def add(self, task: Task, result: TaskResult) -> None:
        """Collect the reads and claims of `result`."""
        reads, notes = reads_of(result), notes_of(result)
        affects_others = task.run_once or task.delegate_facts or traits_of(task.resolved_action).regroups
        self._reads["" if affects_others else result.host].add(self._distinct.setdefault(reads, reads))
        for report in notes.reports if notes else ():
            self._renewed[report.key.scope].add(hash((report.key, report.claim.claimant)))
        for key, claimant in notes.confirmed if notes else ():
            self._renewed[key.scope].add(hash((key, claimant)))

    def write(self) -> None:
        """Give the renewed claims the records of this run. Call this once they are written. Raises LedgerError."""
        update(self._ledger, self._transaction)

    def _transaction(self) -> Transaction:
        shared: dict[tuple[str, str], Document] = {}

        def store(kind: str, body: Any) -> str:
            """Return the name of the document with `body`. That is its digest, so hosts and runs share equal ones."""
            if (kind, name := _digest(body)) not in shared:
                shared[kind, name] = replace(self._ledger.document(kind, name), body=body)
            return name

        tasks = store(TASKS, sorted(set(map(task_digest, self._project.loader.tasks.values()))))
        common = {"run": self._run, "checkout": self._checkout._replace(root=""), "tasks": tasks}

        @cache
        def stored(reads: tuple[frozenset[TaskReads], frozenset[Read]]) -> str:
            return store(READS, self._body(*reads))

        @cache
        def extended(older: str, newer: str) -> str:
            return store(READS, _with_sources(self._ledger.document(READS, older).body, shared[READS, newer].body))

        transaction = Transaction()
        for scope in self._ledger.scopes(self._stack):
            document = self._ledger.document(RENEWALS, dumps([self._stack, scope]))
            older, renewed = self._split(scope, document.body or [])
            records = [
                {**record, "reads": extended(record["reads"], stored(self._reads_for(record["host"])))}
                for record in older
            ]
            for host, claims in renewed.items():
                records.append({**common, "host": host, "reads": stored(self._reads_for(host)), "claims": claims})
            if records != (document.body or []):
                transaction.put.append(replace(document, body=records))
        transaction.put.extend(document for document in shared.values() if not document.version)
        return transaction

    def _split(self, scope: str, records: list[Any]) -> tuple[list[Any], Mapping[str, list[int]]]:
        """Return what remains of the older `records` of `scope`, and by host the claims that get a new one."""
        if scope not in self._renewed:
            return records, {}
        recorded = {order for record in records for order in record["claims"]}
        others, renewed = set[int](), defaultdict[str, list[int]](list)
        for entry in self._ledger.entries(scope).values():
            is_partial = _has_unasked_groups(entry)
            for claim in entry.claims:
                is_renewed = hash((entry.key, claim.claimant)) in self._renewed[scope]
                if is_renewed and not (is_partial and claim.order in recorded):
                    renewed[claim.host].append(claim.order)
                else:
                    others.add(claim.order)
        older = ({**record, "claims": sorted(others.intersection(record["claims"]))} for record in records)
        return [record for record in older if record["claims"]], renewed

    @cached_property
    def _controller_reads(self) -> Mapping[str, set[Read]]:
        """What the controller has read, by host. "" stands for all hosts."""
        project, reads = self._project, defaultdict[str, set[Read]](set)
        reads[""].update(project_reads(project))
        reads[""].update(Read(read_log.OPTION, text) for text in project.request.extra_vars if text.startswith("@"))
        for part, logged in project.reads.parts.items():
            reads[part[2] if part[0] in ("vars_files", "meta") else ""] |= logged
        return reads

    def _reads_for(self, host: str) -> tuple[frozenset[TaskReads], frozenset[Read]]:
        """Return the reads of tasks, and those of the controller, that may have decided something for `host`."""
        own = self._reads[""] | self._reads[host]
        hosts = {"", host, *(read.name for each in own for read in each.all if read.kind == read_log.HOST)}
        return (
            frozenset(each for name in hosts for each in self._reads[name]),
            frozenset(read for name in hosts for read in self._controller_reads[name]),
        )

    def _body(self, of_tasks: Iterable[TaskReads], of_controller: frozenset[Read]) -> dict[str, Any]:
        project, root = self._project, self._checkout.root
        reads = filter(_is_stored, of_controller.union(*(each.all for each in of_tasks)))
        conditions = {
            (digest, *portable(read, project, root))
            for each in of_tasks
            for digest, read in each.conditions
            if read.kind == read_log.STATE or read.source in (read_log.TASK, read_log.FACT)
        }
        return {"reads": sorted({portable(read, project, root) for read in reads}), "conditions": sorted(conditions)}


def _with_sources(older: Mapping[str, Any], newer: Mapping[str, Any]) -> dict[str, Any]:
    """Return the stored reads `older`, with the sources that have answered in `newer`.

    A claim that is not renewed may still be wanted, by a task that has moved into a role or got another condition.
    """
    reads = {*map(Read._make, older["reads"]), *(read for read in newer["reads"] if read.source)}
    return {**older, "reads": sorted(reads)}


def _is_stored(read: Read) -> bool:
    """Whether a later prune compares `read`. An undefined variable counts, so that it is not taken for a new typo."""
    return read.kind not in (read_log.STATE, read_log.HOST) and read.source != read_log.MAGIC


def _has_unasked_groups(entry: LedgerEntry) -> bool:
    """Whether `entry` is a user who was given groups that no task asks for any more.

    A prune may take those back, and needs the record of the run that did ask for them.
    """
    if entry.key.kind != "user" or "groups" in entry.secret or not entry.run:
        return False
    watched = {name for claim in entry.claims for name in claim.watched}
    granted = groups_of(entry.attributes or {}) - groups_of(entry.original or {})
    return "groups" not in watched and not granted <= watched_groups(watched)


class ReadRecords:
    """Finds the record of a claim in `ledger`."""

    def __init__(self, ledger: Ledger) -> None:
        self._ledger = ledger
        self._of_scope, self._reads = cache(self._load_scope), cache(self._load_reads)
        self._tasks = cache(self._load_tasks)

    def of(self, entry: LedgerEntry, claim: Claim) -> ReadRecord | None:
        """Return the record of `claim`. There is none if it was imported, or made by a release before 0.4."""
        stored = self._of_scope(claim.stack, entry.key.scope).get(claim.order) or self._moved.get(claim.order)
        if stored is None:
            return None
        reads, conditions = self._reads(stored["reads"])
        return ReadRecord(stored["run"], Checkout(*stored["checkout"]), reads, conditions, self._tasks(stored["tasks"]))

    @cached_property
    def _moved(self) -> dict[int, Any]:
        """All records. After a stack or host has been renamed, its records are still under the old name."""
        return _by_claim(self._ledger.documents(RENEWALS))

    def _load_scope(self, stack: str, scope: str) -> dict[int, Any]:
        return _by_claim([self._ledger.document(RENEWALS, dumps([stack, scope]))])

    def _load_reads(self, name: str) -> tuple[frozenset[Read], frozenset[tuple[str, Read]]]:
        body = self._ledger.document(READS, name).body
        conditions = frozenset((digest, Read(*read)) for digest, *read in body["conditions"])
        return frozenset(Read(*read) for read in body["reads"]), conditions

    def _load_tasks(self, name: str) -> frozenset[str]:
        return frozenset(self._ledger.document(TASKS, name).body)


def _by_claim(documents: Iterable[Document]) -> dict[int, Any]:
    records = sorted((record for each in documents for record in each.body or ()), key=lambda record: record["run"])
    return {order: record for record in records for order in record["claims"]}


def _digest(value: Any) -> str:
    return hashlib.sha256(dumps(value).encode()).hexdigest()[:20]
