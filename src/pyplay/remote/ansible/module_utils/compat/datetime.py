"""Timezone-aware datetimes in UTC."""

import datetime as dt

UTC = dt.timezone.utc
HAS_TZINFO = True


def utcnow():
    """Return the current time."""
    return dt.datetime.now(UTC)


def utcfromtimestamp(timestamp):
    """Convert a Unix timestamp to a datetime."""
    return dt.datetime.fromtimestamp(timestamp, UTC)
