"""The command `pyplay undo`, which reverts the changes that the ledger has recorded for one run."""

from collections.abc import Sequence

from pyplay.base.dataclass import replace
from pyplay.commands.reverting import carry_out_undo, end_command, open_command
from pyplay.run.request import Caller, RunRequest
from pyplay.state.removal.api import RESTORE_FILES_OPTION, open_undo, playbooks_of_run


def undo(
    name: str,
    request: RunRequest,
    caller: Caller,
    *,
    auto_approve: bool,
    run_handlers: bool = False,
    drains: bool = False,
    files_of: Sequence[str] = (),
) -> int:
    """Undo the changes of the run `name`, and return the exit code. Raises AuthorError.

    `open_undo` explains the options. With `drains`, the handlers run too.
    """
    run_handlers = run_handlers or drains
    if run_handlers and not request.playbooks:
        request = replace(request, playbooks=playbooks_of_run(name, request, caller))
    words = name, *(word for task in files_of for word in (RESTORE_FILES_OPTION, task))
    with (
        open_command(request, caller, "undo", *words, auto_approve=auto_approve) as (project, console, ledger, history),
        open_undo(
            project,
            console,
            ledger,
            name,
            auto_approve=auto_approve,
            run_handlers=run_handlers,
            drains=drains,
            files_of=files_of,
        ) as undoing,
    ):
        code = undoing.confirm(ask=not auto_approve)
        if code is None:
            code = carry_out_undo(undoing)
        idle_code = undoing.report_if_idle()
        code = code or idle_code
        if request.check and not undoing.remover.hosts.unreachable:  # the preview has succeeded, whatever it predicts
            return history.ended(code, "ok")
        return end_command(history, code)
