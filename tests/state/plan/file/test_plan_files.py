"""`plan -o`, `show` and `apply FILE` on the command line, and the documented form of `--json`."""

from __future__ import annotations

import json
from pathlib import Path
from typing import TYPE_CHECKING, Any

import pytest

from pyplay.ledger.resources.model import Change
from pyplay.state.plan.model.steps import HostStatus, Verdict

if TYPE_CHECKING:
    from command_line import CommandLine

SCHEMA = (Path(__file__).parents[4] / "docs/reference/plan.schema.json").read_text()
SITE = """
    - hosts: localhost
      gather_facts: false
      tasks:
        - copy: {content: one, dest: "{{ playbook_dir }}/one", mode: "0600"}
        - {copy: {content: two, dest: "{{ playbook_dir }}/two"}, no_log: true}
        - {command: echo late, register: said}
        - add_host: {name: "{{ said.stdout }}"}
    - hosts: late
      gather_facts: false
"""


def closed(part: dict[str, Any]) -> dict[str, Any]:
    """Return a part of the schema that allows no undocumented key."""
    return {**part, "additionalProperties": False} if "properties" in part else part


def test_the_schema_lists_every_enumerated_value() -> None:
    parts = json.loads(SCHEMA)["$defs"]
    for part, key, words in (
        ("group", "status", HostStatus),
        ("step", "verdict", Verdict),
        ("resource", "change", Change),
    ):
        assert set(parts[part]["properties"][key]["enum"]) == set(words)


@pytest.mark.long
def test_a_plan_file_is_recognized_by_its_content_and_shown_as_documented(pyplay: CommandLine) -> None:
    pyplay.write({"plan": SITE})
    made = pyplay("plan", "plan", "-o", "saved.yml", "--json", "--exit-code")
    assert made.code == 2, made.err
    assert pyplay("show", "saved.yml", "--json").out == made.out

    (pyplay.root / "cut").write_bytes((pyplay.root / "saved.yml").read_bytes()[:-30])
    for words, code, message in (
        ("saved.yml", 1, "is a saved plan, not a playbook"),
        ("apply cut", 1, "is damaged or incomplete"),
        ("apply saved.yml -e a=1", 5, "--extra-vars cannot be used with a saved plan"),
    ):
        done = pyplay(*words.split())
        assert (done.code, done.out, done.err.count("\n")) == (code, "", 1), done.err
        assert message in done.err
    assert pyplay("apply", "plan").code == 5  # no terminal to ask
    assert not (pyplay.root / "one").exists()
    pytest.importorskip("jsonschema").validate(json.loads(made.out), json.loads(SCHEMA, object_hook=closed))


def test_a_plan_in_which_every_host_failed_is_not_offered_for_applying(pyplay: CommandLine) -> None:
    pyplay.write({"site.yml": "- {hosts: localhost, gather_facts: false, tasks: [fail: {}]}"})
    made = pyplay("plan", "site.yml", "-o", "x.plan")
    assert made.code == 1
    assert "includes no hosts" in made.err
    assert "pyplay apply" not in made.err
