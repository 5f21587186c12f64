"""Facts about the host, from Puppet."""

from .._setup import ProgramCollector


class FacterFactCollector(ProgramCollector, source="facter"):
    """Collects the facts of the subset `facter`."""
