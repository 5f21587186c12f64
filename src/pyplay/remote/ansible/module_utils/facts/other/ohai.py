"""Facts about the host, from Chef."""

from .._setup import ProgramCollector


class OhaiFactCollector(ProgramCollector, source="ohai"):
    """Collects the facts of the subset `ohai`."""
