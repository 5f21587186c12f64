"""Three common first mistakes get a hint: an option at the task's level, a pipe in `command`, and `group_var/`."""

import pytest

from pyplay.base.source.vars_directories import misnamed_directories
from pyplay.tasks.contract.hints import shell_operator

PLAY = "- hosts: localhost\n  gather_facts: false\n  tasks:\n"


@pytest.mark.parametrize(("first", "second", "expected"), [
    ("debug:", "msg: hello", "indent it, like every option, further than 'debug:'"),
    ("debug:", "var: a", "'var' is at the level of the task"),
    ("msg: hello", "debug:", "'msg' is at the level of the task"),
    ("file: {path: /a}", "group: www", "'group' is at the level of the task"),
    ("set_fact:", "colour: blue", "'colour' is at the level of the task"),
    ("acme.shop.order: {item: a}", "amount: 2", "'amount' is at the level of the task"),
    ("command: ls", "chdir: /", "put it under 'args:'"),
    ("user:", "name: alice", "if it is the option, indent it further than 'user:'"),
    ("user: name=a", "group: name=b", "split it into two tasks"),
    ("ping:", "setup:", "split it into two tasks"),
    ("debug:", "whne: a", "did you mean 'when'?"),
])  # fmt: skip
def test_an_option_at_the_level_of_the_task(pyplay, first, second, expected):
    pyplay.write({"site.yml": f"{PLAY}  - {first}\n    {second}"})
    done = pyplay("--syntax-check", "site.yml")
    assert (done.code, expected in done.err) == (4, True), done.err


@pytest.mark.parametrize(("line", "operator"), [
    ("ps | grep a", "|"), ("a || b", "||"), ("cd a && b", "&&"), ("cd a; b", ";"), ("echo a >b", ">"),
    ("echo a >> b", ">>"), ("a 2>&1", "2>"), ("mysql < dump", "<"),
    ("sh -c 'a | b'", ""), ('tr "|" ,', ""), ("echo {{ a | b }}", ""), ("grep -E a|b", ""), ("pip install a>=1", ""),
    (r"find -exec a {} \; -print", ""), ("find -exec a {} ;", ""), ("ssh host ps | wc", ""),
])  # fmt: skip
def test_the_operators_of_a_shell(line, operator):
    assert shell_operator({"_raw_params": line}) == operator
    assert not shell_operator({"_raw_params": line, "_uses_shell": True})


@pytest.mark.parametrize(("name", "intended"), [
    ("group_var", "group_vars"), ("groups_vars", "group_vars"), ("Group-Vars", "group_vars"),
    ("gruop_vars", "group_vars"), ("hostvars", "host_vars"), ("hosts_var", "host_vars"),
    ("group_vars", ""), ("group_vars2", ""), ("group_vars.old", ""), ("post_vars", ""), ("hosts", ""),
])  # fmt: skip
def test_the_names_of_directories(tmp_path, name, intended):
    (tmp_path / name).mkdir()
    assert "".join(each for _, each in misnamed_directories([str(tmp_path)])) == intended


@pytest.mark.long
def test_only_a_failed_task_gets_a_hint_in_a_run(pyplay):
    tasks = "  - command: echo a > b\n  - {command: ls | wc, ignore_errors: true}\n  - debug: {msg: '{{ colour }}'}"
    pyplay.write({"site.yml": PLAY + tasks, "group_var/all.yml": "colour: blue"})
    out = pyplay("site.yml").out
    assert ("passes '|'" in out, "passes '>'" in out) == (True, False), out
    assert "group_var/ sets it, but is not read: rename that directory to group_vars" in out
    assert "passes '>'" in pyplay("doctor", "site.yml").out
