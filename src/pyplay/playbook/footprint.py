"""Footprints: what a module reads and writes on its host.

The footprint is the `touches` column of the action table. The graph strategy compares footprints to decide which tasks
may run at the same time.
"""

from __future__ import annotations

from pyplay.startup.dataclass import dataclass

PACKAGES = "packages"
"""The database of the host's package manager."""


@dataclass(frozen=True, slots=True)
class Footprint:
    """What the tasks of one module read and write.

    Attributes:
        independent: The other attributes describe everything that the module needs or changes. If this is false, the
            task is a barrier: it keeps its position relative to the other tasks.
        writes: The options that name paths that the module changes, including everything below those paths.
        reads: The options that name paths that the module reads.
        parents: The module creates missing parent directories of the paths that it writes.
        resource: The kind of resource that the module's `name` option identifies, such as `service`.
        database: A shared store that the module changes, such as `accounts`. Tasks that change the same store run
            one at a time.
        programs: The module runs programs that an earlier task may install, such as git or tar.
        downloads: The module reads from the network.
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
