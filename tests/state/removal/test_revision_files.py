"""A revision holds what its runs have read, and small files that a task can name. It has only digests of the others."""

import json
import os
import shutil
import sqlite3
import subprocess
from contextlib import closing

import pytest
from ledger_contents import everything_in
from ledger_rows import KEY, ledger_at
from rollbacks import CANARY, SITE, Site

from pyplay.base.user_key import find_key
from pyplay.state.plan.file.plan_file import read_proposal
from pyplay.state.plan.snapshot.source_files import MAX_SMALL_FILE, MAX_SMALL_TREE

pytestmark = pytest.mark.long

LARGE = MAX_SMALL_FILE + 1  # for a file of a directory
TOO_LARGE = MAX_SMALL_TREE + 1  # even for a file that a task names
SWITCHED = """
    - hosts: a
      gather_facts: false
      tasks:
        - {copy: {src: data, dest: "{{ top }}/data"}, when: "lookup('file', top ~ '/../switch') == 'on'"}
        - {template: {src: app.j2, dest: "{{ top }}/a"}}
"""
UNDECIDED = """- {command: echo staging, register: stage}
        - {copy: {src: "secrets/{{ stage.stdout }}", dest: "{{ f }}.secret"}}"""


@pytest.fixture
def site(tmp_path):
    return Site(tmp_path)


def commit(site):
    for words in (("init", "-q"), ("add", "-A"), ("commit", "-qm", "change")):
        subprocess.run(
            ["git", "-c", "user.name=t", "-c", "user.email=t@example.com", *words], cwd=site.run.root, check=True
        )


def listed(site, run="last"):
    done = site.run("runs", "show", run, "--files", "--json")
    return {file["path"]: file["stored"] for file in json.loads(done.out)["files"]}


def stored_bytes(site):
    with closing(sqlite3.connect(site.run.root / ".pyplay/ledger.db")) as database:
        blobs = database.execute("SELECT sum(length(data)) FROM pyplay_blobs").fetchone()[0]
        return blobs + database.execute("SELECT sum(length(body)) FROM pyplay_documents").fetchone()[0]


def ignore_secrets(site):
    ignored = ("secrets/production", "files/key~", "vars/local.yml", "host_vars/b.yml", "roles/got/defaults/main.yml")
    site.run.write(dict.fromkeys(ignored, f"token: {CANARY}") | {"secrets/staging": "read", "vars/tracked.yml": "{}"})
    site.run.write({".gitignore": "secrets/\n*~\nlocal.yml\nhost_vars/\nroles/got\n", "app.j2": "one"})
    (site.run.root / "vars/linked.yml").symlink_to("../secrets/production")
    commit(site)
    return {*ignored, "vars/linked.yml"}


@pytest.mark.full
def test_a_revision_has_an_ignored_file_only_if_the_apply_has_read_it(site):
    site.run.environ["PYPLAY_KEY"] = KEY
    unread = ignore_secrets(site)
    good = site.apply("one", "--limit", "a", more=UNDECIDED + "\n        - {include_role: {name: got}, when: false}")
    files = listed(site, good)
    assert {path for path, is_stored in files.items() if not is_stored} == unread
    with closing(ledger_at(str(site.run.root / ".pyplay/ledger.db"), "default", KEY)) as ledger:
        everything = everything_in(ledger)
    assert (CANARY.encode() in everything, b"secrets/staging" in everything) == (False, True)
    assert files["secrets/staging"] is files["vars/tracked.yml"] is True
    site.run.write({"secrets/staging": "newer", "secrets/production": "rotated"})
    site.apply("two", "--limit", "a", more=UNDECIDED)
    site.rollback()
    assert site.files == {"a": "one", "a.secret": "read"}


def test_a_saved_plan_has_no_ignored_file_that_it_has_not_read(site):
    ignore_secrets(site)
    site.run.write({"site.yml": SITE.replace("# more", UNDECIDED)})
    key = {"PYPLAY_KEY": "k" * 32}
    assert site.run("plan", "site.yml", "--limit", "a", "--output", "../plan", **key).code == 0
    assert CANARY not in ascii(read_proposal(str(site.run.root / "../plan"), find_key(key)).snapshot)
    site.run.write({"secrets/staging": "edited"})
    done = site.run("apply", "../plan", **key)
    assert (done.code, "changed after planning" in done.out, "a.secret" in site.files) == (6, True, False)


def test_an_apply_reads_an_ignored_file_that_another_job_has_written_again(site):
    ignore_secrets(site)
    site.run.write({"site.yml": SITE.replace("# more", UNDECIDED)})
    assert site.run("plan", "site.yml", "--limit", "a", "--output", "../plan").code == 0
    site.run.write({"secrets/staging": "read"})
    assert (site.run("apply", "../plan").code, site.files["a.secret"]) == (0, "read")


@pytest.mark.full
def test_applies_to_different_hosts_share_a_revision_that_gains_their_ignored_variables(site):
    site.run.write({".gitignore": "host_vars/\n", **{f"host_vars/{host}.yml": f"own: {host}1" for host in "abc"}})
    commit(site)
    runs = [site.apply("{{ own }}", "--limit", host) for host in "ab"]
    assert [listed(site, runs[0])[f"host_vars/{host}.yml"] for host in "abc"] == [True, True, False]
    site.run.write({f"host_vars/{host}.yml": f"own: {host}2" for host in "abc"})
    site.apply("{{ own }}", "--limit", "a,b")
    site.rollback()
    assert site.files == {"a": "a1", "b": "b1"}


@pytest.mark.full
def test_the_ignored_variables_of_a_host_that_a_revision_never_reached_do_not_stop_its_rollback(site):
    site.run.write({".gitignore": "host_vars/\n", **{f"host_vars/{host}.yml": f"own: {host}1" for host in "ab"}})
    commit(site)
    site.apply("{{ own }}", "--limit", "a,b")
    site.apply("{{ own }}!", "--limit", "a")
    site.run.write({f"host_vars/{host}.yml": f"own: {host}2" for host in "ab"})
    site.apply("{{ own }}", "--limit", "a,b")
    site.rollback()
    assert site.files == {"a": "a1!", "b": "b1"}


def test_only_small_files_that_a_task_can_name_are_stored(site):
    many = {f"files/many/{number}": "x" * MAX_SMALL_FILE for number in range(MAX_SMALL_TREE // MAX_SMALL_FILE + 1)}
    site.run.write(
        many | {"files/unnamed": "x", "files/named": "x" * LARGE, "files/app/1": "1" * LARGE, "files/app/notes": ""}
    )
    site.run.write({"files/app/2": "2" * LARGE})
    tasks = """- {copy: {src: "app/{{ 1 }}", dest: "{{ f }}.app"}}
        - {copy: {src: "{{ item }}", dest: "{{ f }}"}, when: false, with_fileglob: [named, many/*]}"""
    site.apply("one", "--limit", "a", more=tasks.replace('src: "{{ item }}"', "content: x"))
    stored = {path for path, is_stored in listed(site).items() if is_stored and path.startswith("files/")}
    assert stored == {"files/named", "files/app/1", "files/app/notes"}
    text = site.run("runs", "show", "--files").out
    assert f"  checksum {LARGE:>11,}  files/app/2\n" in text
    assert f"  stored   {LARGE:>11,}  files/app/1\n" in text


@pytest.mark.full
def test_a_new_revision_shares_the_variables_of_the_hosts_that_it_does_not_read(site):
    site.run.write({f"host_vars/h{number}/vars.yml": f"id: {os.urandom(16).hex()}" for number in range(2000)})
    site.apply("one", "--limit", "a")
    first = stored_bytes(site)
    site.run.write({"host_vars/h7/vars.yml": "id: new"})
    site.apply("one", "--limit", "a")
    assert first > 2000 * 16
    assert 0 < stored_bytes(site) - first < first / 4


def release_twice(site, *, in_git):
    """The good apply has skipped the task that reads `files/data`, and its rollback runs it."""
    site.run.write({"files/data": "1" * TOO_LARGE, "../switch": "off", "../top/data": "1" * TOO_LARGE})
    site.run.write({"site.yml": SWITCHED, "app.j2": "one"})
    if in_git:
        commit(site)
    assert site.run("apply", "site.yml", "--auto-approve").code == 0
    good = site.files
    assert listed(site)["files/data"] is False
    site.run.write({"files/data": "2" * TOO_LARGE, "../switch": "on", "app.j2": "two"})
    assert site.run("apply", "site.yml", "--auto-approve").code == 0
    return good


@pytest.mark.full
def test_a_rollback_takes_a_large_file_from_git(site):
    good = release_twice(site, in_git=True)
    site.rollback()
    assert site.files == good


@pytest.mark.full
def test_a_rollback_that_lacks_a_file_says_so_before_it_changes_anything(site):
    good = release_twice(site, in_git=False)
    bad = site.files
    assert "the revision lacks files/data, so nothing is rolled back" in site.rollback(code=1).err
    assert site.files == bad
    site.run.write({"files/data": "1" * TOO_LARGE})
    site.rollback()
    assert site.files == good


@pytest.mark.full
def test_a_rollback_names_the_files_that_an_undecided_task_may_lack(site):
    ignore_secrets(site)
    site.apply("one", "--limit", "a", more=UNDECIDED)
    site.apply("two", "--limit", "a", more=UNDECIDED)
    assert "lacking-files" not in site.run("rollback", "--check").err
    shutil.rmtree(site.run.root / "secrets")
    assert "the revision lacks secrets/production;" in site.run("rollback", "--check").err


@pytest.mark.gate_cases("words0-no apply 'nope'")
@pytest.mark.parametrize(
    ("words", "message"),
    [
        (("nope", "--files"), "no apply 'nope'"),
        (("last~1", "--files"), "no apply 'last~1'"),
        (("--files", "--diff"), "--diff cannot be used with --files"),
        (("--workspace", "other"), "need --files"),
    ],
)
def test_a_listing_of_files_that_cannot_be_made_says_why(site, words, message):
    site.apply("one", "--limit", "a")
    done = site.run("runs", "show", *words)
    assert (done.code != 0, message in done.err) == (True, True), done


SENDING = """
    - hosts: a
      gather_facts: false
      tasks:
        - {command: "{{ playbook_dir }}/files/run", changed_when: false, register: ran}
        - {synchronize: {src: tree/, dest: "{{ top }}/../tree/", delete: true}, when: WHEN}
        - {template: {src: app.j2, dest: "{{ top }}/a"}}
"""


@pytest.mark.full
@pytest.mark.skipif(not shutil.which("rsync"), reason="needs rsync")
@pytest.mark.parametrize(("size", "when"), [(1, "true"), (LARGE, "true"), (LARGE, "ran.rc == 0")])
def test_without_a_checkout_a_rollback_has_local_programs_and_sends_no_incomplete_tree(site, tmp_path, size, when):
    site.run.environ["PYPLAY_LEDGER_URL"] = str(tmp_path / "shared.db")
    site.run.write({"site.yml": SENDING.replace("WHEN", when), "files/run": "#!/bin/sh\n"})
    site.run.write({"files/tree/small": "x", "files/tree/other": "x" * size})
    for text in ("one", "two"):
        site.run.write({"app.j2": text})
        assert site.run("apply", "site.yml", "--auto-approve").code == 0
    shutil.rmtree(site.run.root)
    site.run.root = tmp_path / "job"
    site.run.root.mkdir()
    if size == LARGE:
        assert "the revision lacks files/tree/other, which synchronize sends" in site.rollback(code=1).err
    else:
        assert "because rsync reads the files as they are now" in site.rollback(code=2).out
    assert site.files == {"a": "two" if size == LARGE else "one"}
    assert sorted(path.name for path in (tmp_path / "tree").iterdir()) == ["other", "small"]


OPTIONAL = """- {command: echo staging, register: stage}
        - copy:
            content: "{{ lookup('file', 'secrets/' ~ stage.stdout, errors='ignore') or 'default' }}"
            dest: "{{ f }}.secret\""""


@pytest.mark.parametrize("content", ["read", "edited"])
def test_a_saved_plan_takes_an_ignored_file_from_the_checkout_of_its_apply_or_stops(site, tmp_path, content):
    ignore_secrets(site)
    site.run.write({"site.yml": SITE.replace("# more", OPTIONAL)})
    assert site.run("plan", "site.yml", "--limit", "a", "--output", "../plan").code == 0
    job = shutil.copytree(site.run.root, tmp_path / "job", symlinks=True)
    shutil.rmtree(site.run.root / "secrets")
    site.run.root = job
    site.run.write({"secrets/staging": content})
    done = site.run("apply", "../plan")
    if content == "read":
        assert (done.code, site.files["a.secret"]) == (0, "read"), done
    else:
        assert (done.code, "is not stored in the plan" in done.out, "a.secret" in site.files) == (6, True, False), done


HANDLING = """
    - hosts: a
      gather_facts: false
      tasks: [{template: {src: app.j2, dest: "{{ top }}/a"}, notify: Load}]
      handlers: [HANDLER]
"""


@pytest.mark.full
@pytest.mark.parametrize(
    "handler",
    [
        """{name: Load, shell: "echo {{ lookup('file', 'load.local', errors='ignore') }} >{{ top }}/loaded"}""",
        "{name: Load, script: load.local}",
    ],
)
def test_a_rollback_changes_nothing_if_a_handler_needs_a_file_that_it_lacks(site, handler):
    site.run.write({"site.yml": HANDLING.replace("HANDLER", handler), ".gitignore": "*.local"})
    site.run.write({"app.j2": "one", "../top/a": "one", "files/load.local": "#!/bin/sh\n# one"})
    commit(site)
    assert site.run("apply", "site.yml", "--auto-approve").code == 0
    site.run.write({"app.j2": "two", "files/load.local": "#!/bin/sh\n# two"})
    assert site.run("apply", "site.yml", "--auto-approve").code == 0
    assert "the revision lacks files/load.local" in site.rollback(code=1).err
    assert site.files["a"] == "two"
