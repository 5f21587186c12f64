"""The hardware facts of DragonFly."""

from .base import HardwareCollector
from .freebsd import FreeBSDHardware


class DragonFlyHardwareCollector(HardwareCollector):
    """Collects the facts."""

    _platform = "DragonFly"
    _fact_class = FreeBSDHardware
