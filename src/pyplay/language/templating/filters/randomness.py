"""Random filters. With a `seed` they give the same result every time, for idempotent plays."""

from collections.abc import Sequence
from random import Random
from typing import Any

from pyplay.base.source import inputs
from pyplay.language.templating.effects import Reads, effects
from pyplay.language.templating.filters.errors import FilterError
from pyplay.language.templating.filters.plain import is_lazy_sequence, type_name


def _source(seed: Any, size: Any) -> Random:
    return inputs.random_source("random", size) if seed is None else Random(seed)  # noqa: S311  # a seed is for repeatable plays


@effects(Reads.RANDOM)
def random(end: Any, start: int | None = None, step: int | None = None, seed: Any = None) -> Any:
    """Return a random item of a list. Given a number, return a random integer below it.

    The integers start at `start` (0) and increase by `step`. The same `seed` always gives the same result.
    """
    source = _source(seed, end if isinstance(end, int) else None)
    try:
        if isinstance(end, int):
            return source.randrange(start or 0, end, step or 1)
        if start or step:
            raise FilterError(f"start and step can only be used with numbers, not with {type_name(end)}")
        return source.choice(_items(end))
    except (ValueError, IndexError) as error:
        raise FilterError("there is nothing to choose from") from error


def _items(value: Any) -> Sequence[Any]:
    if is_lazy_sequence(value):
        return list(value)
    if not isinstance(value, Sequence):
        raise FilterError(f"random can only be used on sequences and integers, not on {type_name(value)}")
    return value  # type: ignore[return-value]


@effects(Reads.RANDOM)
def shuffle(value: Any, seed: Any = None) -> Any:
    """Return the items of a list in random order; other values are returned unchanged."""
    try:
        items = list(value)
    except TypeError:
        return value
    _source(seed, len(items)).shuffle(items)
    return items
