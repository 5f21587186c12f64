"""Facts about the package manager."""

from pyplay.remote.module_utils.facts import distribution

from .._setup import SetupCollector

PKG_MGRS = [{"path": path, "name": name} for path, name in distribution._MANAGERS]


class PkgMgrFactCollector(SetupCollector, source="pkg_mgr"):
    """Collects the facts of the subset `pkg_mgr`."""


class OpenBSDPkgMgrFactCollector(PkgMgrFactCollector):
    """Collects it on OpenBSD."""

    _platform = "OpenBSD"
