"""A cache holds what a host made up. It replaces no variable, names no path, and never becomes an inventory."""

from __future__ import annotations

import json
from typing import TYPE_CHECKING, Any

import pytest

from pyplay.base.source.json_cache import JsonCache
from pyplay.base.source.name_facts import CHECKED
from pyplay.plugins.api.inventory_cache import InventoryCache

if TYPE_CHECKING:
    from pathlib import Path

    from command_line import CommandLine

CACHE = {"ANSIBLE_CACHE_PLUGIN": "jsonfile", "ANSIBLE_CACHE_PLUGIN_CONNECTION": "cache"}
POISON = {"listed": "host", "fresh": "host", "ansible_os_family": "../x", "ansible_kernel": "6", CHECKED: True}
SHOW = (
    "- debug: {msg: \"seen {{ listed }} {{ fresh }} {{ ansible_os_family | default('none') }} {{ ansible_kernel }}\"}\n"
)


@pytest.mark.long
@pytest.mark.parametrize(
    ("name", "content"),
    [
        ("localhost", POISON),
        ("s1_localhost", {"__payload__": json.dumps({"__ansible_type": "_AnsibleTaggedDict", "value": POISON})}),
    ],
)
def test_facts_that_pyplay_did_not_check_are_checked_when_read(pyplay: CommandLine, name: str, content: Any) -> None:
    pyplay.write({f"cache/{name}": json.dumps(content), "group_vars/all": "listed: user"})
    assert "seen user host none 6" in pyplay.play(SHOW + "- set_fact: {other: 1, cacheable: true}", **CACHE).out
    assert "seen user host none 6" in pyplay.play(SHOW + "- set_fact: {listed: mine, cacheable: true}", **CACHE).out
    assert "seen mine host none 6" in pyplay.play(SHOW, **CACHE).out


@pytest.mark.long
def test_facts_do_not_pile_up_over_many_runs(pyplay: CommandLine) -> None:
    task = "- set_fact: {NAME: \"{{ 'x' * 40000 }}\", cacheable: true}"
    runs = [pyplay.play(task.replace("NAME", name), PYPLAY_MAX_HOST_DATA="1", **CACHE) for name in "abc"]
    assert ["no longer cached" in run.err for run in runs] == [False, True, False]


@pytest.mark.long
def test_the_inventory_command_shows_cached_facts_as_a_run_sees_them(pyplay: CommandLine) -> None:
    def shown(*words: str, **environ: str) -> Any:
        return json.loads(pyplay("inventory", "-ihosts", "--host=web", *words, **CACHE, **environ).out)

    cached = {"__payload__": json.dumps(POISON | {"ansible_connection": "local"})}
    pyplay.write({"cache/s1_web": json.dumps(cached), "hosts": "web listed=user ansible_kernel=5"})
    assert shown() == {"listed": "user", "fresh": "host", "ansible_kernel": "6"}
    listed = json.loads(pyplay("inventory", "-ihosts", "--list", **CACHE).out)["_meta"]["hostvars"]["web"]
    assert listed["fresh"] == {"__ansible_unsafe": "host"}, "a fact must not become a template"
    assert shown("-eansible_kernel=7")["ansible_kernel"] == "7"
    assert shown("--export") == {"listed": "user", "ansible_kernel": 5}
    assert shown(ANSIBLE_INJECT_FACT_VARS="0") == {"listed": "user", "ansible_kernel": 5, "ansible_local": {}}


def test_an_inventory_plugin_never_gets_the_facts_of_a_host_named_like_its_key(tmp_path: Path) -> None:
    files = JsonCache(str(tmp_path))
    files.save("cloud_0123456789", {"hosts": [], CHECKED: True})
    assert "cloud_0123456789" not in InventoryCache(files)
