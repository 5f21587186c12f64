"""The virtualization facts of DragonFly."""

from .base import VirtualCollector
from .freebsd import FreeBSDVirtual


class DragonFlyVirtualCollector(VirtualCollector):
    """Collects the facts."""

    _platform = "DragonFly"
    _fact_class = FreeBSDVirtual
