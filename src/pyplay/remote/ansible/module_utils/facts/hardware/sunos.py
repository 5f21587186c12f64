"""The hardware facts of Solaris."""

from .base import Hardware, HardwareCollector


class SunOSHardware(Hardware):
    """Reads the facts."""

    platform = "SunOS"


class SunOSHardwareCollector(HardwareCollector):
    """Collects the facts."""

    _platform = "SunOS"
    _fact_class = SunOSHardware
