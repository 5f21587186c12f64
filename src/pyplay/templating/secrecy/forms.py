"""The *forms* in which a secret may appear in output (quoted, JSON-escaped, base64 …), and patterns to find them."""

from __future__ import annotations

import re
from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from collections.abc import Iterable

MIN_LENGTH = 4
"""Shorter secrets are not searched for in texts: replacing every `1` would reveal more than it hides."""
_MAX_FOLD_WIDTH = 250  # the white space that YAML may insert where it folds a line


def alternation_pattern(forms: Iterable[str], depth: int = MIN_LENGTH - 1) -> str:
    """Return a regular expression that matches any of `forms`, preferring the longest.

    The alternatives are grouped by their first `depth` characters, like a trie. Otherwise every form of every secret
    would be tried at each position of a text.
    """
    groups: dict[str, list[str]] = {}
    for form in sorted(forms, key=_match_length, reverse=True):
        groups.setdefault(form[0], []).append(form)
    return "|".join(
        f"{re.escape(first)}(?:{alternation_pattern([form[1:] for form in group], depth - 1)})"
        if depth and first != " "
        else "|".join(map(_foldable_pattern, group))
        for first, group in groups.items()
    )


def _match_length(form: str) -> tuple[int, int]:
    """Rank `form` by how much it matches. Spaces and backslashes count last, since a fold changes their number."""
    return len(form) - form.count(" ") - form.count("\\"), len(form)


def _foldable_pattern(form: str) -> str:
    """Return a pattern that matches `form` even if YAML has folded it over several lines.

    YAML breaks lines at spaces, and may add backslashes there. The pattern never backtracks.
    """
    parts = re.split(r"([\s\\]+)", form)
    return "".join(rf"[\s\\]{{1,{len(part) + _MAX_FOLD_WIDTH}}}+" if " " in part else re.escape(part) for part in parts)


def word_pattern(word: str) -> str:
    """Return a pattern that matches `word` only if it is not part of a longer word or number."""
    return rf"(?<![\w.-]){re.escape(word)}(?!\w|[.]\d)"


_YAML_ESCAPES = str.maketrans({
    "\0": "\\0", "\a": "\\a", "\b": "\\b", "\t": "\\t", "\n": "\\n", "\v": "\\v", "\f": "\\f", "\r": "\\r",
    "\x1b": "\\e", '"': '\\"', "\\": "\\\\", "\x85": "\\N", "\xa0": "\\_",
})  # fmt: skip
"""The escapes used in a double-quoted YAML string."""


def _yaml_quoted(text: str) -> str:
    """Return `text` as YAML writes it inside double quotes when the output is limited to ASCII."""
    escaped = text.translate(_YAML_ESCAPES)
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


def _embedded_base64_forms(raw: bytes) -> set[str]:
    """Return how `raw` appears in the base64 of a longer text, for each of the three possible alignments.

    The characters at both ends are left out, because they also depend on the neighbouring bytes.
    """
    import base64  # noqa: PLC0415  # few runs have secrets

    forms: set[str] = set()
    for offset in range(3):
        whole = base64.b64encode(bytes(offset) + raw).decode().rstrip("=")
        # Each base64 character holds 6 bits. Keep the characters whose bits all come from `raw`.
        inner = whole[-(-offset * 8 // 6) : (offset + len(raw)) * 8 // 6]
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
    forms |= {secret.translate(_YAML_ESCAPES)} | _embedded_base64_forms(raw)
    for _ in range(2):  # twice, because output that contains JSON is itself printed as JSON
        forms |= {json.dumps(form, ensure_ascii=ascii_only)[1:-1] for form in forms for ascii_only in (True, False)}
    return forms | {repr(form)[1:-1] for form in forms}
