"""Facts about FIPS mode."""

from .._setup import SetupCollector


class FipsFactCollector(SetupCollector, source="fips"):
    """Collects the facts of the subset `fips`."""
