"""The network facts of AIX."""

from .base import NetworkCollector
from .generic_bsd import GenericBsdIfconfigNetwork


class AIXNetwork(GenericBsdIfconfigNetwork):
    """Reads the facts."""

    platform = "AIX"


class AIXNetworkCollector(NetworkCollector):
    """Collects the facts."""

    _platform = "AIX"
    _fact_class = AIXNetwork
