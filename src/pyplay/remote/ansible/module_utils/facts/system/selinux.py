"""The collector of facts about SELinux."""

from pyplay.remote.module_utils.facts import system
from pyplay.remote.module_utils.facts.root import Root

from ..collector import BaseFactCollector


class SelinuxFactCollector(BaseFactCollector):
    """Collects status, mode and policy."""

    name = "selinux"

    def collect(self, module=None, collected_facts=None):
        """Return the facts."""
        return system.selinux(Root())
