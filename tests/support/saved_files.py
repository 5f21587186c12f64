"""One text in the forms in which editors and PowerShell save it."""

from __future__ import annotations

import codecs

FORMS = ("BOM", "CRLF", "UTF-16", "UTF-16BE", "UTF-16 without BOM", "Latin-1 comment")


def saved_as(form: str, text: str) -> bytes:
    """Return the bytes of `text` in one of `FORMS`."""
    windows = text.replace("\n", "\r\n")
    return {
        "BOM": codecs.BOM_UTF8 + text.encode(),
        "CRLF": windows.encode(),
        "UTF-16": codecs.BOM_UTF16_LE + windows.encode("utf-16-le"),
        "UTF-16BE": codecs.BOM_UTF16_BE + windows.encode("utf-16-be"),
        "UTF-16 without BOM": windows.encode("utf-16-le"),
        "Latin-1 comment": text.encode() + b"# r\xe9seau\n",
    }[form]
