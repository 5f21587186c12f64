"""The functions that plugins take from it. Any other name loads the hosts' `basic`, which is large."""

# pyright: reportUnknownVariableType=false

from pyplay.base.diagnostics.libraries import install_advice
from pyplay.plugins.api.ansible.module_utils.common.text.converters import *
from pyplay.remote.ansible.module_utils.common.collections import is_iterable as is_iterable
from pyplay.remote.ansible.module_utils.common.process import get_bin_path as get_bin_path
from pyplay.remote.ansible.module_utils.parsing.convert_bool import boolean as boolean


def missing_required_lib(library: str, reason: str | None = None, url: str | None = None) -> str:
    """Return the message for a missing Python library."""
    details = (f", which is needed {reason}" if reason else "") + (f" (see {url})" if url else "")
    advice = install_advice(library)
    return f"Failed to import the required Python library ({library}) on the controller{details}; {advice}"
