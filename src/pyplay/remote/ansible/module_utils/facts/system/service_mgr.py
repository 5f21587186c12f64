"""Facts about the service manager."""

import os
from typing import Any

from .._setup import SetupCollector
from ..collector import BaseFactCollector  # noqa: F401  # modules import it from here


class ServiceMgrFactCollector(SetupCollector, source="service_mgr"):
    """Collects the facts of the subset `service_mgr`."""

    @staticmethod
    def is_systemd_managed(module: Any) -> bool:
        """Whether systemd is this host's init."""
        return bool(module.get_bin_path("systemctl")) and os.path.isdir("/run/systemd/system")

    @staticmethod
    def is_systemd_managed_offline(module: Any) -> bool:
        """Whether systemd would be this host's init, if the host were booted."""
        return bool(module.get_bin_path("systemctl")) and os.path.realpath("/sbin/init").endswith("/systemd")
