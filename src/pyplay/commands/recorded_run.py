"""A regular run with the setting `ledger = always`, which records its changes in the ledger."""

from collections.abc import Generator, Sequence
from contextlib import closing, contextmanager
from functools import partial
from typing import Any

from pyplay.executor.zygote import Zygote
from pyplay.run.console import Console
from pyplay.run.project import Project
from pyplay.run.runs import start_workers
from pyplay.run.worker_session import WorkerSession
from pyplay.scheduler.context import Observer
from pyplay.state.lifecycle.modes import regular_mode
from pyplay.state.recording.api import (
    Recording,
    RunScans,
    forget_rebuilt,
    hosts_of,
    join_stack,
    open_ledger,
    project_of,
    resolve_intents,
    review_machines,
    stack_of,
)
from pyplay.state.removal.api import restricting_option
lazy from pyplay.scheduler.run import LoadedPlaybook


@contextmanager
def _observing(recording: Recording, run: WorkerSession, observer: Observer) -> Generator[Observer]:
    """Begin `recording` only when the workers are starting, so that the run does not wait for that disk write."""
    recording.begin()
    scans = RunScans(observer, run, recording.ledger, recording.stack)
    with recording.observing(scans) as combined_observer:
        yield combined_observer
    scans.end()


def run_recorded(
    project: Project,
    console: Console,
    playbooks: Sequence[LoadedPlaybook],
    zygote: Zygote | None = None,
    **options: Any,
) -> int:
    """Run the playbooks without a plan, record their changes, and return the exit code. No lock is taken.

    `options` are passed to `WorkerSession.run`.
    """
    with closing(open_ledger(project)) as ledger:
        stack = stack_of(project)
        join_stack(project, ledger, stack, project_of(project), is_regular=True)
        resolve_intents(project, ledger)
        recording = Recording(project, ledger, stack, "run")
        mode = partial(regular_mode, recording.recorder.ledger_view)
        with closing(WorkerSession(project, start_workers(project, console, playbooks, zygote, mode=mode))) as run:
            code = run.run(project, console, playbooks, observing=partial(_observing, recording, run), **options)
        recording.recorder.taint_triggered()
        recording.end(wants_all=True)
        if code == 0 and not restricting_option(project):
            forget_rebuilt(ledger, stack, hosts_of(project) if project.options.limit else None)
        review_machines(project, recording.recorder.earlier_machines or {}, recording.recorder.machines)
        return code
