"""Shorten a text for a message, so that the reader can tell that it was cut. Mask secrets first."""

from itertools import takewhile


def shorten(text: str, limit: int) -> str:
    """Return `text`, or its beginning and an ellipsis if it has more than `limit` characters."""
    return text if len(text) <= limit else text[: limit - 1] + "…"


def common_start(first: str, second: str) -> str:
    """Return the longest text with which both texts start."""
    return first[: sum(takewhile(bool, map(str.__eq__, first, second, strict=False)))]
