"""Read the ledger once for all hosts that start a task together in a worker, to save a round trip for each."""

from collections.abc import Sequence

from pyplay.ledger.kinds.machine import MACHINE
from pyplay.ledger.prefetch import GROUP_SIZE, prefetched
from pyplay.ledger.selection import Entries, Selection
lazy from pyplay.ledger.store.sql import Ledger


class RoundReads:
    """Provides views of `ledger` that have the `entries` of a host and the record of its machine.

    Use them only for what a worker reads once, when it first needs it.
    """

    def __init__(self, ledger: Ledger, entries: Entries) -> None:
        self._ledger = ledger
        self._entries = entries
        self.hosts: Sequence[str] = ()  # the hosts that have started last
        self._were_read: set[str] = set()
        self._group: set[str] = set()  # the hosts that `_view` has. Only the latest view is kept, to save memory.
        self._view = ledger

    def begin(self, hosts: Sequence[str]) -> None:
        """Note that `hosts` start a task."""
        self.hosts = hosts

    def view_for(self, scope: str) -> Ledger:
        """Return the view through which to read `scope`."""
        if scope in self.hosts and scope not in self._were_read:
            unread = [str.__str__(host) for host in (scope, *self.hosts) if host not in self._were_read]
            self._group = set(unread[: GROUP_SIZE + 1])
            self._were_read |= self._group
            records = {MACHINE.key(name) for name in self._group}
            self._view = prefetched(self._ledger, Selection(self._group, self._entries, documents=records))
        return self._view if scope in self._group else self._ledger
