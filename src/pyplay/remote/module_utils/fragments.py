"""Join the fragments of `assemble`, on the host or on the controller."""

import codecs


def join(fragments: "list[bytes]", delimiter: str, adds_newline: bool = False) -> bytes:
    """Return the fragments, each starting on a new line, with `delimiter` on a line of its own between them.

    The escapes of Python's bytes literals are decoded in `delimiter`. Raises ValueError for an incomplete escape.
    With `adds_newline`, a delimiter that ends with a newline gets another, as on ansible-core's controller.
    """
    try:
        separator = codecs.escape_decode(delimiter.encode("utf-8", "surrogateescape"))[0]
    except ValueError as error:
        raise ValueError("the delimiter has an incomplete escape (%s): write a backslash as \\\\" % error) from error
    if delimiter:
        separator = separator + b"\n" if adds_newline else _with_newline(separator)
    return separator.join([_with_newline(fragment) for fragment in fragments[:-1]] + fragments[-1:])


def _with_newline(data: bytes) -> bytes:
    return data if data.endswith(b"\n") else data + b"\n"
