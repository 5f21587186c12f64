"""Facts about the current user."""

from .._setup import SetupCollector


class UserFactCollector(SetupCollector, source="user"):
    """Collects the facts of the subset `user`."""
