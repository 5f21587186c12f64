"""Shorten a text for a message, so that the reader can tell that it was cut. Mask secrets first."""

from __future__ import annotations


def shorten(text: str, limit: int) -> str:
    """Return `text`, or its beginning and an ellipsis if it has more than `limit` characters."""
    return text if len(text) <= limit else text[: limit - 1] + "…"
