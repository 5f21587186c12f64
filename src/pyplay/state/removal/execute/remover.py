"""The controller's side of removals, which prune, destroy, undo and replacements share.

The removals are first tried on the hosts in check mode (see `probing`), so that the user approves what will really
happen. `Remover.carry_out` then makes them, and records them in the ledger and the history.

No playbook runs for this, since the tasks may be deleted. The module calls come from the ledger, and workers make them
in `removal_calls`. They are grouped by the machine on which the module runs. For a database, that is the host that
connects to its server.
"""

from collections.abc import Callable, Generator, Iterable, Mapping, Sequence
from contextlib import contextmanager, nullcontext
from functools import cached_property, partial
from itertools import chain
from typing import Any, cast

from pyplay.ledger.kinds.run import RunFields, amend, new_run, with_fields
from pyplay.ledger.location import origin_of_run
from pyplay.ledger.locks import now
from pyplay.ledger.model import LedgerEntry, Transaction
from pyplay.ledger.store.sql import Ledger
from pyplay.report.shown import join_names
from pyplay.run.console import Console
from pyplay.state.plan.model.removals import Disposition, Removal, RemovalAnswer, Status, by_machine
from pyplay.state.removal.common.dispositions import describe, keeps_change
from pyplay.state.removal.common.order import Edge, RemovalOrder
from pyplay.state.removal.common.undo_rules import UndoRules
from pyplay.state.removal.execute.host_selection import HostSelection
from pyplay.state.removal.execute.outcomes import UNREACHABLE, without_claims
from pyplay.state.removal.execute.removal_recorder import RemovalRecorder
from pyplay.state.removal.execute.removal_reporter import RemovalReporter
from pyplay.state.removal.execute.shared_resources import SharedResources
lazy from pyplay.run.project import Project
lazy from pyplay.state.calls.direct_calls import DirectCallFailure, OpenPlay, call_hosts
lazy from pyplay.state.inspection.baseline_update import BaselineUpdate
lazy from pyplay.state.inspection.scanning import Scanned
lazy from pyplay.state.lockout.login_guard import LoginGuard
lazy from pyplay.state.removal.execute.removal_calls import RemovalCall


class Remover:
    """Carries out the removals of one apply, destroy or undo.

    A caller that changes hosts must pass its `guard`, which checks afterwards that the login still works.
    `update_entry` returns a ledger entry as it is after its removal.

    Attributes:
        hosts: Which hosts take part.
        rules: How each resource is removed or restored.
        shared: Keeps the resources that other hosts still need.
        recorder: Writes the completed removals to the ledger, and lists them.
        reporter: Prints failures, and has the exit code.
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
        self.guard = guard

        self.hosts = HostSelection(project, ledger, guard)
        self.rules = UndoRules(project, ledger)
        self.shared = SharedResources(project, ledger, self.hosts, self.rules)
        self.recorder = RemovalRecorder(ledger, project.run_id, update_entry)
        self.reporter = RemovalReporter(project, console, self.hosts)

        self._stopped: set[str] = set()  # the machines on which a removal has failed
        self.has_run = False
        self.waiting_hosts: list[str] = []
        self.open_play: OpenPlay | None = None

    @cached_property
    def baselines(self) -> BaselineUpdate:
        """The scans that were made before the removals."""
        return BaselineUpdate(self.project.settings, self.ledger)

    @property
    def undoes_lockout(self) -> bool:
        """Whether this is the undo of a run that has locked pyplay out. It uses the connections that are still open."""
        return bool(self.guard and self.guard.undoing)

    def call_machines(
        self,
        removals: Iterable[Removal],
        on_outcomes: Callable[[Sequence[Removal], Sequence[RemovalAnswer]], None],
        *,
        check: bool,
        diff: bool = False,
        finds_links: bool = False,
    ) -> None:
        """Run the module calls of `removals` on their machines. If `check` is true, they run in check mode.

        `on_outcomes` is called once per machine, with the machine's removals and their outcomes. If the machine stopped
        early, there are fewer outcomes than removals.
        """
        changing = by_machine(removal for removal in removals if removal.changes)
        # The removals of each scope are in order already. But a machine may make the calls of several scopes, so merge
        # them: a removal at an endpoint must come before those on the machine that connects to it.
        requested = {machine: RemovalOrder(group).sorted(weakest=Edge.ENDPOINT) for machine, group in changing.items()}
        if not requested:
            return
        # A call in check mode cannot break the login, so it needs no guard. After a lockout it does need one, because
        # only the connections that the guard has kept open reach the machines.
        guard = self.guard if self.undoes_lockout or not check else None
        open_play = None if self.undoes_lockout else self.open_play

        def on_answer(machine: str, answer: DirectCallFailure | Scanned | Sequence[RemovalAnswer]) -> None:
            if isinstance(answer, Scanned):
                self.baselines.add(machine, answer.scan)
                answer = cast("Sequence[RemovalAnswer]", answer.answer)
            if isinstance(answer, DirectCallFailure):
                answer = [RemovalAnswer(Status.FAILED, UNREACHABLE if answer.unreachable else "", quote=answer.reason)]
            if answer and answer[-1].reason == UNREACHABLE:
                self.hosts.unreachable.add(machine)
            answered = list(zip(requested[machine], answer, strict=False))
            changed = [removal for removal, outcome in answered if outcome.status is Status.DONE]
            if guard and changed:
                _tell_guard(guard, machine, changed, open_play)
            on_outcomes(requested[machine], [each.worded_for(removal) for removal, each in answered])

        watched = list(map(str, self.project.settings.watched_directories)) if finds_links else None
        calls: dict[str, Any] = {
            name: RemovalCall(self.ledger, group, self.recorder.run, check=check, diff=diff, watched=watched)
            for name, group in requested.items()
        }
        # Scan the watched directories before a machine's first change, so that its baseline can be updated afterwards.
        if not (check or self.undoes_lockout):
            routes = {name: [removal.claim.route for removal in group] for name, group in requested.items()}
            scanners = self.baselines.first_scanners(routes)
            calls |= {name: partial(scanner.before, calls[name]) for name, scanner in scanners.items()}
        if open_play:
            open_play.call({name: calls.pop(name) for name in requested if name in open_play.hosts}, on_answer)
        if calls:  # they need workers of their own
            throttle = open_play.throttle if open_play else 0
            call_hosts(self.project, self.ledger, calls, on_answer=on_answer, guard=guard, throttle=throttle)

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
        `more_hosts` take part even without a removal. With `is_partial`, the undo covers only a part of the run.
        """
        project = self.project
        self.has_run = True
        self.recorder.is_undo = bool(undoes)
        self.recorder.run = "" if undoes else project.run_id  # an undo records no changes, as it cannot be undone
        # A prune is part of an apply, which already has the run's id and its record in the history.
        name = "" if operation == "prune" else project.run_id
        # An undo counts as partial from its start, and the `amend` below drops that mark if it has finished. For a
        # prune or destroy, `records_as` is the run under whose name its changes are recorded: for a prune, its apply.
        link = RunFields(partly_undoes=undoes) if undoes else RunFields(records_as=self.recorder.run)
        run = with_fields(new_run(stack, operation, name, **origin_of_run(project.settings, project.request)), **link)
        self.ledger.write(Transaction(put=[run]))
        try:
            in_history = self.reporter.history.reverting(
                project, stack, removals, self.recorder.completed, undoes, more_hosts=more_hosts
            )
            with in_history if name else nullcontext():
                yield
                if self.guard and not self.guard.check():
                    self.reporter.fail()
        except KeyboardInterrupt:
            self.reporter.print_line(f"The {operation} was interrupted. Some of its changes may not be in the ledger.")
            self.reporter.print_line("To finish, rerun the command. If you used a saved plan, make a new one.")
            raise

        partly_undone = undoes if undoes and (is_partial or self._leaves_work(removals)) else None
        changed = self.recorder.change_count
        amend(self.ledger, run.name, ended=now(), seen={}, changed=changed, partly_undoes=partly_undone)

    def _leaves_work(self, removals: Sequence[Removal]) -> bool:
        """Whether a repetition of the undo that has made `removals` may still have something to do."""
        skips_hosts = self.project.options.limit or self.hosts.unknown or self.undoes_lockout
        keeps_resources = any(keeps_change(each) and not each.is_action for each in removals)
        return bool(self.reporter.code or self.waiting_hosts or skips_hosts or keeps_resources)

    def carry_out(self, removals: Sequence[Removal]) -> None:
        """Carry out and record `removals`, within `as_run`. Raises AuthorError.

        Those that have failed their probe are skipped, and so are those of a machine with a failure in an earlier call.
        """
        due = [
            each for each in removals if each.machine not in self._stopped and each.disposition is not Disposition.FAIL
        ]
        for removal in removals:
            if removal.disposition is Disposition.FAIL:
                self.reporter.fail()
                self._stopped.add(removal.machine)
                # A saved plan of format 5 has the host's unmasked reason, which may reveal a secret.
                reason = "" if removal.is_secret else removal.reason
                self.reporter.history.add_failure(removal, reason or "the resource could not be reverted")
        # On a machine where a probe has failed, the removals that change only the ledger are not recorded.
        groups = by_machine(removal for removal in due if removal.changes or removal.machine not in self._stopped)
        for group in groups.values():
            if not any(removal.changes for removal in group):  # this machine needs no call
                self.recorder.record(group)
        self.call_machines(chain(*groups.values()), partial(self._record_outcomes, groups), check=False)

    def omit_unreachable(self, removals: Iterable[Removal], more_hosts: Iterable[str] = ()) -> None:
        """Fail for the unreachable hosts among those of `removals` and `more_hosts`. The batches omit those hosts."""
        omitted = [removal for removal in removals if removal.claim.host in self.hosts.unreachable]
        self.carry_out([removal for removal in omitted if removal.disposition is Disposition.FAIL])
        if hosts := self.hosts.unreachable.intersection(more_hosts).union(self.recorder.hosts_that_missed(omitted)):
            self.reporter.fail()
            self.reporter.print_line(f"Skipped because they are unreachable: {join_names(sorted(hosts))}.")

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
        # An undo may fail to create a deleted resource again (`returns`). That does not stop the machine's other
        # removals, so it is kept apart from `failed`.
        reached = requested[: len(answers)]
        unrestored = {each.key: each for each in reached if each.returns and each.key not in completed}
        failed = [each for each in requested if each.key not in completed and each.key not in unrestored]
        done = [removal for removal in requested if removal.key in completed]

        if failed:
            self.recorder.record(done, outcomes)
        else:  # without a failure, also record the removals that needed no call, since they change only the ledger
            self.recorder.record((each for each in due[machine] if each.key not in unrestored), outcomes)
        changed = (removal for removal in done if outcomes[removal.key].status is Status.DONE)
        self.reporter.history.add_changes(changed)
        self.reporter.report_complaints(machine, answers)
        for removal in unrestored.values():
            self.reporter.report_unrestored(removal, outcomes[removal.key])
        for removal in done:
            self.reporter.report_remainder(removal, outcomes[removal.key])

        answered = [removal for removal in failed if removal.key in outcomes]
        for removal in answered or failed[:1]:  # of those that were not reached, at most one is reported
            self._stopped.add(machine)
            outcome = outcomes.get(removal.key, RemovalAnswer(Status.FAILED, "not attempted"))
            self.reporter.report_failure(removal, outcome)


def _tell_guard(guard: LoginGuard, machine: str, removals: Sequence[Removal], open_play: OpenPlay | None) -> None:
    """Tell `guard` that `removals` have changed `machine`, so that it tests the login there."""
    guard.with_removals.add(machine)
    name = f"to {describe(removals[-1].entry)}"
    if open_play and machine in open_play.hosts:
        guard.changed(machine, open_play.hosts[machine], name, open_play.play, open_play.run)
    else:
        guard.changed(machine, machine, name)
    for removal in removals:
        guard.note_undo(machine, f"the removal of {describe(removal.entry)}", is_known=not removal.loss)
