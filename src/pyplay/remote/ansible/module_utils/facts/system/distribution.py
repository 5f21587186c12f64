"""Facts about the distribution."""

from typing import Any

from pyplay.remote.module_utils.facts import distribution
from pyplay.remote.module_utils.facts.root import Root

from .._setup import SetupCollector
from ..collector import BaseFactCollector  # noqa: F401  # modules import it from here


class DistributionFactCollector(SetupCollector, source="distribution"):
    """Collects the facts of the subset `distribution`."""


class Distribution:
    """Identifies the operating system."""

    OS_FAMILY = {name: family for name, family in distribution.KNOWN.values() if name}
    OS_FAMILY_MAP = {}
    for _name, _family in OS_FAMILY.items():
        OS_FAMILY_MAP.setdefault(_family, []).append(_name)

    def __init__(self, module: Any) -> None:
        self.module = module

    def get_distribution_facts(self) -> dict:
        """Return the name, version, release and family."""
        return distribution.collect(Root())


class DistributionFiles:
    """Identifies a Linux distribution from its release files."""

    def __init__(self, module: Any) -> None:
        self.module = module

    def process_dist_files(self) -> dict:
        """Return the name, version and release."""
        return {name: value for name, value in distribution.collect(Root()).items() if name != "os_family"}


def get_uname(module: Any, flags: Any = "-v") -> "str | None":
    """Return the output of `uname` with `flags`, which is a string or a list, or None if it fails."""
    status, output, _ = module.run_command(["uname", *(flags.split() if isinstance(flags, str) else flags)])
    return None if status else output
