"""The `constructed` inventory plugin, which adds groups and variables to the hosts from earlier sources.

Source: the documentation of Ansible's `constructed` inventory plugin.
"""

from typing import Any

from pyplay.base.source.combining import combine_layers
from pyplay.base.source.paths import suffix
from pyplay.plugins.api.ansible.inventory.helpers import sort_groups
from pyplay.plugins.api.ansible.plugins.inventory import BaseInventoryPlugin, Constructable
lazy from pyplay.plugins.api.members import Host

DOCUMENTATION = {
    "extends_documentation_fragment": ["constructed"],
    "options": {"use_vars_plugins": {"type": "bool", "default": False}, "keyed_groups": {"type": "raw"}},
}


class InventoryModule(BaseInventoryPlugin, Constructable):
    """Applies `compose`, `groups` and `keyed_groups` to each host."""

    NAME = "constructed"

    def verify_file(self, path: str) -> bool:
        """Whether `path` may be a configuration."""
        extensions = self.loader.context.settings.yaml_valid_extensions
        return super().verify_file(path) and suffix(path) in ("", ".config", *extensions)

    def parse(self, inventory: Any, loader: Any, path: Any, cache: bool = False) -> None:
        """Construct the variables and groups. Raises AuthorError."""
        super().parse(inventory, loader, path, cache)
        self._read_config_data(path)
        context, constructor, strict = loader.context, self._pyplay_constructor, self.get_option("strict")
        for name, host in list(inventory.hosts.items()):
            inventory.add_host(name)
            facts, drops = context.cached_facts(name), constructor.drops  # a host's words replace no variable
            variables = {**facts, **self.get_all_host_vars(host)}
            self._set_composite_vars(self.get_option("compose"), variables, name, strict)
            variables = {**facts, **self.get_all_host_vars(host)}
            self._add_host_to_composed_groups(self.get_option("groups"), variables, name, strict, fetch_hostvars=False)
            keys = self.get_option("keyed_groups")
            self._add_host_to_keyed_groups(keys, variables, name, strict, fetch_hostvars=False)
            if constructor.drops > drops and context.settings.fact_caching != "memory" and not facts:
                lack = f"could not construct everything for {name}, which has no cached facts"
                context.inventory.incomplete[path] = lack

    def get_all_host_vars(self, host: Host, *_: Any) -> dict[str, Any]:
        """Return the variables that expressions see for `host`."""
        return self._combined([self._group_vars(host.get_groups()), host.get_vars(), self._from_plugins([host])])

    def _group_vars(self, groups: list[Any]) -> dict[str, Any]:
        groups = sort_groups(groups)
        return self._combined([*(group.vars for group in groups), self._from_plugins(groups)])

    def _from_plugins(self, members: list[Any]) -> dict[str, Any]:
        return self.loader.vars_of(members) if self.get_option("use_vars_plugins") else {}

    def _combined(self, layers: list[Any]) -> dict[str, Any]:
        return combine_layers(layers, merging=self.loader.context.inventory.merging)
