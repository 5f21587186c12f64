"""The graph strategy, `pyplay graph` and `--target`, as users run them."""

from __future__ import annotations

import json
import os
import shutil
from typing import TYPE_CHECKING

import pytest
from graph_plays import playbook

if TYPE_CHECKING:
    from command_line import CommandLine

SITE = ("-i", "h,", "site.yml")
HEAD = "connection: local\nvars: {w: '{{ playbook_dir }}/w'}"
TASKS = """
- {name: instance, copy: {dest: "{{ w }}/instance", content: "{{ subnet.checksum }}"}}
- {name: subnet, copy: {dest: "{{ w }}/subnet", content: "{{ vpc }}"}, register: subnet}
- {name: 'the "vpc"', set_fact: {vpc: one}}
- {name: dirs, file: {path: "{{ w }}/p/{{ item }}", state: directory}, loop: [a, b]}
- {name: read, shell: "cat pipe > w/heard", depends_on: [], timeout: 30}
- {name: write, shell: "echo both > pipe", depends_on: [], timeout: 30}
- include_tasks: more.yml
"""
MORE = """
- {name: inner, copy: {dest: "{{ w }}/inner", content: "{{ vpc }}"}}
- {name: other, copy: {dest: "{{ w }}/other", content: x}}
"""


@pytest.fixture
def site(pyplay: CommandLine) -> CommandLine:
    pyplay.write({"site.yml": playbook(TASKS, HEAD), "more.yml": MORE})
    pyplay.environ["PYPLAY_KEY"] = "k" * 40
    (pyplay.root / "w").mkdir()
    os.mkfifo(pyplay.root / "pipe")  # its two tasks end only if they run at the same time
    return pyplay


def made(site: CommandLine) -> set[str]:
    return {path.name for path in (site.root / "w").iterdir()}


@pytest.mark.long
@pytest.mark.full
def test_a_plan_is_drawn_and_its_apply_walks_the_graph(site: CommandLine) -> None:
    assert (done := site("plan", *SITE, "-o", "x.plan")).code == 0, done
    (graph,) = json.loads(site("graph", "--plan", "x.plan", "--format", "json").out)["graphs"]
    nodes = {(node["name"], node["kind"], node["change"]) for node in graph["nodes"]}
    assert nodes >= {("subnet", "task", "create"), ("dirs [a]", "item", "create"), ("dirs", "group", "")}
    assert (done := site("apply", "x.plan", "--parallelism", "4")).code == 0, done
    assert made(site) == {"instance", "subnet", "p", "heard", "inner", "other"}
    site.write({"site.yml": playbook("- ping:", HEAD)})
    site("plan", *SITE, "--prune", "-o", "y.plan")
    orphans = json.loads(site("graph", "--plan", "y.plan", "--format", "json").out)["graphs"][-1]
    names = [node["name"].rpartition("/")[2] for node in orphans["nodes"]]
    assert ("a", "p") in {(names[edge["from"]], names[edge["to"]]) for edge in orphans["edges"]}


@pytest.mark.long
def test_the_secret_name_of_an_orphan_is_not_drawn(site: CommandLine) -> None:
    site.write({"site.yml": playbook("- {file: {path: '{{ w }}/swordfish/a', state: directory}, no_log: true}", HEAD)})
    assert site("apply", *SITE, "--auto-approve").code == 0
    site.write({"site.yml": playbook("- ping:", HEAD)})
    site("plan", *SITE, "--prune", "-o", "x.plan")
    drawn = site("graph", "--plan", "x.plan", "--format", "json").out
    assert ("(hidden; see site.yml:" in drawn, "swordfish" in drawn) == (True, False), drawn


@pytest.mark.long
def test_destroy_walks_the_graph_backwards(site: CommandLine) -> None:
    files = "- {name: a, copy: content=x dest=w/first%s}\n- {name: b, copy: content=x dest=w/second}\n"
    site.write({"site.yml": playbook(files % "", HEAD)})
    site("apply", *SITE, "--auto-approve")
    site.write({"site.yml": playbook(files % ", depends_on: c" + "- {name: c, ping: , depends_on: b}", HEAD)})
    done = site("destroy", *SITE, "--auto-approve", "-c", "local")
    assert done.out.index("w/first") < done.out.index("w/second")
    assert not made(site), done


@pytest.mark.long
def test_facts_of_a_module_are_visible_to_later_tasks(site: CommandLine) -> None:
    tasks = """
    - own:
    - {copy: {dest: "{{ w }}/{{ file | d('other') }}", content: "{{ item }}"}, loop: [a, b, c]}
    - copy: {dest: "{{ w }}/f", content: "{{ text }}"}
    - set_fact: {text: late}
    """
    module = """#!/bin/sh\necho '{"ansible_facts": {"file": "f", "text": "early"}}'"""
    site.write({"site.yml": playbook(tasks, HEAD), "library/own": module})
    assert (done := site(*SITE)).code == 0, done
    assert (site.root / "w/f").read_text() == "early"


@pytest.mark.long
def test_a_contradiction_halts_the_host(site: CommandLine) -> None:
    site("plan", *SITE, "-o", "x.plan", "--target", "instance")
    site.write({"w/subnet": "by hand"})
    assert (done := site("apply", "x.plan")).code == 6, done
    assert made(site) == {"subnet"}


@pytest.mark.long
def test_a_target_in_an_include_brings_what_it_reads(site: CommandLine) -> None:
    assert "did you mean 'inner'?" in site("plan", *SITE, "--target", "iner").err
    assert (done := site("apply", *SITE, "--auto-approve", "--target", "inner")).code == 0, done
    assert made(site) == {"inner"}


def test_skipped_tasks_name_what_failed(site: CommandLine) -> None:
    site.write({"site.yml": playbook("- {name: bad, fail: }\n- debug:")})
    assert "skipping: [h] (upstream failed: bad)" in site(*SITE).out


@pytest.mark.long
def test_unknown_names_are_reported_before_the_run(pyplay: CommandLine) -> None:
    for name, message in (("secnd", "did you mean 'second'?"), ("second", "strategy: graph")):
        done = pyplay.play(f"- {{debug: , depends_on: {name}}}\n- {{name: second, debug: }}")
        assert message in done.err
        assert "TASK" not in done.out


@pytest.mark.parametrize(("words", "expected"), [
    ("--host h", 'label="the \\"vpc\\""'),
    ("--format mermaid", 'g0n2 -->|"reference vpc<br>site.yml:9"| g0n1'),
    ("--audit", "These tasks share the name pipe, and no edge orders them"),
    pytest.param("--format svg", "</svg>", marks=pytest.mark.skipif(not shutil.which("dot"), reason="needs Graphviz")),
])  # fmt: skip
def test_the_graph_is_written_in_each_format(site: CommandLine, words: str, expected: str) -> None:
    assert expected in site("graph", *SITE, *words.split()).out


@pytest.mark.long
def test_a_task_waits_for_the_facts_of_a_module_with_depends_on(pyplay: CommandLine) -> None:
    module = """#!/bin/sh\n# WANT_JSON\necho '{"ansible_facts": {"colour": "red"}}'\n"""
    tasks = (
        "[{paint: , depends_on: []}, {debug: {msg: 'a {{ colour }}'}}, {debug: {msg: 'b {{ ansible_facts.colour }}'}}]"
    )
    play = f"- {{hosts: localhost, gather_facts: false, strategy: graph, tasks: {tasks}}}"
    pyplay.write({"library/paint": module, "site.yml": play})
    assert pyplay("site.yml").out.count(' red"') == 2
