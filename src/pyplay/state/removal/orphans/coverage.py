"""Find out what has become of the task that once declared a resource, when the plan no longer does.

A claim says that the task "Sites" wrote `blog.conf` on web1. Is that task still in the project? Is web1 still in its
play? Did the plan evaluate it there, with all the inputs that it had then? Has a newer checkout declared the file
since? `evidence.ruling_on` decides from the answers whether the file may go.

One `PlanCoverage` serves all claims of a plan. It computes each answer on demand, since most plans drop nothing.
"""

from collections.abc import Collection
from functools import cache, cached_property
from pathlib import Path
from typing import Any

from pyplay.base.source.shapes import ModuleOptions
from pyplay.language.playbook.action_table import traits_of
from pyplay.language.playbook.addresses import Address, stable_address
from pyplay.language.playbook.lifecycle.rules import asks_for_replacement
from pyplay.ledger.model import Claim, Key, LedgerEntry, Ownership
from pyplay.ledger.resources.model import Change, Resource, ResourceId
from pyplay.state.plan.model.reports import key_of
from pyplay.state.plan.model.steps import HostPlan, Plan, Step
from pyplay.state.recording.api import LastDeclared, ReadRecord, ReadRecords, task_digest
from pyplay.state.removal.orphans.evidence import Evidence, Reason
from pyplay.state.removal.orphans.missing_inputs import InputComparison, MissingInputs
from pyplay.state.removal.orphans.trace import Evaluation, Trace, entered_by
lazy from pyplay.state.recording.api import Git
lazy from pyplay.state.removal.execute.remover import Remover
lazy from pyplay.state.removal.orphans.loaded_tasks import LoadedTasks
lazy from pyplay.state.removal.orphans.remaining_doubts import RemainingDoubts
lazy from pyplay.state.removal.orphans.uncertain_tasks import UncertainTasks


class PlanCoverage:
    """What a complete `plan` of `stack` has evaluated, according to `trace`."""

    def __init__(self, remover: Remover, plan: Plan, stack: str, trace: Trace, git: Git) -> None:
        self.plan = plan
        self.stack = stack
        self.covers = remover.hosts.covers
        self.records = ReadRecords(remover.ledger)
        self._remover = remover
        self._trace = trace
        self._git = git
        self._digests: dict[str, str] = {}  # of the tasks, by address
        # Many claims ask the same questions, so each is answered once.
        self.steps_by_address = cache(self._steps_by_address)
        self.reached = cache(self._reached)
        self._existing = cache(self._found_existing)
        self._analysis = cache(self._analyze)

    def arguments_of(self, claim: Claim) -> ModuleOptions:
        """Return the arguments of the call that has made `claim`, or none if they cannot be decrypted."""
        return self._remover.ledger.arguments(claim.arguments) or {}

    def described_names(self, entry: LedgerEntry, claim: Claim) -> Collection[str]:
        """Return the names that the module's description, which may have changed, gives the resources of the call."""
        declaration = traits_of(claim.action).is_third_party and self._remover.rules.declaration(claim)
        call = declaration and declaration.narrowed(self.arguments_of(claim), entry.key.identity)
        return declaration.single_calls(call) if declaration and call else ()

    @cached_property
    def loaded(self) -> LoadedTasks:
        """The tasks that the plan has loaded."""
        return LoadedTasks(self._remover.project)

    @cached_property
    def replacing(self) -> set[str]:
        """The addresses of the tasks that replace their resources.

        Their old resources are removed even if another task uses them, because that task runs before the removal.
        """
        return {stable_address(task.address) for task in self.loaded.tasks if asks_for_replacement(task)}

    @cached_property
    def inputs(self) -> InputComparison:
        """What the plan has read, for comparison with earlier applies."""
        return InputComparison(self._remover.project, self._remover.ledger, self._trace, self._git)

    def tasks_with_doubts(self, record: ReadRecord | None = None, sources: str = "") -> UncertainTasks:
        """Return the tasks with a doubt: those that may declare more than the plan shows.

        That depends on which inputs are missing compared with an earlier run. `record` has what that run read, and
        `sources` is the digest of its inventory sources.
        """
        return self._analysis(UncertainTasks, self.inputs.missing_inputs(record, sources))

    def remaining_doubts(
        self, record: ReadRecord | None, sources: str, new_omissions: frozenset[Evaluation]
    ) -> RemainingDoubts:
        """Like `tasks_with_doubts`, with only the doubts that no experiment settles. See `RemainingDoubts`."""
        missing = self.inputs.missing_inputs(record, sources)
        return self._analysis(RemainingDoubts, missing, new_omissions=new_omissions)

    def _analyze(self, kind: type[UncertainTasks], missing: MissingInputs, **options: Any) -> Any:
        limit = Reason.LIMITED if self._remover.hosts.is_limited else ""
        return kind(self._remover.project, self.plan, self._trace, self.loaded, missing, limit=limit, **options)

    def existed(self, address: str, record: ReadRecord) -> bool:
        """Whether the run of `record` had the task that is now at `address`."""
        if address not in self._digests:  # `UncertainTasks` may have loaded more tasks since the last call
            tasks = (task for task in self._remover.project.loader.tasks.values() if task.address not in self._digests)
            self._digests |= {task.address: task_digest(task) for task in tasks}
        return self._digests.setdefault(address, "") in record.tasks

    @cached_property
    def _last_declared(self) -> LastDeclared:
        return LastDeclared(self._remover.ledger, self.stack)

    def newer_checkout(self, entry: LedgerEntry, claim: Claim) -> str:
        """Return a doubt if a git checkout that is ahead of this one has declared the resource, and otherwise "".

        A colleague may have added its task in a commit that this checkout lacks. The task then only looks deleted.
        """
        record = self.records.of(entry, claim)
        last_run = self._last_declared.of(claim.host, claim.order)
        runs = [(record.run, record.checkout)] if record else []
        runs.append((last_run.name, last_run.checkout))
        for run, checkout in runs:
            if lacking := self._git.lacks(checkout):
                return f"the resource was declared in run {run} with {lacking}, which this checkout does not have"
        return ""

    @cached_property
    def _empty_role(self) -> str:
        """A doubt if a role looks like a git submodule that is not checked out. This needs no read record."""
        empty = (role for role in self.loaded.roles if not any(Path(role.path).glob("[!.]*")))
        return next((f"the directory of the role {role.name} is empty" for role in empty), "")

    def _steps_by_address(self, host: str) -> dict[str, list[Step]]:
        """Return the steps of `host`, by the address of their task."""
        steps: dict[str, list[Step]] = {}
        for step in self.plan.hosts.get(host, HostPlan()).steps:
            steps.setdefault(step.address, []).append(step)
        return steps

    def _reached(self, host: str) -> tuple[set[str], set[str]]:
        """Return the stable addresses of the tasks that `host` has evaluated, and the addresses that it has entered.

        The second set also has the plays, roles, includes and included files around those tasks.
        """
        addresses = self._trace.by_host.get(host, {})
        return set(map(stable_address, addresses)), entered_by(addresses)

    @cached_property
    def _evaluated_once(self) -> set[str]:
        """The stable addresses of the `run_once` tasks that some host has evaluated on behalf of all."""
        tasks = (evaluation.task for evaluation in self._trace.evaluations)
        return {stable_address(task.address) for task in tasks if task.run_once}

    def is_in_renamed_play(self, claim: Claim) -> bool:
        """Whether the play of `claim` is gone, but another play of its playbook has the task.

        A play without a name is known by its `hosts`. Editing those gives all its tasks new addresses.
        """
        plays = [play.address for play in self._remover.project.loader.plays.values()]
        if any(Address(claim.address).is_inside(play) for play in plays):
            return False
        for play in plays:
            playbook = Address(play).parent.prefix
            if claim.address.startswith(playbook):
                _old_play, within_play = Address(claim.address.removeprefix(playbook)).split_first()
                address = Address(play).prefix + within_play
                if stable_address(address) in self.loaded.addresses or self.loaded.include_of(address):
                    return True
        return False

    def other_address(self, entry: LedgerEntry, claim: Claim) -> str:
        """Return a doubt if the plan may manage the resource of `entry` under another URL of its server, or "".

        `http://s3:9000` and `http://s3.example.org:9000/` are two scopes, and nobody can tell from their spelling
        whether they are one server. Their buckets are known to differ only if pyplay had to create the second one.
        """
        is_at_endpoint = entry.key.scope != claim.machine
        for scope, resource in self._existing(claim.host).get(entry.key.id, ()):
            if scope != entry.key.scope and (is_at_endpoint or resource.endpoint):
                key = Key(scope, *resource.id)
                other = self._remover.ledger.find([key]).get(key)
                if other is None or other.ownership is not Ownership.OWNED:
                    return f"a task found a resource with the same name on {scope}, which may be the same server"
        return ""

    def _found_existing(self, host: str) -> dict[ResourceId, list[tuple[str, Resource]]]:
        """Return the resources that the steps of `host` declare and need not create, each with its scope."""
        existing: dict[ResourceId, list[tuple[str, Resource]]] = {}
        for step in self.plan.hosts.get(host, HostPlan()).steps:
            for resource in step.managed:
                if resource.after is not None and resource.change is not Change.CREATE:
                    existing.setdefault(resource.id, []).append((key_of(host, step, resource).scope, resource))
        return existing

    def _deciding_address(self, claim: Claim) -> str:
        """Return the stable address of the task of `claim`, or of the include around it that the host did not enter.

        The tasks of a skipped include are not loaded, but nobody has deleted them. So the include is evaluated instead.
        """
        evaluated, entered = self.reached(claim.host)
        include = self.loaded.include_of(claim.address)
        # `include.content` is the address of the included file. If the host has entered that, the task itself decides.
        if include is None or include.content in entered:
            return stable_address(claim.address)
        address = include.address
        # The include may itself lie inside a skipped one, so move outward to the first that the host evaluated.
        while address not in evaluated and (outer := self.loaded.include_of(address)):
            address = outer.address
        return address

    def deciding_evaluation(self, claim: Claim) -> Evaluation | None:
        """Return how the host has evaluated the task of `claim`, or the include that has kept it from that task."""
        evaluations = self._trace.by_host.get(claim.host, {})
        return evaluations.get(claim.address) or evaluations.get(self._deciding_address(claim))

    def evidence(self, entry: LedgerEntry, claim: Claim, doubt: str) -> Evidence:
        """Return what the plan knows about the task of `claim`. `doubt` is one that the caller has found, or ""."""
        evaluated, _ = self.reached(claim.host)
        address = self._deciding_address(claim)
        plays = self.plan.hosts.get(claim.host, HostPlan()).plays
        record = self.records.of(entry, claim)
        task_exists = address in self.loaded.addresses
        is_in_play = any(Address(address).is_inside(play) for play in plays)
        # `regrouped` says that a task such as `add_host` may have changed the groups in the run of `record`. That task
        # may be what put the host in the play, and may merely not have run in this plan.
        may_have_been_regrouped = record is None or record.regrouped
        if not doubt and not task_exists:
            doubt = self.tasks_with_doubts(record, claim.sources).missing_tasks or self._empty_role
        elif not doubt and not is_in_play and may_have_been_regrouped:
            doubt = self.tasks_with_doubts(record, claim.sources).about_leaving
        return Evidence(
            doubt=doubt,
            task_exists=task_exists,
            has_record=record is not None,
            is_in_play=is_in_play,
            is_evaluated=address in evaluated or address in self._evaluated_once,
            # Recorded inventory sources count as the same, since a missing one would have caused a doubt.
            has_same_sources=bool(claim.sources),
        )
