"""`host_group_vars`, for plugins that derive from it."""

from typing import Any

from pyplay.plugins.api.ansible.plugins.vars import BaseVarsPlugin
from pyplay.plugins.api.members import Host


class VarsModule(BaseVarsPlugin):
    """`host_group_vars`, for plugins that derive from it to read another directory."""

    REQUIRES_ENABLED = True

    def get_vars(self, loader: Any, path: str, entities: Any, cache: Any = None) -> dict[str, Any]:
        """Return the variables of `entities` (hosts or groups), read from `host_vars` or `group_vars` in `path`."""
        del cache
        super().get_vars(loader, path, entities)
        variables: dict[str, Any] = {}
        for entity in [entities] if hasattr(entities, "name") else entities:
            folder = "host_vars" if isinstance(entity, Host) else "group_vars"
            for file in loader.find_vars_files(f"{self._basedir}/{folder}", entity.name):
                variables.update(loader.load_from_file(file, trusted_as_template=True) or {})
        return variables
