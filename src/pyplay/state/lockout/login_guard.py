"""Test a new login on each machine that an operation changes, and act on a refusal as the user has chosen.

The `LoginGuard` works in these steps:

1. It notes each machine that a task changes (`changed`).
2. Before the run closes the connection to such a machine, it tries a new login (`check`; see `tasks.login_check`).
3. If the login is refused, it warns or asks the user. A rolling play stops, unless the user has chosen to continue. If
   the change is to be undone, the machine goes into `locked_out`, and the workers stay.
4. The guard's owner then calls `begin_undo`, which moves those machines to `undoing`, and undoes the run over the open
   connections.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Callable, Collection, Generator, Iterable, Iterator, Mapping, Sequence
from contextlib import ExitStack, closing, contextmanager, nullcontext
from functools import cached_property
from typing import Any, NamedTuple

from pyplay.base.dataclass import replace
from pyplay.base.source.shapes import ResultView
from pyplay.executor.zygote import Zygote
from pyplay.language.playbook.model import Play
from pyplay.run.runs import Tracking, run_playbooks, start_workers
from pyplay.scheduler.context import RunContext
from pyplay.state.lockout.change_observer import ChangeObserver
from pyplay.state.lockout.lockout_messages import Answer, FailedLogin, LockoutMessages
from pyplay.state.plan.model.reversibility import tasks_with_undo
from pyplay.tasks.contract.messages import HeldRound
lazy from pyplay.run.console import Console
lazy from pyplay.run.project import Project
lazy from pyplay.run.worker_session import WorkerSession
lazy from pyplay.scheduler.run import LoadedPlaybook
lazy from pyplay.state.plan.model.steps import Plan
lazy from pyplay.tasks.login_check import LoginCheckMode, LoginOutcome, Verdict
lazy from pyplay.tasks.run_mode import RunMode

# The values of the option `--on-lockout`.
ASK, UNDO, WARN, IGNORE = "ask", "undo", "warn", "ignore"


class _Change(NamedTuple):
    """The changes to one machine: `run` made them for `host`. `last` names the latest one, which is from `play`."""

    run: WorkerSession
    host: str
    last: str
    play: Play | None


class LoginGuard(ExitStack):
    """Guards the logins during one `operation`, such as "destroy". It closes the workers when its `with` block ends.

    The guard has three jobs: it tracks what happens to each machine, it decides what to do about a refused login, and
    it keeps the workers, with their open connections, until the logins have been tested.

    Attributes:
        choice: What to do about a refused login: `ASK`, `UNDO` or `WARN`. With `IGNORE`, no login is tried.
        can_undo: Whether the ledger has what is needed to undo the operation.
        plan: The plan of an apply, which says which tasks can be undone.
        locked_out: The machines that refuse a new login, and whose changes are to be undone.
        undoing: Those machines, once that undo has begun. They are reached only over the connections that are open.
        has_stopped: Whether a lockout has ended the operation, which then fails.
        failed: The machines on which a task has failed. If one of those is gone, it was not shut down on purpose.
        lost: The machines that were unreachable, no longer answer, or were shut down.
        with_removals: The machines that removals have changed. Unlike a task, no removal is meant to end the login.
        restarts: By host and address, the tasks that have restarted a service or tried to, with the service's machine.
    """

    def __init__(self, project: Project, console: Console, operation: str, *, auto_approve: bool) -> None:
        super().__init__()
        self._project = project
        self._messages = LockoutMessages(project, console, operation)
        chosen = project.request.on_lockout or project.settings.on_lockout
        choice = chosen or (WARN if auto_approve else ASK)
        if choice == ASK and not console.terminal.interactive:
            choice = WARN
        self.choice = choice
        # The default is to ask. With `--auto-approve` or without a terminal, the guard falls back to warning. Nobody
        # has then accepted a lockout, so it still stops a rollout, and it fails the operation.
        self._warns_by_default = choice == WARN and chosen != WARN
        # A destroy is meant to remove everything, which may include the login.
        self._stops_rollouts = self._warns_by_default and operation != "destroy"
        # What an undo could do, and how far it has got.
        self.can_undo = operation != "undo"
        self.plan: Plan | None = None
        self.locked_out: dict[str, _Change] = {}
        self.undoing: Mapping[str, _Change] = {}
        self.has_stopped = False
        # What has happened to the machines. `ChangeObserver` and the removals report it.
        self.failed: set[str] = set()
        self.lost: set[str] = set()
        self.with_removals: set[str] = set()
        self.restarts: dict[tuple[str, str], str] = {}

        # The runs whose workers, and so whose connections, are still open.
        self._runs: list[WorkerSession] = []

        # Filled while tasks and removals change the machines.
        self._unchecked: dict[str, _Change] = {}  # the changed machines whose login has yet to be tried
        self._with_undo: set[str] = set()  # the machines that have a change which can be undone
        self._without_undo: dict[str, str] = {}  # by machine, the latest change for which no undo is known
        self._is_rolling = False  # whether the current batch is one of a rolling play

        # Filled by the checks.
        self._is_due_to_rollout: dict[str, bool] = {}  # by machine that refuses, whether a rolling play is the cause
        self._known_to_refuse: set[str] = set()  # the machines whose last reported login was refused
        self._untested: dict[str, str] = {}  # by machine, why no new login could be tried

    def run_playbooks(
        self,
        project: Project,
        console: Console,
        playbooks: Sequence[LoadedPlaybook],
        zygote: Zygote | None = None,
        *,
        mode: RunMode | Callable[[], RunMode],
        tracking: Tracking = nullcontext,
        keeps_workers: bool = False,
        has_own_batches: bool = False,
        **options: Any,
    ) -> int:
        """Like the function `run_playbooks`, but check the login of a changed machine before its host leaves the run.

        The caller must call `check` afterwards, for the machines whose hosts stayed until the end. During the undo of a
        lockout, plays run in the workers that are still connected. With `keeps_workers`, the workers stay until `check`
        even under `--on-lockout ignore`. With `has_own_batches`, the guard is told of each batch (`begin_batch`). That
        is not wanted for a run that only holds the handlers of a removal.
        """
        if self.choice == IGNORE and not keeps_workers:
            return run_playbooks(project, console, playbooks, zygote, mode=mode, tracking=tracking, **options)
        run = self.workers_for(project, console, playbooks, zygote, mode)

        @contextmanager
        def guarding(context: RunContext) -> Generator[RunContext]:
            with tracking(context) as tracked:
                yield self.watching(tracked, run, has_own_batches=has_own_batches)

        return run.run(project, console, playbooks, guarding, **options)

    def workers_for(
        self,
        project: Project,
        console: Console,
        playbooks: Sequence[LoadedPlaybook],
        zygote: Zygote | None,
        mode: RunMode | Callable[[], RunMode],
    ) -> WorkerSession:
        """Start workers that stay until the next `check`. The undo of a lockout reuses those that are connected."""
        run = next((run for run in self._runs if self.undoing and run.project.loader is project.loader), None)
        if run is None:
            run = WorkerSession(project, start_workers(project, console, playbooks, zygote, mode=mode))
            self._runs.append(self.enter_context(closing(run)))
        return run

    def watching(self, context: RunContext, run: WorkerSession, *, has_own_batches: bool = False) -> RunContext:
        """Return `context` of `run`, changed so that the guard learns of changes, and checks the hosts that leave."""
        if self.undoing:
            return context
        observer = ChangeObserver(context.observer, self, run, reports_batches=has_own_batches)
        return replace(context, observer=observer, may_leave=self._may_leave)

    @property
    def latest_run(self) -> WorkerSession:
        """The run that was started last. Its workers are there until the next `check`."""
        return self._runs[-1]

    @property
    def opens_connections(self) -> bool:
        """Whether the guard tests new logins, which opens connections besides those of the tasks."""
        return self.choice != IGNORE and not self.undoing

    def may_read(self, machine: str) -> bool:
        """Whether `machine` can be expected to answer further calls."""
        has_trouble = self.has_stopped or machine in self.lost or machine in self._known_to_refuse
        return not (self.undoing or has_trouble)

    def refusing(self, machines: Collection[str]) -> Collection[str]:
        """Try a new login on those of `machines` that have changed, and return those that refuse it.

        This neither warns nor asks. A machine that refuses stays unchecked, so a later `check` tries it again and
        reports it. A machine that accepts the login counts as checked.
        """
        by_verdict = self._try_logins({name: change for name, change in self._unchecked.items() if name in machines})
        # A machine that has refused before stays unchecked, so that `check` tells the user that it works again.
        for machine in by_verdict[Verdict.WORKS].keys() - self._known_to_refuse:
            del self._unchecked[machine]
        return by_verdict[Verdict.REFUSED]

    def begin_batch(self, *, is_rolling: bool) -> None:
        """Note that a batch begins, and whether its play is a rolling one.

        Only the lockouts of rolling plays stop a run. So between the two kinds of play, the logins are tried to tell
        which is the cause. Nothing is reported yet, because a later play may fix the login.
        """
        if self._stops_rollouts and is_rolling != self._is_rolling:
            refusing = self.refusing(self._unchecked.keys())
            for machine in refusing:
                self._is_due_to_rollout.setdefault(machine, self._is_rolling)
        self._is_rolling = is_rolling

    def changed(
        self,
        machine: str,
        host: str,
        name: str,
        play: Play | None = None,
        run: WorkerSession | None = None,
        *,
        is_sure: bool = True,
    ) -> None:
        """Note that `run`, by default the latest, has made the change `name` on `machine` for `host`, or may have."""
        if not self._runs or self.undoing or self.choice == IGNORE:
            return
        run = run or self.latest_run
        earlier = self._unchecked.get(machine)
        if earlier is not None and not is_sure:  # messages name the last change that is certain
            name = earlier.last
        if earlier is not None and earlier.run is not run:
            # Test the login from the earlier run's workers. For example, removals are followed by a run of their
            # handlers. The removals have started more Runners, and an undo after a lockout can use only open ones.
            self._unchecked[machine] = earlier._replace(last=name)
        else:
            self._unchecked[machine] = _Change(run, host, name, play)

    def note_undo(self, machine: str, name: str, *, is_known: bool) -> None:
        """Note whether an undo is known for the change `name` on `machine`."""
        if is_known:
            self._with_undo.add(machine)
        else:
            self._without_undo[machine] = name

    def has_planned_undo(self, host: str, address: str) -> bool:
        """Whether the plan knows an undo for the task at `address` on `host`."""
        return (host, address) in self._planned_undos

    @cached_property
    def _planned_undos(self) -> Collection[tuple[str, str]]:
        return tasks_with_undo(self.plan) if self.plan else ()

    def shut_down(self, machine: str) -> None:
        """Note that a task has shut `machine` down."""
        self._unchecked.pop(machine, None)
        self.lost.add(machine)

    def _may_leave(self, hosts: Collection[str]) -> bool:
        """Check the machines that `hosts` have changed, before those leave the run. Return whether to continue."""
        leaving = set(hosts)
        self._test_and_react([machine for machine, change in self._unchecked.items() if change.host in leaving])
        return not self.has_stopped

    def end_batch(self, staying: WorkerSession) -> bool:
        """Check all machines that a batch of removals has changed, and return whether the next batch may begin.

        This also closes all workers except the `staying` ones, since they were started for that batch only. They are
        kept if the undo of a lockout needs their connections.
        """
        if not self.undoing:  # that undo has one batch
            self._test_and_react(list(self._unchecked))
        if not (self.undoing or self.locked_out):
            for run in self._runs:
                if run is not staying:
                    run.close()
            self._runs = [staying]
        return not self.has_stopped

    def check(self, last_use: Callable[[WorkerSession], None] | None = None) -> bool:
        """Check all changed machines, and close the workers unless one is `locked_out`. Return whether to continue.

        `last_use` is called with the latest run's workers after the logins were tested, and before the workers close.
        """
        self._test_and_react(list(self._unchecked))
        self._is_rolling = False
        self._messages.note_untested(self._untested)
        self._untested = {}
        removal_broke_login = not self.with_removals.isdisjoint(self._known_to_refuse | self.lost)
        if self._warns_by_default and removal_broke_login:
            self.has_stopped = True
        if last_use is not None and self._runs and self._runs[-1].is_usable:
            last_use(self._runs[-1])
        if not self.locked_out:
            self._runs.clear()
            self.close()
        return not self.has_stopped

    def report_unaccepted_lockouts(self) -> bool:
        """Return whether machines remain locked out although the user has not chosen `WARN`. If so, print a note."""
        is_accepted = self.choice == WARN and not self._warns_by_default
        if is_accepted or not self._known_to_refuse:
            return False
        self._messages.note_failure(sorted(self._known_to_refuse))
        return True

    def begin_undo(self, mode: RunMode) -> None:
        """Begin to undo the changes of the machines that are `locked_out`. The next `check` is about those.

        The workers that are still connected to them continue in `mode`.
        """
        self.undoing = self.locked_out
        self._unchecked = dict(self.locked_out)
        self.locked_out = {}
        self.can_undo = False
        self.has_stopped = False
        for run in self._runs:
            run.keep_open(self.undoing, mode)

    def ask_locked_out(
        self, machines: Iterable[str], mode_for: Callable[[str, Sequence[str]], RunMode]
    ) -> Iterator[tuple[Sequence[str], ResultView]]:
        """Run a round in the workers that are still connected to `machines`, which must be among `undoing`.

        There is one round for each host that has changed them. `mode_for` gets the host and its machines, and says what
        the round does. Yield the machines of each host, with the result.
        """
        changes = {machine: self.undoing[machine] for machine in machines}
        return self._run_in_workers(changes, lambda change, names: mode_for(change.host, names))

    def _run_in_workers(
        self, changes: Mapping[str, _Change], mode_for: Callable[[_Change, Sequence[str]], RunMode]
    ) -> Iterator[tuple[Sequence[str], ResultView]]:
        """Run a round for each host that has made `changes`, in the worker that is connected to its machines.

        `mode_for` says what that round does. Yield the machines of each host, with the result.
        """
        for run in self._runs:
            if not run.is_usable:
                continue
            machines: defaultdict[str, list[str]] = defaultdict(list)  # by host
            for machine, change in changes.items():
                if change.run is run:
                    machines[change.host].append(machine)
            rounds: list[HeldRound] = []
            for host, names in machines.items():
                first = changes[names[0]]
                rounds.append(run.round_for(host, first.play, mode_for(first, names)))
            for host, result in run.answers(rounds):
                yield machines[host], result

    def _test_and_react(self, machines: Collection[str]) -> None:
        """Try a new login on `machines`, report each refusal, and react to it as the user has chosen.

        The machines then count as checked. The reaction may add them to `locked_out`, and may set `has_stopped`.
        """
        changes = {machine: self._unchecked.pop(machine) for machine in machines}
        while refusing := self._try_and_report(changes):
            changes = {machine: changes[machine] for machine in refusing}
            # An undo needs the open connection.
            undoable = [machine for machine in refusing if self.can_undo and refusing[machine].is_connected]
            answer = self._decide(refusing, undoable)
            if answer is Answer.TEST_AGAIN:
                continue
            if answer is Answer.UNDO:
                self.has_stopped = True
                for machine in undoable:
                    self.locked_out[machine] = changes[machine]
                    self._messages.record_undo(changes[machine].host, machine, refusing[machine].reason)
            else:
                self._stop_rollout(refusing)
            return

    def _decide(self, refusing: Collection[str], undoable: Collection[str]) -> Answer:
        """Return what to do about the `refusing` machines, asking the user if so configured. May set `has_stopped`."""
        if self.choice != ASK:
            return Answer.UNDO if self.choice == UNDO else Answer.CONTINUE
        # An undo is offered only if it would revert at least one change.
        answer = self._messages.ask(refusing, offers_undo=not self._with_undo.isdisjoint(undoable))
        if answer is None:
            self.has_stopped = True  # without an answer, no further host is put at risk
            return Answer.CONTINUE
        return answer

    def _stop_rollout(self, refusing: Collection[str]) -> None:
        """End the operation if a rolling play is why machines are `refusing`: its next batch would do the same."""
        for machine in refusing:
            self._is_due_to_rollout.setdefault(machine, self._is_rolling)
        causes = sorted(machine for machine in refusing if self._is_due_to_rollout[machine])
        if self._stops_rollouts and causes:
            self.has_stopped = True
            self._messages.note_stopped_rollout(causes)

    def _try_logins(self, changes: Mapping[str, _Change]) -> dict[Verdict, dict[str, LoginOutcome]]:
        """Log in to the machines of `changes`, and return their outcomes by verdict."""

        def mode_for(change: _Change, machines: Sequence[str]) -> RunMode:
            # After an undo, test the run's original login, and not one that its tasks have switched to since.
            after_undo = bool(self.undoing)
            # If the login fails, the check also tries that of the host's last play, which may use another port.
            later_task = change.run.later_task(change.host, change.play)
            return LoginCheckMode(machines, later_task, as_at_first=after_undo)

        by_verdict: dict[Verdict, dict[str, LoginOutcome]] = {verdict: {} for verdict in Verdict}
        for machines, result in self._run_in_workers(changes, mode_for):
            untested = LoginOutcome(Verdict.UNTESTED, str(result.get("msg")))  # if the round itself has failed
            for machine in machines:
                outcome = result[machine] if isinstance(result.get(machine), LoginOutcome) else untested
                reason = self._messages.printable(outcome.reason)
                by_verdict[outcome.verdict][machine] = outcome._replace(reason=reason)
        for machine in by_verdict[Verdict.WORKS]:
            self._is_due_to_rollout.pop(machine, None)
        if by_verdict[Verdict.REFUSED] and (spare := self._project.caller.spare_workers):
            # Do not pass spare workers on to the next run. It must not rely on a connection that cannot be opened
            # again.
            spare.close()
        return by_verdict

    def _try_and_report(self, changes: Mapping[str, _Change]) -> dict[str, LoginOutcome]:
        """Log in to the machines of `changes`, report what fails, and return the outcomes of those that refuse."""
        if not changes:
            return {}
        by_verdict = self._try_logins(changes)
        working = by_verdict[Verdict.WORKS]
        refusing = by_verdict[Verdict.REFUSED]
        gone = by_verdict[Verdict.GONE]
        self._untested |= {machine: outcome.reason for machine, outcome in by_verdict[Verdict.UNTESTED].items()}
        # A machine that is gone after a failed task was not shut down on purpose.
        if self.choice == UNDO and not self.failed.isdisjoint(gone):
            self.has_stopped = True
        self.lost = self.lost.difference(working).union(gone)
        restored = sorted(self._known_to_refuse.intersection(working))
        self._known_to_refuse = self._known_to_refuse.difference(working).union(refusing)

        after_undo = bool(self.undoing)
        if restored:
            self._messages.note_restored(restored, after_undo=after_undo)
        for machine in restored:
            self._messages.update_status(machine, "")
        for machine, outcome in refusing.items():
            self._messages.update_status(machine, outcome.reason)
        self._messages.warn_of_gone(self._failures(gone, changes))
        self._messages.warn_of_lockouts(self._failures(refusing, changes), after_undo=after_undo)
        return refusing

    def _failures(self, outcomes: Mapping[str, LoginOutcome], changes: Mapping[str, _Change]) -> dict[str, FailedLogin]:
        """Return what the messages need to know about each machine of `outcomes`."""
        failures: dict[str, FailedLogin] = {}
        for machine, outcome in outcomes.items():
            advice = self._messages.advice(
                can_undo=self.can_undo and outcome.is_connected,
                change_without_undo=self._without_undo.get(machine),
                suggests_undo=self.choice == WARN,
            )
            failures[machine] = FailedLogin(outcome, changes[machine].last, advice)
        return failures
