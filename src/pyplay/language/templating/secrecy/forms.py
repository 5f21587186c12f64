"""The *forms* in which a secret may appear in output: quoted, JSON-escaped, base64, or line by line."""

import base64
import re
lazy import json
lazy from urllib.parse import quote

ELLIPSIS = "…"  # ends a value that a message has cut
MIN_LENGTH = 4
"""Shorter secrets are not searched for in texts: replacing every `1` would reveal more than it hides."""
_READABLE_RUN = r"[^\0-\x08\n-\x1f\x7f\ufffd\udc80-\udcff]{8,}"
_ESCAPED = re.compile(r"[^ !#-&(-\[\]-~]")  # all but the printable ASCII characters that no kind of quoting changes

_YAML_ESCAPES = str.maketrans({
    "\0": "\\0", "\a": "\\a", "\b": "\\b", "\t": "\\t", "\n": "\\n", "\v": "\\v", "\f": "\\f", "\r": "\\r",
    "\x1b": "\\e", '"': '\\"', "\\": "\\\\", "\x85": "\\N", "\xa0": "\\_",
})  # fmt: skip
"""The escapes used in a double-quoted YAML string."""


def _yaml_quoted(text: str) -> str:
    """Return `text` as YAML writes it inside double quotes when the output is limited to ASCII."""
    escaped = text.translate(_YAML_ESCAPES)
    if escaped.isascii():
        return escaped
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
    forms: set[str] = set()
    for offset in range(3):
        whole = base64.b64encode(bytes(offset) + raw).decode().rstrip("=")
        # Each base64 character holds 6 bits. Keep the characters whose bits all come from `raw`.
        inner = whole[-(-offset * 8 // 6) : (offset + len(raw)) * 8 // 6]
        forms |= {inner, inner.replace("+", "-").replace("/", "_")} if len(inner) >= 2 * MIN_LENGTH else set()
    return forms


def forms_of(secret: str) -> set[str]:
    """Return `secret` and its encoded forms: quoted for shells, JSON and Python, base64, and URL-encoded."""
    raw = secret.encode("utf-8", "surrogatepass")
    in_path = quote(raw)
    in_query = in_path.replace("/", "%2F")
    encoded = {in_path, in_query, in_query.replace("%20", "+"), base64.b64encode(raw).decode()}
    return encoded | _embedded_base64_forms(raw) | (_quoted_forms(secret) if _ESCAPED.search(secret) else {secret})


def _quoted_forms(secret: str) -> set[str]:
    encoders = (json.JSONEncoder().encode, json.JSONEncoder(ensure_ascii=False).encode)
    forms = {secret, secret.replace("'", "'\"'\"'"), secret.replace("'", "''")}
    forms |= {_yaml_quoted(secret), secret.translate(_YAML_ESCAPES)}
    for _ in range(2):  # twice, because output that contains JSON is itself printed as JSON
        forms |= {encode(form)[1:-1] for form in forms for encode in encoders}
    return forms | {repr(form)[1:-1] for form in forms}


def lines_of(secret: str) -> list[str]:
    """Return the parts of `secret` that a program may print by themselves: its lines, or the text in binary data."""
    return re.findall(_READABLE_RUN, secret) if "\0" in secret else secret.splitlines()
