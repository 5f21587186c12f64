"""Record a run in the ledger. This serves applies, imports, and regular runs with the setting `ledger = always`.

Each run gets a document that says who ran what, and when. `pyplay undo` finds a run's changes by its name. `Recording`
writes that document, and sets up the `LedgerRecorder` that writes the resources in between.

`join_stack` checks and records which project a stack belongs to, and which key the workspace has.
"""

from collections.abc import Collection, Generator, Iterable
from contextlib import contextmanager

from pyplay.base.dataclass import replace
from pyplay.base.diagnostics.model import Severity
from pyplay.ledger.documents import update
from pyplay.ledger.errors import LedgerError
from pyplay.ledger.kinds.last_declared import DeclaringRun
from pyplay.ledger.kinds.run import RunFields, amended, new_run, with_fields
from pyplay.ledger.location import origin_of_run
from pyplay.ledger.locks import Locks, now
from pyplay.ledger.model import Document, Transaction
from pyplay.ledger.old_secrets import adding_secrets
from pyplay.ledger.projects import record_project
from pyplay.ledger.store.sql import Ledger
from pyplay.report.shown import one_line
from pyplay.run.console import write_err
from pyplay.scheduler.context import Observer
from pyplay.scheduler.rollout import Rollout
from pyplay.state.plan.model.steps import Basis
from pyplay.state.recording.controller.last_declared import ClaimId, LastDeclared
from pyplay.state.recording.controller.ledger_recorder import LedgerRecorder
from pyplay.state.recording.controller.opening import check_stack, is_new_workspace, key_problem, record_key
from pyplay.state.recording.controller.read_records import Renewals
from pyplay.state.recording.controller.rollout_recorder import RolloutRecorder, latest_rollouts
from pyplay.state.recording.controller.sources import record_sources, sources_digest, sources_of
from pyplay.state.recording.controller.used_secrets import noting_secrets
from pyplay.state.recording.git import git_of
from pyplay.state.recording.worker.ledger_view import LedgerView
lazy from pyplay.run.project import Project


class Recording:
    """The ledger's record of one run.

    `run` is the run's name. `recorder` observes the scheduler and records the results. `basis` says from which project,
    checkout and inventory sources a plan was made. Those are recorded instead of the current ones, since a saved plan
    may be applied in another directory.
    """

    def __init__(
        self,
        project: Project,
        ledger: Ledger,
        stack: str,
        operation: str,
        locks: Locks | None = None,
        *,
        basis: Basis | None = None,
    ) -> None:
        ledger.codec.digest(None, secret=True)  # fail on an unavailable key before a host is changed
        self._sources = sources_of(project) if basis is None or basis.sources is None else basis.sources
        origin = origin_of_run(project.settings, project.request)
        if basis and basis.project:
            origin["project"] = basis.project
        self._document = new_run(stack, operation, project.run_id, sources=sources_digest(self._sources), **origin)
        self._project = project
        self._secrets = project.secrets
        self._rollouts: RolloutRecorder | None = None  # set by `observing`
        self.ledger = ledger
        self.stack = stack
        self.run = self._document.name
        self.planned_serial = basis.serial if basis else 0  # the ledger's count of writes when the plan was made
        self._checkout = basis.checkout if basis and basis.checkout else git_of(project).checkout()
        self.recorder = LedgerRecorder(
            LedgerView(ledger, stack, is_recording=True, run=self.run, sources=sources_digest(self._sources)),
            ledger,
            self.run,
            project.warn,
            locks,
            log=project.reads,
            renewals=Renewals(project, ledger, stack, self.run, self._checkout),
        )

    @contextmanager
    def observing(self, observer: Observer) -> Generator[Observer]:
        """Yield the observer that records the run, in place of `observer`."""
        self._rollouts = RolloutRecorder(observer, self.ledger, self.run, self._secrets.mask)
        with (
            noting_secrets(self._project, self.ledger, self._rollouts) as noting,
            self.recorder.observing(noting) as combined,
        ):
            yield combined

    def maybe_drained(self) -> list[str]:
        """Return the hosts that the run has left in the middle of a rolling play."""
        return self._rollouts.maybe_drained if self._rollouts else []

    def rollouts(self) -> list[Rollout]:
        """Return the rollouts of the run's plays so far, followed by the latest ones of the stack's other plays."""
        own = self._rollouts.rollouts if self._rollouts else {}
        earlier = latest_rollouts(self.ledger, self.stack)
        return [*own.values(), *(rollout for rollout in earlier if rollout.play not in own)]

    def throttle_of(self, play: str) -> int:
        """Return the `throttle` of the play at the address `play`, which has begun."""
        return self._rollouts.rollouts[play].throttle if self._rollouts else 0

    def begin(self, actions: Iterable[str] = (), loaded: Iterable[str] | None = None) -> None:
        """Record that the run has begun, with its inventory sources.

        `actions` names the tasks that cannot be undone. They are stored as `open_actions`, which `end` clears once all
        results have arrived. After a crash, the record therefore still shows that they may have run.
        An apply passes `loaded`: the digests of the tasks whose changes a later task has to load, as by a reload.
        """
        names = sorted(set(map(self._secrets.mask, actions)))
        sorted_loaded = None if loaded is None else sorted(loaded)
        document = with_fields(self._document, open_actions=names or None, loaded=sorted_loaded)
        update(self.ledger, lambda: Transaction(put=[document, *adding_secrets(self.ledger, self._secrets)]))
        record_sources(self.ledger, self._sources)

    def want(self, hosts: Collection[str], unwanted: Collection[ClaimId] = ()) -> None:
        """Record that the run, which has begun, declares all claims of `hosts` except the `unwanted` ones.

        An older plan or checkout then cannot prune the declared resources (see `last_declared`).
        """
        update(self.ledger, lambda: Transaction(put=[self._last_declared(hosts, unwanted)]))

    def _last_declared(self, hosts: Collection[str], unwanted: Collection[ClaimId] = ()) -> Document:
        run = DeclaringRun(self.run, self.ledger.serial(), self._checkout._replace(root=""))
        return LastDeclared(self.ledger, self.stack).after(run, hosts, unwanted)

    def end(self, *, wants_all: bool = False) -> None:
        """Record the end time of the run, and which resources it saw and changed.

        With `wants_all`, also record that the run declares all claims of the hosts that it saw. A run without a plan
        cannot call `want` earlier, because it knows its hosts only now.
        """
        recorder = self.recorder
        fields = self._rollouts.fields if self._rollouts else RunFields()
        if recorder.has_all_results:
            fields["open_actions"] = None

        # Each attempt reads the run's document again, because another controller may trim it at any time.
        def build_transaction() -> Transaction:
            fields.update(RunFields(ended=now(), seen=recorder.seen, changed=recorder.changed))
            ended = amended(self.ledger, self.run, **fields)
            declared = [self._last_declared(recorder.seen.keys())] if wants_all else []
            return Transaction(put=[ended, *declared, *adding_secrets(self.ledger, self._secrets)])

        update(self.ledger, build_transaction)


def join_stack(project: Project, ledger: Ledger, stack: str, owner: str, *, is_regular: bool = False) -> None:
    """Record that the project `owner` uses `stack`.

    Raises LedgerError if the stack is another project's, or if the ledger has another key. A regular run (`is_regular`)
    is only warned of the key, because playbooks must work without the ledger.
    """
    check_stack(project, ledger, stack, owner)
    problem = key_problem(ledger)
    if problem:
        if not is_regular:
            raise LedgerError([problem])
        project.warn(replace(problem, severity=Severity.WARNING))
    is_new = is_new_workspace(ledger)
    record_project(ledger, stack, owner)
    if not problem:
        record_key(ledger)
    if is_new:
        message = f"Created the workspace {ledger.workspace}; `pyplay ledger workspaces` lists all workspaces."
        write_err(one_line(message) + "\n")
