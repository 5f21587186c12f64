"""How the results of a plan and of its apply are compared, and how a difference is put into words."""

import base64

import pytest
from bench import make_task

from pyplay.state.apply.worker.changed_reads import (
    ChangedRead,
    Difference,
    are_caused_by_playbook,
    both_values,
    differences_of,
    differing_paths,
    explanation,
    relevant,
)
from pyplay.state.apply.worker.deviation_check import difference_line
from pyplay.state.apply.worker.rereads import (
    completed,
    reads_clock,
    registered_versions,
    repeats,
    reread_of,
    with_planned_volatile_values,
)
from pyplay.state.plan.model.steps import Step, Verdict
from pyplay.state.plan.model.values import Pending

OK = {"changed": False, "failed": False}


def slurped(content):
    return {"content": base64.b64encode(content).decode(), "encoding": "base64"}


@pytest.mark.parametrize(
    ("planned", "now", "differences"),
    [
        ({"a": {"b": 1}, "c": 2}, {"a": {"b": 3}, "c": 2}, [(".a.b", "1", "3")]),
        ({"gone": 1, "a": 1}, {"new": 2, "a": 2}, [(".a", "1", "2"), (".gone", "1", "null"), (".new", "null", "2")]),
        ({"stdout": "a", "stdout_lines": ["a"]}, {"stdout": "b", "stdout_lines": ["b"]}, [(".stdout", '"a"', '"b"')]),
        (slurped(b"one"), slurped("twö".encode()), [(".content", '"one"', '"twö"')]),
        (slurped(b"\xff"), slurped(b"\xfe"), [(".content", '"/w=="', '"/g=="')]),
        ({"content": "YQ=="}, {"content": "Yg=="}, [(".content", '"YQ=="', '"Yg=="')]),
        (slurped(b"") | {"source": "YQ=="}, slurped(b"") | {"source": "Yg=="}, [(".source", '"YQ=="', '"Yg=="')]),
        ([{"path": "a", "size": 1}], [{"path": "a", "size": 2}], [("[0].size", "1", "2")]),
        ([{"path": "a", "size": 1}], [{"mount": "b"}, 5], [("", '["a"]', '["b", 5]')]),
        ({"a": 1}, [1], [("", '{"a": 1}', "[1]")]),
        ([1], {"a": 1}, [("", "[1]", '{"a": 1}')]),
    ],
)
def test_the_innermost_values_that_differ(planned, now, differences):
    assert differences_of(planned, now, now, str) == tuple(Difference(*each, is_volatile=False) for each in differences)
    assert differences_of(planned, planned, now, str) == tuple(
        Difference(*each, is_volatile=True) for each in differences
    )


@pytest.mark.parametrize(
    ("one", "other", "paths"),
    [
        ({"a": "x y z"}, {"a": "x Y z more"}, {".a 1", ".a 3"}),
        ({"a": "x y"}, {"a": "x  y"}, {".a"}),
        ({"a": "1", "b": 1}, {"a": 1, "b": "1"}, {".a", ".b"}),
        ({"a": 1}, {"a": 1}, set()),
    ],
)
def test_texts_differ_word_by_word(one, other, paths):
    assert differing_paths(one, other) == paths


@pytest.mark.parametrize(
    ("planned", "now", "words"),
    [
        ("a" * 117 + "1", "a" * 117 + "2", f'was "{"a" * 117}1" in'),
        ("a" * 200 + "1", "a" * 200 + "2", f'was …{"a" * 60}1" in'),
        ("1" + "a" * 200, "2" + "a" * 200, f'was "1{"a" * 118}… in'),
        ("a" * 179, "b" * 179, f'was "{"a" * 179}… in'),
        ("a" * 300, "b" * 300, f'was "{"a" * 119}…{"a" * 60}… in'),
        ('se"cret', ["token"], 'was "*" in the plan, but is now ["*"]'),
    ],
)
def test_values_are_masked_and_cut_to_where_they_differ(planned, now, words):
    assert words in both_values(planned, now, lambda text: text.replace('se"cret', "*").replace("token", "*"))


@pytest.mark.parametrize(
    ("name", "mask", "line"),
    [
        ("dest", str, "the option dest was 1 in the plan, but is now 2"),
        ("dest", None, "the option dest differs from the plan"),
        ("password", str, "the option password differs from the plan"),
        ("_raw_params", None, "the free-form argument differs from the plan"),
    ],
)
def test_an_argument_is_shown_only_where_a_plan_shows_it(name, mask, line):
    assert difference_line(name, 1, 2, mask) == line


def read(*paths, host="h", is_hidden=False, is_caused_by_playbook=False):
    differences = tuple(Difference(path, "1", "2", is_volatile=path == ".date") for path in paths)
    return ChangedRead("Look", host, "r", differences, True, is_hidden, True, is_caused_by_playbook)  # noqa: FBT003


@pytest.mark.parametrize(
    ("reads", "source", "kept"),
    [
        ([read(".a", ".b"), read(".c")], "r.b", [read(".b")]),
        ([read(".a"), read(".c")], "r", [read(".a"), read(".c")]),
        ([read(".stdout", ".rc")], "r.stdout_lines", [read(".stdout")]),
        ([read(".ansible_mounts[0]", ".b")], "facts.mounts", [read(".ansible_mounts[0]")]),
    ],
)
def test_the_differences_that_a_task_mentions_are_the_relevant_ones(reads, source, kept):
    assert relevant(reads, source) == kept


@pytest.mark.parametrize(("source", "expected"), [("r.a", True), ("r.b", False), ("r", False)])
def test_a_difference_is_the_playbooks_own_if_all_relevant_reads_are(source, expected):
    assert are_caused_by_playbook([read(".a", is_caused_by_playbook=True), read(".b")], source) is expected
    assert not are_caused_by_playbook([], source)


@pytest.mark.parametrize(
    ("changed", "options", "lines"),
    [
        (read(".date", ".a"), {}, [": r.a was 1 in the plan, but is now 2"]),
        (read(".date", ".a"), {"volatile": True}, [": r.a was", ": r.date was"]),
        (read(".a", host="other"), {}, [" on other: r.a was"]),
        (read(".a", ".b"), {"hidden": True}, [": r has changed (values hidden)"]),
        (read(".a", is_hidden=True), {}, [": r has changed (values hidden)"]),
        (read(".a", ".b", ".c", ".d", ".e"), {}, [": r.a", ": r.b", ": r.c", ": r.d"]),
    ],
)
def test_the_explanation_names_each_read_once(changed, options, lines):
    said = explanation([changed], "h", "", **{"volatile": False, "hidden": False} | options)
    assert all(
        line.startswith(f"the task 'Look' read a different value{start}")
        for line, start in zip(said, lines, strict=True)
    )


@pytest.mark.parametrize(
    ("command", "expected"),
    [(["date", "+%s"], True), (" /bin/date -u ", True), ("date +%s; rm x", False), ("update", False), (None, False)],
)
def test_which_commands_only_print_the_time(command, expected):
    assert reads_clock({"cmd": command}) is expected


UNKNOWN = Pending("a reason", "")


@pytest.mark.parametrize(
    ("planned", "now", "result"),
    [
        ({"a": 1, "b": UNKNOWN, "c": UNKNOWN}, {"a": 2, "b": 3, "d": 4}, {"a": 1, "b": 3}),
        ({"diff": 1, "attempts": 1}, {"attempts": 2, "warnings": []}, {"attempts": 2, "warnings": []}),
        ({"ansible_facts": {"a": UNKNOWN}}, {"ansible_facts": {"a": 1}}, {"ansible_facts": {"a": 1}}),
        ({}, {"ansible_facts": {"discovered_x": 1, "a": 1}}, {"ansible_facts": {"discovered_x": 1}}),
        ({"ansible_facts": {"discovered_x": 1}}, {}, {}),
        ({"ansible_facts": {"a": 1}}, {}, {"ansible_facts": {"a": 1}}),
        ({}, {"ansible_facts": {}}, {"ansible_facts": {}}),
    ],
)
def test_the_apply_fills_in_what_the_plan_did_not_know(planned, now, result):
    assert completed(planned, now) == result


@pytest.mark.parametrize(
    ("planned", "now", "stored"),
    [
        ({"end": 1, "rc": 1}, {"end": 2, "rc": 2, "start": 2}, {"end": 1, "rc": 2, "start": 2}),
        ({"stat": {"atime": 1, "end": 1}}, {"stat": {"atime": 2, "end": 2}}, {"stat": {"atime": 1, "end": 2}}),
        (
            {"files": [{"path": "b", "atime": 1}]},
            {"files": [{"path": "a", "atime": 2}, {"path": "b", "atime": 2}]},
            {"files": [{"path": "a", "atime": 2}, {"path": "b", "atime": 1}]},
        ),
        ({"files": [{"atime": 1}]}, {"files": [{"atime": 2}]}, {"files": [{"atime": 2}]}),
        ({"a": {}, "b": 1, "c": [], "d": 1}, *[{"a": 1, "b": {"x": 1}, "c": 1, "d": [1]}] * 2),
    ],
)
def test_only_volatile_values_come_from_the_plan(planned, now, stored):
    assert with_planned_volatile_values(planned, now) == stored


@pytest.mark.parametrize(("now", "expected"), [({"rc": 0, "end": 2, "more": 1}, True), ({"rc": 1}, False), ({}, False)])
def test_whether_an_answer_repeats_the_planned_one(now, expected):
    assert repeats({"rc": 0, "end": 1}, now) is expected


def reread(task, fresh, *, private=False, **step):
    return reread_of(make_task(task), "h", Step(address="a", **step), OK | fresh, private=private, mask=str)


@pytest.mark.parametrize(
    ("task", "step", "fresh", "versions"),
    [
        ("stat:", {}, {"rc": 1}, None),
        ("stat:", {"answer": OK | {"rc": 0}}, {"rc": 0}, None),
        ("stat:", {"answer": OK | {"end": 0}}, {"end": 1}, ({"end": 0}, {"end": 0})),
        ("a.b.c:", {"answer": OK | {"end": 0}}, {"end": 1}, ({"end": 0}, {"end": 1})),
        ("stat:", {"answer": OK, "verdict": Verdict.FAILURE}, {}, ({"failed": True}, {})),
        ("stat:", {"answer": OK}, {"changed": True}, ({}, {"changed": True})),
        ("{stat: {}, changed_when: x}", {"answer": OK}, {"changed": True}, None),
        ("copy:", {"result": {"only_planned": 1, "changed": True}}, {"only_now": 1}, None),
        ("copy:", {"result": {"end": 1}}, {"end": 2}, ({"end": 1}, {"end": 2})),
    ],
)
def test_the_planned_and_the_stored_version_of_a_result(task, step, fresh, versions):
    found = reread(task, fresh, **step)
    assert (found and (found.planned, found.stored)) == (versions and tuple(OK | each for each in versions))
    assert not found or (found.read.only_reads, found.read.is_builtin) == ("answer" in step, task != "a.b.c:")


@pytest.mark.parametrize(
    ("task", "private", "is_hidden"),
    [("stat:", False, False), ("stat:", True, True), ("{stat: {}, diff: false}", False, True)],
)
def test_no_log_and_diff_hide_a_changed_read(task, private, is_hidden):
    assert reread(task, {"rc": 1}, private=private, answer=OK | {"rc": 0}).read.is_hidden is is_hidden


def test_only_the_facts_that_differ_get_versions():
    found = reread("setup:", {"ansible_facts": {"a": 1, "b": 2}}, answer=OK | {"ansible_facts": {"a": 1, "b": 1}})
    assert [(each.name, each.planned, each.fresh) for each in found.of_facts()] == [("b", 1, 2)]


def test_a_loop_has_failed_in_the_version_in_which_an_item_has():
    found = reread("stat:", {}, answer=OK, verdict=Verdict.FAILURE)
    stored = OK | {"results": [OK | {"item": 0}, OK | {"item": 1}]}
    versions = registered_versions("r", stored, {1: found}, looped=True)
    assert versions.fresh == stored
    assert versions.planned == OK | {"failed": True, "results": [OK | {"item": 0}, OK | {"item": 1, "failed": True}]}
    assert [each.variable for each in versions.reads] == ["r.results[1]"]
