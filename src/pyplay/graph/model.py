"""Dependencies between tasks, and the graph built from them."""

from __future__ import annotations

from dataclasses import field
from enum import StrEnum
from typing import TYPE_CHECKING, NamedTuple

from pyplay.startup.dataclass import dataclass

if TYPE_CHECKING:
    from pyplay.diagnostics.model import Origin
    from pyplay.playbook.model import Task


class Reason(StrEnum):
    """Why one node waits for another."""

    DEPENDS_ON = "depends_on"
    REFERENCE = "reference"  # it reads a variable that the other one sets
    NOTIFY = "notify"
    RESOURCE = "resource"  # both name the same thing on the host, or one names a part of the other's
    BARRIER = "barrier"  # they cannot be shown to be independent
    BLOCK = "block"
    ITEM = "item"
    REPLACEMENT = "replacement"
    CONNECTION = "connection"
    ROOT = "root"
    ORDER = "order"  # it has to come later, but runs even if the other one fails

    @property
    def is_need(self) -> bool:
        """Whether the playbook shows that one task builds on the other."""
        return self in (Reason.DEPENDS_ON, Reason.REFERENCE, Reason.RESOURCE)


class Dependency(NamedTuple):
    """`task` waits for `needs`. `detail` names the variable or resource, and `origin` is where it is written."""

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
    GROUP = "group"  # the meta-node behind the planned items of a loop
    DESTROY = "destroy"
    BLOCK = "block"
    RESCUE = "rescue"
    ALWAYS = "always"
    END = "end"
    CONNECTION = "connection"
    ROOT = "root"


class Node(NamedTuple):
    """One node. `change` is what a plan says of it; `previous` is the node before the previous section of its block."""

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
        """Make `node` wait for `needed`. The first reason is kept, unless it is only `order`."""
        known = self.needs[node].get(needed)
        if known is None or known.reason is Reason.ORDER:
            self.needs[node][needed] = edge
