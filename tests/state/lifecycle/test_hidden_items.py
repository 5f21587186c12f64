"""A loop item keeps its identity, and its address selects it, whether or not it is shown."""

import json

import pytest

pytestmark = pytest.mark.long

SCHEMA = {"name": "Schema", "pyplay.builtin.data": {"input": "{{ item.schema }}"}, "register": "schema"}
MIGRATE = {"name": "Migrate", "shell": "echo {{ item.name }} >>{{ playbook_dir }}/log", "when": "schema is changed"}
HIDERS = {"nothing": [], "an include": [{"include_tasks": "more.yml"}], "no_log": [{"debug": {}, "no_log": True}]}
SHOP, BLOG, WIKI = ({"name": name, "schema": schema} for name, schema in (("shop", 1), ("blog", 7), ("wiki", 1)))
SHOP_SCHEMA = "site.yml > Apps > Each[shop] > block > Schema"


@pytest.fixture
def migrated(pyplay):
    """Apply a block that loops over `apps`, and return the names of those that it migrates."""

    def migrated(apps, hider="an include", *words, **keywords):
        block = {"name": "Each", "loop": apps, "block": [SCHEMA, MIGRATE, *HIDERS[hider]]}
        play = {"name": "Apps", "hosts": "localhost", "gather_facts": False, "tasks": [block], **keywords}
        pyplay.write({"site.yml": json.dumps([play]), "more.yml": "[debug: {}]", "log": ""})
        done = pyplay("apply", "site.yml", "--auto-approve", *words)
        assert done.code == 0, done
        return (pyplay.root / "log").read_text().split()

    return migrated


@pytest.mark.full
@pytest.mark.parametrize(
    ("first", "second"),
    [("an include", "an include"), ("no_log", "no_log"), ("nothing", "an include"), ("an include", "nothing")],
)
def test_only_a_new_item_is_new(migrated, first, second):
    assert migrated([SHOP, BLOG], first) == ["shop", "blog"]
    assert migrated([WIKI, SHOP, BLOG], second) == ["wiki"]
    assert migrated([BLOG, {**SHOP, "schema": 2}], second) == ["shop"]


def test_the_ledger_has_no_hidden_item(pyplay, migrated):
    migrated([SHOP])
    assert "shop" not in pyplay("ledger", "pull").out + pyplay("plan", "site.yml", "--json").out


@pytest.mark.full
def test_the_address_selects_a_hidden_item(pyplay, migrated):
    migrated([SHOP, BLOG])
    assert migrated([SHOP, BLOG], "an include", "--replace", "Each[blog] > block > Schema") == ["blog"]
    assert pyplay("ledger", "forget", f"*:data:{SHOP_SCHEMA}").code == 0
    assert migrated([SHOP, BLOG]) == ["shop"]
    moved = [{"from": "address:site.yml > Apps > Each[shop]", "to": "address:site.yml > Apps > Each[wiki]"}]
    assert migrated([WIKI, BLOG], moved=moved) == []


@pytest.mark.full
def test_items_that_were_recorded_by_position_are_taken_over(pyplay, migrated):
    migrated([SHOP, BLOG], "nothing")
    for name, position in ("shop", "[]"), ("blog", "[]#2"):  # as 0.8.0 has stored them
        prefix = "address:site.yml > Apps > Each"
        assert pyplay("ledger", "mv", f"{prefix}[{name}]", prefix + position).code == 0
    assert migrated([SHOP, BLOG]) == []
    assert migrated([WIKI, BLOG, SHOP]) == ["wiki"]
