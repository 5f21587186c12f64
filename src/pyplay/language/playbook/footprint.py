"""Footprints: what a module reads and writes on its host.

The footprint is `touches` in a module's `TRAITS`. The graph strategy compares footprints to decide which tasks may
run at the same time.
"""

from __future__ import annotations

from pyplay.base.dataclass import dataclass

PACKAGES = "packages"
"""The database of the host's package manager."""


@dataclass(frozen=True, slots=True)
class Footprint:
    """What the tasks of one module read and write.

    Attributes:
        independent: Whether the other attributes describe everything that the module needs or changes. If not, the
            task is a *barrier*: it keeps its position relative to the other tasks.
        writes: The options that hold paths which the module changes. Everything below those paths may change, too.
        reads: The options that hold paths which the module reads.
        parents: Whether the module creates missing parent directories of the paths that it writes.
        resource: The kind of resource that the module's `name` option identifies, such as `service`.
        database: A shared store that the module changes, such as `accounts`. Tasks that change the same store run
            one at a time.
        programs: Whether the module runs programs that an earlier task may install, such as git or tar.
        downloads: Whether the module reads from the network.
    """

    independent: bool = False
    writes: tuple[str, ...] = ()
    reads: tuple[str, ...] = ()
    parents: bool = False
    resource: str = ""
    database: str = ""
    programs: bool = False
    downloads: bool = False


BARRIER = Footprint()
"""The footprint of a module that may touch anything."""
