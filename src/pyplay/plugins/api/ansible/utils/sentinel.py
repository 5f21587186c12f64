"""The same as `ansible.module_utils.common.sentinel`."""

from pyplay.plugins.api.ansible.module_utils.common.sentinel import Sentinel as Sentinel
