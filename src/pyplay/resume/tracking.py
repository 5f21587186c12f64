"""Keep a journal around a regular run, and leave a checkpoint if the run stops.

This is where a run enters the package: `commands.regular_run` wraps the scheduler in `tracked`. The log is concluded in
a `finally`, so that Ctrl-C and errors in the playbook leave a checkpoint, as a failed task does.
"""

from collections.abc import Generator, Sequence
from contextlib import contextmanager

from pyplay.base.dataclass import replace
from pyplay.resume import checkpoint_files
from pyplay.run.history_recording.command import is_root_in_users_home
lazy from pyplay.resume.journal import ProgressJournal
lazy from pyplay.resume.model import Checkpoint
lazy from pyplay.resume.progress_log import ProgressLog
lazy from pyplay.resume.stops import conclude_stopped
lazy from pyplay.run.console import Console
lazy from pyplay.run.pending_work.store import LedgerBackend
lazy from pyplay.run.project import Project
lazy from pyplay.scheduler.context import RunContext
lazy from pyplay.scheduler.run import LoadedPlaybook


@contextmanager
def tracked(
    project: Project,
    console: Console,
    playbooks: Sequence[LoadedPlaybook],
    ledger: LedgerBackend | None,
    context: RunContext,
) -> Generator[RunContext]:
    """Yield the context for a run that starts at the beginning."""
    journal = ProgressJournal(project, playbooks, context)
    with concluding(journal, console, ledger):
        yield replace(context, observer=journal)


@contextmanager
def concluding(
    journal: ProgressJournal, console: Console, ledger: LedgerBackend | None, resumed: Checkpoint | None = None
) -> Generator[None]:
    """Log the progress during the block. Then keep the log, or delete the checkpoints that a success makes obsolete."""
    journal.attach(console.history() if console.history else None, ledger)
    if not (journal.is_dry or journal.project.caller.core_form):
        journal.log = log = ProgressLog(journal, resumed, writes_ahead=not is_root_in_users_home())
        console.reporter.add(log)
        log.flush()
    has_ended = False
    try:
        yield
        has_ended = True
    finally:
        has_succeeded = has_ended and not journal.was_interrupted and not journal.context.failed_hosts.exit_code
        if journal.is_dry:
            pass
        elif has_succeeded and not journal.held_hosts():
            journal.end_playbook()
            checkpoint_files.tidy(succeeded=journal.project)
        else:
            conclude_stopped(journal, console, has_succeeded=has_succeeded)
        journal.log.close()
        if ledger is not None:
            ledger.save()
