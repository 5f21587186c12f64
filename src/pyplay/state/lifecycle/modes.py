"""Create the workers' mode for a run without a plan. It decides whether they record or guard resources.

Only the workers need a mode's code, and importing it takes time. So the controller sends one of these functions to the
zygote, and the import happens when the zygote calls it.
"""

from collections.abc import Sequence

lazy from pyplay.state.lifecycle.guard_mode import GuardMode
lazy from pyplay.state.lifecycle.regular_mode import RegularMode
lazy from pyplay.state.recording.worker.api import LedgerView, ReadLoggingMode
lazy from pyplay.tasks.run_mode import RunMode


def regular_mode(ledger_view: LedgerView | None = None) -> RunMode:
    """Return the mode of a run without a plan. With a ledger, it also logs what tasks read."""
    if ledger_view is None:
        return RegularMode()
    return ReadLoggingMode(RegularMode(ledger_view))


def guard_mode(playbooks: Sequence[str]) -> RunMode:
    """Return the mode of a run that records nothing, but respects the ledger's `prevent_destroy`."""
    return GuardMode(playbooks)
