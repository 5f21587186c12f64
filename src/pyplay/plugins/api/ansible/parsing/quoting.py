"""Quotes around text."""

from __future__ import annotations

from pyplay.base.source.splitter import unquote


def is_quoted(data: str) -> bool:
    """Whether a string is enclosed in quotes."""
    return unquote(data) != data
