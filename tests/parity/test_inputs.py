"""Names, patterns, terms and templated options select what they select in ansible-core."""

import pytest
from projects import LOCAL, differences, needs_oracle, play, run_both

pytestmark = [pytest.mark.parity, needs_oracle]


def show(expression):
    return {"debug": {"msg": f"{{{{ ({expression}) | string }}}}"}}


def assert_same(files, directory):
    core, ours = run_both(files, directory)
    assert core.code == 0
    assert not differences(core, ours)


def test_a_name_in_vars_files_sees_earlier_files_but_no_later_file_or_task(tmp_path):
    db, staged = show("db | default('none')"), "{{ stage }}.yml"
    plays = [
        play(db, {"import_tasks": "{{ db }}-tasks.yml"}, vars_files=["stage.yml", staged]),
        play(db, vars_files=[[staged, "test.yml"]]),
        play({**db, "register": "r"}, db, vars={"stage": "test"}, vars_files=[staged, "stage.yml"]),
        play({"group_by": {"key": "g"}}, db, vars_files=[staged]),
        play({"set_fact": {"stage": "live"}}, db, vars={"stage": "test"}, vars_files=[staged]),
    ]
    files = {"stage.yml": {"stage": "live"}, "live.yml": {"db": "live"}, "test.yml": {"db": "test"}}
    assert_same({**files, "group_vars/g": {"stage": "live"}, "live-tasks.yml": [db], "site.yml": plays}, tmp_path)


def test_no_host_is_selected_or_grouped_unasked(tmp_path):
    once = {"group_by": {"key": "{{ item | default('plain') }}"}, "run_once": True}
    plays = [
        play(show("1"), hosts="{{ groups.empty }}", name="nobody"),
        play(once, {**once, "loop": ["looped"]}, show("group_names"), hosts="all"),
    ]
    assert_same({"inventory.ini": f"{LOCAL}b ansible_connection=local\n[empty]\n", "site.yml": plays}, tmp_path)


def test_terms_of_lookups(tmp_path):
    terms = ["k section=x  y", "my key file=my dir/t.ini", "no default=a b", 'no default="a"', "no default=it's \\n"]
    tasks = [
        {**show("q('ini', item, 'k', file='t.ini')"), "loop": terms},
        show("q('csvfile', 'k file=t.csv delimiter=,', 'j')"),
        show("[q('nested', deep), q('nested', deep, deep, deep), q('nested', ['ab']), q('nested', ['ab'], [none])]"),
    ]
    files = {"t.ini": "[global]\nk=1\n[x y]\nk=2", "my dir/t.ini": "[global]\nmy key=3", "t.csv": "k,1\nj,2"}
    assert_same({**files, "site.yml": [play(*tasks, vars={"deep": [[1, [2, [3, [4]]]]]})]}, tmp_path)


def test_the_playbook_and_then_the_first_role_provide_a_module(tmp_path):
    def module(owner):
        return f"""#!/bin/sh\necho '{{"owner": "{owner}"}}'"""

    tasks = [{"shared": {}, "register": "a"}, {"of_roles": {}, "register": "b"}, show("[a.owner, b.owner]")]
    files = {"library/shared": module("playbook"), "roles/one/meta/main.yml": {"dependencies": ["base"]}}
    for role in ("base", "one", "two"):
        files |= {f"roles/{role}/library/{name}": module(role) for name in ("shared", "of_roles")}
        files[f"roles/{role}/tasks/main.yml"] = tasks
    assert_same({**files, "site.yml": [play(roles=["one", "two"])]}, tmp_path)


def test_templated_options_omit_and_empty_notices(tmp_path):
    imported = {"import_role": {"name": "r", "allow_duplicates": "{{ false }}", "rolespec_validate": "{{ false }}"}}
    empty = "r.warnings + _task.result.deprecations == []"
    tasks = [
        imported,
        imported,
        {"assert": {"that": "x is undefined or x == '{{ x }}'"}},
        {"assert": {"that": "{{ [1, 1] | map('bool') }}"}},
        {"assert": {"that": "{{ x }}"}, "ignore_errors": True},
        {"assert": {"that": "{{ listed }}"}, "vars": {"listed": ["x == '{{ x }}'", "{{ true }}"], "x": "a"}},
        {**show("1"), "register": "r", "changed_when": empty, "until": empty, "retries": 1, "delay": 0},
        {"debug": {"var": "o"}, "vars": {"o": "{{ omit }}"}, "register": "shown"},
        {"shell": "ulimit -n", "vars": {"ansible_python_module_rlimit_nofile": "{{ omit }}"}, "register": "limit"},
        show("[r.warnings is defined, shown.o, shown.warnings | length, limit.stdout == '321']"),
    ]
    files = {
        "ansible.cfg": "[defaults]\npython_module_rlimit_nofile = 321",
        "roles/r/tasks/main.yml": [show("2")],
        "roles/r/meta/main.yml": {"argument_specs": {"main": {"options": {"x": {"required": True}}}}},
    }
    assert_same({**files, "site.yml": [play(*tasks)]}, tmp_path)
