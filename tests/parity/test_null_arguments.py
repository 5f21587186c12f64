"""Null in argument specifications behaves as in ansible-core, for each type, position and kind of requirement."""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

import pytest
from projects import needs_oracle, play, run_both

if TYPE_CHECKING:
    from pathlib import Path

pytestmark = [pytest.mark.parity, needs_oracle]

TYPES = ("raw", "str", "int", "float", "bool", "list", "dict", "path", "json", "jsonarg", "bytes", "bits")
DEFAULTS: dict[str, Any] = {"bool": True, "list": ["1"], "dict": {"a": 1}, "json": "{}", "jsonarg": "{}"}
WANTED = ("required", "optional", "default")
PLACES = ("top", "inside", "element")


def specification(kind: str, wanted: str, place: str) -> dict[str, Any]:
    """Return the options with one of type `kind` in `place`."""
    option: dict[str, Any] = {"type": kind, "required": wanted == "required"}
    if wanted == "default":
        option["default"] = DEFAULTS.get(kind, "1")
    if place == "top":
        return {"v": option}
    outer: dict[str, Any] = {"type": "dict"} if place == "inside" else {"type": "list", "elements": "dict"}
    return {"v": {**outer, "options": {"n": option}}}


def value(place: str) -> Any:
    """Return the arguments that set that option to null."""
    return {"top": None, "inside": {"n": None}, "element": [{"n": None}]}[place]


def ends(told: Any) -> dict[str, list[Any]]:
    """Return for each task how it ended, and what the task after it shows."""
    return {
        name: [(entry[0], (entry[-1] or {}).get("msg")) for entry in entries if len(entry) > 1]
        for name, entries in told.tasks
    }


@pytest.mark.full
def test_null_is_accepted_where_core_accepts_it(tmp_path: Path) -> None:
    tasks: list[Any] = []
    for kind in TYPES:
        for wanted in WANTED:
            for place in PLACES:
                name = f"{kind} {wanted} {place}"
                spec = {"argument_spec": specification(kind, wanted, place), "provided_arguments": {"v": value(place)}}
                tasks.append({"name": name, "validate_argument_spec": spec, "ignore_errors": True, "register": "r"})
                missing = "{{ r.argument_errors | default([]) | map('regex_search', '^missing required') | list }}"
                tasks.append({"name": f"missing in {name}", "debug": {"msg": missing}})
    core, ours = (ends(outcome) for outcome in run_both({"site.yml": [play(*tasks)]}, tmp_path))
    assert {name: ours[name] for name in core if ours[name] != core[name]} == {}
    assert {entries[0][0] for entries in core.values() if entries} == {"ok", "fatal"}


def test_names_are_sorted(tmp_path: Path) -> None:
    spec = {name: {"type": "str", "required": True} for name in ("z", "b", "y", "a")}
    task = {"validate_argument_spec": {"argument_spec": spec}, "register": "r", "ignore_errors": True}
    shown = {"name": "shown", "debug": {"msg": "{{ r.argument_errors }}"}}
    core, ours = run_both({"site.yml": [play(task, shown)]}, tmp_path)
    assert ours.tasks[-1] == core.tasks[-1]
