"""What a module touches on its host: one column of the action table."""

from __future__ import annotations

from pyplay.startup.dataclass import dataclass

PACKAGES = "packages"
"""The database of the host's package manager."""


@dataclass(frozen=True, slots=True)
class Footprint:
    """What the tasks of one module touch.

    Attributes:
        independent: It needs and changes nothing but what the other attributes name, so it is not a barrier.
        writes: The options that name paths which it changes, including everything below them.
        reads: The options that name paths which it reads.
        parents: It makes missing directories above what it writes.
        resource: The kind of resource that its option `name` names.
        database: What all tasks with this database change together, one at a time.
        programs: It runs programs that a package may install.
        downloads: It reads from the network.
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
