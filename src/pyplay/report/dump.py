"""Format result values as JSON."""

import json
import re
from collections.abc import Iterable
from datetime import date, datetime, time
from itertools import chain
from json.encoder import encode_basestring
from typing import Any, cast

from pyplay.base.source.shapes import is_map

_JSON_LITERALS: dict[Any, str] = {True: "true", False: "false", None: "null"}
_UNSAFE = "[\x80-\x9f\u2028\u2029\ud800-\udfff]"
_FLAT_TYPES = frozenset({str, bool, type(None)})
_CONTAINERS: Any = (dict, list, tuple)
_MAX_INDENTED_WEIGHT = 4_000_000
_MAX_DECIMAL_BITS = 4096  # longer numbers are shown in hexadecimal, because Python limits conversion to decimal


def dump(value: Any, *, indent: int | None = None, separators: tuple[str, str] | None = None) -> str:
    """Return `value` as JSON with sorted keys. Types that JSON lacks become strings; dates and times use ISO format.

    A huge value is not indented, since indentation can multiply the time and the size by its depth.
    """
    if indent and separators is None and type(value) is dict and value:
        flat = _dump_flat(cast("dict[Any, Any]", value), " " * indent)
        if flat is not None:
            return flat
    indent = indent and indent_for(value, indent)
    form: dict[str, Any] = {"sort_keys": True, "indent": indent, "separators": separators, "ensure_ascii": False}
    try:
        return json.dumps(value, default=_to_text, **form)
    except TypeError, ValueError:  # mixed key types cannot be sorted, and 5,000-digit numbers cannot be written
        return json.dumps(make_serializable(value), default=_to_text, **form)


def indent_for(value: Any, indent: int) -> int | None:
    """Return `indent`, or None if `value` is too large to be indented."""
    return None if is_heavier(value, _MAX_INDENTED_WEIGHT) else indent


def is_heavier(value: Any, limit: int) -> bool:
    """Whether the depths of all members of `value` add up to more than `limit`."""
    containers, depth = _containers_in([value]), 1
    while containers:
        limit -= depth * sum(map(len, containers))
        if limit < 0:
            return True
        members = chain.from_iterable(each.values() if is_map(each) else each for each in containers)
        containers, depth = _containers_in(members), depth + 1
    return False


def _containers_in(values: Iterable[Any]) -> list[Any]:
    return [value for value in values if isinstance(value, _CONTAINERS)]


def dump_utf8(value: Any, *, indent: int | None = None, separators: tuple[str, str] | None = None) -> str:
    """Return `value` as `dump` does, in valid UTF-8 that is safe to show and to split into lines.

    Lone surrogates, control characters and line separators become JSON escapes.
    """
    text = dump(value, indent=indent, separators=separators)
    return text if text.isascii() else re.sub(_UNSAFE, lambda match: f"\\u{ord(match[0]):04x}", text)


def _dump_flat(value: dict[Any, Any], indent: str) -> str | None:
    """Format a mapping of strings, booleans and None, as most `debug` results are. Return None for any other mapping.

    This is a fast path. With `indent`, the `json` module uses its pure-Python encoder, which is five times slower.
    """
    if not all(type(key) is str and type(item) in _FLAT_TYPES for key, item in value.items()):
        return None
    texts = [
        (key, encode_basestring(item) if type(item) is str else _JSON_LITERALS[item]) for key, item in value.items()
    ]
    lines = [f"{indent}{encode_basestring(key)}: {text}" for key, text in sorted(texts)]
    return "{\n" + ",\n".join(lines) + "\n}"


def make_serializable(value: Any) -> Any:
    """Return a copy of `value` in which all keys are strings, and all values have types that YAML can represent.

    JSON can represent the same types, except for dates.
    """
    if isinstance(value, dict):
        return {str(key): make_serializable(item) for key, item in value.items()}  # pyright: ignore[reportUnknownVariableType, reportUnknownArgumentType]  # any JSON-like value
    if isinstance(value, list | tuple):
        return [make_serializable(item) for item in value]  # pyright: ignore[reportUnknownVariableType]  # any JSON-like value
    if value is None or isinstance(value, bool | float) or type(value) in (date, datetime):
        return value
    if isinstance(value, int):
        return hex(value) if value.bit_length() > _MAX_DECIMAL_BITS else int(value)
    return _to_text(value)


def _to_text(value: object) -> str:
    """Return a non-JSON value as a string; dates and times use ISO format, as in ansible-core."""
    return value.isoformat() if isinstance(value, date | time) else str(value)
