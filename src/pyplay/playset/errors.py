"""The exception that the playset package raises for user errors."""

from collections.abc import Callable
from dataclasses import replace

from pyplay.base.diagnostics.errors import AuthorError


class PlaysetError(AuthorError):
    """A playset is invalid, or a source that it names cannot be read."""

    def masked(self, mask: Callable[[str], str]) -> PlaysetError:
        """Return a copy with `mask` applied to all text, because the error of a template may quote a secret."""
        return PlaysetError(
            replace(
                diagnostic,
                message=mask(diagnostic.message),
                label=mask(diagnostic.label),
                help=mask(diagnostic.help),
                notes=tuple(map(mask, diagnostic.notes)),
            )
            for diagnostic in self.diagnostics
        )


def summary(error: Exception) -> str:
    """Return the first message of an error."""
    if isinstance(error, AuthorError):
        return error.diagnostics[0].message
    return str(error)
