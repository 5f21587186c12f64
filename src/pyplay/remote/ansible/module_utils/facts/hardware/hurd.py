"""The hardware facts of GNU Hurd."""

from .base import HardwareCollector
from .linux import LinuxHardware


class HurdHardware(LinuxHardware):
    """Reads the facts."""

    platform = "GNU"


class HurdHardwareCollector(HardwareCollector):
    """Collects the facts."""

    _platform = "GNU"
    _fact_class = HurdHardware
