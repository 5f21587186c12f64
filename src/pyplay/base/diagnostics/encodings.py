"""Recognize the Unicode encoding of a file from its first bytes."""

import codecs

HEAD_SIZE = 8
"""The number of bytes that `encoding_of` looks at."""

_BY_MARK = (  # UTF-32 comes first, because one of its marks starts with one of UTF-16's
    ((codecs.BOM_UTF32_LE, codecs.BOM_UTF32_BE), "utf-32"),
    ((codecs.BOM_UTF16_LE, codecs.BOM_UTF16_BE), "utf-16"),
    ((codecs.BOM_UTF8,), "utf-8-sig"),
)


def encoding_of(data: bytes) -> str:
    """Return the codec for a text file that starts with `data`. The codec drops the byte order mark, if there is one.

    UTF-16 without a mark is recognized if the text starts with ASCII, where every second byte is zero.
    """
    for marks, encoding in _BY_MARK:
        if data.startswith(marks):
            return encoding
    head = data[:HEAD_SIZE]
    if len(head) == HEAD_SIZE and 0 in head:
        even, odd = head[::2], head[1::2]
        if all(even) and not any(odd):
            return "utf-16-le"
        if all(odd) and not any(even):
            return "utf-16-be"
    return "utf-8"
