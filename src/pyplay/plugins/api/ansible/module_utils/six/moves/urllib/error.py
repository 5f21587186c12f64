"""`urllib.error`, under the name that six uses."""

from urllib import error
lazy from collections.abc import Mapping

lazy from pyplay.plugins.api.run import PluginRun


def members_for(_run: PluginRun) -> Mapping[str, object]:
    """Return all its names, also those that `import *` leaves out."""
    return vars(error)
