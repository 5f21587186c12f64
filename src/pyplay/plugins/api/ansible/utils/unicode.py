"""Results of functions as text."""

from typing import Any

from pyplay.plugins.api.text import to_text


def unicode_wrap(func: Any, *args: Any, **kwargs: Any) -> str:
    """Return the function's result as text."""
    return to_text(func(*args, **kwargs), nonstring="passthru")
