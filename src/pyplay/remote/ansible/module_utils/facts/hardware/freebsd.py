"""The hardware facts of FreeBSD."""

from .base import Hardware, HardwareCollector


class FreeBSDHardware(Hardware):
    """Reads the facts."""

    platform = "FreeBSD"


class FreeBSDHardwareCollector(HardwareCollector):
    """Collects the facts."""

    _platform = "FreeBSD"
    _fact_class = FreeBSDHardware
