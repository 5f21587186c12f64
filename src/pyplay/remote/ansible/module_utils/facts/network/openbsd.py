"""The network facts of OpenBSD."""

from .base import NetworkCollector
from .generic_bsd import GenericBsdIfconfigNetwork


class OpenBSDNetwork(GenericBsdIfconfigNetwork):
    """Reads the facts."""

    platform = "OpenBSD"


class OpenBSDNetworkCollector(NetworkCollector):
    """Collects the facts."""

    _platform = "OpenBSD"
    _fact_class = OpenBSDNetwork
