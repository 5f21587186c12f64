"""Tell the ledger which secrets a run has used, and where it may have written them. Every kind of run does so.

A regular run may put a password into a file with `shell`. A later drift check must not show it in a diff, even without
the vault. See `ledger.old_secrets` and `ledger.secret_runs` for what is stored.
"""

from collections.abc import Generator
from contextlib import closing, contextmanager, suppress

from pyplay.base.diagnostics.errors import AuthorError
from pyplay.language.playbook.action_table import traits_of
from pyplay.language.playbook.model import Task
from pyplay.run.timeouts import without_hanging
from pyplay.scheduler.context import Observer
from pyplay.scheduler.forwarding import ForwardingObserver
lazy from pyplay.ledger.documents import update
lazy from pyplay.ledger.model import CONTROLLER, Transaction
lazy from pyplay.ledger.old_secrets import adding_secrets
lazy from pyplay.ledger.secret_runs import with_secret_run
lazy from pyplay.ledger.store.schema import is_current
lazy from pyplay.ledger.store.sql import Ledger
lazy from pyplay.run.project import Project
lazy from pyplay.scheduler.iterator import PlayIterator
lazy from pyplay.state.recording.controller.opening import key_problem, open_ledger
lazy from pyplay.tasks.contract.messages import TaskResult


class _UnreportedWork(ForwardingObserver):
    """Collects the `hosts` on which a task may have written text of which the ledger gets no report."""

    def __init__(self, observer: Observer, *, is_recorded: bool) -> None:
        super().__init__(observer)
        self._is_recorded = is_recorded
        self.hosts: set[str] = set()
        self.has_private_task = False

    def result_received(self, iterator: PlayIterator, task: Task, result: TaskResult) -> None:
        traits = traits_of(task.resolved_action)
        if not (result.skipped or result.check_mode):
            self.has_private_task |= result.private
            is_reported = self._is_recorded and traits.may_manage and not traits.is_third_party
            if traits.runs_command or (result.changed and traits.contacts_host and not is_reported):
                machines = {machine for machine, _, _ in result.touched}
                self.hosts.update(machines or [result.delegate or result.host])
        super().result_received(iterator, task, result)


@contextmanager
def noting_secrets(project: Project, ledger: Ledger | None, observer: Observer) -> Generator[Observer]:
    """Yield the observer to use in place of `observer`, and write after the block, however that ends.

    A run that is not recorded passes no `ledger`. It opens the project's only if it may have written a secret.
    """
    work = _UnreportedWork(observer, is_recorded=ledger is not None)
    try:
        yield work
    finally:
        if work.hosts and (work.has_private_task or project.secrets):
            with suppress(AuthorError):  # a playbook must work without the ledger
                if ledger is None:
                    without_hanging(project, project.settings.ledger_url, lambda: _open_and_write(project, work.hosts))
                else:
                    _write(project, ledger, work.hosts)


def _open_and_write(project: Project, hosts: set[str]) -> None:
    with closing(open_ledger(project)) as ledger:
        # A regular run neither makes a workspace, nor upgrades a ledger that colleagues use with an older release.
        if ledger.lineage() and is_current(ledger.database) and not key_problem(ledger):
            _write(project, ledger, hosts)


def _write(project: Project, ledger: Ledger, hosts: set[str]) -> None:
    machines = {*hosts, CONTROLLER}  # a host with a local connection is recorded as the controller

    def build_transaction() -> Transaction:
        return Transaction(put=[*adding_secrets(ledger, project.secrets), *with_secret_run(ledger, machines)])

    update(ledger, build_transaction)
