"""An apply takes a project file from its plan, unless its own task has written that file, or it is no source."""

import json
import subprocess
from threading import Thread

import pytest
from waiting import wait_until

pytestmark = pytest.mark.long

TOP = "{{ playbook_dir }}/"
APPLY = ("apply", "site.yml", "-i", "hosts", "--auto-approve")
WAIT = "touch began; for i in $(seq 600); do test -e go && break; sleep 0.05; done"
SLOW = {"shell": WAIT, "delegate_to": "localhost"}
STORE = {"copy": {"dest": TOP + "stored", "content": "{{ word }}"}}
SEND = {"copy": {"src": "dist/app", "dest": TOP + "stored"}}
STORING = '- copy: {dest: "{{ playbook_dir }}/stored", content: WORD}'
HOSTS = "[web]\nweb1 ansible_connection=local"

# For each kind of project file: its path, its text, and the tasks that bring its WORD to `stored`.
KINDS = {
    "vars_files": ("settings.yml", "word: WORD", [STORE]),
    "include_vars": ("vars/more.yml", "word: WORD", [{"include_vars": "more.yml"}, STORE]),
    "group_vars": ("group_vars/web/main.yml", "word: WORD", [STORE]),
    "host_vars": ("host_vars/web1.yml", "word: WORD", [STORE]),
    "template": ("templates/a.conf", "WORD", [{"template": {"src": "a.conf", "dest": TOP + "stored"}}]),
    "copy": ("dist/app", "WORD", [SEND | {"ignore_errors": True}]),
    "lookup": ("note", "WORD", [STORE | {"vars": {"word": "{{ lookup('file', 'note', errors='ignore') }}"}}]),
    "include_tasks": ("more.yml", STORING, [{"include_tasks": "more.yml"}]),
    "role": ("roles/app/tasks/main.yml", STORING, [{"include_role": {"name": "app"}}]),
    "inventory": ("hosts", f"{HOSTS} word=WORD", [{"meta": "refresh_inventory"}, STORE]),
}
SOURCES_ONLY_IF_TRACKED = ("copy", "lookup", "inventory")


def write(pyplay, tasks, files=(), *, later_plays=()):
    play = {"hosts": "all", "gather_facts": False, "vars_files": ["settings.yml"], "tasks": tasks}
    pyplay.write({"site.yml": json.dumps([play, *later_plays]), "hosts": HOSTS, "settings.yml": "", **dict(files)})


def outcome(pyplay, done):
    stored = pyplay.root / "stored"
    return done.code, stored.read_text() if stored.exists() else None


def apply_while_editing(pyplay, files):
    def edit():
        wait_until((pyplay.root / "began").exists)
        pyplay.write(files)
        pyplay.write({"go": ""})

    (editor := Thread(target=edit)).start()
    done = pyplay(*APPLY)
    editor.join()
    return done


def commit(pyplay):
    for words in ("init", "add ."):
        subprocess.run(["git", *words.split()], cwd=pyplay.root, check=True, capture_output=True)


@pytest.mark.gate_cases("vars_files", "inventory")
@pytest.mark.parametrize("kind", KINDS)
def test_an_edit_during_a_local_command_stops_the_host(pyplay, kind):
    path, text, tasks = KINDS[kind]
    write(pyplay, [SLOW, *tasks], {path: text.replace("WORD", "old")})
    if kind in SOURCES_ONLY_IF_TRACKED:
        commit(pyplay)
    done = apply_while_editing(pyplay, {path: text.replace("WORD", "new")})
    assert outcome(pyplay, done) == (6, None), done
    assert f"{path} changed during the apply" in done.out


@pytest.mark.gate_cases("vars_files", "inventory")
@pytest.mark.parametrize("kind", KINDS)
def test_an_edit_at_another_time_has_no_effect(pyplay, kind):
    path, text, tasks = KINDS[kind]
    waiting = [{"command": "true"}, {"file": {"path": TOP + "began", "state": "touch"}}, {"wait_for": {"path": "go"}}]
    write(pyplay, [*waiting, *tasks], {path: text.replace("WORD", "old")})
    if kind in SOURCES_ONLY_IF_TRACKED:
        commit(pyplay)
    done = apply_while_editing(pyplay, {path: text.replace("WORD", "new"), "host_vars/web1/a.yml": "word: new"})
    assert outcome(pyplay, done) == (0, "old"), done


@pytest.mark.gate_cases("vars_files")
@pytest.mark.parametrize("kind", KINDS)
def test_a_file_that_a_command_names_is_read_again(pyplay, kind):
    path, text, tasks = KINDS[kind]
    files = {path: text.replace("WORD", "old"), "wanted": text.replace("WORD", "new")}
    write(pyplay, tasks, files)
    copy = {"hosts": "other", "gather_facts": False, "tasks": [{"command": f"cp wanted {path}"}]}
    (play,) = json.loads((pyplay.root / "site.yml").read_text())
    pyplay.write({"site.yml": json.dumps([copy, play | {"hosts": "web1"}]), "more": "other ansible_connection=local"})
    assert outcome(pyplay, done := pyplay(*APPLY, "-i", "more")) == (0, "new"), done


def test_an_edit_of_a_file_that_the_host_does_not_use_stops_nothing(pyplay):
    others = ("host_vars/db1.yml", "group_vars/db.yml", "templates/a.j2")
    write(pyplay, [SLOW, STORE], {"settings.yml": "word: old", **dict.fromkeys(others, "word: old")})
    edits = {"settings.yml": "word: old", "site.yml": "broken: [", **dict.fromkeys(others, "word: new")}
    assert outcome(pyplay, done := apply_while_editing(pyplay, edits)) == (0, "old"), done


def test_a_stopped_host_runs_its_always_tasks_with_the_reviewed_values(pyplay):
    block = {"block": [SLOW, {"debug": {}, "ignore_errors": True}], "always": [STORE]}
    write(pyplay, [block], {"settings.yml": "word: old"})
    assert outcome(pyplay, done := apply_while_editing(pyplay, {"settings.yml": "word: new"})) == (6, "old"), done


@pytest.mark.parametrize("source", ["dist/app", "dist/"])
def test_a_host_stops_before_it_is_drained(pyplay, source):
    send = {"copy": {"src": source, "dest": TOP + "sent/"}}
    drain = {"command": "touch drained"}
    rolling = {"hosts": "all", "gather_facts": False, "serial": 1, "pre_tasks": [drain], "tasks": [send]}
    write(pyplay, [SLOW], {"dist/app": "old"}, later_plays=[rolling])
    commit(pyplay)
    done = apply_while_editing(pyplay, {"dist/app": "new"})
    assert (done.code, (pyplay.root / "drained").exists()) == (6, False), done
    assert "dist/app changed during the apply" in done.out


BUILD = {"build.sh": "mkdir -p dist; printf new > dist/app"}


@pytest.mark.parametrize(
    ("files", "expected"),
    [
        pytest.param({}, (0, "new"), id="new"),
        pytest.param({"dist/app": "old", ".gitignore": "dist/"}, (0, "new"), id="ignored"),
        pytest.param({"dist/app": "old"}, (6, None), id="tracked"),
        pytest.param({"dist/app": "new"}, (0, "new"), id="same content"),
    ],
)
def test_the_product_of_a_build(pyplay, files, expected):
    write(pyplay, [{"command": "sh build.sh ."}, SEND], BUILD | files)
    commit(pyplay)
    assert outcome(pyplay, done := pyplay(*APPLY)) == expected, done


def test_a_build_outside_git_replaces_a_tree_with_a_yaml_file(pyplay):
    build = "rm -r dist; mkdir -p dist/2; printf new | tee dist/2/app dist/api.yml"
    send = {"copy": {"src": "dist/", "dest": TOP + "sent"}}
    write(pyplay, [{"command": "sh build.sh"}, send], {"build.sh": build, "dist/1/app": "old", "dist/api.yml": "old"})
    assert (done := pyplay(*APPLY)).code == 0, done
    sent = {str(path.relative_to(pyplay.root)): path.read_text() for path in pyplay.root.glob("sent/**/ap*")}
    assert sent == {"sent/2/app": "new", "sent/api.yml": "new"}


@pytest.mark.gate_cases("tasks0", "tasks7")
@pytest.mark.parametrize(
    "tasks",
    [
        [{"shell": {"cmd": "printf new >app", "chdir": "dist"}}],
        [{"shell": "cd dist && printf new >app"}],
        [{"shell": "sed -i s/old/new/ dist/*"}],
        [{"command": "cp -r next/. dist"}],
        [{"shell": "sh build.sh  # writes dist/app"}],
        [{"command": {"cmd": "cp next/app dist/app"}, "async": 20, "poll": 1}],
        [
            {"shell": "(sleep 0.5; cp next/app dist/app; touch go) >/dev/null 2>&1 &"},
            {"wait_for": {"path": TOP + "go"}},
        ],
        [{"command": "tar cf next.tar -C next app"}, {"unarchive": {"src": "next.tar", "dest": TOP + "dist"}}],
    ],
)
def test_the_ways_to_name_a_file(pyplay, tasks):
    write(pyplay, [*tasks, SEND], BUILD | {"dist/app": "old", "next/app": "new"})
    commit(pyplay)
    assert outcome(pyplay, done := pyplay(*APPLY)) == (0, "new"), done


@pytest.mark.gate_cases("install0")
@pytest.mark.parametrize(
    "install",
    [
        {"command": "sh install.sh"},
        {"command": "sh install.sh", "changed_when": False},
        {"copy": {"src": "vendor/app", "dest": TOP + "roles/"}},
    ],
)
def test_a_role_that_the_playbook_installs_or_upgrades_is_run(pyplay, install):
    script = "mkdir -p roles; cp -r vendor/app roles; date > roles/app/meta/.galaxy_install_info"
    write(pyplay, [install, {"include_role": {"name": "app"}}], {"install.sh": script, "vendor/app/meta/main.yml": ""})
    for word in ("old", "new"):
        pyplay.write({"vendor/app/tasks/main.yml": STORING.replace("WORD", word)})
        assert outcome(pyplay, done := pyplay(*APPLY)) == (0, word), done


def test_a_later_play_touches_the_file_that_a_lookup_has_made(pyplay):
    touch = {"file": {"path": TOP + "secret", "state": "touch"}}
    play = {"hosts": "localhost", "gather_facts": False, "tasks": [touch]}
    write(pyplay, [{"set_fact": {"word": "{{ lookup('password', 'secret') }}"}}], later_plays=[play])
    assert (done := pyplay(*APPLY)).code == 0, done


def test_a_strict_apply_sets_the_mode_of_what_a_lookup_has_made(pyplay):
    modes = {"keys": "0750", "keys/db": "0640"}
    tasks = [{"file": {"path": TOP + path, "mode": mode}} for path, mode in modes.items()]
    write(pyplay, [STORE | {"vars": {"word": "{{ lookup('password', 'keys/db') }}"}}, *tasks])
    assert (done := pyplay(*APPLY, "--strict")).code == 0, done
    assert {path: f"{(pyplay.root / path).stat().st_mode & 0o777:04o}" for path in modes} == modes


def test_the_time_is_gathered_in_a_block_that_may_not_run(pyplay):
    gather = {"setup": {"gather_subset": ["!all", "!min", "date_time"]}}
    store = STORE | {"vars": {"word": "{{ ansible_facts.date_time.iso8601_micro }}"}}
    ask = {"command": "sh ask.sh", "register": "answer", "changed_when": False}
    write(pyplay, [gather, ask, {"when": "answer.rc == 0", "block": [gather, store]}], {"ask.sh": ""})
    assert (done := pyplay(*APPLY, "--strict")).code == 0, done
    assert (pyplay.root / "stored").exists()


@pytest.mark.parametrize(("script", "expected"), [("echo app1 > more", (0, "app1")), ("true", (6, None))])
def test_a_missing_inventory_source_must_be_generated(pyplay, script, expected):
    store = STORE | {"vars": {"word": "{{ groups.all | difference(['web1']) | join }}"}}
    tasks = [{"command": "sh make.sh", "delegate_to": "localhost"}, {"meta": "refresh_inventory"}]
    play = {"hosts": "web1", "gather_facts": False, "tasks": [store]}
    write(pyplay, tasks, {"make.sh": "true", "more": "app0"}, later_plays=[play])
    assert pyplay(*APPLY, "-i", "more", "-l", "web1").code == 0
    for name in ("more", "stored"):
        (pyplay.root / name).unlink()
    pyplay.write({"make.sh": script})
    assert outcome(pyplay, done := pyplay(*APPLY, "-i", "more", "-l", "web1")) == expected, done


@pytest.mark.full
def test_the_check_before_a_drain_lets_a_rollback_read_its_revision(pyplay):
    rolling = {"hosts": "all", "gather_facts": False, "serial": 1, "tasks": [SEND]}
    for word in "old", "new":
        write(pyplay, [{"command": "true"}], {"dist/app": word}, later_plays=[rolling])
        assert pyplay(*APPLY).code == 0
    assert outcome(pyplay, done := pyplay("rollback", "--auto-approve")) == (0, "old"), done
