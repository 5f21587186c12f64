"""The virtualization facts of OpenBSD."""

from .base import Virtual, VirtualCollector
from .sysctl import VirtualSysctlDetectionMixin


class OpenBSDVirtual(Virtual, VirtualSysctlDetectionMixin):
    """Reads the facts."""

    platform = "OpenBSD"


class OpenBSDVirtualCollector(VirtualCollector):
    """Collects the facts."""

    _platform = "OpenBSD"
    _fact_class = OpenBSDVirtual
