"""Regular expressions that are compiled on first use. This is meant for large patterns that few runs need.

Compiling a pattern takes 0.1 to 2 ms, which would otherwise be added to every start of pyplay.
"""

from __future__ import annotations

import re
from typing import TYPE_CHECKING, Any, cast

if TYPE_CHECKING:
    from re import Pattern


def late_pattern(text: str, flags: int = 0) -> Pattern[str]:
    """Like `re.compile`, but compile on first attribute access."""
    return cast("Pattern[str]", _LatePattern(text, flags))


class _LatePattern:
    """A placeholder that compiles the pattern on first attribute access, and caches the methods it returns."""

    def __init__(self, text: str, flags: int) -> None:
        self._text, self._flags = text, flags

    def __getattr__(self, name: str) -> Any:
        if name.startswith("__"):
            raise AttributeError(name)
        attribute = getattr(re.compile(self._text, self._flags), name)
        setattr(self, name, attribute)
        return attribute
