"""Name what pasting or joining leaves in a file: a second BOM, curly quotes, text before a vault header.

The readers keep these as ansible-core does. `decoding` handles the ways in which a whole file is saved.
"""

import re
from itertools import islice

from pyplay.base.diagnostics.model import Diagnostic, Origin, Severity
from pyplay.base.source.decoding import BOM, to_utf8
from pyplay.base.source.splitter import UnbalancedError, split_args

CURLY_QUOTES = "\u2018\u2019\u201a\u201c\u201d\u201e"
QUOTES_HINT = "if they are meant to quote the value, use straight ones: ' or \""
HEAD_SIZE = 1024
"""The number of bytes in which `late_vault_header` looks."""
MAX_WARNINGS = 20

_LATE_HEADER = re.compile(
    rb"(?:\s|\xef\xbb\xbf|\xc2\xa0|#.*+|---|```\w*+)++(\$ANSIBLE_VAULT);1\.\d;AES256.*+\s++[0-9a-f]{10}"
)
_HEADER_AFTER_TEXT = re.compile(
    rb"""(?:(?:#.*+|[^"'|>\n]|"[^"\n]*+"|'[^'\n]*+')*+\n)+?"""
    rb"(\$ANSIBLE_VAULT);1\.\d;AES256.*+\n[0-9a-f]{10}[0-9a-f\s]*+\Z"
)
"""Matches if the rest is vault text, and no line before it opens a value that could hold that text."""
_INI_VALUE = re.compile(rf"(?m)^(?![ \t]*[#;]).*?=[ \t]*+([{CURLY_QUOTES}])")
_PAIR = re.compile(rf"\w++=[{CURLY_QUOTES}]")


def place_of(text: str, offset: int, start: Origin) -> Origin:
    """Return the origin of an offset in `text`, which begins at `start`."""
    return Origin(start.path, start.line + text.count("\n", 0, offset), offset - text.rfind("\n", 0, offset))


def late_vault_header(data: bytes, path: str) -> Diagnostic | None:
    """Return an error if `data`, the start of a file, is vault text with something before its header."""
    head = to_utf8(data[:HEAD_SIZE]).replace(b"\r\n", b"\n")
    if not (match := _LATE_HEADER.match(head) or _HEADER_AFTER_TEXT.match(head)):
        return None
    before = head[: match.start(1)].decode(errors="replace")
    message = "this looks like a vault file, but something stands before its header, so it is not decrypted"
    hint = "remove all that precedes the header, and the indentation of each line"
    return Diagnostic("vault-header", message, place_of(before, len(before), Origin(path, 1)), help=hint)


def second_bom(origin: Origin, severity: Severity = Severity.WARNING) -> Diagnostic:
    """Return the diagnostic for a byte order mark that is not the first character of its file."""
    message = "this line starts with a second byte order mark (BOM), which is read as text"
    hint = "delete it; editors do not show it, and joining two files can leave it"
    return Diagnostic("second-bom", message, origin, help=hint, severity=severity)


def curly_quotes(origin: Origin, severity: Severity = Severity.WARNING) -> Diagnostic:
    """Return the diagnostic for a value that starts with a curly quote."""
    message = "curly quotes do not quote: they are read as part of the value"
    return Diagnostic("curly-quotes", message, origin, help=QUOTES_HINT, severity=severity)


def has_curly_pair(text: str) -> bool:
    """Whether one of the words of `text` is `key=value`, with a value that starts with a curly quote."""
    try:
        return not text.isascii() and any(map(_PAIR.match, split_args(text)))
    except UnbalancedError:
        return False


def in_ini(text: str, path: str) -> list[Diagnostic]:
    """Return the warnings about `text`, the decoded INI file `path`."""
    if text.isascii():
        return []
    start = Origin(path, 1)
    boms, values = (
        islice(each, MAX_WARNINGS) for each in (re.finditer(f"(?m)^{BOM}", text), _INI_VALUE.finditer(text))
    )
    return [
        *(second_bom(place_of(text, match.start(), start)) for match in boms),
        *(curly_quotes(place_of(text, match.start(1), start)) for match in values),
    ]
