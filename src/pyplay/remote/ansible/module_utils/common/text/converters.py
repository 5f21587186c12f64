"""Convert between text and bytes.

`errors` is one of Python's error handlers, or `surrogate_or_strict`, `surrogate_or_replace` or
`surrogate_then_replace`. All three of these represent undecodable bytes as surrogates.

`nonstring` says what to do with a value that is neither text nor bytes: `simplerepr` applies `str`, `passthru` returns
it unchanged, `empty` returns an empty string, and `strict` raises TypeError.
"""

import datetime
import json

HAS_SURROGATEESCAPE = True
_SURROGATE_HANDLERS = ("surrogate_or_strict", "surrogate_or_replace", "surrogate_then_replace")


def _handler(errors):
    return "surrogateescape" if errors is None or errors in _SURROGATE_HANDLERS else errors


def _convert_nonstring(value, nonstring):
    """Convert a value that is neither text nor bytes to text, or return it unchanged for `passthru`."""
    if nonstring == "simplerepr":
        try:
            return str(value)
        except UnicodeError:
            return repr(value)
    if nonstring == "passthru":
        return value
    if nonstring == "empty":
        return ""
    if nonstring == "strict":
        raise TypeError("%r is neither text nor bytes" % (value,))
    raise TypeError("nonstring must be simplerepr, passthru, empty or strict, not %r" % (nonstring,))


def to_bytes(obj, encoding="utf-8", errors=None, nonstring="simplerepr"):
    """Return `obj` as bytes."""
    if isinstance(obj, bytes):
        return obj
    if not isinstance(obj, str):
        obj = _convert_nonstring(obj, nonstring)
        if not isinstance(obj, str):
            return obj
    try:
        return obj.encode(encoding, _handler(errors))
    except UnicodeEncodeError:
        if errors not in ("surrogate_or_replace", "surrogate_then_replace", None):
            raise
        return obj.encode("utf-8", "surrogateescape").decode("utf-8", "replace").encode(encoding, "replace")


def to_text(obj, encoding="utf-8", errors=None, nonstring="simplerepr"):
    """Return `obj` as text."""
    if isinstance(obj, str):
        return obj
    if isinstance(obj, (bytes, bytearray)):
        return bytes(obj).decode(encoding, _handler(errors))
    return _convert_nonstring(obj, nonstring)


to_native = to_text


def container_to_bytes(d, encoding="utf-8", errors="surrogate_or_strict"):
    """Return a copy of `d` in which all strings, however deeply nested, are encoded to bytes."""
    return _walk(d, str, lambda text: to_bytes(text, encoding, errors))


def container_to_text(d, encoding="utf-8", errors="surrogate_or_strict"):
    """Return a copy of `d` in which all bytes, however deeply nested, are decoded to strings."""
    return _walk(d, bytes, lambda data: to_text(data, encoding, errors))


def _walk(value, kind, convert):
    """Return a copy of `value` in which `convert` is applied to every nested key and item of the type `kind`."""
    if isinstance(value, kind):
        return convert(value)
    if isinstance(value, dict):
        return {_walk(key, kind, convert): _walk(item, kind, convert) for key, item in value.items()}
    if isinstance(value, (list, tuple)):
        return type(value)([_walk(item, kind, convert) for item in value])
    return value


json_dict_unicode_to_bytes = container_to_bytes
json_dict_bytes_to_unicode = container_to_text


def _json_default(value):
    """Return a JSON-compatible substitute for `value`."""
    if isinstance(value, (datetime.date, datetime.time)):
        return value.isoformat()
    if isinstance(value, (bytes, bytearray)):
        return to_text(value)
    if hasattr(value, "keys"):
        return {key: value[key] for key in value}
    if hasattr(value, "__iter__"):
        return list(value)
    raise TypeError("cannot convert %r to JSON" % (value,))


def jsonify(data, **kwargs):
    """Return `data` as JSON text; `kwargs` are passed to json.dumps."""
    return json.dumps(data, default=_json_default, **kwargs)
