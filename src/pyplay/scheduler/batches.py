"""Order a play's hosts and split them into batches according to `serial`."""

from __future__ import annotations

import re
from typing import TYPE_CHECKING, Any

from pyplay.base.diagnostics.errors import PlaybookError
from pyplay.base.source import inputs
from pyplay.base.source.text import origin_of

if TYPE_CHECKING:
    from collections.abc import Iterator, Sequence

    from pyplay.base.diagnostics.model import Origin

ORDERS = ("inventory", "reverse_inventory", "sorted", "reverse_sorted", "shuffle")
"""The valid values of `order`."""

_PERCENT = r"\s*(\d+(?:\.\d+)?)\s*%\s*"


def order_hosts(hosts: Sequence[str], order: Any) -> list[str]:
    """Return `hosts` sorted as the play's `order` keyword demands. `hosts` must be in inventory order.

    Raises PlaybookError for an unknown order.
    """
    if order in (None, "inventory"):
        return list(hosts)
    if order == "reverse_inventory":
        return list(reversed(hosts))
    if order in ("sorted", "reverse_sorted"):
        return sorted(hosts, reverse=order == "reverse_sorted")
    if order == "shuffle":
        return inputs.random_source("order", hosts).sample(hosts, len(hosts))
    raise PlaybookError.of("bad-order", f"unknown order: {order}", origin_of(order), help="one of " + ", ".join(ORDERS))


def batches(hosts: Sequence[str], serial: Sequence[Any], origin: Origin | None = None) -> Iterator[list[str]]:
    """Split `hosts` into batches. `serial` holds the rendered sizes, as numbers or as percentages of all hosts.

    The last size repeats: `[1, 2]` splits five hosts into batches of 1, 2 and 2. A size of 0 or less takes all
    remaining hosts, and so does an empty `serial`.
    Raises PlaybookError for an invalid size.
    """
    sizes = [batch_size(size, len(hosts), origin) for size in serial]
    start, number = 0, 0
    while start < len(hosts):
        size = sizes[min(number, len(sizes) - 1)] if sizes else 0
        end = start + size if size > 0 else len(hosts)
        yield list(hosts[start:end])
        start, number = end, number + 1


def batch_size(size: Any, total: int, origin: Origin | None = None) -> int:
    """Convert a `serial` value to a host count. Percentages are rounded down, to at least one host."""
    if isinstance(size, int):
        return int(size)
    text = str(size)
    if percent := re.fullmatch(_PERCENT, text):
        return max(1, int(total * float(percent[1]) / 100))
    try:
        return int(text)
    except ValueError:
        message = f"serial is neither a number nor a percentage: {text}"
        raise PlaybookError.of("bad-serial", message, origin_of(size) or origin) from None
