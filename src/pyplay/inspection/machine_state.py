"""What has been read on one machine."""

from __future__ import annotations

from dataclasses import field
from typing import TYPE_CHECKING, Any

from pyplay.base.dataclass import dataclass

if TYPE_CHECKING:
    from pyplay.inspection.differences import Difference
    from pyplay.inspection.prober import NotProbed
    from pyplay.inspection.scanning import Scan
    from pyplay.inspection.trees import TreeState
    from pyplay.inspection.unmanaged import FileChange
    from pyplay.ledger.host_records import CommandPath
    from pyplay.ledger.model import Key
    from pyplay.ledger.resources.model import Attributes


@dataclass(slots=True)
class MachineState:
    """What a `StateReader` has found.

    Attributes:
        machine: The machine that was read.
        is_replaced: Whether the machine that answered has not proved to be the recorded one.
        observed: The attributes of each resource that could be read, or None if it does not exist.
        trees: The files of each tree that was read, such as an unpacked archive.
        unmet: The resources whose recorded call would change something, each with a phrase that says what. Values
            that change by themselves, such as `state: latest`, are left out.
        unprobed: For each resource that could not be read, the reason.
        differences: For recursive calls and entries without a reading: how their files differ from what is wanted.
        versions: The version of each ledger entry when it was read.
        diffs: The unmasked diffs of the edited files whose recorded text the ledger has.
        commands: For each path in `creates` or `removes`, whether it makes its command unnecessary.
        scan: The state of the watched directories, if they were read.
        has_baseline: Whether the ledger has a baseline of all those directories.
        changed_files: How they differ from that baseline.
        unwatched: Why some of them could not be read.
        warnings: The mistakes in the list of those directories.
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
    has_baseline: bool = True
    changed_files: list[FileChange] = field(default_factory=list["FileChange"])
    unwatched: list[str] = field(default_factory=list[str])
    warnings: list[str] = field(default_factory=list[str])
