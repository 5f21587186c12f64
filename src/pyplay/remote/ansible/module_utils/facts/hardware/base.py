"""The base classes for hardware facts."""

from .._setup import PlatformCollector, PlatformFacts


class Hardware(PlatformFacts):
    """The hardware facts of one platform."""

    _source = "hardware"


class HardwareCollector(PlatformCollector, source="hardware"):
    """Collects hardware facts."""

    _fact_class = Hardware
