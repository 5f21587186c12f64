"""Facts about systemd."""

from .._setup import SetupCollector


class SystemdFactCollector(SetupCollector, source="systemd"):
    """Collects the facts of the subset `systemd`."""
