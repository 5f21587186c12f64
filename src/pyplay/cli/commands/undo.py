"""`pyplay undo`: revert the changes of one recorded run."""

from typing import Any

import click

from pyplay.cli import options as o
from pyplay.cli.tools.ledger_options import REVERT_OPTIONS
lazy from pyplay.commands.undo import undo


@click.command(cls=o.Command)
@o.option("--run-handlers", is_flag=True, help="Run the handlers of the undone changes now, not in the next apply.")
@o.option(
    "--run-pre-post-tasks",
    is_flag=True,
    help="In a play with `serial`, run pre_tasks and post_tasks around each batch. Implies --run-handlers.",
)
@o.option(
    "--restore-files",
    metavar="TASK",
    multiple=True,
    help="Restore only the files that changed while this command task ran. The name may contain *. Repeatable.",
)
@o.shared(*REVERT_OPTIONS)
@click.argument("run", metavar="RUN")
@click.argument("playbooks", nargs=-1, metavar="[PLAYBOOK...]")
def command(**params: Any) -> int:
    """Revert the changes of one recorded run.

    RUN is the run id that apply printed, its start or end, or `last` for the newest run. Resources that the run
    pruned or destroyed are restored. Handlers are read from PLAYBOOK, which defaults to the playbook of the run's
    stack.
    """
    return undo(
        params["run"],
        o.request(params),
        o.caller(params),
        auto_approve=params["auto_approve"],
        run_handlers=params["run_handlers"],
        drains=params["run_pre_post_tasks"],
        files_of=params["restore_files"],
    )
