"""An old form has its old value or a warning under `compat = 2.16`. Without the setting, its error names it."""

from __future__ import annotations

from functools import partial
from typing import Any

import pytest

from pyplay.base.config.settings import load_settings
from pyplay.base.diagnostics.errors import AuthorError
from pyplay.base.source.text import Trusted
from pyplay.base.source.yaml import load_text
from pyplay.language.templating.environment import TemplateEnvironment
from pyplay.language.templating.old_forms import OLD_VALUE_HINT
from pyplay.language.templating.scope import MapScope
from pyplay.language.templating.templar import Templar
from pyplay.language.templating.unknowns.environment import PlanEnvironment
from pyplay.plugins.api.standard import standard_environment

VARIABLES = """
n: 5
d: {port: 80, user: null}
port: "{{ d.port }}"
user: "{{ d.user }}"
built: '{"a": {{ n }} }'
listed: "[{{ n }}]"
partly: {good: 1, bad: "{{ missing }}"}
rows: [{good: 1}, {bad: "{{ missing }}"}]
braces: "{{ '{{ n }}' }}"
"""
DATA = {"said": "{{ n }}", "long": "[" + "1," * 100_001 + "]", "looped": {"results": [{"ansible_loop_var": "item"}]}}
NEW = standard_environment(load_settings({}, "/"))
OLD, OLD_PLAN = (
    standard_environment(load_settings({"PYPLAY_COMPAT": "2.16"}, "/"), kind=kind)
    for kind in (TemplateEnvironment, PlanEnvironment)
)


def render(environment: TemplateEnvironment, template: str, variables: str = VARIABLES) -> tuple[Any, list[str]]:
    """Return the value that `set_fact` would store, and the messages of the warnings."""
    templar = Templar(environment, MapScope({**load_text(variables, "vars.yml"), **DATA}))
    value = templar.compare_with_old(partial(templar.resolve, Trusted(template)), template, is_stored=True)
    return value, [notice.message for notice in templar.take_notices()]


def advice(environment: TemplateEnvironment, template: str) -> str:
    with pytest.raises(AuthorError) as raised:
        render(environment, template)
    return raised.value.diagnostics[0].help


@pytest.mark.parametrize("environment", [OLD, OLD_PLAN], ids=["run", "plan"])
@pytest.mark.parametrize(("template", "value"), [
    ("{% set _ = d.__setitem__('port', 1) %}{% set _ = d.__delitem__('user') %}{{ d }}", {"port": 1}),
    ("{% set l = [1] %}{% set _ = l.__iadd__([2]) %}{{ l }}", [1, 2]),
    ("{{ d.__iter__ is defined }} {{ n.__iter__ is defined }}", "True False"),
    ("{{ d.port | default(1) }} {{ d.none is defined }}", "80 False"),
    ("{{ said }}", "{{ n }}"),
    ("{{ said.__str__() }}", "{{ n }}"),
    ("{{ '{{' | length }}", "2"),
])  # fmt: skip
def test_a_form_has_its_old_value_without_a_warning(
    environment: TemplateEnvironment, template: str, value: Any
) -> None:
    assert render(environment, template) == (value, [])


@pytest.mark.parametrize(("template", "value", "warning"), [
    ("{% set _ = d.__init__(port=1) %}{{ d.port }}", "80", "'__init__' is undefined"),
    ("{{ d.__setitem__.__self__ is defined }}", False, "'__self__' is undefined"),
    ("{{ true | ternary('-{{ n }}', '') }}", "-{{ n }}", "is not rendered"),
    ("{% raw %}{{ n }}{% endraw %}", "{{ n }}", "is not rendered"),
    ("{{ [{'a': braces}] }}", [{"a": "{{ n }}"}], "is not rendered"),
    ("{{ lookup('list', braces) | length }}", "7", "is not rendered"),
    ("{{ partly.good | default(2) }}", "1", "another part is not"),
    ("{{ rows[0].good is defined }}", True, "another part is not"),
    ("{{ said | type_debug }}", "str", "type_debug"),
    ("a{{ omit }}", "a", "omit is empty"),
    ("{{ [1, omit] }}", [1], "omit is dropped"),
    pytest.param("{{ long }}", DATA["long"], "stays text", id="long"),
])  # fmt: skip
def test_another_value_comes_with_a_warning_each_time(template: str, value: Any, warning: str) -> None:
    for _ in range(2):
        result, [message] = render(OLD, template)
        assert result == value
        assert warning in message


def test_keys_that_refer_to_each_other_are_searched_once() -> None:
    keys = "".join(f"  k{index}: '{{{{ own.base | default(0) }}}}'\n" for index in range(30))
    assert render(OLD, "{{ own.k0 }}", f"own:\n  base: 1\n{keys}") == ("1", [])


@pytest.mark.parametrize(("template", "value"), [
    ("{{ n.__class__.__name__ }}", "int"),
    ("{{ d.__len__() }}", "2"),
    ("{{ built.a }}", "5"),
    ("{{ built | dict2items }}", [{"key": "a", "value": 5}]),
    ("{{ {} | combine(built) }}", {"a": 5}),
    ("{{ listed + [1] }}", [5, 1]),
    ("{{ port.split('.') }}", ["80"]),
    ("{{ port + 'x' }}", "80x"),
    ("{{ user | length }}", "0"),
    ("{{ missing is string }}", False),
    ("{{ [{}] | selectattr('a', 'true') }}", []),
    ("{{ d.get('port', missing) }}", "80"),
    ("{{ dict(a=missing, b=1).b }}", "1"),
])  # fmt: skip
def test_an_error_names_the_setting_that_lifts_it(template: str, value: Any) -> None:
    assert OLD_VALUE_HINT in advice(NEW, template)
    assert render(OLD, template) == (value, [])


@pytest.mark.parametrize("template", ["{{ looped.skipped }}", "{{ looped.results[0].invocation }}"])
def test_a_key_that_registered_loops_have_lost_names_the_setting(template: str) -> None:
    assert OLD_VALUE_HINT in advice(NEW, template)


@pytest.mark.parametrize(("environment", "template"), [
    (NEW, "{{ missing }}"),
    (NEW, "{{ missing | upper }}"),
    (NEW, "{{ d.skipped }}"),
    (NEW, "{{ port.key }}"),
    (NEW, "{{ 'text'.key }}"),
    (NEW, "{{ 'text' | dict2items }}"),
    (NEW, "{{ 1 / 0 }}"),
    (OLD, "{{ [] + 'text' }}"),
    (OLD, "{{ missing | mandatory | default(1) }}"),
])  # fmt: skip
def test_other_errors_do_not_name_the_setting(environment: TemplateEnvironment, template: str) -> None:
    assert "compat" not in advice(environment, template)


def test_integers_have_bit_operations_without_the_setting() -> None:
    assert render(NEW, "{{ [n.__and__(4), n.__or__(2), n.__lshift__(1)] }}") == ([4, 7, 10], [])
