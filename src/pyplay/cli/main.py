"""The entry point of `pyplay`.

A run needs two large sets of modules: the controller's, which read playbooks, and the workers'. To import them in
parallel, `main` first forks the *zygote*, a process that imports the workers' modules and later forks the workers. The
rest of the command line code is imported only after that fork.
"""

import gc
import sys
from collections.abc import Sequence

from pyplay.base.portable import allow_enough_open_files, name_the_user, usable_cpus
from pyplay.cli.names import interrupt_message, will_run
from pyplay.cli.streams import open_missing
from pyplay.tasks.contract.exit_codes import INTERRUPTED
lazy from pyplay.cli.edge import run_command
lazy from pyplay.commands.preload import applying_zygote, planning_zygote, recording_zygote
lazy from pyplay.executor import preload
lazy from pyplay.executor.zygote import Zygote

_GC_THRESHOLD = 100_000
"""New objects between two garbage collections. Start-up makes fewer, and no garbage, so it is never interrupted."""


def main(argv: Sequence[str] | None = None) -> None:
    """Run pyplay with `argv` (default: the process's arguments) and exit with its code."""
    gc.set_threshold(_GC_THRESHOLD)
    arguments = list(sys.argv if argv is None else ["pyplay", *argv])
    open_missing()
    allow_enough_open_files()
    name_the_user()
    zygote = None
    try:
        zygote = _start_zygote(arguments[1]) if will_run(arguments) else None
        code = run_command(arguments, zygote)
    except KeyboardInterrupt:  # raised outside the handlers in `cli.edge`
        print(interrupt_message(arguments[0]), file=sys.stderr)  # noqa: T201  # no reporter is available here
        code = INTERRUPTED
    finally:
        if zygote is not None:
            zygote.close()
    gc.freeze()  # skip the garbage collection at exit
    sys.exit(code)


def _start_zygote(command: str) -> Zygote | None:
    """Fork the zygote for `command`.

    Return None if the fork fails. Also return None on a single core, where importing in parallel gains nothing.
    """
    if usable_cpus() < 2:
        return None
    try:
        if command not in ("plan", "apply") and not preload.may_record_regular_runs():
            return preload.early_zygote()
        return {"plan": planning_zygote, "apply": applying_zygote}.get(command, recording_zygote)()
    except Exception:  # noqa: BLE001  # the error recurs when the run starts, and is reported then
        return None
