"""`drift` lists what has changed in the watched directories while no run was at work."""

import json
import os
import signal
import sqlite3
import subprocess
import sys
import tarfile
from contextlib import closing

import pytest
from tests.support.waiting import shell_wait, wait_until

from pyplay.ledger.baselines import FileState, Manifest

CANARY = "canary-41c9e07b2d"


@pytest.fixture
def etc(pyplay):
    pyplay.write({"etc/firewall.conf": "on\n", "etc/conf.d/old.conf": "old\n", "etc/zone/a": ""})
    pyplay.environ["PYPLAY_WATCHED_DIRECTORIES"] = str(pyplay.root / "etc")
    return pyplay.root / "etc"


def run(pyplay, *words, code=0, **environ):
    done = pyplay(*words, **environ)
    assert done.code == code, done.out + done.err
    return done.out + done.err


def apply(pyplay, *tasks, options=(), code=0, name="site.yml"):
    play = {"hosts": "localhost", "gather_facts": False, "vars": {"etc": str(pyplay.root / "etc")}, "tasks": tasks}
    pyplay.write({name: json.dumps([play])})
    return run(pyplay, "apply", name, "--auto-approve", *options, code=code)


def copy(name, text="on\n"):
    return {"name": f"Write {name}", "copy": {"dest": f"{{{{ etc }}}}/{name}", "content": text}}


def shell(line, **keywords):
    return {"shell": f"cd {{{{ etc }}}}; {line}", **keywords}


def unmanaged(pyplay, *options, **environ):
    report = json.loads(pyplay("drift", "--json", *options, **environ).out)["hosts"]["localhost"]
    return [f"{each['change']} {each['path'].removeprefix(f'{pyplay.root}/etc/')}" for each in report["unmanaged"]]


def test_changes_are_listed_without_their_text_until_they_are_accepted(pyplay, etc):
    apply(pyplay, copy("zone/shop.conf"))
    pyplay.write({"etc/zone/stray.conf": CANARY, "etc/firewall.conf": CANARY, "etc/firewall.conf~": ""})
    (etc / "conf.d/old.conf").unlink()
    (etc / "zone/shop.conf").chmod(0o700)  # its task sets no mode
    assert unmanaged(pyplay) == [
        "created zone/stray.conf",
        "deleted conf.d/old.conf",
        "changed firewall.conf",
        "changed zone/shop.conf",
    ]
    out = run(pyplay, "drift", "--diff") + run(pyplay, "drift", "--strict", "--format", "markdown", code=2)
    assert out.count("stray.conf: created  [beside Write zone/shop.conf]") == 2
    assert (out.count("4 unmanaged changes"), "No drift" in out, CANARY in out) == (2, False, False)
    assert "4 unmanaged changes" in run(pyplay, "status", "-i", "localhost,", "--exit-code")
    run(pyplay, "drift", "--accept", "--strict")
    assert "unmanaged" not in run(pyplay, "status", "-i", "localhost,")
    assert run(pyplay, "drift", "--strict").startswith("No drift")
    with closing(sqlite3.connect(pyplay.root / ".pyplay/ledger.db")) as database:
        assert "stray.conf" not in "".join(database.iterdump())


@pytest.mark.long
@pytest.mark.full
def test_runs_accept_only_their_own_changes(pyplay, etc):
    apply(pyplay, copy("a"))
    pyplay.write({"etc/firewall.conf": "off\n", "etc/stray": "", "etc/a": "edited\n"})
    by_hand = ["created stray", "changed firewall.conf"]
    assert unmanaged(pyplay) == by_hand  # `a` is drift
    line = {"lineinfile": {"path": "{{ etc }}/conf.d/old.conf", "line": "new"}}
    for tasks, options, code in [
        ((copy("a", "new\n"), copy("b"), line, shell("date +%N >>zone/a")), (), 0),
        ((copy("a", "new\n"), copy("c"), shell("touch zone/b; false")), (), 2),
        ((copy("a", "new\n"), copy("d")), ("--prune",), 2),  # what the command wrote is left
    ]:
        apply(pyplay, *tasks, options=options, code=code)
        assert unmanaged(pyplay) == by_hand
    apply(pyplay, copy("other"), name="other.yml")
    for command in ("undo", "last"), ("destroy", "site.yml"):
        run(pyplay, *command, "--auto-approve")
        assert sorted(unmanaged(pyplay)) == sorted(by_hand)
    assert not (etc / "a").exists()


@pytest.mark.long
@pytest.mark.full
def test_a_rollback_accepts_only_its_own_changes(pyplay, etc):
    apply(pyplay, copy("a"))
    apply(pyplay, copy("a", "bad\n"), copy("b"))
    (etc / "firewall.conf").write_text("off\n")
    run(pyplay, "rollback", "--auto-approve")
    assert ((etc / "b").exists(), unmanaged(pyplay)) == (False, ["changed firewall.conf"])


def state(content, mode=0o644):
    """With a leading `?`, the file has that content, but could not be read."""
    return FileState(0o100000, mode, 0, 0, "" if content.startswith("?") else content, content.removeprefix("?"))


@pytest.mark.parametrize(
    ("expected", "found", "left", "following"),
    [
        (state("a"), [state("a")], state("b"), state("b")),
        (state("a"), [state("hand")], state("hand and task"), state("a")),
        (state("a"), [state("a", 0o600)], state("b", 0o600), state("b")),
        (state("a"), [state("hand")], None, None),
        (state("a"), [None], state("b"), state("b")),
        (state("a"), [None], None, state("a")),
        (None, [state("hand")], state("hand and task"), None),
        (state("a"), [], state("b"), state("a")),
        (state("a"), [state("?a")], state("?a"), state("a")),
        (state("a"), [state("?hand"), state("hand")], state("hand"), state("a")),
        (state("a"), [state("?a"), state("a")], state("b"), state("b")),
        (state("?a"), [state("a")], state("a"), state("a")),
        (state("?a"), [state("hand")], state("hand"), state("?a")),
    ],
)
def test_a_baseline_follows_a_run_only_where_the_run_found_it_intact(expected, found, left, following):
    def manifest(file):
        return Manifest(("/etc",), (), {"/etc/x": file} if file else {})

    assert manifest(expected).after_run(list(map(manifest, found)), manifest(left), lambda _: ()) == manifest(following)


def test_a_user_who_cannot_enter_a_directory_neither_sees_nor_accepts_its_changes():
    of_root = Manifest(("/etc",), (), {"/etc/ssl/key": state("a")})
    of_user = Manifest(("/etc",), ("/etc/ssl/",), {})
    assert list(of_root.differences(of_user)) == list(of_user.differences(of_root)) == []
    assert of_root.with_all_of(of_user) == of_user.after_run([], of_root, lambda _: ()) == of_root


def test_a_crontab_that_is_installed_again_is_compared_without_its_header(pyplay, etc):
    crontab = "# DO NOT EDIT THIS FILE - edit the master and reinstall.\n# (- installed on {})\n{}\n@daily true\n"
    pyplay.write(dict.fromkeys(["etc/same", "etc/edited"], crontab.format("Monday", "# (Cron version)")))
    apply(pyplay, copy("a"))
    pyplay.write({"etc/same": crontab.format("Friday", "# (Cron version)")})
    pyplay.write({"etc/edited": crontab.format("Monday", "@hourly true")})
    assert unmanaged(pyplay) == ["changed edited"]


def test_paths_can_be_ignored(pyplay, etc):
    ignoring = copy("a") | {"lifecycle": {"ignore_changes": ["content"]}}
    apply(pyplay, ignoring)
    pyplay.write({"etc/a": "x", "etc/zone/new/b": "", "etc/b.cache": "", "etc/stray": ""})
    assert unmanaged(pyplay, PYPLAY_DRIFT_IGNORE=f"{etc}/zone,*.cache") == ["created stray"]
    assert unmanaged(pyplay) == ["created b.cache", "created stray", "created zone/new/b"]


def test_a_secret_name_is_not_shown(pyplay, etc):
    apply(pyplay, copy(f"{CANARY}.conf") | {"name": "Write", "no_log": True})
    (etc / f"{CANARY}.conf").chmod(0o700)
    assert unmanaged(pyplay) == ["changed (secret)"]


def test_what_is_not_watched_is_named(pyplay, etc):
    pyplay.environ["PYPLAY_WATCHED_DIRECTORIES"] = f"{etc},{etc}-typo"
    warning = f"the watched path {etc}-typo does not exist"
    assert warning in apply(pyplay, copy("a"))
    assert warning in run(pyplay, "drift", "--strict")
    pyplay.write({"srv/a": ""})
    pyplay.environ["PYPLAY_WATCHED_DIRECTORIES"] = f"{etc},{pyplay.root}/srv"
    assert "records a baseline" in run(pyplay, "drift", "--strict", code=1)
    apply(pyplay, copy("a"))
    assert "?" not in run(pyplay, "drift", "--strict")
    pyplay.root.joinpath("srv", *"d" * 45).mkdir(parents=True)
    (etc / "stray").touch()
    out = run(pyplay, "drift")
    assert ("srv is not watched" in out, "stray: created" in out, "not fully checked on 1 host" in out) == (True,) * 3


@pytest.mark.long
@pytest.mark.full
@pytest.mark.parametrize("how", [signal.SIGTERM, signal.SIGKILL], ids=str)
def test_an_interrupted_apply_is_no_unmanaged_change_and_hides_none(pyplay, etc, how):
    def tasks(text):
        lines = {"lineinfile": {"path": "{{ etc }}/{{ item }}", "line": text}, "loop": ["zone/a", "firewall.conf"]}
        return lines, shell(f"touch ../began; {shell_wait(pyplay.root / 'go')}", when="waits is defined")

    apply(pyplay, *tasks("one"))
    site = pyplay.root / "site.yml"
    site.write_text(site.read_text().replace('"one"', '"two"'))
    (etc / "firewall.conf").write_text("off\none\n")
    argv = [sys.executable, "-m", "pyplay", "apply", "site.yml", "--auto-approve", "-e", "waits=1"]
    streams = {"stdin": subprocess.DEVNULL, "stdout": subprocess.DEVNULL, "stderr": subprocess.DEVNULL}
    with subprocess.Popen(argv, cwd=pyplay.root, env=pyplay.environ, start_new_session=True, **streams) as process:
        try:
            assert wait_until((pyplay.root / "began").exists)
            assert wait_until(lambda: "lineinfile" in pyplay("runs", "show", "--json").out)
            os.killpg(process.pid, how)
            process.wait()
        finally:
            (pyplay.root / "go").touch()
    (etc / "later").touch()
    by_hand = ["changed firewall.conf", "created later"]
    assert sorted(unmanaged(pyplay)) == by_hand
    apply(pyplay, *tasks("three"))
    assert sorted(unmanaged(pyplay)) == by_hand


@pytest.mark.long
@pytest.mark.full
def test_a_regular_run_is_named_once_unless_the_ledger_records_it(pyplay, etc):
    apply(pyplay, copy("a", "{{ text | default('one') }}"), shell("cp a b"))
    (etc / "before").touch()
    run(pyplay, "site.yml", "-e", "text=two", PYPLAY_LEDGER="always")
    assert unmanaged(pyplay) == ["created before"]
    run(pyplay, "site.yml", "-e", "text=three")
    (etc / "after").touch()
    lines = [line for line in run(pyplay, "drift", "--strict", code=2).splitlines() if str(etc) in line]
    (regular,) = json.loads(pyplay("drift", "--json").out)["hosts"]["localhost"]["runs"]
    assert len(lines) == 3
    assert f"{regular['id']} (site.yml, by " in lines[0]
    assert f"): {etc}/b, path {etc}/a;" in lines[0]
    assert f"unmanaged {etc}/b: content changed" in run(pyplay, "drift", "-v", code=2)
    run(pyplay, "drift", "--accept", regular["id"])
    assert unmanaged(pyplay) == ["created after", "created before"]


@pytest.mark.long
@pytest.mark.full
def test_a_manual_edit_ends_only_when_a_run_writes_the_whole_file(pyplay, etc):
    def tasks(number):
        yield shell(f"printf 'head\\nlevel {number}\\n' | tee generated >zone/a; echo {number} >firewall.conf")
        yield shell(f"echo {number} >>appended; test -e edited || echo level 0 >edited")
        yield shell(f"sed -i 's/level .*/level {number}/' edited")

    apply(pyplay, *tasks(1))
    for name in "generated", "zone/a", "firewall.conf", "appended", "edited":
        with (etc / name).open("a") as file:
            file.write("by hand\n")
    apply(pyplay, *tasks(2))
    # Nothing shows that zone/a was not read and written back, since no task has created it.
    assert unmanaged(pyplay) == ["changed appended", "changed edited", "changed zone/a"]


@pytest.mark.long
@pytest.mark.full
def test_only_the_named_changes_are_accepted(pyplay, etc):
    apply(pyplay, copy("a"), copy("b"))
    pyplay.write(dict.fromkeys(["etc/a", "etc/b", "etc/new/x.conf", "etc/stray"], "by hand"))
    out = run(pyplay, "drift", "--accept", f"{etc}/a", "*.conf", code=2)
    assert out.count("= accepted ") == 2
    assert out.index("`pyplay apply site.yml`") < out.index("drift --accept")
    report = json.loads(pyplay("drift", "--json").out)["hosts"]["localhost"]
    assert [each["id"] for each in report["drifted"]] == [f"{etc}/b"]
    assert [each["path"] for each in report["unmanaged"]] == [f"{etc}/stray"]
    assert "no change matches 'typo'" in run(pyplay, "drift", "--accept", "b", "typo", "", code=1)
    assert "needs --accept" in run(pyplay, "drift", "stray", code=2)
    assert unmanaged(pyplay) == ["created stray"]


@pytest.mark.long
@pytest.mark.full
def test_a_key_beside_a_managed_one_is_listed_wherever_its_file_is(pyplay, etc):
    key = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIMv8uK9wdgt89kRxFilrpArPRISy4Vell/LoOZUyhMJ"
    path = pyplay.root / "keys"
    user = path.parent.owner()
    apply(pyplay, {"authorized_key": {"user": user, "path": str(path), "manage_dir": False, "key": f"{key}k"}})
    path.write_text(f'{key}k\nenvironment="TOKEN={CANARY}" {key}l\n')
    pyplay.write({"etc/tls/cert.pem": "", "etc/tls/key.pem": ""})
    out = run(pyplay, "drift", "--accept", f"{etc}/tls", "--strict", "-v", code=2)
    assert (f"key added for {user} in {path}\n" in out, CANARY in out) == (True, False)
    pyplay.write({"etc/tls/cert.pem": "new", "etc/tls/key.pem": "new"})
    out = run(pyplay, "drift", "--accept", str(path))
    assert f"unmanaged {etc}/tls/cert.pem, {etc}/tls/key.pem: content changed" in out
    assert unmanaged(pyplay) == ["changed tls/cert.pem", "changed tls/key.pem"]


@pytest.mark.long
@pytest.mark.full
def test_settings_take_one_entry_per_line_and_name_those_that_cannot_work(pyplay, etc):
    del pyplay.environ["PYPLAY_WATCHED_DIRECTORIES"]
    patterns = "".join(f"\n  {each}" for each in ("zone/", f"{etc}//x.log", "/elsewhere/*", "^stray$"))
    watched = f"watched_directories = {etc}/zone\n  {etc}"
    pyplay.write({"ansible.cfg": f"[pyplay]\n{watched}\nprune_existing = Write a\n  Typo\ndrift_ignore ={patterns}\n"})
    apply(pyplay, copy("a"))
    pyplay.write({"etc/zone/b": "", "etc/x.log": "", "etc/stray": ""})
    report = json.loads(pyplay("drift", "--json").out)["hosts"]["localhost"]
    assert [each["path"] for each in report["unmanaged"]] == [f"{etc}/stray"]
    assert [each.split("'")[1] for each in report["warnings"]] == ["/elsewhere/*", "^stray$"]
    out = run(pyplay, "plan", "site.yml", "--prune")
    assert ("'Typo' in the setting prune_existing" in out, out.count("prune_existing")) == (True, 1)
    for name, value in ("WATCHED_DIRECTORIES", f"{etc}/typo"), ("WATCHED_DIRECTORIES", ""), ("DRIFT_IGNORE", "*"):
        assert "no path is watched" in run(pyplay, "drift", "--strict", code=1, **{f"PYPLAY_{name}": value})


@pytest.mark.long
def test_a_plan_names_the_drift_that_it_overwrites_from_an_archive_or_leaves(pyplay, etc):
    with tarfile.open(pyplay.root / "app.tar", "w") as archive:
        archive.add(etc / "firewall.conf", "app.py")
    unpack = {"name": "Unpack", "unarchive": {"src": "app.tar", "dest": "{{ etc }}/zone"}}
    skippable = [copy(name) | {"when": "skips is undefined"} for name in "ab"]
    apply(pyplay, unpack, *skippable)
    pyplay.write({"etc/zone/app.py": "hot fix", "etc/a": "hot fix"})
    out = run(pyplay, "plan", "site.yml", "-e", "skips=1")
    assert "the task 'Unpack' overwrites drift (changed files: app.py)" in out
    assert f"the drift of path {etc}/a remains, because the task 'Write a' is skipped" in out
    assert out.count("warning[drift-") == 2
    assert run(pyplay, "plan", "site.yml").count("warning[drift-") == 1


def test_the_controller_is_not_watched_for_a_playbook_that_only_passes_through_it(pyplay):
    pyplay.write({"etc/a": ""})
    apply(pyplay, copy("b"), shell("true"))
    assert "unmanaged" not in json.loads(pyplay("drift", "--json").out)["hosts"]["localhost"]


@pytest.mark.usefixtures("etc")
def test_drift_does_not_ask_for_what_no_task_declares(pyplay):
    absent = {"file": {"path": "{{ etc }}/firewall.conf", "state": "absent"}}
    apply(pyplay, copy("a"), copy("b"), absent)
    apply(pyplay, copy("a"))
    (pyplay.root / "etc/b").unlink()
    pyplay.write({"etc/firewall.conf": "again"})
    assert run(pyplay, "drift").count("unmanaged /") == 2


def test_drift_does_not_say_that_a_command_would_run_if_its_condition_may_be_false_by_now(pyplay):
    def command(name, **keywords):
        return {"name": name, "command": {"cmd": f"touch {name}", "creates": f"{pyplay.root}/{name}"}, **keywords}

    pyplay.write({"etc/a": "", "build.yml": json.dumps([command("included")])})
    tasks = [copy("b") | {"register": "b"}, command("direct", when="b is changed"), command("static", when="etc > ''")]
    apply(pyplay, *tasks, {"include_tasks": "build.yml", "when": "b is changed"})
    for name in "direct", "included", "static":
        (pyplay.root / name).unlink()
    drifted = json.loads(pyplay("drift", "--json").out)["hosts"]["localhost"]["drifted"]
    assert [each["tasks"] for each in drifted] == [["static"]]
