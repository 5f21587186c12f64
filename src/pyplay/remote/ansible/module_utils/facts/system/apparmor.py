"""Facts about AppArmor."""

from .._setup import SetupCollector


class ApparmorFactCollector(SetupCollector, source="apparmor"):
    """Collects the facts of the subset `apparmor`."""
