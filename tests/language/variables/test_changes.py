"""What `add_host`, `group_by` and plugins do to the inventory."""

import pytest

from pyplay.language.inventory.model import Inventory
from pyplay.language.variables.changes import change_inventory
from pyplay.language.variables.log import Delta


@pytest.mark.parametrize(
    ("change", "text", "value"),
    [
        ({"add_host": {"name": "new"}}, "groups.ungrouped", ["new"]),
        (
            {"add_host": {"name": "new", "groups": ["db"], "vars": {"v": 1}}},
            "[groups.db, hostvars.new.v]",
            [["new"], 1],
        ),
        ({"add_group": {"host": "h1", "group": "db"}}, "group_names", ["db", "web"]),
        ({"add_group": {"host": "h1", "group": "db", "parents": ["top"]}}, "group_names", ["db", "top", "web"]),
        ({"add_group": {"host": "gone", "group": "db"}}, "groups.db", []),
        (
            {"add_group": {"host": "localhost", "group": "db"}},
            "[groups.db, 'localhost' in groups.all]",
            [["localhost"], False],
        ),
        ({"host_vars": {"name": "h1", "vars": {"v": 1}}}, "v", 1),
        ({"host_vars": {"name": "gone", "vars": {"v": 1}}}, "v is defined", False),
        ({"group_vars": {"name": "web", "vars": {"v": 1}}}, "v", 1),
        ({"group_vars": {"name": "gone", "vars": {"v": 1}}}, "'gone' in groups", False),
    ],
)
def test_a_change_shows_in_the_next_template(world, change, text, value):
    assert world.render("{{ [group_names, v is defined] }}") == [["web"], False]
    change_inventory(world.inventory, change)
    assert world.render(f"{{{{ {text} }}}}") == value


def test_a_refresh_replaces_the_inventory(world):
    (fresh := Inventory()).add_host("h1", ["db"])
    change_inventory(world.inventory, {"refresh": fresh})
    assert world.render("{{ [group_names, groups.all] }}") == [["db"], ["h1"]]


def test_the_store_knows_which_variables_add_host_has_changed(world):
    for name in "h2.example.com", "new":
        world.store.apply(Delta("", "inventory", {"add_host": {"name": name, "vars": {"y": "two", "z": 1}}}))
    assert world.store.changed_by_add_host == {"h2.example.com": {"z"}}
