"""The spellings under which a secret is recognized, and the patterns that find them."""

from __future__ import annotations

import re
from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from collections.abc import Iterable

MIN_LENGTH = 4
"""Shorter secrets are not searched for in texts: replacing every `1` would reveal more than it hides."""
_INDENT = 250  # characters that a line break within a secret may add


def alternation_pattern(forms: Iterable[str], depth: int = MIN_LENGTH - 1) -> str:
    """Return a pattern for the longest match among `forms`, branching on their first characters.

    Without that, all forms of all secrets would be tried at each character of a text.
    """
    groups: dict[str, list[str]] = {}
    for form in sorted(forms, key=len, reverse=True):
        groups.setdefault(form[0], []).append(form)
    return "|".join(
        f"{re.escape(first)}(?:{alternation_pattern([form[1:] for form in group], depth - 1)})"
        if depth and first != " "
        else "|".join(map(_folded, group))
        for first, group in groups.items()
    )


def _folded(form: str) -> str:
    """Return the pattern of `form`; YAML breaks lines at blanks, and may put backslashes there. It never backtracks."""
    parts = re.split(r"([\s\\]+)", form)
    return "".join(rf"[\s\\]{{1,{len(part) + _INDENT}}}+" if " " in part else re.escape(part) for part in parts)


def word_pattern(word: str) -> str:
    """Return a pattern for `word` when it is not adjacent to a letter or digit, or part of a longer number."""
    return rf"(?<![\w.-]){re.escape(word)}(?!\w|[.]\d)"


_YAML = str.maketrans({
    "\0": "\\0", "\a": "\\a", "\b": "\\b", "\t": "\\t", "\n": "\\n", "\v": "\\v", "\f": "\\f", "\r": "\\r",
    "\x1b": "\\e", '"': '\\"', "\\": "\\\\", "\x85": "\\N", "\xa0": "\\_",
})  # fmt: skip
"""The escapes of a double quoted text in YAML."""


def _yaml_quoted(text: str) -> str:
    """Return `text` as a double quoted one in YAML that is all ASCII."""
    escaped = text.translate(_YAML)
    return "".join(
        char
        if char.isascii()
        else f"\\x{ord(char):02X}"
        if ord(char) <= 0xFF  # two digits
        else f"\\u{ord(char):04X}"
        if ord(char) <= 0xFFFF  # four digits
        else f"\\U{ord(char):08X}"
        for char in escaped
    )


def _within_base64(raw: bytes) -> set[str]:
    """Return the base64 forms that `raw` takes inside a longer text, without its boundary bits."""
    import base64  # noqa: PLC0415  # few runs have secrets

    forms: set[str] = set()
    for before in range(3):
        whole = base64.b64encode(bytes(before) + raw).decode().rstrip("=")
        inner = whole[-(-before * 8 // 6) : (before + len(raw)) * 8 // 6]
        forms |= {inner, inner.replace("+", "-").replace("/", "_")} if len(inner) >= 2 * MIN_LENGTH else set()
    return forms


def forms_of(secret: str) -> set[str]:
    """Return `secret` and its encoded forms: quoted for shells, JSON and Python, base64, and URL-encoded."""
    import base64  # noqa: PLC0415  # few runs have secrets
    import json  # noqa: PLC0415
    from urllib.parse import quote, quote_plus  # noqa: PLC0415

    raw = secret.encode("utf-8", "surrogatepass")
    forms = {secret, secret.replace("'", "'\"'\"'"), base64.b64encode(raw).decode()}
    forms |= {quote(raw), quote(raw, safe=""), quote_plus(raw), secret.replace("'", "''"), _yaml_quoted(secret)}
    forms |= {secret.translate(_YAML)} | _within_base64(raw)
    for _ in range(2):  # a text with JSON in it is itself shown as JSON
        forms |= {json.dumps(form, ensure_ascii=ascii_only)[1:-1] for form in forms for ascii_only in (True, False)}
    return forms | {repr(form)[1:-1] for form in forms}
