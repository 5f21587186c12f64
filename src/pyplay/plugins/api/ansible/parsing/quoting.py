"""Quotes around text."""

from pyplay.base.source.splitter import unquote


def is_quoted(data: str) -> bool:
    """Whether a string is enclosed in quotes."""
    return unquote(data) != data
