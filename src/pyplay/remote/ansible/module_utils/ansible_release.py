"""Which ansible-core's behaviour this is: what modules compare, not who wrote this."""

from pyplay.remote.module_utils.core_version import COMPATIBLE

__version__ = COMPATIBLE
__author__ = "Ansible, Inc."
__codename__ = "pyplay"
