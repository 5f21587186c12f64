"""Read and write JSON on a host without importing `json`. Python 3.6 and up.

`json` imports `re`, `enum` and more. That takes 6 ms, as long as Python needs to start. This module uses the C
extension `_json` directly, and falls back to `json` if the extension is missing or rejects the input.
"""

try:
    from _json import encode_basestring_ascii, make_encoder, make_scanner
except ImportError:
    encode_basestring_ascii = make_encoder = make_scanner = None

BLANKS = " \t\n\r"


class _DecoderSettings:
    """The decoder attributes that `_json` requires."""

    strict = True
    object_hook = None
    object_pairs_hook = None
    array_hook = None
    parse_float = float
    parse_int = int
    parse_constant = float  # NaN, Infinity and -Infinity


def read(text: str) -> object:
    """Return the value that JSON text holds, as `json.loads` does. Raises ValueError."""
    try:
        stripped = text.strip(BLANKS)
        value, end = make_scanner(_DecoderSettings)(stripped, 0)
        if end == len(stripped):
            return value
    except (StopIteration, TypeError, AttributeError):
        pass
    import json  # noqa: PLC0415  # for its error message

    return json.loads(text)


def _refuse(value: object) -> object:
    raise TypeError("Object of type %s is not JSON serializable" % type(value).__name__)


def write(value: object, default: object = _refuse) -> str:
    """Return a value as JSON text, as `json.dumps` does. `default` converts unsupported values."""
    try:
        encoder = make_encoder({}, default, encode_basestring_ascii, None, ": ", ", ", False, False, True)
    except TypeError:
        import json  # noqa: PLC0415  # `_json` is missing, or has a different signature

        return json.dumps(value, default=default)
    return "".join(encoder(value, 0))
