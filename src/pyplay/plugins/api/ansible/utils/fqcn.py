"""Fully qualified names of plugins."""

lazy from collections.abc import Iterable

from pyplay.base.source.prefixes import CORE_PREFIXES


def add_internal_fqcns(names: Iterable[str]) -> list[str]:
    """Return each name bare, and with `ansible.builtin.` and `ansible.legacy.` before it."""
    return [prefix + name for name in names for prefix in ("", *CORE_PREFIXES) if not (prefix and "." in name)]
