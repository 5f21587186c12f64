"""Track failed and unreachable hosts across plays."""

from __future__ import annotations

from collections.abc import Sequence
from collections.abc import Set as AbstractSet
from dataclasses import field

from pyplay.base.dataclass import dataclass


@dataclass(slots=True)
class FailedHosts:
    """The failed and the unreachable hosts of a run. Later plays skip both, unless `clear_host_errors` runs.

    `ended` holds the hosts that left the current batch through `meta: end_host`. `halted` holds the failed hosts whose
    errors cannot be cleared.
    """

    failed: set[str] = field(default_factory=set[str])
    unreachable: set[str] = field(default_factory=set[str])
    ended: set[str] = field(default_factory=set[str])
    halted: set[str] = field(default_factory=set[str])

    @property
    def out_of_run(self) -> set[str]:
        """The hosts that have failed or are unreachable."""
        return self.failed | self.unreachable

    @property
    def out_of_batch(self) -> set[str]:
        """The hosts that have failed, are unreachable, or have left the current batch through `meta: end_host`."""
        return self.failed | self.unreachable | self.ended

    @property
    def count(self) -> int:
        """A number that changes whenever a host leaves."""
        return len(self.failed) + len(self.unreachable) + len(self.ended)

    def clear(self) -> None:
        """Clear all failures, except those of halted hosts."""
        self.failed &= self.halted
        self.unreachable.clear()

    @property
    def hosts(self) -> list[str]:
        """The hosts that have failed or are unreachable, sorted by name."""
        return sorted(self.out_of_run)

    @property
    def exit_code(self) -> int:
        """The exit code: 4 if any host is unreachable, otherwise 2 if any host has failed, otherwise 0."""
        if self.unreachable:
            return 4
        return 2 if self.failed else 0


def without(hosts: Sequence[str], dropped: AbstractSet[str]) -> Sequence[str]:
    """Return `hosts` minus `dropped`, without copying in the common case that none were dropped."""
    return tuple([host for host in hosts if host not in dropped]) if dropped else hosts
