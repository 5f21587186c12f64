"""Parse free-form module arguments, such as `path=/tmp/a state=file`.

Words are separated by spaces and newlines, but not by tabs. Quotes and Jinja delimiters keep a word together, so
`msg={{ a + b }}` is one word. Source: observed with ansible-core 2.21.
"""

import re
from collections.abc import Collection, Iterator

from pyplay.base.diagnostics.errors import PlaybookError
from pyplay.base.diagnostics.model import Origin
from pyplay.base.source.text import SourceMap, Trusted, may_be_evaluated, origin_of

_CLOSERS = {"{{": "}}", "{%": "%}", "{#": "#}"}
_SPECIAL = re.compile(r"[{'\"\\]")
_NEEDS_SPLITTING = re.compile(r"[{'\"\\=]|^ [^ \n]", re.MULTILINE)
_WORD = re.compile(r"[^ \n]+")
_KEY_VALUE = re.compile(r"(.+?)(?<!\\)=(.*)", re.DOTALL)
_ESCAPE = re.compile(r"\\(?:U[0-9A-Fa-f]{8}|u[0-9A-Fa-f]{4}|x[0-9A-Fa-f]{2}|N\{[^}]+\}|[\\'\"abfnrtv])")


class UnbalancedError(ValueError):
    """A quote or brace at `offset` is never closed."""

    def __init__(self, what: str, offset: int) -> None:
        self.what, self.offset = what, offset
        super().__init__(f"{what} is never closed")


def split_spans(text: str) -> list[tuple[int, int]]:
    """Return the start and end offset of every word in `text`. Raises UnbalancedError for unclosed quotes or braces."""
    try:
        return list(_spans(text, ("\\'", '\\"')))
    except UnbalancedError:  # Try again, treating \\ as an escape. This accepts "a\\", which ansible-core rejects.
        return list(_spans(text, ("\\'", '\\"', "\\\\")))


def _spans(text: str, escapes: tuple[str, ...]) -> Iterator[tuple[int, int]]:
    """Yield the start and end offset of each word. The sequences in `escapes` neither open nor close a quote."""
    if not _SPECIAL.search(text):
        yield from (word.span() for word in _WORD.finditer(text))
        return
    start = -1
    quote = ""
    quote_at = 0
    i, end = 0, len(text)
    while i < end:
        c = text[i]
        if c in " \n" and not quote:
            if start >= 0:
                yield start, i
                start = -1
            i += 1
            continue
        start = i if start < 0 else start
        if c == "{" and text[i : i + 2] in _CLOSERS:
            i = _after_template(text, i)
            continue
        if c == "\\" and text.startswith(escapes, i):
            i += 1
        elif quote:
            quote = "" if c == quote else quote
        elif c in "'\"":
            quote, quote_at = c, i
        i += 1
    if quote:
        raise UnbalancedError(f"the quote {quote}", quote_at)
    if start >= 0:
        yield start, end


def _after_template(text: str, start: int) -> int:
    """Return the offset just after the template that opens at `start`. Raises UnbalancedError if it never closes.

    As in Jinja, braces inside quotes are ignored. If a quote is never closed (`{{ it's }}`), the first closing
    delimiter ends the template.
    """
    opener = text[start : start + 2]
    closer = _CLOSERS[opener]
    end = -1 if opener == "{#" else _first_close(text, start, closer)
    end = end if end >= 0 else text.find(closer, start + 2)
    if end < 0:
        raise UnbalancedError(f"'{opener}'", start)
    return end + 2


def split_args(text: str) -> list[str]:
    """Return the words of `text`, with their quotes and escapes intact. Raises UnbalancedError (a ValueError)."""
    return [text[start:end] for start, end in split_spans(text)]


def is_one_template(text: str) -> bool:
    """Whether the whole of `text` is a single `{{ … }}`, unlike `{{ name }}={{ value }}` or `{{ a }} {{ b }}`."""
    if not (text.startswith("{{") and text.endswith("}}")):
        return False
    return len(text) - 2 == _first_close(text)


def _first_close(text: str, start: int = 0, closer: str = "}}") -> int:
    """Return the offset of the delimiter `closer` that ends the template at `start`, or -1.

    Delimiters inside quotes or nested braces are skipped.
    """
    at, depth, quote = start + 2, 1, ""
    while at < len(text):
        c = text[at]
        if quote:
            at += c == "\\"
            quote = "" if c == quote else quote
        elif c in "'\"":
            quote = c
        elif c == "{":
            depth += 1
        elif c == "}" and depth > 1:
            depth -= 1
        elif text.startswith(closer, at):
            return at
        at += 1
    return -1


def unquote(text: str) -> str:
    """Return `text` without the pair of quotes around it, if there is one."""
    if len(text) > 1 and text[0] == text[-1] and text[0] in "'\"" and not text.endswith("\\" + text[0]):
        return text[1:-1]
    return text


def decode_escapes(text: str) -> str:
    r"""Decode escapes such as `\n`, `\x41` and `\u00e9` in `text`. Octal and unknown escapes are left unchanged."""
    if "\\" not in text:
        return text
    return _ESCAPE.sub(_decode_escape, text)


def _decode_escape(escape: re.Match[str]) -> str:
    try:
        return escape[0].encode("ascii").decode("unicode_escape")
    except UnicodeError:  # not a valid character
        return escape[0]


def parse_kv(text: str, *, raw_options: Collection[str] | None = None) -> SourceMap:
    """Parse `key=value` words into a mapping of strings. All other words are joined under the key `_raw_params`.

    If `raw_options` is given, only those keys count as options. This is how `command` reads `echo a=1 chdir=/tmp`:
    `chdir` is an option, while `a=1` stays in the command. If `text` is trusted, so are the values, and they share its
    origin.
    Raises PlaybookError for an unclosed quote or template.
    """
    origin = origin_of(text)
    trusted = may_be_evaluated(text)  # excludes `Computed` text, whose escapes could decode to a template

    def keep_trust(value: str) -> str:
        return Trusted(value, origin) if trusted else value

    plain = str(text)
    result = SourceMap((), origin)
    if raw_options is not None and not _NEEDS_SPLITTING.search(plain):  # most command lines
        if plain.strip():
            result["_raw_params"] = text if trusted else plain
            if origin:
                result.key_origins["_raw_params"] = origin
        return result
    raw_spans: list[tuple[int, int]] = []
    # A lone backslash continues the line, and is not a word.
    spans = [(start, end) for start, end in _balanced_spans(plain, text) if plain[start:end] != "\\"]
    for start, end in spans:
        # Escapes are decoded first, so that `strip` below removes escaped white space, too.
        match = _KEY_VALUE.fullmatch(decode_escapes(plain[start:end]))
        key = match.group(1) if match else ""
        key = key.strip() if raw_options is None else key
        if not match or not key or (raw_options is not None and key not in raw_options):
            raw_spans.append((start, end))
            continue
        result[key] = keep_trust(unquote(match.group(2).strip()))
        if origin:
            result.key_origins[key] = origin
    if raw_spans:
        result["_raw_params"] = keep_trust(_join_raw_params(plain, spans, raw_spans))
        if origin:
            result.key_origins["_raw_params"] = origin
    return result


def _balanced_spans(plain: str, text: str) -> list[tuple[int, int]]:
    """Return the spans of the words in `plain`. Raises PlaybookError for an unclosed quote or template.

    `text` is the same string with its origin, which locates the error.
    """
    try:
        return split_spans(plain)
    except UnbalancedError as error:
        start = plain.rfind("\n", 0, error.offset) + 1
        line = plain[start:].split("\n", 1)[0]
        lines_before = plain.count("\n", 0, start)
        place = origin_of(text)
        # a YAML block scalar starts on the line after its `|` or `>`
        if place is not None and lines_before + plain.count("\n", start):
            place = Origin(place.path, place.line + 1 + lines_before)
        raise PlaybookError.of(
            "unbalanced-quote",
            f"{error.what} in these arguments is never closed",
            place,
            length=max(1, len(line)),
            label=f"opened at: {plain[error.offset : error.offset + 30].split(_NEWLINE, 1)[0]}",
            help=f"close it: {closed}" if (closed := _close_quote(line, error.offset - start)) else _MAPPING_HINT,
        ) from error


_NEWLINE = "\n"
_MAPPING_HINT = "close it, or write the arguments as a mapping with one option per line"


def _close_quote(line: str, quote_offset: int) -> str:
    """Suggest a corrected `line` in which the quote or template at `quote_offset` is closed. Return "" if unsure."""
    line = line.rstrip()
    if line.count("{{") > line.count("}}"):
        inner = line.rstrip("\"'}")
        return f"{inner}}}}}{line[len(inner) :].replace('}', '')}"
    quote = next((quote for quote in "\"'" if line.count(quote) % 2), "")
    if not quote or line[quote_offset : quote_offset + 1] != quote:
        return ""
    if quote_offset == 0 or line[quote_offset - 1] in " =":  # an opening quote: close it before the next option
        following = re.search(r" [A-Za-z_]\w*=", line[quote_offset:])
        end = quote_offset + following.start() if following else len(line)
        return line[:end] + quote + line[end:]
    before, equals, value = line[:quote_offset].rpartition("=")
    if equals:
        return f"{before}={quote}{value}{line[quote_offset:]}"
    before, _, word = line[:quote_offset].rpartition(" ")
    return f"{before} {quote}{word}{line[quote_offset:]}"


def _raw_word(word: str) -> str:
    r"""Return the text that a word contributes to `_raw_params`.

    That is normally the word itself. But if each of its `=` signs is escaped or comes first, its escapes are decoded:
    `a\=b` becomes `a=b`.
    """
    decoded = decode_escapes(word)
    return decoded.replace("\\=", "=") if "=" in decoded and not _KEY_VALUE.fullmatch(decoded) else word


def _join_raw_params(text: str, words: list[tuple[int, int]], raw_spans: list[tuple[int, int]]) -> str:
    """Join the words that are not options, with the white space that follows each.

    `words` holds the spans of all words in `text`, and `raw_spans` the spans of those to join.
    """
    raw, ends = set(raw_spans), [*(start for start, _ in words[1:]), len(text)]
    pieces = [_white_space(f"\n{text[: words[0][0]]}", is_last=False)[1:]]
    for (start, end), gap_end in zip(words, ends, strict=True):
        gap = _white_space(text[end:gap_end], is_last=gap_end == len(text))
        if (start, end) in raw:
            if pieces[-1] and not pieces[-1].endswith("\n"):
                pieces.append(" ")
            pieces.append(_raw_word(text[start:end]) + gap)
        elif "\n" in gap and (start, end) < raw_spans[-1] and pieces[-1] and not pieces[-1].endswith("\n"):
            pieces.append("\n")  # ansible-core joins the two lines
    return "".join(pieces)


def _white_space(gap: str, *, is_last: bool) -> str:
    """Return what is kept of the `gap` after a word, apart from the one space that separates words on a line.

    So a line that is indented by a single space loses it. A lone backslash joins its line to the next.
    """
    lines = gap.split("\n")
    kept: list[str] = []
    for number, line in enumerate(lines, 1):
        has_next_line = number < len(lines)
        following_word = "" if has_next_line or is_last else "x"
        kept.append(" " * f"{line}{following_word}".split(" ")[1:].count(""))
        if has_next_line and "\\" not in line:
            kept.append("\n")
    return "".join(kept)
