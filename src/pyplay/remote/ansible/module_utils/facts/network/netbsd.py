"""The network facts of NetBSD."""

from .base import NetworkCollector
from .generic_bsd import GenericBsdIfconfigNetwork


class NetBSDNetwork(GenericBsdIfconfigNetwork):
    """Reads the facts."""

    platform = "NetBSD"


class NetBSDNetworkCollector(NetworkCollector):
    """Collects the facts."""

    _platform = "NetBSD"
    _fact_class = NetBSDNetwork
