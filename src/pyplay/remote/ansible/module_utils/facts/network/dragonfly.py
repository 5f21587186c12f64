"""The network facts of DragonFly."""

from .base import NetworkCollector
from .generic_bsd import GenericBsdIfconfigNetwork


class DragonFlyNetwork(GenericBsdIfconfigNetwork):
    """Reads the facts."""

    platform = "DragonFly"


class DragonFlyNetworkCollector(NetworkCollector):
    """Collects the facts."""

    _platform = "DragonFly"
    _fact_class = DragonFlyNetwork
