"""The options of the command line."""

lazy from collections.abc import Mapping

from pyplay.plugins.api.command_line import command_line
lazy from pyplay.plugins.api.run import PluginRun


def members_for(run: PluginRun) -> Mapping[str, object]:
    """Return `CLIARGS`."""
    return {"CLIARGS": command_line(run.options, run.settings) if run.options else {"verbosity": run.verbosity}}
