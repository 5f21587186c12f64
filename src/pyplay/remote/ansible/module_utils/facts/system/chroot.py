"""Facts about the root directory."""

from .._setup import SetupCollector


class ChrootFactCollector(SetupCollector, source="chroot"):
    """Collects the facts of the subset `chroot`."""


def is_chroot(module: object = None) -> bool:
    """Whether this process runs in a chroot."""
    return ChrootFactCollector().collect(module)["is_chroot"]
