"""The request with which an apply compares a host with the plan before the host's first task."""

from __future__ import annotations

from typing import Any, NamedTuple

from pyplay.base.dataclass import dataclass
from pyplay.base.source.shapes import ResultView, is_list
from pyplay.tasks.contract.messages import Round
lazy from pyplay.ledger.resources.model import ResourceId

COMPARISON = "comparison"
"""The key of the result that holds the `Comparison`."""
COMMANDS = "device_commands"
"""The key under which the last part of a probe's `diff` lists the commands that a network device's module reports."""
REQUESTS = "device_requests"
"""The key beside COMMANDS that lists what the module would really send. Plans of 0.3.0 lack it."""
DOUBT = "device_doubt"
"""The key beside COMMANDS that says why more than the REQUESTS may be sent, or holds ""."""
MAY_SAVE = "device_may_save"
"""The key beside COMMANDS that says whether the plan has announced a save of the configuration."""
REPLACED = "device_replaced"
"""The key beside COMMANDS with a checksum of the module's diff for an HTTP PUT, which covers the old value."""
DEVICE_STATE = "device_state"
"""The key beside COMMANDS with a checksum of the state that the module found, if it reports one."""
UNWRITTEN_BACKUP = "unwritten_backup"
"""The key of a probe's result with the path at which the real call would save a device's configuration."""


class Mismatch(NamedTuple):
    """How one resource differs. If a delegated `run_once` task manages it, `shared_task` is that task's address."""

    lines: tuple[str, ...]
    shared_task: str


class Comparison(NamedTuple):
    """What a worker has found. `unprobed` names the machines on which some resources could not be read."""

    mismatches: tuple[Mismatch, ...]
    unprobed: frozenset[str]


@dataclass(frozen=True, slots=True)
class ComparisonRound(Round):
    """A round that compares what the plan saw for its one host with the present state.

    Attributes:
        machines: The machines whose resources are compared.
        left_out: The machine and id of each resource that the apply itself may have changed.
        has_begun: Whether the apply has run a task that may write something, on any host.
        found: If this is not empty, nothing is compared, and the host stops with these lines.
    """

    machines: frozenset[str] = frozenset()
    left_out: frozenset[tuple[str, ResourceId]] = frozenset()
    has_begun: bool = False
    found: tuple[str, ...] = ()


def commands_in(result: ResultView) -> list[str]:
    """Return the commands that the module of a network device has sent, or predicts."""
    commands: Any = result.get("commands") or result.get("updates")
    return [str(command) for command in commands] if result.get("changed") and is_list(commands) else []
