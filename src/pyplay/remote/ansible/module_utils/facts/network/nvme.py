"""Facts about the NVMe initiator."""

from .._setup import SetupCollector


class NvmeInitiatorNetworkCollector(SetupCollector, source="nvme"):
    """Collects the facts of the subset `nvme`."""
