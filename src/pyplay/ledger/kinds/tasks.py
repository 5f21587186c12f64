"""One document per set of tasks that a project has had, with their sorted digests. Renewals share it.

Its name is the digest of its JSON.
"""

from collections.abc import Sequence

from pyplay.ledger.kinds.base import JsonKind

TASKS = JsonKind[Sequence[str]]("tasks", missing=())
