"""Facts about the iSCSI initiator."""

from .._setup import SetupCollector


class IscsiInitiatorNetworkCollector(SetupCollector, source="iscsi"):
    """Collects the facts of the subset `iscsi`."""
