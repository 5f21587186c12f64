"""`urllib.request`, under the name that six uses."""

from __future__ import annotations

from typing import TYPE_CHECKING
from urllib import request

if TYPE_CHECKING:
    from collections.abc import Mapping

    from pyplay.plugins.api.run import PluginRun


def members_for(_run: PluginRun) -> Mapping[str, object]:
    """Return all its names, also those that `import *` leaves out."""
    return vars(request)
