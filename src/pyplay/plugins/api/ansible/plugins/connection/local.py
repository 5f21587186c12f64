"""`local`, for plugins that derive from it. pyplay's own local connection does not use it."""

from pyplay.plugins.api.connection_programs import ProgramConnection


class Connection(ProgramConnection):
    """Runs commands on the controller."""

    transport = "local"

    def _argv_for(self, command: str) -> list[str]:
        return ["/bin/sh", "-c", command]
