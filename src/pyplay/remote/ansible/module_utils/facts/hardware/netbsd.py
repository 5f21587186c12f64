"""The hardware facts of NetBSD."""

from .base import Hardware, HardwareCollector


class NetBSDHardware(Hardware):
    """Reads the facts."""

    platform = "NetBSD"


class NetBSDHardwareCollector(HardwareCollector):
    """Collects the facts."""

    _platform = "NetBSD"
    _fact_class = NetBSDHardware
