"""A value that means "not set"."""

from typing import Any


class Sentinel:
    """A value that means "not set"; calling the class returns the class."""

    def __new__(cls) -> Any:
        """Return the class."""
        return cls
