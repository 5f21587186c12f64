"""A later task changes the files of a checkout or an archive. That is no drift, and an undo takes both back."""

import json
import re
import shutil
import subprocess
import sys
from itertools import product

import pytest

pytestmark = pytest.mark.long

UNDO = ("undo", "last", "--auto-approve")
APP = "{{ playbook_dir }}/host/app"
TREES = {
    "checkout": {"git": {"repo": "{{ playbook_dir }}/app", "dest": APP, "force": True}},
    "archive": {"unarchive": {"src": "app.tar", "dest": "{{ playbook_dir }}/host"}},
}
CHANGES = {
    "mode of the top": {"file": {"path": APP, "mode": "0700"}},
    "all modes": {"file": {"path": APP, "mode": "o=", "recurse": True}},
    "modes below": {"file": {"path": f"{APP}/lib", "mode": "o=", "recurse": True}},
    "mode": {"file": {"path": f"{APP}/main", "mode": "0755"}},
    "line": {"lineinfile": {"path": f"{APP}/main", "line": "new"}},
    "content": {"copy": {"dest": f"{APP}/main", "content": "new"}},
    "removal": {"file": {"path": f"{APP}/main", "state": "absent"}},
}
SVN = {"subversion": {"repo": "file://{{ playbook_dir }}/svn", "dest": APP, "force": True}}
COPY = {"copy": {"src": "{{ playbook_dir }}/app/", "dest": APP, "remote_src": True}}
ENV = {"copy": {"dest": f"{APP}/.env", "content": "a", "mode": "0644"}}
NO_LIB = {"file": {"path": f"{APP}/lib", "state": "absent"}}
LINK = {"file": {"path": f"{APP}/lib", "src": "{{ playbook_dir }}/app/lib", "state": "link"}}
PATCH = {"patch": {"src": "main.diff", "dest": f"{APP}/main"}}
SED = {"command": {"cmd": "sed -i s/old/newer/ main", "chdir": APP}}
FILE = {"copy": {"src": "app/main", "dest": f"{APP}/"}}
SYNC = {"synchronize": {"src": "{{ playbook_dir }}/app/", "dest": APP}}
ACL = {
    "acl": {
        "path": APP,
        "etype": "user",
        "entity": "nobody",
        "permissions": "rwx",
        "state": "present",
        "recursive": True,
    }
}
COMMIT = "git -c user.name=a -c user.email=a@example.org commit -q --allow-empty -m by-hand"
ALL_TREES = TREES | {"copy": COPY, "subversion": SVN, "synchronize": SYNC}
PROGRAMS = {"subversion": "svn", "synchronize": "rsync", "acl": "setfacl"}
OVERRIDES = {  # the tasks, and an edit by hand
    "checkout, other file": ([TREES["checkout"], CHANGES["line"]], "echo x >> lib/util"),
    "checkout, same file": ([TREES["checkout"], CHANGES["line"]], "echo x >> main"),
    "checkout, command": ([TREES["checkout"], SED], "chmod +x main"),
    "checkout, link": ([TREES["checkout"], NO_LIB, LINK], "rm main"),
    "archive, other file": ([TREES["archive"], CHANGES["line"]], "echo x >> lib/util"),
    "archive, same time": ([TREES["archive"], CHANGES["line"]], "cp -p main t; sed -i s/o/O/ main; touch -r t main"),
    "archive, mode": ([TREES["archive"], CHANGES["line"]], "chmod 666 main"),
    "archive, all modes": ([TREES["archive"], CHANGES["all modes"]], "echo x >> main"),
    "recurse, file": ([CHANGES["all modes"], ENV], "chmod 666 .env"),
    "recurse, checkout": ([CHANGES["all modes"], TREES["checkout"]], "chmod 666 main"),
    "file, recurse": ([TREES["checkout"], ENV, CHANGES["all modes"]], "chmod 660 .env"),
    "subversion": ([SVN, CHANGES["line"]], "echo x >> lib/util"),
    "file, patch": ([FILE, PATCH], "echo x >> main"),
    "file, command, reversed": ([FILE, SED], "echo old > main"),
    "checkout, command, reversed": ([TREES["checkout"], SED], "git checkout -q ."),
    "file, wildcard": ([FILE, {"shell": f"sed -i s/old/newer/ {APP}/m*"}], "echo x >> main"),
    "file, handler": ([FILE | {"notify": "sed"}], "echo x >> main"),
    "file, link, command": (
        [
            FILE,
            {"file": {"path": f"{APP}.now", "src": "app", "state": "link"}},
            {"command": f"sed -i 1d {APP}.now/main"},
        ],
        "echo x >> main",
    ),
    "file and command behind a link": (
        [
            {"shell": "mkdir host/app; ln -s app host/app.now"},
            {"copy": {"src": "app/main", "dest": f"{APP}.now/main"}},
            {"command": {"cmd": "sed -i 1d main", "chdir": f"{APP}.now"}},
        ],
        "echo x >> main",
    ),
    "remote file, line": (
        [
            FILE,
            {"copy": {"src": "{{ playbook_dir }}/main.diff", "dest": f"{APP}/main", "remote_src": True}},
            CHANGES["line"],
        ],
        "echo x >> main",
    ),
    "sysctl, line": (
        [
            FILE,
            {"sysctl": {"name": "a.b", "value": "1", "sysctl_file": f"{APP}/conf", "reload": False}},
            {"lineinfile": {"path": f"{APP}/conf", "regexp": "^a.b", "line": "a.b=2"}},
        ],
        "echo a.b=3 > conf",
    ),
    "file, command": ([FILE, SED], "echo x >> main"),
    "line, replace": (
        [FILE, CHANGES["line"], {"replace": {"path": f"{APP}/main", "regexp": "new", "replace": "b"}}],
        "echo x >> main",
    ),
    "line, file": ([FILE, CHANGES["line"], {"copy": {"dest": f"{APP}/main", "content": "b"}}], "echo x >> main"),
    "synchronize": ([SYNC, CHANGES["line"], CHANGES["all modes"]], "echo x >> lib/util"),
    "synchronize, time": (
        [SYNC, {"file": {"path": f"{APP}/main", "modification_time": "202001010000.00"}}],
        "echo odd > main",
    ),
    "archive, acl": ([TREES["archive"], ACL], "echo x >> main"),
    "acl, file": ([FILE, ACL, ENV], "setfacl -b main"),
    "archive, secret line with mode": (
        [TREES["archive"], {"lineinfile": CHANGES["line"]["lineinfile"] | {"mode": "0600"}, "no_log": True}],
        "echo x >> main",
    ),
    "archive, touch": (
        [TREES["archive"], {"file": {"path": f"{APP}/main", "modification_time": "202001010000.00"}}],
        "echo x >> main",
    ),
    "copied tree": ([COPY, CHANGES["line"]], "echo x >> lib/util"),
}


@pytest.fixture
def apply(pyplay):
    pyplay.write({"app/main": "old\n", "app/lib/util": "old\n", "main.diff": "1c1\n< old\n---\n> new\n"})
    commit = "git init -q; git add .; git -c user.name=a -c user.email=a@example.org commit -qm first"
    subprocess.run(["sh", "-ec", f"mkdir host; tar cf app.tar app; cd app; {commit}"], cwd=pyplay.root, check=True)

    def apply(*tasks, options=(), code=0):
        for module, program in PROGRAMS.items():
            if any(module in task for task in tasks) and not shutil.which(program):
                pytest.skip(f"needs {program}")
        if SVN in tasks and not (pyplay.root / "svn").exists():
            fill = 'svnadmin create svn; svn import -qm first app "file://$PWD/svn"'
            subprocess.run(["sh", "-ec", fill], cwd=pyplay.root, check=True)
        play = {"hosts": "localhost", "gather_facts": False, "tasks": tasks, "handlers": [SED | {"name": "sed"}]}
        pyplay.write({"site.yml": json.dumps([play])})
        done = pyplay("apply", "site.yml", "--auto-approve", *options)
        assert done.code == code, done
        return done.out

    return apply


@pytest.mark.gate_cases("archive-removal")
@pytest.mark.parametrize("change", CHANGES)
@pytest.mark.parametrize("tree", TREES)
def test_there_is_no_drift_and_the_undo_is_whole(pyplay, apply, tree, change):
    apply(TREES[tree], CHANGES[change])
    assert (drift := pyplay("drift")).code == 0, drift.out
    assert (undone := pyplay(*UNDO)).code == 0, undone.out
    assert [*(pyplay.root / "host").iterdir()] == []


@pytest.mark.full_cases("archive")
@pytest.mark.parametrize("tree", TREES)
def test_an_edit_by_hand_is_drift_if_later_tasks_only_add_files(pyplay, apply, tree):
    added = {"lineinfile": {"path": f"{APP}/.env", "line": "a=1", "create": True}}
    apply(TREES[tree], added, {"lineinfile": {"path": f"{APP}/main", "line": "old"}})
    pyplay.write({"host/app/lib/util": "by hand"})
    assert (drift := pyplay("drift")).code == 2, drift.out


@pytest.mark.gate_cases("line")
@pytest.mark.parametrize("change", ["line", "mode"])
def test_a_checkout_stays_with_an_edit_by_hand_in_the_same_file(pyplay, apply, change):
    apply(TREES["checkout"], CHANGES[change])
    main = pyplay.root / "host/app/main"
    main.write_text(main.read_text() + "by hand\n")
    assert (pyplay(*UNDO).code, main.read_text()) == (2, "old\nby hand\n")


@pytest.mark.gate_cases("checkout, other file")
@pytest.mark.parametrize("name", OVERRIDES)
def test_drift_is_what_has_changed_since_the_end_of_the_apply(pyplay, apply, name):
    tasks, edit = OVERRIDES[name]
    apply(*tasks)
    drift = pyplay("drift")
    assert (drift.code, "not checked" in drift.out) == (0, False), drift.out
    subprocess.run(["sh", "-ec", edit], cwd=pyplay.root / "host/app", check=True)
    assert (drift := pyplay("drift")).code == 2, drift.out


@pytest.mark.full
@pytest.mark.parametrize("tree", TREES)
def test_an_override_may_come_with_a_later_apply_and_ignores_new_files(pyplay, apply, tree):
    apply(TREES[tree])
    apply(TREES[tree], CHANGES["line"], CHANGES["all modes"])
    (pyplay.root / "host/app/lib/log").touch(0o600)
    assert (drift := pyplay("drift")).code == 0, drift.out


@pytest.mark.gate_cases("echo x >lib/util")
@pytest.mark.parametrize("edit", ["echo x >lib/util", COMMIT])
def test_a_checkout_without_force_has_no_drift_until_it_is_edited(pyplay, apply, edit):
    apply({"git": TREES["checkout"]["git"] | {"force": False}}, CHANGES["line"])
    assert (drift := pyplay("drift")).code == 0, drift.out
    subprocess.run(["sh", "-ec", edit], cwd=pyplay.root / "host/app", check=True)
    drift = pyplay("drift")
    assert (drift.code, "commit: " in drift.out, "lib/util" in drift.out) == (2, edit == COMMIT, edit != COMMIT), (
        drift.out
    )


@pytest.mark.full
@pytest.mark.parametrize("option", ["--no-refresh", "--tags=line"])
def test_an_apply_that_does_not_look_at_the_tree_hides_no_edit(pyplay, apply, option):
    apply(TREES["checkout"])
    pyplay.write({"host/app/lib/util": "by hand"})
    apply(TREES["checkout"], CHANGES["line"] | {"tags": "line"}, options=[option])
    is_repaired = (pyplay.root / "host/app/lib/util").read_text() == "old\n"
    assert pyplay("drift").code == (0 if is_repaired else 2)


@pytest.mark.full
def test_an_apply_that_skips_one_task_of_a_file_hides_no_edit(pyplay, apply):
    tasks = [TREES["checkout"], ENV | {"tags": "text"}, {"file": {"path": f"{APP}/.env", "mode": "0644"}}]
    apply(*tasks)
    pyplay.write({"host/app/.env": "by hand"})
    apply(*tasks, CHANGES["all modes"], options=["--skip-tags=text"])
    assert (drift := pyplay("drift")).code == 2, drift.out


@pytest.mark.full
@pytest.mark.parametrize("tree", TREES)
@pytest.mark.parametrize("removed", ["a directory", "a directory for a link", "all"])
def test_what_the_run_has_removed_of_its_own_tree_need_not_come_back(pyplay, apply, tree, removed):
    install = {"copy": {"src": f"{APP}/main", "dest": f"{APP}.bin", "remote_src": True}}
    tasks = {
        "a directory": [NO_LIB],
        "a directory for a link": [NO_LIB, LINK],
        "all": [CHANGES["line"], CHANGES["modes below"], install, {"file": {"path": APP, "state": "absent"}}],
    }
    apply(TREES[tree], *tasks[removed])
    assert (drift := pyplay("drift")).code == 0, drift.out
    assert (undone := pyplay(*UNDO)).code == 0, undone.out
    assert [*(pyplay.root / "host").iterdir()] == []


@pytest.mark.full
@pytest.mark.parametrize(("by_hand", "code"), [("", 0), ("by hand\n", 2)])
def test_a_working_copy_of_subversion_goes_if_only_tasks_have_changed_it(pyplay, apply, by_hand, code):
    apply(SVN, CHANGES["line"], NO_LIB)
    main = pyplay.root / "host/app/main"
    main.write_text(main.read_text() + by_hand)
    undone = pyplay(*UNDO)
    assert (undone.code, main.exists()) == (code, bool(by_hand)), undone.out


def test_the_plan_marks_a_tree_that_is_copied_on_the_host(pyplay, apply):
    assert "cannot be undone" in apply({"copy": {"src": "{{ playbook_dir }}/app/lib", "dest": APP, "remote_src": True}})
    assert pyplay(*UNDO).code == 2


def test_the_inner_members_of_an_archive_count_as_shown_by_the_plan(apply):
    out = apply(TREES["archive"])
    assert ("Applied: 5 created" in out, "not shown" in out) == (True, False), out


@pytest.mark.full
@pytest.mark.parametrize(
    ("tree", "change"), [*product([*TREES, "copy"], ["line", "content", "removal", "mode"]), ("subversion", "line")]
)
def test_the_undo_of_a_second_release_does_not_bring_out_its_defaults(pyplay, apply, tree, change):
    def main():
        path = pyplay.root / "host/app/main"
        return path.exists() and (path.read_text(), path.stat().st_mode)

    tasks = ALL_TREES[tree], CHANGES[change]
    apply(*tasks)
    configured = main()
    commit = "git -c user.name=a -c user.email=a@example.org commit -qam second"
    script = f"echo newer >app/lib/util; tar cf app.tar --exclude=.git app; cd app; {commit}"
    if tree == "subversion":
        script = 'svn import -qm second main.diff "file://$PWD/svn/added"'
    subprocess.run(["sh", "-ec", script], cwd=pyplay.root, check=True)
    planned = apply(*tasks)
    undone = pyplay(*UNDO)
    assert "later tasks' edits to" in planned
    assert not re.search(r"(archive|tree) .*reverts drift", planned), planned
    assert (undone.code, main(), "force=no" in undone.out) == (2, configured, False), undone.out
    assert (drift := pyplay("drift")).code == 0, drift.out


@pytest.mark.full
@pytest.mark.parametrize("releases", [2, 3], ids=["the first is pruned", "an update is pruned"])
def test_a_release_in_place_keeps_all_its_settings_and_the_earlier_one_is_not_called_back(pyplay, apply, releases):
    for number in range(1, releases + 1):
        script = f"echo {'x' * number} >app/lib/util; tar cf {number}.tar --exclude=.git app"
        subprocess.run(["sh", "-ec", script], cwd=pyplay.root, check=True)
        unpack = {"unarchive": {"src": f"{number}.tar", "dest": "{{ playbook_dir }}/host"}}
        lines = ["a=1", "b=1"] if number == releases else ["a=1"]
        settings = {"lineinfile": {"path": f"{APP}/main", "line": "{{ item }}"}, "loop": lines}
        said = apply(unpack, settings, options=["--prune"])
    assert ".tar, restored" not in said
    undone = pyplay(*UNDO)
    assert (undone.code, (pyplay.root / "host/app/main").read_text()) == (2, "old\na=1\nb=1\n"), undone.out
    assert f"#{releases}.tar, not undone" in undone.out
    assert f"#{releases - 1}.tar" not in undone.out
    assert (drift := pyplay("drift")).code == 0, drift.out


@pytest.mark.full
@pytest.mark.parametrize("change", ["all modes", "mode of the top"])
@pytest.mark.parametrize(
    "tree",
    [{"unarchive": {"src": "app.tar", "dest": APP}}, SYNC, {"copy": COPY["copy"] | {"directory_mode": "0755"}}],
    ids=["archive", "synchronize", "copy"],
)
def test_an_undo_does_not_open_a_directory_that_a_release_had_opened_for_a_moment(pyplay, apply, tree, change):
    for text in "first", "second":
        script = f"echo {text} >app/main; chmod 755 app; tar cf app.tar -C app ."
        subprocess.run(["sh", "-ec", script], cwd=pyplay.root, check=True)
        apply({"file": {"path": APP, "state": "directory"}}, tree, CHANGES[change])
    undone = pyplay(*UNDO)
    assert (pyplay.root / "host/app").stat().st_mode & 0o007 == 0, undone.out


@pytest.mark.full
@pytest.mark.parametrize(("by_hand", "code"), [("", 0), ("by hand\n", 6)])
@pytest.mark.parametrize("tree", ["checkout", "subversion"])
def test_a_saved_plan_discards_only_the_modifications_that_it_has_seen(pyplay, apply, tree, by_hand, code):
    apply(ALL_TREES[tree], CHANGES["line"])
    planned = pyplay("plan", "site.yml", "-o", "saved.plan")
    assert "drift" not in planned.out
    pyplay.write({"host/app/lib/util": "old\n" + by_hand})
    done = pyplay("apply", "saved.plan")
    assert (done.code, (pyplay.root / "host/app/lib/util").read_text()) == (code, "old\n" + by_hand), done.out
    assert ("local modifications" in done.out) == bool(by_hand), done.out


@pytest.mark.full
@pytest.mark.parametrize("second", ["first", "second"])
def test_an_undo_does_not_open_a_file_that_a_recursive_task_had_opened_for_a_moment(pyplay, apply, second):
    for text in "first", second:
        private = {"copy": {"dest": f"{APP}/key", "content": text, "mode": "0600"}}
        apply({"file": {"path": APP, "mode": "0755", "recurse": True}}, private)
    undone, key = pyplay(*UNDO), pyplay.root / "host/app/key"
    assert (key.read_text(), oct(key.stat().st_mode)[-3:]) == ("first", "600"), undone.out


@pytest.mark.full
@pytest.mark.parametrize("tree", TREES)
def test_an_edit_by_hand_comes_back_to_a_file_that_is_no_part_of_the_tree(pyplay, apply, tree):
    apply(TREES[tree], CHANGES["line"], ENV)
    pyplay.write({"host/app/.env": "by hand"})
    apply(TREES[tree], CHANGES["line"], ENV)
    undone = pyplay(*UNDO)
    assert (pyplay.root / "host/app/.env").read_text() == "by hand", undone.out


@pytest.mark.gate_cases("synchronize-lib/util")
@pytest.mark.parametrize("file", ["main", "lib/util"])
@pytest.mark.parametrize("tree", ALL_TREES)
def test_an_edit_during_the_apply_is_named_and_then_accepted(pyplay, apply, tree, file):
    pyplay.write({"colleague.sh": f"echo by hand >>{pyplay.root}/host/app/{file}"})
    colleague = {"command": "sh {{ playbook_dir }}/colleague.sh"}
    out = apply(ALL_TREES[tree], CHANGES["line"], colleague, CHANGES["all modes"])
    assert f"{pyplay.root}/host/app/{file}" in out.partition("does not count as drift: ")[2], out
    drift = pyplay("drift")
    assert (drift.code, "not checked" in drift.out) == (0, False), drift.out


def test_a_job_that_a_later_task_has_edited_is_undone(pyplay, apply):
    file, text = "{{ playbook_dir }}/host/jobs", "#Ansible: a\n* * * * * root first\n"
    pyplay.write({"host/jobs": text})
    job = {"cron": {"name": "a", "job": "second", "user": "root", "cron_file": file}}
    apply(job, {"replace": {"path": file, "regexp": "second", "replace": "third"}})
    undone = pyplay(*UNDO)
    assert (undone.code, (pyplay.root / "host/jobs").read_text()) == (0, text), undone.out


@pytest.mark.full
def test_what_every_apply_changes_again_is_named_once(pyplay, apply):
    outs = [apply(FILE, SED) for _ in range(2)]
    assert ["not count as drift" in out for out in outs] == [True, False]
    assert "drift" not in pyplay("plan", "site.yml").out


@pytest.mark.gate_cases("file")
@pytest.mark.parametrize("first", [FILE, *TREES.values()], ids=["file", *TREES])
def test_the_apply_names_what_a_command_has_changed(pyplay, apply, first):
    assert f"does not count as drift: {pyplay.root}/host/app/main\n" in apply(first, SED)


@pytest.mark.gate_cases("file")
@pytest.mark.parametrize("first", [FILE, *TREES.values()], ids=["file", *TREES])
def test_what_a_command_cleans_up_is_no_drift(pyplay, apply, first):
    apply(first, {"command": "rm -r {{ playbook_dir }}/host"})
    assert (drift := pyplay("drift")).code == 0, drift.out


@pytest.mark.gate_cases("exit 1-0")
@pytest.mark.parametrize(("line", "code"), [("exit 1", 0), ("echo x >>lib/util; exit 1", 2)])
def test_after_a_failed_apply_only_what_no_task_has_reported_is_drift(pyplay, apply, line, code):
    apply(TREES["archive"], CHANGES["line"], {"shell": {"cmd": line, "chdir": APP}}, code=2)
    assert (drift := pyplay("drift")).code == code, drift.out


@pytest.mark.full
@pytest.mark.parametrize(("by_hand", "code"), [("", 0), ("by hand\n", 2)])
@pytest.mark.parametrize("tree", TREES)
def test_an_apply_of_the_settings_alone_leaves_no_drift_and_hides_no_edit(pyplay, apply, tree, by_hand, code):
    apply(TREES[tree], CHANGES["line"])
    pyplay.write({"host/app/main": "old\nnew\n" + by_hand})
    lines = {"lineinfile": {"path": f"{APP}/main", "line": "{{ item }}"}, "loop": ["a", "b"]}
    settings = {"block": [lines, {"copy": {"dest": f"{APP}/lib/util", "content": "set"}}], "tags": "settings"}
    apply(TREES[tree], CHANGES["line"], settings, options=["--tags=settings"])
    assert (drift := pyplay("drift")).code == code, drift.out


@pytest.mark.full
def test_the_files_of_a_submodule_count_one_by_one(pyplay, apply):
    git = "git -c user.name=a -c user.email=a@example.org -c protocol.file.allow=always"
    script = f"git clone -q app sub; cd app; {git} submodule -q add ../sub; {git} commit -qm sub"
    subprocess.run(["sh", "-ec", script], cwd=pyplay.root, check=True)
    checkout = TREES["checkout"] | {"environment": {"GIT_ALLOW_PROTOCOL": "file"}}
    apply(checkout, {"lineinfile": {"path": f"{APP}/sub/main", "line": "new"}})
    assert (drift := pyplay("drift")).code == 0, drift.out
    pyplay.write({"host/app/sub/lib/util": "by hand"})
    assert "changed files: sub/lib/util\n" in pyplay("drift").out


@pytest.mark.full
def test_an_edit_is_found_without_the_archive(pyplay, apply):
    apply({"unarchive": {"src": "{{ playbook_dir }}/app.tar", "dest": "{{ playbook_dir }}/host", "remote_src": True}})
    (pyplay.root / "app.tar").unlink()
    assert pyplay("drift").out.startswith("No drift on 1 host: 1 unchanged.")
    pyplay.write({"host/app/main": "by hand"})
    drift = pyplay("drift")
    assert (drift.code, "changed files: app/main\n" in drift.out) == (2, True), drift.out


@pytest.mark.full
@pytest.mark.parametrize("lockout", ["warn", "ignore"])
@pytest.mark.parametrize("no_log", [True, False], ids=["no_log", "vault"])
def test_a_secret_that_a_command_has_written_to_a_file_stays_hidden(pyplay, apply, no_log, lockout):
    pyplay.write({"password": "x", "secret.yml": "word: Hunter2Zq"})
    options = ["-e@secret.yml", "--vault-password-file=password", f"--on-lockout={lockout}"]
    if not no_log:
        assert pyplay("vault", "encrypt", "secret.yml", options[1]).code == 0
    tasks = FILE, {"command": "sed -i s/old/{{ word }}/ " + f"{APP}/main", "no_log": no_log}
    apply(*tasks, options=options)
    assert pyplay("drift").code == 0
    pyplay.write({"host/app/main": "Hunter2Zq\nby hand\n"})
    drift = pyplay("drift")
    assert (drift.code, "Hunter2Zq" in drift.out + apply(*tasks, options=options)) == (2, False), drift.out


@pytest.mark.full
@pytest.mark.parametrize("tree", ALL_TREES)
def test_accepting_one_edit_of_a_tree_hides_no_other(pyplay, apply, tree):
    apply(ALL_TREES[tree])
    pyplay.write({"host/app/main": "accepted"})
    pyplay("drift", "--accept")
    drift = pyplay("drift")
    assert (drift.code, "not checked" in drift.out) == (0, False), drift.out
    pyplay.write({"host/app/lib/util": "by hand"})
    drift = pyplay("drift")
    assert (drift.code, "lib/util" in drift.out, "main" in drift.out) == (2, True, False), drift.out


@pytest.mark.full
def test_a_line_that_is_no_longer_wanted_may_go_with_the_next_release(pyplay, apply):
    for line in "a=1", "a=2":
        apply(TREES["archive"], {"lineinfile": {"path": f"{APP}/main", "line": line}})
    assert (drift := pyplay("drift")).code == 0, drift.out


@pytest.mark.full
@pytest.mark.parametrize("second", [["--prune"], []], ids=["at once", "later"])
@pytest.mark.parametrize("place", [APP, APP + "{{ v }}"], ids=["in place", "beside it"])
def test_the_prune_of_a_release_repeats_no_migration(pyplay, apply, place, second):
    subprocess.run(
        ["sh", "-ec", "tar cf 1.tar app; echo 2 >app/main; tar cf 2.tar app/main"], cwd=pyplay.root, check=True
    )
    directory = {"file": {"path": place, "state": "directory"}}
    unpack = {"unarchive": {"src": "{{ v }}.tar", "dest": place}, "register": "release"}
    migrate = {"shell": "echo {{ v }} >>migrations", "when": "release is changed"}
    for options in ["-ev=1"], ["-ev=2", *second], ["-ev=2", "--prune"], ["-ev=2"]:
        apply(directory, unpack, migrate, options=options)
    assert (pyplay.root / "migrations").read_text() == "1\n2\n"


@pytest.mark.full
def test_undoing_only_the_later_task_leaves_no_drift(pyplay, apply):
    apply(TREES["checkout"])
    apply(TREES["checkout"], CHANGES["line"], {"command": {"cmd": "touch built", "chdir": APP}, "changed_when": False})
    undone, drift = pyplay(*UNDO), pyplay("drift")
    assert ((pyplay.root / "host/app/main").read_text(), drift.code) == ("old\n", 0), undone.out + drift.out


def test_the_last_reading_needs_no_new_login(pyplay, apply):
    (python := pyplay.root / "python").symlink_to(sys.executable)
    apply(FILE, SED, {"command": f"rm {python}"}, options=[f"-eansible_python_interpreter={python}"])
    assert (drift := pyplay("drift")).code == 0, drift.out


def test_an_apply_says_if_its_last_check_fails(pyplay, apply):
    (python := pyplay.root / "python").symlink_to(sys.executable)
    tasks = FILE, SED, {"command": f"rm {python}"}, {"meta": "reset_connection"}
    out = apply(*tasks, options=[f"-eansible_python_interpreter={python}"])
    assert "On localhost, the final state check failed" in out


@pytest.mark.full
def test_another_commit_can_be_accepted(pyplay, apply):
    first = subprocess.check_output(["git", "rev-parse", "HEAD"], cwd=pyplay.root / "app", text=True).strip()
    apply({"git": TREES["checkout"]["git"] | {"version": first}})
    subprocess.run(["sh", "-ec", COMMIT], cwd=pyplay.root / "host/app", check=True)
    assert "1 drifted" in pyplay("drift", "--accept").out
    assert (drift := pyplay("drift")).code == 0, drift.out


@pytest.mark.full
def test_the_last_of_very_many_files_still_counts(pyplay, apply):
    apply(CHANGES["all modes"], {"shell": {"cmd": "umask 22; seq 1000 6100 | xargs touch", "chdir": APP}})
    assert (drift := pyplay("drift")).code == 0, drift.out
    (pyplay.root / "host/app/6100").chmod(0o666)
    assert (drift := pyplay("drift")).code == 2, drift.out
