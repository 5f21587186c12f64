"""Find a small edit that fixes a template's syntax error."""

import re
from collections.abc import Callable, Iterator

_MAX_TRIED, _MAX_LENGTH = 150, 1000
_LONE_EQUALS = re.compile(r"(?<![=!<>])=(?!=)")


def find_fix(text: str, is_valid: Callable[[str], bool]) -> str | None:
    """Return the template `text` with its syntax error corrected, or None if no small edit makes it valid.

    `is_valid` is called to test each candidate.
    """
    if len(text) > _MAX_LENGTH:
        return None
    for tried, candidate in enumerate(_candidates(text)):
        if tried >= _MAX_TRIED:
            break
        if is_valid(candidate):
            return candidate
    return None


def _candidates(text: str) -> Iterator[str]:
    yield from _delimiter_fixes(text)
    yield text.replace("&&", "and").replace("||", "or")
    yield re.sub(r"(?<![=!<>])!(?!=)\s*", "not ", text)
    if "(" not in text:  # inside parentheses, a single = may be a keyword argument
        yield _LONE_EQUALS.sub("==", text)
    yield from _quote_fixes(text)
    for closing, opening in ((")", "("), ("]", "[")):
        if text.count(opening) > text.count(closing):
            yield from (_insert(text, at, closing) for at in _word_ends(text))
        elif text.count(opening) < text.count(closing):
            yield from (_insert(text, match.start(), opening) for match in re.finditer(r"\b\w", text))
            yield from (text[:at] + text[at + 1 :] for at, char in enumerate(text) if char == closing)


def _delimiter_fixes(text: str) -> Iterator[str]:
    """Yield variants of `text` in which an open `{{` or `{%` is closed."""
    for opening, closing, half in (("{{", "}}", "}"), ("{%", "%}", "}"), ("{%", "%}", "%")):
        if text.count(opening) <= text.count(closing):
            continue
        lone = [
            m.start()
            for m in re.finditer(re.escape(half), text)
            if closing not in text[max(0, m.start() - 1) : m.start() + 2]
        ]
        for at in lone:
            yield text[:at] + closing + text[at + 1 :]
        yield text.rstrip() + f" {closing}"
        for match in re.finditer(r"\{[{%]\s*[\w.]+", text):
            yield _insert(text, match.end(), f" {closing}")


def _quote_fixes(text: str) -> Iterator[str]:
    for quote in "'\"":
        if text.count(quote) % 2 == 0:
            continue
        starts = [match.start() for match in re.finditer(r"(?<=[(,\[=~ ])(?=[^\s(,\[=~|)\]}])", text)]
        yield from (_insert(text, at, quote) for at in starts)
        yield from (_insert(text, at, quote) for at in _word_ends(text))


def _word_ends(text: str) -> list[int]:
    """Return the offsets in `text` at which a closing quote or bracket could be missing."""
    return [match.start() for match in re.finditer(r"(?<=[^\s(,|])(?=[\s),\]|}]|$)", text)]


def _insert(text: str, at: int, what: str) -> str:
    return text[:at] + what + text[at:]
