"""An inventory plugin that runs the Python code of its configuration. `see` notes values in a variable of `all`."""

from collections.abc import Mapping

from ansible.errors import AnsibleError
from ansible.plugins.inventory import BaseFileInventoryPlugin, Cacheable, Constructable

DOCUMENTATION = """
name: scripted
short_description: runs code
extends_documentation_fragment: [constructed, inventory_cache]
options:
  plugin: {description: x, required: true}
  code: {description: x, default: ""}
"""


def shown(value):
    """Return `value` as text, in which subclasses look like their built-in types."""
    if isinstance(value, Mapping):
        return "{" + ", ".join(f"{shown(key)}: {shown(member)}" for key, member in value.items()) + "}"
    if isinstance(value, (list, tuple, set)):
        return "[" + ", ".join((sorted if isinstance(value, set) else list)(map(shown, value))) + "]"
    if isinstance(value, str):
        return repr(value[:].encode().decode())
    return str(value) if not hasattr(value, "isoformat") else f"<{value.isoformat()}>"


class InventoryModule(BaseFileInventoryPlugin, Constructable, Cacheable):
    NAME = "scripted"

    def parse(self, inventory, loader, path, *, cache=True):
        super().parse(inventory, loader, path, cache)
        config, seen = self._read_config_data(path), []

        def see(*values):
            seen.append(" ".join(map(shown, values)).replace("{{", "(("))

        def attempt(function, *args, **named):
            try:
                see(function(*args, **named))
            except (AnsibleError, KeyError) as error:
                see("KeyError" if isinstance(error, KeyError) else "AnsibleError")

        def construct(name, variables):
            inventory.add_host(name)
            strict = self.get_option("strict")
            self._set_composite_vars(self.get_option("compose"), variables, name, strict)
            self._add_host_to_composed_groups(self.get_option("groups"), variables, name, strict)
            self._add_host_to_keyed_groups(self.get_option("keyed_groups"), variables, name, strict)

        names = {"self": self, "inventory": inventory, "loader": loader, "path": path, "cache": cache, "config": config}
        exec(
            str(self.get_option("code")), {**globals(), **names, "see": see, "attempt": attempt, "construct": construct}
        )
        inventory.set_variable("all", "seen", seen)
