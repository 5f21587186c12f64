"""Terminal colours by kind of message."""

import re
from collections.abc import Mapping

PALETTE: Mapping[str, str] = {
    "ok": "0;32", "changed": "0;33", "skip": "0;36", "error": "0;31", "unreachable": "1;31", "warn": "1;35",
    "deprecate": "0;35", "diff-": "0;31", "diff+": "0;32", "diff@": "0;36", "verbose": "0;34", "highlight": "1;37",
    "included": "0;36",
}  # fmt: skip
"""The default ANSI colour code for each kind of text."""

COLOUR_CODES: Mapping[str, str] = {
    "black": "0;30", "bright gray": "0;37", "blue": "0;34", "white": "1;37", "green": "0;32", "bright blue": "1;34",
    "cyan": "0;36", "bright green": "1;32", "red": "0;31", "bright cyan": "1;36", "purple": "0;35",
    "bright red": "1;31", "yellow": "0;33", "bright purple": "1;35", "dark gray": "1;30", "bright yellow": "1;33",
    "magenta": "0;35", "bright magenta": "1;35", "normal": "0",
}  # fmt: skip
_NUMBERED = r"color(\d{1,3})|gr[ae]y(\d{1,2})|rgb([0-5])([0-5])([0-5])"


def palette(overrides: Mapping[str, str]) -> Mapping[str, str]:
    """Return the default palette with some colours replaced. `overrides` maps kinds of text to colour names.

    Colour names are as in Ansible's settings: `bright red`, `color9`, `gray3`, `rgb512`. Unknown names are ignored.
    """
    codes = {kind: colour_code(name.strip().lower()) for kind, name in overrides.items()}
    return {**PALETTE, **{kind: code for kind, code in codes.items() if code}}


def colour_code(name: str) -> str:
    """Return the ANSI code of a named colour (`red` → `0;31`), or "" if the name is unknown."""
    match = re.fullmatch(_NUMBERED, name)
    if match is None:
        return COLOUR_CODES.get(name, "")
    number, gray, *rgb = match.groups()
    if number:
        return f"38;5;{number}" if int(number) < 256 else ""  # the 256-colour palette
    if gray:
        return f"38;5;{232 + int(gray)}" if int(gray) < 24 else ""  # the palette's 24 shades of gray
    red, green, blue = map(int, rgb)
    return f"38;5;{16 + 36 * red + 6 * green + blue}"


def paint(text: str, code: str) -> str:
    """Return `text` in the ANSI colour `code`. Each line is coloured separately, so that pagers keep the colour."""
    return "\n".join(f"\033[{code}m{line}\033[0m" if line else line for line in text.split("\n"))
