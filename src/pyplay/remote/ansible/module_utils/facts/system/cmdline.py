"""Facts about the kernel's command line."""

from .._setup import SetupCollector


class CmdLineFactCollector(SetupCollector, source="cmdline"):
    """Collects the facts of the subset `cmdline`."""
