"""Parse the file names that GNU programs print with `--quoting-style=c`."""

import os


def names_in(line: bytes) -> list:
    """Return the names between double quotes in a line, with their escapes resolved."""
    parts = line.replace(b"\\\\", b"\\134").replace(b'\\"', b"\\042").replace(b'?""?', b"??").split(b'"')
    return [os.fsdecode(part.decode("unicode_escape").encode("latin-1")) for part in parts[1:-1:2]]
