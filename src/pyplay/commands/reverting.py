"""How the commands `pyplay destroy` and `pyplay undo` begin and end."""

from collections.abc import Generator
from contextlib import closing, contextmanager

from pyplay.base.dataclass import replace
from pyplay.commands.drift import check_drift_again, read_after_removals
from pyplay.executor.spare import SpareWorkers
from pyplay.language.inventory.patterns import split_pattern
from pyplay.ledger.errors import LockedError
from pyplay.ledger.host_data import hosts_with_documents
from pyplay.ledger.store.sql import Ledger
from pyplay.run.console import Console
from pyplay.run.history_recording.command import CommandRecording
from pyplay.run.opening import open_quietly
from pyplay.run.project import Project
from pyplay.run.request import Caller, RunRequest
from pyplay.state.calls.direct_calls import add_recorded_host
from pyplay.state.plan.render.approval import check_can_ask
from pyplay.state.recording.api import open_ledger
from pyplay.state.removal.api import DECLINED, UndoOperation


@contextmanager
def open_command(
    request: RunRequest, caller: Caller, command: str, *arguments: str, auto_approve: bool
) -> Generator[tuple[Project, Console, Ledger, CommandRecording]]:
    """Open the project, console, ledger and history for `command`. Fail first if approval cannot be asked for."""
    if not request.check and not auto_approve:
        check_can_ask(request.playbooks, "add --auto-approve, or use --check to preview the changes")
    spare_workers = SpareWorkers()
    project, console = open_quietly(request, replace(caller, spare_workers=spare_workers))
    with (
        closing(spare_workers),
        CommandRecording() as history,
        console.reporting(),
        closing(open_ledger(project)) as ledger,
    ):
        history.watch(project, console, command, (command, *arguments, *request.playbooks))
        add_departed_hosts(project, ledger)
        project.check_limit()
        try:
            yield project, console, ledger, history
        except LockedError as error:
            notes = (f"with --limit, the {command} can continue on the hosts that are not locked",)
            raise LockedError([replace(each, notes=notes) for each in error.diagnostics]) from error


def add_departed_hosts(project: Project, ledger: Ledger) -> None:
    """Put the hosts that have left the inventory back into it, if `--limit` or `--only` spells out their names.

    A pattern never does that, since a host of the ledger may belong to another inventory.
    """
    request, inventory = project.request, project.inventory
    names = {*split_pattern(request.limit or ()), *(key.partition(":")[0] for key in request.only)}
    if unknown := {name for name in names if name not in inventory.groups and inventory.get_host(name) is None}:
        for name in sorted(unknown & hosts_with_documents(ledger, None)):
            add_recorded_host(project, ledger, name)


def end_command(history: CommandRecording, code: int) -> int:
    """Record in the history that the command has ended with the exit code `code`, and return that."""
    return history.ended(code, "declined" if code == DECLINED else "")


def carry_out_undo(undoing: UndoOperation) -> int:
    """Carry out `undoing`, update the readings and the drift of its hosts, and return the exit code."""
    remover, code = undoing.remover, undoing.carry_out()
    read_after_removals(remover, undoing.stack)
    if undoing.reverted_hosts:
        check_drift_again(remover.project, remover.console, remover.ledger, undoing.stack, undoing.reverted_hosts)
    return code
