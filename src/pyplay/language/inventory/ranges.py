"""Parse the host names in inventories: expand ranges such as `web[1:3]`, and split off ports.

Source: Ansible user guide, "Adding ranges of hosts" and "Non-standard SSH ports".
"""

import re
from collections.abc import Iterator
from contextlib import suppress
from math import prod
lazy from ipaddress import AddressValueError, IPv6Address

from pyplay.base.source import limits

MAX_NAMES = 100_000
"""The maximum size of a host range. A larger range is probably a typo, and could exhaust memory."""

_MAX_DIGITS = 18
_LETTERS = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ"  # avoids importing `string`
_RANGE = r"\[([^\[\]]*)\]"
_NUMERIC_END = r":\d+\]"
_LINE_WITH_RANGE = r"""(?m)^[ \t"']*+([\w.-]*+\[\w*+:[\w.:\[\]-]++)"""
_BRACKETED = r"\[([^\[\]]+)\](?::(\d{1,18}))?\Z"
_WITH_PORT = r"((?:[^:\[\]]|\[[^\[\]]*\])+):(\d{1,18})\Z"


class HostRangeError(ValueError):
    """A malformed host range. `text` is the offending part of the host name, and `code` the diagnostic code."""

    def __init__(self, message: str, text: str, code: str = "host-range") -> None:
        self.text, self.code = text, code
        super().__init__(message)


def is_ipv6(text: str) -> bool:
    """Whether `text` is a bare IPv6 address (a zone such as `%eth0` included)."""
    if text.count(":") < 2:
        return False
    try:
        IPv6Address(text)
    except AddressValueError:
        return False
    return True


def split_port(text: str) -> tuple[str, int | None]:
    """Split `text` into the host name (with any ranges) and the port, or None if there is no port.

    `host:22`, `host[1:3]:22` and `[2001:db8::1]:22` have ports; a bare `2001:db8::1` has none.
    """
    if ":" not in text:
        return text, None
    bracketed = re.match(_BRACKETED, text)
    if bracketed and is_ipv6(bracketed[1]):
        return bracketed[1], int(bracketed[2]) if bracketed[2] else None
    with_port = re.match(_WITH_PORT, text)
    if with_port:
        return with_port[1], int(with_port[2])
    return text, None


def expand_range(text: str) -> list[str]:
    """Return the names that `text` expands to: `web[01:03]` gives web01, web02, web03.

    If a name has several ranges, every combination is returned. The last range varies fastest.
    Raises HostRangeError if a range is invalid, or if there would be more than `MAX_NAMES` names.
    """
    if "[" not in text:
        return [text]
    names = [""]
    position = 0
    for match in re.finditer(_RANGE, text):
        before = text[position : match.start()]
        if "[" in before or "]" in before:
            break
        values = _range_values(match[1])
        if len(names) * len(values) > MAX_NAMES:
            raise HostRangeError(
                f"a host range expands to at least {len(names) * len(values):,} names, but the limit is "
                f"{MAX_NAMES:,}; correct its end, or split it into several ranges",
                text,
                limits.EXCEEDED,
            )
        endings = [before + step for step in values]
        names = [name + ending for name in names for ending in endings]
        position = match.end()
    rest = text[position:]
    if "[" in rest:
        raise HostRangeError("unclosed bracket in a host range", text)
    return [name + rest for name in names]


def count_range_names(text: str) -> int:
    """Return how many names the ranges at the start of the lines of `text` expand to, without expanding them.

    A name that is repeated counts once, and one that `expand_range` would refuse not at all.
    """
    total = 0
    for name in set(re.findall(_LINE_WITH_RANGE, text)) if re.search(_NUMERIC_END, text) else ():
        with suppress(HostRangeError):
            count = prod(len(_range_values(inner)) for inner in re.findall(_RANGE, name))
            total += count if count <= MAX_NAMES else 0
    return total


def _range_values(inner: str) -> list[str] | _PaddedNumbers:
    """Return the values of the range `begin:end` or `begin:end:step`."""
    bounds = inner.split(":")
    if len(bounds) not in (2, 3):
        raise HostRangeError("a host range must have the form [begin:end] or [begin:end:step]", f"[{inner}]")
    begin, end = bounds[0] or "0", bounds[1]
    if not end:
        raise HostRangeError("a host range needs an end", f"[{inner}]")
    step = _parse_step(bounds[2], inner) if len(bounds) == 3 and bounds[2] else 1
    if begin.isdecimal() and end.isdecimal():
        return _numbers(begin, end, step, inner)
    if len(begin) == 1 and len(end) == 1 and begin in _LETTERS and end in _LETTERS:
        first, last = _LETTERS.index(begin), _LETTERS.index(end)
        if first > last:
            raise HostRangeError("a host range must begin before it ends", f"[{inner}]")
        return list(_LETTERS[first : last + 1 : step])
    raise HostRangeError("both ends of a host range must be numbers, or both letters", f"[{inner}]")


def _parse_step(text: str, inner: str) -> int:
    """Return the step of a range, 1 or more."""
    if not text.isdecimal() or len(text) > _MAX_DIGITS or int(text) == 0:
        raise HostRangeError("the step of a host range must be a positive integer", f"[{inner}]")
    return int(text)


def _numbers(begin: str, end: str, step: int, inner: str) -> _PaddedNumbers:
    """Count from `begin` to `end` inclusive; a leading zero pads all numbers to that width."""
    width = 0
    if len(begin) > 1 and begin.startswith("0"):
        width = len(begin)
        if len(end) != width:
            raise HostRangeError("with leading zeros, both ends of a host range need the same width", f"[{inner}]")
    if len(begin) > _MAX_DIGITS or len(end) > _MAX_DIGITS:
        raise HostRangeError(f"the numbers in a host range can have at most {_MAX_DIGITS} digits", f"[{inner}]")
    return _PaddedNumbers(range(int(begin), int(end) + 1, step), width)


class _PaddedNumbers:
    """Fixed-width number strings, generated on demand."""

    def __init__(self, numbers: range, width: int) -> None:
        self._numbers, self._width = numbers, width

    def __len__(self) -> int:
        return len(self._numbers)

    def __iter__(self) -> Iterator[str]:
        width = self._width
        return (str(number).zfill(width) for number in self._numbers)


def expand_host(text: str) -> tuple[list[str], int | None]:
    """Return the host names that `text` expands to, and the port if `text` has one. Raises HostRangeError."""
    name, port = split_port(text)
    return expand_range(name), port
