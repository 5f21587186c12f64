"""What a scope says about a variable besides its value, and which reads it logs."""

import pytest

from pyplay.base.config.settings import Settings
from pyplay.base.diagnostics.model import Origin
from pyplay.base.source import read_log
from pyplay.base.source.read_log import Read, logged_in
from pyplay.base.source.text import Trusted
from pyplay.language.variables.log import Delta
from pyplay.language.variables.scope import MISSING
from pyplay.language.variables.store import UNEXPECTED_PREFIX


def scope_of(world, host="h1", **layers):
    """Return a scope in which each of `layers` has the given variables."""
    for layer, values in layers.items():
        if layer == "extra":
            world.extra_vars.update(values)
        elif layer in ("play", "task"):
            getattr(world, layer).vars = values
        elif layer == "inventory":
            world.inventory.add_host("h1", (), values)
        elif layer == "settings":
            world.settings = Settings(**values)
        else:
            world.write("" if layer in ("prompts", "vars_files") else "h1", layer, **values)
    return world.manager.scope(host, world.play, world.task)


def reads_of(function, *args):
    reads = set()
    logged_in(reads, function, *args)
    return reads


def sources_of(scope, name):
    return {read.source for read in reads_of(scope.get, name) if read[:2] == (read_log.VARIABLE, name)}


MERGE = {"hash_behaviour": "merge"}


@pytest.mark.parametrize(("layers", "value", "without_facts"), [
    ({}, MISSING, MISSING),
    ({"facts": {"v": 1}}, 1, MISSING),
    ({"facts": {"v": 1, UNEXPECTED_PREFIX + "v": True}}, 1, MISSING),
    ({"facts": {"v": 1, UNEXPECTED_PREFIX + "v": True}, "inventory": {"v": 2}}, 2, 2),
    ({"facts": {"v": 1}, "inventory": {"v": 2}, "play": {"other": 3}}, 1, 2),
    ({"facts": {"v": 1}, "settings": {"inject_facts_as_vars": False}}, MISSING, MISSING),
    ({"settings": MERGE}, MISSING, MISSING),
    ({"settings": MERGE, "task": {"v": {"a": 1}}, "facts": {"v": {"b": 2}}, "inventory": {"v": {"a": 0, "c": 3}}},
     {"a": 1, "b": 2, "c": 3}, {"a": 1, "c": 3}),
    ({"settings": MERGE, "task": {"v": {"a": 1}}, "facts": {"v": 0}, "inventory": {"v": {"c": 3}}},
     {"a": 1}, {"a": 1, "c": 3}),
    ({"settings": MERGE, "task": {"v": [1]}, "inventory": {"v": {"c": 3}}}, [1], [1]),
])  # fmt: skip
def test_a_value_with_and_without_facts(world, layers, value, without_facts):
    scope = scope_of(world, **layers)
    assert (scope.get("v"), scope.find_without_facts("v")) == (value, without_facts)


@pytest.mark.parametrize(("layers", "name", "is_fact"), [
    ({"facts": {"v": 1}}, "v", True),
    ({"facts": {"v": 1, UNEXPECTED_PREFIX + "v": True}}, "v", True),
    ({"facts": {"v": 1}, "play": {"v": 2}}, "v", False),
    ({"facts": {"v": {}}, "play": {"v": {}}}, "v", False),
    ({"facts": {"v": {}}, "play": {"v": {}}, "settings": MERGE}, "v", True),
    ({"facts": {"v": {}}, "play": {"v": 2}, "settings": MERGE}, "v", False),
    ({"play": {"v": {}}, "settings": MERGE}, "v", False),
    ({"facts": {"groups": {}}, "settings": MERGE}, "groups", False),
    ({"facts": {"v": 1}, "settings": {"inject_facts_as_vars": False}}, "v", False),
])  # fmt: skip
def test_whether_a_value_is_a_fact(world, layers, name, is_fact):
    scope = scope_of(world, **layers)
    assert scope.is_fact(name) == scope.is_injected(name) == is_fact
    assert not world.manager.scope(None, world.play).is_fact(name)


def test_a_fact_counts_as_injected_only_while_the_setting_is_not_given(world):
    scope = scope_of(world, facts={"v": 1}, settings={"origins": {"inject_facts_as_vars": Origin("ansible.cfg")}})
    assert (scope.is_fact("v"), scope.is_injected("v")) == (True, False)


@pytest.mark.parametrize("injects", [True, False])
def test_which_names_are_set_and_by_whom(world, injects):
    scope = scope_of(
        world,
        settings={"inject_facts_as_vars": injects},
        extra={"extra": 1},
        set_facts={"set": 1},
        play={"play": 1, "extra": 2, "unasked": 1},
        facts={"fact": 1, "ansible_connection": "local"},
        inventory={"inventory": 1, "same": 1},
    )
    asked = frozenset({"extra", "set", "play", "fact", "ansible_connection", "inventory", "same", "none"})
    facts = {"fact"} if injects else set()
    assert scope.defined(asked) == {"extra", "set", "play", "inventory", "same"} | facts
    assert world.manager.scope(None, world.play).defined(asked) == {"extra", "play"}
    assert scope.above_facts(asked) == {"extra", "set", "play"}
    assert scope.set_by_playbook(asked) == {"set", "play"}
    world.store.apply(Delta("", "inventory", {"add_host": {"name": "h1", "vars": {"inventory": 2, "same": 1, "b": 1}}}))
    assert scope.set_by_playbook(asked) == {"set", "play", "inventory"}


def test_all_names_are_listed(world):
    scope = scope_of(world, play={"own": 1, "role_name": 1}, facts={"fact": 1, "ansible_connection": "local"})
    names = set(scope.names())
    assert {"own", "fact", "ansible_facts", "inventory_hostname", "groups", "hostvars"} <= names
    assert names.isdisjoint({"role_name", "ansible_connection"})
    assert {"hostvars", "groups"} & set(world.manager.scope("h1", None).names()) == {"groups"}
    assert [read.kind for read in reads_of(list, scope.names())] == [read_log.STATE]


@pytest.mark.parametrize(("host", "has_play", "connected", "address"), [
    ("h1", True, True, "h1"),
    ("h1", True, False, MISSING),
    ("h1", False, True, MISSING),
    (None, True, True, MISSING),
])  # fmt: skip
def test_only_a_task_on_a_connected_host_has_a_default_address(world, host, has_play, connected, address):
    manager = world.manager
    scope = manager.templar(host, world.play, connected=connected).scope if has_play else manager.scope(host, None)
    assert scope.get("ansible_host") == address
    assert scope.get("playbook_dir") == world.basedir


def test_a_default_yields_to_a_variable_and_a_magic_variable_does_not(world):
    scope = scope_of(world, play={"ansible_host": "set", "playbook_dir": "set", "role_name": "set"})
    found = {name: scope.source_of(name) for name in ("ansible_host", "playbook_dir", "role_name")}
    assert {name: (source.value, source.layer) for name, source in found.items()} == {
        "ansible_host": ("set", "play vars"),
        "playbook_dir": (world.basedir, "magic variables"),
        "role_name": ("set", "play vars"),
    }


def test_the_name_of_a_vars_file_sees_only_the_files_before_it(world):
    scope = scope_of(world, extra={"a": "extra"}, task={"d": 1}, vars_files={"e": 1}, prompts={"c": "typed"})
    narrow = scope.for_vars_file({"a": "earlier", "b": "earlier"})
    assert [narrow.get(name) for name in "abcde"] == ["extra", "earlier", "typed", MISSING, MISSING]


@pytest.mark.parametrize(("layers", "name", "sources"), [
    ({}, "v", {""}),
    ({}, "groups", {read_log.MAGIC}),
    ({}, "ansible_facts", {read_log.MAGIC}),
    ({"extra": {"v": 0}, "play": {"v": 1}}, "v", {read_log.EXTRA_VARS}),
    ({"extra": {"v": ""}}, "v", {""}),
    ({"play": {"v": ""}}, "v", {read_log.PRESENT}),
    ({"inventory": {"v": 1}}, "v", {read_log.PRESENT}),
    ({"set_facts": {"v": 1}, "facts": {"v": 1}}, "v", {read_log.TASK}),
    ({"set_facts": {"v": {}}, "facts": {"v": {}}, "settings": MERGE}, "v", {read_log.TASK, read_log.FACT}),
    ({"prompts": {"v": "typed"}}, "v", {read_log.PROMPT}),
    ({"prompts": {"v": ""}}, "v", {""}),
    ({"prompts": {"v": 1}}, "v", {""}),
    ({"prompts": {"v": Trusted("default", Origin("site.yml"))}}, "v", {""}),
])  # fmt: skip
def test_the_source_of_a_read_is_logged(world, layers, name, sources):
    scope = scope_of(world, **layers)
    assert reads_of(scope.get, name) == {Read(read_log.VARIABLE, name, source) for source in sources}


@pytest.mark.parametrize(("name", "default", "is_state"), [("v", "{{ 1 }}", True), ("v", "1", False), ("w", "{{ 1 }}", False)])  # fmt: skip
def test_the_computed_default_of_a_prompt_is_state(world, name, default, is_state):
    world.play.vars_prompt = ({"name": name, "default": Trusted(default)},)
    kinds = {read.kind for read in reads_of(scope_of(world, prompts={"v": 1}).get, "v")}
    assert (read_log.STATE in kinds) == is_state


@pytest.mark.parametrize(("place", "group"), [
    ("group_vars/web.yml", "web"),
    ("group_vars/web/main.yml", "web"),
    ("group_vars/all.yml", None),
    ("host_vars/h1.yml", None),
])  # fmt: skip
def test_the_file_and_the_group_of_a_variable_are_logged(world, place, group):
    path = world.write_file(place, "v: 1\n")
    assert sources_of(scope_of(world), "v") == {path, *([read_log.OF_GROUP + group] if group else [])}


def test_a_group_that_sets_a_variable_in_the_inventory_is_logged(world):
    world.inventory.set_group_vars("web", {"v": 1})
    assert sources_of(scope_of(world), "v") == {read_log.PRESENT, read_log.OF_GROUP + "web"}


def test_groups_and_other_hosts_are_logged(world):
    groups = {read.source for read in reads_of(scope_of(world).get, "group_names") if read.kind == read_log.MEMBERSHIP}
    assert groups == {"all", "web"}
    assert sources_of(scope_of(world, "unknown"), "group_names") == {read_log.PRESENT}
    for host, hosts in ("h1", ["h1"]), (None, []):
        assert [
            read.name for read in reads_of(world.manager.scope(host, None).get, "v") if read.kind == "host"
        ] == hosts
