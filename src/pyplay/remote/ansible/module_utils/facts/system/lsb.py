"""Facts about the Linux Standard Base release."""

from .._setup import SetupCollector


class LSBFactCollector(SetupCollector, source="lsb"):
    """Collects the facts of the subset `lsb`."""
