"""Facts about the DNS resolver."""

from .._setup import SetupCollector


class DnsFactCollector(SetupCollector, source="dns"):
    """Collects the facts of the subset `dns`."""
