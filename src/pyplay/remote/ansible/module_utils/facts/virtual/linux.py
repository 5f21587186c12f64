"""The virtualization facts of Linux."""

from .base import Virtual, VirtualCollector


class LinuxVirtual(Virtual):
    """Reads the facts."""

    platform = "Linux"


class LinuxVirtualCollector(VirtualCollector):
    """Collects the facts."""

    _platform = "Linux"
    _fact_class = LinuxVirtual
