"""Parse and format human-readable sizes, such as `1.5 GB`."""

import re

SIZE_RANGES = {unit: 1 << power * 10 for power, unit in enumerate(("", "K", "M", "G", "T", "P", "E", "Z", "Y")) if unit}
SIZE_RANGES["B"] = 1
_ORDERED = sorted(SIZE_RANGES.items(), key=lambda pair: -pair[1])
_NAMES = {
    "K": "kilo", "M": "mega", "G": "giga", "T": "tera", "P": "peta", "E": "exa", "Z": "zetta", "Y": "yotta"
}  # fmt: skip
VALID_UNITS = {"B": (("byte", "B"), ("bit", "b"))}
VALID_UNITS.update({unit: ((name + "byte", unit + "B"), (name + "bit", unit + "b")) for unit, name in _NAMES.items()})


def lenient_lowercase(lst):
    """Return the list with its strings in lower case. Other items are left unchanged."""
    return [item.lower() if hasattr(item, "lower") else item for item in lst]


def human_to_bytes(number, default_unit=None, isbits=False):
    """Convert a size such as `10`, `5K` or `1.5 GB` to a number. Units are powers of 1024. Raises ValueError.

    If `isbits` is true, the size is in bits, such as `5Kb`.
    """
    match = re.match(r"\s*([\d.]+)\s*([A-Za-z]*)\s*$", str(number), re.ASCII)
    if match is None:
        raise ValueError("%r is not a valid size" % (number,))
    try:
        amount = float(match.group(1))
    except ValueError:
        raise ValueError("%r is not a number in %r" % (match.group(1), number)) from None
    unit = match.group(2) or default_unit
    if not unit:
        return int(round(amount))  # noqa: RUF046
    letter = unit[0].upper()
    if letter not in SIZE_RANGES:
        known = ", ".join(key for key, _ in _ORDERED)
        raise ValueError("%r has the unknown unit %r; the units are %s" % (number, unit, known))
    _check_unit(unit, letter, isbits, number)
    return int(round(amount * SIZE_RANGES[letter]))  # noqa: RUF046


def _check_unit(unit, letter, isbits, number):
    """Raise ValueError if `unit` is a unit of bits when bytes are expected, or the other way round."""
    symbol, word = ("b", "bit") if isbits else ("B", "byte")
    long_name = _NAMES.get(letter, "") + word
    if (
        len(unit) > 1
        and unit != letter + symbol
        and unit.lower() not in (long_name, long_name + "s")[: 2 if letter != "B" else 1]
    ):
        raise ValueError("%r is not a size in %ss: expected the unit %s%s" % (number, word, letter, symbol))


def bytes_to_human(size, isbits=False, unit=None):
    """Format a size, as in `2.00 KB`. `unit` defaults to the largest unit in which the number is at least 1."""
    base, suffix = ("bits", "b") if isbits else ("Bytes", "B")
    for letter, limit in _ORDERED:  # the code below uses the values at which the loop stops
        if (unit is None and size >= limit) or (unit is not None and unit.upper() == letter[0]):
            break
    word = base if limit == 1 else letter + suffix
    return "%.2f %s" % (size / limit, word)
