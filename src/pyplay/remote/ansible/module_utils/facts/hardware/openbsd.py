"""The hardware facts of OpenBSD."""

from .base import Hardware, HardwareCollector


class OpenBSDHardware(Hardware):
    """Reads the facts."""

    platform = "OpenBSD"


class OpenBSDHardwareCollector(HardwareCollector):
    """Collects the facts."""

    _platform = "OpenBSD"
    _fact_class = OpenBSDHardware
