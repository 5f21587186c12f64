"""The version of ansible-core that pyplay claims to be."""

lazy from collections.abc import Mapping

from pyplay.base.config.settings import Settings
lazy from pyplay.plugins.api.run import PluginRun


def members_for(run: PluginRun) -> Mapping[str, object]:
    """Return the version that the settings name."""
    return {"__version__": getattr(run.settings, "compatible_version", Settings().compatible_version)}
