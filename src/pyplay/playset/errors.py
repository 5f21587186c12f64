"""The error of playsets."""

from __future__ import annotations

from pyplay.diagnostics.errors import AuthorError


class PlaysetError(AuthorError):
    """A playset is wrong, or a source that it names cannot be read."""


def summary(error: Exception) -> str:
    """Return the first message of an error."""
    if isinstance(error, AuthorError):
        return error.diagnostics[0].message
    return str(error)
