"""The names that a worker shares with `remote.module_utils.examining`, the host-side code that reports resources.

A *survey* is the host-side code that reads the state of one kind of resource. A *part* is a source file that is sent to
the host with a module.
"""

from __future__ import annotations

from pyplay.ledger.machines import digest_of
from pyplay.source.shapes import Result, is_list

EXAMINERS = "pyplay.remote.module_utils.examining."
SURVEYS = "pyplay.remote.module_utils.resources."

FOR_CHANGES = EXAMINERS + "approval", "pyplay.remote.module_utils.undo.recorder"
"""The parts that `examination` imports only when the call is about to change something."""

# The result keys of a host's report.
RESOURCES, CONTRADICTED, UNSURE, MACHINE = "_resources", "_contradicted", "_unsure", "_machine"
# The values that RESOURCES may have instead of a list.
AS_APPROVED, NOT_RUN = "as approved", "not run"

IDS = "_ids"
"""The pseudo-argument that records which cloud resources a call has managed. A repeated call acts on no others."""
CANDIDATES = "_candidates"
"""The pseudo-argument with the recorded `ids` that a task should keep, and those that other tasks have `taken`."""
CERTAIN = "_ansible_certain"
"""The key of a probe's result that holds the path of a value which the real call will return, too."""


def take_marks(result: Result) -> dict[str, str]:
    """Remove the machine id and host key from `result`, and return their digests.

    Only digests are kept, because machine-id(5) advises against storing the id itself.
    """
    sent = result.pop(MACHINE, None)
    pairs = zip(("id", "host_key"), sent if is_list(sent) else (), strict=False)
    return {name: digest_of(name, mark) for name, mark in pairs}
