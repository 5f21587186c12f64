"""The network facts of FreeBSD."""

from .base import NetworkCollector
from .generic_bsd import GenericBsdIfconfigNetwork


class FreeBSDNetwork(GenericBsdIfconfigNetwork):
    """Reads the facts."""

    platform = "FreeBSD"


class FreeBSDNetworkCollector(NetworkCollector):
    """Collects the facts."""

    _platform = "FreeBSD"
    _fact_class = FreeBSDNetwork
