"""Whatever a filter or method makes of a secret, the masked result is the same for another secret of that shape."""

from __future__ import annotations

import datetime as dt
import json
import re
from typing import TYPE_CHECKING, Any

import jinja2.filters
import pytest

from pyplay.base.config.settings import Settings
from pyplay.base.diagnostics.errors import PyplayError
from pyplay.base.source.text import Trusted
from pyplay.language.templating.environment import TemplateEnvironment
from pyplay.language.templating.filters.registry import FILTERS
from pyplay.language.templating.secrets import SecretTexts

if TYPE_CHECKING:
    from collections.abc import Callable

    from pyplay.language.templating.templar import Templar

PAIRS: list[tuple[Any, Any]] = [
    ("wombat", "bilbys"),
    ("/wombat//../emus/./koala.dingo", "/bilbys//../rats/./skink.gecko"),
    ("0084431", "0097552"),
    ("84431 KB", "97552 KB"),
    ("1987-02-03 04:05:06", "1996-07-08 09:10:11"),
    (-84431, -97552),
    (1234567890, 1987654321),
    (27182.818, 31415.927),
    (dt.date(1987, 2, 3), dt.date(1996, 7, 8)),
    (dt.datetime(1987, 2, 3, 4, 5, 6, tzinfo=dt.UTC), dt.datetime(1996, 7, 8, 9, 10, 11, tzinfo=dt.UTC)),
]
# A path has too many permutations to compute, and `sum` is arithmetic, which is not masked.
FILTER_NAMES = sorted({*FILTERS, *vars(jinja2.filters)["FILTERS"]} - {"permutations", "sum"})
CALLS = ("v | F(2)", "v | F('/a')", "[v, v] | F", "{'key': v} | F")
METHODS = (
    "v.hex()", "v.to_bytes(8, 'big').hex()", "v.strftime('%d.%m.%Y')", "v.toordinal()", "v.timestamp()",
    "(v | to_datetime).strftime('%d.%m.%Y')", "v.replace(day=20)", "v.upper()", "v.encode().hex()",
    "'%Y-%m-%d' | strftime(v)",
)  # fmt: skip


@pytest.fixture
def leaks(make_templar: Callable[..., Templar]) -> Callable[[list[str]], list[tuple[str, Any]]]:
    """Return a function that lists the expressions, with the secret `v`, whose masked result depends on `v`."""
    environment = TemplateEnvironment(Settings(), filters=FILTERS)
    secrets = environment.secrets

    def readable_words(expression: str, secret: Any) -> list[str] | None:
        vars(secrets).clear()  # the environment is kept for its compiled templates
        SecretTexts.__init__(secrets)
        secrets.add(secret) if isinstance(secret, str) else secrets.add_scalar(secret)
        try:
            result = make_templar("{}", environment=environment, v=secret).resolve(Trusted(f"{{{{ {expression} }}}}"))
        except PyplayError:
            return None
        shown = json.dumps(result, default=lambda value: getattr(value, "isoformat", value.__repr__)())
        return re.findall(r"\w{4,}", secrets.mask(shown))

    return lambda expressions: [
        (expression, one)
        for expression in expressions
        for one, other in PAIRS
        if (words := readable_words(expression, one)) and words != readable_words(expression, other)
    ]


@pytest.mark.long
@pytest.mark.gate_cases("v | F('/a')", "{'key': v} | F")
@pytest.mark.parametrize("call", ["v | F", *(pytest.param(call, marks=pytest.mark.long) for call in CALLS)])
def test_no_filter_shows_a_secret(leaks: Any, call: str) -> None:
    found = leaks([call.replace("F", name) for name in FILTER_NAMES])
    assert not found, str(found)


def test_no_method_shows_a_secret(leaks: Any) -> None:
    found = leaks(METHODS)
    assert not found, str(found)
