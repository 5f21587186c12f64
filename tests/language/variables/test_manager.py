"""The manager's caches never mix up tasks, and never outlive a change."""

from dataclasses import replace

import pytest

from pyplay.base.config.settings import Settings
from pyplay.base.diagnostics.model import Origin
from pyplay.language.variables.scope import MISSING


@pytest.mark.parametrize("own", [{"vars": {"v": 1}}, {"include_params": ({"v": 1},)}, {"block_vars": ({}, {"v": 1})}, "role"])  # fmt: skip
def test_tasks_of_one_file_do_not_share_their_variables(world, own):
    fields = {"role": world.new_role("r", vars={"v": 1})} if own == "role" else own
    tasks = world.new_task(), world.new_task(**fields), world.new_task()
    assert [world.manager.scope("h1", world.play, task).get("v") for task in tasks] == [MISSING, 1, MISSING]


@pytest.mark.parametrize("hosts", [("h1", None), (None, "h1")])
def test_a_scope_without_a_host_has_no_variables_of_one(world, hosts):
    for host in hosts:
        assert world.manager.scope(host, world.play, world.task).get("inventory_hostname") == (host or MISSING)
        assert world.manager.templar(host, world.play, world.task).scope.get("inventory_hostname") == (host or MISSING)


@pytest.mark.parametrize("view", ["scope", "hostvars", "groups"])
def test_a_change_of_the_inventory_is_seen_at_once(world, view):
    manager = world.manager
    read = {
        "scope": lambda: manager.scope("h1", world.play).get("v") == 1,
        "hostvars": lambda: manager.host_templar("h1", world.basedir).scope.get("v") == 1,
        "groups": lambda: "new" in manager.groups,
    }[view]
    assert not read()
    world.inventory.add_host("h1", ["new"], {"v": 1})
    assert read()


def test_changed_variables_of_a_play_are_seen_after_the_caches_are_cleared(world):
    assert world.manager.scope("h1", world.play, world.task).get("v") is MISSING
    world.play.vars = {"v": 1}
    world.manager.clear_caches()
    assert world.manager.scope("h1", world.play, world.task).get("v") == 1


def test_an_unknown_host_has_the_variables_of_all_but_no_hostvars(world):
    world.inventory.set_group_vars("all", {"v": 1})
    assert world.manager.scope("delegate", world.play).get("v") == 1
    with pytest.raises(KeyError):
        world.manager.host_templar("delegate", world.basedir)


def test_hostvars_has_the_files_beside_the_play_that_asks(world):
    world.write_file("host_vars/h1.yml", "v: top")
    world.write_file("sub/host_vars/h1.yml", "v: sub")
    plays = world.play, replace(world.play, id=2, basedir=f"{world.basedir}/sub"), None
    assert [world.manager.hostvars_of(play)["h1"]["v"] for play in plays] == ["top", "sub", "top"]


@pytest.mark.parametrize(("mode", "roots"), [("top", None), ("bottom", ("/roles/r",)), ("all", ("/roles/r", "/tasks"))])
def test_where_group_vars_are_searched(world, mode, roots):
    world.settings = Settings(playbook_vars_root=mode)
    task = replace(world.new_task(role=world.new_role("r")), origin=Origin("/tasks/main.yml"))
    assert world.manager.vars_roots(world.play, task) == (roots or (world.basedir,))
    assert world.manager.vars_roots(world.play, None) == world.manager.vars_roots(None, task) == (world.basedir,)
