"""The same as `ansible.module_utils.common.text.converters`."""

from pyplay.plugins.api.ansible.module_utils.common.text.converters import *
