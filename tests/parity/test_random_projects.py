"""Some random projects: `python -m random_projects` from this directory compares more of them, and shrinks."""

from __future__ import annotations

import re
from pathlib import Path
from typing import TYPE_CHECKING, Any

import pytest
import yaml
from guides import differences
from projects import ORACLE, needs_oracle
from random_projects.compare import first_difference, read
from random_projects.documented import COURSE, DISPLAY, ONE_LINE, documented
from random_projects.generate import Project, project
from random_projects.repeats import as_includes, with_repeats, written_part
from random_projects.runs import Pair
from random_projects.shrink import shrink
from seeds import seeds

if TYPE_CHECKING:
    from collections.abc import Iterator

HERE = Path(__file__).parent
MENDED = yaml.safe_load((HERE / "random_projects/mended.yml").read_text(encoding="utf-8"))
LOCAL = {"ansible_connection": "local", "ansible_python_interpreter": "/usr/bin/python3"}


@pytest.fixture(scope="module")
def pair(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Pair]:
    both = Pair(tmp_path_factory.mktemp("random"), ORACLE or "")
    yield both
    both.close()


@pytest.mark.parity
@pytest.mark.full
@needs_oracle
@pytest.mark.parametrize("batch", seeds(range(4), fresh=4))
def test_random_projects_agree_or_differ_as_documented(pair: Pair, batch: int) -> None:
    for seed in range(10 * batch + 1, 10 * batch + 11):
        made = project(seed)
        if made.ordered and "union" not in str(made.files):  # others may differ between two runs of ansible-core
            difference = pair.difference(made)
            assert difference is None or difference.documented, f"seed {seed}: {difference}"


@pytest.mark.parity
@pytest.mark.gate_cases("0", "1")
@needs_oracle
@pytest.mark.parametrize("seed", seeds(range(12), fresh=20))
def test_a_block_that_loops_or_retries_equals_its_includes(pair: Pair, seed: int) -> None:
    for made in map(with_repeats, range(100 * seed, 100 * seed + 100)):
        if made.ordered and "union" not in str(made.files):
            ours = read(*pair.pyplay.run(made))
            if ours.crashed or re.search("item=|attempt 2", str(ours.banners)):
                break
    includes = as_includes(made)
    core = read(*pair.expected(includes))
    if difference := first_difference(written_part(core), written_part(ours), ordered=False):
        of_includes = pair.difference(includes)
        assert of_includes, difference
        assert of_includes.documented, of_includes
        same = written_part(read(*pair.pyplay.run(includes)))
        assert first_difference(same, written_part(ours), ordered=False) is None


@pytest.mark.parity
@pytest.mark.full
@needs_oracle
@pytest.mark.parametrize("kind", MENDED)
def test_kinds_that_once_differed_agree(pair: Pair, kind: str) -> None:
    files: dict[str, Any] = MENDED[kind] if "site.yml" in MENDED[kind] else {"site.yml": MENDED[kind]}
    plays: list[Any] = files["site.yml"]
    if "hosts" not in plays[0]:
        plays = [{"hosts": "a", "ignore_errors": True, "tasks": plays}]
    hosts = {"all": {"hosts": {"a": LOCAL, "b": LOCAL}}}
    made = Project(files | {"hosts.yml": hosts, "site.yml": [{"gather_facts": False} | play for play in plays]})
    assert read(*pair.expected(made)).recap
    assert pair.difference(made) is None


def test_excused_differences_are_in_the_documentation() -> None:
    page = differences()
    assert [row for row in (*COURSE, *DISPLAY, *ONE_LINE) if row not in page] == []


@pytest.mark.parametrize(("earlier", "row"), [("ok", "a block's name"), ("changed", None)])
def test_a_documented_difference_excuses_no_earlier_one(earlier: str, row: str | None) -> None:
    failure = """fatal: [a]: FAILED! => {"msg": "Error processing keyword 'name'"}"""
    core = read(2, f"TASK [T1] ***\nok: [b]\nTASK [T2] ***\n{failure}")
    ours = read(0, f"TASK [T1] ***\n{earlier}: [b]\nTASK [T2] ***\nok: [a]")
    assert documented(Project(), core, ours) == row


def test_an_error_of_ansible_core_does_not_excuse_a_task_that_pyplay_omits() -> None:
    core = read(2, """TASK [T1] ***\nfatal: [a]: FAILED! => {"msg": "Error processing keyword 'name'"}""")
    assert documented(Project(), core, read(0, "TASK [T1] ***")) is None


@pytest.mark.long
def test_a_seed_gives_the_same_project_every_time() -> None:
    for seed in range(20):
        assert project(seed).texts() == project(seed).texts()
        assert project(seed).arguments == project(seed).arguments
    assert project(1).texts() != project(2).texts()


def test_a_project_shrinks_to_what_the_difference_needs() -> None:
    made = project(3)
    small = shrink(made, lambda candidate: any("set_fact" in text for text in candidate.texts().values()), seconds=20)
    assert "set_fact" in str(small.files)
    assert len(str(small.files)) < len(str(made.files)) / 4


@pytest.mark.parametrize(
    ("left", "right", "kind"),
    [
        ('ok: [a] => {"n": 1}', 'ok: [a] => {"n": 1}', None),
        ('ok: [a] => {"n": 1}', 'ok: [a] => {"n": 2}', "result"),
        ('ok: [a] => {\n    "n": 1\n}', 'ok: [a] => {\n    "n": 2\n}', "result"),
        ("ok: [a]", "changed: [a]", "status"),
        ("ok: [a]", "", "missing"),
        ("", "ok: [a]", "extra"),
        ("ok: [a] => (item=1) => {}", "ok: [a] => (item=2) => {}", "item"),
        ('fatal: [a]: FAILED! => {"msg": "x"}', 'fatal: [a]: FAILED! => {"msg": "y"}', None),
        ('fatal: [a]: FAILED! => {"msg": "U:x"}', 'fatal: [a]: FAILED! => {"msg": "U:y"}', "result"),
        ("fatal: [a]: FAILED! => {}\n...ignoring", "fatal: [a]: FAILED! => {}", "status"),
        ("included: /x/i.yml for a", "included: /y/i.yml for a", None),
        ("included: i.yml for a, b => (item=1)", "included: i.yml for a", "item"),
    ],
)
def test_what_counts_as_a_difference(left: str, right: str, kind: str | None) -> None:
    told = [read(0, f"PLAY [p] ****\n\nTASK [t] ****\n{text}\n") for text in (left, right)]
    difference = first_difference(told[0], told[1])
    assert (difference and difference.kind) == kind


@pytest.mark.parity
@pytest.mark.full
@needs_oracle
def test_an_unknown_handler_named_by_a_number_from_the_inventory_ends_the_run(pair: Pair) -> None:
    task = {"debug": {}, "changed_when": True, "notify": "H{{ n }}"}
    play = {"hosts": "a", "gather_facts": False, "tasks": [task]}
    made = Project({"hosts.yml": {"all": {"hosts": {"a": LOCAL | {"n": 7}}}}, "site.yml": [play]})
    assert pair.expected(made).code == 1
    assert pair.difference(made) is None
