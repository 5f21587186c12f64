"""Regular expressions that are compiled on first use. This is meant for large patterns that few runs need.

Compiling a pattern takes 0.1 to 2 ms, which would otherwise be added to every start of pyplay.

Without this optimization, the benchmark playbook W1 (docs/performance.md) takes 4 % longer on one host, and
`--syntax-check` needs 13 % more instructions.
"""

from __future__ import annotations

import re
from contextlib import contextmanager
from typing import TYPE_CHECKING, Any, cast

from pyplay.startup.switch import OFF

if TYPE_CHECKING:
    from collections.abc import Generator
    from re import Pattern

_compile = re.compile


def late_pattern(text: str, flags: int = 0) -> Pattern[str]:
    """Like `re.compile`, but compile on first attribute access."""
    return _compile(text, flags) if "patterns" in OFF else cast("Pattern[str]", _LatePattern(text, flags))


@contextmanager
def late_patterns() -> Generator[None]:
    """Make `re.compile` lazy within the block, to speed up importing a library.

    The result is not a real `re.Pattern`, so this is safe only for libraries that just call methods on their patterns.
    """
    re.compile = _compile if "patterns" in OFF else late_pattern
    try:
        yield
    finally:
        re.compile = _compile


class _LatePattern:
    """A placeholder that compiles the pattern on first attribute access, and caches the methods it returns."""

    def __init__(self, text: str, flags: int) -> None:
        self._text, self._flags = text, flags

    def __getattr__(self, name: str) -> Any:
        if name.startswith("__"):
            raise AttributeError(name)
        attribute = getattr(_compile(self._text, self._flags), name)
        setattr(self, name, attribute)
        return attribute
