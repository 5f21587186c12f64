"""As on hosts."""

from pyplay.remote.ansible.module_utils.common.sentinel import Sentinel as Sentinel
