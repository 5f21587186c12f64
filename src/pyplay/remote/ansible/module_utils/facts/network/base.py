"""The base classes for network facts."""

from .._setup import PlatformCollector, PlatformFacts


class Network(PlatformFacts):
    """The network facts of one platform."""

    _source = "network"


class NetworkCollector(PlatformCollector, source="network"):
    """Collects network facts."""

    _fact_class = Network
