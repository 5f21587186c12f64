"""An apply repeats the reads of its plan, and stops a host where they lead to something that was not reviewed."""

from __future__ import annotations

import json
import re
import shutil
from pathlib import Path
from typing import Any

import pytest
import yaml
from command_line import CommandLine

ROWS = yaml.safe_load(Path(__file__).with_name("rereads.yml").read_text())
SITE = """
    - hosts: all
      gather_facts: false
      vars: {d: "{{ playbook_dir }}/d/{{ inventory_hostname }}"}
      tasks: [include_tasks: "{{ inventory_hostname }}.yml"]
"""


def files_in(directory: Path) -> dict[str, str]:
    return {path.name: path.read_text() for path in directory.iterdir()}


def play(*tasks: Any, **keywords: Any) -> str:
    return json.dumps([{"hosts": "localhost", "gather_facts": False, "tasks": tasks, **keywords}])


@pytest.fixture(scope="module")
def applied(tmp_path_factory: pytest.TempPathFactory) -> tuple[Path, str]:
    """Plan all rows, make their edits and apply. Return the rows' parent directory and the apply's output."""
    pyplay = CommandLine(tmp_path_factory.mktemp("rereads"))
    pyplay.write(
        {"site.yml": SITE, "word.j2": "{{ r.content }}", "inner.yml": "[copy: {dest: '{{ d }}/in', content: x}]"}
    )
    for host, row in ROWS.items():
        (pyplay.root / "d" / host).mkdir(parents=True)
        pyplay.write({f"{host}.yml": json.dumps(row["tasks"])})
        pyplay.write({f"d/{host}/{name}": text for name, text in row.get("before", {}).items()})
    planned = pyplay("plan", "-i", ",".join(ROWS), "-c", "local", "site.yml", "-o", "saved")
    assert planned.code == 0, planned.out + planned.err
    for host, row in ROWS.items():
        for name, text in row.get("edits", {}).items():
            path = pyplay.root / "d" / host / name
            path.unlink() if text is None else path.write_text(text)
    done = pyplay("apply", "saved")
    assert done.code == 6, done.out + done.err
    assert "-secret" not in done.out + done.err
    return pyplay.root / "d", done.out


@pytest.mark.long
@pytest.mark.gate_cases("appears", "lookup_once")
@pytest.mark.parametrize("host", ROWS)
def test_a_changed_read(applied: tuple[Path, str], host: str) -> None:
    (directory, out), row = applied, ROWS[host]
    report = re.search(rf"^{host} no longer matches.*\n(  .*\n)+", out, re.MULTILINE)
    said = report[0] if report else ""
    assert [words for words in row.get("says", ()) if words not in said] == [], said or out
    assert bool(said) == ("says" in row), said
    expected = row.get("before", {}) | row.get("edits", {}) | row.get("after", {})
    assert files_in(directory / host) == {name: text for name, text in expected.items() if text is not None}


CLOCK = "ansible_facts.date_time.iso8601_micro"


@pytest.mark.long
def test_arguments_keep_the_planned_clock_and_conditions_see_the_real_one(pyplay: Any) -> None:
    later = [f"{CLOCK} > stamp.msg", "kept > stamp.msg", "item > stamp.msg"]
    tasks = [
        {"debug": {"msg": f"{{{{ {CLOCK} }}}}"}, "register": "stamp"},
        {"set_fact": {"kept": f"{{{{ {CLOCK} }}}}"}},
        {"copy": {"dest": "{{ playbook_dir }}/stamp", "content": "{{ kept }}"}},
        {"assert": {"that": later}, "loop": [f"{{{{ {CLOCK} }}}}"], "ignore_errors": True},
        {"copy": {"dest": "{{ playbook_dir }}/in-time", "content": ""}, "when": "kept == stamp.msg"},
    ]
    pyplay.write({"site.yml": play(*tasks, gather_facts=True, gather_subset=["!all", "!min", "date_time"])})
    planned = pyplay("plan", "site.yml", "-o", "saved")
    done = pyplay("apply", "saved")
    assert done.code == 6, done.out + done.err
    assert f"+{(pyplay.root / 'stamp').read_text()}\n" in planned.out
    assert "ignored=0" in done.out
    assert "ansible_date_time.iso8601_micro was" in done.out
    assert not (pyplay.root / "in-time").exists()


@pytest.mark.long
def test_a_plan_is_applied_once_unless_its_apply_changed_nothing(pyplay: Any) -> None:
    tasks = {"shell": "printf x >>log"}, {"copy": {"dest": "conf", "content": "ours"}}, {"command": "false"}
    pyplay.write({"site.yml": play(*tasks), "conf": "ours"})
    assert pyplay("plan", "site.yml", "-o", "saved").code == 0
    shutil.copy(pyplay.root / "saved", pyplay.root / "copy")
    pyplay.write({"conf": "hotfix"})
    stopped = pyplay("apply", "saved")
    assert (stopped.code, (pyplay.root / "log").exists()) == (6, False)
    assert "+hotfix" in stopped.out
    pyplay.write({"conf": "ours"})
    assert pyplay("apply", "saved").code == 2
    again = pyplay("apply", "copy")
    assert (again.code, (pyplay.root / "log").read_text()) == (6, "x")
    assert "it was already applied" in again.err
