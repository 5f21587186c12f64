"""The entry point of `pyplay`, which imports the command with the garbage collector off.

A run has two halves: the controller, which reads playbooks, and the workers. With a second core, they are imported in
parallel.
"""

from __future__ import annotations

import gc
import os
import sys
from typing import TYPE_CHECKING

from pyplay.cli.names import INTERRUPTED, interruption, will_run
from pyplay.cli.streams import open_missing

if TYPE_CHECKING:
    from collections.abc import Sequence

    from pyplay.workers.processes.zygote import Zygote


def main(argv: Sequence[str] | None = None) -> None:
    """Run pyplay with `argv` (default: the process's arguments) and exit with its code."""
    gc.disable()  # start-up creates no garbage; runs enable collection again (workers.zygote)
    words = list(sys.argv if argv is None else ["pyplay", *argv])
    open_missing()
    zygote = None
    try:
        zygote = _zygote(words[1]) if will_run(words) else None
        from pyplay.cli.edge import run_command  # noqa: PLC0415  # see above

        code = run_command(words, zygote)
    except KeyboardInterrupt:  # raised before or after the other handlers are active
        print(interruption(words[0]), file=sys.stderr)  # noqa: T201  # as the edge does
        code = INTERRUPTED
    finally:
        if zygote is not None:
            zygote.close()
    gc.freeze()  # skip the garbage collection at exit
    sys.exit(code)


def _zygote(command: str) -> Zygote | None:
    """Return a zygote that imports in parallel, or None without a second core."""
    if len(os.sched_getaffinity(0)) < 2:
        return None
    try:
        from pyplay.workers.processes import preload  # noqa: PLC0415  # most commands run nothing

        return {"plan": preload.planning_zygote, "apply": preload.applying_zygote}.get(command, preload.early_zygote)()
    except Exception:  # noqa: BLE001  # any error (no process, no file) recurs in `cli.edge`, which reports it
        return None
