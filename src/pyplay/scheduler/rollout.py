"""How a play goes through its hosts: in which order, in which batches, and until how many of them fail."""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from typing import Any

from pyplay.base.dataclass import dataclass
from pyplay.base.diagnostics.errors import PlaybookError
from pyplay.base.diagnostics.model import Origin
from pyplay.base.source import inputs
from pyplay.base.source.text import origin_of
from pyplay.language.playbook.model import Play
from pyplay.scheduler.render import Renderer, flattened, without_effects
lazy from pyplay.base.config.settings import Settings

ORDERS = ("inventory", "reverse_inventory", "sorted", "reverse_sorted", "shuffle")
"""The valid values of `order`."""

_PERCENT = r"\s*(\d+(?:\.\d+)?)\s*%\s*"


@dataclass(frozen=True, slots=True, kw_only=True)
class Rollout:
    """The rendered keywords that decide a play's batches. The ledger stores these fields under their names.

    Attributes:
        play: The play's address.
        hosts: The play's hosts, in the order in which they are split into batches.
        sizes: The number of hosts in each batch. The last size repeats, and 0 takes all remaining hosts. It is empty if
            the play takes all hosts at once, however many there are.
        serial: The sizes as they are written, if one is a percentage, whose size depends on `--limit`.
        throttle: The lowest `throttle` of the tasks that manage resources, or 0. Only the ledger knows it.
    """

    play: str = ""
    hosts: Sequence[str] = ()
    sizes: Sequence[int] = ()
    serial: Sequence[str] = ()
    max_fail_percentage: float | None = None
    any_errors_fatal: bool = False
    throttle: int = 0

    @property
    def is_rolling(self) -> bool:
        """Whether the play takes a limited number of hosts at a time."""
        return bool(self.sizes)

    def batches(self) -> Iterator[list[str]]:
        """Yield the hosts of each batch. For example, the sizes `[1, 2]` split five hosts into 1, 2 and 2."""
        start, number = 0, 0
        while start < len(self.hosts):
            size = self.sizes[min(number, len(self.sizes) - 1)] if self.sizes else 0
            end = start + size if size > 0 else len(self.hosts)
            yield list(self.hosts[start:end])
            start, number = end, number + 1


def rollout_of(play: Play, hosts: Sequence[str], renderer: Renderer, settings: Settings) -> Rollout:
    """Return the rollout of `play` over `hosts`, which are in order. Raises AuthorError for an invalid keyword."""
    serial = [part for raw in play.serial for part in flattened(renderer.keyword(raw, "serial"))]
    percentage = renderer.number(play.max_fail_percentage, "max_fail_percentage")
    sizes = tuple(_batch_size(size, len(hosts), play.origin) for size in serial)
    is_fatal = settings.any_errors_fatal
    if play.any_errors_fatal is not None:  # tasks render it with a host's variables, which are missing here
        is_fatal = without_effects(renderer.flag, play.any_errors_fatal, "any_errors_fatal", default=True)
    is_rolling = sizes and sizes[0] > 0 and not _is_everything(serial[0])
    has_percentage = any(re.fullmatch(_PERCENT, str(size)) for size in serial)
    return Rollout(
        play=play.address,
        hosts=hosts,
        sizes=sizes if is_rolling else (),
        serial=tuple("".join(str(size).split()) for size in serial) if is_rolling and has_percentage else (),
        max_fail_percentage=None if play.max_fail_percentage is None else percentage,
        any_errors_fatal=is_fatal,
    )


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


def _is_everything(size: Any) -> bool:
    percent = re.fullmatch(_PERCENT, str(size))
    return percent is not None and float(percent[1]) >= 100


def _batch_size(size: Any, total: int, origin: Origin | None) -> int:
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
