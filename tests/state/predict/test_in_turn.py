"""A plan lists a task if it has something to do after the earlier ones."""

import json
import re
import tarfile

import pytest

WORDS = "-i", "a,", "-c", "local", "site.yml"
NEW, OLD = "d/new", "d/old"


def copy(path, content="old\n", **options):
    return {"copy": {"dest": "{{ playbook_dir }}/" + path, "content": content, **options}}


def file(path, **options):
    return {"file": {"path": "{{ playbook_dir }}/" + path, **options}}


def line(path, **options):
    return {"lineinfile": {"path": "{{ playbook_dir }}/" + path, **options}}


UNPACK = {"unarchive": {"src": "x.tar", "dest": "{{ playbook_dir }}/d"}}
ASK = {"command": "true", "register": "asked"}
CASES = {
    "scratch file": [copy(NEW), file(NEW, state="absent"), file(NEW, state="absent")],
    "scratch directory": [file(NEW, state="directory"), copy(NEW + "/x"), file(NEW, state="absent")],
    "undecided removal": [ASK, copy(NEW), file(NEW, state="absent") | {"when": "asked.rc == 0"}],
    "same twice": [copy(NEW, mode="0600"), copy(NEW), file(NEW, mode="0600"), file(NEW, mode="0640")],
    "directory twice": [file(NEW, state="directory"), copy(NEW + "/x"), file(NEW, state="directory")],
    "recursive mode": [
        file(NEW, state="directory", mode="0700"),
        copy(NEW + "/x"),
        file(NEW, recurse=True, mode="0700"),
    ],
    "put back": [copy(OLD, "new"), file(OLD, state="file"), copy(OLD)],
    "mode put back": [file(OLD, mode="0600"), copy(OLD), file(OLD, mode="0644")],
    "only if missing": [copy(NEW), copy(NEW, "other", force=False)],
    "touch": [copy(NEW), file(NEW, state="touch")],
    "edit overwritten": [line(OLD, line="more"), copy(OLD)],
    "line twice": [line(OLD, line="more"), line(OLD, line="more"), line(OLD, line="old")],
    "line put back": [line(OLD, regexp="^o", line="other"), line(OLD, regexp="^#?o", line="old")],
    "scratch line": [line(OLD, line="more"), line(OLD, line="more", state="absent")],
    "line by pattern": [line(OLD, line="more"), line(OLD, regexp="^mo", state="absent")],
    "line of a new file": [copy(NEW), line(NEW, line="old", state="absent")],
    "gone with its directory": [file("d", state="absent"), file(OLD, state="absent")],
    "unpacked": [UNPACK, file("d/top/x", state="absent"), file("d/top/y", state="absent")],
}


@pytest.mark.long
@pytest.mark.gate_cases("scratch file")
@pytest.mark.parametrize("case", CASES)
def test_the_listed_tasks_are_those_that_change_something(pyplay, tmp_path, case):
    tasks = [{"name": f"t{number}", **task} for number, task in enumerate(CASES[case])]
    pyplay.write({"site.yml": json.dumps([{"hosts": "all", "gather_facts": False, "tasks": tasks}]), OLD: "old\n"})
    (tmp_path / OLD).chmod(0o644)
    with tarfile.open(tmp_path / "x.tar", "w") as archive:
        archive.add(tmp_path / OLD, "top/x")
    planned, applied = pyplay("plan", *WORDS, "-o", "x.plan"), pyplay("apply", "x.plan")
    changed = re.findall(r"TASK \[(t\d)\] \*+\nchanged", applied.out)
    assert (applied.code, "not shown" in applied.out) == (0, False), applied.out
    assert set(re.findall(r"  \[(t\d)", planned.out)) == set(changed), planned.out


@pytest.mark.long
def test_a_missing_handler_is_an_error_only_if_it_is_expected_to_be_notified(pyplay):
    for content, code in (("old\n", 0), ("new\n", 1)):
        tasks = [ASK, copy(OLD, content) | {"notify": "{{ 'nobody' }}"}]
        pyplay.write({"site.yml": json.dumps([{"hosts": "all", "gather_facts": False, "tasks": tasks}]), OLD: "old\n"})
        planned = pyplay("plan", *WORDS)
        assert (planned.code, "unknown-handler" in planned.err) == (code, True)


@pytest.mark.long
@pytest.mark.full
def test_only_a_strict_apply_stops_for_what_its_own_command_has_written(pyplay):
    tasks = [{"name": "Stamp", "shell": f"echo $$ >{OLD}", "changed_when": False}, copy(OLD)]
    pyplay.write({"site.yml": json.dumps([{"hosts": "all", "gather_facts": False, "tasks": tasks}]), OLD: "old\n"})
    done = pyplay("apply", *WORDS, "--auto-approve", "--strict")
    assert (done.code, "without --strict" in done.out, "Make a new plan" in done.out) == (6, True, False)
    assert pyplay("apply", *WORDS, "--auto-approve").code == 0


def planned(pyplay, *tasks, options=()):
    pyplay.write({"site.yml": json.dumps([{"hosts": "all", "gather_facts": False, "tasks": tasks}]), OLD: "old\n"})
    return pyplay("plan", *WORDS, *options).out


def test_the_text_that_wins_is_shown(pyplay):
    assert "line: old\n" in planned(pyplay, *CASES["line put back"])


@pytest.mark.long
def test_text_that_is_staged_in_a_temporary_file_is_shown(pyplay):
    stage = [{"tempfile": {}, "register": "made"}, {"copy": {"dest": "{{ made.path }}", "content": "staged"}}]
    install = {"copy": {"src": "{{ made.path }}", "dest": OLD, "remote_src": True}}
    assert "content: staged" in planned(pyplay, *stage, install, options=["--diff"])
    assert "staged" not in planned(pyplay, *stage, copy(NEW), options=["--diff"]).replace(str(pyplay.root), "")


@pytest.mark.long
@pytest.mark.full
def test_a_third_party_module_may_need_what_an_earlier_task_makes(pyplay):
    module = """
        import os
        from ansible.module_utils.basic import AnsibleModule
        module = AnsibleModule({"path": {}}, supports_check_mode=True)
        if not os.path.isdir(os.path.dirname(module.params["path"])):
            module.fail_json(msg="no such directory")
        if not module.check_mode:
            key = open(module.params["path"], "w")
            key.write("key")
        module.exit_json(changed=True)
    """
    pyplay.write({"library/key.py": module, "resources.yml": "pyplay_resources: {key: {kind: path, file: path}}"})
    key = {"key": {"path": "{{ playbook_dir }}/tls/key"}}
    assert "No plan was made" in planned(pyplay, key)
    assert "1 known after apply" in planned(pyplay, file("tls", state="directory"), key)
    assert (pyplay("apply", *WORDS, "--auto-approve").code, (pyplay.root / "tls/key").read_text()) == (0, "key")
