"""Which facts are injected as variables under their own names."""

from __future__ import annotations

from functools import lru_cache

from pyplay.source.reads import NAME_CACHE_SIZE, may_be_fact
from pyplay.variables.magic import FALLBACKS, HOST_MAGIC, MAGIC

_OURS = MAGIC.keys() | HOST_MAGIC.keys() | FALLBACKS.keys()


@lru_cache(NAME_CACHE_SIZE)
def may_be_injected(name: str) -> bool:
    """Whether a fact may be injected as a variable: never if pyplay defines that name or reads it as an option."""
    return name not in _OURS and may_be_fact(name)
