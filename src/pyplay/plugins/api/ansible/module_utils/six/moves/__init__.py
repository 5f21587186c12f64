"""As on hosts."""

from functools import partial
lazy from collections.abc import Mapping

from pyplay.remote.ansible.module_utils.six import moves
lazy from pyplay.plugins.api.run import PluginRun


def members_for(_run: PluginRun) -> Mapping[str, object]:
    """Return the names that moved. Library modules are imported on first use."""
    return {**vars(moves), "__getattr__": partial(getattr, moves)}
