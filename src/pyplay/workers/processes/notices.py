"""Collect warnings in a process that cannot print them."""

from __future__ import annotations

from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from collections.abc import Callable

    from pyplay.diagnostics.model import Diagnostic


class Notices:
    """A warning callback that buffers until a listener is attached."""

    def __init__(self) -> None:
        self._waiting: list[Diagnostic] = []
        self._tell: Callable[[Diagnostic], object] | None = None

    def __call__(self, diagnostic: Diagnostic) -> None:
        """Forward or buffer a warning."""
        if self._tell is None:
            self._waiting.append(diagnostic)
        else:
            self._tell(diagnostic)

    def listen(self, tell: Callable[[Diagnostic], object]) -> None:
        """Send the buffered warnings, and all later ones, to `tell`, which may be called from any thread."""
        self._tell = tell
        waiting, self._waiting = self._waiting, []
        for diagnostic in waiting:
            tell(diagnostic)
