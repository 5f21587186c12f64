"""The errors raised when a role or collection cannot be read, fetched or installed."""

from pyplay.base.diagnostics.errors import AuthorError


class ContentError(AuthorError):
    """An error in a role or collection, or in the file that requires it."""


class NotFoundError(ContentError):
    """A source does not have the requested item, so the caller may try the next source."""


class UnknownCollectionError(NotFoundError):
    """No source has any version of a collection."""
