"""Addresses are unique, the same in every run, and survive edits that do not concern the task."""

from __future__ import annotations

from typing import Any

import pytest
from hypothesis import given
from hypothesis import strategies as st

from pyplay.language.playbook.addresses import AddressScope, loop_key

FILES = {
    "more.yml": "- {name: inner, ping: }",
    "roles/web/tasks/main.yml": "- import_tasks: setup.yml",
    "roles/web/tasks/setup.yml": "- {name: install, ping: }",
}


def addresses(project: Any, text: str) -> list[str]:
    return [task.address.removeprefix("site.yml > all > ") for task in project.tasks(text, FILES) if not task.implicit]


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        ("- {name: 'a {{ x }}', ping: }", ["a {{ x }}"]),
        ("- {name: a, ping: }\n- block: [{name: a, ping: }]", ["a", "a#2"]),
        ("- ping:\n- ansible.builtin.ping:", ["(ping)", "(ping)#2"]),
        ("- {name: a, id: one, ping: }\n- {name: a, vars: {pyplay_id: two}, ping: }", ["id:one", "id:two"]),
        ("- import_tasks: more.yml\n- import_tasks: ./more.yml", ["more.yml > inner", "more.yml#2 > inner"]),
        ("- import_role: {name: web}", ["role:web > tasks/setup.yml > install"]),
    ],
)
def test_an_address_names_play_role_file_and_task(project: Any, text: str, expected: list[str]) -> None:
    assert addresses(project, text) == expected


@pytest.mark.parametrize("use", ["import_tasks: more.yml", "include_tasks: more.yml", "import_role: {name: web}"])
def test_uses_with_other_arguments_may_be_reordered(project: Any, use: str) -> None:
    before = addresses(project, f"- {{{use}, vars: {{a: 1, b: [x]}}}}\n- {{{use}, vars: {{a: 2}}}}")
    after = addresses(project, f"- ping:\n- {{{use}, vars: {{a: 2}}}}\n- {{{use}, vars: {{b: [x], a: 1}}}}")
    assert before == [after[2], after[1]]
    assert before[0] != before[1]


@pytest.mark.parametrize(("item", "key"), [
    ("x", "[x]"), (1, "[1]"), ({"name": "ann", "password": "s"}, "[ann]"), ({"item": "a", "start": "12:00"}, "[a]"),
    ({"password": "s"}, "[]"), ("a] > b", "[]"), ("\x1b", "[]"), ("/project/tasks/a.yml", "[tasks/a.yml]"), (None, "[]"),
])  # fmt: skip
def test_keys_of_items(item: Any, key: str) -> None:
    assert loop_key(item, "/project") == key


@pytest.mark.parametrize("words", ["id: '{{ x }}'", "vars: {pyplay_id: [a]}"])
def test_an_id_is_plain_text(project: Any, words: str) -> None:
    assert project.faults(f"- hosts: all\n  tasks:\n  - {{{words}, ping: }}") == [("bad-value", 3)]


def test_a_dynamic_include_gives_the_same_addresses_each_time(project: Any) -> None:
    (include,) = project.tasks("- {id: each, include_tasks: more.yml, loop: [x]}", FILES)
    for path in ("more.yml", str(project.root / "more.yml")):
        blocks = project.loader.load_tasks(path, include, key="[x]")
        assert [task.address for task in project.flat(blocks)] == ["site.yml > all > id:each[x] > more.yml > inner"]


def test_an_id_must_be_unique(project: Any) -> None:
    text = "- hosts: all\n  tasks:\n  - {id: 5, ping: }\n  - {id: 5, ping: }"
    assert project.faults(text) == [("duplicate-id", 4)]


@pytest.mark.long
@given(st.lists(st.lists(st.sampled_from(["a", "#2", " > ", "'"]), min_size=1, max_size=4).map("".join), max_size=12))
def test_no_names_make_two_addresses_equal(names: list[str]) -> None:
    scope = AddressScope("top")
    outer = [scope.add(name) for name in names]
    everything = outer + [AddressScope(address).add("a") for address in outer]
    assert len(set(everything)) == len(everything)
