"""Sizes as text."""

from pyplay.language.templating.filters.registry import FILTERS

bytes_to_human, human_to_bytes = FILTERS["human_readable"], FILTERS["human_to_bytes"]
