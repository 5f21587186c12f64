"""Facts about Fibre Channel."""

from .._setup import SetupCollector


class FcWwnInitiatorFactCollector(SetupCollector, source="fibre_channel_wwn"):
    """Collects the facts of the subset `fibre_channel_wwn`."""
