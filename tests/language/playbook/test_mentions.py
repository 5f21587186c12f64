"""What a template mentions is read from its syntax tree."""

import jinja2
import pytest

from pyplay.base.source.text import Trusted
from pyplay.language.playbook.mentions import Mentions, literal_parts, reference_in, variables_in

JINJA = jinja2.Environment(autoescape=True)


@pytest.mark.parametrize(
    ("text", "variables", "files"),
    [
        ("{{ a.b | length ~ 'c' }} {# {{ d }} #} {% raw %}{{ e }}{% endraw %}", {"a"}, set()),
        ("{{ {'a': {'b': 1}} | combine(c) }}", {"c"}, set()),
        ("{% include 'part.j2' %}{{ 'text' }}", set(), {"part.j2"}),
        ("{{ q('file', '{{ top }}') }}", {"top"}, {"file", "{{ top }}"}),
        ("${#list} {{ port }}", {"port"}, set()),
    ],
)
def test_variables_and_files(text, variables, files):
    mentions = Mentions(JINJA)
    mentions.add_template(text)
    assert (mentions.variables, mentions.files) == (variables, files)


@pytest.mark.parametrize(
    ("path", "parts"),
    [("a", ["a"]), ("{{ role_path }}/a/{{ b }}.j2", ["a/", ".j2"]), ("{% if a %}b{% endif %}.j2", ["", ".j2"])],
)
def test_the_literal_parts_of_a_path(path, parts):
    assert literal_parts(JINJA, path) == parts


def test_a_reference_is_a_variable_with_keys_and_one_filter():
    assert reference_in(JINJA, "{{ a.b | dict2items }}") == (["a", "b"], "dict2items")
    assert reference_in(JINJA, "{{ a + b }}") is None


@pytest.mark.parametrize(
    ("condition", "template", "variables"),
    [
        ("a.b is defined", "{{ c | d(e=1) }}", {"a", "c"}),
        ("{{ a.b }}", "{% raw %}{{ c }}{% endraw %}{# {{ d }} #}", {"a"}),
        ("a and not b", "{{ '}}' ~ c }}", {"a", "b", "c"}),
    ],
)
def test_the_variables_of_a_task(condition, template, variables):
    assert variables_in([Trusted(condition), True], {"key": [Trusted(template), "{{ data }}"]}) == variables
