"""Format dependency cycles for error messages, such as roles or files that import each other."""

from collections.abc import Sequence

lazy from pyplay.base.diagnostics.model import Origin


def format_cycle(names: Sequence[str]) -> str:
    """Join the names with arrows: `["a", "b", "a"]` becomes `a → b → a`."""
    return " → ".join(names)


def cycle_notes(names: Sequence[str], origins: Sequence[Origin | None]) -> tuple[str, ...]:
    """Return a note such as `a refers to b at site.yml:3` for each step of a cycle.

    `origins[i]` is where `names[i]` refers to `names[i + 1]`. Steps whose origin is None are left out.
    """
    steps = zip(names, names[1:], origins, strict=False)
    return tuple(f"{first} refers to {second} at {origin}" for first, second, origin in steps if origin is not None)
