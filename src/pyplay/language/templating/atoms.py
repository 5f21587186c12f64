"""*Atoms*: values such as numbers and plain strings, which contain nothing that needs rendering or converting.

Code that walks a value tests `type(value) in ATOMS` first, as a fast path.
"""

import datetime as dt
from collections.abc import Callable
from typing import Any, Final

from pyplay.language.templating.omit import Omit

ATOMS: Final = frozenset(
    {str, int, float, bool, type(None), bytes, complex, dt.date, dt.datetime, dt.time, dt.timedelta, Omit}
)
"""The exact types of atoms. Subclasses do not count: a `Trusted` string, for example, may be a template."""


class AtomList(list[Any]):
    """A list that holds only atoms, such as the names of 10,000 hosts. Rendering can skip its items."""

    __slots__ = ()


class Placeholder:
    """The base class of `unknowns.value.Unknown`, a value that is not known while planning.

    It is defined here so that ordinary rendering can pass such values through without importing that package.
    """

    __slots__ = ()

    def rendered(self, render: Callable[[Any], Any]) -> Any:
        """Return what a template sees when it reads this value. `render` renders any other value."""
        raise NotImplementedError

    def known_parts(self) -> list[Any]:
        """Return what a plan may show in place of this value."""
        raise NotImplementedError
