"""A prune compares what it reads with what the last apply read, and never overrules a newer run."""

from __future__ import annotations

import json
import os
import shlex
import shutil
import sqlite3
import subprocess
from contextlib import closing

import pytest
from prunes import apply, check, copy, judged, write

from pyplay.state.removal.orphans.evidence import Reason

pytestmark = pytest.mark.long


def git(pyplay, *words):
    command = ["git", "-c", "user.name=test", "-c", "user.email=test@example.com", *words]
    subprocess.run(command, cwd=pyplay.root, env=pyplay.environ, check=True, capture_output=True)


def commit(pyplay, *words):
    pyplay.write({".gitignore": "/t\n/home\n/.pyplay\n"})
    for command in (["init"], ["add", "--all"], ["commit", "--allow-empty", "--message=edit", *words]):
        git(pyplay, *command)


def commit_in(pyplay, year):
    pyplay.environ["GIT_COMMITTER_DATE"] = f"{year}-01-01T00:00:00Z"
    commit(pyplay)


def become_fresh_clone(pyplay, *options):
    git(pyplay, "clone", "--single-branch", "--no-checkout", *options, pyplay.root.as_uri(), "home/clone")
    shutil.rmtree(pyplay.root / ".git")
    (pyplay.root / "home/clone/.git").rename(pyplay.root / ".git")
    git(pyplay, "remote", "remove", "origin")  # it identifies the project
    git(pyplay, "reset")


def files(pyplay):
    return sorted(path.name for path in (pyplay.root / "t").glob("[!.]*"))


@pytest.mark.full
def test_a_forgotten_option_is_followed_wherever_its_value_goes(pyplay):
    pyplay.write({
        "group_vars/all.yml": "wanted: false",
        "item.yml": json.dumps([copy("of_item", when="item")]),
        "True.yml": json.dumps([copy("imported")]),
        "False.yml": "[debug: ]",
    })  # fmt: skip
    tasks = [
        copy("direct", when="wanted"),
        {"set_fact": {"derived": "{{ wanted }}"}},
        copy("derived", when="derived"),
        {"include_tasks": "item.yml", "loop": ["{{ wanted }}"]},
        copy("{{ wanted | ternary('named', 'other') }}"),
        {"import_tasks": "{{ wanted | default(false) }}.yml"},
    ]
    second = {"hosts": "{{ 'a' if wanted | default(false) else '!all' }}", "tasks": [copy("of_play")]}
    write(pyplay, {"tasks": tasks}, second)
    apply(pyplay, "-ia,", "-e{wanted: true}")
    names = ["direct", "derived", "of_item", "named", "imported", "of_play"]
    apply(pyplay, "-ia,")  # this must not make the ledger forget the option
    check(judged(pyplay, "-ia,"), dict.fromkeys(names, "`-e wanted=…`, which is now missing"))
    expected = dict.fromkeys(names, Reason.NOT_DECLARED) | {
        "imported": Reason.TASK_IS_GONE,
        "of_play": Reason.HOST_HAS_LEFT,
    }
    check(judged(pyplay, "-ia,", "-e{wanted: false}"), expected)


def test_only_the_sources_that_are_still_asked_for_keep_anything(pyplay):
    pyplay.write({"on.yml": "of_file: true", "edited.yml": "{edited: true, other: 1}"})
    pyplay.environ |= {"UNSET": "hunter2", "EMPTY": "yes", "CHANGED": "yes"}
    tasks = [copy(name, when=f"lookup('env', '{name}') not in ['', 'no']") for name in ("UNSET", "EMPTY", "CHANGED")]
    tasks += [
        copy(name, when=f"{name} | default(false, true) | bool") for name in ("of_file", "edited", "prompted", "blank")
    ]
    play = {"vars_prompt": [{"name": "prompted", "default": "no"}]}
    write(pyplay, play | {"tasks": [*tasks, copy("deleted", when="of_file"), copy("old_name", when="of_file")]})
    apply(pyplay, "-ia,", "-e@on.yml", "-e@edited.yml", "-eprompted=yes blank=yes")
    assert "hunter2" not in pyplay("ledger", "pull").out
    write(pyplay, play | {"tasks": [*tasks, copy("old_name", when="of_file is defined") | {"name": "New name"}]})
    pyplay.write({"edited.yml": "other: 1"})
    pyplay.environ |= {"EMPTY": "", "CHANGED": "no"}
    del pyplay.environ["UNSET"]
    expected = {
        "UNSET": "UNSET is not set", "EMPTY": "or empty", "CHANGED": Reason.NOT_DECLARED, "of_file": "-e @on.yml",
        "edited": Reason.NOT_DECLARED, "prompted": "-e prompted", "blank": "-e blank", "deleted": Reason.TASK_IS_GONE,
        "old_name": "-e @on.yml",
    }  # fmt: skip
    check(judged(pyplay, "-ia,", "-e@edited.yml", "-eblank="), expected)


@pytest.mark.full
def test_each_apply_refreshes_the_record(pyplay):
    write(pyplay, {"tasks": [copy("file", when="wanted")]})
    apply(pyplay, "-ia,", "-e{wanted: true}")
    pyplay.write({"group_vars/all.yml": "wanted: true"})
    apply(pyplay, "-ia,")
    pyplay.write({"group_vars/all.yml": "wanted: false"})
    check(judged(pyplay, "-ia,"), {"file": Reason.NOT_DECLARED})


@pytest.mark.full
def test_a_missing_file_counts_only_once_git_shows_it_deleted(pyplay):
    sources = {
        "of_group": "group_vars/all.yml", "of_host": "host_vars/a.yml", "of_role": "roles/r/defaults/main.yml",
        "of_play": "play.yml", "of_first": "first.yml", "of_directory": "more/one.yml",
    }  # fmt: skip
    pyplay.write({path: f"{name}: true" for name, path in sources.items()})
    pyplay.write({"roles/r/tasks/main.yml": "[debug: ]", "more/other.yml": "other: 1", "sites/of_glob": ""})
    task = {name: copy(name, when=f"{name} is defined") for name in sources}
    globbed = copy("{{ item | basename }}", with_fileglob="sites/*")
    found = copy("of_{{ item | basename | splitext | first }}", with_first_found=["first.yml", "more/other.yml"])
    write(
        pyplay,
        {"roles": ["r"], "tasks": [globbed, found, task["of_group"], task["of_host"], task["of_role"]]},
        {"vars_files": ["play.yml", "never_there.yml"], "tasks": [task["of_play"]]},
        {"tasks": [{"include_vars": {"dir": "more"}}, task["of_directory"]]},
    )
    commit(pyplay)
    apply(pyplay, "-ia,")
    for path in (*sources.values(), "sites/of_glob"):
        (pyplay.root / path).unlink()
    check(judged(pyplay, "-ia,"), sources | {"of_glob": "no file matches sites/*"})
    commit(pyplay)
    check(judged(pyplay, "-ia,"), dict.fromkeys([*sources, "of_glob"], Reason.NOT_DECLARED))


def test_a_group_that_is_missing_is_not_empty(pyplay):
    pyplay.write({"inv": "[web]\na\n[web:vars]\ninline=1\n", "group_vars/web.yml": "of_file: true"})
    conditions = {
        "member": "'web' in group_names", "listed": "groups.web | default([]) | length > 0",
        "inline": "inline is defined", "of_file": "of_file is defined",
    }  # fmt: skip
    tasks = [copy(name, when=condition) for name, condition in conditions.items()]
    write(pyplay, {"tasks": tasks}, {"hosts": "web:never_there", "tasks": [copy("played")]})
    apply(pyplay, "-iinv")
    pyplay.write({"inv": "[www]\na\n"})
    check(judged(pyplay, "-iinv"), dict.fromkeys(conditions, "group web does not") | {"played": "'web' matches no"})
    pyplay.write({"inv": "a\n[web]\n"})
    check(judged(pyplay, "-iinv"), dict.fromkeys(conditions, Reason.NOT_DECLARED) | {"played": Reason.HOST_HAS_LEFT})


def test_a_group_that_a_task_makes_is_looked_for_when_its_play_begins(pyplay):
    def with_group(key):
        write(pyplay, {"tasks": [{"group_by": {"key": key}}]}, {"hosts": "web", "tasks": [copy("played")]})

    with_group("web")
    apply(pyplay, "-ia,")
    with_group("www")
    check(judged(pyplay, "-ia,"), {"played": "'web' matches no"})


PLUGIN = """
    import os
    class FilterModule:
        def filters(self):
            return {"absent": lambda path: not os.path.exists(path), "site": lambda name: name + os.environ["ENDING"]}
"""


def test_whatever_is_not_known_to_be_configuration_is_state(pyplay):
    pyplay.write({"filter_plugins/own.py": PLUGIN})
    tests = {
        "full_name": ("[path] | reject('ansible.builtin.exists')", "the test `ansible.builtin.exists`"),
        "computed": ("[{'p': path}] | rejectattr('p', 'exi' ~ 'sts')", "the test `exists`"),
        "plugin": ("[path] | map('absent') | select", "the filter `absent`"),
        "command": ("query('lines', 'test -e ' ~ path ~ ' || echo x')", "the lookup `lines`"),
        "globbed": ("[path] | difference(query('fileglob', path))", "a task writes"),
    }
    tasks = [
        copy(name, loop=f"{{{{ {loop} }}}}", vars={"path": f"{pyplay.root}/t/{name}"})
        for name, (loop, _) in tests.items()
    ]
    tasks += [
        {"stat": {"path": "t/guarded"}, "register": "found"},
        copy("guarded", when="on and not found.stat.exists"),
    ]
    write(pyplay, {"tasks": tasks})
    apply(pyplay, "-ia,", "-e{'on': true}")
    expected = {name: reason for name, (_, reason) in tests.items()}
    check(judged(pyplay, "-ia,", "-e{'on': false}"), expected | {"guarded": "`found` depends on"})


@pytest.mark.parametrize("flag", ["flag", "flag[1]"])
def test_a_file_that_a_task_writes_is_state_whatever_its_name(pyplay, flag):
    reads = copy("once", loop=f"{{{{ query('file', 't/{flag}') | intersect(['first']) }}}}")
    write(pyplay, {"tasks": [reads, copy(flag)]})
    pyplay.write({f"t/{flag}": "first"})
    apply(pyplay, "-ia,")
    check(judged(pyplay, "-ia,"), {"once": "a task writes"})


@pytest.mark.full
def test_a_plugin_that_names_the_resources_does_not_keep_a_dropped_item(pyplay):
    pyplay.write({"filter_plugins/own.py": PLUGIN})
    pyplay.environ["ENDING"] = ""
    ways = {"plain": {}, "label": {"loop_control": {"label": "{{ item | site }}"}}}
    tasks = [copy(name + "-{{ item | site }}", loop="{{ sites }}", **keywords) for name, keywords in ways.items()]
    write(pyplay, {"tasks": tasks})
    apply(pyplay, "-ia,", "-e{sites: [a, b]}")
    check(judged(pyplay, "-ia,", "-e{sites: [a, c]}"), {f"{name}-b": Reason.NOT_DECLARED for name in ways})
    pyplay.environ["ENDING"] = "2"
    expected = {f"{name}-{site}": "the filter `site`" for name in ways for site in "ab"}
    check(judged(pyplay, "-ia,", "-e{sites: [a, b]}"), expected)


@pytest.mark.full
def test_neither_a_dormant_task_nor_one_that_tidies_up_stops_a_prune(pyplay):
    tasks = [
        copy("{{ item }}", loop="{{ sites }}"),
        {"command": "echo tidied", "register": "listed"},
        copy("{{ item.path }}", loop="{{ found.files | default([]) }}"),
        {"find": {"paths": "t"}, "register": "found", "when": False},
        {"file": {"path": "t/{{ item }}", "state": "absent"}, "loop": "{{ listed.stdout_lines | difference(sites) }}"},
    ]
    write(pyplay, {"tasks": tasks})
    apply(pyplay, "-ia,", "-e{sites: [kept, dropped, tidied]}")
    assert "Pruned: 1 removed." in apply(pyplay, "-ia,", "-e{sites: [kept]}", "--prune")
    assert files(pyplay) == ["kept"]


@pytest.mark.full
def test_a_saved_plan_is_stale_once_a_newer_run_has_wanted_its_orphan(pyplay):
    guarded = [{"stat": {"path": "t/file"}, "register": "found"}, copy("file", when="not found.stat.exists")]

    def save(*words):
        write(pyplay, {"tasks": guarded[:1]})
        assert pyplay("plan", "site.yml", "-ia,", "-clocal", *words).code == 0

    write(pyplay, {"tasks": guarded})
    apply(pyplay, "-ia,")
    save("--prune", "-oold.plan")
    save("--destroy", "-odown.plan")
    write(pyplay, {"tasks": guarded})
    apply(pyplay, "-ia,")  # it wants the file, although it skips the task
    save("--prune", "-onew.plan")
    apply(pyplay, "-ia,")  # it agrees with the new plan
    for name in ("old.plan", "down.plan"):
        done = pyplay("apply", name)
        assert (done.code, "still declared in the newer run" in done.err, files(pyplay)) == (6, True, ["file"])
    assert (pyplay("apply", "new.plan").code, files(pyplay)) == (0, [])


@pytest.mark.full
def test_a_checkout_removes_nothing_that_a_later_commit_has_wanted(pyplay):
    write(pyplay, {"tasks": [copy("old")]})
    commit(pyplay)
    write(pyplay, {"tasks": [copy("old"), copy("new")]})
    commit(pyplay)
    apply(pyplay, "-ia,")
    git(pyplay, "checkout", "-b", "behind", "HEAD~")
    assert "which this checkout does not have" in apply(pyplay, "-ia,", "--prune")
    commit(pyplay)  # its date is later, but its history is not
    check(judged(pyplay, "-ia,"), {"new": "which this checkout does not have"})
    git(pyplay, "checkout", "-")
    write(pyplay, {"tasks": [copy("old")]})
    commit(pyplay, "--amend")
    check(judged(pyplay, "-ia,"), {"new": Reason.TASK_IS_GONE})


def test_a_shallow_clone_goes_by_the_dates(pyplay):
    write(pyplay, {"tasks": [copy("file")]})
    commit(pyplay)
    apply(pyplay, "-ia,")
    write(pyplay, {"tasks": []})
    for year, expected in ((2001, "which this checkout does not have"), (2099, Reason.TASK_IS_GONE)):
        commit_in(pyplay, year)
        become_fresh_clone(pyplay, "--depth=1")
        check(judged(pyplay, "-ia,"), {"file": expected})


@pytest.mark.full
def test_without_a_record_only_a_deleted_task_prunes_and_the_user_decides_the_rest(pyplay):
    write(pyplay, {"tasks": [copy("{{ item }}", loop=["a *", "a b", "c"]), copy("deleted")]})
    apply(pyplay, "-ia,")
    with closing(sqlite3.connect(pyplay.root / ".pyplay/ledger.db")) as database, database:
        database.execute("DELETE FROM pyplay_documents WHERE kind IN ('renewals', 'wanted')")
    write(pyplay, {"tasks": [copy("{{ item }}", loop=["c"])]})
    out = apply(pyplay, "-ia,", "--prune")
    assert (out.count(Reason.NO_RECORD), files(pyplay)) == (2, ["a *", "a b", "c"])
    words = next(shlex.split(line.partition("to remove: pyplay")[2]) for line in out.splitlines() if r"a \*'" in line)
    assert (pyplay(*words, "--auto-approve").code, files(pyplay)) == (0, ["a b", "c"])
    again = pyplay(*words, "--auto-approve")
    assert (again.code, "has no resource" in again.err) == (1, True)


@pytest.mark.gate_cases("--squash")
@pytest.mark.parametrize("merge", ["--squash", "--ff-only"])
def test_a_plan_from_a_temporary_merge_commit_does_not_stop_later_prunes(pyplay, merge):
    commit_in(pyplay, 2001)
    git(pyplay, "branch", "--move", "trunk")
    git(pyplay, "checkout", "-b", "request")
    pyplay.write({"group_vars/all.yml": "wanted: true"})
    write(pyplay, {"tasks": [copy("{{ item }}", loop=["a", "b"]), copy("c", when="wanted is defined")]})
    commit_in(pyplay, 2002)
    git(pyplay, "checkout", "--detach", "trunk")
    git(pyplay, "merge", "--no-ff", "--no-commit", "request")
    commit_in(pyplay, 2003)
    assert pyplay("plan", "site.yml", "-ia,", "-clocal", "-ohome/site.plan").code == 0
    git(pyplay, "checkout", "trunk")
    git(pyplay, "merge", merge, "request")
    if merge == "--squash":
        commit_in(pyplay, 2004)
    become_fresh_clone(pyplay)
    assert pyplay("apply", "home/site.plan").code == 0
    write(pyplay, {"tasks": [copy("{{ item }}", loop=["a"]), copy("c", when="wanted is defined")]})
    git(pyplay, "rm", "group_vars/all.yml")
    commit_in(pyplay, 2005)
    check(judged(pyplay, "-ia,"), dict.fromkeys("bc", Reason.NOT_DECLARED))


def test_a_revert_is_not_taken_for_the_older_commit_with_its_tree(pyplay):
    for year, tasks in enumerate(([copy("file")], [], [copy("file")]), 2001):
        write(pyplay, {"tasks": tasks})
        commit_in(pyplay, year)
    apply(pyplay, "-ia,")
    git(pyplay, "reset", "--hard", "HEAD~")
    become_fresh_clone(pyplay)
    check(judged(pyplay, "-ia,"), {"file": "which this checkout does not have"})


def test_a_vars_file_with_a_mistyped_new_name_is_not_deleted(pyplay):
    pyplay.write({"group_vars/all.yml": "sites:\n- first\n- b\n"})
    write(pyplay, {"tasks": [copy("{{ item }}", loop="{{ sites | default([]) }}")]})
    commit(pyplay)
    apply(pyplay, "-ia,")
    git(pyplay, "mv", "group_vars/all.yml", "group_vars/ungruped.yml")
    check(judged(pyplay, "-ia,"), dict.fromkeys(["first", "b"], "renamed to group_vars/ungruped.yml"))
    git(pyplay, "mv", "group_vars/ungruped.yml", "group_vars/ungrouped.yml")
    pyplay.write({"group_vars/ungrouped.yml": "sites:\n- first\n"})
    check(judged(pyplay, "-ia,"), {"b": Reason.NOT_DECLARED})


@pytest.mark.full
def test_what_an_inventory_script_leaves_out_counts_as_missing(pyplay):
    def script(web, **variables):
        groups = {"base": ["a", "b"], "never": [], "parent": {"children": ["web", "never"]}}
        groups["web"] = {"hosts": web, "vars": {"inline": 1}}
        pyplay.environ["ANSWER"] = json.dumps(groups | {"_meta": {"hostvars": {"a": variables}}})

    pyplay.write({"inv": '#!/bin/sh\necho "$ANSWER"\n'})
    (pyplay.root / "inv").chmod(0o755)
    conditions = {
        "member": "'web' in group_names", "listed": "'a' in groups.web + groups.never", "inline": "inline is defined"
    }  # fmt: skip
    tasks = [copy(name, when=condition) for name, condition in conditions.items()]
    tasks += [copy("{{ item }}", loop="{{ sites | default([]) }}"), copy("flag", when="flag | default(false)")]
    played = copy("played", when="inventory_hostname == 'a'")
    write(pyplay, {"hosts": "a", "tasks": tasks}, {"hosts": "par*", "tasks": [played]})
    script(["a"], sites=["shop", "blog"], flag=True)
    apply(pyplay, "-iinv")
    script([])
    expected = dict.fromkeys([*conditions, "played", "flag", "shop", "blog"], "the inventory script")
    check(judged(pyplay, "-iinv"), expected)
    script(["b"], sites=["shop"], flag=False)
    expected = dict.fromkeys(["member", "listed", "flag", "blog"], Reason.NOT_DECLARED) | {
        "played": Reason.HOST_HAS_LEFT
    }
    check(judged(pyplay, "-iinv"), expected | {"inline": "`inline` no longer comes from"})


@pytest.mark.long
def test_an_item_that_a_script_drops_from_a_group_variable_is_pruned(pyplay):
    def script(**variables):
        answer = json.dumps({"web": {"hosts": ["a"], "vars": variables}, "_meta": {"hostvars": {}}})
        pyplay.write({"inv.sh": f"#!/bin/sh\necho '{answer}'"})

    write(pyplay, {"hosts": "a", "tasks": [copy("{{ item }}", loop="{{ sites | default([]) }}")]})
    script(sites=["shop", "blog"])
    apply(pyplay, "-iinv.sh")
    script()
    check(judged(pyplay, "-iinv.sh"), dict.fromkeys(["shop", "blog"], "no longer comes from the inventory script"))
    script(sites=["shop"])
    check(judged(pyplay, "-iinv.sh"), {"blog": Reason.NOT_DECLARED})
    script()
    pyplay.write({"fallback.ini": "[web]\n[web:vars]\nsites=[]"})
    check(judged(pyplay, "-ifallback.ini", "-iinv.sh"), dict.fromkeys(["shop", "blog"], "the inventory script"))


@pytest.mark.full
def test_the_printed_commands_work_in_their_order_and_fail_if_the_resource_stays(pyplay):
    directory = {"file": {"path": "{{ playbook_dir }}/t/d", "state": "directory"}}
    write(pyplay, {"hosts": "a", "tasks": [{"block": [directory, copy("d/file")], "when": "wanted is defined"}]})
    apply(pyplay, "-ia,b", "-ewanted=1")
    lines = (line.partition("to remove: pyplay")[2] for line in apply(pyplay, "-ia,b", "--prune").splitlines())
    of_file, of_directory = ([*shlex.split(line), "--auto-approve"] for line in lines if line)
    for words in (of_directory, [*of_file, "--limit=b"]):
        done = pyplay(*words)
        assert (done.code, "Not reverted: " in done.out) == (2, True), done
    assert (pyplay(*of_file).code, files(pyplay)) == (0, ["d"])
    assert (pyplay(*of_directory).code, files(pyplay)) == (0, [])


def test_a_printed_command_is_not_stopped_by_a_resource_that_is_not_listed(pyplay):
    tasks = [
        {"file": {"path": "{{ playbook_dir }}/t/d", "state": "directory"}},
        {"command": "touch t/d/observed"},
        {"file": {"path": "{{ playbook_dir }}/t/d/observed", "owner": str(os.getuid())}},
    ]
    write(pyplay, {"tasks": [{"block": tasks, "when": "wanted is defined"}]})
    apply(pyplay, "-ia,", "-ewanted=1")
    (pyplay.root / "t/d/observed").unlink()
    words = shlex.split(apply(pyplay, "-ia,", "--prune").partition("to remove: pyplay")[2].splitlines()[0])
    assert (words.count("--only"), pyplay(*words, "--auto-approve").code, files(pyplay)) == (2, 0, [])


@pytest.mark.full
def test_a_mistyped_variable_keeps_what_a_deleted_one_prunes(pyplay):
    def project(*, sites, users, mounts, ports, queues, backup):
        pyplay.write({
            "group_vars/all.yml": f"{{{sites}: 1, {users}: 1, mounts: 1, {backup}: 1}}",
            "roles/r/defaults/main.yml": "users: 0",
            "inv": f"a {ports}=1",
        })  # fmt: skip
        asked = {name: name for name in (*names, "backup")} | {"mounts": mounts}
        # `backups` has never been defined, so it is no typo.
        tasks = [copy(name, when=f"backups is defined or {asked[name]} | default(0) == 1") for name in asked]
        write(pyplay, {"roles": ["r"], "vars": {queues: 1}, "tasks": tasks})

    names = "sites", "users", "mounts", "ports", "queues"
    project(**{name: name for name in names}, backup="backup")
    apply(pyplay, "-iinv")
    project(sites="sties", users="user", mounts="monuts", ports="Ports", queues="queus", backup="other")
    apply(pyplay, "-iinv")  # this must not make the ledger accept the typos
    check(
        judged(pyplay, "-iinv"),
        {name: f"may be a typo of `{name}`" for name in names} | {"backup": Reason.NOT_DECLARED},
    )
    given = "-e{sites: 0, users: 0, monuts: 0, ports: 0, queues: 0}"
    check(judged(pyplay, "-iinv", given), dict.fromkeys([*names, "backup"], Reason.NOT_DECLARED))


def test_an_older_copy_outside_git_removes_nothing_that_a_newer_one_has_wanted(pyplay):
    pyplay.environ |= {"PYPLAY_LEDGER_URL": str(pyplay.root / "ledger.db"), "PYPLAY_STACK": "site"}
    task = {"copy": {"dest": f"{pyplay.root}/t/{{{{ item }}}}", "content": "x"}, "loop": "{{ sites }}"}
    write(pyplay, {"tasks": [task]})
    site = (pyplay.root / "site.yml").read_text()
    for name, sites in {"old": "[shop]", "new": "[shop, blog]"}.items():
        pyplay.write({f"{name}/site.yml": site, f"{name}/group_vars/all.yml": f"sites: {sites}"})
    for path in (pyplay.root / "old").rglob("*"):
        os.utime(path, (1e9, 1e9))

    def prune(name):
        return pyplay("apply", f"{name}/site.yml", "-ia,", "-clocal", "--auto-approve", "--prune").out

    prune("new")
    assert ("newer files from another copy of the project" in prune("old"), files(pyplay)) == (True, ["blog", "shop"])
    (pyplay.root / "old/group_vars/all.yml").touch()
    assert (Reason.NOT_DECLARED in prune("old"), files(pyplay)) == (True, ["shop"])


def test_without_a_record_a_task_in_a_renamed_play_is_not_deleted(pyplay):
    write(pyplay, {"tasks": [copy("switched", when="wanted is defined"), copy("deleted"), copy("stays")]})
    apply(pyplay, "-ia,", "-ewanted=1")
    with closing(sqlite3.connect(pyplay.root / ".pyplay/ledger.db")) as database, database:
        database.execute("DELETE FROM pyplay_documents WHERE kind IN ('renewals', 'wanted')")
    write(pyplay, {"hosts": "a", "tasks": [copy("switched", when="wanted is defined"), copy("stays")]})
    check(judged(pyplay, "-ia,"), {"switched": Reason.NO_RECORD, "deleted": Reason.TASK_IS_GONE})


def test_a_prune_names_the_modules_whose_work_it_cannot_remove(pyplay):
    pyplay.write({"library/own.sh": "#!/bin/sh\necho '{\"changed\": true}'\n"})
    write(pyplay, {"tasks": [{"own": {"name": "MAILTO"}}, {"command": "true"}, copy("file")]})
    assert "does not know" not in apply(pyplay, "-ia,")
    assert "Resources created by own are not tracked in the ledger" in apply(pyplay, "-ia,", "--prune")


@pytest.mark.long
def test_deleting_a_file_that_was_only_edited_is_not_advised(pyplay):
    play = "- {hosts: localhost, gather_facts: false, tasks: [%s]}"
    pyplay.write({"site.yml": play % "{lineinfile: {path: rules, line: ann, mode: '0640'}}", "rules": "root\n"})
    (pyplay.root / "rules").chmod(0o640)
    assert pyplay("apply", "site.yml", "--auto-approve").code == 0
    pyplay.write({"site.yml": play % ""})
    text = pyplay("plan", "site.yml", "--prune", "-v").out
    assert ("to stop tracking: " in text, "  to remove: " in text, "--prune-existing" in text) == (
        True,
        False,
        False,
    ), text
