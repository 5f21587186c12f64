"""The network facts of Linux."""

from pyplay.remote.module_utils.facts import ethtool
from pyplay.remote.module_utils.facts.root import Root

from .base import Network, NetworkCollector


class LinuxNetwork(Network):
    """Reads the facts."""

    platform = "Linux"

    def get_default_interfaces(self, ip_path: str, collected_facts: object = None) -> tuple:
        """Return the interfaces of the default routes, for IPv4 and IPv6."""
        facts = self.populate()
        return facts["default_ipv4"], facts["default_ipv6"]

    def get_locally_reachable_ips(self, ip_path: str) -> dict:
        """Return the host's own addresses and ranges."""
        return self.populate()["locally_reachable_ips"]

    def get_ethtool_data(self, device: str) -> dict:
        """Return what ethtool reports about an interface."""
        return ethtool.collect(Root(), device)


class LinuxNetworkCollector(NetworkCollector):
    """Collects the facts."""

    _platform = "Linux"
    _fact_class = LinuxNetwork
