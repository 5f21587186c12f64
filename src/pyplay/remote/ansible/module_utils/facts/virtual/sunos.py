"""The virtualization facts of Solaris."""

from .base import Virtual, VirtualCollector


class SunOSVirtual(Virtual):
    """Reads the facts."""

    platform = "SunOS"


class SunOSVirtualCollector(VirtualCollector):
    """Collects the facts."""

    _platform = "SunOS"
    _fact_class = SunOSVirtual
