"""`pyplay rollback` runs an earlier revision from the ledger, and reverts what newer ones added."""

import json
import re
import shutil
import sqlite3
from contextlib import closing

import pytest
from rollbacks import CANARY, ROLLBACK, SITE, Site, everywhere

from pyplay.state.plan.snapshot.recorder import MAX_FILE
from pyplay.state.recording.controller.revisions import KEPT_REVISIONS

pytestmark = pytest.mark.long


@pytest.fixture
def site(tmp_path):
    return Site(tmp_path)


@pytest.mark.full
def test_a_resource_whose_prune_was_undone_is_still_reverted(site):
    good = site.apply("one")
    site.apply("two", "-e", '{"extras": ["new"]}')
    site.apply("three", "--prune", "-e", '{"extras": []}')
    site.run("undo", "last", "--auto-approve")
    assert "a.new" in site.files
    site.rollback(good)
    assert site.files == everywhere("one")


@pytest.mark.full
def test_a_prune_removes_the_loop_items_that_several_rollbacks_have_restored(site):
    site.apply("one", "-e", '{"extras": ["old"]}')
    site.apply("two", "--prune", "-e", '{"extras": []}')
    site.apply("three", "--prune", "-e", '{"extras": []}')
    site.rollback()
    site.rollback()
    assert "a.old" in site.files
    site.apply("four", "--prune", "-e", '{"extras": []}')
    assert site.files == everywhere("four")


@pytest.mark.full
def test_a_release_stays_until_its_link_is_switched(site):
    tasks = """
        - {name: Probe, shell: "! test -L {{ f }}-current || test -e {{ f }}-current/../lib"}
        - {file: {path: "{{ f }}-{{ release }}/{{ item }}", state: directory}, loop: [public, lib]}
        - {file: {src: "{{ f }}-{{ release }}/public", dest: "{{ f }}-current", state: link}}
    """.strip()
    site.apply("one", "-e", "release=1", "--limit", "a", more=tasks)
    site.apply("two", "-e", "release=2", "--limit", "a", more=tasks)
    site.rollback()
    assert ((site.top / "a-current").resolve(), (site.top / "a-2").exists()) == (site.top / "a-1/public", False)


@pytest.mark.full
def test_a_release_that_failed_in_batch_two_is_reverted_while_each_host_is_drained(site):
    good = site.apply("one")
    assert "pyplay undo" in site.said.out
    bad = site.apply("two", "-e", '{"extras": ["new"], "broken_on": "b"}', code=2)
    assert f"pyplay rollback {good}" in site.said.out
    assert (site.run("rollback", "--check").code, site.log) == (0, [])
    site.rollback()
    assert site.files == everywhere("one")
    assert site.log == ["drain a 1", "restart a one", "enable a", "drain b 1", "restart b one", "enable b"]
    rows = json.loads(site.run("status", "--json").out)["rows"]
    assert [row["rolled_back_to"] for row in rows] == [good, good, None]
    assert f"rollback {good}" in site.run("runs").out
    assert site.run("drift").code == 0
    assert f"revision of run {bad}" in site.run("plan", "site.yml", "-e", '{"extras": ["new"], "broken_on": "b"}').err
    site.run.write({"app.j2": "three"})
    assert "rolled-back" not in site.run("plan", "site.yml", "-e", '{"extras": ["new"], "broken_on": "b"}').err


@pytest.mark.full
def test_a_drop_in_that_fails_a_check_during_planning_does_not_stop_the_rollback(site):
    site.apply("one")
    site.apply("one", "-e", '{"extras": ["broken"]}', code=2)
    site.rollback()
    assert (site.files, site.log) == (everywhere("one"), ["drain a 1", "restart a one", "enable a"])


@pytest.mark.full
def test_an_apply_without_changes_is_a_revision(site):
    site.run.write({"app.j2": "one"})
    assert site.run("site.yml").code == 0
    site.apply("one")
    site.apply("two")
    site.rollback()
    assert site.files == everywhere("one")


@pytest.mark.full
def test_an_attribute_that_only_the_newer_revision_set_is_reverted(site):
    site.apply("one")
    mode = (site.top / "a").stat().st_mode
    site.apply("two", more='- {name: Protect, file: {path: "{{ f }}", mode: "0604"}}')
    site.rollback()
    assert (site.files, (site.top / "a").stat().st_mode) == (everywhere("one"), mode)
    assert site.run("drift").code == 0


@pytest.mark.full
def test_what_remains_is_named(site):
    site.apply("one")
    protected = '- {name: Key, copy: {dest: "{{ f }}.key", content: k}, lifecycle: {prevent_destroy: true}}'
    site.apply("two", more=f"- {{name: Migrate, command: 'true'}}\n        {protected}")
    assert site.run("rollback", "--check").code == 2
    said = site.rollback(code=2).out
    assert "Not rolled back on a, b, c: the task 'Migrate', because pyplay does not know what" in said
    assert f"Not rolled back on a: path {site.top}/a.key, because it has prevent_destroy." in said
    assert site.files == everywhere("one") | {f"{host}.key": "k" for host in "abc"}


@pytest.mark.full
def test_a_repeated_rollback_finishes_the_first_before_it_goes_further_back(site):
    for text in ("zero", "one", "two"):
        site.apply(text)
    site.rollback("--limit", "a")
    assert site.files == everywhere("two") | {"a": "one"}
    assert "on b, c." in site.rollback().err
    assert site.files == everywhere("one")
    site.rollback()
    assert site.files == everywhere("zero")
    assert "no earlier revision" in site.rollback(code=5).err


@pytest.mark.full
def test_failed_and_partial_applies_are_no_targets(site):
    site.apply("one")
    site.apply("two", "-e", "broken_on=c", "-e", '{"extras": ["x"]}', code=2)
    site.apply("three", "--tags", "nothing")
    site.apply("four", "--limit", "a")
    site.rollback()
    assert site.files == everywhere("one")


@pytest.mark.full
@pytest.mark.parametrize("is_named", [False, True])
def test_each_environment_returns_to_its_own_options(site, is_named):
    runs = [site.apply(f"{{{{ e }}}} {n}", "-l", host, "-e", f"e={host}") for n in (1, 2) for host in "ba"]
    site.rollback(*[runs[1]] * is_named)
    assert site.files == {"a": "a 1", "b": "b 2"}


@pytest.mark.full
def test_each_host_returns_to_its_own_last_revision(site):
    site.apply("one")
    site.apply("two", "--limit", "a")
    site.apply("three")
    site.rollback()
    assert site.files == everywhere("one") | {"a": "two"}
    assert [line for line in site.log if "restart" in line] == ["restart a two", "restart b one", "restart c one"]


@pytest.mark.full
def test_a_host_with_another_good_revision_is_left_alone(site):
    site.apply("one")
    site.apply("two", "--limit", "a")
    site.apply("three", "--limit", "b")
    site.rollback()
    assert site.files == everywhere("one") | {"a": "two"}


@pytest.mark.full
def test_the_first_apply_of_an_environment_has_no_earlier_revision(site):
    site.apply("one", "--limit", "a")
    site.apply("two", "--limit", "b")
    assert "no earlier revision" in site.rollback(code=5).err


@pytest.mark.full
def test_a_command_of_both_revisions_keeps_no_added_file(site):
    load = '- {name: Load, shell: "! ls {{ top }} | grep bad"}'
    site.apply("one", more=load)
    site.apply("one", "-e", '{"extras": ["bad"]}', more=load, code=2)
    site.rollback()
    assert site.files == everywhere("one")


@pytest.mark.full
def test_a_handler_that_only_the_newer_revision_has_is_named(pyplay):
    added = {"copy": {"dest": "{{ playbook_dir }}/added", "content": "x"}, "notify": "Load"}
    for parts in ({"tasks": [{"ping": None}]}, {"tasks": [added], "handlers": [{"name": "Load", "command": "true"}]}):
        pyplay.write({"site.yml": json.dumps([{"hosts": "localhost", "gather_facts": False, **parts}])})
        assert pyplay("apply", "site.yml", "--auto-approve").code == 0
    done = pyplay(*ROLLBACK)
    assert (done.code, "what the handler 'Load' loaded" in done.out, (pyplay.root / "added").exists()) == (
        2,
        True,
        False,
    )


@pytest.mark.full
def test_a_rollback_that_was_undone_can_be_repeated(site):
    site.apply("one")
    site.apply("two")
    site.rollback()
    site.run("undo", "last", "--auto-approve")
    assert site.files == everywhere("two")
    site.rollback()
    assert site.files == everywhere("one")


@pytest.mark.full
def test_a_host_that_is_down_is_named_and_finished_later(site):
    login = "ansible_connection: \"{{ 'ssh' if lookup('pipe', 'cat ' ~ top ~ '/../down') else 'local' }}\"\n"
    site.run.write({"host_vars/c.yml": login + "ansible_host: 127.0.0.1\nansible_port: 1\n", "../down": ""})
    site.apply("one")
    site.apply("two", "-e", '{"extras": ["x"]}')
    site.run.write({"../down": "yes"})
    assert "not complete on c." in site.rollback(code=4).err
    assert site.files == everywhere("one") | {"c": "two", "c.x": "x"}
    site.run.write({"../down": ""})
    site.rollback()
    assert site.files == everywhere("one")


@pytest.mark.full
@pytest.mark.parametrize("place", ["no checkout", "another checkout"])
def test_another_job_needs_only_the_key_and_the_ledger(site, tmp_path, place):
    site.run.environ["PYPLAY_LEDGER_URL"] = str(tmp_path / "shared.db")
    script = f"#!/bin/sh\ncat {tmp_path}/listed\n"
    site.run.write({"more/hosts.sh": script, "../listed": '{"g": {"hosts": ["a"], "vars": {"world": "old"}}}'})
    site.run.write({"group_vars/all.yml": "word: one\n"})
    inventory = ("-i", "hosts", "-i", "more/hosts.sh")
    site.apply("{{ word }} {{ lookup('env', 'V') }} {{ world | default('-') }}", *inventory, V="1")
    site.run.write({"host_vars/a.yml": "word: two\n"})
    site.apply("two", *inventory, "-e", '{"extras": ["x"]}', V="2")
    site.run.write({"../listed": '{"g": {"hosts": ["a"], "vars": {"world": "new"}}}'})
    job = tmp_path / "job"
    shutil.copytree(site.run.root, job) if place == "another checkout" else job.mkdir()
    shutil.rmtree(site.run.root)
    site.run.root, before = job, sorted(job.rglob("*"))
    site.rollback(V="3")
    assert site.files == everywhere("one 1 -") | {"a": "one 1 old"}
    assert sorted(job.rglob("*")) == before


@pytest.mark.full
def test_a_generated_password_is_not_generated_again(site):
    site.apply("{{ lookup('password', 'credentials/db') }}")
    good = site.files
    site.apply("two")
    site.rollback()
    assert site.files == good


@pytest.mark.full
def test_no_record_or_output_has_a_secret_of_a_revision(site, tmp_path):
    site.run.write({"group_vars/all.yml": f"unused: {CANARY}\n"})
    site.apply(
        "one", "-e", f"token={CANARY}", SECRET=CANARY, more="- {set_fact: {x: \"{{ lookup('env', 'SECRET') }}\"}}"
    )
    site.apply("two")
    commands = [("runs", "applied", "--json"), ("runs", "--json"), ("status", "--json"), ("ledger", "pull")]
    outputs = [site.run("rollback", "--check", "-v"), site.rollback(), *(site.run(*words) for words in commands)]
    assert [done for done in outputs if CANARY in done.out + done.err] == []
    stored = [path for path in tmp_path.rglob("*") if path.is_file() and CANARY.encode() in path.read_bytes()]
    assert stored == [site.run.root / "group_vars/all.yml"]


@pytest.mark.full
def test_equal_files_are_stored_once_and_old_revisions_expire(pyplay):
    def apply(number):
        assert pyplay("apply", "site.yml", "--auto-approve", "-e", f"n={number}").code == 0
        with closing(sqlite3.connect(pyplay.root / ".pyplay/ledger.db")) as database:
            return database.execute("SELECT count(*) FROM pyplay_blobs WHERE digest LIKE 'revision %'").fetchone()[0]

    pyplay.write({"site.yml": "- {hosts: localhost, gather_facts: false, tasks: []}"})
    assert [apply(0), apply(0), apply(1)] == [3, 3, 4]  # the playbook, a pack, and an index for each revision
    assert max(map(apply, range(2, KEPT_REVISIONS + 1))) == KEPT_REVISIONS + 2
    first = re.findall(r"\d{8}-\d{6}-\w+", pyplay("runs", "applied").out)[0]
    assert "has expired" in pyplay(*ROLLBACK, first).err


@pytest.mark.full
def test_undo_runs_limits_the_revisions(site):
    runs = [site.apply(text, PYPLAY_UNDO_RUNS="1") for text in ("one", "two", "three")]
    assert "has expired" in site.rollback(runs[0], code=5).err
    site.rollback()
    assert site.files == everywhere("two")


@pytest.mark.full
def test_an_undo_that_cannot_finish_names_the_rollback(site):
    good = site.apply("one")
    site.apply("two")
    done = site.run("undo", "last", "--check")
    assert (done.code, f"pyplay rollback {good}" in done.out) == (2, True), done


@pytest.mark.parametrize(
    ("words", "environ", "message"),
    [
        ((), {}, "no apply of this project"),
        (("nope",), {}, "no apply 'nope'"),
        ((), {"PYPLAY_LEDGER": "never"}, "needs"),
    ],
)
def test_a_rollback_without_a_revision_says_why(site, words, environ, message):
    assert message in site.rollback(*words, code=5, **environ).err


READERS = """
    - hosts: a
      gather_facts: false
      roles: [ROLE]
      tasks:
        - {name: Configure, template: {src: app.j2, dest: "{{ top }}/a"}, register: configured}
        - name: Readers
          when: WHEN
          block:
            - {include_vars: {dir: settings}}
            - {include_tasks: "steps/{{ 'more' }}.yml"}
            - {include_role: {name: lazy}}
            - {copy: {src: "{{ item }}", dest: "{{ top }}/"}, with_fileglob: conf.d/*.conf}
            - {copy: {src: "{{ item }}", dest: "{{ top }}/first"}, with_first_found: [motd/a, motd/default]}
            - {copy: {src: "{{ playbook_dir }}/etc/issue", dest: "{{ top }}/issue"}}
            - {copy: {src: tree/, dest: "{{ top }}/"}}
            - {template: {src: page.j2, dest: "{{ top }}/page"}}
            - {copy: {content: "{{ lookup('file', 'texts/note') }}", dest: "{{ top }}/note"}}
            - {copy: {content: "{{ grouped }} {{ included }} {{ stepped }} {{ 1 | word }}", dest: "{{ top }}/words"}}
            - {copy: {content: "{{ lookup('env', 'RELEASE') or 'good' }}", dest: "{{ top }}/release"}}
"""
FILTER = "class FilterModule:\n    def filters(self):\n        return {'word': lambda _: 'WORD'}\n"
ROLE_TASK = '- {template: {src: role.j2, dest: "{{ top }}/role"}}'


def sources(word):
    plain = ("conf.d/1.conf", "motd/default", "etc/issue", "tree/leaf", "parts/head", "texts/note", "app.j2")
    return dict.fromkeys((*plain, "etc/step"), word) | {
        "page.j2": "{% include 'parts/head' %}",
        "settings/1.yml": f"included: {word}",
        "steps/more.yml": f"- set_fact: {{stepped: {word}}}\n- copy: src=etc/step dest={{{{ top }}}}/step",
        "roles/lazy/tasks/main.yml": f"- copy: content={word} dest={{{{ top }}}}/lazy",
        "group_vars/all/1.yml": f"grouped: {word}",
        "filter_plugins/words.py": FILTER.replace("WORD", word),
        f"roles/{word}/tasks/main.yml": ROLE_TASK,
        f"roles/{word}/templates/role.j2": word,
    }


@pytest.mark.full
@pytest.mark.parametrize("when", ["true", "configured is changed"])
def test_nothing_of_the_checkout_is_applied(site, when):
    """With the condition, the good apply has skipped the tasks that the rollback runs."""
    run, playbook = site.run, READERS.replace("WHEN", when)
    run.write(sources("good") | {"site.yml": playbook.replace("ROLE", "good")})
    assert run("site.yml").code == 0
    good = site.files
    assert run("apply", "site.yml", "--auto-approve").code == 0
    shutil.rmtree(run.root / "roles/good")
    added = {"conf.d/2.conf": "bad", "motd/a": "bad", "tree/new": "bad", "templates/page.j2": "bad"}
    added |= {"settings/2.yml": "included: bad", "group_vars/all/2.yml": "grouped: bad", "files/texts/note": "bad"}
    run.write(sources("bad") | added | {"site.yml": playbook.replace("ROLE", "bad").replace("Configure", "Renamed")})
    assert (done := run("apply", "site.yml", "--auto-approve", RELEASE="bad")).code == 0, done
    (run.root / "site.yml").unlink()
    site.rollback(RELEASE="bad")
    assert site.files == good


@pytest.mark.full
@pytest.mark.parametrize(
    ("expression", "change"),
    [
        ("lookup('file', place ~ '/one')", {"unnamed/one": "bad"}),
        ("query('fileglob', place ~ '/*') | map('basename') | sort", {"unnamed/bad": ""}),
        ("lookup('first_found', [place ~ '/bad', place ~ '/one'])", {"unnamed/bad": ""}),
    ],
)
def test_a_file_that_the_revision_lacks_is_read_only_if_it_has_not_changed(site, expression, change):
    tasks = """- {command: echo unnamed, register: named}
        - {copy: {content: "{{ READ }}", dest: "{{ f }}.read"}, vars: {place: "{{ named.stdout }}"}}"""
    site.run.write({"unnamed/one": "good"})
    good = site.apply("one", "--limit", "a", more=tasks.replace("READ", expression))
    site.apply("two", "--limit", "a")
    site.rollback()
    site.run.write(change)
    done = site.rollback(good, code=2)
    assert "is not stored in the revision" in done.out + done.err
    assert "bad" not in site.files["a.read"]


@pytest.mark.full
def test_a_file_that_a_local_task_renders_is_read_as_it_is_now(site):
    tasks = """- {copy: {content: VERSION, dest: "{{ playbook_dir }}/built"}, delegate_to: localhost}
        - {copy: {src: built, dest: "{{ f }}.built"}}"""
    site.run.write({"built": "zero"})
    site.apply("one", more=tasks.replace("VERSION", "one"))
    good = site.files
    site.apply("two", more=tasks.replace("VERSION", "one"))
    site.rollback()
    assert site.files == good


@pytest.mark.full
def test_a_file_that_the_good_apply_fetched_into_the_project_is_found(site):
    tasks = """- {fetch: {src: "{{ top }}/key", dest: fetched/key, flat: true}}
        - {copy: {content: "{{ lookup('file', 'fetched/key') }}", dest: "{{ f }}.key"}}"""
    (site.top / "key").write_text("k")
    site.apply("one", more=tasks)
    good = site.files
    site.apply("two", more=tasks)
    site.rollback()
    assert site.files == good


@pytest.mark.full
def test_a_vault_file_is_restored_and_stays_secret(site):
    def apply(secret):
        site.run.write({"group_vars/all.yml": f"token: {secret}\n"})
        assert site.run("vault", "encrypt", "group_vars/all.yml", *password).code == 0
        site.apply("{{ token }}", *password, "-e", json.dumps({"extras": [secret[:3]]}))

    password = ("--vault-password-file", "../password")
    site.run.write({"../password": "sesame"})
    apply(f"old-{CANARY}")
    apply(f"new-{CANARY[::-1]}")
    done = site.rollback("--diff", "-v")
    assert site.files == everywhere(f"old-{CANARY}") | {f"{host}.old": "x" for host in "abc"}
    assert [secret for secret in (CANARY, CANARY[::-1]) if secret in done.out + done.err] == []


@pytest.mark.full
def test_the_revision_of_a_saved_plan_is_what_was_planned(site, tmp_path):
    first = site.run.root
    site.run.write({"app.j2": "one"})
    assert site.run("plan", "site.yml", "--output", "../site.plan").code == 0
    site.run.root = shutil.copytree(first, tmp_path / "job")
    shutil.rmtree(first)
    first.mkdir()  # local tasks run there
    site.run.write({"app.j2": "edited"})
    assert site.run("apply", "../site.plan").code == 0
    site.apply("two")
    site.rollback()
    assert site.files == everywhere("one")


@pytest.mark.full
def test_revisions_survive_a_backup_and_renamings(site):
    site.apply("one")
    site.apply("two", "-e", '{"extras": ["x"]}')
    site.run.write({"../dump": site.run("ledger", "pull").out})
    shutil.rmtree(site.run.root / ".pyplay")
    assert site.run("ledger", "push", "../dump").code == 0
    (site.run.root / "site.yml").rename(site.run.root / "main.yml")
    assert (done := site.run("ledger", "mv", "stack:site.yml", "stack:main.yml")).code == 0, done
    site.rollback()
    assert site.files == everywhere("one")


@pytest.mark.full
def test_the_status_has_a_rollback_under_the_new_name_of_its_playbook(site):
    good = site.apply("one")
    site.apply("two")
    (site.run.root / "site.yml").rename(site.run.root / "main.yml")
    assert site.run("ledger", "mv", "stack:site.yml", "stack:main.yml").code == 0
    site.rollback()
    rows = json.loads(site.run("status", "--json").out)["rows"]
    assert [(row["host"], row["playbook"], row["rolled_back_to"]) for row in rows] == [
        (host, "main.yml", good) for host in "abc"
    ]


@pytest.mark.full
def test_a_renamed_play_and_renamed_tasks_are_not_reported_as_remaining(site):
    site.apply("one")
    renamed = SITE.replace("- hosts: all", "- name: Site\n      hosts: all").replace("name: Configure", "name: Set up")
    site.run.write({"app.j2": "two", "site.yml": renamed.replace("name: Drain", "name: Disable")})
    assert site.run("apply", "site.yml", "--auto-approve", "-e", '{"extras": ["x"]}').code == 0
    site.rollback()
    assert site.files == everywhere("one")
    assert site.run("drift").code == 0
    site.apply("one")
    assert "orphan" not in site.said.out.lower()


@pytest.mark.full
def test_a_command_in_a_loop_remains_only_if_the_newer_revision_ran_it_for_more_items(site):
    task = "- {name: Open, command: 'echo {{ item }}', loop: PORTS}"
    site.apply("one", more=task.replace("PORTS", "[22, 80]"))
    site.apply("two", more=task.replace("PORTS", "[22, 80]"))
    site.rollback()
    site.apply("two", more=task.replace("PORTS", "[22, 80, 9100]"))
    assert "Not rolled back on a, b, c: the task 'Open', because" in site.rollback(code=2).out
    revisions = [run["stored_revision"] for run in json.loads(site.run("runs", "applied", "--json").out)]
    assert [revision == revisions[0] for revision in revisions] == [True, False, True, False, True]


@pytest.mark.full
def test_a_host_that_only_the_newer_inventory_has_is_named(site):
    site.apply("one")
    site.run.write({"hosts": "d\n" + (site.run.root / "hosts").read_text()})
    site.apply("two", "--limit", "a,d")
    assert "Not rolled back: d, which" in site.rollback(code=2).out


@pytest.mark.full
def test_a_file_that_was_too_large_to_store_is_not_sent_as_it_is_now(site):
    task = '- {copy: {src: archive, dest: "{{ f }}.archive"}}'
    for text in ("one", "two"):
        (site.run.root / "archive").write_bytes(text.encode().ljust(MAX_FILE + 1))
        site.apply(text, "--limit", "a", more=task)
    assert "archive is not stored in the revision" in site.rollback(code=1).err
    assert site.files["a"] == "two"


@pytest.mark.full
def test_a_file_that_the_newer_revision_deleted_is_restored(site):
    (site.top / "a.theirs").write_text("x")
    site.apply("one")
    good = site.files
    site.apply("two", more='- {file: {path: "{{ f }}.theirs", state: absent}}')
    said = site.rollback().out
    assert (site.files, site.run("drift").code) == (good, 0)
    assert ("Reverted on a" in said, "Orphans" in said, "pyplay undo" in said) == (True, False, False)
