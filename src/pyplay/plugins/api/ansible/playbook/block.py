"""A block."""

from __future__ import annotations

from types import SimpleNamespace
from typing import Any


class Block(SimpleNamespace):
    """Tasks under `block`, `rescue` and `always`."""

    def get_vars(self) -> dict[str, Any]:
        """Return the `vars` of the blocks around a task."""
        return getattr(self, "vars", {})
