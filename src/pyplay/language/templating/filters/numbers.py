"""Filters on numbers: human-readable sizes such as `1.5 GB` and `10K`, logarithm, power, root."""

import math
import re
from typing import Any

from pyplay.language.templating.effects import pure
from pyplay.language.templating.filters.errors import FilterError
from pyplay.language.templating.filters.plain import short_repr

#: Powers of 1024 by their letter, largest first.
UNITS = {letter: 1024**power for power, letter in reversed(list(enumerate("BKMGTPEZY")))}

_NAMES = dict(zip("YZEPTGMKB", ("yotta", "zetta", "exa", "peta", "tera", "giga", "mega", "kilo", ""), strict=True))
_SIZE = re.compile(r"(\d+(?:\.\d+)?|\.\d+)\s*([A-Za-z]+)?", re.ASCII)


@pure
def human_readable(size: Any, isbits: Any = False, unit: str | None = None) -> str:  # noqa: FBT002
    """Return a number of bytes as text, such as `1.43 MB`.

    The largest unit that fits is used, unless `unit` is given. If `isbits` is true, the number counts bits.
    """
    if not isinstance(size, (int, float)):
        raise FilterError(
            f"failed on bad input: {short_repr(size)} is not a number", help="size | int | human_readable"
        )
    for letter, factor in UNITS.items():
        if (unit is None and size >= factor) or (unit is not None and unit.upper() == letter):
            break
    else:
        letter, factor = "B", 1
    if letter == "B":
        return f"{size:.2f} {'bits' if isbits else 'Bytes'}"
    return f"{size / factor:.2f} {letter}{'b' if isbits else 'B'}"


@pure
def human_to_bytes(size: Any, default_unit: str | None = None, isbits: Any = False) -> int:  # noqa: FBT002
    """Return the number of bytes that a text such as `10K`, `1.5 GB` or `1 megabyte` means (powers of 1024).

    A text without a unit is in `default_unit`, or else in bytes. If `isbits` is true, the text is a size such as `10Mb`
    or `1 megabit`, and the result is in bits.
    """
    match = _SIZE.fullmatch(str(size))
    if match is None:
        raise FilterError(
            f"can't interpret {short_repr(size)} as a size", help="write a number and a unit, such as 1.5G"
        )
    unit = match[2] or default_unit
    number = float(match[1])
    return round(number * (_factor(str(unit), size, bits=bool(isbits)) if unit else 1))


def _factor(unit: str, size: Any, *, bits: bool) -> int:
    letter = unit[0].upper()
    if letter not in UNITS:
        raise FilterError(f"{short_repr(size)}: unknown unit {unit}", help=f"one of {', '.join(UNITS)}")
    word, short = ("bit", "b") if bits else ("byte", "B")
    if len(unit) == 1 or unit.lower() == _NAMES[letter] + word or unit[1:] == (short if letter != "B" else None):
        return UNITS[letter]
    raise FilterError(
        f"{short_repr(size)}: unknown unit {unit}",
        help=f"{letter}{short if letter != 'B' else ''} or {letter}",
    )


@pure
def log(value: Any, base: Any = math.e) -> float:
    """Return the logarithm of a number to `base`, which defaults to e."""
    try:
        return math.log10(value) if base == 10 else math.log(value, base)
    except (TypeError, ValueError, ZeroDivisionError) as error:
        raise _filter_error(error, value) from error


@pure
def power(value: Any, exponent: Any) -> float:
    """Return a number raised to `exponent`."""
    try:
        return math.pow(value, exponent)
    except (TypeError, ValueError, OverflowError) as error:
        raise _filter_error(error, value) from error


@pure
def root(value: Any, base: Any = 2) -> float:
    """Return the square root of a number, or its n-th root if `base` is n."""
    try:
        return math.sqrt(value) if base == 2 else math.pow(value, 1.0 / float(base))
    except (TypeError, ValueError, ZeroDivisionError, OverflowError) as error:
        raise _filter_error(error, value) from error


def _filter_error(error: Exception, value: Any) -> FilterError:
    if isinstance(error, TypeError):
        advice = "convert the string to a number first: value | float" if isinstance(value, str) else ""
        return FilterError(f"can only be used on numbers: {error}", help=advice)
    return FilterError(f"{error}")
