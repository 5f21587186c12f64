"""An explanation as text."""

import json
from collections.abc import Iterator, Mapping
from typing import Any

from pyplay.base.shortening import shorten
from pyplay.base.source.paths import without_cwd
from pyplay.base.source.shapes import JsonObject
from pyplay.commands.explain.place import IN_A_RUN
from pyplay.remote.module_utils.no_log import MASK

_LONGEST = 100  # characters of a value in a list
_OPENINGS = {"play": "In the play", "task": "In the task", "end of play": "At the end of the play"}


def as_text(explanation: JsonObject) -> str:
    """Return the text of what `walk.explain` has returned."""
    subject = f"{explanation['variable']} on {explanation['host']}"
    parts = ["\n".join(_place_lines(subject, place)) for place in explanation["places"]]
    if explanation["notes"]:
        parts.append("\n".join(f"note: {without_cwd(note)}" for note in explanation["notes"]))
    return "\n\n".join(parts) + "\n"


def _place_lines(subject: str, place: JsonObject) -> Iterator[str]:
    first = place["first_seen"]
    if first["kind"] in _OPENINGS:
        others = place["tasks"] - 1 if first["kind"] == "task" else 0
        more = f" and {others} other{'s' * (others > 1)}" if others else ""
        yield f"{_OPENINGS[first['kind']]} '{first['name']}' ({_location(first)}){more}:"
    yield f"{subject} {_outcome(place, whole=True)}"
    for need in place.get("needs", ()):
        yield f"  it depends on {need}"
    definitions = place["definitions"]
    if definitions:
        yield "\n  Definitions, highest precedence first:"
        rows = [(_mark(one, definitions), one["kind"], _location(one)) for one in definitions]
        widths = [max(map(len, column)) for column in zip(*rows, strict=True)]
        for row, definition in zip(rows, definitions, strict=True):
            cells = (cell.ljust(width) for cell, width in zip(row, widths, strict=True) if width)
            yield f"    {'  '.join(cells)}  {_short(definition['value'])}"
    if place.get("reason"):
        yield f"  Why: {place['reason']}."
    if place["uses"]:
        yield "\n  It uses:"
        yield from _use_lines(place, "    ", set())


def _mark(definition: JsonObject, definitions: list[Mapping[str, Any]]) -> str:
    """Return whether a definition wins. Those above the first certain one may, depending on the run."""
    above = definitions[: next(number for number, one in enumerate(definitions) if one is definition)]
    if any(one["certain"] for one in above):
        return ""
    return "may win" if not definition["certain"] else "else" if above else "wins"


def _use_lines(variable: JsonObject, margin: str, shown: set[str]) -> Iterator[str]:
    for use in variable["uses"]:
        yield f"{margin}{use['name']} {_outcome(use, whole=False)}{_source(use['definitions'])}"
        if use["name"] not in shown:
            shown.add(use["name"])
            yield from _use_lines(use, margin + "  ", shown)


def _source(definitions: list[Mapping[str, Any]]) -> str:
    if not definitions:
        return ""
    first, others = definitions[0], sum(bool(_mark(one, definitions)) for one in definitions[1:])
    place = ": ".join(filter(None, (first["kind"], _location(first))))
    return f"  ({place}{f', or one of {others} more' if others else ''})"


def _outcome(variable: JsonObject, *, whole: bool) -> str:
    if variable["state"] == "undefined":
        return "is undefined"
    if variable["state"] == "error":
        return f"cannot be rendered: {variable['error']}" if whole else "cannot be rendered"
    value = variable["value"]
    text = _short(value)
    if whole and text.endswith("…"):
        text = json.dumps(value, indent=2, ensure_ascii=False)
    return f"= {text}{'  (from a vault; --reveal shows it)' if whole and variable['state'] == 'masked' else ''}"


def _short(value: Any) -> str:
    is_placeholder = value in (IN_A_RUN, MASK, "…")
    text = value if is_placeholder else json.dumps(value, ensure_ascii=False)
    return shorten(text, _LONGEST)


def _location(item: Mapping[str, Any]) -> str:
    return without_cwd(":".join(str(part) for part in (item["file"], item["line"]) if part))
