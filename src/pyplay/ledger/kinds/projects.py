"""One document per stack or playset, with the names of the projects that use it. See `ledger.projects`."""

from collections.abc import Sequence

from pyplay.ledger.kinds.base import JsonKind

PROJECTS = JsonKind[Sequence[str]]("projects", missing=())
