"""The hardware facts of macOS."""

from .base import Hardware, HardwareCollector


class DarwinHardware(Hardware):
    """Reads the facts."""

    platform = "Darwin"


class DarwinHardwareCollector(HardwareCollector):
    """Collects the facts."""

    _platform = "Darwin"
    _fact_class = DarwinHardware
