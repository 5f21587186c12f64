"""The virtualization facts of HP-UX."""

from .base import Virtual, VirtualCollector


class HPUXVirtual(Virtual):
    """Reads the facts."""

    platform = "HP-UX"


class HPUXVirtualCollector(VirtualCollector):
    """Collects the facts."""

    _platform = "HP-UX"
    _fact_class = HPUXVirtual
