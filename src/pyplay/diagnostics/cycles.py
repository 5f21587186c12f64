"""Format cycles: the chain of names, and where each refers to the next."""

from __future__ import annotations

from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from collections.abc import Sequence

    from pyplay.diagnostics.model import Origin


def format_cycle(names: Sequence[str]) -> str:
    """Return `a → b → a`."""
    return " → ".join(names)


def cycle_notes(names: Sequence[str], origins: Sequence[Origin | None]) -> tuple[str, ...]:
    """Return a note for each step of `names`. `origins` holds the place where each refers to the next."""
    steps = zip(names, names[1:], origins, strict=False)
    return tuple(f"{first} refers to {second} at {origin}" for first, second, origin in steps if origin is not None)
