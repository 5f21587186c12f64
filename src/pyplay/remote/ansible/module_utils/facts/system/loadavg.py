"""Facts about the load."""

from .._setup import SetupCollector


class LoadAvgFactCollector(SetupCollector, source="loadavg"):
    """Collects the facts of the subset `loadavg`."""
