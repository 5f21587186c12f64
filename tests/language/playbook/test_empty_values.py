"""The parser accepts the empty values that ansible-core accepts."""

from __future__ import annotations

import json

import pytest
from empty_values import PLACES, REFUSED, accepted
from empty_values import project as files_with

from pyplay.base.diagnostics.errors import PlaybookError
from pyplay.language.inventory.tree import parse_tree

ACCEPTED = accepted()


def test_each_place_has_the_answer_of_core():
    assert ACCEPTED.keys() == PLACES.keys()


@pytest.mark.parametrize("place", [place for place in PLACES if ACCEPTED.get(place)])
def test_a_project_with_an_empty_value_is_loaded(project, place):
    for value in ACCEPTED[place]:
        files, _ = files_with(place, value)
        if (place, value) in REFUSED:
            with pytest.raises(PlaybookError):
                project.load(files["site.yml"], files)
        else:
            assert project.load(files["site.yml"], files), value


@pytest.mark.parametrize("value", [None, "", [], {}, False, 0], ids=repr)
def test_any_empty_value_gives_a_host_no_variables(value):
    fragment = parse_tree({"all": {"hosts": {"a": value}}}, "hosts.yml", pytest.fail)
    assert list(fragment.hosts) == ["a"]


@pytest.mark.parametrize("key", ["hosts", "vars", "children"])
def test_an_empty_string_is_an_empty_section_of_a_group(key):
    fragment = parse_tree({"g": {key: ""}}, "hosts.yml", pytest.fail)
    assert (list(fragment.hosts), list(fragment.groups)) == ([], ["g"])


@pytest.mark.parametrize(
    ("text", "loop"),
    [("- ping:\n  loop:", None), ("- block: [ping: ]\n  loop:", None), ("- ping:\n  loop:\n  with_items: [1]", [1])],
)
def test_a_bare_loop_is_no_loop(project, text, loop):
    (task,) = project.tasks(text)
    assert (task.action, task.loop) == ("ping", loop)


@pytest.mark.parametrize(
    ("keyword", "value"),
    [
        ("become", False),
        ("no_log", False),
        ("become_user", None),
        ("delegate_to", None),
        ("notify", ()),
        ("timeout", 0),
    ],
)
def test_a_keyword_without_a_value_drops_the_inherited_one_with_a_warning(project, keyword, value):
    block = {"block": [{"ping": None, keyword: None}], keyword: "{{ outer }}"}
    inner, _ = project.tasks(json.dumps([block, {"ping": None, keyword: None}]))
    assert getattr(inner, keyword) == value
    assert [warning.code for warning in project.warnings] == ["empty-keyword"]


def test_check_mode_without_a_value_leaves_check_mode_with_a_warning(project):
    (task,) = project.tasks("- ping:\n  check_mode:")
    assert (task.check_mode, [warning.code for warning in project.warnings]) == (False, ["empty-keyword"])


def test_a_keyword_that_needs_a_value_inherits_it(project):
    (task,) = project.tasks("- {block: [{ping: , connection: , when: }], connection: local, when: wanted}")
    assert (task.connection, task.when, list(project.warnings)) == ("local", ("wanted",), [])
