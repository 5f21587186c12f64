"""Templates without statements compile to less code than Jinja generates, and behave the same."""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

import pytest

from pyplay.base.config.settings import Settings
from pyplay.base.diagnostics.errors import AuthorError
from pyplay.base.source.text import Trusted
from pyplay.language.templating.environment import TemplateEnvironment
from pyplay.language.templating.filters.registry import FILTERS
from pyplay.language.templating.lookups.registry import LOOKUPS
from pyplay.language.templating.templar import Templar
from pyplay.language.templating.tests.registry import TESTS

if TYPE_CHECKING:
    from collections.abc import Callable

    from pyplay.language.templating.templar import Templar

TEMPLATES = [
    "{{ n + 1 }}",
    "text {{ a }} and {{ n }}\n",
    "{{ a ~ n ~ none }}",
    "{{ undefd }}",
    "{{ undefd is defined and n == 5 }}",
    "{{ undefd.some.key | default('d') }}",
    "{{ lst | length }}",
    "{{ a | upper | lower ~ (s | bool) }}",
    "{{ [a, n] | map('string') | select('match', 'A') | list }}",
    "{{ a if tf else undefd }}",
    "{{ (a if false) | default('x') }}",
    "{{ a | nosuch if false else n }}",
    "{{ a | nosuch if true else n }}",
    "{{ n is nosuch if true else n }}",
    "{{ a | nosuch }}",
    "{{ self }}",
    "{{ self.title() }}",
    "{{ lookup('vars', 'n') }}",
    "{{ range(3) | list }}",
    "{{ '<b>' | escape ~ '<i>' }}",
    "{{ {'k': n}.k }}{# a comment #}",
    "{# nothing else #}",
    "a\n\n{{ n / 0 }}",
]


def outcome(templar: Templar, text: str) -> Any:
    """Return the result of a template, or its error message."""
    templar.environment._compiled.clear()  # or it would not be compiled again
    try:
        return templar.resolve(Trusted(text))
    except AuthorError as error:
        return [str(fault) for fault in error.diagnostics]


@pytest.mark.parametrize("text", TEMPLATES)
def test_the_code_behaves_like_jinjas(text: str, make_templar: Callable[..., Templar]) -> None:
    settings = Settings(jinja2_extensions=("jinja2.ext.do",))  # with any extension, Jinja generates the module
    extended = TemplateEnvironment(settings, filters=FILTERS, tests=TESTS, lookups=LOOKUPS)
    assert outcome(make_templar(), text) == outcome(make_templar(environment=extended), text)


def test_most_templates_are_compiled_without_imports(make_templar: Callable[..., Templar]) -> None:
    environment: Any = make_templar().environment.jinja
    code = environment.compile("{{ fact | upper if fact is defined }}", raw=True)
    assert "import" not in code
