"""Which other tasks may own an orphan: a third-party module that is given its name may, and a `rescue` may not."""

import json

import pytest
from prunes import apply, check, copy, drop_revisions, judged, write

from pyplay.state.plan.model.words import argument_texts, words_in
from pyplay.state.removal.orphans.evidence import Reason

GONE, DROPPED = Reason.TASK_IS_GONE, Reason.NOT_DECLARED
PASSED = "now passes its name"
MODULE = """
from ansible.module_utils.basic import AnsibleModule
AnsibleModule({"target": {"type": "raw"}}, supports_check_mode=True).exit_json(changed=False)
"""


def path(name):
    return f"{{{{ playbook_dir }}}}/t/{name}"


def own(target, **keywords):
    return {"name": "Own", "own": {"target": target}, **keywords}


def configure(pyplay, tasks, **variables):
    write(pyplay, {"tasks": tasks, "vars": variables})


@pytest.mark.parametrize(("value", "word"), [
    ({"path": "/srv/my app/a:b"}, "/srv/my app/a:b"),
    ({"cmd": "test -e '/srv/my app'"}, "/srv/my app"),
    ({"cmd": "cat</etc/key;true"}, "/etc/key"),
    ({"stdout": "ann\tbob\r\n"}, "bob"),
    ({"stdout": "bob:x:1001"}, "bob"),
    ({"getent_passwd": {"bob": ["x"]}}, "bob"),
])  # fmt: skip
def test_words_come_from_the_values(value, word):
    assert word in words_in(value)


def test_arguments_give_their_values_but_not_their_options():
    texts = argument_texts({"name": "ann, bob", "users": [{"cy": 7}], "path": "/srv/", "host": None})
    assert texts == {"ann, bob", "ann", "bob", "cy", "7", "/srv/", "/srv"}


FILES = copy("{{ item }}", loop="{{ old }}")
MOVES = {
    "new task": ([copy("a"), copy("b")], [own(path("a"))], GONE),
    "nested": ([copy("a"), copy("b")], [own([{"file": path("a")}], no_log=True)], GONE),
    "new item": ([FILES, own(path("{{ item }}"), loop="{{ new }}")], None, DROPPED),
    "switched on": ([FILES, own(path("a"), when="'a' in new")], None, DROPPED),
    "guarded": (
        [copy("a"), copy("b")],
        [{"stat": {"path": "/"}, "register": "root"}, own(path("a"), when="not root.stat.exists")],
        GONE,
    ),
}


@pytest.mark.long
@pytest.mark.gate_cases("new task")
@pytest.mark.parametrize("move", MOVES)
def test_a_module_that_is_newly_given_a_name_keeps_only_that_orphan(pyplay, move):
    before, after, reason = MOVES[move]
    pyplay.write({"library/own.py": MODULE})
    configure(pyplay, before, old=["a", "b"], new=["c"])
    apply(pyplay, "-ia,")
    configure(pyplay, after or before, old=[], new=["a", "c"])
    check(judged(pyplay, "-ia,"), {"a": PASSED, "b": reason})


@pytest.mark.long
@pytest.mark.full
def test_the_doubt_outlasts_an_apply_and_advises_no_destroy(pyplay):
    pyplay.write({"library/own.py": MODULE})
    configure(pyplay, [copy("a")])
    apply(pyplay, "-ia,")
    configure(pyplay, [own(path("a"))])
    apply(pyplay, "-ia,")
    drop_revisions(pyplay)
    out = apply(pyplay, "-ia,", "--prune")
    assert (PASSED in out, "pyplay destroy" in out, (pyplay.root / "t/a").exists()) == (True, False, True)


@pytest.mark.long
@pytest.mark.full
@pytest.mark.parametrize("has_revision", [True, False])
def test_a_module_that_always_had_the_name_keeps_nothing(pyplay, has_revision):
    pyplay.write({"library/own.py": MODULE})
    configure(pyplay, [copy("a"), own(path("a"))])
    apply(pyplay, "-ia,")
    configure(pyplay, [own(path("a"))])
    if not has_revision:
        drop_revisions(pyplay)
    check(judged(pyplay, "-ia,"), {"a": GONE})


WRITE = copy("{{ item }}", loop="{{ names }}", register="written")
RESTORE = {"name": "Restore", "copy": {"dest": "{{ item.dest }}", "content": "old"}, "loop": "{{ written.results }}"}
INCLUDE = {"include_tasks": "restore.yml"}


def guarded(tasks, rescue):
    return [{"block": [*tasks, {"command": "test {{ ok }} = yes"}], "rescue": rescue}]


@pytest.mark.long
@pytest.mark.gate_cases("included")
@pytest.mark.parametrize(
    ("rescue", "first_ok"),
    [(INCLUDE, "yes"), (RESTORE, "yes"), (INCLUDE, "no"), (RESTORE, "no")],
    ids=["included", "written", "included and has run", "written and has run"],
)
def test_a_rescue_that_restores_owns_no_orphan(pyplay, rescue, first_ok):
    pyplay.write({"restore.yml": json.dumps([RESTORE])})
    configure(pyplay, guarded([WRITE], [rescue]), names=["a", "b"], ok=first_ok)
    apply(pyplay, "-ia,")
    configure(pyplay, guarded([WRITE], [rescue]), names=["a"], ok="yes")
    drop_revisions(pyplay)
    apply(pyplay, "-ia,", "--prune")
    assert [each.name for each in (pyplay.root / "t").glob("[!.]*")] == ["a"]


@pytest.mark.long
@pytest.mark.full
@pytest.mark.parametrize("name", ["Mark", "Renamed"])
@pytest.mark.parametrize("is_included", [False, True])
def test_what_only_a_rescue_declares_stays(pyplay, name, is_included):
    def configure_rescue(name, ok):
        mark = [copy("marker") | {"name": name}]
        pyplay.write({"restore.yml": json.dumps(mark)})
        configure(pyplay, guarded([], [INCLUDE] if is_included else mark), ok=ok)

    configure_rescue("Mark", "no")
    apply(pyplay, "-ia,")
    configure_rescue(name, "yes")
    apply(pyplay, "-ia,", "--prune")
    assert (pyplay.root / "t/marker").exists()


@pytest.mark.long
@pytest.mark.full
def test_a_task_of_an_undecided_include_is_new_only_if_the_earlier_plan_lacks_it(pyplay):
    tasks = [
        {"command": "true", "register": "probe", "changed_when": False},
        {"include_tasks": "repair.yml", "when": "probe.rc == 1"},
        copy("{{ item }}", loop="{{ names }}", no_log=True),
    ]
    backup = copy("backup.{{ probe.rc }}")
    pyplay.write({"repair.yml": json.dumps([backup])})
    configure(pyplay, tasks, names=["a", "b"])
    apply(pyplay, "-ia,")
    configure(pyplay, tasks, names=["a"])
    pyplay.write({"repair.yml": json.dumps([backup, copy("{{ probe.stdout }}")])})
    apply(pyplay, "-ia,", "--prune")
    assert (pyplay.root / "t/b").exists()
    pyplay.write({"repair.yml": json.dumps([backup])})
    apply(pyplay, "-ia,", "--prune")
    assert not (pyplay.root / "t/b").exists()
