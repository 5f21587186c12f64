"""The help for a whole task that is too far left or right names its first line and the right indentation."""

from __future__ import annotations

import pytest
import yaml

from pyplay.base.source.yaml_errors import explain
from pyplay.language.playbook.plausible import implausibility

HEAD = "- hosts: all\n  tasks:\n"
TASKS = (
    ("- name: a", "  ping:"),
    ("- name: b", "  copy:", "    src: x", "    dest: y", "", "  when: z"),
    ("- name: c", "  command: ls"),
    ("- debug:", "    msg: d"),
)


@pytest.mark.parametrize("shift", [-2, -1, 1])
@pytest.mark.parametrize("number", [1, 2, 3])
def test_a_shifted_task_is_moved_back(number: int, shift: int) -> None:
    lines = [" " * (4 + shift * (at == number)) + line for at, task in enumerate(TASKS) for line in task]
    text = HEAD + "\n".join(lines) + "\n"
    with pytest.raises(yaml.YAMLError) as caught:
        yaml.safe_load(text)
    fault = explain(caught.value, text, "site.yml", 1, scorer=implausibility)
    assert fault.origin is not None
    assert fault.origin.line == 3 + sum(map(len, TASKS[:number]))
    assert fault.help.startswith("indent it by 4 spaces")
