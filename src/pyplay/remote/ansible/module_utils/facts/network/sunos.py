"""The network facts of Solaris."""

from .base import NetworkCollector
from .generic_bsd import GenericBsdIfconfigNetwork


class SunOSNetwork(GenericBsdIfconfigNetwork):
    """Reads the facts."""

    platform = "SunOS"


class SunOSNetworkCollector(NetworkCollector):
    """Collects the facts."""

    _platform = "SunOS"
    _fact_class = SunOSNetwork
