"""The base of netconf plugins, which know a platform's operations."""

from typing import Any

from pyplay.plugins.api.resolved_options import ResolvedOptions


class NetconfBase(ResolvedOptions):
    """Plugins derive from the subclass in `ansible.netcommon`, which has the standard operations."""

    def __init__(self, connection: Any) -> None:
        self._connection = connection

    @property
    def m(self) -> Any:
        """The session's ncclient manager."""
        return self._connection.manager
