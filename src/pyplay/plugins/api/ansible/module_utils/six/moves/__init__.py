"""As on hosts."""

from __future__ import annotations

from functools import partial
from typing import TYPE_CHECKING

from pyplay.remote.ansible.module_utils.six import moves

if TYPE_CHECKING:
    from collections.abc import Mapping

    from pyplay.plugins.api.run import PluginRun


def members_for(_run: PluginRun) -> Mapping[str, object]:
    """Return the names that moved. Library modules are imported on first use."""
    return {**vars(moves), "__getattr__": partial(getattr, moves)}
