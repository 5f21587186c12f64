"""Without -v, a plan says each thing once, and in few lines."""

from __future__ import annotations

import pytest

from pyplay.language.templating.secrets import SecretTexts
from pyplay.ledger.resources.model import Change, Resource, ResourceId
from pyplay.report.diffs import diff_text
from pyplay.report.output import Output
from pyplay.report.secret_files import SecretFiles
from pyplay.state.plan.model.steps import Call, HostPlan, Plan, ShownValues, Step, Undecided, Verdict
from pyplay.state.plan.render.document import document_of
from pyplay.state.plan.render.plan_text import PlanText, summary
from pyplay.state.predict.worker.shown_arguments import no_log_options

OLD = "".join(f"{number}\n" for number in range(1, 21))


def document(*steps):
    plan = Plan(hosts={"h": HostPlan(steps=steps)})
    return document_of(plan, lambda value: value, diff_text, SecretFiles(SecretTexts()), shows_private=True)


def lines(*steps, verbosity=0):
    parts = []
    PlanText(Output(parts.append, parts.append, verbosity=verbosity)).write(document(*steps))
    return [line.strip() for line in "".join(parts).partition("\n\n")[0].splitlines()[1:]]


def change(name, *resources, action="file", **fields):
    calls = (Call(module=action, args={}, resources=resources),)
    return Step(address=name, name=name, action=action, verdict=Verdict.CHANGE, calls=calls, **fields)


def new(kind, identity, *, implied=False, **after):
    return Resource(id=ResourceId(kind, identity), change=Change.CREATE, after=after, implied=implied)


def edit(name, after, before=OLD):
    diff = {"before": before, "after": after, "before_header": "/f", "after_header": "/f"}
    return change(name, new("part", f"/f#line:{name}"), action="lineinfile", diffs=(diff,))


def undecided(name, condition="", reason="the result of 'Ask'", action="command", **fields):
    fields |= {
        "verdict": Verdict.UNDECIDED,
        "settled": False,
        "reason": reason,
        "undecided": Undecided(condition=condition),
    }
    return Step(address=name, name=name, action=action, **fields)


def test_a_new_path_takes_one_line():
    directory, link = new("path", "/d", type="directory", owner="ann", mode="0750"), new("path", "/l", target="/d")
    assert lines(change("A", directory), change("B", link), change("C", new("path", "/e", type="file"))) == [
        "+ path /d (directory, owner ann, mode 0750)  [A]",
        "+ path /l (target /d)  [B]",
        "+ path /e (file)  [C]",
    ]


def test_what_a_package_pulls_in_is_named_below_it_unless_it_is_removed():
    gone = Resource(id=ResourceId("package", "old:amd64"), change=Change.REMOVE, before={"version": "1"}, implied=True)
    needed = [new("package", f"{name}:amd64", implied=True) for name in ("libjq1", "libonig5")]
    assert lines(change("A", new("package", "jq:amd64", version="1.6"), *needed, gone, action="apt")) == [
        "+ package jq:amd64 (version 1.6)  [A]",
        "dependencies (2): libjq1, libonig5",
        "- package old:amd64  [A]",
    ]


def test_among_many_new_files_only_short_texts_are_shown():
    texts = ["one\n", *[OLD] * 11]
    steps = [
        change(f"T{number}", new("path", f"/{number}", type="file"), diffs=({"before": "", "after": text},))
        for number, text in enumerate(texts)
    ]
    assert lines(*steps)[:3] == ["+ path /0  [T0]", "+one", "+ path /1, 20 lines  [T1]"]
    assert "+20" in lines(*steps[:3])
    assert lines(*steps, verbosity=1).count("+20") == 11


@pytest.mark.parametrize(
    ("edits", "whole"),
    [
        ([OLD + "a\n", OLD + "b\n"], OLD + "a\nb\n"),
        ([OLD.replace("3\n", "x\n", 1), OLD.replace("5\n", "", 1)], OLD.replace("3\n4\n5\n", "x\n4\n", 1)),
        (["a\n" + OLD, OLD.replace("18", "y")], "a\n" + OLD.replace("18", "y")),
        ([OLD + "[s]\na\n", OLD + "[t]\nb\n", OLD + "[s]\nc\n"], OLD + "[s]\na\nc\n[t]\nb\n"),
    ],
    ids=["end", "near", "far", "sections"],
)
def test_the_edits_of_one_file_make_the_diff_of_them_all(edits, whole):
    title, *diff = lines(*(edit(f"E{number}", text) for number, text in enumerate(edits)))
    assert title.startswith("~ path /f  [E0, E1")
    assert diff == lines(edit("E", whole))[1:]


def test_an_edit_of_the_same_line_or_after_a_rewrite_keeps_its_entry():
    first, rewrite = edit("A", OLD.replace("20", "a")), change("Copy", new("path", "/f"))
    for steps in [first, edit("B", OLD.replace("20", "b"))], [first, rewrite, edit("B", "b\n" + OLD)]:
        assert "+ line /f#line:B  [B]" in lines(*steps)


def test_a_shared_condition_and_a_cause_are_said_once():
    steps = undecided("A", "x"), undecided("B", "(x) and (y or (z))"), undecided("C", "x"), undecided("D", "(x) or (y)")
    assert lines(*steps) == [
        "? the next 3 entries run only when: x",
        "? command  [A]",
        "depends on the result of 'Ask'",
        "? command  [B]",
        "when: y or (z)",
        "? command  [C]",
        "? command  [D]",
        "when: (x) or (y)",
    ]
    assert lines(*steps, verbosity=1).count("depends on the result of 'Ask'") == 4


def test_each_error_of_one_cause_is_said_once():
    steps = (undecided(name, reason=f"the effect of 'T'; currently: no {name}") for name in "abb")
    assert [line for line in lines(*steps) if ": no " in line] == [
        "depends on the effect of 'T'; currently: no a",
        "would fail if run now: no b",
    ]


def test_a_meta_task_is_no_entry():
    assert lines(undecided("Flush", action="meta", harmless=True), undecided("A"))[0] == "? command  [A]"


def test_a_plan_whose_only_work_is_a_prune_does_not_say_no_changes():
    assert summary(document() | {"has_work": True}) == "Plan for 1 host: only cleanup."


SOURCE = b"""
spec = dict(community=dict(no_log=True, aliases=["word"]), key=dict(no_log=False), zone={})
spec["users"] = {"options": {"phrase": {"no_log": True}}}
"""


@pytest.mark.parametrize(
    "arguments",
    [
        {"zone": "visible", "community": "hush"},
        {"key": "visible", "word": "hush"},
        {"users": [{"phrase": "hush", "name": "visible"}]},
        {"privatekey_path": "/visible", "bind_pw": "hush", "api_key": "hush"},
        {"section": "visible", "option": "password", "value": "hush"},
        {"url": "https://me:hush@h/visible", "headers": {"X-Own": "hush"}},
        {"zone": "visible", "data": "hushAbCdEfGhIjKlMnOpQrSt", "pem": "-----BEGIN PRIVATE KEY-----\nhush"},
    ],
    ids=str,
)
@pytest.mark.parametrize("field", ["arguments", "shown_arguments"])
def test_an_undecided_third_party_task_shows_all_but_its_secrets(arguments, field):
    shown = ShownValues(no_log_options=no_log_options(SOURCE), arguments=None if field == "arguments" else arguments)
    step = undecided("A", action="acme.net.gate", shown=shown, arguments=None if shown.arguments else arguments)
    assert "visible" in " ".join(lines(step))
    assert "hush" not in str(document(step))
