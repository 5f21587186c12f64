"""A value that means "not set"."""


class Sentinel:
    """A value that means "not set"; calling the class returns the class."""

    def __new__(cls) -> type:
        """Return the class."""
        return cls
