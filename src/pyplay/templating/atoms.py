"""Atomic values, which contain nothing to render, convert or inspect."""

from __future__ import annotations

import datetime as dt
from typing import Any, Final

from pyplay.templating.omit import Omit

ATOMS: Final = frozenset(
    {str, int, float, bool, type(None), bytes, complex, dt.date, dt.datetime, dt.time, dt.timedelta, Omit}
)
"""The exact atomic types; subclasses are still inspected."""


class AtomList(list[Any]):
    """A list that is known to hold only atoms, such as the names of 10,000 hosts: templates need not look inside."""

    __slots__ = ()


class Placeholder:
    """A placeholder for a value that is not known yet. It passes unchanged through templates and into variables."""

    __slots__ = ()
