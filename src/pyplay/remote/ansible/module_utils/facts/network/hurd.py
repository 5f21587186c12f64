"""The network facts of GNU Hurd."""

from .base import Network, NetworkCollector


class HurdPfinetNetwork(Network):
    """Reads the facts."""

    platform = "GNU"


class HurdNetworkCollector(NetworkCollector):
    """Collects the facts."""

    _platform = "GNU"
    _fact_class = HurdPfinetNetwork
