"""The building blocks of the playset schema.

A *shape* describes the form that a value must have. It can validate a value, and describe itself as JSON Schema.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Iterator, Mapping
from dataclasses import field
from typing import Any, Protocol

from pyplay.base.dataclass import dataclass
from pyplay.base.diagnostics.model import Diagnostic, Origin
from pyplay.base.diagnostics.suggest import did_you_mean
from pyplay.base.source.shapes import is_list, is_map
from pyplay.base.source.text import origin_of


class Shape(Protocol):
    """The required form of a value."""

    def errors(self, value: Any, name: str, origin: Origin | None, /) -> Iterator[Diagnostic]:
        """Yield the errors in `value`, which is written under the key `name` at `origin`."""
        ...

    def schema(self) -> dict[str, Any]:
        """Return the JSON Schema."""
        ...


def _invalid_value(value: Any, name: str, origin: Origin | None, description: str, hint: str = "") -> Diagnostic:
    message = f"invalid value for `{name}`"
    return Diagnostic("playset-value", message, origin_of(value) or origin, help=hint or f"write {description}")


@dataclass(frozen=True)
class Scalar:
    """A value that passes `test`.

    `description` tells the user what to write instead of an invalid value. `json` is the JSON Schema of the value.
    """

    description: str
    test: Callable[[Any], object]
    json: dict[str, Any] = field(default_factory=dict[str, Any])

    def errors(self, value: Any, name: str, origin: Origin | None) -> Iterator[Diagnostic]:
        """Yield one error if the test fails."""
        if not self.test(value):
            yield _invalid_value(
                value, name, origin, self.description, did_you_mean(str(value), self.json.get("enum", ()))
            )

    def schema(self) -> dict[str, Any]:
        """Return the JSON Schema."""
        return self.json


def choice(*choices: str) -> Scalar:
    """Return a shape that accepts any one of `choices`."""
    return Scalar(f"one of {', '.join(choices)}", choices.__contains__, {"enum": list(choices)})


def matching(description: str, pattern: str, *, numbers: bool = False) -> Scalar:
    """Return a shape that accepts the strings that match `pattern`.

    If `numbers` is true, it also accepts a number whose text matches.
    """
    types = (str, int, float) if numbers else (str,)
    json = {"type": ["string", "number"] if numbers else "string", "pattern": f"^(?:{pattern})$"}
    return Scalar(
        description, lambda value: isinstance(value, types) and re.fullmatch(pattern, str(value), re.ASCII), json
    )


@dataclass(frozen=True)
class ListOf:
    """A list of at least `minimum` items."""

    item: Shape
    minimum: int = 0

    def errors(self, value: Any, name: str, origin: Origin | None) -> Iterator[Diagnostic]:
        """Yield the errors of the list, or of its items."""
        if not is_list(value) or len(value) < self.minimum:
            yield _invalid_value(
                value, name, origin, f"a list of at least {self.minimum}" if self.minimum else "a list"
            )
            return
        for item in value:
            yield from self.item.errors(item, name, origin_of(item) or origin)

    def schema(self) -> dict[str, Any]:
        """Return the JSON Schema."""
        return {"type": "array", "items": self.item.schema(), "minItems": self.minimum}


@dataclass(frozen=True)
class Record:
    """A mapping with known keys.

    Attributes:
        fields: The shape of the value under each known key.
        required: The keys that must be present.
        one_of: Exactly one of these keys must be present.
        others: The shape of the values under unknown keys. If it is None, unknown keys are errors.
        exclusive: At most one of these keys may be present.
    """

    fields: Mapping[str, Shape]
    required: tuple[str, ...] = ()
    one_of: tuple[str, ...] = ()
    others: Shape | None = None
    exclusive: tuple[str, ...] = ()

    def errors(self, value: Any, name: str, origin: Origin | None) -> Iterator[Diagnostic]:
        """Yield the errors of the mapping, or of its values."""
        if not is_map(value):
            yield _invalid_value(value, name, origin, f"a mapping of {', '.join(self.fields) or 'names to values'}")
            return
        misspelt = False
        for key, member in value.items():
            place = getattr(value, "key_origins", {}).get(key, origin)
            if isinstance(key, str) and (shape := self.fields.get(key, self.others)):
                yield from shape.errors(member, key, place)
                continue
            misspelt = True
            hint = (
                did_you_mean(str(key), self.fields)
                or f"the keys are {', '.join(self.fields) or 'strings: quote this one'}"
            )
            yield Diagnostic("playset-key", f"`{name}` has no key `{key}`", place, len(str(key)), help=hint)
        if misspelt:
            return
        for key in self.required:
            if key not in value:
                yield Diagnostic("playset-key", f"`{name}` needs `{key}`", origin, help=f"add `{key}:`")
        if self.one_of and sum(key in value for key in self.one_of) != 1:
            yield _invalid_value(value, name, origin, f"exactly one of the keys {', '.join(self.one_of)}")
        if sum(key in value for key in self.exclusive) > 1:
            yield _invalid_value(value, name, origin, f"only one of the keys {', '.join(self.exclusive)}")

    def schema(self) -> dict[str, Any]:
        """Return the JSON Schema."""
        return {
            "type": "object",
            "properties": {key: shape.schema() for key, shape in self.fields.items()},
            "required": list(self.required),
            "additionalProperties": self.others.schema() if self.others else False,
            **({"oneOf": [{"required": [key]} for key in self.one_of]} if self.one_of else {}),
        }


@dataclass(frozen=True)
class Either:
    """A choice of two shapes. A value of the type `kind` must match `special`, and any other must match `usual`."""

    usual: Shape
    kind: type
    special: Shape

    def errors(self, value: Any, name: str, origin: Origin | None) -> Iterator[Diagnostic]:
        """Validate against the shape that the value's type selects."""
        return (self.special if isinstance(value, self.kind) else self.usual).errors(value, name, origin)

    def schema(self) -> dict[str, Any]:
        """Return the JSON Schema."""
        return {"anyOf": [self.usual.schema(), self.special.schema()]}


@dataclass(frozen=True)
class Reference:
    """A forward reference to a shape, which allows a shape to contain itself.

    `target` returns the shape. `name` is the shape's key under `$defs` in the JSON Schema.
    """

    name: str
    target: Callable[[], Shape]

    def errors(self, value: Any, name: str, origin: Origin | None) -> Iterator[Diagnostic]:
        """Validate against the target shape."""
        return self.target().errors(value, name, origin)

    def schema(self) -> dict[str, Any]:
        """Return the JSON Schema."""
        return {"$ref": f"#/$defs/{self.name}"}
