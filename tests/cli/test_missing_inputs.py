"""An input that is missing or empty is reported, and never widens a run."""

import json

import pytest

SHOW = {"debug": {"msg": "RAN {{ db | default('') }}"}}
STAGED = {"vars_files": [["{{ stage }}.yml", "live.yml"]]}
FACTS = {"gather_facts": True, "gather_subset": ["!all", "!min"]}


def run(pyplay, keywords, *arguments):
    play = {"hosts": "all", "gather_facts": False, "tasks": [SHOW], **keywords}
    pyplay.write({"site.yml": json.dumps([play]), "live.yml": "db: live", "True.yml": "db: fact", "empty": "# no\n"})
    pyplay.write({"t.csv": "k;1,5\n", "bare/.keep": "", "flat/group_vars": "db: x", "flat/hosts": "a"})
    return pyplay("-i", "a,", "-c", "local", "site.yml", *arguments)


def reading(lookup):
    return {"vars": {"db": f"{{{{ query({lookup}) }}}}"}}


@pytest.mark.parametrize(
    ("keywords", "arguments", "code", "message"),
    [
        ({**STAGED, **FACTS}, (), 2, "'stage' is undefined"),
        ({**STAGED, **FACTS, "strategy": "free"}, (), 2, "'stage' is undefined"),
        ({**STAGED, **FACTS, "strategy": "graph", "tasks": [SHOW, SHOW]}, (), 2, "'stage' is undefined"),
        ({**STAGED, **FACTS, "ignore_errors": True, "tasks": [{"block": [SHOW], "always": [SHOW]}]}, (), 2, "fatal:"),
        ({"vars_files": ["{{ none }}"]}, (), 4, "is not a file name"),
        ({"vars_files": ["bare/{{ stage }}"]}, ("-e", "stage="), 4, "is a directory"),
        ({"hosts": "{{ target }}"}, ("-e", "target="), 4, "'hosts' is empty"),
        ({"hosts": "{{ target }},{{ target }}"}, ("-e", "target="), 4, "'hosts' is empty"),
        ({"hosts": "{{ [] }}"}, (), 0, "no hosts matched"),
        ({"hosts": "{{ none }}"}, (), 0, "no hosts matched"),
        ({}, ("-e", "@empty"), 5, "file empty is empty"),
        ({}, ("-l", "@empty"), 1, "the limit file empty names no host"),
    ],
)
def test_nothing_runs(pyplay, keywords, arguments, code, message):
    done = run(pyplay, keywords, *arguments)
    assert (done.code, "RAN" in done.out) == (code, False), done.out + done.err
    assert message in done.out + done.err


@pytest.mark.parametrize(
    ("keywords", "arguments", "message"),
    [
        (STAGED, (), "vars_files is skipped: 'stage' is undefined"),
        ({}, ("-l", ""), "the limit '' is empty"),
        ({}, ("-i", "bare"), "cannot be read as an inventory"),
        ({}, ("-i", "flat/hosts"), "group_vars is not read"),
        ({"pre_tasks": [{"import_tasks": "empty"}]}, (), "file empty is empty"),
        (reading("'fileglob', 'nowhere/*'"), (), "'nowhere/*' does not exist"),
        (reading("'csvfile', 'k file=t.csv'"), (), "seems to use ';'"),
        (reading("'csvfile', 'k file=t.csv delimiter=,'"), (), "seems to use ';'"),
    ],
)
def test_the_run_goes_on_with_one_warning(pyplay, keywords, arguments, message):
    done = run(pyplay, keywords, *arguments)
    assert (done.code, "RAN" in done.out, done.err.count(message)) == (0, True, 1), done.out + done.err


@pytest.mark.parametrize(
    ("keywords", "arguments", "shown"),
    [
        ({"vars_files": ["{{ ansible_facts.module_setup }}.yml"], **FACTS}, (), "RAN fact"),
        ({**STAGED, **FACTS}, ("-t", "never"), "ok=1"),
        (reading("'fileglob', 'bare/*'"), (), "RAN []"),
        (reading("'csvfile', 'other file=t.csv delimiter=;'"), (), "RAN []"),
    ],
)
def test_nothing_is_said_if_no_task_lacks_an_input(pyplay, keywords, arguments, shown):
    done = run(pyplay, keywords, *arguments)
    assert (done.code, done.err, shown in done.out) == (0, "", True), done.out


@pytest.mark.long
def test_facts_of_an_earlier_play_count_as_gathered(pyplay):
    pyplay.write({"second.yml": json.dumps([{"hosts": "all", "gather_facts": False, "tasks": [SHOW], **STAGED}])})
    done = run(pyplay, FACTS, "second.yml")
    assert (done.code, done.out.count("RAN")) == (2, 1)


def test_a_changed_name_of_a_host_or_group_is_reported(pyplay):
    pyplay.write({"hosts.yml": "my-group: {hosts: {010: }}"})
    done = pyplay("inventory", "-i", "hosts.yml", "--list", ANSIBLE_TRANSFORM_INVALID_GROUP_CHARS="always")
    assert "the host is called '8'" in done.err
    assert "become underscores, as in my-group" in done.err
