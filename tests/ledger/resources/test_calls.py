"""Each module's probe tells the truth, its guard catches a racing change, and its resources have one name."""

from __future__ import annotations

from fnmatch import fnmatchcase
from typing import TYPE_CHECKING

import pytest
from hosts import drive
from resource_cases import BUILDER, CALLS, UNTRIED, Caller, Machine, call_of, rows

from pyplay.ledger.resources.model import Change, Resource, ResourceId
from pyplay.state.calls.protocol import observing_call
from pyplay.transport.shipping.search import builtin_directory

if TYPE_CHECKING:
    from pyplay.state.calls.examine import Finding


def claimed(finding: Finding) -> dict[ResourceId, Resource]:
    return {each.id: each for each in finding.resources if not each.implied and each.change is not Change.READ}


def assert_as_planned(planned: Finding, done: Finding) -> None:
    assert not done.result.get("failed"), done
    assert done.result["changed"] == planned.result["changed"]
    assert claimed(done).keys() == claimed(planned).keys()
    actual = {each.id: each for each in done.resources}
    for each in planned.resources:
        assert (actual[each.id].change, actual[each.id].before) == (each.change, each.before)
        assert {name: actual[each.id].after[name] for name in each.after or ()} == (each.after or {})


async def assert_refused(machine: Machine, caller: Caller, planned: Finding) -> None:
    files = machine.files()
    finding = await caller.run(*call_of(machine.case), planned)
    assert finding.contradicted, finding
    assert machine.files() == files


async def assert_observed(caller: Caller, done: Finding) -> None:
    applied = {each.id: each.after for each in done.resources if each.changes}
    for seen in (await caller.probe(*observing_call(applied))).resources:
        assert (seen.after is None) == (applied[seen.id] is None), seen
        assert (applied[seen.id] or {}).items() <= (seen.after or {}).items()


# `rows` adds `pytest.mark.lab` to the cases that need a real host.
@pytest.mark.long
@pytest.mark.gate_cases("directory", "archive", "declared for a program")
@pytest.mark.parametrize("case", rows(CALLS))
def test_a_call_does_what_was_planned_or_nothing(machine: Machine) -> None:
    case, (name, args) = machine.case, call_of(machine.case)

    async def go() -> None:
        async with machine.connect() as caller:
            files = machine.files()
            planned = await caller.probe(name, args)
            assert machine.files() == files
            changes = [f"{each.change} {' '.join(each.id)}" for each in planned.resources if each.changes]
            assert len(changes) == len(case["expect"]), changes
            assert all(map(fnmatchcase, changes, case["expect"], strict=True)), changes

            done = await caller.run(name, args, planned)
            assert_as_planned(planned, done)
            await assert_observed(caller, done)
            assert (await caller.run(name, args, planned)).contradicted, "somebody else made the change"

            nothing = await caller.probe(name, args)
            assert not nothing.result["changed"]
            assert claimed(nothing).keys() == claimed(planned).keys()
            assert_as_planned(nothing, await caller.run(name, args))
            assert_as_planned(nothing, await caller.run(name, args, nothing))
            for other in case.get("synonyms", ()):
                assert claimed(await caller.probe(name, args | other)).keys() == claimed(planned).keys(), other

            machine.start_over()
            await assert_refused(machine, caller, nothing)
            if "race" in case:
                machine.shell(case["race"])
                await assert_refused(machine, caller, planned)

    drive(go(), 300)


@pytest.mark.long
@pytest.mark.gate_cases("clone", "subversion")
@pytest.mark.parametrize("case", rows(CALLS, "moves"))
def test_the_approved_version_is_taken_unless_a_newer_one_is_allowed(machine: Machine) -> None:
    name, args = call_of(machine.case)

    async def go() -> None:
        async with machine.connect() as caller:
            planned = await caller.probe(name, args)
            machine.shell(machine.case["moves"])
            assert_as_planned(planned, await caller.run(name, args, planned))
            assert (await caller.probe(name, args)).result["changed"]

            machine.start_over()
            machine.shell(machine.case["moves"])
            assert not (await caller.run(name, args, planned, allow_newer=True)).result.get("failed")
            assert not (await caller.probe(name, args)).result["changed"]

    drive(go(), 300)


@pytest.mark.long
@pytest.mark.full_cases("latest package")
@pytest.mark.parametrize("case", rows(CALLS, "withdraws"))
def test_an_approved_version_that_is_gone_is_a_contradiction(machine: Machine) -> None:
    name, args = call_of(machine.case)

    async def go() -> None:
        async with machine.connect() as caller:
            planned = await caller.probe(name, args)
            machine.shell(machine.case["withdraws"])
            refused = await caller.run(name, args, planned)
            assert refused.contradicted
            assert [each.before for each in refused.resources] == [each.before for each in planned.resources]
            assert (await caller.run(name, args, planned, allow_newer=True)).result["changed"]

    drive(go())


def test_every_module_has_a_case_and_every_kind_has_synonyms() -> None:
    tables = {path.stem: BUILDER.build(path.stem).options for path in builtin_directory().glob("[a-z]*.py")}
    kinds = {name: table["resource"]["kind"] for name, table in tables.items() if "resource" in table}
    assert kinds.keys() - {call_of(case)[0] for case in CALLS.values()} == {"find", "slurp", "stat", *UNTRIED}
    assert {kinds.get(call_of(case)[0]) for case in CALLS.values() if "synonyms" in case} >= set(kinds.values())


def test_a_plain_call_ships_no_survey() -> None:
    assert not [part.name for part in BUILDER.build("copy").parts if "resources" in part.name]
