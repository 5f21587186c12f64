"""Turn the bytes of a user's file into text. Every reader of such files goes through this module.

A file may have a byte order mark (BOM), be UTF-16 as PowerShell writes it, and have any kind of line ending. Bytes that
are not UTF-8, such as Latin-1 letters, are called *stray bytes* here. `decode` keeps them as surrogate escapes. Each
reader then decides: they are harmless in a comment, and `require_utf8` refuses them elsewhere.
"""

import codecs
import errno
import re
from collections.abc import Iterator

from pyplay.base.diagnostics.encodings import encoding_of
from pyplay.base.diagnostics.errors import PlaybookError
from pyplay.base.diagnostics.model import Diagnostic, Origin
from pyplay.base.source import inputs, limits

BOM = "\ufeff"
NO_BREAK_SPACES = "\xa0\u2007\u202f"
NOT_UTF8 = "not-utf8"
"""The diagnostic code for text that cannot be decoded."""
STRAY_BYTE = "[\udc80-\udcff]"
"""A regular expression for a stray byte in decoded text."""
HASH_COMMENT = r"(?:^|\s)#"
INI_COMMENT = r"^\s*#|(?:^|\s);"
"""Regular expressions for the start of a comment within a line."""
SAVE_AS_UTF8 = "save the file as UTF-8"


def read_bytes(path: str) -> bytes:
    """Return the content of the user's file at `path`. Raises PlaybookError."""
    try:
        return inputs.read_bytes(path)
    except OSError as error:
        message = f"cannot read {path}: {error.strerror or error}"
        if error.errno == errno.EFBIG:
            raise PlaybookError.of(limits.EXCEEDED, message, Origin(path)) from error
        raise PlaybookError.of("unreadable-file", message, Origin(path)) from error


def decode(data: bytes, path: str, *, keep_line_ends: bool = False) -> str:
    """Return the text of the file `path`, whose content is `data`, without a BOM and with LF as line ending.

    Raises PlaybookError if the file is damaged UTF-16.
    """
    encoding = encoding_of(data)
    try:
        text = data.decode(encoding, "surrogateescape" if encoding.startswith("utf-8") else "strict")
    except UnicodeDecodeError as error:
        line = data[: error.start].decode(encoding, "replace").count("\n") + 1
        message = f"the file starts as {encoding[:6].upper()}, but is damaged or continues in another encoding"
        raise PlaybookError(
            [Diagnostic(NOT_UTF8, message, Origin(path, line), help=SAVE_AS_UTF8, source="")]
        ) from error
    return text if keep_line_ends or "\r" not in text else text.replace("\r\n", "\n").replace("\r", "\n")


def decode_utf8(data: bytes, path: str, *, comment: str | None = None) -> str:
    """Return the text as `decode` does. Raises PlaybookError for a stray byte outside of comments."""
    text = decode(data, path)
    require_utf8(text, path, comment=comment)
    return text


def to_utf8(data: bytes) -> bytes:
    """Return `data` as UTF-8 without a BOM. `data` may be only the start of a file; a cut character is dropped."""
    encoding = encoding_of(data)
    if encoding.startswith("utf-8"):
        return data.removeprefix(codecs.BOM_UTF8)
    return data.decode(encoding, "ignore").encode()


def require_utf8(text: str, path: str, *, comment: str | None = None) -> None:
    """Raise PlaybookError if `text` has a stray byte. See `stray_bytes` for the arguments."""
    for diagnostic in stray_bytes(text, path, comment=comment):
        raise PlaybookError([diagnostic])


def stray_bytes(text: str, path: str, *, comment: str | None = None) -> Iterator[Diagnostic]:
    """Yield an error for each line of `text`, the decoded file `path`, that has a stray byte.

    Whatever follows a match of the regular expression `comment` in a line is ignored.
    """
    if text.isascii() or not re.search(STRAY_BYTE, text):
        return
    for number, line in enumerate(text.split("\n"), 1):
        if (stray := re.search(STRAY_BYTE, line)) and not (comment and re.search(comment, line[: stray.start()])):
            yield stray_byte_error(stray[0], Origin(path, number, stray.start() + 1))


def stray_byte_error(character: str, origin: Origin) -> Diagnostic:
    """Return the error for the surrogate escape `character` at `origin`."""
    label = f"byte 0x{ord(character) & 0xFF:02x}"
    return Diagnostic(NOT_UTF8, "the file is not UTF-8 text", origin, label=label, help=SAVE_AS_UTF8)


def shebang_problem(data: bytes) -> str:
    """Explain why the system cannot use the `#!` line of a script that starts with `data`; return "" if it can."""
    first_line = to_utf8(data[:1024]).partition(b"\n")[0]
    if not first_line.startswith(b"#!"):
        return ""
    encoding = encoding_of(data)
    if encoding == "utf-8-sig":
        return f"line 1 has a byte order mark (BOM) before #!; {SAVE_AS_UTF8} without a BOM"
    if encoding != "utf-8":
        return f"line 1 and the rest are {encoding[:6].upper()}; {SAVE_AS_UTF8}"
    return (
        "line 1 ends in CRLF, as on Windows; save the file with LF line endings" if first_line.endswith(b"\r") else ""
    )


def explain_failed_start(path: str) -> str:
    """Return the `shebang_problem` of the program at `path`, which could not be run."""
    try:
        with inputs.open_bytes(path) as file:
            return shebang_problem(file.read(1024))
    except OSError:
        return ""
