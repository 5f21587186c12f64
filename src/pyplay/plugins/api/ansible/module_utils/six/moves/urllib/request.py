"""`urllib.request`, under the name that six uses."""

from urllib import request
lazy from collections.abc import Mapping

lazy from pyplay.plugins.api.run import PluginRun


def members_for(_run: PluginRun) -> Mapping[str, object]:
    """Return all its names, also those that `import *` leaves out."""
    return vars(request)
