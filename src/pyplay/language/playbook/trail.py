"""The chain of imports and includes that led to a task file, with cycle detection."""

from __future__ import annotations

import os

from pyplay.base.dataclass import dataclass
lazy from pyplay.base.diagnostics.model import Origin

MAX_INCLUDE_DEPTH = 400
"""Includes nested this deep are treated as endless recursion. ansible-core fails at a lower depth."""


@dataclass(frozen=True, slots=True)
class TrailLink:
    """One file in a chain of imports and includes.

    Attributes:
        path: The file. It is empty for an include_role, until the role's task file is entered.
        origin: The location in the parent file that refers to this file.
        parent: The link of the file that imported or included this file.
        dynamic: Whether this file is included at run time, not imported.
        depth: The number of dynamic includes in the chain so far.
    """

    path: str
    origin: Origin | None = None
    parent: TrailLink | None = None
    dynamic: bool = False
    depth: int = 0

    def extend(self, path: str, origin: Origin | None, *, dynamic: bool = False) -> TrailLink:
        """Return a new link for the file `path`, which this file refers to at `origin`."""
        return TrailLink(path, origin, self, dynamic, self.depth + dynamic)

    def find_cycle(self, path: str, origin: Origin | None, *, dynamic: bool = False) -> Cycle | None:
        """Return the cycle that a reference to `path` at `origin` would close, or None.

        If `dynamic` is false, the search stops at the nearest file that was included at run time.
        """
        paths, origins = [path], [origin]
        link: TrailLink | None = self
        while link is not None:
            if link.path:
                paths.append(link.path)
                if link.path == path:
                    return Cycle(paths[::-1], origins[::-1])
                origins.append(link.origin)
            if link.dynamic and not dynamic:
                break
            link = link.parent
        return None

    def find_endless_cycle(self) -> Cycle | None:
        """Return the cycle that contains this file, if includes have reached the maximum depth."""
        link = self if self.path or self.parent is None else self.parent
        if self.depth < MAX_INCLUDE_DEPTH or link.parent is None:
            return None
        return link.parent.find_cycle(link.path, link.origin, dynamic=True)


@dataclass(frozen=True, slots=True)
class Cycle:
    """A chain of files that leads back to its first file. `origins` holds where each file refers to the next."""

    paths: list[str]
    origins: list[Origin | None]

    @property
    def names(self) -> list[str]:
        """The paths relative to their common directory."""
        start = os.path.commonpath([os.path.dirname(path) for path in self.paths])  # noqa: PTH120  # text as written
        return [os.path.relpath(path, start) for path in self.paths]
