"""The network facts of the platforms that have BSD's `ifconfig`."""

from .base import Network


class GenericBsdIfconfigNetwork(Network):
    """Reads the facts."""

    platform = "Generic_BSD_Ifconfig"
