"""`drift` looks as the module does, and only a run that has looked ends what it has found."""

import json
import subprocess
import tarfile

import pytest

pytestmark = pytest.mark.long
APPLY = ("apply", "site.yml", "--auto-approve")
STATUS = ("status", "--exit-code", "-i", "localhost,")


@pytest.mark.full
@pytest.mark.parametrize("blind", ["--no-refresh", "-emanaged=", "-ewanted=other"])
def test_drift_stays_until_a_run_has_looked(pyplay, blind):
    site = """
        - hosts: localhost
          gather_facts: false
          tasks:
            - copy: {dest: "{{ playbook_dir }}/{{ item }}", content: x}
              loop: [conf, other]
              when: managed | default('yes') == 'yes' and item == wanted | default(item)
    """
    pyplay.write({"site.yml": site})
    assert pyplay(*APPLY).code == 0
    pyplay.write({"conf": "edited"})
    commands = [("drift",), (*APPLY, blind), STATUS, APPLY, STATUS]
    assert [pyplay(*command).code for command in commands] == [2, 0, 2, 0, 0]


@pytest.mark.full
def test_drift_does_not_need_the_archive_of_a_role(pyplay):
    pyplay.write(
        {
            "site.yml": "[{hosts: localhost, gather_facts: false, roles: [app]}]",
            "roles/app/tasks/main.yml": "[unarchive: {src: app.tar, dest: '{{ playbook_dir }}/host'}]",
            "roles/app/files/index": "a",
            "host/keep": "",
        }
    )
    with tarfile.open(pyplay.root / "roles/app/files/app.tar", "w") as archive:
        archive.add(pyplay.root / "roles/app/files/index", "app/index")
    assert [pyplay(*APPLY).code, pyplay("drift").code] == [0, 0]
    pyplay.write({"host/app/index": "edited"})
    assert [pyplay("drift").code, pyplay(*APPLY).code] == [2, 0]
    (pyplay.root / "roles/app/files/app.tar").unlink()
    assert pyplay("drift").code == 0


def write_play(pyplay, *tasks, name="site.yml"):
    pyplay.write({name: json.dumps([{"hosts": "localhost", "gather_facts": False, "tasks": tasks}])})


@pytest.mark.full
def test_a_pruned_resource_leaves_the_status(pyplay):
    kept = {"name": "Keep", "copy": {"dest": f"{pyplay.root}/kept", "content": "x"}}
    write_play(pyplay, kept, {"name": "Drop", "copy": {"dest": f"{pyplay.root}/old", "content": "x"}})
    assert pyplay(*APPLY).code == 0
    (pyplay.root / "old").unlink()
    write_play(pyplay, kept)
    commands = [("drift",), STATUS, (*APPLY, "--prune"), STATUS]
    assert [pyplay(*command).code for command in commands] == [2, 2, 0, 0]


def test_a_failed_read_shows_in_the_status(pyplay):
    pyplay.write({"conf": "old\n"})
    write_play(pyplay, {"replace": {"path": f"{pyplay.root}/conf", "regexp": "old", "replace": "new"}})
    assert pyplay(*APPLY).code == 0
    (pyplay.root / "conf").unlink()
    assert pyplay("drift").code == 1
    status = pyplay(*STATUS)
    assert (status.code, "incomplete" in status.out) == (2, True), status.out
    pyplay.write({"conf": "new\n"})
    assert [pyplay("drift").code, pyplay(*STATUS).code] == [0, 0]


@pytest.mark.full
def test_another_playbooks_task_is_no_drift_and_hides_no_edit(pyplay):
    pyplay.write({"app/a": "a\n", "app/b": "b\n"})
    write_play(pyplay, {"copy": {"src": f"{pyplay.root}/app/", "dest": f"{pyplay.root}/host", "remote_src": True}})
    write_play(pyplay, {"lineinfile": {"path": f"{pyplay.root}/host/a", "line": "more"}}, name="other.yml")
    assert pyplay(*APPLY).code == 0
    pyplay.write({"host/b": "by hand\n"})
    assert pyplay("apply", "other.yml", "--auto-approve").code == 0
    assert "changed files: b\n" in pyplay("drift").out


@pytest.mark.full
def test_an_old_release_that_a_command_clears_away_is_no_drift(pyplay):
    release = {"name": "Release", "file": {"path": "{{ playbook_dir }}/release-{{ v }}", "state": "directory"}}
    write_play(pyplay, release, {"shell": "rm -rf {{ playbook_dir }}/release-[!{{ v }}]"})
    assert [pyplay(*APPLY, f"-ev={version}").code for version in "12"] == [0, 0]
    assert (drift := pyplay("drift")).code == 0, drift.out


def shell(pyplay, line):
    subprocess.run(["sh", "-ec", line], cwd=pyplay.root, check=True)


@pytest.mark.full_cases("True")
@pytest.mark.needs("setfacl")
@pytest.mark.parametrize("has_later_file", [False, True])
def test_a_file_below_a_recursive_acl_is_watched(pyplay, has_later_file):
    pyplay.write({"app/main": "x"})
    acl = {"path": f"{pyplay.root}/app", "entry": "user:nobody:rwx", "state": "present", "recursive": True}
    later = [{"copy": {"dest": f"{pyplay.root}/app/later", "content": "x"}}] if has_later_file else []
    write_play(pyplay, {"acl": acl}, *later)
    assert [pyplay(*APPLY).code, pyplay("drift").code] == [0, 0]
    shell(pyplay, "setfacl -b app/main")
    assert pyplay("drift").code == 2


@pytest.mark.parametrize("option", ["access_time", "modification_time"])
def test_an_option_that_no_reading_covers_is_watched_by_repeating_its_call(pyplay, option):
    pyplay.write({"stamp": ""})
    path = f"{pyplay.root}/stamp"
    write_play(pyplay, {"file": {"path": path, option: "209901010000.00"}}, {"file": {"path": path, "mode": "0644"}})
    assert [pyplay(*APPLY).code, pyplay("drift").code] == [0, 0]
    shell(pyplay, "touch -t 209801010000 stamp")
    assert pyplay("drift").code == 2


@pytest.mark.full
def test_a_call_that_another_playbook_has_overridden_is_no_drift(pyplay):
    pyplay.write({"stamp": ""})
    for name, year in (("old.yml", 2020), ("site.yml", 2021)):
        write_play(
            pyplay, {"file": {"path": f"{pyplay.root}/stamp", "modification_time": f"{year}01010000.00"}}, name=name
        )
    commands = [("apply", "old.yml", "--auto-approve"), APPLY, ("drift",), APPLY, ("drift",)]
    assert [pyplay(*command).code for command in commands] == [0, 0, 0, 0, 0]


@pytest.mark.full
@pytest.mark.parametrize("is_included", [False, True])
def test_what_a_command_does_to_the_resource_of_a_skipped_task_is_no_drift(pyplay, is_included):
    copy = {"copy": {"dest": f"{pyplay.root}/conf", "content": "x"}}
    other = {"copy": {"dest": f"{pyplay.root}/other", "content": "x"}, "tags": "other"}
    pyplay.write({"inner.yml": json.dumps([copy])})
    first = {"include_tasks": "inner.yml"} if is_included else copy
    command = {"shell": f"echo more >> {pyplay.root}/conf", "changed_when": False}
    write_play(pyplay, first | {"when": "later is undefined"}, other, command)
    assert pyplay(*APPLY).code == 0
    done = pyplay(*APPLY, "-elater=1")
    assert (done.code, f"does not count as drift: {pyplay.root}/conf" in done.out) == (0, True), done.out
    assert pyplay("drift").code == 0
    pyplay.write({"other": "by hand"})
    assert pyplay(*APPLY, "-elater=1", "--skip-tags=other").code == 0
    drifted = json.loads(pyplay("drift", "--json").out)["hosts"]["localhost"]["drifted"]
    assert [each["id"] for each in drifted] == [f"{pyplay.root}/other"]


@pytest.mark.full
def test_what_an_undone_run_did_not_want_is_watched_again(pyplay):
    line = {"lineinfile": {"path": "{{ playbook_dir }}/conf", "line": "a=1", "create": True}}
    for name in ("old", "new"):
        write_play(pyplay, {"name": name, **line}, {"copy": {"dest": "{{ playbook_dir }}/" + name, "content": "x"}})
        assert pyplay(*APPLY, "--prune").code == 0
    assert pyplay("undo", "last", "--auto-approve").code == 0
    (pyplay.root / "old").unlink()
    pyplay.write({"conf": "edited"})
    assert "2 drifted" in pyplay("drift").out


@pytest.mark.full
@pytest.mark.parametrize("is_saved", [False, True])
def test_an_apply_with_a_command_does_not_accept_an_edit_of_a_skipped_tasks_file(pyplay, is_saved):
    copy = {"copy": {"dest": f"{pyplay.root}/conf", "content": "x"}, "when": "later is undefined"}
    write_play(pyplay, copy, {"command": "uname"})
    assert [pyplay(*APPLY).code, pyplay("plan", "site.yml", "-elater=1", "-o", "saved.plan").code] == [0, 0]
    pyplay.write({"conf": "by hand"})
    assert pyplay(*(("apply", "saved.plan") if is_saved else (*APPLY, "-elater=1"))).code == 0
    drift = pyplay("drift")
    assert (drift.code, "`pyplay drift --accept`" in drift.out) == (2, True), drift.out


@pytest.mark.full
def test_what_a_failed_apply_leaves_behind_is_drift(pyplay):
    copy = {"copy": {"dest": f"{pyplay.root}/conf", "content": "x"}}
    write_play(pyplay, copy, {"shell": f"test -z '{{{{ typo }}}}' || {{ : > {pyplay.root}/conf; false; }}"})
    commands = [(*APPLY, "-etypo="), (*APPLY, "-etypo=1"), ("drift",), (*APPLY, "-etypo="), ("drift",)]
    assert [pyplay(*command).code for command in commands] == [0, 2, 2, 0, 0]


@pytest.mark.full
def test_the_paths_of_commands_are_checked_as_the_apply_has_left_them(pyplay):
    def touch(name, **keywords):
        return {"name": name, "command": {"cmd": f"touch {name}", "creates": f"{pyplay.root}/{name}"}, **keywords}

    tasks = [touch("enabled", tags="site"), touch("download"), {"command": "rm download"}, touch("key", no_log=True)]
    write_play(pyplay, *tasks)
    assert [pyplay(*APPLY).code, pyplay(*APPLY).code, pyplay(*APPLY, "--skip-tags=site").code] == [0, 0, 0]
    assert json.loads(pyplay("drift", "--json").out)["totals"] == {"drifted": 0, "not_probed": 1, "unchanged": 1}
    (pyplay.root / "enabled").unlink()
    drift = pyplay("drift")
    assert (drift.code, f"path {pyplay.root}/enabled is missing" in drift.out) == (2, True), drift.out
    assert [pyplay(*STATUS).code, pyplay(*APPLY).code, pyplay("drift").code] == [2, 0, 0]
    write_play(pyplay, {"copy": {"dest": f"{pyplay.root}/conf", "content": "x"}})
    (pyplay.root / "enabled").unlink()
    assert [pyplay(*APPLY).code, pyplay("drift").code] == [0, 0]


def test_an_apply_with_nothing_to_do_keeps_the_paths_of_commands(pyplay):
    write_play(pyplay, {"command": {"cmd": "touch enabled", "creates": f"{pyplay.root}/enabled"}})
    assert [pyplay(*APPLY).code, pyplay(*APPLY).code, pyplay("drift").code] == [0, 0, 0]
    (pyplay.root / "enabled").unlink()
    assert pyplay("drift").code == 2


@pytest.mark.full
def test_an_archive_that_was_tried_once_and_overwritten_is_no_drift(pyplay):
    for release in "12":
        pyplay.write({"app/main": release})
        shell(pyplay, f"touch -d 2020-01-0{release} app/main; mkdir -p host; tar cf {release}.tar app")
    write_play(pyplay, {"unarchive": {"src": "{{ release | default(1) }}.tar", "dest": f"{pyplay.root}/host"}})
    assert [pyplay(*APPLY).code, pyplay(*APPLY, "-erelease=2").code, pyplay(*APPLY).code] == [0, 0, 0]
    assert pyplay("drift").code == 0
    pyplay.write({"host/app/main": "by hand"})
    assert pyplay("drift").code == 2
