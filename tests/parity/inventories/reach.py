"""Prints which share of ansible-core's plugin API and inventory the comparisons reach: `make inventory-reach`.

    python -m inventories.reach TRACE [--lines]

TRACE is the file that `REACH` named while the comparisons ran. Statements count as in `random_modules.reach`.
"""

# ruff: noqa: T201  # a command

import ast
import sys
from collections import Counter
from pathlib import Path

from inventories.world import CORES
from random_modules.reach import Reach, listing, statements, summary

OPTIONS = "ensure_type _ensure_type resolve_path get_ini_config_value"
MANAGER = (
    "get_plugin_options get_plugin_options_and_origins get_plugin_vars get_plugin_options_from_var "
    "get_configuration_definition has_configuration_definition get_configuration_definitions _loop_entries "
    "get_config_value get_config_value_and_origin initialize_plugin_configuration_definitions template_default"
)
PLACES = {
    "plugins/inventory/__init__.py": "",
    "plugins/cache/__init__.py": "",
    "plugins/lookup/__init__.py": "",
    "plugins/vars/__init__.py": "",
    "inventory/data.py": "",
    "inventory/host.py": "",
    "inventory/group.py": "",
    "plugins/__init__.py": "AnsiblePlugin _AnsiblePluginInfoMixin get_plugin_class",
    "config/manager.py": OPTIONS + "".join(f" ConfigManager.{name}" for name in MANAGER.split()),
}
"""The files, and in each the classes and functions that count. Without any, all of them count."""


def measure(name, trace):
    path = next(Path(CORES["2.22"]).parent.glob("lib/python*/site-packages/ansible")) / name
    seen = {int(line) for file, line in map(str.split, trace) if file == name}
    scopes = tuple(f"{place}." for place in PLACES[name].split()) or ""
    counted = [lines for scope, lines in statements(ast.parse(path.read_bytes())) if scope.startswith(scopes)]
    missed = [lines[0] for lines in counted if seen.isdisjoint(lines)]
    return Reach(path, len(counted) - len(missed), missed, Counter())


if __name__ == "__main__":
    trace = set(Path(sys.argv[1]).read_text().splitlines())
    reaches = {name: measure(name, trace) for name in PLACES}
    print(*map(listing, reaches.values() if "--lines" in sys.argv else ()), sep="")
    print(summary({name: {"": reach} for name, reach in reaches.items()}))
