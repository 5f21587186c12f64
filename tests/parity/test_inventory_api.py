"""What plugins do through the API of inventories, caches, lookups, variables and options equals ansible-core's result.

The cases are in `inventories/api.yml`. `make inventory-reach` gives the share of that API which they reach.
"""

import json
import re
from pathlib import Path

import pytest
import yaml
from agreed import Comparison, contents, rules
from inventories.compare import PASSWORD, Project, differences, without_trust
from inventories.world import CORES, HERE

from pyplay.base.source import vault

pytestmark = [pytest.mark.parity, pytest.mark.needs("ip", "openssl")]

TABLE = yaml.safe_load((Path(__file__).parent / "inventories/api.yml").read_text())
CASES = [
    (name, core) for name, case in TABLE.items() if name[0] != "_" for core in CORES if case.get("only", core) == core
]
OPTIONAL = """
from ansible.plugins.inventory import BaseInventoryPlugin
DOCUMENTATION = {documentation!r}
class InventoryModule(BaseInventoryPlugin):
    NAME = "optional"
"""
LOAD_OPTIONAL = "from ansible.plugins.loader import inventory_loader\noptional = inventory_loader.get('optional')\n"


def project(case):
    files, words, environment = dict(case.get("files", {})), list(case.get("words", [])), case.get("environment", {})
    code = case.get("code", "")
    if "options" in case:
        files["inventory_plugins/optional.py"] = OPTIONAL.format(documentation=f"{{options: {case['options']}}}")
        environment = {"ANSIBLE_INVENTORY_PLUGINS": f"inventory_plugins:{HERE}/plugins", **environment}
        code = LOAD_OPTIONAL + code
    sources = {
        "before": case.get("before"),
        "scripted.yml": _with_keys(case.get("config", ""), f"plugin: scripted\ncode: !unsafe {json.dumps(code)}\n"),
        "then.yml": case.get("then") and _with_keys(case["then"], "plugin: constructed\n"),
    }
    for name, text in sources.items():
        if text and (name != "scripted.yml" or "ANSIBLE_INVENTORY_PLUGINS" not in case.get("environment", {})):
            files[name] = text
            words += ["-i", name]
    return Project(
        {name: re.sub(r"VAULT\((.*?)\)", _vaulted, text) for name, text in files.items()}, words, environment
    )


def _with_keys(config, lines):
    return lines + (f"<<: {config}" if config.startswith("{") else config)


def _vaulted(match):
    return f"!vault {json.dumps(vault.encrypt(match[1].encode(), PASSWORD))}"


@pytest.mark.gate_cases(
    "a host joins and leaves groups-2.22",
    "a host joins and leaves groups-2.16",
    "groups are nested deeply-2.22",
    "groups are nested deeply-2.16",
)
@pytest.mark.parametrize(("name", "core"), CASES)
def test_a_case(world, tmp_path, name, core):
    case, compat = TABLE[name], core if core == "2.16" else ""
    drawn, runs = project(case), case.get("runs", 1)
    ours, we_said = drawn.outcomes(world, "pyplay", tmp_path / "project", runs=runs, compat=compat)
    facts = (
        repr((case, ours)).replace(str(tmp_path), "@"),
        contents(HERE / "plugins"),
        rules(differences, without_trust),
    )
    comparison = Comparison(CORES[core], *facts)
    if comparison.has_agreed:
        return
    theirs, they_said = drawn.outcomes(world, core, tmp_path / "project", runs=runs)
    assert (theirs[-1].inventory is None) == case.get("fails", False), they_said
    found = differences(without_trust(ours), without_trust(theirs)) if compat else differences(ours, theirs)
    assert not found, "\n".join([*found, they_said, we_said])
    comparison.agrees()
