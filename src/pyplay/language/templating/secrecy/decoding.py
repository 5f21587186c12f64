"""Find encoded secrets by decoding the text that is shown. Unlike `forms`, this costs nothing for each secret."""

import binascii
import re
from bisect import bisect_right
from collections.abc import Callable, Iterator

type Search = Callable[[str], Iterator[tuple[int, int]]]

_MAX_NESTING = 4  # quoted for YAML, twice for JSON, and for Python
_BASE64 = re.compile(r"(?<!\\)([A-Za-z0-9+/_-]{6,})={0,2}")
_BACKSLASH = re.compile(
    r"\\(?:ud[89ab][0-9a-f]{2}\\ud[c-f][0-9a-f]{2}|x[0-9a-fA-F]{2}|u[0-9a-fA-F]{4}|U000[0-9a-fA-F]{5}|.)"
)
_QUOTE = re.compile(r"""'"'"'|''""")
_PERCENT = re.compile(r"%[0-7][0-9A-F]|%[C-F][0-9A-F](?:%[89AB][0-9A-F]){1,3}|\+")
_LETTERS = dict(zip("0abtnvfreN_", "\0\a\b\t\n\v\f\r\x1b\x85\xa0", strict=True))


def encoded_spans(text: str, search: Search) -> Iterator[tuple[int, int]]:
    """Yield the start and end of whatever in `text` is a quoted, URL-encoded or base64 form of what `search` finds."""
    yield from _quoted_spans(text, search, _MAX_NESTING)
    yield from _decoded_spans(text, _PERCENT, _from_percent, search)
    verdicts: dict[str, bool] = {}
    for run in _BASE64.finditer(text):
        if run[1] not in verdicts:
            verdicts[run[1]] = any(search(_from_base64(run[1])))
        if verdicts[run[1]]:
            yield run.span()


def _quoted_spans(text: str, search: Search, depth: int) -> Iterator[tuple[int, int]]:
    def search_deeper(decoded: str) -> Iterator[tuple[int, int]]:
        yield from search(decoded)
        yield from _quoted_spans(decoded, search, depth - 1)

    yield from _decoded_spans(text, _QUOTE, lambda _: "'", search)
    if depth:
        yield from _decoded_spans(text, _BACKSLASH, _from_backslash, search_deeper)


def _decoded_spans(
    text: str, escapes: re.Pattern[str], decode: Callable[[str], str], search: Search
) -> Iterator[tuple[int, int]]:
    """Search `text` with its `escapes` decoded, if it has any, and translate the places back."""
    ends, shifts = [0], [0]  # for each escape: its end in the decoded text, and how much shorter that is by then

    def decode_and_note(escape: re.Match[str]) -> str:
        character = decode(escape[0])
        shifts.append(shifts[-1] + len(escape[0]) - len(character))
        ends.append(escape.end() - shifts[-1])
        return character

    if (decoded := escapes.sub(decode_and_note, text)) != text:
        for start, end in search(decoded):
            yield start + shifts[bisect_right(ends, start) - 1], end + shifts[bisect_right(ends, end) - 1]


def _from_backslash(escape: str) -> str:
    if len(escape) == 2:
        return _LETTERS.get(escape[1], escape[1])
    if escape.count("\\") == 2:  # a surrogate pair
        return bytes.fromhex(escape.replace("\\u", "")).decode("utf-16-be")
    digits = escape[2:]
    return chr(int(digits, 16))


def _from_percent(escape: str) -> str:
    return " " if escape == "+" else bytes.fromhex(escape.replace("%", "")).decode("utf-8", "replace")


def _from_base64(letters: str) -> str:
    """Decode `letters` in each of the four alignments, since a word may stand before the encoded part."""
    standard = letters.replace("-", "+").replace("_", "/")
    aligned = (standard[start:] + "A" * ((start - len(standard)) % 4) for start in range(4))
    return b"\0".join(map(binascii.a2b_base64, aligned)).decode("utf-8", "replace")
