"""A lookup's terms as a list."""

from typing import Any


def listify_lookup_plugin_terms(terms: Any, templar: Any = None, *_: Any, **__: Any) -> list[Any]:
    """Return terms rendered, as a list."""
    value = templar.template(terms) if templar is not None else terms
    return list(value) if isinstance(value, (list, tuple)) else [value]  # type: ignore[arg-type]
