"""Format timestamps for the JSON reporters."""

from __future__ import annotations

from datetime import UTC, datetime


def utc_text(time: float) -> str:
    """Return seconds since the epoch as `2026-01-31T12:00:00.000000Z`."""
    return datetime.fromtimestamp(time, UTC).strftime("%Y-%m-%dT%H:%M:%S.%fZ")
