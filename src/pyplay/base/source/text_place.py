"""Locate an option within a free-form string such as `file: path=/a state=file`, so that an error can point at it.

The parser records only where the whole string starts. To find the option's column, its line is read again from the
file.
"""

from collections.abc import Mapping
from typing import Any

from pyplay.base.diagnostics.model import Origin
from pyplay.base.source import diagnostic_text
from pyplay.base.source.splitter import UnbalancedError, split_spans
from pyplay.base.source.text import origin_of


def name_place(key: str, args: Mapping[Any, Any], origins: Mapping[Any, Origin]) -> tuple[Origin | None, int]:
    """Return the origin and length of the option name `key` in `args`. The length is 0 if it is unknown.

    `origins` holds each option's origin, which for a free-form option is the start of the whole string. If `key` is not
    in `origins`, the returned origin is None.
    """
    origin = origins.get(key)
    if origin is not None and origin == origin_of(args.get(key)):  # only free-form keys share their value's origin
        return place_in_text(origin, key, None)
    return origin, len(key) if origin else 0


def place_in_text(origin: Origin, key: str, value: str | None) -> tuple[Origin, int]:
    """Return the origin and length of the option name `key` in the free-form string that starts at `origin`.

    If `value` is given, locate the option's value instead of its name. If the option is not on the string's first line,
    return `origin` and a length of 0.
    """
    rest = (diagnostic_text.source_line(origin) or "")[origin.column - 1 :]
    try:
        start = next((start for start, _ in split_spans(rest) if rest.startswith(f"{key}=", start)), None)
    except UnbalancedError:
        start = None
    if start is None:
        return origin, 0
    target = key if value is None else value
    start += 0 if value is None else len(key) + 1
    place = Origin(origin.path, origin.line, origin.column + start)
    return place, len(target) if rest.startswith(target, start) else 0
