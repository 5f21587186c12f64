"""The version of ansible-core that pyplay claims to be."""

from __future__ import annotations

from typing import TYPE_CHECKING

from pyplay.base.config.settings import Settings

if TYPE_CHECKING:
    from collections.abc import Mapping

    from pyplay.plugins.api.run import PluginRun


def members_for(run: PluginRun) -> Mapping[str, object]:
    """Return the version that the settings name."""
    return {"__version__": getattr(run.settings, "compatible_version", Settings().compatible_version)}
