"""Facts about the process's capabilities."""

from .._setup import SetupCollector


class SystemCapabilitiesFactCollector(SetupCollector, source="caps"):
    """Collects the facts of the subset `caps`."""
