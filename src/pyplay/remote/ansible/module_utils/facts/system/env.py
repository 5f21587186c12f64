"""Facts about the environment."""

from .._setup import SetupCollector


class EnvFactCollector(SetupCollector, source="env"):
    """Collects the facts of the subset `env`."""
