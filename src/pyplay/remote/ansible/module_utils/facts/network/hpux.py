"""The network facts of HP-UX."""

from .base import Network, NetworkCollector


class HPUXNetwork(Network):
    """Reads the facts."""

    platform = "HP-UX"


class HPUXNetworkCollector(NetworkCollector):
    """Collects the facts."""

    _platform = "HP-UX"
    _fact_class = HPUXNetwork
