"""The copy of a project from which a plan or run was made.

The ledger stores it with what the run declared. A colleague's older copy can then be recognized, and does not prune a
resource just because it lacks the task. `state.recording.git` makes and compares these values.
"""

from __future__ import annotations

from typing import NamedTuple


class Checkout(NamedTuple):
    """A copy of a project. Outside git, it has only `root`, `place` and `time`.

    Attributes:
        root: The project's directory. Recorded paths are relative to it, and so are the same in all checkouts.
        commit: The commit that is checked out. For a merge that adds nothing to its branch, it is the branch's commit.
        time: When that was committed, in seconds since the epoch. Outside git, when a file was last edited.
        edits: A digest of the names of the files with uncommitted changes, or "" if there are none.
        place: A digest that tells this checkout from others.
        tree: The tree of the commit, by which it is recognized after a squash merge.
    """

    root: str = ""
    commit: str = ""
    time: int = 0
    edits: str = ""
    place: str = ""
    tree: str = ""
