"""The hardware facts of AIX."""

from .base import Hardware, HardwareCollector


class AIXHardware(Hardware):
    """Reads the facts."""

    platform = "AIX"


class AIXHardwareCollector(HardwareCollector):
    """Collects the facts."""

    _platform = "AIX"
    _fact_class = AIXHardware
