"""The chain of imports and includes that led to a task file, with cycle detection."""

from __future__ import annotations

import os
from typing import TYPE_CHECKING

from pyplay.startup.dataclass import dataclass

if TYPE_CHECKING:
    from pyplay.diagnostics.model import Origin

DEEPEST = 400
"""The maximum include depth. Anything deeper counts as endless; ansible-core runs out of stack earlier."""


@dataclass(frozen=True, slots=True)
class TrailLink:
    """A file in the chain, where the one `before` it refers to it, and whether it is included at run time."""

    path: str
    origin: Origin | None = None
    before: TrailLink | None = None
    dynamic: bool = False
    depth: int = 0

    def to(self, path: str, origin: Origin | None, *, dynamic: bool = False) -> TrailLink:
        """Return the step to `path`, which this file names at `origin`."""
        return TrailLink(path, origin, self, dynamic, self.depth + dynamic)

    def round_to(self, path: str, origin: Origin | None, *, dynamic: bool = False) -> Cycle | None:
        """Return the cycle that a reference to `path` at `origin` would close, or None.

        Unless `dynamic` is set, the search stops at the nearest file that was included at run time.
        """
        paths, origins = [path], [origin]
        step: TrailLink | None = self
        while step is not None:
            if step.path:
                paths.append(step.path)
                if step.path == path:
                    return Cycle(paths[::-1], origins[::-1])
                origins.append(step.origin)
            if step.dynamic and not dynamic:
                break
            step = step.before
        return None

    def endless(self) -> Cycle | None:
        """Return the cycle that contains this file, if includes have reached the maximum depth."""
        step = self if self.path or self.before is None else self.before
        if self.depth < DEEPEST or step.before is None:
            return None
        return step.before.round_to(step.path, step.origin, dynamic=True)


@dataclass(frozen=True, slots=True)
class Cycle:
    """A chain from a file back to itself: the paths, and where each file refers to the next."""

    paths: list[str]
    origins: list[Origin | None]

    @property
    def names(self) -> list[str]:
        """The paths relative to their common directory."""
        start = os.path.commonpath([os.path.dirname(path) for path in self.paths])  # noqa: PTH120  # text as written
        return [os.path.relpath(path, start) for path in self.paths]
