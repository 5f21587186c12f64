"""Facts about the date and time."""

from .._setup import SetupCollector


class DateTimeFactCollector(SetupCollector, source="date_time"):
    """Collects the facts of the subset `date_time`."""
