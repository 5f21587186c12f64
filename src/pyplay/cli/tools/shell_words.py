"""Read a half-typed command line as a shell would, and quote completions for bash, which does not quote them itself."""

from __future__ import annotations

import re
from typing import NamedTuple

_PIECE = re.compile(r"""(\s+)|\\(.?)|'([^']*)('?)|"((?:[^"\\]|\\.?)*)("?)|([^\s\\'"]+)""", re.DOTALL | re.ASCII)


class TypedLine(NamedTuple):
    """The words of a line without their quotes, and the quote that is still open. The last word may be empty."""

    words: list[str]
    open_quote: str


def split_line(line: str) -> TypedLine:
    """Split `line`, which ends at the cursor, into words. Nothing in it is expanded."""
    words, open_quote = [""], ""
    for piece in _PIECE.finditer(line.lstrip()):
        blank, escaped, single, single_end, double, double_end, bare = piece.groups()
        if blank:
            words.append("")
        elif single is not None:
            words[-1] += single
            open_quote = "" if single_end else "'"
        elif double is not None:
            words[-1] += re.sub(r'\\([$`"\\]|\Z)', r"\1", double)
            open_quote = "" if double_end else '"'
        else:
            words[-1] += bare or escaped
    return TypedLine(words, open_quote)


def for_bash(candidate: str, kept: TypedLine) -> str:
    """Return what bash must insert after `kept` so that the last word becomes `candidate`.

    Bash replaces only the end of a word: what follows an open quote, or a character such as `:` or `=`.
    """
    text, quote = candidate.removeprefix(kept.words[-1]), kept.open_quote
    if not quote:
        return re.sub(r"[^\w@%+=:,./\x80-\U0010ffff-]", r"\\\g<0>", text)
    text = text.replace("'", "'\\''") if quote == "'" else re.sub(r'[$`"\\]', r"\\\g<0>", text).replace("!", '"\\!"')
    return text + quote if text.endswith(quote) else text  # bash closes the quote, unless the text ends with one
