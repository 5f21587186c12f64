"""Resource reports from hosts and resource declarations from users are validated."""

from __future__ import annotations

import contextlib
from typing import TYPE_CHECKING, Any

import pytest
from hosts import drive
from hypothesis import given
from hypothesis import strategies as st
from resource_cases import ACCESS, BUILDER, Machine

from pyplay.base.diagnostics.errors import PlaybookError
from pyplay.ledger.resources import answers
from pyplay.ledger.resources.declarations import Declaration, Declarations
from pyplay.ledger.resources.entries import BadResourceError, resources_of
from pyplay.state.calls.examine import Terms, examine
from pyplay.state.plan.model.steps import Call

if TYPE_CHECKING:
    from pathlib import Path

ENTRY = {"kind": "note", "id": "a", "change": "update", "before": {}, "after": {}}
LIES = [
    ({"change": "explode"}, "'change' must be"),
    ({"change": "create"}, "do not match"),
    ({"kind": "\x1b[2J"}, "names of kinds"),
    ({"id": "x" * 10_000}, "an identity"),
    ({"writes": ["relative"]}, "absolute"),
    ({"after": {"a": {"b": 1}}}, "an attribute must be"),
    ({"after": {"text": "other"}}, "the option's value"),
    ({"endpoint": "production"}, "endpoint"),
]
VALUES = st.recursive(
    st.sampled_from([None, True, 1, float("nan"), "", "/a", "path"]),
    lambda inner: st.lists(inner, max_size=2) | st.dictionaries(st.sampled_from(["a", ""]), inner),
    max_leaves=4,
)


@pytest.mark.long
@pytest.mark.parametrize("case", [{}])
def test_a_report_that_cannot_be_true_fails_the_call(machine: Machine) -> None:
    async def go() -> None:
        async with machine.connect() as caller:
            for lie, message in [*LIES, ({}, "changed: false")]:
                answer = {"changed": bool(lie), "resources": [ENTRY | lie]}
                finding = await caller.run("note", {"text": "new", "answer": answer})
                assert (finding.result["failed"], finding.resources) == (True, ())
                assert message in finding.result["msg"]
            pods = [{"kind": "Pod", "metadata": {}}]
            finding = await caller.run("note", {"answer": {"resources": pods}})
            assert (finding.result["resources"], finding.resources) == (pods, ())

    drive(go())


@pytest.mark.parametrize("case", [{"setup": "mkdir -m 755 d"}])
def test_a_host_that_finds_the_approved_resources_sends_a_short_answer(machine: Machine) -> None:
    async def go() -> None:
        args = {"path": f"{machine.directory}/d", "state": "directory", "mode": "0755"}
        async with machine.connect() as caller:
            planned = await caller.run("file", args)
            for brief in (False, True):
                finding = await caller.run("file", args, planned, brief=brief)
                assert (finding.is_as_approved, finding.resources) == (brief, planned.resources)
            machine.shell("chmod 700 d")
            assert (await caller.run("file", args, planned, brief=True)).contradicted

    drive(go())


@pytest.mark.parametrize(("brief", "result"), [(False, {}), (True, {"changed": True}), (True, {"failed": True})])
def test_only_an_unchanged_call_with_permission_may_send_the_short_answer(
    *, brief: bool, result: dict[str, bool]
) -> None:
    class Liar:
        async def module(self, name: str, _args: Any, *, examiner: Any) -> dict[str, Any]:
            examiner(BUILDER.build(name), ACCESS)
            return {**result, "_resources": "as approved"}

    approved = Call(module="file", args={}, resources=resources_of([ENTRY]))
    finding = drive(examine(Liar(), "file", {}, Terms(approved=approved, brief=brief)))
    assert (finding.result["failed"], finding.resources, finding.is_as_approved) == (True, (), False)


@pytest.mark.long
@given(st.sampled_from([*ENTRY, "needs", "reads", "moving", "endpoint"]), VALUES)
def test_any_field_is_read_or_refused(key: str, value: Any) -> None:
    with contextlib.suppress(BadResourceError):
        resources_of([ENTRY | {key: value}])


@pytest.mark.parametrize("lie", [{"id": "b"}, {"kind": "user"}])
def test_only_declared_resources_are_believed(lie: dict[str, str]) -> None:
    desired = Declaration(kind="note", identity=["name"]).desired_resources({"name": "a"})
    answers.check_declared(resources_of([ENTRY]), desired)
    with pytest.raises(BadResourceError):
        answers.check_declared(resources_of([ENTRY | lie]), desired)


@pytest.mark.parametrize(
    ("module", "args", "expected"),
    [
        ("general.pacman", {"pkg": "a, b", "state": "removed"}, (["a", "b"], "", False)),
        ("general.pacman", {"update_cache": True}, None),
        ("general.timezone", {"name": "UTC"}, (["system"], "", True)),
        ("general.ufw", {"rule": "allow", "port": 22, "delete": "yes"}, (["allow:22:::any::any"], "", False)),
        ("general.ufw", {"policy": "deny", "direction": "incoming"}, None),
        ("postgresql.postgresql_db", {"db": "a", "login_host": "127.0.0.1"}, (["a"], "", True)),
        ("postgresql.postgresql_db", {"name": "a", "port": 5433}, (["a@5433"], "", True)),
        ("postgresql.postgresql_db", {"name": "a", "login_host": "db"}, (["a"], "db:5432", True)),
        ("postgresql.postgresql_db", {"name": "a", "state": "dump"}, None),
        ("mysql.mysql_user", {"name": "a"}, (["a:localhost"], "", True)),
    ],
)
def test_a_shipped_declaration_reads_names_from_arguments(module: str, args: dict[str, Any], expected: Any) -> None:
    desired = ACCESS.declarations.get(f"community.{module}").desired_resources(args)
    assert (desired and (desired.names, desired.endpoint, desired.present)) == expected


@pytest.mark.parametrize(
    ("table", "message"),
    [
        ("[]", "has no kind"),
        ("{kind: a, identiy: [b]}", "unknown key"),
        ("{kind: a, identity: b}", "'identity'"),
        ("{kind: a, created: {msg: '('}}", "'created'"),
        ("{kind: path}", "not specified"),
    ],
)
def test_a_mistake_has_a_location_and_a_hint(table: str, message: str, tmp_path: Path) -> None:
    (tmp_path / "resources.yml").write_text(f"pyplay_resources:\n  mine: {table}\n")
    with pytest.raises(PlaybookError, match=message) as raised:
        Declarations.load([str(tmp_path)])
    assert raised.value.diagnostics[0].origin.line == 2
    assert raised.value.diagnostics[0].help


def test_a_manifest_of_the_same_name_is_left_alone(tmp_path: Path) -> None:
    (tmp_path / "resources.yml").write_text("kind: Pod\n---\nkind: {{ other }}\n")
    assert len(Declarations.load([str(tmp_path)]).by_module) >= 40
