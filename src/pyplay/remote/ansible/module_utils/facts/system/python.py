"""Facts about the Python interpreter."""

import importlib.util

from .._setup import SetupCollector

HAS_SSLCONTEXT = importlib.util.find_spec("_ssl") is not None


class PythonFactCollector(SetupCollector, source="python"):
    """Collects the facts of the subset `python`."""
