"""Facts about SELinux."""

from .._setup import SetupCollector
from ..collector import BaseFactCollector  # noqa: F401  # modules import it from here

HAVE_SELINUX = True
SELINUX_MODE_DICT = {1: "enforcing", 0: "permissive", -1: "disabled"}


class SelinuxFactCollector(SetupCollector, source="selinux"):
    """Collects the facts of the subset `selinux`."""
