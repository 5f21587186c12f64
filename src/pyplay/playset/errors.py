"""The error of playsets."""

from __future__ import annotations

from pyplay.diagnostics.errors import AuthorError


class PlaysetError(AuthorError):
    """A playset is wrong, or a source that it names cannot be read."""


def summary(error: Exception) -> str:
    """Return an error as one line."""
    if isinstance(error, AuthorError):
        return "; ".join(fault.message for fault in error.diagnostics[:3])
    return str(error)
