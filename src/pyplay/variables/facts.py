"""Decide which facts may also be read as top-level variables (`inject_facts_as_vars`).

Facts come from the host, so they must not be able to replace variables such as `ansible_connection`.
"""

from __future__ import annotations

from functools import lru_cache

from pyplay.source.reads import NAME_CACHE_SIZE, may_be_fact
from pyplay.variables.magic import FALLBACKS, HOST_MAGIC, MAGIC

_MAGIC_NAMES = MAGIC.keys() | HOST_MAGIC.keys() | FALLBACKS.keys()


@lru_cache(NAME_CACHE_SIZE)
def may_be_injected(name: str) -> bool:
    """Whether the fact `name` may also be a variable.

    This is false for magic variables, and for most that pyplay reads.
    """
    return name not in _MAGIC_NAMES and may_be_fact(name)
