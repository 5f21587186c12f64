"""Unknown values spread exactly as far as they must."""

from __future__ import annotations

from typing import Any

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from pyplay.base.config.settings import Settings
from pyplay.base.diagnostics.errors import AuthorError
from pyplay.base.source.text import Trusted
from pyplay.language.templating.environment import TemplateEnvironment
from pyplay.language.templating.scope import MapScope
from pyplay.language.templating.templar import Templar
from pyplay.language.templating.unknowns.environment import PlanEnvironment
from pyplay.language.templating.unknowns.value import AFTER_APPLY, Unknown, UnknownUseError
from pyplay.plugins.api.standard import standard_environment
from pyplay.state.plan.model.conditions import truth_of
from pyplay.state.plan.model.values import Pending, agrees, to_stored

PLAN, RUN = (standard_environment(Settings(), kind=kind) for kind in (PlanEnvironment, TemplateEnvironment))
U = Pending("it", AFTER_APPLY)
VALUE = Unknown("it", defined=True)
TEMPLAR = Templar(
    PLAN,
    MapScope(
        {
            "u": VALUE,
            "maybe": Unknown("it"),
            "r": Unknown("it", members={"rc": VALUE, "changed": True, "failed": False}),
            "lazy": {"a": Trusted("{{ u + 1 }}"), "b": 2},
        }
    ),
)


@pytest.mark.parametrize(
    ("expression", "expected"),
    [
        *((each, U) for each in ("u + 1", "1 - u", "-u", "not u", "u ~ 'x'", "u == 1", "1 < u", "u in [1]", "1 in u")),
        *((each, U) for each in ("u.a.b", "u[0]", "u[1:]", "[1][u]", "u.split()", "range(u)", "'%s' % u", "{u: 1}")),
        *((each, U) for each in ("u | int", "u | bool", "u is string", "[u] | to_json", "[u] | flatten", "[u] | join")),
        *((each, U) for each in ("1 if u else 2", "u or false", "u and true", "lookup('env', u)", "lazy | to_yaml")),
        *(
            (each, U)
            for each in ("maybe is defined", "maybe | default(1)", "u | default(1, true)", "r.other is defined")
        ),
        *((each, U) for each in ("r.rc", "u.reason", "u.text", "[r] | selectattr('rc') | list", "u and nope.x > 1")),
        ("u in 'text'", U),
        ("u or true", True),
        ("true or u", True),
        ("u and false", False),
        ("u == 1 or 1 == 1", True),
        ("[u + 1, 2]", [U, 2]),
        ("[u, u] | length", 2),
        ("lazy", {"a": U, "b": 2}),
        ("lazy.b", 2),
        ("(lazy | combine({'c': 3})).c", 3),
        ("1 if true else u", 1),
        ("5 | default(u)", 5),
        ("true | ternary(1, u)", 1),
        ("u is defined", True),
        ("r.rc is defined", True),
        ("'rc' in r", True),
        ("r.skipped | default(false)", False),
        ("[r is changed, r is failed, r is skipped]", [True, False, False]),
        ("[r, r] | map(attribute='changed') | list", [True, True]),
    ],
)
def test_an_expression_is_unknown_only_where_it_must_be(expression: str, expected: Any) -> None:
    assert to_stored(TEMPLAR.evaluate(expression)) == expected


@pytest.mark.parametrize(
    ("template", "shown"),
    [
        ("a={{ u }} b={{ 1 + 1 }}", "a=? b=2"),
        ("a {% if u %}b{% endif %} c", "a ? c"),
        ("a\n{% if u %}\nb\n{% endif %}\nc", "a\n?\nc"),
        ("{% for x in [1, 2] %}{% if u %}b{% endif %}{{ x }}{% endfor %}.", "?1?2."),
        ("a {% if u %}{% set y = 1 %}{% endif %}{{ y }} c", "a ?"),
        ("{% set n = namespace(y=0) %}a {% for x in u %}{% set n.y = 1 %}{% endfor %}{{ n.y }}", "a ?"),
        ("{% set l = [] %}a {% if u %}{{ l.append(1) }}{% endif %}{{ l }}", "a ?"),
        ("{% set comma = joiner() %}a {% if u %}{{ comma() }}{% endif %}{{ comma() }}", "a ?"),
        ("a {% if u %}b{% endif %} c {{ 1 / 0 }} d", "a ? c ?"),
        ("a {% for x in u %}b{% endfor %} c", "a ? c"),
        ("{% for x in [1, u] %}{{ x * 2 }},{% endfor %}", "2,?,"),
        ("a{% set l = [] %}{% set _ = l.extend(u) %}{{ l }}", "a?"),
        ("a{% set l = [] %}{% set _ = l.append(1) if u %}{{ l }}", "a?"),
        ("{% set l = [] %}{% set _ = l.append(u) %}{{ l | length }}{{ l[0] }}.", "1?."),
        ("{% set y = u + 1 %}a{{ y }}b", "a?b"),
        ("{% macro m(x) %}<{{ x }}>{% endmacro %}{{ m(1) }}{{ m(u) }}.", "<1>?."),
    ],
)
def test_a_text_shows_its_known_parts(template: str, shown: str) -> None:
    with pytest.raises(UnknownUseError) as use:
        TEMPLAR.render_text(template)
    assert use.value.unknown.text == shown.replace("?", AFTER_APPLY)


@pytest.mark.parametrize(
    ("conditions", "expected"),
    [(["u", "false"], False), (["false", "u"], False), (["u", "true"], U), (["u", "nope"], U), (["true"], True)],
)
def test_a_list_of_conditions_has_three_values(conditions: list[str], expected: Any) -> None:
    assert to_stored(truth_of(TEMPLAR, [Trusted(each) for each in conditions], "when")) == expected


def test_a_mistake_beside_an_unknown_stays_a_mistake() -> None:
    with pytest.raises(AuthorError, match="nope"):
        TEMPLAR.resolve(Trusted("{{ u }} {{ nope }}"))


UNARY = ("(not {})", "[{}]", "{{'k': {}}}", "({}).k", "({})[0]", "({} is defined)", "({} is string)", "({} is none)")
FILTERS = ("string", "length", "first", "list", "flatten", "to_json", "int", "unique", "type_debug", "sort", "select")
BINARY = (
    *("(({} == 2) and {})", "(({} == 2) or {})"),
    *(f"({{}} {operator} {{}})" for operator in ("+", "~", "==", "!=", "<", "in")),
    *("[{}, {}]", "({} | default({}))", "({} if {} else 0)", "({} | combine({}))", "({} | union({}))"),
)
EXPRESSIONS = st.recursive(
    st.sampled_from(["u", "u", "0", "1", "'a'", "true", "false", "[]"]),
    lambda inner: (
        st.builds(str.format, st.sampled_from([*UNARY, *(f"({{}} | {name})" for name in FILTERS)]), inner)
        | st.builds(str.format, st.sampled_from(BINARY), inner, inner)
    ),
    max_leaves=5,
)


@pytest.mark.long
@settings(max_examples=400)
@given(EXPRESSIONS)
def test_what_a_plan_knows_is_what_every_run_finds(expression: str) -> None:
    for value in (0, 2, "", "a", None, [1, [2]], {"k": 1}):
        try:
            actual = to_stored(Templar(RUN, MapScope({"u": value})).evaluate(expression))
        except AuthorError:
            continue
        assert agrees(to_stored(TEMPLAR.evaluate(expression)), actual)
