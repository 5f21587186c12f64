"""What the live view shows, as values that do not need rich."""

from __future__ import annotations

from pyplay.base.dataclass import dataclass


@dataclass(frozen=True, slots=True)
class Row:
    """One line of the view. In a narrow terminal the bar goes first, then `name` is cut, then `detail`, then `head`.

    Attributes:
        head: Counts and times.
        bar: The work done and the whole work, if they are known.
        style: A style of rich, for all but the bar.
    """

    head: str
    name: str = ""
    detail: str = ""
    bar: tuple[int, int] | None = None
    style: str = ""


def format_duration(seconds: float) -> str:
    """Return seconds as `0:07` or `1:02:03`."""
    minutes, rest = divmod(max(0, int(seconds)), 60)
    hours, minutes = divmod(minutes, 60)
    return f"{hours}:{minutes:02}:{rest:02}" if hours else f"{minutes}:{rest:02}"


def format_transfer(done: int, total: int | None) -> str:
    """Return bytes as `1.5 of 20.0 MB`, or as `1.5 MB` if the total is unknown."""
    return f"{done / 1e6:.1f} of {total / 1e6:.1f} MB" if total else f"{done / 1e6:.1f} MB"
