"""An apply shows, records and restores the files that change while commands and third-party modules run."""

import json
import sqlite3
import tempfile
from contextlib import closing
from pathlib import Path

import pytest

pytestmark = pytest.mark.long
APPLY = ("apply", "site.yml", "--auto-approve")
UNDO = ("undo", "last", "--auto-approve")
CANARY = "canary-7f3a9c1e55"
WRITER = """\
#!/usr/bin/python3
# WANT_JSON
import json, os, sys
args = json.load(open(sys.argv[1]))
path = os.path.join(args["directory"], args["name"])
old = open(path).read() if os.path.exists(path) else None
if old != args.get("text") and not args.get("_ansible_check_mode"):
    os.remove(path) if "text" not in args else open(path, "w").write(args["text"])
print(json.dumps({"changed": old != args.get("text")}))
"""
DESCRIPTION = """\
pyplay_resources:
  rule: {kind: rule, identity: [directory, name], attributes: [text], whole_file: [directory, name]}
"""


@pytest.fixture
def etc(pyplay):
    """The watched directory. Every user can read it, unlike pytest's own."""
    with tempfile.TemporaryDirectory() as name:
        directory = Path(name).resolve()
        directory.chmod(0o755)
        for file, text in {"app.conf": "port=80\nname=shop\n", "old.conf": "old\n"}.items():
            (directory / file).write_text(text)
            (directory / file).chmod(0o644)
        pyplay.environ["PYPLAY_WATCHED_DIRECTORIES"] = str(directory)
        yield directory


def write_play(pyplay, etc, *tasks, **play):
    play = {"hosts": "localhost", "gather_facts": False, "vars": {"etc": str(etc)}, "tasks": tasks, **play}
    pyplay.write({"site.yml": json.dumps([play])})


def shell(name, line, **keywords):
    return {"name": name, "shell": f"umask 022; cd {{{{ etc }}}}; {line}", **keywords}


def run(pyplay, *words, code=0, **environ):
    done = pyplay(*words, **environ)
    assert done.code == code, done.out + done.err
    return done.out + done.err


def listed(out, etc):
    """Return the lines below the headings `files changed on …`."""
    lines = (line.strip().replace(f"{etc}/", "") for line in out.splitlines() if line.startswith("  "))
    return [line for line in lines if line.split()[0] in ("created", "changed", "deleted")]


def snapshot(directory):
    paths = sorted(directory.rglob("*"))
    return {
        str(path.relative_to(directory)): path.readlink()
        if path.is_symlink()
        else (path.stat().st_mode, path.is_file() and path.read_bytes())
        for path in paths
    }


MANY = "sed -i s/80/8080/ app.conf; rm old.conf; mkdir -p new; echo x >new/file; ln -s app.conf link"


def test_the_output_and_the_history_have_the_files_and_their_diffs(pyplay, etc):
    write_play(pyplay, etc, shell("Configure", MANY), shell("Rewrite", "cp app.conf t; mv t app.conf; touch new/file"))
    out = run(pyplay, *APPLY, "--diff")
    assert listed(out, etc) == [
        "changed app.conf",
        "created link -> app.conf",
        "created new (directory)",
        "created new/file",
        "deleted old.conf",
    ]
    assert "-port=80\n+port=8080\n" in out
    changes = json.loads(run(pyplay, "runs", "changes", "--host", "localhost", "--path", f"{etc}/link", "--json"))
    assert [(change["name"], change["task"]) for change in changes] == [(f"{etc}/link", "Configure")]
    assert "+port=8080" in run(pyplay, "runs", "show", "--diff")


def test_statuses_results_and_handlers_are_those_of_an_apply_without_the_watch(pyplay, etc):
    edit = shell("Edit", "echo x >>app.conf", changed_when=False, register="edit", notify="Restart")
    keys = {"debug": {"msg": "{{ edit.keys() | sort | join(' ') }}"}}
    write_play(pyplay, etc, edit, keys, handlers=[{"name": "Restart", "debug": {"msg": "restarted"}}])
    watched, unwatched = run(pyplay, *APPLY), run(pyplay, *APPLY, PYPLAY_WATCHED_DIRECTORIES="")
    assert f"Files changed on localhost during tasks that reported no change:\n  Edit: {etc}/app.conf\n" in watched
    assert "app.conf" not in unwatched.partition("PLAY [")[2]
    assert "restarted" not in watched.partition("PLAY [")[2]
    assert watched.partition("TASK [debug]")[2].partition("Recorded")[0] in unwatched


@pytest.mark.parametrize("command", [("site.yml", "--diff"), ("plan", "site.yml")])
def test_a_regular_run_and_a_plan_list_no_files(pyplay, etc, command):
    write_play(pyplay, etc, shell("Edit", "echo x >>app.conf", changed_when=False, check_mode=False))
    assert "files changed" not in run(pyplay, *command).lower()


def test_a_command_that_the_plan_took_for_a_read_is_pointed_out(pyplay, etc):
    write_play(pyplay, etc, shell("Check", "echo x >>app.conf", changed_when=False, check_mode=False, register="r"))
    assert f"  Check: {etc}/app.conf\n" in run(pyplay, *APPLY)


def test_an_action_plugin_that_fails_after_a_change_is_watched(pyplay, etc):
    plugin = f"""
        from ansible.errors import AnsibleActionFail
        from ansible.plugins.action import ActionBase

        class ActionModule(ActionBase):
            def run(self, tmp=None, task_vars=None):
                if not self._task.check_mode:
                    self._execute_module("command", {{"argv": ["touch", "{etc}/half"]}}, task_vars=task_vars)
                    raise AnsibleActionFail("the second half has failed")
                return {{"changed": True}}
    """
    pyplay.write({"action_plugins/halves.py": plugin})
    write_play(pyplay, etc, {"halves": {}})
    assert listed(run(pyplay, *APPLY, code=2), etc) == ["created half"]


def test_a_vaulted_script_counts_as_a_secret(pyplay, etc):
    pyplay.write(
        {"make.sh": f"#!/bin/sh\numask 022; echo {CANARY[:5]}'{CANARY[5:]}' >{etc}/made\n", "password": "vault"}
    )
    pyplay.environ["ANSIBLE_VAULT_PASSWORD_FILE"] = "password"
    run(pyplay, "vault", "encrypt", "make.sh")
    write_play(pyplay, etc, {"script": "make.sh"})
    out = run(pyplay, *APPLY, "--diff")
    assert (listed(out, etc), CANARY in out, (etc / "made").read_text()) == (["created made"], False, CANARY + "\n")


def test_a_script_a_failed_command_and_a_handler_are_watched(pyplay, etc):
    pyplay.write({"make.sh": '#!/bin/sh\necho made >"$1/made"\n'})
    failing = shell("Fail", "echo x >partial; false", ignore_errors=True)
    script = {"script": "make.sh {{ etc }}", "notify": "Compile"}
    write_play(pyplay, etc, script, failing, handlers=[shell("Compile", "echo y >compiled")])
    assert listed(run(pyplay, *APPLY), etc) == ["created made", "created partial", "created compiled"]
    run(pyplay, *UNDO, "--restore-files", "script")
    assert not (etc / "made").exists()


@pytest.mark.parametrize(("ignore_errors", "code"), [(False, 2), (True, 0)])
def test_the_summary_names_the_files_of_a_failed_command(pyplay, etc, ignore_errors, code):
    write_play(pyplay, etc, shell("Half", "echo x >made; false", ignore_errors=ignore_errors))
    assert (
        f"Files changed on localhost during tasks that failed:\n  Half: {etc}/made\n"
        "Applied: no changes, except for the files above.\n"
    ) in run(pyplay, *APPLY, code=code)


def test_a_script_still_runs_on_a_host_without_python(pyplay, etc):
    pyplay.write({"make.sh": '#!/bin/sh\necho made >"$1/made"\n'})
    write_play(pyplay, etc, {"script": "make.sh {{ etc }}"}, {"script": "make.sh {{ etc }}"})
    run(pyplay, *APPLY, "-e", "ansible_python_interpreter=/missing/python")
    assert (etc / "made").exists()


def test_a_loop_lists_each_file_once_with_its_whole_change(pyplay, etc):
    line = "echo {{ item }} >>app.conf; if [ -e lock ]; then rm lock; else touch lock; fi"
    write_play(pyplay, etc, shell("Append", line, loop=["a", "b"]))
    before = snapshot(etc)
    out = run(pyplay, *APPLY, "--diff")
    assert listed(out, etc) == ["changed app.conf"]
    assert " name=shop\n+a\n+b\n" in out
    run(pyplay, *UNDO, "--restore-files", "Append")
    assert snapshot(etc) == before


@pytest.mark.gate_cases("a new file")
@pytest.mark.parametrize(
    ("line", "keywords"),
    [
        pytest.param("cat ../$F >new.conf", {}, id="a new file"),
        pytest.param(": {{ token }}; cat ../$F >>app.conf", {}, id="a secret in the command"),
        pytest.param(": {{ token | b64encode }}; cat ../$F >>app.conf", {}, id="an encoded secret"),
        pytest.param("cat ../$F >>app.conf", {"environment": {"TOKEN": "{{ token }}"}}, id="in the environment"),
        pytest.param("cat ../$F >>app.conf; chmod 640 app.conf", {}, id="not readable afterwards"),
        pytest.param("mkdir -m 750 private; cat ../$F >private/key", {}, id="in a private directory"),
        pytest.param("cat ../$F >>app.conf", {"diff": False}, id="diff: false"),
        pytest.param("install -m 600 ../$F key; echo key=$(cat key) >>app.conf", {}, id="copied from a private file"),
    ],
)
def test_a_file_that_may_be_secret_is_only_named(pyplay, etc, line, keywords):
    """The canary stands for what a program makes of a secret, such as a hash. Masking cannot know it."""
    pyplay.write({"canary": CANARY + "\n", "password": "vault password"})
    vaulted = run(pyplay, "vault", "encrypt_string", "--vault-password-file", "password", "-n", "token", "s3cret-value")
    pyplay.write({"vars.yml": vaulted.replace("Encryption successful", "")})
    pyplay.environ["ANSIBLE_VAULT_PASSWORD_FILE"] = "password"
    task = shell("Write", line.replace("../$F", str(pyplay.root / "canary")), **keywords)
    write_play(pyplay, etc, task, vars_files=["vars.yml"])
    before = snapshot(etc)
    out = run(pyplay, *APPLY, "--diff")
    assert listed(out, etc)
    out += run(pyplay, "runs", "show", "--diff") + run(pyplay, *UNDO, "--restore-files", "Write", "--diff")
    assert CANARY not in out
    assert snapshot(etc) == before


def test_the_next_command_does_not_show_a_file_that_a_command_has_created(pyplay, etc):
    write_play(pyplay, etc, shell("Generate", "echo key=$((77 * 991)) >env"), shell("Extend", "echo port=1 >>env"))
    out = run(pyplay, *APPLY, "--diff")
    assert listed(out, etc) == ["created env", "changed env"]
    assert "76307" not in out + run(pyplay, "runs", "show", "--diff")


@pytest.mark.parametrize("line", ["rm key", "echo new >key"])
def test_nothing_that_a_command_with_no_log_destroys_is_shown_or_saved(pyplay, etc, line):
    (etc / "key").write_text(CANARY)
    write_play(pyplay, etc, shell("Shred", line, no_log=True))
    out = run(pyplay, *APPLY, "--diff")
    assert len(listed(out, etc)) == 1
    refusal = run(pyplay, *UNDO, "--restore-files", "Shred", "--diff", code=2)
    assert "its previous content was not saved" in refusal
    assert CANARY not in out + refusal + str(snapshot(etc))


@pytest.mark.full
@pytest.mark.parametrize(
    ("task", "shown"),
    [
        pytest.param({"command": "touch {{ etc }}/{{ token }}.key"}, "********.key", id="a variable"),
        pytest.param({"command": "touch {{ etc }}/Zk4qT9vLw2.key"}, "********.key", id="a literal token"),
        pytest.param({"command": "touch {{ etc }}/{{ phrase }}.key"}, "********-********.key", id="plain words"),
        pytest.param(shell("Make", "touch id$T.key", environment={"T": "{{ token }}"}), "********.key", id="derived"),
        pytest.param({"command": "touch {{ etc }}/{{ 'shop' }}"}, "shop", id="a literal word"),
        pytest.param({"command": "touch {{ etc }}/{{ phrase[:5] }}"}, "********", id="a short word"),
        pytest.param(shell("Make", "touch a$T.key", environment={"T": "{{ 4700 + 11 }}"}), "********.key", id="a PIN"),
        pytest.param(shell("Make", "echo {{ token }} >server.key"), "server.key", id="a name without a value"),
    ],
)
def test_the_values_of_a_task_with_no_log_are_masked_in_the_names_of_its_files(pyplay, etc, task, shown):
    write_play(
        pyplay, etc, task | {"name": "Make", "no_log": True, "vars": {"token": "Zk4qT9vLw2", "phrase": "horse-staple"}}
    )
    before = set(etc.iterdir())
    out = run(pyplay, *APPLY, "-v")
    assert listed(out, etc) == [f"created {shown}"]
    out += run(pyplay, "runs", "changes", "--host", "localhost", "--json") + run(pyplay, "runs", "show", "--json")
    out += run(pyplay, "undo", "last", "--check", "--restore-files", "Make") + run(pyplay, *UNDO, code=2)
    [file] = set(etc.iterdir()) - before
    file.write_text("used")
    out += run(pyplay, "drift") + run(pyplay, "drift", "--json")
    assert ("Zk4qT9" in out, "horse" in out) == (False, False)


def test_drift_hides_a_new_file_in_a_directory_that_has_a_secret_name(pyplay, etc):
    copy = {"copy": {"dest": "{{ etc }}/{{ token }}/", "src": "site.yml"}, "no_log": True, "vars": {"token": CANARY}}
    write_play(pyplay, etc, copy)
    run(pyplay, *APPLY)
    (etc / CANARY / "new").touch()
    assert "unmanaged (secret): created" in run(pyplay, "drift")


@pytest.mark.full
def test_a_name_stays_masked_for_later_tasks_and_applies_but_its_plain_words_do_not(pyplay, etc):
    make = shell(
        "Make", "touch {{ token }} {{ site }}.pem", no_log=True, vars={"token": "Zk4qT9vLw2", "site": "shopping"}
    )
    copy = {"copy": {"dest": "{{ etc }}/{{ word }}.pem", "content": "x"}, "no_log": True, "vars": {"word": "sesame"}}
    later = shell("Extend", "for file in Z* s*.pem; do echo x >>$file; done; touch shopping.conf")
    for tasks in (make, copy, later), (later,):
        write_play(pyplay, etc, *tasks)
        out = run(pyplay, *APPLY) + run(pyplay, "undo", "last", "--check", code=2)
        out += run(pyplay, "runs", "show", "--json") + run(pyplay, "destroy", "site.yml", "--check")
        assert ("Zk4qT9" in out, "shopping.pem" in out, "shopping.conf" in out) == (False, False, True), out
        assert "sesame" not in out


@pytest.mark.full
def test_a_later_diff_hides_what_a_secret_task_has_written_and_the_ledger_encrypts_it(pyplay, etc):
    pyplay.write({"canary": CANARY + "\n"})
    write_play(pyplay, etc, shell("Write", f"cat {pyplay.root}/canary >>app.conf", no_log=True))
    run(pyplay, *APPLY)
    write_play(pyplay, etc, shell("Edit", "sed -i s/shop/store/ app.conf"))
    out = run(pyplay, *APPLY, "--diff") + run(pyplay, *UNDO, "--restore-files", "Edit", "--diff")
    assert CANARY not in out
    assert "name=shop" in (etc / "app.conf").read_text()
    with closing(sqlite3.connect(pyplay.root / ".pyplay/ledger.db")) as database:
        stored = "\n".join(database.iterdump())
    assert not any(text in stored for text in (CANARY, CANARY.encode().hex().upper()))


@pytest.mark.full
def test_drift_names_the_task_that_wrote_a_changed_file(pyplay, etc):
    later = [{"file": {"path": "{{ etc }}/new/file", "mode": "0600"}}]
    later += [{"lineinfile": {"path": "{{ etc }}/app.conf", "line": "debug=no"}}]
    write_play(pyplay, etc, shell("Configure", MANY), *later)
    run(pyplay, *APPLY)
    assert "unmanaged" not in run(pyplay, "drift", "--strict")
    (etc / "link").unlink()
    (etc / "old.conf").write_text("back")
    (etc / "new/file").write_text("edited")
    report = json.loads(pyplay("drift", "--json").out)
    changes = report["hosts"]["localhost"]["unmanaged"]
    assert {each["path"].removeprefix(f"{etc}/"): (each["change"], each["written_by"]) for each in changes} == {
        "link": ("deleted", "Configure"),
        "new/file": ("changed", "Configure"),
        "old.conf": ("created", "Configure"),
    }
    assert (report["unmanaged_changes"], report["has_drift"]) == (3, False)
    run(pyplay, "drift", "--accept")
    assert "unmanaged" not in run(pyplay, "drift", "--strict")


@pytest.mark.full
def test_drift_does_not_look_through_a_link_that_has_replaced_a_directory(pyplay, etc):
    (etc / "sites").mkdir()
    (etc / "sites/shop").write_text("x")
    write_play(pyplay, etc, shell("Move", "mv sites moved; ln -s moved sites"))
    run(pyplay, *APPLY)
    assert "unmanaged" not in run(pyplay, "drift")
    (etc / "moved/shop").unlink()
    lines = [line for line in run(pyplay, "drift").splitlines() if "unmanaged /" in line]
    assert [f"{etc}/moved/shop: deleted" in line for line in lines] == [True]


@pytest.mark.full
def test_an_undo_lists_the_files_and_restores_them_only_on_request(pyplay, etc):
    write_play(pyplay, etc, shell("Configure", MANY + "; chmod 600 app.conf"), shell("Other", "echo x >other"))
    before = snapshot(etc)
    run(pyplay, *APPLY)
    applied = snapshot(etc)
    out = run(pyplay, *UNDO, code=2)
    assert f"{etc}/new/file" in out
    assert "--restore-files" in out
    preview = run(pyplay, "undo", "last", "--restore-files", "Conf*", "--check", "--diff")
    assert "+old" in preview
    assert "All other effects of 'Configure' remain." in preview
    assert snapshot(etc) == applied
    run(pyplay, *UNDO, "--restore-files", "Conf*")
    assert snapshot(etc) == before | {"other": applied["other"]}
    assert "unmanaged" not in run(pyplay, "drift")
    assert "nothing to do" in run(pyplay, *UNDO, "--restore-files", "Configure")
    assert "'Configure', 'Other'" in run(pyplay, *UNDO, "--restore-files", "Typo", code=5)


@pytest.mark.gate_cases("app.conf")
@pytest.mark.parametrize("edited", ["app.conf", "new/file", "new/added", "old.conf"])
def test_no_file_is_restored_if_one_has_changed_since(pyplay, etc, edited):
    write_play(pyplay, etc, shell("Configure", MANY))
    run(pyplay, *APPLY)
    (etc / edited).write_text("by hand")
    before = snapshot(etc)
    out = run(pyplay, *UNDO, "--restore-files", "Configure", code=2)
    assert ("No file was restored" in out, ", fails" in out, ", restored" in out) == (True, True, False)
    assert snapshot(etc) == before


@pytest.mark.full
def test_a_repeated_restore_runs_no_handler_again(pyplay, etc):
    reload = {"name": "Reload", "shell": "echo {{ inventory_hostname }} >>reloads"}
    edit = shell("Edit", "echo x >{{ inventory_hostname }}.conf", notify="Reload")
    write_play(pyplay, etc, edit, handlers=[reload], hosts="all", serial=1)
    pyplay.write({"hosts": "".join(f"{host} ansible_connection=local\n" for host in "abc")})
    run(pyplay, *APPLY, "-i", "hosts")
    reloads = pyplay.root / "reloads"
    reloads.write_text("")
    restore = (*UNDO, "-i", "hosts", "--restore-files", "Edit", "--run-handlers")
    run(pyplay, *restore, "--limit", "a")
    assert "An earlier undo already rolled back a." in run(pyplay, *restore, "--limit", "a,b")
    assert reloads.read_text().split() == ["a", "b"]
    (etc / "c.conf").unlink()
    preview = run(pyplay, *restore, "--check")
    assert "Some changes on c were already reverted" in preview
    assert "Undo: only handlers to run." in preview
    run(pyplay, *restore)
    assert "nothing to do" in run(pyplay, *restore)
    assert reloads.read_text().split() == ["a", "b", "c"]
    assert ".conf" not in run(pyplay, "undo", "last", "-i", "hosts", "--check", code=2)
    assert "--restore-files Edit" in run(pyplay, "runs")


def test_tasks_that_edit_one_file_are_restored_together_but_not_around_another(pyplay, etc):
    write_play(pyplay, etc, *(shell(name, f"echo {name} >>app.conf") for name in ("A", "B", "C")))
    before = snapshot(etc)
    run(pyplay, *APPLY)
    run(pyplay, *UNDO, "--restore-files", "A", "--restore-files", "C", code=2)
    run(pyplay, *UNDO, "--restore-files", "*")
    assert snapshot(etc) == before


def test_a_file_is_not_restored_to_its_state_between_two_tasks(pyplay, etc):
    copy = {"name": "Write", "copy": {"dest": "{{ etc }}/app.conf", "content": "new\n"}}
    write_play(pyplay, etc, copy, shell("Edit", "echo x >>app.conf"))
    run(pyplay, *APPLY)
    applied = snapshot(etc)
    assert "also changed the file: 'Write'" in run(pyplay, *UNDO, "--restore-files", "Edit", code=2)
    assert snapshot(etc) == applied


@pytest.mark.gate_cases("command1")
@pytest.mark.parametrize("command", [(*APPLY, "--prune"), ("destroy", "site.yml", "--auto-approve")])
def test_prune_and_destroy_leave_observed_files(pyplay, etc, command):
    write_play(pyplay, etc, shell("Configure", MANY), {"copy": {"dest": "{{ etc }}/managed", "content": "x"}})
    run(pyplay, *APPLY)
    applied = snapshot(etc)
    del applied["managed"]
    write_play(pyplay, etc, {"ping": None})
    assert "what the task 'Configure' changed" in run(pyplay, *command, code=2 if "--prune" in command else 0)
    assert snapshot(etc) == applied


def rule(name, text):
    return {"name": "Rule", "rule": {"directory": "{{ etc }}", "name": name, "text": text}}


@pytest.mark.full
@pytest.mark.parametrize("name", ["new.conf", "old.conf"])
def test_a_module_whose_whole_effect_is_a_file_is_undone_by_default(pyplay, etc, name):
    pyplay.write({"library/rule": WRITER, "resources.yml": DESCRIPTION})
    write_play(pyplay, etc, rule(name, "first"))
    before = snapshot(etc)
    assert "undo" not in run(pyplay, *APPLY).partition("To revert its changes")[0]
    first, first_run = snapshot(etc), json.loads(run(pyplay, "runs", "show", "--json"))["id"]
    write_play(pyplay, etc, rule(name, "second"))
    run(pyplay, *APPLY)
    run(pyplay, *UNDO)
    assert snapshot(etc) == first
    run(pyplay, "undo", first_run, "--auto-approve")
    assert snapshot(etc) == before
    assert run(pyplay, "ledger", "list") == ""


@pytest.mark.full
@pytest.mark.parametrize(("is_described", "name", "code"), [(True, "a", 0), (True, "b", 2), (False, "a", 2)])
def test_a_rollback_judges_the_action_of_a_described_module_by_its_files(pyplay, etc, is_described, name, code):
    description = "pyplay_resources:\n  rule: {kind: rule, identity: [name], actions: {text: [low, high]}}\n"
    pyplay.write({"library/rule": WRITER} | ({"resources.yml": description} if is_described else {}))
    for task in (rule("a", "low"), rule(name, "high")):
        write_play(pyplay, etc, task)
        run(pyplay, *APPLY)
    said = run(pyplay, "rollback", "--auto-approve", code=code)
    assert (etc / "a").read_text() == "low"
    assert (f"what the task 'Rule' changed in {etc}/b, because" in said) == (name == "b")


def test_such_a_file_is_kept_if_it_was_edited(pyplay, etc):
    pyplay.write({"library/rule": WRITER, "resources.yml": DESCRIPTION})
    write_play(pyplay, etc, rule("new.conf", "first"))
    run(pyplay, *APPLY)
    (etc / "new.conf").write_text("by hand")
    run(pyplay, *UNDO, code=2)
    assert (etc / "new.conf").read_text() == "by hand"


def test_the_files_of_a_module_without_a_description_are_only_listed(pyplay, etc):
    pyplay.write({"library/rule": WRITER})
    write_play(pyplay, etc, rule("new.conf", "first"))
    assert listed(run(pyplay, *APPLY), etc) == ["created new.conf"]
    assert f"{etc}/new.conf" in run(pyplay, *UNDO, code=2)
    assert (etc / "new.conf").exists()


def meeting(own, other):
    """Return a command line that ends only after the `other` one has written its file."""
    return f"touch {own}; until [ -e {other} ]; do sleep 0.02; done"


JOB = shell("Job", "until [ -e b ]; do sleep 0.02; done; touch a", register="job", poll=0, **{"async": 120})
JOB_END = {"async_status": {"jid": "{{ job.ansible_job_id }}"}, "register": "s", "until": "s.finished", "delay": 0}
PAIRS = [["a", "b"], ["b", "a"]]
PARALLEL = shell("Both", meeting("{{ item.0 }}", "{{ item.1 }}"), loop=PAIRS, loop_control={"parallel": 2})
DELEGATED = shell("Both", meeting("{{ inventory_hostname }}", "{{ other }}"), delegate_to="localhost")
INDEPENDENT = [shell(own, meeting(own, other), depends_on=[]) for own, other in PAIRS]


@pytest.mark.gate_cases("async")
@pytest.mark.parametrize(
    ("tasks", "play"),
    [
        pytest.param([JOB, shell("Beside", meeting("b", "a")), JOB_END | {"retries": 500}], {}, id="async"),
        pytest.param([PARALLEL], {}, id="parallel loop"),
        pytest.param(INDEPENDENT, {"strategy": "graph"}, id="graph"),
        pytest.param([DELEGATED], {"hosts": "all"}, id="delegate"),
    ],
)
def test_a_change_is_attributed_to_none_of_the_tasks_that_overlap(pyplay, etc, tasks, play):
    pyplay.write({"hosts": "a other=b ansible_connection=local\nb other=a ansible_connection=local\n"})
    write_play(pyplay, etc, *tasks, **play)
    pyplay.write({"after.yml": json.dumps([{"hosts": "localhost", "tasks": [{"shell": f"touch {etc}/later"}]}])})
    out = run(pyplay, *APPLY, "after.yml", "-i", "hosts")
    assert listed(out, etc) == ["created later"]
    assert f"while tasks overlapped, so the task is unknown:\n  {etc}/a, {etc}/b\n" in out


def test_too_many_entries_are_reported_once_and_the_apply_continues(pyplay, etc):
    etc.joinpath(*"d" * 45).mkdir(parents=True)
    write_play(pyplay, etc, shell("One", "touch one"), shell("Two", "touch two"))
    out = run(pyplay, *APPLY)
    assert (out.count("so changed files are missed"), listed(out, etc)) == (1, [])
    assert (etc / "two").exists()


@pytest.mark.full
def test_odd_names_are_escaped_and_restored(pyplay, etc):
    write_play(pyplay, etc, shell("Odd", r"""touch "$(printf 'a\nb\033[31m')" "$(printf 'c\377#d')" """))
    before = snapshot(etc)
    out = run(pyplay, *APPLY)
    assert len(listed(out, etc)) == 2
    assert "\033" not in out + run(pyplay, "runs", "show") + run(pyplay, "drift")
    run(pyplay, *UNDO, "--restore-files", "Odd")
    assert snapshot(etc) == before


def test_a_relative_directory_is_an_error(pyplay, etc):
    write_play(pyplay, etc, shell("One", "touch one"))
    assert "must be a list of absolute paths" in run(pyplay, *APPLY, code=5, PYPLAY_WATCHED_DIRECTORIES="etc")
