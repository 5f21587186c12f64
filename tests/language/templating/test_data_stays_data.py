"""No filter, method or statement turns a host's text into a template by joining it with text that the user wrote."""

from __future__ import annotations

from contextlib import suppress
from typing import TYPE_CHECKING, Any

import jinja2.filters
import pytest

from pyplay.base.config.settings import Settings
from pyplay.base.diagnostics.errors import AuthorError
from pyplay.base.source.text import Computed, SourceList, SourceMap, TemplateKey, Trusted
from pyplay.base.source.vault import Secret
from pyplay.language.templating.environment import TemplateEnvironment
from pyplay.language.templating.filters.registry import FILTERS

if TYPE_CHECKING:
    from collections.abc import Callable, Iterator

    from pyplay.language.templating.templar import Templar

DATA = "{{ hostile }}"
STATEMENTS = [
    "{{ own % data }}",
    "{{ own + data }}",
    "{{ (own | safe) + data }}",
    "{{ (own | safe).format(data) }}",
    "{{ own['format'](data) }}",
    "{{ (own | attr('format'))(data) }}",
    "{{ ([own] | map(attribute='format') | first)(data) }}",
    "{{ (own[:1] ~ 'a}').format_map({'a': data}) }}",
    "{{ named.format_map({'a': data}) }}",
    "{% set bound = own.format %}{{ bound(data) }}",
    "{% set block %}{{ own }}{{ data }}{% endset %}{{ block }}",
    "{% macro both() %}{{ own }}{{ data }}{% endmacro %}{{ both() }}",
    "{% filter replace('x', data) %}{{ own }}{% endfilter %}",
    "{% autoescape true %}{{ own ~ data }}{% endautoescape %}",
]


def trusted_texts(value: Any) -> Iterator[str]:
    if isinstance(value, dict):
        value = [*value, *value.values()]
    if isinstance(value, (list, tuple)):
        for member in value:
            yield from trusted_texts(member)
    elif isinstance(value, Trusted):
        yield value


def leaks(templar: Templar, templates: list[str]) -> list[str]:
    """Return the templates whose result has the host's text in a trusted string."""
    leaking: list[str] = []
    for template in templates:
        with suppress(AuthorError):
            if any("hostile" in text for text in trusted_texts(templar.resolve(Trusted(template)))):
                leaking.append(template)
    return leaking


@pytest.mark.parametrize("kind", [Trusted, Computed, Secret, TemplateKey])
def test_methods_and_statements(make_templar: Callable[..., Templar], kind: type[Trusted]) -> None:
    templar = make_templar(own=kind("{}x%s"), named=kind("{a}"), data=DATA)
    methods = [f"{{{{ own.{name}(data) }}}}" for name in dir(str) if not name.startswith("_")]
    assert leaks(templar, [*methods, "{{ own.replace('x', data) }}", *STATEMENTS]) == []
    assert templar.resolve(Trusted("{{ own.format(data) }}")) == DATA + "x%s"


@pytest.mark.parametrize("call", ["own | {}(data)", "data | {}(own)", "own | {}('x', data)", "mine | {}(theirs)"])
def test_no_filter_makes_a_template_of_data(make_templar: Callable[..., Templar], call: str) -> None:
    own = Trusted("{}x%s")
    templar = make_templar(own=own, data=DATA, mine=SourceList([SourceMap({"a": own})]), theirs=[{DATA: DATA}])
    names = {*FILTERS, *jinja2.filters.FILTERS} - {"password_hash", "vault"}  # these two are slow
    assert leaks(templar, [f"{{{{ {call.format(name)} }}}}" for name in names]) == []


def test_a_secret_can_be_formatted_and_the_result_is_secret(make_templar: Callable[..., Templar]) -> None:
    environment = TemplateEnvironment(Settings())
    templar = make_templar(environment=environment, secret=Secret("wombat{}koala"))
    assert environment.secrets.mask(templar.resolve(Trusted("{{ secret.format(1) }}"))) == "********"
