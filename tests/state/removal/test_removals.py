"""What happens to resources that are no longer claimed, and how lifecycle rules affect that."""

from __future__ import annotations

from dataclasses import replace
from typing import Any

import pytest

from pyplay.ledger.machines import aliases
from pyplay.ledger.model import Claim, Key, LedgerEntry, Ownership
from pyplay.ledger.resources.model import Change, Resource, ResourceId
from pyplay.ledger.resources.undo import UndoRule
from pyplay.state.plan.model.steps import Call, HostPlan, Plan, Step
from pyplay.state.recording.worker.protection import check_removals, check_tasks
from pyplay.state.removal.common.aliases import keep_shared
from pyplay.state.removal.common.retention import PlannedResources, decide


def entry(path: str, stack: str = "s", **lifecycle: Any) -> LedgerEntry:
    claim = Claim(stack=stack, host="h", address=path, lifecycle=lifecycle)
    return LedgerEntry(key=Key("h", "path", path), ownership=Ownership.OWNED, attributes={}, claims=(claim,))


def destroyed(*entries: LedgerEntry) -> list[Any]:
    return decide(
        entries,
        lambda _, claim: claim.stack == "s",
        PlannedResources(),
        lambda *_: UndoRule(remove=True),
        with_data=False,
    )


PROTECTED = entry("/d/f", prevent_destroy=True, place="site.yml:3:5")


@pytest.mark.parametrize(
    ("inner", "dispositions"),
    [
        pytest.param(entry("/d/f"), ["remove /d/f", "remove /d"], id="children go first"),
        pytest.param(entry("/d/f", "other"), ["keep /d"], id="another stack needs it"),
        pytest.param(entry("/d/f", destroy=False), ["forget /d/f", "forget /d"], id="destroy is false"),
    ],
)
def test_a_directory_goes_only_with_what_it_holds(inner: LedgerEntry, dispositions: list[str]) -> None:
    assert [f"{each.disposition} {each.key.identity}" for each in destroyed(entry("/d"), inner)] == dispositions


def test_what_a_kept_resource_needs_through_another_is_kept() -> None:
    owned = replace(entry("/d"), needs=(ResourceId("user", "app"),))
    user = replace(entry("app"), key=Key("h", "user", "app"))
    removals = destroyed(user, owned, entry("/d/f", "other"), entry("/e"))
    assert {each.key.identity: each.disposition for each in removals} == {"app": "keep", "/d": "keep", "/e": "remove"}


def test_prevent_destroy_names_rule_place_and_command() -> None:
    (fault,) = check_removals(destroyed(PROTECTED), {PROTECTED.key: PROTECTED}, "destroy")
    assert (
        fault.message
        == "path /d/f on h is protected by prevent_destroy (set at site.yml:3:5), but destroy would remove it"
    )


@pytest.mark.parametrize(
    ("path", "change", "lifecycle", "refused"),
    [
        ("/d/f", Change.REMOVE, {}, True),
        ("/d/f", Change.REPLACE, {}, True),
        ("/d", Change.REMOVE, {}, True),
        ("/d/f", Change.UPDATE, {}, False),
        ("/d/f", Change.REMOVE, {"prevent_destroy": False}, False),
    ],
)
def test_prevent_destroy_and_tasks(path: str, change: Change, lifecycle: dict[str, bool], *, refused: bool) -> None:
    call = Call(module="file", args={}, resources=(Resource(id=ResourceId("path", path), change=change),))
    plan = Plan(hosts={"h": HostPlan(steps=(Step(address="a", calls=(call,), lifecycle=lifecycle),))})
    assert any(check_tasks(plan, lambda _: {PROTECTED.key: PROTECTED}, "s")) == refused


@pytest.mark.parametrize(
    ("host_key", "ends", "disposition"),
    [
        pytest.param("one", False, "keep", id="wanted under its other address"),
        pytest.param("one", True, "remove", id="wanted under neither"),
        pytest.param("another", False, "remove", id="a clone"),
    ],
)
def test_one_machine_under_two_addresses(host_key: str, disposition: str, *, ends: bool) -> None:
    twin = replace(entry("/d/f"), key=Key("twin", "path", "/d/f"))
    removals = destroyed(entry("/d"), entry("/d/f")) + (destroyed(twin) if ends else [])
    for names in aliases({"h": {"id": "1", "host_key": "one"}, "twin": {"id": "1", "host_key": host_key}}):
        removals = keep_shared(removals, names, lambda scope: {twin.key: twin} if scope == "twin" else {}, None)
    assert {each.disposition for each in removals} == {disposition}


def test_a_service_stops_first_unless_something_later_may_need_it() -> None:
    def made(order: int, kind: str, name: str, module: str) -> LedgerEntry:
        claim = Claim(stack="s", host="h", address=name, order=order, module=module)
        return replace(entry(name), key=Key("h", kind, name), claims=(claim,))

    applied = [
        "path /conf copy",
        "service db service",
        "database shop acme.db.db",
        "service app service",
        "path /a copy",
    ]
    removals = destroyed(*(made(order, *text.split()) for order, text in enumerate(applied)))
    assert [removal.key.identity for removal in removals] == ["app", "/a", "shop", "db", "/conf"]
