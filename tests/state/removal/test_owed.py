"""What a host is owed is remembered until there is evidence that it has ended, and raises no false alarm."""

import json
import subprocess
import sys
import tarfile
from pathlib import Path

import pytest

APPLY = ("apply", "-i", "web1,", "site.yml", "--auto-approve")
UNDO = ("undo", "last", "-i", "web1,", "--auto-approve", "--run-handlers")
PLAY = "- hosts: all\n  connection: local\n  gather_facts: false\n  tasks:\n"
RULES = """\
    - {name: Rules, copy: {dest: "{{ playbook_dir }}/rules", content: "{{ port }}"}, register: rules}
    - {name: Load, shell: "{{ gate | default('true') }} && cat rules >>loaded", when: rules is changed}
"""


def row(pyplay):
    (only,) = json.loads(pyplay("status", "-i", "web1,", "--json").out)["rows"]
    return only


@pytest.mark.long
@pytest.mark.full
def test_a_restored_file_counts_as_changed_until_it_is_loaded(pyplay):
    pyplay.write({"site.yml": PLAY + RULES})
    assert [pyplay(*APPLY, "-e", f"port={port}").code for port in "12"] == [0, 0]
    assert "a reload is pending for 'Rules'" in pyplay(*UNDO).out
    assert len(row(pyplay)["owed"]) == 1
    (owed,) = json.loads(pyplay("plan", "-i", "web1,", "site.yml", "-e", "port=1", "--json").out)["owed"]
    assert (owed["kind"], owed["hosts"]) == ("load", ["web1"])
    assert [pyplay(*APPLY, "-e", f"port=1 gate={gate}").code for gate in ("false", "true", "true")] == [2, 0, 0]
    assert (pyplay.root / "loaded").read_text() == "121"
    assert (row(pyplay)["states"], row(pyplay)["owed"]) == (["ok"], [])


@pytest.mark.long
@pytest.mark.full
def test_a_file_that_was_put_back_by_hand_is_still_loaded(pyplay):
    task = '    - {copy: {dest: "{{ playbook_dir }}/conf", content: "{{ port }}"}, notify: Restart}\n'
    pyplay.write({"site.yml": PLAY + RULES + task + "  handlers:\n    - {name: Restart, shell: cat conf >>running}\n"})
    assert [pyplay(*APPLY, "-e", f"port={port}").code for port in "12"] == [0, 0]
    pyplay.write({"rules": "1", "conf": "1"})
    assert "handler: Restart" in pyplay(*UNDO).out
    assert (pyplay.root / "running").read_text() == "121"
    assert pyplay(*APPLY, "-e", "port=1").code == 0
    assert [(pyplay.root / name).read_text() for name in ("loaded", "running")] == ["121", "121"]


@pytest.mark.long
@pytest.mark.full
def test_a_command_that_was_cut_off_is_named_until_it_has_run(pyplay):
    stop = "[ -e migrated ] || { touch migrated; kill -TERM $(cat pid); sleep 20; }"
    pyplay.write({"site.yml": PLAY + f"    - {{name: Migrate, shell: '{stop}'}}\n"})
    command = ["sh", "-c", 'echo $$ >pid; exec "$@"', "sh", Path(sys.executable).with_name("pyplay"), *APPLY]
    assert subprocess.run(command, cwd=pyplay.root, env=pyplay.environ, capture_output=True, check=False).returncode
    assert "On web1, 'Migrate' was interrupted" in pyplay("plan", "-i", "web1,", "site.yml").out
    assert len(row(pyplay)["owed"]) == 1
    assert pyplay(*APPLY).code == 0
    assert row(pyplay)["states"] == ["ok"]
    assert "was interrupted" not in pyplay("plan", "-i", "web1,", "site.yml").out


@pytest.mark.long
@pytest.mark.full
def test_a_whole_undo_ends_the_failure_and_the_handler_of_its_run(pyplay):
    task = '    - {copy: {dest: "{{ playbook_dir }}/conf", content: "{{ word }}"}, notify: Restart}\n'
    pyplay.write({"site.yml": PLAY + task + "  handlers:\n    - {name: Restart, shell: grep good conf >running}\n"})
    assert [pyplay(*APPLY, "-e", f"word={word}").code for word in ("good", "typo")] == [0, 2]
    assert (row(pyplay)["state"], row(pyplay)["pending_handlers"]) == ("failed", ["Restart"])
    assert pyplay(*UNDO).code == 0
    assert (pyplay.root / "running").read_text() == "good\n"
    assert (row(pyplay)["states"], row(pyplay)["pending_handlers"]) == (["reverted"], [])
    assert pyplay(*APPLY[:-1], "-e", "word=other").code == 5  # it has no approval
    assert pyplay("status", "-i", "web1,", "--exit-code").code == 0


@pytest.mark.long
@pytest.mark.parametrize("earlier_task", ["", "    - command: 'true'\n"])
def test_a_run_that_passes_a_host_by_ends_no_failure(pyplay, earlier_task):
    tasks = "    - {meta: end_host, when: away is defined}\n    - command: 'false'\n"
    pyplay.write({"site.yml": PLAY + earlier_task + tasks})
    assert [pyplay("-i", "web1,", "site.yml", *words).code for words in ((), ("-e", "away=1"))] == [2, 0]
    assert row(pyplay)["state"] == ("incomplete" if earlier_task else "failed")


@pytest.mark.long
def test_an_apply_finds_the_files_of_a_role_as_a_run_does(pyplay):
    pyplay.write({
        "site.yml": PLAY + "    - import_role: {name: app}\n",
        "roles/app/tasks/main.yml": "- {include_tasks: '{{ item }}', with_first_found: [none.yml, own.yml]}",
        "roles/app/tasks/own.yml": "- copy: {dest: '{{ playbook_dir }}/conf', content: '{{ word }}'}",
        "roles/app/defaults/main.yml": "word: found",
    })  # fmt: skip
    assert pyplay(*APPLY).code == 0
    assert (pyplay.root / "conf").read_text() == "found"


@pytest.mark.long
def test_a_hidden_resource_is_named_by_its_task_and_a_plain_one_by_itself(pyplay):
    tasks = """\
    - {name: Keys, copy: {dest: "{{ playbook_dir }}/{{ item }}", content: x}, loop: [alice, robert], no_log: true}
    - replace: {path: "{{ playbook_dir }}/conf", regexp: old, replace: "{{ 'new' }}"}
"""
    pyplay.write({"site.yml": PLAY + tasks, "conf": "old"})
    applied, undone = pyplay(*APPLY).out, pyplay(*UNDO).out
    assert "[Keys, site.yml:5, item 2, on localhost]" in applied
    assert "- path (hidden; see site.yml:5, item 2)  [Keys]" in undone
    assert f"~ line {pyplay.root}/conf#edit:" in undone
    assert not any(word in applied + undone for word in ("(secret-", "alice", "robert"))


@pytest.mark.long
@pytest.mark.full
def test_a_change_that_was_never_loaded_is_not_owed_after_its_undo(pyplay):
    rules, load = RULES.splitlines(keepends=True)
    pyplay.write({"site.yml": PLAY + rules + "    - {shell: '[ {{ port }} = 1 ]', changed_when: false}\n" + load})
    assert [pyplay(*APPLY, "-e", f"port={port}").code for port in "12"] == [0, 2]
    assert len(row(pyplay)["owed"]) == 1
    assert pyplay(*UNDO).code == 0
    assert row(pyplay)["states"] == ["reverted"]


@pytest.mark.long
@pytest.mark.full
def test_a_release_that_its_successor_has_overwritten_is_no_drift(pyplay):
    pyplay.write({"site.yml": PLAY + "    - unarchive: {src: '{{ n }}.tar', dest: '{{ playbook_dir }}/home'}\n"})
    for number in (1, 2):
        pyplay.write({"main": "x" * number})
        with tarfile.open(pyplay.root / f"{number}.tar", "w") as archive:
            archive.add(pyplay.root / "main", "main")
        assert pyplay(*APPLY, "-e", f"n={number}").code == 0
    assert (done := pyplay("drift", "-i", "web1,")).code == 0, done.out
    pyplay.write({"home/main": "by hand"})
    assert "#2.tar" in (done := pyplay("drift", "-i", "web1,")).out
    assert done.code == 2


RELEASE = """\
    - {name: Directory, file: {path: "{{ playbook_dir }}/app{{ v }}", state: directory}}
    - {name: Unpack, unarchive: {src: "app{{ v }}.tar", dest: "{{ playbook_dir }}/app{{ v }}"}, register: unpacked}
    - {name: Link, file: {src: "app{{ v }}", dest: "{{ playbook_dir }}/current", state: link}}
"""


def pack_releases(pyplay, size):
    for version in "12":
        pyplay.write({"program": version * size})
        with tarfile.open(pyplay.root / f"app{version}.tar", "w") as archive:
            archive.add(pyplay.root / "program", "program")


@pytest.mark.long
@pytest.mark.full
def test_the_prune_of_an_old_release_repeats_no_migration(pyplay):
    pack_releases(pyplay, 1)
    pyplay.write(
        {"site.yml": PLAY + RELEASE + "    - {shell: 'printf {{ v }} >>migrated', when: unpacked is changed}\n"}
    )
    assert [pyplay(*APPLY, "--prune", "-e", f"v={version}").code for version in "122"] == [0, 0, 0]
    assert (pyplay.root / "migrated").read_text() == "12"
    assert not (pyplay.root / "app1").exists()


@pytest.mark.long
@pytest.mark.full
def test_a_file_that_is_pruned_from_a_tree_is_owed_although_another_was_loaded(pyplay):
    tree = RULES.replace('rules", content: "{{ port }}"', 'tree/", src: source/').replace("rules >>", "tree/* >")
    pyplay.write({"site.yml": PLAY + tree, "source/a": "a", "source/b": "b"})
    assert pyplay(*APPLY).code == 0
    (pyplay.root / "source/b").rename(pyplay.root / "source/c")
    assert [pyplay(*APPLY, "--prune").code for _ in range(2)] == [0, 0]
    assert (pyplay.root / "loaded").read_text() == "ab"
    assert not (pyplay.root / "tree/b").exists()


@pytest.mark.long
@pytest.mark.full
def test_an_undo_keeps_the_working_release_if_the_pruned_one_cannot_come_back(pyplay):
    pack_releases(pyplay, 1_100_000)
    pyplay.write({"site.yml": PLAY + RELEASE})
    assert [pyplay(*APPLY, "--prune", "-e", f"v={version}").code for version in "12"] == [0, 0]
    undone = pyplay(*UNDO)
    assert undone.code == 2, undone
    assert "program, restored" not in undone.out
    assert (pyplay.root / "current/program").read_text()[0] == "2"


@pytest.mark.long
@pytest.mark.full
def test_the_undo_of_a_destroy_owes_what_was_owed_before(pyplay):
    pyplay.write({"site.yml": PLAY + RULES})
    assert [pyplay(*APPLY, "-e", f"port={port}").code for port in "12"] == [0, 0]
    for command in UNDO, ("destroy", *APPLY[1:]), UNDO, (*APPLY, "-e", "port=1"):
        pyplay(*command)
    assert (pyplay.root / "loaded").read_text() == "121"


@pytest.mark.long
def test_undone_lines_are_no_drift_of_their_file(pyplay):
    line = '    - lineinfile: {path: "{{ playbook_dir }}/conf", line: LINE, mode: "0644"}\n'
    pyplay.write({"site.yml": PLAY + line.replace("LINE", "a"), "conf": "theirs\n"})
    (pyplay.root / "conf").chmod(0o644)
    assert pyplay(*APPLY).code == 0
    pyplay.write({"site.yml": PLAY + line.replace("LINE", "a") + line.replace("LINE", "b")})
    assert [pyplay(*command).code for command in (APPLY, UNDO)] == [0, 0]
    assert (drift := pyplay("drift", "-i", "web1,")).code == 0, drift.out


@pytest.mark.long
def test_an_undo_tells_commands_under_no_log_apart_by_their_place(pyplay):
    pyplay.write(
        {
            "site.yml": PLAY
            + "    - {shell: echo canary >>file, no_log: true}\n" * 2
            + "    - copy: {dest: conf, content: x}\n"
        }
    )
    assert pyplay(*APPLY).code == 0
    said = pyplay(*UNDO).out
    assert "action shell at site.yml:6, not undone" in said
    assert "the task 'shell' (site.yml:5), the task 'shell' (site.yml:6)." in said
    assert "canary" not in said
