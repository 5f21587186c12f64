"""During a rollback, keep the old revision's tasks from changing resources that the reverted runs did not change.

An old revision may declare a password that another playbook has rotated since, or a user who has left. So each module
call is first made in check mode. One that would change such a resource is *held*: it is not made, and reports no
change. Its step lists the resources as reads.

A host that the reverted runs did not affect is *idle*. It stays a member of its plays, and runs only the tasks that
give it facts and variables.
"""

from __future__ import annotations

from collections.abc import Awaitable, Callable, Collection, Iterator, Mapping, Sequence
from dataclasses import field
from pathlib import PurePosixPath
from typing import NamedTuple

from pyplay.base.dataclass import dataclass, replace
from pyplay.base.diagnostics.errors import HostUnreachable
from pyplay.language.playbook.action_table import traits_of
from pyplay.language.playbook.addresses import Address, stable_address
from pyplay.language.playbook.model import Play, Task, TaskKind
from pyplay.ledger.model import Key, LedgerEntry
from pyplay.ledger.resources.kinds import kind_of
from pyplay.ledger.resources.model import Change, Resource
from pyplay.state.calls.examine import JOB_STATUS, Finding, Terms, examine
from pyplay.state.plan.model.traits import is_read, never_changed
from pyplay.tasks.actions.base import NO_JOB_KEY
from pyplay.tasks.parts import PREFETCHED, RECHECK, RemoteCall
lazy from pyplay.language.playbook.sections import Section
lazy from pyplay.ledger.store.sql import Ledger
lazy from pyplay.state.recording.worker.claiming import Claimant
lazy from pyplay.tasks.context import TaskContext
lazy from pyplay.tasks.item_run import ItemRun

HELD = "held"
"""The `Resource.cause` of a resource that a held call would have changed."""
NAMED = "named"
"""The `Resource.cause` of the other resources of a held call."""


class Revert(NamedTuple):
    """The change `resource` that a rollback makes on `machine`, when its host enters the play or task at `address`."""

    address: str
    machine: str
    resource: Resource


@dataclass(frozen=True, slots=True, kw_only=True)
class Roles:
    """How each host takes part in a rollback. Any other member of a play is idle.

    Attributes:
        affected: The hosts that are rolled back.
        reached: The hosts of the reverted runs. They run the plays that have no affected host.
        elsewhere: The affected hosts that are rolled back to another revision, or that `--limit` excludes.
        omitted: The members that are not contacted at all.
        with_revision: The hosts that had this revision before. On any other, its commands may do harm.
        reads_all: Whether idle hosts check their resources, too.
    """

    affected: frozenset[str]
    reached: frozenset[str]
    elsewhere: frozenset[str]
    omitted: frozenset[str]
    with_revision: frozenset[str]
    reads_all: bool


@dataclass(slots=True, kw_only=True)
class Holding:
    """Decides in a worker what the revision's tasks may change.

    Attributes:
        drains: The `pre_tasks` and `post_tasks` of rolling plays, which take a host out of service and return it.
        draining_plays: The addresses of the rolling plays that have `pre_tasks`.
        touched: The resources that the reverted runs changed.
        transient: The resources that an apply changes and then restores, as a drain does.
        rewritten: The files and trees that the reverted runs changed as a whole. All in them counts as touched.
        tasks: The host, stable address and loop key of each task that changed something in those runs.
        free: The hosts, and the pairs of a host and a task's stable address, for which nothing is held.
        removed: The resources that other runs have removed since the revision was applied.
        frozen: The resources and files that no task may change. The rollback restores them from the ledger instead,
            or leaves them because another run has changed them since.
        restored: Those of `frozen` that the rollback does change. Their tasks report that as their own change.
        reverts: In a plan, by host, the changes from the ledger that are still to be added to the forecast.
        as_wanted: In an apply, the resources that its plan found as declared. Only the rollback can have changed them.
        held: In an apply, the resources that its plan has held.
    """

    ledger: Ledger
    roles: Roles
    drains: Section
    draining_plays: Collection[str]
    touched: Collection[Key]
    transient: Collection[Key]
    rewritten: set[Key]
    tasks: Collection[tuple[str, str, str]]
    free: Collection[str | tuple[str, str]]
    removed: Collection[Key]
    frozen: Collection[Key] = ()
    restored: Collection[Key] = ()
    reverts: Mapping[str, list[Revert]] = field(default_factory=dict[str, list[Revert]])
    as_wanted: Collection[Key] | None = None
    held: Collection[Key] = ()
    _not_created: set[Key] = field(default_factory=set[Key])  # what held calls would have created
    _entries: dict[str, Mapping[Key, LedgerEntry]] = field(default_factory=dict[str, Mapping[Key, LedgerEntry]])
    _unreachable: set[str] = field(default_factory=set[str])  # the idle hosts that have not answered
    _running_plays: dict[int, bool] = field(default_factory=dict[int, bool])  # by id: whether `Roles.reached` run it

    def task_for(self, context: TaskContext, task: Task, host: str, *, contacts_host: bool) -> Task:
        """Return `task` as `host` runs it. On an idle host, it is skipped, or else runs without failing or notifying.

        It runs there if it needs no host, only reads, registers a result that other hosts may need, or is to be checked
        (`Roles.reads_all`).
        """
        play = context.plays[task.play_id]
        if not self._is_idle(context, play, task, host):
            return task
        traits = traits_of(task.resolved_action)
        if contacts_host or traits.waits:
            is_drain = task.address in self.drains
            may_repeat = not is_drain and (host in self.roles.with_revision or traits.may_manage)
            gives_value = task.register and (never_changed(task) or may_repeat) and not traits.waits
            is_checked = self.roles.reads_all and traits.may_manage and not (traits.is_third_party or is_drain)
            if host in self._unreachable or not (is_read(task) or gives_value or is_checked):
                return replace(task, when=(False,), loop=None)
        return replace(task, ignore_errors=True, ignore_unreachable=True, notify=())

    def _is_idle(self, context: TaskContext, play: Play, task: Task, host: str) -> bool:
        """Whether `host` is idle for `task`.

        A host that is not affected still works in two cases: it runs a `run_once` task for a batch with an affected
        host, or the reverted runs reached it and the play has no affected host and no drain.
        """
        roles = self.roles
        if host in roles.affected:
            return False

        def hosts_in(variable: str) -> Sequence[str]:
            return context.variables.templar(host, play, task).scope.get(variable)

        if task.run_once not in (None, False) and not roles.affected.isdisjoint(hosts_in("ansible_play_batch")):
            return False
        if play.id not in self._running_plays:
            is_unaffected = (roles.affected | roles.elsewhere).isdisjoint(hosts_in("ansible_play_hosts_all"))
            self._running_plays[play.id] = is_unaffected and play.address not in self.draining_plays
        return not (host in roles.reached and self._running_plays[play.id])

    def reverts_before(self, item: ItemRun, machine: Callable[[], str]) -> list[Resource]:
        """Return the reverts that are due before `item` on its `machine`, and remove them from `reverts`."""
        waiting = self.reverts.get(item.host, [])
        # A revert without an address is due at the host's first task on that machine.
        due = [each for each in waiting if Address(item.task.address).is_at_or_inside(each.address) or not each.address]
        if not due:
            return []
        taken = {id(each): each.resource for each in due if each.machine == machine()}
        waiting[:] = [each for each in waiting if id(each) not in taken]
        return list(taken.values())

    async def send(
        self, item: ItemRun, claimant: Claimant, call: RemoteCall, examiner: Callable[[RemoteCall], Awaitable[Finding]]
    ) -> tuple[Finding, bool]:
        """Make `call` with `examiner`, unless it is held.

        Returns its outcome, and whether the rollback restores one of its resources from the record instead.
        """
        is_probe = call.remote.request.check_mode
        try:
            return await self._send(_TaskCall(call, item, claimant.machine, claimant.key(), is_probe), examiner)
        except HostUnreachable:
            self._unreachable.add(item.host)
            raise

    async def _send(
        self, call: _TaskCall, examiner: Callable[[RemoteCall], Awaitable[Finding]]
    ) -> tuple[Finding, bool]:
        """Try `call` in check mode. Then make it or, if it must be held, return a result without changes."""
        remote, name, args, options = call.call
        # These calls manage nothing: a poll of an async job, a download (`sink`), and an action's own check-mode call.
        is_auxiliary = name == JOB_STATUS or "sink" in options or options.get("check_mode")
        if is_auxiliary or call.item.task.kind is TaskKind.HANDLER or not traits_of(name).may_manage:
            return await examiner(call.call), False
        if call.is_probe:
            probe = await examiner(call.call)
        else:
            known = {option: options[option] for option in ("blobs", PREFETCHED) if option in options}
            rechecked = await options[RECHECK]() if RECHECK in options else None  # an answer that was fetched ahead
            probe = rechecked or await examine(remote, name, args, Terms(identify=True), check_mode=True, **known)
        resources = {call.key_of(each): each for each in probe.resources if each.change is not Change.READ}
        if not self._must_hold(call, probe, resources):
            finding = probe if call.is_probe else await examiner(call.call)
            created = (each for each in finding.resources if each.before is None and each.changes)
            # A path that the rollback has just created is its own, so later tasks may change all in it.
            self.rewritten.update(file_of(call.key_of(each)) for each in created if _is_path(each))
            return finding, False
        self._not_created.update(key for key, each in resources.items() if each.before is None)
        reads = tuple(map(_as_read, resources.values()))
        result = {key: value for key, value in probe.result.items() if key not in ("diff", "failed", "msg")}
        result["changed"] = False
        if call.item.task.async_seconds:
            result[NO_JOB_KEY] = True
        return replace(probe, result=result, resources=reads, unsure=False), self._names_any(resources, self.restored)

    def _names_any(self, keys: Collection[Key], among: Collection[Key]) -> bool:
        """Whether one of `keys` is `among` those keys. Unless a key is `transient`, its file counts too."""
        return any(key in among or (file_of(key) in among and key not in self.transient) for key in keys)

    def _must_hold(self, call: _TaskCall, probe: Finding, resources: Mapping[Key, Resource]) -> bool:
        """Whether `call` must not be made. `probe` is its outcome in check mode, which has these `resources`."""
        item = call.item
        if self._names_any(resources, self.frozen):
            return True
        if self._is_idle(item.context, item.play, item.task, item.host):
            # An idle host makes a call only to register its result, and only if it manages and changes nothing.
            return bool(resources or probe.result.get("changed") or not item.task.register)
        if item.host in self.free or (item.host, stable_address(item.task.address)) in self.free:
            return False
        if self._needs_held_creation(call, probe, resources):
            return True
        # The probe is `unsure` if the real call first refreshes the package lists, for example. A package that is to
        # have the `latest` version (`moving`) may then get an upgrade that the probe did not find.
        changing = {key: each for key, each in resources.items() if each.changes or (probe.unsure and each.moving)}
        if not changing:
            return any(key in self.held for key in resources)
        named = {key: each for key, each in changing.items() if not each.implied} or changing
        return not all(self._may_change(call, key, each) for key, each in named.items())

    def _needs_held_creation(self, call: _TaskCall, probe: Finding, resources: Mapping[Key, Resource]) -> bool:
        """Whether `call` needs what a held call would have created, such as the directory or the owner of its file."""
        not_created = [key for key in self._not_created if key.scope == call.machine]
        if probe.result.get("failed") and any(key.identity in str(call.call.args) for key in not_created):
            return True
        return any(Key(key.scope, *need) in not_created for key, each in resources.items() for need in each.missing)

    def _may_change(self, call: _TaskCall, key: Key, resource: Resource) -> bool:
        """Whether the rollback may make the change `resource`.

        It may change what the reverted runs have changed, start a service, and create a missing file again. It must not
        restore what another run has removed.
        """
        if key in self.touched or key in self.transient or _starts_service(resource):
            return True
        if not self.rewritten.isdisjoint(at_and_above(key)):
            return True
        if key in self.held or any(each in self.removed for each in (key, *at_and_above(key))):
            return False
        if key.scope not in self._entries:
            self._entries[key.scope] = self.ledger.entries_without_members(key.scope)
        entry = self._entries[key.scope].get(key)
        # If the apply's plan found the resource as declared, or the ledger lacks it, the change is needed only because
        # of the rollback's own earlier work.
        if self.as_wanted is not None and (key in self.as_wanted or entry is None):
            return True
        if resource.before is not None or not _is_path(resource):
            return False
        # The call creates a missing path, such as a download that was deleted with the rest of /tmp. It may do so if
        # the ledger does not record the path as existing, or if the same task changed something in the reverted runs.
        is_task_touched = (call.item.host, stable_address(call.item.task.address), call.loop_key) in self.tasks
        return entry is None or entry.attributes is None or is_task_touched


def _as_read(resource: Resource) -> Resource:
    """Return `resource` as a held call reports it: read, and unchanged."""
    return Resource(
        id=resource.id,
        change=Change.READ,
        endpoint=resource.endpoint,
        before=resource.before,
        after=resource.before,
        cause=HELD if resource.changes else NAMED,
        secret=resource.secret,
    )


class _TaskCall(NamedTuple):
    """A module `call` of `item`, which runs on `machine`. It `is_probe` if it is made in check mode."""

    call: RemoteCall
    item: ItemRun
    machine: str
    loop_key: str
    is_probe: bool

    def key_of(self, resource: Resource) -> Key:
        """Return the key of one of its resources."""
        return Key(resource.endpoint or self.machine, *resource.id)


def _is_path(resource: Resource) -> bool:
    return resource.id.kind == "path" or kind_of(resource.id.kind).is_tree


def file_of(key: Key) -> Key:
    """Return the key of the path that `key` is, or is a part of."""
    return Key(key.scope, "path", key.id.file)


def at_and_above(key: Key) -> Iterator[Key]:
    """Yield the keys of the path of `key`, and of the directories above it."""
    path = PurePosixPath(key.id.file)
    return (Key(key.scope, "path", str(each)) for each in (path, *path.parents))


def _starts_service(resource: Resource) -> bool:
    """Whether the change only starts a service, or alters none of its attributes."""
    before, after = resource.before or {}, resource.after or {}
    altered = {name: value for name, value in after.items() if before.get(name) != value}
    return resource.id.kind == "service" and altered in ({}, {"state": "started"})
