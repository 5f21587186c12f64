"""The hardware facts of HP-UX."""

from .base import Hardware, HardwareCollector


class HPUXHardware(Hardware):
    """Reads the facts."""

    platform = "HP-UX"


class HPUXHardwareCollector(HardwareCollector):
    """Collects the facts."""

    _platform = "HP-UX"
    _fact_class = HPUXHardware
