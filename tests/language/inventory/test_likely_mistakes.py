"""Inventories that Ansible reads without a word, although they may not mean what they say."""

import pytest

from pyplay.language.inventory.script import run_script
from pyplay.language.inventory.tree import parse_tree
from pyplay.language.inventory.varfiles import VarsFiles


def test_a_script_may_give_children_as_a_mapping(tmp_path):
    script = tmp_path / "hosts.sh"
    script.write_text(
        """#!/bin/sh\necho '{"site": {"children": {"web": {}}}, "web": ["a"], "_meta": {"hostvars": {}}}'"""
    )
    script.chmod(0o755)
    assert list(run_script(str(script), pytest.fail).groups["site"].children) == ["web"]


@pytest.mark.parametrize("key", ["hosts", "children"])
def test_names_without_colons_cause_a_warning(key):
    warnings = []
    parse_tree({"web": {key: "one two"}, "db": {key: "three"}}, "hosts.yml", warnings.append)
    assert [warning.help for warning in warnings] == ["end each name with a colon, as in 'one:'"]


@pytest.mark.parametrize("name", ["all.YML", "all/main.Yaml"])
def test_a_vars_file_with_capitals_in_its_extension_is_named(tmp_path, name):
    path = tmp_path / "group_vars" / name
    path.parent.mkdir(parents=True)
    path.write_text("port: 1")
    (tmp_path / "group_vars/README.md").touch()
    warnings = []
    assert VarsFiles(str(tmp_path), on_warning=warnings.append).group("all") is None
    assert [warning.message.split(" is not read")[0] for warning in warnings] == [str(path)]
