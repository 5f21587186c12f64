"""The store never shows a value that it has derived from an older one."""

from types import SimpleNamespace

import pytest

from pyplay.base.source.name_facts import CHECKED
from pyplay.language.inventory.model import Inventory
from pyplay.language.templating.views import VIEW, View
from pyplay.language.variables.log import Delta, LogReader, LogWriter
from pyplay.language.variables.store import UNEXPECTED_PREFIX, Store
from pyplay.language.variables.versions import ABSENT, VERSIONS, Versions

MARK = UNEXPECTED_PREFIX + "own"


def cache_with(facts):
    return SimpleNamespace(load=lambda _host: facts)


def in_view(view, function, *args):
    token = VIEW.set(view)
    try:
        return function(*args)
    finally:
        VIEW.reset(token)


@pytest.fixture(params=["controller", "worker"])
def store(request):
    """A store whose `write` changes the host `h`, directly or through the log."""
    writer = LogWriter()
    made = Store()
    if request.param == "worker":
        made.follow(LogReader(writer.fd))

    def write(layer, **values):
        delta = Delta("h", layer, values)
        if request.param == "controller":
            made.apply(delta)
        made.advance(writer.append(delta))

    made.write = write
    yield made
    writer.close()


def test_ansible_facts_follow_each_change(store):
    store.write("facts", ansible_a=1, ansible_local=2, **{MARK: True})
    assert store.ansible_facts("h") == {"a": 1, "ansible_local": 2}
    store.write("facts", ansible_a=3)
    assert store.ansible_facts("h")["a"] == 3
    store.write("set_facts", kept=1)
    store.write("facts", unread=1)
    store.write("reset", facts=True)
    assert (store.ansible_facts("h"), store.layer("set_facts", "h")) == ({}, {"kept": 1})


@pytest.mark.parametrize("merging", [True, False])
@pytest.mark.parametrize("layer", ["include_vars", "set_facts", "facts"])
def test_only_included_variables_are_merged(layer, merging):
    store = Store(merging=merging)
    store.apply(Delta("h", layer, {"v": {"a": 1}}))
    store.apply(Delta("h", layer, {"v": {"b": 2}}))
    assert set(store.layer(layer, "h")["v"]) == ({"a", "b"} if merging and layer == "include_vars" else {"b"})


@pytest.mark.parametrize(("layer", "other"), [("facts", "set_facts"), ("set_facts", "facts")])
def test_each_view_has_its_version_until_the_variable_is_set_again(store, layer, other):
    def seen(place=layer):
        return [dict(in_view(view, store.layer, place, "h")) for view in (View.STORED, View.FRESH, View.PLANNED)]

    store.write(layer, v=[1])
    store.write("include_vars", v=0)
    assert store.versions("h") == []
    store.write(VERSIONS, key=Versions(layer, "v", [1], [2], ABSENT, ()))
    assert seen() == [{"v": [1]}, {"v": [2]}, {}]
    assert (seen(other), seen("include_vars")) == ([{}] * 3, [{"v": 0}] * 3)
    assert [in_view(view, store.ansible_facts, "h").get("v") for view in (View.STORED, View.FRESH)] == (
        [[1], [2]] if layer == "facts" else [None, None]
    )
    store.write(layer, v=3)
    assert seen() == [{"v": 3}] * 3
    store.write("reset", **{layer: True})
    assert (seen(), store.versions("h")) == ([{}] * 3, [])


@pytest.mark.parametrize(("cached", "facts"), [
    (None, {}),
    (["no mapping"], {}),
    ({"ansible_pkg_mgr": "apt"}, {"ansible_pkg_mgr": "apt"}),
    ({"ansible_pkg_mgr": "../../tmp/x"}, {}),
    ({"own": 1}, {"own": 1, MARK: True}),
    ({"own": 1, MARK: True}, {"own": 1, MARK: True}),
    ({"own": 1, CHECKED: True}, {"own": 1}),
])  # fmt: skip
def test_cached_facts_are_checked_unless_pyplay_saved_them(cached, facts):
    assert Store(cache=cache_with(cached)).facts("h") == facts


@pytest.mark.parametrize("is_read_first", [True, False])
def test_a_fact_that_is_gathered_again_is_no_longer_unexpected(store, is_read_first):
    store.cache = cache_with({"own": 1, "ansible_kernel": "6"})
    if is_read_first:
        assert MARK in store.facts("h")
    store.write("facts", own=2)
    assert store.facts("h") == {"own": 2, "ansible_kernel": "6"}
    assert store.layer("set_facts", "h") == {}


@pytest.mark.parametrize(("layer", "facts"), [("facts", {}), ("set_facts", {"ansible_kernel": "6"})])
def test_cleared_facts_do_not_come_back_from_the_cache(store, layer, facts):
    store.cache = cache_with({"ansible_kernel": "6"})
    store.write("reset", **{layer: True})
    assert store.facts("h") == facts


@pytest.mark.parametrize(("added", "changed"), [
    ({"name": "old", "vars": {"same": 1, "other": 2, "new": 3}}, {"old": {"other", "new"}}),
    ({"name": "old"}, {"old": set()}),
    ({"name": "new", "vars": {"new": 3}}, {}),
])  # fmt: skip
def test_what_add_host_changes_on_a_known_host_is_remembered(added, changed):
    inventory = Inventory()
    inventory.add_host("old", (), {"same": 1, "other": 1})
    store = Store(inventory)
    store.apply(Delta("", "inventory", {"add_host": added}))
    assert store.changed_by_add_host == changed
    assert added.get("vars", {}).items() <= inventory.hosts[added["name"]].vars.items()
