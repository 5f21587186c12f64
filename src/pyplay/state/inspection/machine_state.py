"""The result of reading one machine, which a worker sends to the controller."""

from __future__ import annotations

from dataclasses import field
from typing import Any

from pyplay.base.dataclass import dataclass
from pyplay.ledger.model import Key
from pyplay.ledger.resources.model import Attributes
from pyplay.state.inspection.scanning import Contents, Scan
from pyplay.state.inspection.unmanaged import Evidence
lazy from pyplay.ledger.kinds.host_record import CommandPath
lazy from pyplay.state.inspection.differences import Difference
lazy from pyplay.state.inspection.prober import NotProbed
lazy from pyplay.state.inspection.trees import TreeState


@dataclass(slots=True)
class MachineState:
    """What a `StateReader` has found.

    Attributes:
        machine: The machine that was read.
        is_replaced: Whether the machine that answered has not proved to be the recorded one.
        observed: The attributes of each resource that could be read, or None if it does not exist.
        trees: The files of each tree that was read, such as an unpacked archive.
        unmet: The resources whose recorded call would change something, each with a phrase that says what. Values
            that change by themselves, such as `state: latest`, are omitted.
        unprobed: For each resource that could not be read, the reason.
        differences: For recursive calls and entries without a reading: how their files differ from the declaration.
        versions: The version of each ledger entry when it was read.
        diffs: The unmasked diffs of the edited files whose recorded text the ledger has.
        commands: For each path in `creates` or `removes`, whether it makes its command unnecessary.
        scan: The state of the watched directories, if they were read.
        contents: For drift, what the scan says about those directories themselves, without their members.
        new_roots: The directories and the prefixes of items that the scan has, but the baseline lacks.
        evidence: How the scan differs from the baseline.
        unwatched: Why some directories or items could not be read.
    """

    machine: str
    is_replaced: bool = False
    observed: dict[Key, Attributes | None] = field(default_factory=dict["Key", "Attributes | None"])
    trees: dict[Key, TreeState] = field(default_factory=dict["Key", "TreeState"])
    unmet: dict[Key, str] = field(default_factory=dict["Key", str])
    unprobed: dict[Key, NotProbed] = field(default_factory=dict["Key", "NotProbed"])
    differences: dict[Key, set[Difference]] = field(default_factory=dict["Key", "set[Difference]"])
    versions: dict[Key, int] = field(default_factory=dict["Key", int])
    diffs: dict[Key, dict[str, Any]] = field(default_factory=dict["Key", dict[str, Any]])
    commands: dict[CommandPath, bool | NotProbed] = field(default_factory=dict["CommandPath", "bool | NotProbed"])
    scan: Scan | None = None
    contents: Contents | None = None
    new_roots: list[str] = field(default_factory=list[str])
    evidence: Evidence = field(default_factory=Evidence)
    unwatched: list[str] = field(default_factory=list[str])

    def forget_details(self) -> None:
        """Drop the large attributes."""
        self.scan = None
        self.evidence = Evidence()
        for results in (self.observed, self.versions, self.differences, self.trees):
            results.clear()
