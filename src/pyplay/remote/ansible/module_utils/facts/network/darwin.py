"""The network facts of macOS."""

from .base import NetworkCollector
from .generic_bsd import GenericBsdIfconfigNetwork


class DarwinNetwork(GenericBsdIfconfigNetwork):
    """Reads the facts."""

    platform = "Darwin"


class DarwinNetworkCollector(NetworkCollector):
    """Collects the facts."""

    _platform = "Darwin"
    _fact_class = DarwinNetwork
