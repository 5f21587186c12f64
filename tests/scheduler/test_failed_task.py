"""A `rescue` can read `ansible_failed_task`, whatever has made the task fail."""

import json

import pytest


@pytest.mark.parametrize(
    ("task", "field", "value"),
    [
        pytest.param({"fail": {"msg": "{{ missing }}"}}, "args", {"msg": "{{ missing }}"}, id="undefined"),
        pytest.param({"fail": {"msg": "{{ known }}"}}, "args", {"msg": "1.2"}, id="defined"),
        pytest.param({"fail": {"msg": "{{ omit }}"}}, "args", {}, id="omitted"),
        pytest.param({"fail": {"msg": "{{ own }}"}, "vars": {"own": "x"}}, "args", {"msg": "x"}, id="a task variable"),
        pytest.param({"fail": {"msg": "{{ item }}"}, "loop": [1]}, "args", {"msg": "{{ item }}"}, id="a loop item"),
        pytest.param({"fail": {}, "loop": "{{ missing }}"}, "loop", "{{ missing }}", id="the loop"),
        pytest.param({"fail": {}, "vars": {"a": ["{{ 1 / 0 }}"]}}, "vars", {"a": ["{{ 1 / 0 }}"]}, id="an error"),
        pytest.param({"fail": {}, "name": "{{ missing }}"}, "action", "fail", id="the name"),
        pytest.param({"fail": {"msg": "{{ lookup('file', 'no') }}"}}, "args", {"msg": "{{ lookup('file', 'no') }}"}, id="a lookup"),
    ],
)  # fmt: skip
def test_the_failed_task_is_data(pyplay, task, field, value):
    rescue = [{"copy": {"dest": "{{ playbook_dir }}/out", "content": "{{ ansible_failed_task | to_json }}"}}]
    play = {"hosts": "localhost", "gather_facts": False, "vars": {"known": "1.2"}}
    pyplay.write({"site.yml": json.dumps([{**play, "tasks": [{"block": [task], "rescue": rescue}]}])})
    done = pyplay("site.yml")
    assert done.code == 0, done
    assert json.loads((pyplay.root / "out").read_text())[field] == value
