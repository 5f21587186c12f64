"""Facts about the site, from the directory in the module's option `fact_path`."""

from .._setup import SetupCollector


class LocalFactCollector(SetupCollector, source="local"):
    """Collects the facts of the subset `local`."""
