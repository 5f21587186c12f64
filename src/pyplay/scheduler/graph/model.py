"""Dependencies between tasks, and the graph built from them."""

from __future__ import annotations

from dataclasses import field
from enum import StrEnum
from typing import NamedTuple

from pyplay.base.dataclass import dataclass
lazy from pyplay.base.diagnostics.model import Origin
lazy from pyplay.language.playbook.model import Task


class Reason(StrEnum):
    """Why one node waits for another."""

    DEPENDS_ON = "depends_on"
    REFERENCE = "reference"  # the task reads a variable that the other task sets
    NOTIFY = "notify"
    RESOURCE = "resource"  # both tasks touch the same resource, or one touches a path below the other's
    BARRIER = "barrier"  # the tasks cannot be shown to be independent
    BLOCK = "block"
    ITEM = "item"
    REPLACEMENT = "replacement"
    CONNECTION = "connection"
    ROOT = "root"
    ORDER = "order"  # the task must run later, but runs even if the other task fails

    @property
    def is_need(self) -> bool:
        """Whether one task really builds on the other, as opposed to being ordered only as a precaution."""
        return self in (Reason.DEPENDS_ON, Reason.REFERENCE, Reason.RESOURCE)


class Dependency(NamedTuple):
    """`task` must wait for the task `needs`.

    `detail` names the variable or resource involved, and `origin` is the place in the playbook that causes the
    dependency.
    """

    task: Task
    needs: Task
    reason: Reason
    origin: Origin | None
    detail: str = ""


class NodeKind(StrEnum):
    """What a node stands for. A block with `rescue` or `always` has a node before each section and one at its end."""

    TASK = "task"
    HANDLER = "handler"
    EXPANDING = "expanding"  # an include or loop whose contents are known only at run time
    ITEM = "item"
    GROUP = "group"  # joins the planned items of a loop
    DESTROY = "destroy"
    BLOCK = "block"
    RESCUE = "rescue"
    ALWAYS = "always"
    END = "end"
    CONNECTION = "connection"
    ROOT = "root"


class Node(NamedTuple):
    """One node of the graph.

    Attributes:
        change: The change that a plan predicts for the node, if any.
        previous: For the `RESCUE`, `ALWAYS` and `END` nodes of a block, the number of the node that opens the
            preceding section. For all other nodes, -1.
    """

    kind: NodeKind
    label: str
    origin: Origin | None = None
    task: Task | None = None
    change: str = ""
    previous: int = -1


class Edge(NamedTuple):
    """Why a node waits for another."""

    reason: Reason
    origin: Origin | None = None
    detail: str = ""


@dataclass(frozen=True, slots=True, eq=False)
class Graph:
    """Nodes in the playbook's order. `needs[n]` holds the nodes that node `n` waits for, by their numbers."""

    nodes: list[Node] = field(default_factory=list[Node])
    needs: list[dict[int, Edge]] = field(default_factory=list[dict[int, Edge]])

    def add(self, node: Node) -> int:
        """Add a node and return its number."""
        self.nodes.append(node)
        self.needs.append({})
        return len(self.nodes) - 1

    def connect(self, node: int, needed: int, edge: Edge) -> None:
        """Make `node` wait for `needed`.

        If that edge already exists, it is replaced only if its reason is `Reason.ORDER`, which is the weakest.
        """
        existing = self.needs[node].get(needed)
        if existing is None or existing.reason is Reason.ORDER:
            self.needs[node][needed] = edge
