"""The errors raised when a role or collection cannot be read, fetched or installed."""

from __future__ import annotations

from pyplay.diagnostics.errors import AuthorError


class ContentError(AuthorError):
    """A role or collection, or the file that asks for it, is at fault."""


class NotFoundError(ContentError):
    """A source does not have the requested item; the next source may."""
