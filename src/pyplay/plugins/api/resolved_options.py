"""The base of the plugins in a network device's session."""

from collections.abc import Mapping
from typing import Any

from pyplay.plugins.api.ansible.plugins import AnsiblePlugin


class ResolvedOptions(AnsiblePlugin):
    """A plugin whose options are resolved for each task, before it gets them."""

    def set_options(
        self, task_keys: Any = None, var_options: Any = None, direct: Mapping[str, Any] | None = None
    ) -> None:
        """Take from `direct` the options that the plugin documents."""
        del task_keys, var_options
        self._options.update((name, value) for name, value in (direct or {}).items() if name in self.option_definitions)
