"""Create a template environment that has all of pyplay's built-in filters, tests and lookups."""

from collections.abc import Callable, Mapping
from typing import Any

from pyplay.language.templating.environment import TemplateEnvironment
from pyplay.language.templating.filters.registry import FILTERS
from pyplay.language.templating.tests.registry import TESTS
from pyplay.plugins.api.layered import all_lookups, layer_functions

type Functions = Mapping[str, Callable[..., Any]]


def standard_environment(
    settings: Any,
    *,
    filters: Functions | None = None,
    tests: Functions | None = None,
    lookups: Functions | None = None,
    short_name_finders: Mapping[str, Callable[[str], Callable[..., Any] | None]] | None = None,
    guard_lookups: Callable[[Functions], Functions] | None = None,
    kind: type[TemplateEnvironment] = TemplateEnvironment,
    **services: Any,
) -> TemplateEnvironment:
    """Return the template environment of a run.

    Args:
        settings: The run's settings.
        filters: The user's own filters (see `user_plugins`). They override pyplay's, which override Jinja's.
            The mapping may grow during the run, when a role is included.
        tests: The user's tests, in the same form.
        lookups: The user's lookups, in the same form.
        short_name_finders: For each kind of plugin, a function that searches the collections for a short name.
        guard_lookups: Receives the mapping of all lookups, and returns a wrapped one to use instead.
        kind: The class of the environment.
        **services: Passed on to the constructor of that class.
    """
    every_lookup = all_lookups(lookups, (short_name_finders or {}).get("lookup"))
    return kind(
        settings,
        filters=layer_functions(filters, FILTERS),
        tests=layer_functions(tests, TESTS),
        lookups=guard_lookups(every_lookup) if guard_lookups else every_lookup,
        short_name_finders=short_name_finders,
        **services,
    )
