"""What the ledger records for plain runs, jobs and endpoints, and what survives the loss of the key."""

from __future__ import annotations

import json
import os
from contextlib import closing
from typing import Any

import pytest
from ledger_rows import KEY, ledger_at

FILES = """
- file: {path: t/directory, state: directory, mode: "0750"}
- copy: {dest: "t/{{ item }}", content: "{{ item }}"}
  loop: [rendered, old]
- copy: {dest: t/plain, content: plain}
- file: {path: t/link, src: plain, state: link}
- file: {path: t/absent, state: absent}
- lineinfile: {path: t/lines, line: one, create: true, mode: "0600"}
- blockinfile: {path: t/lines, block: two}
- replace: {path: t/lines, regexp: three, replace: four}
- known_hosts: {path: t/known, name: example.org, state: absent}
"""
BUCKET = """
import os
from ansible.module_utils.basic import AnsibleModule

module = AnsibleModule({"name": {}, "region": {}, "state": {}, "gate": {}}, supports_check_mode=True)
path = os.environ.get("CLOUD", "cloud") + "/{region}-{name}".format(**module.params)
wanted = module.params["state"] != "absent"
changed = os.path.exists(path) != wanted
if changed and not module.check_mode:
    gate = module.params["gate"] if wanted else None
    gate and open(gate).read()
    (os.mkdir if wanted else os.rmdir)(path)
    gate and open(gate, "w").close()
module.exit_json(changed=changed)
"""
DECLARED = """
pyplay_resources:
  bucket: {kind: bucket, identity: [name], endpoint: [region], created: {changed: "true"}, undo: {remove: {state: absent}}}
"""


@pytest.mark.long
@pytest.mark.full
def test_a_recorded_call_gives_the_same_result_and_is_reported_only_if_it_changes(pyplay: Any) -> None:
    pyplay.write({"t/old": "old"})
    pyplay.environ |= {"PYPLAY_LEDGER": "always", "PYPLAY_KEY": KEY}
    pyplay.play(FILES)
    with closing(ledger_at(pyplay.root / ".pyplay/ledger.db")) as ledger:
        entries = ledger.entries("localhost")
        assert pyplay.play(FILES, "-vD").out == pyplay.play(FILES, "-vD", PYPLAY_LEDGER="never").out
        assert ledger.entries("localhost") == entries, "none has a new version"
    pyplay.write({"t/old": "by hand"})
    (pyplay.root / "t/directory").chmod(0o700)
    assert "changed=2" in pyplay.play(FILES, "-D").out
    assert "Done: 2 restored." in pyplay("undo", "last", "--auto-approve").out
    assert (pyplay.root / "t/old").read_text() == "by hand"


@pytest.mark.long
@pytest.mark.full
def test_an_apply_records_unchanged_steps_as_a_run_does_and_only_once(pyplay: Any) -> None:
    def stored() -> dict[Any, Any]:
        entries = ledger.entries("localhost").values()
        return {each.key: (each.attributes, [(c.arguments, c.watched) for c in each.claims]) for each in entries}

    pyplay.write({"t/old": "old"})
    pyplay.environ |= {"PYPLAY_KEY": KEY}
    pyplay.play(FILES)
    assert "Applied: no changes" in pyplay("apply", "site.yml", "--auto-approve").out
    with closing(ledger_at(pyplay.root / ".pyplay/ledger.db")) as ledger:
        applied, entries = stored(), ledger.entries("localhost")
        pyplay("apply", "site.yml", "--auto-approve")
        assert ledger.entries("localhost") == entries, "none has a new version"
    pyplay.play(FILES, PYPLAY_LEDGER="always", PYPLAY_LEDGER_URL=str(pyplay.root / "other.db"))
    with closing(ledger_at(pyplay.root / "other.db")) as ledger:
        assert stored() == applied


@pytest.mark.long
def test_without_the_key_everything_but_former_contents_can_be_undone(pyplay: Any) -> None:
    pyplay.write({"t/old": "theirs"})
    pyplay.environ |= {"PYPLAY_LEDGER": "always", "PYPLAY_KEY": KEY}
    pyplay.play(FILES, PYPLAY_KEY=KEY.upper())
    pyplay.play(FILES)
    done = pyplay("destroy", "site.yml", "--auto-approve")
    assert "its previous content is encrypted with another key" in done.out
    assert {path.name: path.read_text() for path in pyplay.root.glob("t/*")} == {"old": "old"}, done.out


@pytest.mark.long
@pytest.mark.parametrize("command", ["destroy site.yml", "undo last"])
def test_a_removal_with_the_wrong_key_can_be_finished_with_the_right_one(pyplay: Any, command: str) -> None:
    tasks = [
        {"file": {"path": "t/made", "state": "directory"}},
        {"copy": {"dest": "t/made/file", "content": "{{ 1 + 1 }}"}},
        {"lineinfile": {"path": "t/lines", "line": "{{ 2 + 2 }}"}},
    ]
    pyplay.write({"t/lines": "", "site.yml": json.dumps([{"hosts": "localhost", "gather_facts": 0, "tasks": tasks}])})
    assert pyplay("apply", "site.yml", "--auto-approve", PYPLAY_KEY=KEY).code == 0
    done = pyplay(*command.split(), "--auto-approve", PYPLAY_KEY=KEY.upper())
    listed = done.out.count(", not undone  [" if command == "undo last" else ", not removed  [")
    assert (done.code, listed, "Use that key" in done.out) == (2, 3, True), done.out
    assert "another key" in pyplay("ledger", "show", "*/file", PYPLAY_KEY=KEY.upper()).out
    assert pyplay(*command.split(), "--auto-approve", PYPLAY_KEY=KEY).code == 0
    assert {path.name: path.read_text() for path in pyplay.root.glob("t/*")} == {"lines": ""}


@pytest.mark.long
@pytest.mark.full
def test_a_job_at_an_endpoint_is_pending_until_it_is_seen(pyplay: Any) -> None:
    def run(*words: str) -> str:
        done = pyplay(*words)
        assert done.code == 0, done
        return done.out

    tasks = [
        {"bucket": {"name": "now", "region": "north"}},
        {"file": {"path": "awaited", "state": "directory"}, "async": 90, "poll": 0, "register": "job"},
        {
            "async_status": {"jid": "{{ job.ansible_job_id }}"},
            "register": "r",
            "until": "r.finished",
            "delay": 1,
            "retries": 60,
        },
        {"bucket": {"name": "late", "region": "south", "gate": "gate"}, "async": 300, "poll": 0},
    ]
    play = json.dumps([{"hosts": "localhost", "gather_facts": False, "tasks": tasks}])
    pyplay.write({"site.yml": play, "library/bucket.py": BUCKET, "resources.yml": DECLARED, "cloud/theirs": ""})
    os.mkfifo(gate := pyplay.root / "gate")
    run("apply", "site.yml", "--auto-approve")
    run("plan", "site.yml")
    assert sorted(line.split()[0] for line in run("ledger", "list").splitlines()) == ["owned", "owned", "pending"]
    gate.write_text("")
    gate.read_text()
    (pyplay.root / "cloud/north-now").rmdir()
    drift = json.loads(pyplay("drift", "--json").out)
    assert drift["totals"] == {"drifted": 1, "not_probed": 0, "unchanged": 2}, drift
    assert "Done: 2 removed, 1 no longer managed." in run("destroy", "site.yml", "--auto-approve")
    assert [path.name for path in pyplay.root.glob("cloud/*")] == ["theirs"]


@pytest.mark.long
def test_drift_keeps_to_the_limit_among_hosts_of_one_machine(pyplay: Any) -> None:
    tasks = [{"copy": {"dest": "{{ inventory_hostname }}", "content": "ours"}}]
    pyplay.write({"site.yml": json.dumps([{"hosts": "all", "gather_facts": False, "tasks": tasks}])})
    pyplay("site.yml", "-ia,b", "-clocal", PYPLAY_LEDGER="always")
    pyplay.write({"a": "by hand"})
    assert "No drift on 1 host: 1 unchanged." in pyplay("drift", "-ia,b", "--limit=b", "--accept").out
    assert "/a  [copy, for a]" in pyplay("drift", "-ia,b").out


@pytest.mark.long
def test_a_third_party_module_is_called_again_in_the_environment_of_its_task(pyplay: Any) -> None:
    tasks = [{"bucket": {"name": "a", "region": "north"}, "environment": {"CLOUD": "planted"}}]
    play = json.dumps([{"hosts": "localhost", "gather_facts": False, "tasks": tasks}])
    files = {"site.yml": play, "library/bucket.py": BUCKET, "resources.yml": DECLARED}
    pyplay.write(files | {"cloud/north-a": "theirs", "planted/other": ""})
    pyplay("apply", "site.yml", "--auto-approve")
    assert "planted" not in pyplay("ledger", "pull").out + pyplay("ledger", "show", "*").out
    assert "Done: 1 removed." in pyplay("destroy", "site.yml", "--auto-approve").out
    assert ((pyplay.root / "cloud/north-a").exists(), (pyplay.root / "planted/north-a").exists()) == (True, False)


@pytest.mark.long
def test_hosts_that_edit_one_file_of_a_delegate_lose_no_line(pyplay: Any) -> None:
    slowly = {"path": "pool", "line": "{{ inventory_hostname }}", "validate": "sh -c 'sleep 0.1' %s"}
    play = {"hosts": "all", "gather_facts": False, "tasks": [{"lineinfile": slowly, "delegate_to": "localhost"}]}
    pyplay.write({"site.yml": json.dumps([play]), "pool": ""})
    assert "Applied: 3 created." in pyplay("apply", "site.yml", "-ia,b,c", "--auto-approve").out
    assert sorted((pyplay.root / "pool").read_text().split()) == ["a", "b", "c"]


@pytest.mark.long
def test_hosts_whose_lines_on_a_delegate_only_may_change_share_a_block(pyplay: Any) -> None:
    task = {"lineinfile": {"path": "pool", "line": "{{ inventory_hostname }}"}, "delegate_to": "localhost"}
    pyplay.write({"site.yml": json.dumps([{"hosts": "all", "gather_facts": False, "tasks": [task]}]), "pool": "a\nb\n"})
    shown = pyplay("plan", "site.yml", "-ia,b,c").out
    assert "a, b:\n    = the effect of other tasks on 1 unchanged resource or task is known after apply" in shown
    assert ": 1 to create." in shown
    assert pyplay("plan", "site.yml", "-ia,b,c", "-v").out.count(", unchanged now") == 2


@pytest.mark.long
def test_a_resource_that_several_hosts_report_as_created_counts_once(pyplay: Any) -> None:
    always = """#!/bin/sh\n# WANT_JSON, check_mode\necho '{"changed": true}'\n"""
    tasks = [{"bucket": {"name": "{{ item }}", "region": "north"}, "loop": ["shared", "{{ inventory_hostname }}"]}]
    play = {"hosts": "all", "connection": "local", "gather_facts": False, "tasks": tasks}
    pyplay.write({"site.yml": json.dumps([play]), "library/bucket": always, "resources.yml": DECLARED})
    assert "Applied: 4 created." in pyplay("apply", "site.yml", "-ia,b,c", "--auto-approve").out


def test_the_ledger_is_masked_only_if_it_is_a_url(pyplay):
    for place, is_shown in (("kept/ledger.db", True), ("postgresql://me:hunter-2@localhost/db", False)):
        done = pyplay.play(f"- debug: msg={place}", PYPLAY_LEDGER_URL=place, PYPLAY_LEDGER="never")
        assert (done.code, place in done.out) == (0, is_shown), done
