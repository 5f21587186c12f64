"""Text that a user wrote: it may be a template, and it carries its origin.

Trust is a type. A plain `str` is data and is never evaluated; a `Trusted` string came from a playbook, an inventory, a
vars file, a role file or the command line and may hold a template. Facts, registered output, file contents and lookup
results stay plain. Source: Ansible 2.19's data tagging ("only trusted sources are templates").
"""

from __future__ import annotations

from typing import Any, Self, TypeGuard

from pyplay.diagnostics.model import Origin

_new, _text = str.__new__, str.__str__  # hot path: called for every string that is parsed or pickled
_tuple: Any = tuple.__new__  # pyright: ignore[reportUnknownMemberType, reportUnknownVariableType]


class Trusted(str):
    """A string a user wrote, with its `origin` (None if not known). All `str` methods give plain strings."""

    __slots__ = ("origin",)
    origin: Origin | None

    def __new__(cls, text: str, origin: Origin | None = None) -> Self:
        """Mark `text` as written by a user at `origin`."""
        self = _new(cls, text)
        self.origin = origin
        return self

    def __reduce__(self) -> tuple[Any, ...]:
        """Preserve trust and origin when pickled. The origin is flattened for speed, since there are thousands."""
        origin = self.origin
        return (Trusted, (_text(self),)) if origin is None else (_placed, (_text(self), *origin))

    def __str__(self) -> str:
        """Return only the text, as an exact `str`."""
        return _text(self)


def _placed(text: str, *place: Any) -> Trusted:
    self = _new(Trusted, text)
    self.origin = _tuple(Origin, place)
    return self


class TemplateKey(Trusted):
    """A mapping key that a user wrote as a template. It is rendered only once it is a value, such as a loop's item."""

    __slots__ = ()

    def __reduce__(self) -> tuple[Any, ...]:
        """Keep the type over the pipe to workers."""
        return TemplateKey, (_text(self), self.origin)


class Computed(Trusted):
    """Text that a template computed without reading results or facts: allowed as an option, but never evaluated.

    It can still hold a host's text, from a fetched file that a lookup read or from the name of a group.
    """

    __slots__ = ()

    def __reduce__(self) -> tuple[Any, ...]:
        """Keep the type over the pipe to workers."""
        return _computed, (_text(self), *(self.origin or ()))


def _computed(text: str, *place: Any) -> Computed:
    self = _new(Computed, text)
    self.origin = _tuple(Origin, place) if place else None
    return self


def may_be_evaluated(value: object) -> TypeGuard[Trusted]:
    """Whether `value` is text that may be evaluated as an expression."""
    return isinstance(value, Trusted) and not isinstance(value, Computed)


class VaultPath(str):
    """The path in the origins of an encrypted file's keys. It marks their values, since a boolean has no subclass."""

    __slots__ = ()


class SourceMap(dict[str, Any]):
    """A mapping a user wrote. Text keys are exact `str` or `TemplateKey`; `key_origins` holds their locations."""

    __slots__ = ("key_origins", "origin")
    origin: Origin | None
    key_origins: dict[Any, Origin]

    def __init__(
        self, items: Any = (), origin: Origin | None = None, key_origins: dict[Any, Origin] | None = None
    ) -> None:
        super().__init__(items)
        self.origin = origin
        self.key_origins = key_origins if key_origins is not None else {}

    def add_origins(self, other: SourceMap) -> None:
        """Copy the key origins of `other`, after its values were added here."""
        self.key_origins.update(other.key_origins)
        self.origin = self.origin or other.origin

    def __reduce__(self) -> tuple[Any, ...]:
        """Keep origins over the pipe to workers."""
        return SourceMap, (dict(self), self.origin, self.key_origins)


class SourceList(list[Any]):
    """A list a user wrote, with its `origin`."""

    __slots__ = ("origin",)
    origin: Origin | None

    def __init__(self, items: Any = (), origin: Origin | None = None) -> None:
        super().__init__(items)
        self.origin = origin

    def __reduce__(self) -> tuple[Any, ...]:
        """Keep the origin over the pipe to workers."""
        return SourceList, (list(self), self.origin)


def origin_of(value: object) -> Origin | None:
    """Return where `value` was written, or None if it has no origin."""
    return getattr(value, "origin", None)


def mark_trusted(value: Any, origin: Origin | None = None, kind: type[Trusted] = Trusted) -> Any:
    """Mark `value`, derived only from user input, as user-written. Strings that look like templates stay unchanged."""
    if isinstance(value, str):
        is_template = "{{" in value or "{%" in value or "{#" in value
        return value if is_template or isinstance(value, Trusted) else kind(value, origin)
    if isinstance(value, dict):
        return SourceMap({key: mark_trusted(member, origin, kind) for key, member in value.items()}, origin)  # pyright: ignore[reportUnknownVariableType]  # any
    if isinstance(value, list):
        return SourceList([mark_trusted(member, origin, kind) for member in value], origin)  # pyright: ignore[reportUnknownVariableType]  # any
    return value
