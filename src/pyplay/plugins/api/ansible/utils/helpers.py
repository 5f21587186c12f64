"""Lists and percentages."""

from typing import Any


def deduplicate_list(original_list: Any) -> list[Any]:
    """Return the list without duplicates, keeping the first occurrence of each item."""
    return list(dict.fromkeys(original_list))


def pct_to_int(value: Any, num_items: int, min_value: int = 1) -> int:
    """Convert `value` to an integer.

    A percentage such as "30%" refers to `num_items`; if that gives 0, use `min_value`.
    """
    if str(value).endswith("%"):
        return int(float(value[:-1]) * num_items / 100) or min_value
    return int(value)
