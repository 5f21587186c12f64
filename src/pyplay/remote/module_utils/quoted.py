"""Parse the file names that GNU programs print with `--quoting-style=c`."""

import os


def names_in(line: bytes) -> list:
    """Return the names between double quotes in a line, with their escapes resolved."""
    # Turn escaped backslashes and quotes into octal escapes, so that the line can be split at the remaining quotes.
    # GNU programs write `??` as `?""?` to avoid C trigraphs.
    parts = line.replace(b"\\\\", b"\\134").replace(b'\\"', b"\\042").replace(b'?""?', b"??").split(b'"')
    return [os.fsdecode(part.decode("unicode_escape").encode("latin-1")) for part in parts[1:-1:2]]
