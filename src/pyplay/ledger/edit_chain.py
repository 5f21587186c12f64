"""Follow a file's digest through the edits of its parts, such as lines."""

from __future__ import annotations


class EditChain:
    """The edits of one file in one run. Each leads from one digest of the file to the next.

    Hosts that share a delegate report their edits in any order, so an edit waits until the chain reaches it.
    """

    def __init__(self) -> None:
        self._waiting: dict[str, str] = {}
        self._passed: set[str] = set()
        self._end = ""

    def add(self, old: str, new: str) -> None:
        """Add an edit."""
        self._waiting[old] = new

    def follow(self, digest: str) -> str:
        """Return the digest to which the edits lead from `digest`. Each edit is followed only once."""
        if digest in self._passed:  # the report that gave this digest was late, or is being recorded again
            digest = self._end
        while digest in self._waiting:
            self._passed.add(digest)
            digest = self._end = self._waiting.pop(digest)
        return digest
