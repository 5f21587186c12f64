"""The virtualization facts of NetBSD."""

from .base import Virtual, VirtualCollector
from .sysctl import VirtualSysctlDetectionMixin


class NetBSDVirtual(Virtual, VirtualSysctlDetectionMixin):
    """Reads the facts."""

    platform = "NetBSD"


class NetBSDVirtualCollector(VirtualCollector):
    """Collects the facts."""

    _platform = "NetBSD"
    _fact_class = NetBSDVirtual
