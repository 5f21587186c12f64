"""The environment with everything pyplay brings: its filters, tests and lookups over Jinja's own."""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

from pyplay.templating.environment import TemplateEnvironment
from pyplay.templating.filters.registry import FILTERS
from pyplay.templating.plugins.layered import all_lookups, layered
from pyplay.templating.tests.registry import TESTS

if TYPE_CHECKING:
    from collections.abc import Callable, Mapping

    Functions = Mapping[str, Callable[..., Any]]


def standard_environment(
    settings: Any,
    *,
    filters: Functions | None = None,
    tests: Functions | None = None,
    lookups: Functions | None = None,
    elsewhere: Mapping[str, Callable[[str], Callable[..., Any] | None]] | None = None,
    guard_lookups: Callable[[Functions], Functions] | None = None,
    kind: type[TemplateEnvironment] = TemplateEnvironment,
    **services: Any,
) -> TemplateEnvironment:
    """Return the template environment of a run.

    `filters`, `tests` and `lookups` are users' own (see `user_plugins`), mappings that may grow during the run;
    they override pyplay's, which override Jinja's. `elsewhere` finds, by kind, functions of short names that nothing
    else has. `guard_lookups` wraps all lookups. `services` are the other arguments of the class `kind`.
    """
    every_lookup = all_lookups(lookups, (elsewhere or {}).get("lookup"))
    return kind(
        settings,
        filters=layered(filters, FILTERS),
        tests=layered(tests, TESTS),
        lookups=guard_lookups(every_lookup) if guard_lookups else every_lookup,
        elsewhere=elsewhere,
        **services,
    )
