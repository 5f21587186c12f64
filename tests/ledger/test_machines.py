"""The rules by which a machine is recognized. `test_impostors.py` plays whole histories."""

import pytest
from ledger_rows import FILE, report, with_claim

from pyplay.ledger import machines
from pyplay.ledger.kinds.machine import MACHINE
from pyplay.ledger.kinds.replaced_machine import REPLACED_MACHINE
from pyplay.ledger.machine_records import admitted, recording_transaction
from pyplay.ledger.machines import LOCAL, MIXED, route_anchor
from pyplay.ledger.model import ACTION, Claim, Key
from pyplay.ledger.writer import Writer


def machine(**fields):
    return {"id": "1", "host_key": "k", "anchors": ["a"], "binding": "b", "checked": True, **fields}


KNOWN = machine(bindings=["a", "b"])
OLDER = {"id": "1", "host_key": "k", "words": {"ansible_host": "web1", "ansible_port": 2}}
DIALLED = {"address": route_anchor("web1", "2"), "proved_key": ""}


@pytest.mark.parametrize(("known", "seen", "verdict"), [
    (None, machine(), "proven"),
    (KNOWN, machine(), "proven"),
    (KNOWN, machine(anchors=["z", "a"]), "proven"),
    (KNOWN, machine(host_key="new"), "proven"),
    (KNOWN, {"id": "1"}, "proven"),
    (machine(id="", host_key=""), machine(), "proven"),
    (machine(anchors=[]), machine(anchors=["z"]), "proven"),
    (KNOWN, machine(id=""), "unproven"),
    (KNOWN, machine(anchors=["z"]), "unproven"),
    (KNOWN, None, "unproven"),
    (KNOWN, machine(id="2"), "other"),
    (KNOWN, machine(id="", host_key="new"), "other"),
    (KNOWN, machine(id="", anchors=["z"]), "other"),
    (KNOWN, machine(anchors=[LOCAL]), "other"),
    (machine(anchors=[LOCAL]), machine(), "other"),
    (machine(anchors=[]), machine(anchors=[LOCAL]), "other"),
    (OLDER, machine(), "proven"),
    (OLDER | {"words": {}}, machine(**DIALLED), "proven"),
    (OLDER, machine(**DIALLED), "proven"),
    (OLDER, machine(address="elsewhere", proved_key="k"), "proven"),
    (OLDER, machine(address="elsewhere", proved_key="new"), "unproven"),
    (OLDER | {"host_key": ""}, machine(address="elsewhere", proved_key=""), "unproven"),
])  # fmt: skip
def test_whether_a_machine_is_the_recorded_one(known, seen, verdict):
    assert machines.is_other_machine(known, seen) == (verdict == "other")
    assert (seen is not None and machines.is_proven(known, seen)) == (verdict == "proven")


@pytest.mark.parametrize(("scope", "claim", "seen", "may"), [
    ("web1", {"binding": "b"}, machine(), True),
    ("web1", {"binding": "a"}, machine(), True),
    ("web1", {"binding": "new"}, machine(binding="new"), True),
    ("web1", {"binding": "foreign"}, machine(), False),
    ("web1", {}, machine(), False),
    ("web1", {"module": "pyplay.builtin.data"}, machine(), True),
    ("web1", {"module": "pyplay.builtin.data", "binding": "foreign"}, machine(), False),
    ("web1", {"binding": "b"}, machine(id="2"), False),
    ("cloud", {"binding": "b"}, machine(id="2"), True),
    ("cloud", {"binding": "b"}, machine(id="2", binding="new"), False),
    ("cloud", {"route": {"ansible_connection": "local"}}, machine(id="2", binding=LOCAL), True),
    ("cloud", {}, machine(id="2", binding=LOCAL), False),
])  # fmt: skip
def test_where_a_claim_may_be_used(scope, claim, seen, may):
    made = Claim(stack="s", host="web1", address="a", machine="web1", **claim)
    assert machines.may_use(KNOWN, seen, FILE._replace(scope=scope), made) == may


@pytest.mark.parametrize(("known", "seen", "expected"), [
    (None, machine(anchors=["a", "z"], checked=False), {"anchors": ["a", "z"], "bindings": ["a", "b"]}),
    (None, machine(binding=MIXED), {"bindings": ["a"]}),
    (OLDER, machine(id="", host_key="new"), {"id": "1", "host_key": "new", "bindings": ["", "a", "b"]}),
    (KNOWN, machine(anchors=["z", "a"]), {"anchors": ["z", "a"], "bindings": ["a", "b", "z"]}),
    (KNOWN, machine(anchors=["z", "a"], checked=False), {"anchors": ["a"]}),
    (machine(anchors=["y", "a"]), machine(anchors=["z", "a"], checked=False), {"anchors": ["a"]}),
    (machine(anchors=["y", "a"]), machine(checked=False), {"anchors": ["y", "a"]}),
])  # fmt: skip
def test_what_a_record_learns(known, seen, expected):
    record = machines.updated(known, seen)
    assert {name: record[name] for name in expected} == expected


@pytest.mark.parametrize(("known", "changed"), [
    (OLDER, {"words": {"ansible_host": "www", "ansible_port": 2}}),
    (OLDER | {"words": {"ansible_host": "192.0.2.1"}}, {}),
    (OLDER | {"anchors": ["a"]}, {}),
    ({"anchors": ["a", route_anchor("web1", "2")]}, {"anchors": ["a", route_anchor("web1", "2"), route_anchor("www", "2")]}),
])  # fmt: skip
def test_a_new_name_leads_to_a_machine_only_if_the_old_one_was_dialled(known, changed):
    assert machines.renamed(known, "web1", "www") == known | changed


@pytest.mark.parametrize(("known", "other", "bindings"), [
    (KNOWN, None, ["a", "b"]),
    (KNOWN, machine(bindings=["c"]), ["a", "b", "c"]),
    (KNOWN, machine(bindings=["c"], id="2"), ["a", "b"]),
    (OLDER, KNOWN, ["", "a", "b"]),
    (OLDER, OLDER, None),
])  # fmt: skip
def test_only_records_of_one_machine_share_their_bindings(known, other, bindings):
    assert machines.merged(known, other).get("bindings") == bindings


@pytest.mark.parametrize(("one", "other", "is_alias"), [
    (machine(), machine(), True),
    (machine(), machine(host_key="new"), False),
    (OLDER, OLDER | {"host_key": "new"}, True),
    (OLDER, OLDER | {"id": "2"}, False),
    ({}, {}, False),
])  # fmt: skip
def test_which_names_may_be_one_machine(one, other, is_alias):
    assert machines.aliases({"a": one, "b": other}) == ({frozenset("ab")} if is_alias else set())


@pytest.mark.parametrize(("seen", "inventory", "warnings"), [
    ({"web1": machine(id="")}, [], [(["web1"], "machine-unproven")]),
    ({"web1": machine(binding=MIXED)}, [], [(["web1"], "machine-mixed")]),
    ({"www": machine()}, ["web1"], [([], "machine-twice")]),
    ({"www": machine(), "web1": machine()}, [], [([], "machine-twice")]),
])  # fmt: skip
def test_what_stops_a_prune(seen, inventory, warnings):
    found = machines.review({"web1": KNOWN, "x": machine(id="9"), "y": machine(id="9")}, seen, inventory)
    assert [(list(scopes), warning.code) for scopes, warning in found] == warnings


def test_entries_are_set_aside_for_another_machine_and_come_back_once(local):
    def meet(seen, **options):
        local.write(recording_transaction(local, {"web1": seen}, **options))
        return (
            MACHINE.read_all(local)["web1"]["id"],
            list(local.entries("web1")),
            len(local.documents(REPLACED_MACHINE.stored_as)),
        )

    meet(machine())
    Writer(local, "run").write([with_claim(report("a", None, {}), binding="b")])
    assert recording_transaction(local, {"web1": machine(), "of an older plan": {"id": "2"}}).put == []
    assert meet(machine(id="")) == meet(machine(id="2"), replaces=False) == ("1", [FILE], 0)
    assert meet(machine(id="2", binding="c")) == ("2", [], 1)
    assert meet(machine(id="3", binding="d")) == ("3", [], 1)
    assert meet(machine(binding="e")) == ("1", [FILE], 0)
    assert MACHINE.read_all(local)["web1"]["bindings"] == ["a", "b", "e"]


def test_of_an_unknown_machine_only_actions_are_recorded(local):
    made = [with_claim(report("a", {}, {}, key), binding="b") for key in (FILE, Key("web1", ACTION, "shell"))]
    assert admitted(local, made) == made[1:]
