"""Facts about the SSH host keys."""

from .._setup import SetupCollector


class SshPubKeyFactCollector(SetupCollector, source="ssh_pub_keys"):
    """Collects the facts of the subset `ssh_pub_keys`."""
