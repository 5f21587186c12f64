"""Types for values that the user wrote. They record their origin (file, line and column), and may hold templates.

Trust is expressed by type. A `Trusted` string came from a playbook, an inventory, a vars file, a role or the command
line, and is rendered if it contains a template. A plain `str` is *data* and is never rendered. Facts, registered
output, file contents and lookup results are plain strings, so a host cannot inject a template.
Source: data tagging in Ansible 2.19 ("only trusted sources are templates").
"""

from typing import Any, Self, TypeGuard

from pyplay.base.diagnostics.model import Origin

_new, _text = str.__new__, str.__str__  # hot path: called for every string that is parsed or pickled
_tuple: Any = tuple.__new__  # pyright: ignore[reportUnknownMemberType, reportUnknownVariableType]


class MarkedText(str):
    """The base class of strings whose type says something about their text. No method passes that type on.

    Jinja's sandbox runs `format` itself, and gives the result the type of the string that the method belongs to. A
    host's text would become trusted that way. So these two methods belong to a plain copy.
    """

    __slots__ = ()
    format: Any = property(lambda self: _text(self).format)
    format_map: Any = property(lambda self: _text(self).format_map)


class Trusted(MarkedText):
    """A string that the user wrote, with its `origin` (None if unknown). All `str` methods return plain strings."""

    __slots__ = ("origin",)
    origin: Origin | None

    def __new__(cls, text: str, origin: Origin | None = None) -> Self:
        """Mark `text` as written by a user at `origin`."""
        self = _new(cls, text)
        self.origin = origin
        return self

    def __reduce__(self) -> tuple[Any, ...]:
        """Preserve trust and origin when pickled.

        The origin's fields are stored directly, which is faster. A project has thousands of these strings.
        """
        origin = self.origin
        return (Trusted, (_text(self),)) if origin is None else (_unpickle_trusted, (_text(self), *origin))

    def __str__(self) -> str:
        """Return only the text, as an exact `str`."""
        return _text(self)


def _unpickle_trusted(text: str, *origin_fields: Any) -> Trusted:
    self = _new(Trusted, text)
    self.origin = _tuple(Origin, origin_fields)
    return self


class TemplateKey(Trusted):
    """A mapping key that contains a template.

    Keys are not rendered. The template is rendered only if the key later becomes a value, such as a loop item.
    """

    __slots__ = ()

    def __reduce__(self) -> tuple[Any, ...]:
        """Preserve the type and origin when pickled."""
        return TemplateKey, (_text(self), self.origin)


class Computed(Trusted):
    """The result of a template that read no facts or task results, for example in `set_fact`.

    Such a result counts as user-written, so it may set variables like `ansible_ssh_executable` (see `reads`). But it is
    never evaluated again, because it can still contain text from a host. For example, a lookup may have read a fetched
    file, or a group may be named after a fact.
    """

    __slots__ = ()

    def __reduce__(self) -> tuple[Any, ...]:
        """Preserve the type and origin when pickled."""
        return _unpickle_computed, (_text(self), *(self.origin or ()))


def _unpickle_computed(text: str, *origin_fields: Any) -> Computed:
    self = _new(Computed, text)
    self.origin = _tuple(Origin, origin_fields) if origin_fields else None
    return self


class Verbatim(MarkedText):
    """Data that stays text under `compat = 2.16`, although it spells a list or mapping: the result of `to_json`."""

    __slots__ = ()


def may_be_evaluated(value: object) -> TypeGuard[Trusted]:
    """Whether `value` is text that may be evaluated as an expression."""
    return isinstance(value, Trusted) and not isinstance(value, Computed)


class VaultPath(str):
    """The path of an encrypted file, as it appears in the `Origin` of that file's keys.

    Secret strings and numbers are marked by their type, but `bool` cannot be subclassed. So a boolean is recognized as
    secret by the `VaultPath` in the origin of its key.
    """

    __slots__ = ()


class SourceMap(dict[str, Any]):
    """A mapping that the user wrote. `key_origins` holds the location of each key.

    Its string keys are plain `str` (not `Trusted`), or `TemplateKey` if they contain a template.
    """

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
        """Copy the key origins of `other`. Call this after adding the values of `other` to this mapping."""
        self.key_origins.update(other.key_origins)
        self.origin = self.origin or other.origin

    def __reduce__(self) -> tuple[Any, ...]:
        """Preserve the origins when pickled."""
        return SourceMap, (dict(self), self.origin, self.key_origins)


class SourceList(list[Any]):
    """A list that the user wrote, with its `origin`."""

    __slots__ = ("origin",)
    origin: Origin | None

    def __init__(self, items: Any = (), origin: Origin | None = None) -> None:
        super().__init__(items)
        self.origin = origin

    def __reduce__(self) -> tuple[Any, ...]:
        """Preserve the origin when pickled."""
        return SourceList, (list(self), self.origin)


def origin_of(value: object) -> Origin | None:
    """Return where `value` was written, or None if it has no origin."""
    return getattr(value, "origin", None)


def origin_of_key(holder: object, key: object, path: object) -> Origin:
    """Return the location of `key` in the mapping `holder`. If that is unknown, use the mapping's or the file's."""
    origins: dict[object, Origin] = getattr(holder, "key_origins", {})
    return origins.get(key) or origin_of(holder) or Origin(str(path))


def mark_trusted(value: Any, origin: Origin | None = None, kind: type[Trusted] = Trusted) -> Any:
    """Convert the strings in `value` to the class `kind`, and its containers to `SourceMap` and `SourceList`.

    Use it only for values that derive from user input alone. Strings that look like templates are left unchanged, so
    they are not rendered later. So are those that have an origin already, such as vault values.
    """
    if isinstance(value, str):
        is_template = "{{" in value or "{%" in value or "{#" in value
        return value if is_template or hasattr(value, "origin") else kind(value, origin)
    if isinstance(value, dict):
        return SourceMap({key: mark_trusted(item, origin, kind) for key, item in value.items()}, origin)  # pyright: ignore[reportUnknownVariableType]  # any
    if isinstance(value, list):
        return SourceList([mark_trusted(item, origin, kind) for item in value], origin)  # pyright: ignore[reportUnknownVariableType]  # any
    return value
