"""Whether `add_host` and `group_by` count as changed, which only the controller can tell."""

import pytest

from pyplay.language.inventory.model import Inventory
from pyplay.language.variables.log import LogWriter
from pyplay.language.variables.store import Store
from pyplay.scheduler.changes import MAX_GROUPS, InventoryChanges
from pyplay.scheduler.record import Recorder
from pyplay.tasks.contract.messages import TaskResult


@pytest.fixture
def changes():
    inventory, log = Inventory(), LogWriter()
    inventory.add_host("h", ["web"], {"v": 1})
    inventory.add_host("other", ["db"])
    yield InventoryChanges(Recorder(Store(inventory), log), inventory)
    log.close()


@pytest.mark.parametrize(("call", "is_change"), [
    ({}, False),
    ({"groups": ["web"], "host_vars": {"v": 1}}, False),
    ({"host_name": "new"}, True),
    ({"groups": ["web", "db"]}, True),
    ({"groups": ["new"]}, True),
    ({"host_vars": {"v": 2}}, True),
    ({"host_vars": {"w": None}}, True),
])  # fmt: skip
def test_add_host_is_a_change_once(changes, call, is_change):
    assert [changes.add_host({"host_name": "h"} | call) for _ in range(2)] == [is_change, False]
    assert not changes.was_regrouped("h")


@pytest.mark.parametrize(("group", "parents", "is_change"), [("web", None, False), ("db", [], True), ("web", ["db"], True), ("new", ["db"], True)])  # fmt: skip
def test_group_by_is_a_change_once(changes, group, parents, is_change):
    assert [changes.add_group("h", {"add_group": group, "parent_groups": parents}) for _ in range(2)] == [
        is_change,
        False,
    ]
    assert [changes.was_regrouped(host) for host in ("h", "other")] == [True, False]


def grouped(group, parents=(), **more):
    return {"add_group": group, "parent_groups": list(parents), "changed": True, **more}


@pytest.mark.parametrize(("items", "each_changed", "message"), [
    ([grouped("web")], [False], ""),
    ([grouped("web", changed_when_result=True)], [True], ""),
    ([grouped("db", changed=False)], [False], ""),
    ([grouped("web"), grouped("db")], [False, True], ""),
    ([grouped("web", ["web"])], [False], "Task failed"),
    ([grouped("new", ["p"] * MAX_GROUPS)], [False], f"more than {MAX_GROUPS} groups"),
    ([grouped("db"), grouped("web", ["web"])], [True, False], "One or more items failed"),
])  # fmt: skip
def test_the_result_gets_the_outcome_of_each_request(changes, items, each_changed, message):
    looped, parts = len(items) > 1, [dict(item) for item in items]
    values = {"results": parts} if looped else parts[0]
    taken = changes.take(
        TaskResult(host="h", task_id=1, result=values, add_groups=tuple(items), looped=looped, ignored=True)
    )
    assert [part["changed"] for part in taken.result.get("results", [taken.result])] == each_changed
    assert (taken.changed, taken.failed, taken.ignored) == (any(each_changed), bool(message), bool(message))
    assert (taken.result.get("failed", False), message in taken.result.get("msg", "")) == (bool(message), True)
