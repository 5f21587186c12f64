"""A block."""

from typing import Any


class Block:
    """Tasks under `block`, `rescue` and `always`."""

    def __init__(self, **attributes: Any) -> None:
        vars(self).update(attributes)

    def get_vars(self) -> dict[str, Any]:
        """Return the `vars` of the blocks around a task."""
        return getattr(self, "vars", {})
