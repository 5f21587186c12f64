"""A sample of the random module cases: `python -m random_modules` from this directory compares more of them."""

from __future__ import annotations

import os
import re
import tempfile
from pathlib import Path
from typing import Any

import pytest
from guides import differences
from projects import ORACLE, needs_oracle
from random_modules.compare import DOCUMENTED, judge, verdict
from random_modules.draw import POSIX, RUNS, Draw, draw, is_random, modules, picked, specifications, table
from random_modules.edges import edges
from random_modules.excuses import excuses_line
from random_modules.runs import Pair, environment
from random_modules.surroundings import surrounded
from web import web

SAMPLE = ["blockinfile", "command", "copy", "file", "get_url", "lineinfile", "stat", "template", "unarchive"]
WRITERS = ["assemble", "blockinfile", "copy", "file", "get_url", "known_hosts", "lineinfile", "replace", "template", "unarchive"]  # fmt: skip
EDGES = ["null state", "null regexp", "empty regexp", "empty insertbefore", "empty mode", "delegated"]


def never_drawn(module: str, specification: dict[str, Any]) -> set[str]:
    drawn = {name for seed in range(1000) for name in draw(module, seed, specification).options}
    return {name for name, option in specification.items() if not drawn & {name, *option.get("aliases", ())}}


def differing(cases: list[Draw]) -> dict[str, list[str]]:
    with tempfile.TemporaryDirectory() as top, web(Path(top)) as servers:  # other users cannot enter `tmp_path`
        judged = judge(Pair(Path(top), ORACLE or "", servers), cases)
    return {str(case): lines for case, (_, lines) in zip(cases, judged, strict=True) if lines}


@pytest.mark.parity
@pytest.mark.full
@needs_oracle
def test_the_tables_have_every_option_and_a_sample_agrees() -> None:
    has_posix = os.environ.get("PYPLAY_ORACLE_COLLECTIONS")
    names = [name for name in modules("local", "lab") if is_random(name) and (has_posix or name not in POSIX)]
    documented = specifications(ORACLE or "", names, environment())
    assert {name: never_drawn(name, documented[name]) for name in names} == {
        name: set(table(name).get("untried", ())) for name in names
    }
    if os.geteuid():
        pytest.skip("only root can give files away")
    cases = [draw(name, seed, documented[name]) for name in SAMPLE for seed in (1, 2)]
    by_label = {case.label: case for case in edges("lineinfile", documented["lineinfile"])}
    cases += [by_label[label] for label in EDGES]
    assert differing(cases) == {}


@pytest.mark.parity
@pytest.mark.full
@pytest.mark.needs("7zz", "setfacl", "unshare", "zip", "zstd")
@needs_oracle
@pytest.mark.skipif(os.geteuid() != 0, reason="only root can mount")
def test_a_sample_in_drawn_surroundings_agrees() -> None:
    documented = specifications(ORACLE or "", ["copy", "lineinfile", "unarchive"], environment())
    assert differing([surrounded(name, seed, documented[name]) for name in documented for seed in (101, 102)]) == {}


@pytest.mark.parity
@pytest.mark.full
@needs_oracle
@pytest.mark.skipif(os.geteuid() != 0, reason="only root can give files away")
@pytest.mark.parametrize("module", WRITERS)
def test_the_chosen_cases_of_a_module_that_writes_files_agree(module: str) -> None:
    assert differing(picked(module)) == {}


def test_excused_differences_are_in_the_documentation() -> None:
    page = differences()
    assert [each["row"] for each in DOCUMENTED if f"\n| {each['row']}" not in page] == []


@pytest.mark.parametrize(
    ("result", "host", "line"),
    [
        ({"changed": True, "dest": "a", "msg": "other words"}, ["x"], None),
        ({"changed": False, "dest": "a", "msg": "m"}, ["x"], "first status: ok for changed ('m' for 'm')"),
        ({"changed": True, "dest": "b", "msg": "m"}, ["x"], "first.dest: 'b' for 'a'"),
        ({"changed": True, "msg": "m"}, ["x"], "first.dest: not there for 'a'"),
        ({"changed": True, "dest": "a", "msg": "m"}, ["y"], "first host: ['y'] for ['x']"),
    ],
)
def test_what_counts_as_a_difference(result: dict[str, Any], host: list[str], line: str | None) -> None:
    core = {run: {"result": {"changed": True, "dest": "a", "msg": "m"}, "host": ["x"]} for run in RUNS}
    ours = core | {"first": {"result": result, "host": host}}
    assert verdict(Draw("copy", "seed 1", [], {}), core, ours, {}.get).lines == ([line] if line else [])


def record(*host: str, **result: Any) -> dict[str, Any]:
    return {"first": {"result": result, "host": sorted(host)}}


@pytest.mark.parametrize(
    ("host", "is_excused"),
    [
        (["./t:1:a^M", "./t:2:b^M"], True),
        (["./t:1:a^M^M", "./t:2:b^M"], False),
        (["./t:1:a^M", "./t:2:c^M"], False),
        (["./t:1:a^M"], False),
    ],
)
def test_keeping_crlf_excuses_no_other_content(host: list[str], is_excused: bool) -> None:  # noqa: FBT001
    options = {"regexp": "x", "replace": r"a\r"}
    case = Draw("replace", "case", [r"printf 'x\r\nb\r\n' > t"], options, {"runs": ["first"]})
    lines = verdict(case, record("./t:1:a^M", "./t:2:b"), record(*host), {}.get).lines
    assert (lines == []) == is_excused


@pytest.mark.parametrize(
    ("excuse", "described", "other"),
    [
        ({"like": ["null", "1"]}, record("one"), record("two")),
        ({"unchanged": True}, record("before"), record("before", "leftover")),
        ({"has": "extra"}, record("core", "extra"), record("extra")),
        ({"lacks": "core"}, record(), record("extra")),
        ({"leaves": "ours", "lacks": "core"}, record("ours"), record()),
        ({"lines": ""}, record("core", size=1), record("other")),
    ],
)
def test_an_excuse_covers_only_the_result_that_it_describes(excuse, described, other) -> None:
    def oracle(case: Draw) -> dict[str, Any]:
        return record("before") if "when" in case.keywords else {1: record("one")}[case.options["a"]]

    case = Draw("copy", "case", [], {"a": None}, {"runs": ["first"]})
    listed = [{"case": "^copy: "} | excuse]
    assert verdict(case, record("core"), described, oracle, listed) == ([], True)
    assert verdict(case, record("core"), other, oracle, listed).lines


def test_no_excuse_accepts_just_any_result() -> None:
    results = ["first status: unreachable for failed ('' for '')", "first.changed: 'any' for 'other'"]
    for excuse in DOCUMENTED:
        assert excuse.keys() - {"row", "case"} <= {"like", "apart_from", "unchanged", "leaves", "has", "lacks", "lines"}
        assert not any(excuses_line(excuse, line) for line in results), excuse
        patterns = [excuse[key] for key in ("leaves", "has", "lacks") if key in excuse]
        assert not any(re.fullmatch(pattern, "./other:1:text") for pattern in patterns), excuse
