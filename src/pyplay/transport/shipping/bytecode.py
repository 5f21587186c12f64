"""Compile pyplay's host-side code on the controller, for hosts whose Python uses the same bytecode format.

Otherwise, a host would spend a third of its first module call on compiling. Hosts with another Python version get the
source instead. Only pyplay's own files are compiled here, never anything that came from a host.
"""

from __future__ import annotations

import sys
from importlib.util import MAGIC_NUMBER
from types import CodeType

BYTECODE = f"{sys.implementation.cache_tag}-{MAGIC_NUMBER.hex()}"
"""The bytecode tag, computed as in `remote.bootstrap`. Hosts with the same tag can run the code compiled here."""

_KNOWN_LINE_TABLES = ((3, 11), (3, 12), (3, 13), (3, 14))
"""The Python versions that use the line table format that `without_columns` writes."""
_NO_COLUMNS, _NO_LOCATION, _MAX_UNITS_PER_ENTRY = 13, 15, 8


def code_of(source: bytes, path: str) -> CodeType:
    """Compile `source`. Tracebacks will show `path` and the original line numbers."""
    return without_columns(compile(source, path, "exec", dont_inherit=True, optimize=0))


def without_columns(code: CodeType) -> CodeType:
    """Return `code` with line numbers but without column data. The column data makes up a third of the code's size.

    Source: CPython, InternalDocs/code_objects.md (before 3.14 Objects/locations.md), "Source code locations".
    """
    if sys.version_info[:2] not in _KNOWN_LINE_TABLES:
        return code
    table, line = bytearray(), code.co_firstlineno
    for start, end, number in code.co_lines():
        units = (end - start) // 2
        while units > 0:
            count = min(units, _MAX_UNITS_PER_ENTRY)
            kind = _NO_LOCATION if number is None else _NO_COLUMNS
            table.append(0x80 | kind << 3 | count - 1)
            if number is not None:
                table += _encode_signed(number - line)
                line = number
            units -= count
    constants = tuple(
        without_columns(constant) if isinstance(constant, CodeType) else constant for constant in code.co_consts
    )
    return code.replace(co_linetable=bytes(table), co_consts=constants)


def _encode_signed(number: int) -> bytes:
    """Encode a signed number in six-bit chunks, lowest first, with the sign in the lowest bit."""
    rest = -number << 1 | 1 if number < 0 else number << 1
    encoded = bytearray()
    while rest > 0x3F:
        encoded.append(0x40 | rest & 0x3F)
        rest >>= 6
    encoded.append(rest)
    return bytes(encoded)
