"""Filters on numbers: logarithm, power, root."""

from __future__ import annotations

import math
from typing import Any

from pyplay.templating.filters.errors import FilterError


def log(value: Any, base: Any = math.e) -> float:
    """Return the logarithm of a number to `base`, which defaults to e."""
    try:
        return math.log10(value) if base == 10 else math.log(value, base)
    except (TypeError, ValueError, ZeroDivisionError) as error:
        raise _filter_error(error, value) from error


def power(value: Any, exponent: Any) -> float:
    """Return a number raised to `exponent`."""
    try:
        return math.pow(value, exponent)
    except (TypeError, ValueError, OverflowError) as error:
        raise _filter_error(error, value) from error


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
