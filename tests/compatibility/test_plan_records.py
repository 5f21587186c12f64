"""A plan file leaves out the fields that have their defaults, so neither a field nor its default may change."""

from __future__ import annotations

import dataclasses
from enum import Enum
from pathlib import Path

from public_surface import parse

from pyplay.state.plan.model.codec import encode
from pyplay.state.plan.model.records import RECORDS, stored_fields

RELEASED = parse(Path(__file__).with_name("plan_records.txt").read_text())


def members(kind) -> set[str]:
    """Return the values of an enum, or the fields of a record as `NAME` or `NAME=DEFAULT`."""
    if issubclass(kind, Enum):
        return {f"={member.value}" for member in kind}
    if dataclasses.is_dataclass(kind):
        defaults = {
            stored: field.default if field.default_factory is dataclasses.MISSING else field.default_factory()
            for _, stored, field in stored_fields(kind)
        }
    else:
        defaults = {name: kind._field_defaults.get(name, dataclasses.MISSING) for name in kind._fields}
    return {name if value is dataclasses.MISSING else f"{name}={_shown(value)}" for name, value in defaults.items()}


def _shown(value) -> str:
    if isinstance(value, Enum):
        return value.value
    return "empty" if dataclasses.is_dataclass(value) and value == type(value)() else encode(value)


def test_released_fields_stay_and_new_ones_have_defaults() -> None:
    for tag, released in RELEASED.items():
        today = members(RECORDS[tag])
        assert released <= today, tag
        assert all("=" in member for member in today - released), tag
