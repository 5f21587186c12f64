"""Filters that read or change a value's tags (trust, origin), named as in ansible-core's `ansible._protomatter`.

They are meant for debugging and testing playbooks. Applying trust to text from a host lets that host run code on the
controller.
"""

import ast
from typing import Any

from pyplay.base.source.text import Trusted
from pyplay.language.templating.effects import pure
from pyplay.language.templating.filters.errors import FilterError
from pyplay.language.templating.filters.plain import short_repr
from pyplay.language.templating.marks import lazy
from pyplay.language.templating.tests.marks import KINDS, tagged_with


@pure
@lazy
def origin(value: Any) -> str | None:
    """Return where a value was written, as file:line:column; None if that is not known."""
    place = getattr(value, "origin", None)
    return None if place is None else str(place)


@pure
def apply_trust(value: Any) -> Any:
    """Mark text as user-written, so that templates in it are rendered when it is next used."""
    return Trusted(value) if isinstance(value, str) and not isinstance(value, Trusted) else value


@pure
def python_literal_eval(value: Any) -> Any:
    """Parse a Python literal; non-strings are returned unchanged. Raises FilterError."""
    if not isinstance(value, str):
        return value
    try:
        return ast.literal_eval(value)
    except (ValueError, SyntaxError, MemoryError, RecursionError) as error:
        raise FilterError(f"{short_repr(value)} is not a Python literal") from error


@pure
@lazy
def tag_names(value: Any) -> list[str]:
    """Return the names of a value's tags."""
    return sorted(name for name in KINDS if tagged_with(value, name))
