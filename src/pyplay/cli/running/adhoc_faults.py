"""Locate errors in an ad-hoc command's arguments within the text of `-a`."""

from __future__ import annotations

import re
from contextlib import contextmanager
from typing import TYPE_CHECKING

from pyplay.diagnostics.errors import PlaybookError
from pyplay.diagnostics.model import AD_HOC, Origin
from pyplay.startup.dataclass import replace

if TYPE_CHECKING:
    from collections.abc import Generator

    from pyplay.diagnostics.model import Diagnostic

ARGUMENTS = "<-a>"


@contextmanager
def placing(words: str) -> Generator[None]:
    """Relocate any PlaybookError about the generated play to the arguments `words`."""
    try:
        yield
    except PlaybookError as error:
        raise PlaybookError(placed(fault, words) for fault in error.diagnostics) from error


def placed(fault: Diagnostic, words: str) -> Diagnostic:
    """Return `fault` located in `words`: at its own position, at the argument concerned, or at the start.

    Without arguments, it has no location.
    """
    origin = fault.origin
    if origin is None or origin.path not in (AD_HOC, ARGUMENTS):
        return fault
    if not words:
        return replace(fault, origin=None)
    if origin.path == ARGUMENTS and origin.line:
        line, column, length = origin.line, origin.column, fault.length
    else:
        match = re.search(rf"(?<![\w.]){re.escape(fault.key)}(?=['\"]?\s*[=:])", words) if fault.key else None
        start, length = (match.start(), len(fault.key)) if match else (0, 0)
        line = words.count("\n", 0, start) + 1
        column = start - words.rfind("\n", 0, start)
    source = words.split("\n")[line - 1]
    return replace(fault, origin=Origin(ARGUMENTS, line, column), length=length, source=source)
