"""Fully qualified names of plugins."""

from __future__ import annotations

from typing import TYPE_CHECKING

from pyplay.base.source.prefixes import CORE_PREFIXES

if TYPE_CHECKING:
    from collections.abc import Iterable


def add_internal_fqcns(names: Iterable[str]) -> list[str]:
    """Return each name bare, and with `ansible.builtin.` and `ansible.legacy.` before it."""
    return [prefix + name for name in names for prefix in ("", *CORE_PREFIXES) if not (prefix and "." in name)]
