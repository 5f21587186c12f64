"""Functions declare what they read, and those who watch reads act on that."""

from __future__ import annotations

import pytest

from pyplay.base.blocking import NotAhead
from pyplay.base.config.settings import load_settings
from pyplay.base.source.text import Trusted
from pyplay.language.templating.effects import UNDECLARED, effects_of
from pyplay.language.templating.filters.registry import FILTERS
from pyplay.language.templating.lookups.registry import LOOKUPS
from pyplay.language.templating.scope import MapScope
from pyplay.language.templating.templar import Templar
from pyplay.language.templating.tests.registry import TESTS
from pyplay.plugins.api.standard import standard_environment
from pyplay.scheduler.graph.expressions import analyze_text
from pyplay.tasks.lookahead.guard import running_ahead


@pytest.fixture
def templar() -> Templar:
    return Templar(standard_environment(load_settings({}, "/")), MapScope({}))


def test_every_built_in_function_declares_its_effects() -> None:
    functions = [*FILTERS.items(), *TESTS.items(), *LOOKUPS.items()]
    assert [name for name, function in functions if effects_of(name, function) is UNDECLARED] == []


def test_a_plugin_does_not_get_the_effects_of_the_function_that_it_hides() -> None:
    assert effects_of("items", lambda: None) is UNDECLARED


@pytest.mark.parametrize("expression", ["now()", "'%Y' | strftime", "'/' is exists", "lookup('file', '/dev/null')"])
def test_what_an_earlier_item_may_change_is_not_read_ahead(templar: Templar, expression: str) -> None:
    with running_ahead(), pytest.raises(NotAhead):
        templar.render(Trusted("{{ " + expression + " }}"))


def test_other_functions_run_ahead(templar: Templar) -> None:
    with running_ahead():
        assert templar.render(Trusted("{{ query('items', ['/a/b']) | random | basename }}")) == "b"


@pytest.mark.parametrize(
    ("expression", "reason"),
    [
        ("x | map('basename') | sort | json_query('a')", ""),
        ("x | select('vaulted_file')", "it reads files on the controller"),
        ("x | map('text_of')", "it calls the filter 'text_of'"),
    ],
)
def test_the_graph_goes_by_declared_effects(templar: Templar, expression: str, reason: str) -> None:
    assert analyze_text(templar.environment.jinja, expression, bare=True).opaque == reason
