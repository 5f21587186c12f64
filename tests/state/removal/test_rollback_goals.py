"""A rollback reaches the state that the ledger has from before the release, and changes nothing else."""

import json
import subprocess

import pytest
from rollbacks import CANARY, SITE, Site, everywhere

pytestmark = pytest.mark.long
ONE_HOST = ("--limit", "a")


@pytest.fixture
def site(tmp_path):
    return Site(tmp_path)


def tasks(*lines):
    return "\n        ".join(f"- {line}" for line in lines)


@pytest.mark.full
def test_a_file_that_a_partial_apply_removed_does_not_return(site):
    keys = tasks(
        "{name: Keys, copy: {dest: \"{{ f }}.{{ item }}\", content: k}, loop: \"{{ ['alice', 'bob'] | difference(left) }}\"}",
        '{name: Leavers, file: {path: "{{ f }}.{{ item }}", state: absent}, loop: "{{ left }}", tags: users}',
    )
    site.apply("one", *ONE_HOST, "-e", '{"left": []}', more=keys)
    site.apply("one", *ONE_HOST, "-e", '{"left": ["alice"]}', "--tags", "users", more=keys)
    site.apply("two", *ONE_HOST, "-e", '{"left": ["alice"]}', more=keys)
    said = site.rollback().out
    assert site.files == {"a": "one", "a.bob": "k"}
    assert f"Held as it is on a: path {site.top}/a.alice." in said


@pytest.mark.full
def test_a_failed_release_returns_to_the_partial_apply_before_it(site):
    deploy = tasks('{name: Deploy, shell: "echo {{ v }} >{{ f }}.app", changed_when: false, tags: deploy}')
    site.apply("one", "-e", "v=1.0", more=deploy)
    site.apply("one", "-e", "v=1.1", "--tags", "deploy", more=deploy)
    site.apply("one", "-e", "v=1.3 broken_on=a", more=deploy, code=2)
    site.rollback()
    assert site.files == everywhere("one") | {f"{host}.app": "1.1\n" for host in "abc"}
    assert site.log == ["drain a 1", "enable a"]


@pytest.mark.full
def test_an_unaffected_host_keeps_its_values_and_is_not_drained(site):
    more = tasks(
        '{name: Id, command: "echo id-{{ inventory_hostname }}", register: id}',
        '{name: Peers, copy: {dest: "{{ f }}.peers", content: "{{ ansible_play_hosts | join }}'
        " {{ hostvars.a.id.stdout }} {{ v if inventory_hostname == 'b' else 0 }}\"}}",
    )
    site.apply("one", "-e", "v=1", more=more)
    site.apply("one", "-e", "v=2", more=more)
    said = site.rollback().out
    assert (site.files["b.peers"], site.log) == ("abc id-a 1", ["drain b 1", "enable b"])
    assert "no longer runs" not in said


@pytest.mark.full
def test_an_unaffected_host_with_a_newer_revision_skips_the_earlier_command(site):
    more = tasks('{name: Deploy, shell: "echo {{ v }} >{{ f }}.app", register: r, tags: deploy}')
    site.apply("one", "-e", "v=1", more=more)
    site.apply("one", "-e", "v=2", "--tags", "deploy", "--limit", "b,c", more=more)
    site.apply("two", "-e", "v=1", *ONE_HOST, more=more)
    site.rollback()
    assert site.files == everywhere("one") | {"a.app": "1\n", "b.app": "2\n", "c.app": "2\n"}


@pytest.mark.full
def test_an_unaffected_host_skips_a_registered_health_check(site):
    check = (
        '{name: Health, shell: "echo health {{ inventory_hostname }} >>{{ top }}/log", register: h, until: not h.rc}'
    )
    playbook = SITE.replace("- {name: Enable", f"- {check}\n        - {{name: Enable")
    for text in ("one", "{{ 'two' if inventory_hostname == 'b' else 'one' }}"):
        site.run.write({"app.j2": text, "site.yml": playbook})
        assert site.run("apply", "site.yml", "--auto-approve").code == 0
    (site.top / "log").write_text("")
    said = site.rollback().out
    assert site.log == ["drain b 0", "restart b one", "health b", "enable b"]
    assert "no longer runs" not in said


@pytest.mark.full
def test_an_unaffected_host_that_is_down_stops_nothing(site):
    login = "ansible_connection: \"{{ 'ssh' if lookup('pipe', 'cat ' ~ top ~ '/../down') else 'local' }}\"\n"
    site.run.write({"host_vars/a.yml": login + "ansible_host: 127.0.0.1\nansible_port: 1\n", "../down": ""})
    site.apply("one", more=tasks("{ping: }"))
    site.apply("{{ 'two' if inventory_hostname == 'b' else 'one' }}", more=tasks("{ping: }"))
    site.run.write({"../down": "yes"})
    site.rollback()
    assert site.files == everywhere("one")


@pytest.mark.full
def test_a_file_that_the_controller_builds_is_restored_in_the_place_of_its_task(site):
    more = tasks(
        "{name: Build, command: cp source built, delegate_to: localhost, changed_when: false}",
        '{name: Before, shell: "cat {{ f }}.app >>{{ top }}/log || true", changed_when: false}',
        '{name: Send, copy: {src: built, dest: "{{ f }}.app"}, register: sent, notify: Restart}',
        '{name: After, shell: "cat {{ f }}.app >>{{ top }}/log", when: sent is changed}',
    )
    for word in ("good", "bad"):
        site.run.write({"source": f"{word}\n"})
        site.apply("one", *ONE_HOST, more=more)
    site.rollback()
    assert site.log == ["drain a 1", "bad", "good", "restart a one", "enable a"]
    assert site.run("drift").code == 0


@pytest.mark.full
def test_the_files_of_a_temporary_directory_are_made_again(site):
    more = tasks(
        '{name: Stage, file: {path: "{{ f }}.stage", state: directory}}',
        '{name: Script, copy: {dest: "{{ f }}.stage/run", content: "cp {{ f }} {{ f }}.built\\n"}}',
        '{name: Line, lineinfile: {path: "{{ f }}.stage/run", line: "true"}}',
        '{name: Build, command: "sh {{ f }}.stage/run"}',
        '{name: Clean, file: {path: "{{ f }}.stage", state: absent}}',
    )
    site.apply("one", *ONE_HOST, more=more)
    site.apply("two", *ONE_HOST, more=more)
    site.rollback()
    assert site.files == {"a": "one", "a.built": "one"}


@pytest.mark.full
@pytest.mark.parametrize(("condition", "code"), [("true", 0), ("v == '2'", 2)])
def test_a_rebuilt_directory_is_named_only_if_the_release_began_to_empty_it(site, condition, code):
    more = tasks(
        f'{{name: Empty, file: {{path: "{{{{ f }}}}.d", state: absent}}, when: "{condition}"}}',
        '{name: Directory, file: {path: "{{ f }}.d", state: directory}}',
        '{name: Files, copy: {dest: "{{ f }}.d/{{ item }}", content: "{{ v }}"}, loop: [x, "{{ v }}"]}',
    )
    site.apply("one", *ONE_HOST, "-e", "v=1", more=more)
    (site.top / "a.d/own").write_text("")
    site.apply("one", *ONE_HOST, "-e", "v=2", more=more)
    said = site.rollback(code=code).out
    assert {file.name: file.read_text() for file in (site.top / "a.d").iterdir()} == {"x": "1", "1": "1"}
    assert (f"the contents of path {site.top}/a.d, because" in said) == bool(code)


@pytest.mark.full
def test_a_link_whose_target_a_command_deletes_is_named(site):
    more = tasks(
        '{name: Release, file: {path: "{{ f }}.r/{{ v }}", state: directory}}',
        '{name: Link, file: {src: "{{ f }}.r/{{ v }}", dest: "{{ f }}.r/.current", state: link}}',
        '{name: Clean, shell: "ls -d {{ f }}.r/* | head -n -1 | xargs -r rm -r"}',
    )
    for version in "v=1", "v=2":
        site.apply("one", *ONE_HOST, "-e", version, more=more)
    assert f"Not rolled back on a: path {site.top}/a.r/.current, because" in site.rollback(code=2).out


@pytest.mark.full
def test_a_rollback_that_left_something_is_repeated_until_another_apply_follows(site):
    site.apply("one", *ONE_HOST)
    site.apply("two", *ONE_HOST)
    site.apply("three", *ONE_HOST, more=tasks("{name: Migrate, command: echo 3}"))
    for _ in range(2):
        assert "the task 'Migrate'" in site.rollback(code=2).out
        assert site.files == {"a": "two"}
    site.apply("four", *ONE_HOST)
    site.rollback()
    assert site.files == {"a": "two"}


@pytest.mark.full
def test_what_a_command_of_the_release_wrote_is_no_goal(site):
    more = tasks(
        '{name: Install, shell: "echo default >{{ f }}.conf"}',
        '{name: Settings, copy: {dest: "{{ f }}.conf", content: "{{ v }}"}}',
    )
    for version in "12":
        site.apply("one", *ONE_HOST, "-e", f"v={version}", more=more)
    site.rollback()
    assert site.files["a.conf"] == "1"


@pytest.mark.full
def test_a_manual_edit_from_before_the_release_returns(site):
    site.apply("one", *ONE_HOST)
    (site.top / "a").write_text("hot-fix")
    site.apply("two", *ONE_HOST)
    site.rollback()
    assert (site.files, site.log) == ({"a": "hot-fix"}, ["drain a 0", "restart a hot-fix", "enable a"])


@pytest.mark.full
def test_a_link_returns_to_the_release_that_is_named_after_its_time(site):
    more = tasks(
        "{set_fact: {stamp: \"{{ lookup('pipe', 'cat ' ~ top ~ '/../clock') }}\"}}",
        '{name: Release, file: {path: "{{ top }}/../releases/{{ stamp }}", state: directory}}',
        '{name: Code, copy: {dest: "{{ top }}/../releases/{{ stamp }}/code", content: "{{ v }}"}}',
        '{name: Switch, file: {src: "releases/{{ stamp }}", dest: "{{ top }}/../current", state: link}}',
    )
    for number in "12":
        site.run.write({"../clock": number})
        site.apply("one", *ONE_HOST, "-e", f"v={number}", more=more)
    site.run.write({"../clock": "3"})
    site.rollback()
    assert ((site.top.parent / "current").readlink().name, (site.top.parent / "releases/2").exists()) == ("1", False)


@pytest.mark.full
@pytest.mark.parametrize(
    ("good", "bad", "name"),
    [
        ("{name: Migrate, command: echo 1}", "{name: Migrate, command: echo 2}", "the task 'Migrate'"),
        (
            '{file: {path: "{{ top }}/../tree", mode: "0755"}}',
            '{file: {path: "{{ top }}/../tree", mode: "0700", recurse: true}}',
            "the contents of path",
        ),
        (
            '{file: {path: "{{ top }}/../tree", state: directory}}',
            '{file: {path: "{{ top }}/../tree", state: absent}}',
            "the contents of path",
        ),
    ],
)
def test_what_has_no_record_is_named(site, good, bad, name):
    site.run.write({"../tree/leaf": "x"})
    for task in (good, bad):
        site.apply("one", *ONE_HOST, more=tasks(task))
    assert f"Not rolled back on a: {name}" in site.rollback(code=2).out


@pytest.mark.full
def test_the_script_of_a_migration_goes_if_the_revision_runs_its_own(site):
    more = tasks(
        '{name: Script, copy: {dest: "{{ f }}.{{ v }}", content: "true"}}',
        '{name: Migrate, command: "sh {{ f }}.{{ v }}"}',
    )
    for version in "12":
        site.apply("one", *ONE_HOST, "-e", f"v={version}", more=more)
    assert "Not rolled back on a: the task 'Migrate', because" in site.rollback(code=2).out
    assert site.files == {"a": "one", "a.1": "true"}


@pytest.mark.full
def test_a_resource_that_a_command_changes_again_is_found_by_the_last_reading(site):
    site.run.write({"../spoil": ""})
    spoil = tasks('{name: Spoil, shell: "! test -s {{ top }}/../spoil || echo spoilt >{{ f }}", changed_when: false}')
    for text in ("one", "two"):
        site.apply(text, *ONE_HOST, more=spoil)
    site.run.write({"../spoil": "yes"})
    assert site.run("rollback", "--check").code == 0
    said = site.rollback(code=2).out
    assert f"Not rolled back on a: path {site.top}/a, because it differs from the recorded state in content." in said


@pytest.mark.full
@pytest.mark.parametrize(
    ("command", "code", "heading"),
    [("mktemp {{ f }}.XXXX", 0, "Left"), ("grep -q one {{ f }} || touch {{ f }}.new", 2, "Not rolled back")],
)
def test_the_files_that_a_repeated_command_created_are_named(site, command, code, heading):
    site.run.environ["PYPLAY_WATCHED_DIRECTORIES"] = str(site.top)
    more = tasks(f'{{name: Generate, shell: "{command}"}}')
    site.apply("one", *ONE_HOST, more=more)
    before = site.files
    site.apply("two", *ONE_HOST, more=more)
    said = site.rollback(code=code).out
    names = ", ".join(f"{site.top}/{name}" for name in sorted(site.files.keys() - before.keys()))
    assert f"{heading} on a: {names}, because no rollback deletes what the task 'Generate' created." in said
    if code:
        site.rollback(code=2)
        (site.top / "a.new").unlink()
        site.rollback()


@pytest.mark.full
def test_the_backups_of_a_file_are_named(site):
    more = tasks('{copy: {dest: "{{ f }}.conf", content: "{{ v }}", backup: true}}')
    for version in "12":
        site.apply("one", *ONE_HOST, "-e", f"v={version}", more=more)
    assert f"Left on a: the backups of {site.top}/a.conf, because" in site.rollback().out


@pytest.mark.full
def test_a_copy_goes_if_its_source_is_intact(site):
    site.apply("one", *ONE_HOST)
    site.apply("one", *ONE_HOST, more=tasks('{copy: {src: "{{ f }}", dest: "{{ f }}.copy", remote_src: true}}'))
    site.rollback()
    assert site.files == {"a": "one"}


@pytest.mark.full
@pytest.mark.parametrize(("target", "is_kept"), [("a", False), ("a.copy", True)])
def test_a_copy_goes_if_its_source_is_a_link_to_an_intact_file(site, target, is_kept):
    site.apply("one", *ONE_HOST)
    (site.top.parent / "inner").symlink_to(site.top / "a")
    (site.top.parent / "outer").symlink_to("inner")
    copy = '{copy: {src: "{{ top }}/../outer", dest: "{{ f }}.copy", remote_src: true}}'
    site.apply("one", *ONE_HOST, more=tasks(copy, "{shell: 'true'}"))
    (site.top.parent / "inner").unlink()
    (site.top.parent / "inner").symlink_to(site.top / target)
    assert ("only remaining copy" in site.rollback(code=2).out, "a.copy" in site.files) == (is_kept, is_kept)


def test_a_rejected_apply_protects_the_live_release_without_the_history(site):
    site.run.environ["PYPLAY_HISTORY"] = "false"
    good = site.apply("one", *ONE_HOST)
    site.apply("two", *ONE_HOST)
    site.apply("three", more=tasks("{comand: 'true'}"), code=4)
    assert f"pyplay rollback {good}" in site.rollback(code=5).err
    assert site.files == {"a": "two"}


@pytest.mark.full
def test_after_a_regular_run_the_run_must_be_named(site):
    good = site.apply("one", *ONE_HOST)
    site.apply("one", *ONE_HOST, "-e", '{"extras": ["x"]}')
    site.run.write({"app.j2": "by hand"})
    assert site.run("site.yml", *ONE_HOST).code == 0
    regular = json.loads(site.run("runs", "--json").out)[0]["id"]
    assert f"the regular run {regular} has changed a" in site.rollback(code=5).err
    site.rollback(good)
    assert site.files == {"a": "one"}


@pytest.mark.full
@pytest.mark.needs("git")
def test_a_commit_names_its_apply(site):
    def git(*words):
        identity = ("-c", "user.name=n", "-c", "user.email=n@example.org")
        subprocess.run(["git", *identity, *words], cwd=site.run.root, env=site.run.environ, check=True)

    git("init", "-q")
    for text in ("one", "two", "three"):
        site.run.write({"app.j2": text})
        git("add", "app.j2")
        git("commit", "-qm", text)
        last = site.apply(text, *ONE_HOST)
    assert last in site.rollback("HEAD~2").err
    assert site.files == {"a": "one"}


@pytest.mark.full
def test_a_renamed_host_is_reached_by_its_new_name(site):
    site.run.write({"host_vars/a.yml": "word: own\n"})
    more = tasks('{name: Word, copy: {dest: "{{ top }}/word", content: "{{ word }} {{ v }}"}}')
    site.apply("one", *ONE_HOST, "-e", json.dumps({"v": 1, "f": f"{site.top}/a"}), more=more)
    assert site.run("ledger", "mv", "host:a", "host:new").code == 0
    (site.run.root / "host_vars/a.yml").rename(site.run.root / "host_vars/new.yml")
    site.run.write({"hosts": "new" + (site.run.root / "hosts").read_text()[1:]})
    site.apply("two", "--limit", "new", "-e", json.dumps({"v": 2, "f": f"{site.top}/a"}), more=more)
    site.rollback()
    assert (site.files, site.log[-1]) == ({"a": "one", "word": "own 1"}, "enable new")


@pytest.mark.full
def test_the_newest_connection_variables_are_used(site):
    for name, text in (("old", "one"), ("new", "two")):
        (site.top.parent / name).symlink_to("/bin/sh")
        site.run.write({"host_vars/a.yml": f"ansible_shell_executable: {site.top.parent}/{name}\n"})
        site.apply(text, *ONE_HOST)
    (site.top.parent / "old").unlink()
    site.rollback()
    assert site.files == {"a": "one"}


@pytest.mark.full
def test_the_preview_starts_with_the_secret_that_returns_after_a_rekey(site):
    site.run.environ["ANSIBLE_VAULT_PASSWORD_FILE"] = str(site.top.parent / "password")
    for text, password in ((CANARY, "first"), (CANARY[::-1], "second")):
        site.run.write({"../password": password, "group_vars/all.yml": f"token: {text}\n"})
        assert site.run("vault", "encrypt", "group_vars/all.yml").code == 0
        site.apply("{{ token }}", *ONE_HOST)
    done = site.rollback("--diff")
    assert done.out.startswith(f"Returns on a: any earlier secret in path {site.top}/a.")
    assert "needs an earlier vault password" in done.err
    assert (site.files, CANARY in done.out + done.err) == ({"a": CANARY}, False)


@pytest.mark.full
def test_an_unrelated_revert_leaves_the_plan_decided(site):
    more = tasks(
        '{stat: {path: "{{ top }}/../marker"}, register: marker}',
        '{name: Guarded, copy: {dest: "{{ f }}-guarded", content: "{{ v }}"}, when: not marker.stat.exists}',
    )
    quiet = "- {hosts: a, gather_facts: false, vars: {f: '{{ top }}/a'}, tasks: [TASKS]}"
    steps = more.replace("\n        - ", ", ").removeprefix("- ")
    for version, added in ((1, ""), (2, ', {copy: {dest: "{{ f }}.added", content: x}}')):
        site.run.write({"site.yml": quiet.replace("TASKS", steps + added)})
        assert site.run("apply", "site.yml", "--auto-approve", "-e", f"v={version}").code == 0
    assert "Plan for 1 host: 1 to update. Reverts: 1 to remove." in site.run("rollback", "--check").out


@pytest.mark.full
def test_status_names_only_the_host_that_is_down(site):
    login = "ansible_connection: \"{{ 'ssh' if lookup('pipe', 'cat ' ~ top ~ '/../down') else 'local' }}\"\n"
    site.run.write({"host_vars/c.yml": login + "ansible_host: 127.0.0.1\nansible_port: 1\n", "../down": ""})
    site.apply("one")
    site.apply("two", "-e", '{"extras": ["x"]}')
    site.run.write({"../down": "yes"})
    site.rollback(code=4)
    assert site.run("status", "--state", "problem", "--format", "names").out.split() == ["c"]


@pytest.mark.full
def test_a_partial_rollback_keeps_the_claims_that_an_earlier_rolled_back_release_updated(site):
    more = tasks(
        '{name: Directory, file: {path: "{{ top }}", state: directory, follow: "{{ follows | default(true) }}"}}',
        '{name: Job, copy: {dest: "{{ f }}.job", content: "{{ hour | default(2) }}"}, tags: job}',
    )
    site.apply("one", more=more)
    site.apply("{{ 'two' if inventory_hostname == 'a' else 'one' }}", "-e", "follows=false", more=more)
    site.rollback()
    site.apply("one", "-e", "hour=14", "--tags", "job", more=more)
    assert "only a newer revision declared it" not in site.rollback().out
    assert site.files["b.job"] == "2"
