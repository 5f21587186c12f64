"""A variable has one value within a template. The expected texts are those of ansible-core 2.22."""

import json
import re

import pytest

PARTS = {
    "n.j2": "{{ n }}",
    "macros.j2": "{% macro m() %}{{ n }}{% endmacro %}",
    "append.j2": "{% set _ = written.append(2) %}{% set _ = computed.append(2) %}",
}
TEMPLATES = {
    "{% for i in 'ab' %}{{ n }}{% endfor %}{% for i in 'a' %}{{ n }}{% endfor %}": "111",
    "{% macro m() %}{{ n }}{% endmacro %}{{ m() }}{{ m() }}": "11",
    "{% for i in 'ab' %}{% include 'n.j2' %}{% endfor %}{{ n }}": "111",
    "{% import 'macros.j2' as x with context %}{{ n }}{{ x.m() }}{{ x.m() }}": "111",
    "{% for i in 'ab' %}{% block b scoped %}{{ n }}{% endblock %}{% endfor %}": "11",
    "{% include 'append.j2' %}{% include 'append.j2' %}{{ written | join }} {{ computed | join }}": "122 122",
    "{% for i in 'ab' %}{{ n }}{{ alias }}{% endfor %}": "1212",
    "{{ n }}{{ vars.n }}{{ vars.n }}": "122",
    "{{ n }}{{ lookup('vars', 'n') }}{{ lookup('template', 'n.j2') }}": "123",
}
VARIABLES = {
    "n": "{{ lookup('pipe', 'echo >>calls%d; grep -c ^ calls%d' % (item, item)) }}",
    "alias": "{{ n }}",
    "written": [1],
    "computed": "{{ [1] }}",
}


@pytest.mark.long
def test_loops_macros_and_includes_share_a_variables_value(pyplay):
    pyplay.write(PARTS | {f"{number}.j2": text for number, text in enumerate(TEMPLATES)})
    shown = {"msg": "<{{ lookup('template', item ~ '.j2') }}>"}
    done = pyplay.play(json.dumps([{"debug": shown, "vars": VARIABLES, "loop": list(range(len(TEMPLATES)))}]))
    assert dict(zip(TEMPLATES, re.findall('"<(.*)>"', done.out), strict=True)) == TEMPLATES
