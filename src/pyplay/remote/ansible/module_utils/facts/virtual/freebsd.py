"""The virtualization facts of FreeBSD."""

from .base import Virtual, VirtualCollector
from .sysctl import VirtualSysctlDetectionMixin


class FreeBSDVirtual(Virtual, VirtualSysctlDetectionMixin):
    """Reads the facts."""

    platform = "FreeBSD"


class FreeBSDVirtualCollector(VirtualCollector):
    """Collects the facts."""

    _platform = "FreeBSD"
    _fact_class = FreeBSDVirtual
