"""Whether a rendered value depends on what a host has sent."""

import pytest

from pyplay.base.source.reads import is_data
from pyplay.base.source.text import Trusted
from pyplay.language.variables.trust import reads_data, reads_task_variable, render_with_trust, resolve_tracking_data


@pytest.fixture
def templar(world):
    world.write_file("host_vars/h1.yml", "text: a\nnumber: 1\nindirect: '{{ sent }}'\n")
    world.write("h1", "facts", sent="a", count=1)
    world.write("h1", "set_facts", chosen=Trusted("a"))
    world.write("h1", "include_vars", included=Trusted("a"))
    return world.manager.templar("h1", world.play, world.task)


@pytest.mark.parametrize(("expression", "is_from_host"), [
    ("'a'", False),
    ("text", False),
    ("number", False),
    ("chosen", False),
    ("inventory_hostname ~ playbook_dir", False),
    ("hostvars.h1.text", False),
    ("undefined | default('a')", False),
    ("sent", True),
    ("indirect", True),
    ("hostvars.h1.sent", True),
    ("text if sent else text", True),
])  # fmt: skip
def test_a_value_is_data_if_rendering_has_read_any(templar, expression, is_from_host):
    raw = Trusted("-{{ %s }}" % expression)  # noqa: UP031
    assert resolve_tracking_data(raw, templar)[1] == is_from_host
    assert reads_data([Trusted("plain"), raw], templar) == is_from_host
    assert is_data(render_with_trust("v", raw, templar)) == is_from_host


def test_data_stays_data_without_being_rendered(templar):
    assert resolve_tracking_data("{{ text }}", templar) == ("{{ text }}", True)
    assert is_data(render_with_trust("v", "a", templar))


def test_a_number_from_a_host_can_steer_a_choice_but_holds_no_text(templar):
    raw = Trusted("{{ count }}")
    assert (reads_data([raw], templar), resolve_tracking_data(raw, templar)) == (True, (1, False))


def test_what_was_read_before_an_error_counts(templar):
    assert reads_data([Trusted("{{ sent }}{{ undefined }}")], templar)


@pytest.mark.parametrize(("name", "is_marked"), [("v", False), ("ansible_facts_modules", True)])
def test_texts_in_a_list_are_marked_only_for_variables_that_refuse_data(templar, name, is_marked):
    (item,) = render_with_trust(name, Trusted("{{ [text ~ 'b'] }}"), templar)
    assert (item, is_data(item)) == ("ab", not is_marked)


@pytest.mark.parametrize(("name", "is_of_task"), [("chosen", True), ("included", True), ("text", False), ("sent", False), ("undefined", False)])  # fmt: skip
def test_whether_a_task_has_set_what_is_read(templar, name, is_of_task):
    assert reads_task_variable([Trusted("{{ %s }}" % name)], templar) == is_of_task  # noqa: UP031
