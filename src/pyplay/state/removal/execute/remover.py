"""The controller's side of removals, which prune, destroy, undo and replacements share.

The removals are first tried on the hosts in check mode (see `probing`), so that the user approves what will really
happen. `Remover.carry_out` then makes them, and records them in the ledger and the history.

No playbook runs for this, since the tasks may be deleted. The module calls come from the ledger, and workers make them
in `removal_calls`. They are grouped by the machine on which the module runs. For a database, that is the host that
connects to its server.
"""

from __future__ import annotations

import shlex
from collections import Counter
from contextlib import contextmanager, nullcontext
from functools import cached_property, partial
from itertools import chain
from typing import TYPE_CHECKING, Any, cast

from pyplay.language.inventory.model import LOCALHOST_NAMES
from pyplay.language.inventory.patterns import select_names
from pyplay.ledger.documents import update
from pyplay.ledger.errors import StaleError
from pyplay.ledger.kinds.intent import INTENT
from pyplay.ledger.kinds.machine import MACHINE
from pyplay.ledger.kinds.observed import OBSERVED
from pyplay.ledger.kinds.run import RunFields, amend, new_run, with_fields
from pyplay.ledger.location import origin_of_run
from pyplay.ledger.locks import now
from pyplay.ledger.machines import aliases
from pyplay.ledger.model import Ownership, Transaction
from pyplay.ledger.observed_files import ObservedFiles
from pyplay.ledger.prefetch import prefetched
from pyplay.ledger.resources.declarations import Declaration, Declarations
from pyplay.ledger.selection import Selection
from pyplay.report.shown import join_names, one_line
from pyplay.state.plan.model.removals import Disposition, Removal, RemovalAnswer, Status, by_machine, by_scope
from pyplay.state.plan.model.steps import CONTROLLER, Plan
from pyplay.state.removal.common.aliases import keep_shared
from pyplay.state.removal.common.dispositions import describe
from pyplay.state.removal.common.order import Edge, RemovalOrder
from pyplay.state.removal.common.replicated import Replicas
from pyplay.state.removal.common.rules import rule_of
from pyplay.state.removal.common.selection import removal_command
from pyplay.state.removal.execute.history_steps import HistorySteps
from pyplay.state.removal.execute.outcomes import UNREACHABLE, transaction_of, without_claims
from pyplay.state.removal.undo.run_undo import not_undone

if TYPE_CHECKING:
    from collections.abc import Callable, Collection, Generator, Iterable, Mapping, Sequence

    from pyplay.ledger.model import Claim, Key, LedgerEntry
    from pyplay.ledger.resources.undo import UndoRule
    from pyplay.ledger.store.sql import Ledger
    from pyplay.run.console import Console
    from pyplay.run.project import Project
    from pyplay.state.calls.direct_calls import OpenPlay
    from pyplay.state.inspection.baseline_update import BaselineUpdate
    from pyplay.state.lockout.login_guard import LoginGuard
    from pyplay.state.removal.common.batches import Schedule


FAILED = 2
"""The exit code for a failed removal. It is the same as for a failed task."""

_VERBS = {Disposition.REMOVE: "removed", Disposition.RESTORE: "restored", Disposition.FORGET: "no longer managed"}
_PARTLY, NOTHING = "partly undone", "nothing"


def _verb_for(removal: Removal, outcome: RemovalAnswer) -> str:
    has_gone_by_itself = outcome.status is Status.GONE and removal.disposition is Disposition.REMOVE
    return _VERBS.get(Disposition.FORGET if has_gone_by_itself else removal.disposition, "")


class Remover:
    """Carries out the removals of one apply, destroy or undo.

    A caller that changes hosts must pass its `guard`, which checks afterwards that the login still works.
    `update_entry` returns a ledger entry as it is after its removal.

    Attributes:
        unknown_hosts: The hosts that have claims in the ledger, but are not in the inventory.
        unreachable: The machines that did not answer.
        done: The removals that have changed a host.
        edits: The scope and `RemovalAnswer.edited` of those that have edited a file.
        code: The exit code so far.
        has_run: Whether `as_run` has been called.
        waiting_hosts: The hosts whose handlers are still pending.
        open_play: During a batch, the play whose workers make the calls.
        is_rollback: Whether the removals are the reverts of a rollback, and not a prune.
    """

    is_rollback = False

    def __init__(
        self,
        project: Project,
        console: Console,
        ledger: Ledger,
        guard: LoginGuard | None = None,
        update_entry: Callable[[LedgerEntry, Removal], LedgerEntry] = without_claims,
    ) -> None:
        self.project = project
        self.console = console
        self.ledger = ledger
        self._update_entry = update_entry
        self.guard = guard
        self.unknown_hosts: set[str] = set()
        self.unreachable: set[str] = set()
        self._counts: Counter[str] = Counter()  # by verb
        self._run = project.run_id  # the removals are recorded as changes of this run; "" in an undo
        self._is_undo = False  # set by `as_run`

        # Filled while the removals are carried out.
        self._stopped: set[str] = set()  # the machines on which a removal has failed
        self.done: list[Removal] = []
        self.edits: list[tuple[str, ...]] = []
        # The resources whose removals are recorded, whether or not a host has changed.
        self._completed: set[Key] = set()
        self.code = 0
        self.has_run = False
        self.waiting_hosts: list[str] = []
        self.open_play: OpenPlay | None = None

    @cached_property
    def baselines(self) -> BaselineUpdate:
        """The scans that were made before the removals."""
        from pyplay.state.inspection.baseline_update import BaselineUpdate  # noqa: PLC0415  # it loads the workers' code

        return BaselineUpdate(self.project.settings, self.ledger)

    @cached_property
    def _declarations(self) -> Declarations:
        return Declarations.load(self.project.all_directories)

    def rule(self, entry: LedgerEntry, claim: Claim) -> UndoRule:
        """Return the rule that says how to remove or restore the resource of `entry`."""
        return rule_of(self.ledger, self._declarations, entry, claim)

    def declaration(self, claim: Claim) -> Declaration | None:
        """Return how a `resources.yml` describes the module of `claim`, if one does."""
        return self._declarations.get(claim.action) or self._declarations.get(claim.module)

    def is_replicated(self, removal: Removal) -> bool:
        """Whether a server may share the resource of `removal` with other hosts, as in a database cluster."""
        declaration = self.declaration(removal.claim)
        return declaration is not None and declaration.kind == removal.key.kind and declaration.replicated

    def may_take_data(self, stack: str, entry: LedgerEntry, claim: Claim) -> bool:
        """Whether `entry` is of a resource that `stack` has created, that holds data, and that `--with-data` allows."""
        is_own = claim.stack == stack and entry.ownership is Ownership.OWNED
        return self.project.request.with_data and is_own and self.rule(entry, claim).data

    @cached_property
    def _selected_hosts(self) -> set[str]:
        return set(select_names(self.project.inventory, ["all", CONTROLLER], limit=self.project.options.limit))

    @cached_property
    def is_limited(self) -> bool:
        """Whether `--limit` leaves out a host. The implicit localhost counts if a play targets it."""
        plays = self.project.loader.plays.values()
        targets_localhost = any(name in str(play.hosts) for play in plays for name in LOCALHOST_NAMES)
        local = [CONTROLLER] if targets_localhost else []
        hosts = {*self.project.inventory.hosts, *local}
        return bool(self.project.options.limit) and not hosts <= self._selected_hosts

    def covers(self, claim: Claim) -> bool:
        """Whether this apply, destroy or undo is about the host of `claim`.

        A host that is not in the inventory is skipped, because it may belong to another inventory that shares the
        ledger.
        """
        if self.guard and self.guard.undoing:  # after a lockout, only the machines whose connections are still open
            return (claim.machine or claim.host) in self.guard.undoing
        return self.covers_host(claim.host)

    def covers_host(self, host: str) -> bool:
        """Like `covers`, for a host without a claim."""
        if self.project.options.limit:
            return host in self._selected_hosts
        if self.project.inventory.get_host(host):
            return True
        self.unknown_hosts.add(host)
        return False

    def notes(self) -> tuple[str, ...]:
        """Return notes about the hosts that are skipped or unreachable."""
        if not self.unknown_hosts:
            return self.forget_hint(self.unreachable)
        names = join_names(sorted(self.unknown_hosts))
        hint = (
            "Check -i. To undo or destroy on a host that is not in the inventory, use `--limit NAME`. "
            "This also reverts changes that the host's tasks made on other hosts."
        )
        return (
            f"Skipped because they are in the ledger but not in the inventory: {names}.",
            hint,
            *self.forget_hint(self.unknown_hosts | self.unreachable),
        )

    def forget_hint(self, hosts: Collection[str]) -> tuple[str, ...]:
        """Return the sentence that says what to do if one of `hosts` no longer exists, if they have records."""
        if hosts:
            hosts = {*self.ledger.scopes(), *INTENT.names(self.ledger)}.intersection(hosts)
        if not hosts:
            return ()
        name, host = (min(hosts), min(hosts)) if len(hosts) == 1 else ("a host", "HOST")
        workspace = ("--workspace", self.project.request.workspace) if self.project.request.workspace else ()
        command = shlex.join(("pyplay", "ledger", "forget", *workspace, f"{host}:*"))
        return (f"If {name} no longer exists, remove its records with `{command}`.",)

    @cached_property
    def machines(self) -> dict[str, Any]:
        """The ledger's record of each machine, by name."""
        return MACHINE.read_all(self.ledger)

    @cached_property
    def _history(self) -> HistorySteps:
        return HistorySteps(self.console, self.machines)

    def spare_shared(
        self,
        removals: Sequence[Removal],
        plan: Plan | None = None,
        new_machines: Mapping[str, Any] | None = None,
    ) -> Sequence[Removal]:
        """Return `removals`, changed so that resources which are still in use under another host name are kept.

        Two inventory names may refer to the same machine, so a resource may be an orphan under one name and still be
        claimed under the other. `new_machines` are the machine records that the plan has collected, in addition to
        those in the ledger.
        """
        if not removals:
            return removals
        machines = {**self.machines, **(new_machines or {})}
        for names in sorted(aliases(machines), key=sorted):
            removals = keep_shared(removals, names, self.ledger.entries, plan)
        return removals

    def spare_replicated(
        self, removals: Sequence[Removal], schedule: Callable[[], Schedule], plan: Plan | None = None
    ) -> Sequence[Removal]:
        """Return `removals`, changed so that resources which other hosts may need are kept, unless `--only` names them.

        `schedule` returns the plays with all their hosts.
        """
        replicated = {removal.key for removal in removals if removal.changes and self.is_replicated(removal)}
        if not replicated:
            return removals
        plays = schedule() if self.project.options.limit else None

        def outside_limit(claim: Claim) -> list[str]:
            if plays is None:
                return []
            hosts = plays.rollout_at(claim.address).hosts or self.project.inventory.hosts
            return [host for host in hosts if host not in self._selected_hosts]

        replicas = Replicas(self.ledger, removals, plan, outside_limit)
        if self.project.request.only:  # the preview still warns
            return [
                each.with_advice(evidence=replicas.reason(each)) if each.key in replicated else each
                for each in removals
            ]
        return replicas.keeping(replicated, lambda entry: removal_command(self.project.request, [entry]))

    def call_machines(
        self,
        removals: Iterable[Removal],
        on_outcomes: Callable[[Sequence[Removal], Sequence[RemovalAnswer]], None],
        *,
        check: bool,
        diff: bool = False,
    ) -> None:
        """Run the module calls of `removals` on their machines. If `check` is true, they run in check mode.

        `on_outcomes` is called once per machine, with the machine's removals and their outcomes. If the machine stopped
        early, there are fewer outcomes than removals.
        """
        changing = by_machine(removal for removal in removals if removal.changes)
        # Each scope has been sorted by itself. A machine may make the calls of several, so sort those together.
        requested = {machine: RemovalOrder(group).sorted(weakest=Edge.ENDPOINT) for machine, group in changing.items()}
        if not requested:
            return
        from pyplay.state.calls.direct_calls import DirectCallFailure, call_hosts  # noqa: PLC0415  # these load the workers' code
        from pyplay.state.inspection.scanning import Scanned  # noqa: PLC0415
        from pyplay.state.removal.execute.removal_calls import RemovalCall  # noqa: PLC0415

        # Check mode cannot end a login. But after a lockout, only the guard's open connections reach the machines.
        guard = self.guard if self.guard and (self.guard.undoing or not check) else None

        open_play = None if guard and guard.undoing else self.open_play

        def on_answer(machine: str, answer: DirectCallFailure | Scanned | Sequence[RemovalAnswer]) -> None:
            if isinstance(answer, Scanned):
                self.baselines.add(machine, answer.scan)
                answer = cast("Sequence[RemovalAnswer]", answer.answer)
            if isinstance(answer, DirectCallFailure):
                answer = [RemovalAnswer(Status.FAILED, UNREACHABLE if answer.unreachable else "", quote=answer.reason)]
            if answer and answer[-1].reason == UNREACHABLE:
                self.unreachable.add(machine)
            answered = list(zip(requested[machine], answer, strict=False))
            changed = [removal for removal, outcome in answered if outcome.status is Status.DONE]
            if guard and changed:
                guard.with_removals.add(machine)
                name = f"to {describe(changed[-1].entry)}"
                if open_play and machine in open_play.hosts:
                    guard.changed(machine, open_play.hosts[machine], name, open_play.play, open_play.run)
                else:
                    guard.changed(machine, machine, name)
                for removal in changed:
                    guard.note_undo(machine, f"the removal of {describe(removal.entry)}", is_known=not removal.loss)
            on_outcomes(requested[machine], [each.worded_for(removal) for removal, each in answered])

        calls: dict[str, Any] = {
            name: RemovalCall(self.ledger, group, self._run, check=check, diff=diff)
            for name, group in requested.items()
        }
        if not (check or (guard and guard.undoing)):
            routes = {name: [removal.claim.route for removal in group] for name, group in requested.items()}
            scanners = self.baselines.first_scanners(routes)
            calls |= {name: partial(scanner.before, calls[name]) for name, scanner in scanners.items()}
        if open_play:
            open_play.call({name: calls.pop(name) for name in requested if name in open_play.hosts}, on_answer)
        if calls:  # they need workers of their own
            throttle = open_play.throttle if open_play else 0
            call_hosts(self.project, self.ledger, calls, on_answer=on_answer, guard=guard, throttle=throttle)

    def record(self, removals: Iterable[Removal], outcomes: Mapping[Key, RemovalAnswer] | None = None) -> None:
        """Record in the ledger that `removals` were carried out. Raises LedgerError."""
        for scope, group in by_scope(removals).items():
            completed = [(removal, (outcomes or {}).get(removal.key, RemovalAnswer(Status.DONE))) for removal in group]
            update(self.ledger, partial(self._batch, scope, completed))
            self._completed.update(removal.key for removal in group)
            for removal, outcome in completed:
                verb = _verb_for(removal, outcome)
                if verb and self._is_undo and not_undone([removal]):
                    verb = _PARTLY
                self._counts[verb] += 1
                if removal.changes and outcome.status is Status.DONE:
                    self.done.append(removal)
                if outcome.edited:
                    self.edits.append((scope, *outcome.edited))

    def _batch(self, scope: str, completed: Sequence[tuple[Removal, RemovalAnswer]]) -> Transaction:
        view = prefetched(self.ledger, Selection(scopes=[scope], documents={OBSERVED.key(scope)}))
        transaction = transaction_of(view.entries(scope), completed, self._run, self._update_entry)
        changed = [removal for removal, _ in completed if removal.changes]
        observed = ObservedFiles(view, scope)
        observed.drop_reverted((each.key.id.file for each in changed), (each.claim for each in changed))
        transaction.put.extend(observed.documents())
        return transaction

    @contextmanager
    def as_run(
        self,
        stack: str,
        operation: str,
        removals: Sequence[Removal],
        undoes: str = "",
        *,
        more_hosts: Iterable[str] = (),
        is_partial: bool = False,
    ) -> Generator[None]:
        """Record the block, which carries out `removals`, as a run. Raises LedgerError.

        For an undo, `undoes` names the run that it reverts. The ledger notes if some of that run is still to be undone.
        `more_hosts` take part even without a removal. With `is_partial`, the undo was asked for only a part of the run.
        """
        project = self.project
        self.has_run = True
        self._is_undo = bool(undoes)
        self._run = "" if undoes else project.run_id
        # A prune is part of an apply, which already has the run's id and its record in the history.
        name = "" if operation == "prune" else project.run_id
        # An undo counts as partial from its start. The `amend` below drops that mark if it has finished.
        link = RunFields(partly_undoes=undoes) if undoes else RunFields(records_as=self._run)
        run = with_fields(new_run(stack, operation, name, **origin_of_run(project.settings, project.request)), **link)
        self.ledger.write(Transaction(put=[run]))
        try:
            in_history = self._history.reverting(
                project, stack, removals, self._completed, undoes, more_hosts=more_hosts
            )
            with in_history if name else nullcontext():
                yield
                if self.guard and not self.guard.check():
                    self.code = max(self.code, FAILED)
        except KeyboardInterrupt:
            self.print_line(f"The {operation} was interrupted. Some of its changes may not be in the ledger.")
            self.print_line("To finish, rerun the command. If you used a saved plan, make a new one.")
            raise
        changed = self._counts["removed"] + self._counts["restored"] + self._counts[_PARTLY]
        kept = (each for each in removals if each.disposition is Disposition.KEEP and not each.gone)
        is_limited = is_partial or project.options.limit or self.unknown_hosts or (self.guard and self.guard.undoing)
        is_unfinished = self.code or self.waiting_hosts or is_limited or any(not each.is_action for each in kept)
        partly_undone = undoes if undoes and is_unfinished else None
        amend(self.ledger, run.name, ended=now(), seen={}, changed=changed, partly_undoes=partly_undone)

    def carry_out(self, removals: Sequence[Removal]) -> None:
        """Carry out and record `removals`, within `as_run`. Raises AuthorError.

        Those that have failed their probe are skipped, and so are those of a machine with a failure in an earlier call.
        """
        due = [
            each for each in removals if each.machine not in self._stopped and each.disposition is not Disposition.FAIL
        ]
        for removal in removals:
            if removal.disposition is Disposition.FAIL:
                self.code = max(self.code, FAILED)
                self._stopped.add(removal.machine)
                reason = "" if removal.is_secret else removal.reason  # a plan of format 5 has it as the host gave it
                self._history.add_failure(removal, reason or "the resource could not be reverted")
        # On a machine where a probe has failed, the removals that change only the ledger are not recorded.
        groups = by_machine(removal for removal in due if removal.changes or removal.machine not in self._stopped)
        for group in groups.values():
            if not any(removal.changes for removal in group):  # this machine needs no call
                self.record(group)
        self.call_machines(chain(*groups.values()), partial(self._record_outcomes, groups), check=False)

    def omit_unreachable(self, removals: Iterable[Removal], more_hosts: Iterable[str] = ()) -> None:
        """Report the `unreachable` hosts among those of `removals` and `more_hosts`, which are in no batch."""
        omitted = [removal for removal in removals if removal.claim.host in self.unreachable]
        self.carry_out([removal for removal in omitted if removal.disposition is Disposition.FAIL])
        if hosts := self.unreachable.intersection(more_hosts).union(self.hosts_that_missed(omitted)):
            self.code = max(self.code, FAILED)
            self.print_line(f"Skipped because they are unreachable: {join_names(sorted(hosts))}.")

    def finish_hosts(self, hosts: Iterable[str]) -> None:
        """Tell the status that `hosts` have no further batch, so that a crash cannot leave them as interrupted."""
        self._history.finish(hosts)

    @property
    def totals(self) -> str:
        """What has been done, such as `2 removed`."""
        verbs = (*_VERBS.values(), _PARTLY)
        return ", ".join(f"{self._counts[verb]} {verb}" for verb in verbs if self._counts[verb]) or NOTHING

    def has_completed(self, removal: Removal) -> bool:
        """Whether `removal` has been carried out and recorded."""
        return removal.key in self._completed

    def missed(self, removals: Iterable[Removal]) -> list[Removal]:
        """Return those of `removals` that were due, but have failed or were not reached."""
        return [
            each for each in removals if each.disposition is not Disposition.KEEP and each.key not in self._completed
        ]

    def hosts_that_missed(self, removals: Iterable[Removal]) -> set[str]:
        """Return the hosts that lack a change of `removals`."""
        return {
            each.claim.host for each in self.missed(removals) if each.changes or each.disposition is Disposition.FAIL
        }

    def _record_outcomes(
        self,
        due: Mapping[str, Sequence[Removal]],
        requested: Sequence[Removal],
        answers: Sequence[RemovalAnswer],
    ) -> None:
        """Record a machine's completed removals in the ledger, and report the others.

        `due` has all removals by machine, and `requested` those that this machine was sent.
        """
        machine = requested[0].machine
        outcomes = dict(zip((removal.key for removal in requested), answers, strict=False))
        completed = {key for key, outcome in outcomes.items() if outcome.is_complete}
        # `missing` has the resources that an undo could not bring back. Unlike those in `failed`, they stop no others.
        missing = {each.key: each for each in requested[: len(answers)] if each.returns and each.key not in completed}
        failed = [each for each in requested if each.key not in completed and each.key not in missing]
        done = [removal for removal in requested if removal.key in completed]
        # Removals that change only the ledger are recorded only if the machine has completed all the others.
        all_but_missing = (removal for removal in due[machine] if removal.key not in missing)
        self.record(done if failed else all_but_missing, outcomes)
        changed = (removal for removal in done if outcomes[removal.key].status is Status.DONE)
        self._history.add_changes(changed)
        for outcome in answers:
            if outcome.halts:  # an error among its `complaints` has stopped the host
                self.code = max(self.code, FAILED)
            for complaint in outcome.complaints:
                self.print_line(f"On {machine}, {complaint}")
        for removal in missing.values():
            reason = outcomes[removal.key].reason
            self.code = max(self.code, FAILED)
            self.print_line(f"Not restored on {machine}: {describe(removal.entry)}: {reason}")
            self._history.add_failure(removal, reason)
        for removal in done:
            reason = outcomes[removal.key].reason
            if removal.returns and reason and not removal.reason:  # the host has a reason that the probe did not show
                self.code = max(self.code, FAILED)
                self.print_line(f"Only partly restored on {machine}: {describe(removal.entry)}: {reason}")
            if note := outcomes[removal.key].remainder_of(removal):
                self.print_line(f"On {machine}, {note}")
        answered = [removal for removal in failed if removal.key in outcomes]
        for removal in answered or failed[:1]:  # of those that were not reached, at most one is reported
            self._stopped.add(machine)
            self._report_failure(removal, outcomes.get(removal.key, RemovalAnswer(Status.FAILED, "not attempted")))

    def report_left(self, removals: Iterable[Removal]) -> None:
        """Tell the status that an undo leaves the changes of `removals`. Only the first of each host is named."""
        first_by_host = {removal.claim.host: removal for removal in reversed([*removals])}
        for removal in first_by_host.values():
            self._history.add_left(removal)

    def _report_failure(self, removal: Removal, outcome: RemovalAnswer) -> None:
        """Report that `removal` was not made, and set the exit code."""
        if outcome.status is Status.LEFT:
            code = StaleError.exit_code
            problem = "no longer matches the plan"
        else:
            code = FAILED
            problem = "failed"
        self.code = max(self.code, code)
        self.print_line(f"{removal.machine} {problem} at {describe(removal.entry)}: {outcome.reason}")
        self._history.add_failure(removal, outcome.reason or problem)

    def report_deviation(self, removal: Removal, text: str) -> None:
        """Report that `removal` deviates from the plan, and set the exit code accordingly."""
        self.code = StaleError.exit_code
        self.print_line(text)
        self._history.add_failure(removal, "it no longer matches the plan")

    def print_line(self, text: str) -> None:
        """Print a line that may contain untrusted text from a host."""
        self.console.write_note(one_line(self.project.secrets.mask(text)) + "\n")
