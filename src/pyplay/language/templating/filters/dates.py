"""Filters on dates and times."""

import re
import time
from datetime import UTC, datetime
from typing import Any

from pyplay.base.source import inputs
from pyplay.language.templating.effects import Reads, effects, pure
from pyplay.language.templating.filters.errors import FilterError
from pyplay.language.templating.filters.plain import short_repr, type_name
lazy from pyplay.remote.module_utils.older_python import restore


@effects(Reads.CLOCK)
def strftime(string_format: Any, second: Any = None, utc: Any = False) -> str:  # noqa: FBT002
    """Format a time with a pattern such as `%Y-%m-%d`.

    The time is now, or `second` seconds after 1970. It is local time unless `utc` is true.
    """
    if not isinstance(string_format, str):
        raise FilterError(f"needs a format, not {type_name(string_format)}")
    return inputs.answer(("clock", string_format, second, utc), lambda: _format_time(string_format, second, utc))


def _format_time(string_format: str, second: Any, utc: Any) -> str:
    try:
        seconds = None if second is None else float(second)
        moment = datetime.fromtimestamp(time.time() if seconds is None else seconds, UTC if utc else None)
    except (TypeError, ValueError, OverflowError, OSError) as error:
        raise FilterError(
            f"Invalid value for epoch value: {short_repr(second)} is not a number of seconds since 1970"
        ) from error
    return moment.strftime(re.sub(r"(%%)|%:z", lambda match: match[1] or _offset(moment), string_format))


def _offset(moment: datetime) -> str:
    """Return the UTC offset with a colon, for `%:z`, which Python leaves empty for local time."""
    return moment.astimezone(moment.tzinfo).strftime("%:z")


@pure
def to_datetime(value: Any, format: str = "%Y-%m-%d %H:%M:%S") -> datetime:  # noqa: A002  # the documented name
    """Parse a string with `format` into a datetime, whose parts can be read and which can be subtracted."""
    if not isinstance(value, str):
        raise FilterError(f"needs a string, not {type_name(value)}")
    restore(["_strptime"])  # for formats without a year
    try:
        return datetime.strptime(value, format)  # noqa: DTZ007  # as documented: no zone unless the format has one
    except ValueError as error:
        raise FilterError(
            f"{short_repr(value)} does not match the format {format!r}", help="specify the format"
        ) from error
