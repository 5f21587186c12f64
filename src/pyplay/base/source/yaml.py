"""Load YAML into values that record the file, line and column where they were written.

Parsing is left to libyaml, or to PyYAML's own parser if libyaml is missing. This module builds the values from the
parser's events. Strings become `Trusted`, mappings `SourceMap` and lists `SourceList` (see `text`). Other scalars are
converted as in PyYAML's safe loader (YAML 1.1). Strings under `!unsafe` stay plain `str`, so they are never rendered,
and `!vault` values stay encrypted as `VaultText`.
Source: the Ansible documentation, "YAML syntax".
"""

from collections.abc import Callable
from typing import Any, Literal
lazy from pathlib import Path

import yaml

from pyplay.base.diagnostics.deprecated import YAML_TAGS, deprecated
from pyplay.base.diagnostics.errors import PlaybookError
from pyplay.base.diagnostics.memory import note_input
from pyplay.base.diagnostics.model import Diagnostic, Origin, Severity
from pyplay.base.diagnostics.suggest import did_you_mean
from pyplay.base.source import decoding, inputs, limits, pasted, scalars
from pyplay.base.source.as_typed import TextRule, restore_text
from pyplay.base.source.shapes import is_map
from pyplay.base.source.text import SourceList, SourceMap, TemplateKey, Trusted, VaultPath
from pyplay.base.source.vault import (
    SECRET_SCALARS,
    Secret,
    VaultSecrets,
    VaultText,
    as_plain,
    as_secret,
    is_vault_text,
    vault_text_of,
)
from pyplay.base.source.yaml_size import AliasMeter, check_value_count
lazy from pyplay.base.source.json_events import JsonParser, is_json
lazy from pyplay.base.source.yaml_characters import checked
lazy from pyplay.base.source.yaml_errors import DEPTH_HINT, explain, unquoted_template
lazy from pyplay.base.source.yaml_fixes import NodeScorer

type OnWarning = Callable[[Diagnostic], object]
type Duplicates = Literal["warn", "error", "ignore"]

PARSER: Any = getattr(getattr(yaml, "cyaml", None), "CParser", yaml.SafeLoader)
"""The event parser: libyaml, or PyYAML's own parser if libyaml is missing."""

_YAML = "tag:yaml.org,2002:"
_NOT_CACHED: Any = sentinel("_NOT_CACHED")
_new: Any = tuple.__new__  # pyright: ignore[reportUnknownMemberType, reportUnknownVariableType]
_LOCAL_TAGS = ("!unsafe", "!vault", "!vault-encrypted")
_MAPPING_TAGS, _LIST_TAGS = ("map", "set"), ("seq", "omap", "pairs")
_SCALAR_TAGS = ("str", "int", "float", "bool", "null", "timestamp", "binary")
_STANDARD_TAGS = (*_SCALAR_TAGS, *_MAPPING_TAGS, *_LIST_TAGS)


def load_file(
    path: str | Path,
    *,
    vault: VaultSecrets | None = None,
    on_warning: OnWarning | None = None,
    duplicates: Duplicates = "warn",
    scorer: NodeScorer | None = None,
    as_text: TextRule | None = None,
    data: bytes | None = None,
) -> Any:
    """Return the single document in the YAML or JSON file at `path`, or None if the file is empty.

    An encrypted file is decrypted with `vault`, and all its strings become `Secret`. After a syntax error, `scorer`
    helps to choose the fix to suggest (see `yaml_fixes`). For `as_text`, see `load_text`. `data` is the file's
    content, if the caller has read it. Raises PlaybookError if the file cannot be read, decrypted or parsed.
    """
    name = str(path)
    inputs.note_parsed(name)
    text, secret = read_text(path if isinstance(path, str) else name, vault=vault, data=data)
    return load_text(
        text,
        name,
        vault=vault,
        on_warning=on_warning,
        duplicates=duplicates,
        secret=secret,
        scorer=scorer,
        as_text=as_text,
    )


def read_text(path: str, *, vault: VaultSecrets | None = None, data: bytes | None = None) -> tuple[str, bool]:
    """Return the text of the file at `path` (see `decoding`) and whether it was encrypted. Raises PlaybookError."""
    with limits.naming_file(path):
        if data is None:
            data = decoding.read_bytes(path)
        secret = is_vault_text(data)
        if secret:
            data = VaultText(vault_text_of(data), Origin(path, 1, 1), vault).reveal_bytes()
        elif fault := pasted.late_vault_header(data, path):
            raise PlaybookError([fault])
        note_input(path, len(data))
        return decoding.decode(data, path), secret


def check_characters(text: str, start: Origin, on_warning: OnWarning | None = None) -> str:
    """Return the YAML `text`, which begins at `start`, ready for the parser. See `yaml_characters.checked`."""
    if text.isascii():
        return text
    return checked(text, start, on_warning)


def load_text(
    text: str,
    name: str,
    *,
    line: int = 1,
    vault: VaultSecrets | None = None,
    on_warning: OnWarning | None = None,
    duplicates: Duplicates = "warn",
    secret: bool = False,
    trusted: bool = True,
    scorer: NodeScorer | None = None,
    as_text: TextRule | None = None,
    parser: Any = PARSER,
) -> Any:
    """Return the single document in `text`, or None if it is empty.

    Origins refer to the file `name`, in which `text` starts at line `line`. Pass `trusted=False` for text that the user
    did not write; its strings then stay plain `str`. `as_text` selects numbers and dates that stay as they were typed.
    Raises PlaybookError if `text` is not valid YAML, holds several documents, or exceeds a limit.
    """
    check_value_count(text, name)
    text = check_characters(text, Origin(name, line), on_warning)
    if text.lstrip()[:1] in ("{", "[") and is_json(text):  # as in ansible-core, a repeated key of JSON is no fault
        parser, duplicates = JsonParser, "ignore"
    builder = _Builder(
        text, name, line, vault, on_warning, duplicates, secret=secret, trusted=trusted, scorer=scorer, parser=parser
    )
    with limits.naming_file(name):
        documents = builder.documents()
    if len(documents) > 1:
        raise PlaybookError.of(
            "several-documents",
            "the file contains more than one YAML document",
            builder.starts[1],
            label="the second one starts here",
            help="remove the '---' between them, or put each in its own file",
        )
    if documents and as_text:
        typed = _TextBuilder(text, name, line, vault, None, "ignore", secret=secret, trusted=trusted, parser=parser)
        return restore_text(documents[0], typed.documents()[0], as_text)
    return documents[0] if documents else None


class _Builder:
    """Builds values from the parser events of one YAML text.

    Methods take `plain=True` where strings must stay untrusted, as they do under `!unsafe`.
    """

    def __init__(  # noqa: PLR0917  # private to this module
        self,
        text: str,
        name: str,
        line: int,
        vault: VaultSecrets | None,
        on_warning: OnWarning | None,
        duplicates: Duplicates,
        *,
        secret: bool = False,
        trusted: bool = True,
        scorer: NodeScorer | None = None,
        parser: Any = PARSER,
    ) -> None:
        self.make_parser = parser
        self.text, self.name, self.first_line = text, VaultPath(name) if secret else name, line
        self.vault, self.on_warning, self.duplicates = vault, on_warning, duplicates
        self.make_text: Any = Secret if secret else Trusted
        self.secret = secret
        self.scorer = scorer
        self.plain = not trusted
        self.scalars = scalars.ScalarReader()
        self.plain_keys: dict[str, Any] = {}  # the converted value of each unquoted key, by its text
        self.anchors: dict[str, Any] = {}
        self.open_anchors: set[str] = set()
        self.starts: list[Origin] = []
        self.aliases = AliasMeter()
        self.depth, self.max_depth = 0, limits.current.max_nesting

    def documents(self) -> list[Any]:
        """Return the values of all documents, and record the origin of each in `starts`."""
        try:
            return self._documents()
        except yaml.YAMLError as error:
            diagnostic = explain(error, self.text, self.name, self.first_line, scorer=self.scorer, secret=self.secret)
            raise PlaybookError([diagnostic]) from error
        except RecursionError as error:
            message, hint = "the YAML is nested too deeply", DEPTH_HINT
            raise PlaybookError.of(limits.TOO_DEEP, message, self._current_origin(), help=hint) from error

    def _current_origin(self) -> Origin:
        """Return the origin of the next event, or just the file if the parser cannot continue."""
        try:
            return self._origin(self.next())
        except yaml.YAMLError, RecursionError:
            return Origin(self.name)

    def _documents(self) -> list[Any]:
        parser = self.make_parser(self.text)
        self.next = parser.get_event
        values: list[Any] = []
        while True:
            event = self.next()
            kind = event.__class__
            if kind is yaml.StreamEndEvent:
                return values
            if kind is yaml.DocumentStartEvent:
                self.anchors.clear()
                event = self.next()
                self.starts.append(self._origin(event))
                values.append(self._value(event, plain=self.plain))
                self.next()  # the end of the document

    def _origin(self, event: Any) -> Origin:
        mark = event.start_mark
        # fast path: called for every value
        return _new(Origin, (self.name, mark.line + self.first_line, mark.column + 1))

    def _error(self, code: str, message: str, event: Any, **more: Any) -> PlaybookError:
        return PlaybookError.of(code, message, self._origin(event), **more)

    # values

    def _value(self, event: Any, *, plain: bool) -> Any:
        kind = event.__class__
        if kind is yaml.ScalarEvent:
            value = self._scalar(event, plain=plain)
            if event.anchor:
                self.anchors[event.anchor] = value
            return value
        if kind is yaml.AliasEvent:
            return self._alias(event)
        self.depth += 1
        if self.depth > self.max_depth:
            raise limits.too_deep(self._origin(event))
        tag = event.tag
        if tag is not None and tag != "!":
            value = self._tagged_container(event, tag, plain=plain)
        else:
            value = (
                self._mapping(event, plain=plain) if kind is yaml.MappingStartEvent else self._list(event, plain=plain)
            )
        self.depth -= 1
        return value

    def _scalar(self, event: Any, *, plain: bool) -> Any:
        text: str = event.value
        tag = event.tag
        if tag is None or tag == "!":
            if event.implicit[0] and tag is None and text[:1] in scalars.FIRST_CHARACTERS:
                resolved = scalars.tag_of(text)
                if resolved is not None and resolved != scalars.MERGE_TAG:
                    return self._convert_scalar(event, resolved)
            if plain:
                return text
            mark = event.start_mark
            return self.make_text(text, _new(Origin, (self.name, mark.line + self.first_line, mark.column + 1)))
        if tag == "!unsafe":
            return text
        if tag in ("!vault", "!vault-encrypted"):
            if tag != "!vault":
                self._deprecate_tag(event, tag)
            return VaultText(text, self._origin(event), self.vault)
        if tag == _YAML + "str":
            return text if plain else self.make_text(text, self._origin(event))
        if tag.removeprefix(_YAML) not in _STANDARD_TAGS:
            raise self._unknown_tag_error(event, tag)
        self._check_tag(event, tag, _SCALAR_TAGS, "a single value")
        return self._convert_scalar(event, tag)

    def _convert_scalar(self, event: Any, tag: str) -> Any:
        try:
            value = self.scalars.value(tag, event.value)
            return as_secret(value) if self.secret else value
        except ValueError as error:
            kind = tag.removeprefix(_YAML)
            raise self._error(
                "bad-scalar",
                f"'{event.value}' is read as {kind}, but is not valid as one",
                event,
                length=len(event.value),
                help="quote it if you meant a string",
            ) from error

    def _alias(self, event: Any) -> Any:
        if event.anchor in self.open_anchors:
            raise self._error("recursive-anchor", f"anchor '{event.anchor}' refers to itself", event)
        try:
            value = self.anchors[event.anchor]
        except KeyError:
            raise self._error(
                "unknown-anchor",
                f"anchor '{event.anchor}' is not defined before this alias",
                event,
                length=len(event.anchor) + 1,
                help=did_you_mean(event.anchor, self.anchors) or "quote the value if you meant a literal '*'",
            ) from None
        self.aliases.add(value, self.depth, self._origin(event))
        return value

    def _tagged_container(self, event: Any, tag: str, *, plain: bool) -> Any:
        if tag == "!unsafe":
            plain = True
        elif tag.removeprefix(_YAML) not in _STANDARD_TAGS:
            raise self._unknown_tag_error(event, tag)
        is_mapping = event.__class__ is yaml.MappingStartEvent
        if tag != "!unsafe":
            self._check_tag(
                event, tag, _MAPPING_TAGS if is_mapping else _LIST_TAGS, "a mapping" if is_mapping else "a list"
            )
        value: Any = self._mapping(event, plain=plain) if is_mapping else self._list(event, plain=plain)
        kind = tag.removeprefix(_YAML)
        if kind == "set":
            return set(value)
        if kind in ("omap", "pairs"):
            self._deprecate_tag(event, f"!!{kind}")
            pairs: list[Any] = [pair for item in value if is_map(item) for pair in item.items()]
            return SourceList(map(list, pairs), value.origin) if kind == "pairs" else SourceMap(pairs, value.origin)
        return value

    def _check_tag(self, event: Any, tag: str, allowed_tags: tuple[str, ...], what: str) -> None:
        """Raise PlaybookError unless the standard tag `tag` is in `allowed_tags`. `what` describes the tagged node."""
        if tag.removeprefix(_YAML) not in allowed_tags:
            short_tag = tag.replace(_YAML, "!!")
            message, hint = (
                f"tag '{short_tag}' cannot be applied to {what}",
                "remove the tag, or change the value to match it",
            )
            raise self._error("wrong-tag", message, event, length=len(short_tag), help=hint)

    def _deprecate_tag(self, event: Any, tag: str) -> None:
        if self.on_warning:
            self.on_warning(
                deprecated("yaml-tag", {"tag": tag, "instead": YAML_TAGS[tag]}, self._origin(event), len(tag))
            )

    def _unknown_tag_error(self, event: Any, tag: str) -> PlaybookError:
        short_tag = tag.replace(_YAML, "!!")
        return self._error(
            "unknown-tag",
            f"unknown YAML tag '{short_tag}'",
            event,
            length=len(short_tag),
            help=did_you_mean(short_tag, _LOCAL_TAGS) or "quote the value if you meant a literal '!'",
        )

    def _list(self, event: Any, *, plain: bool) -> SourceList:
        result = SourceList((), self._origin(event))
        anchor = event.anchor
        if anchor:
            self.anchors[anchor] = result
            self.open_anchors.add(anchor)
        add, next_event, value = result.append, self.next, self._value
        while True:
            item = next_event()
            if type(item) is yaml.SequenceEndEvent:
                break
            add(value(item, plain=plain))
        self.open_anchors.discard(anchor)
        return result

    def _mapping(self, event: Any, *, plain: bool) -> SourceMap:
        origins: dict[Any, Origin] = {}
        result = SourceMap((), self._origin(event), origins)
        anchor = event.anchor
        if anchor:
            self.anchors[anchor] = result
            self.open_anchors.add(anchor)
        merges: list[SourceMap] = []
        next_event, value, scalar, key_cache = self.next, self._value, self._scalar, self.plain_keys
        name, first_line = self.name, self.first_line
        while True:
            key_event = next_event()
            kind = key_event.__class__
            if kind is yaml.MappingEndEvent:
                break
            if kind is not yaml.ScalarEvent and kind is not yaml.AliasEvent:
                raise self._container_key_error(event, key_event)
            key = _NOT_CACHED
            if kind is yaml.ScalarEvent and key_event.implicit[0]:
                if key_event.value == "<<":
                    merges += self._read_merge_sources(key_event, plain=plain)
                    continue
                key = key_cache.get(key_event.value, _NOT_CACHED)
            if key is _NOT_CACHED or key_event.anchor:
                key = self._key(key_event)
                if type(key) is str and ("{{" in key or "{%" in key):
                    key = key if plain or kind is yaml.AliasEvent or key_event.tag else self._template_key(key_event)
                elif kind is yaml.ScalarEvent and key_event.implicit[0]:
                    key_cache[key_event.value] = key
            if key in origins:
                self._report_duplicate(key, key_event, origins[key])
            mark = key_event.start_mark
            origins[key] = _new(Origin, (name, mark.line + first_line, mark.column + 1))
            item = next_event()
            if item.__class__ is yaml.ScalarEvent and not item.anchor:
                result[key] = scalar(item, plain=plain)
            else:
                result[key] = value(item, plain=plain)
        if merges:
            self._merge(result, merges)
        if plain:
            origins.clear()  # templates trust any key that has an origin, and these keys must stay untrusted
        self.open_anchors.discard(anchor)
        return result

    def _template_key(self, event: Any) -> TemplateKey:
        return TemplateKey(event.value, self._origin(event))

    def _key(self, event: Any) -> Any:
        key = self._value(event, plain=True)
        if type(key) is str or isinstance(key, (int, float)) or key is None:
            return key
        if isinstance(key, str):
            return str(key)
        if isinstance(key, SECRET_SCALARS):  # a secret date, whose class name would otherwise appear in rendered text
            return as_plain(key)
        try:
            hash(key)
        except TypeError:
            raise self._error("unusable-key", "a list or mapping cannot be a key", event) from None
        return key

    def _container_key_error(self, event: Any, key: Any) -> PlaybookError:
        """Return the error for a list or mapping that is used as a key. The usual cause is an unquoted `{{ … }}`."""
        flow = getattr(event, "flow_style", False)
        key_start: Any = key.start_mark
        if flow and type(key) is yaml.MappingStartEvent and key_start.index == event.start_mark.index + 1:
            return PlaybookError([unquoted_template(self._origin(event), self.text, self.first_line)])
        origin = self._origin(key)
        source = self.text.split("\n")[origin.line - self.first_line]
        if source[origin.column - 1 :].startswith("{{"):
            return PlaybookError([unquoted_template(origin, self.text, self.first_line)])
        return self._error("unusable-key", "a list or mapping cannot be a key", key)

    def _report_duplicate(self, key: Any, event: Any, first: Origin) -> None:
        if self.duplicates == "ignore":
            return
        diagnostic = Diagnostic(
            "duplicate-key",
            f"duplicate key '{key}' in this mapping; the last value is used",
            self._origin(event),
            length=len(str(key)),
            label="the last one",
            notes=(f"the first one is at {first}",),
            severity=Severity.WARNING,
        )
        if self.duplicates == "error":
            raise PlaybookError(
                [
                    Diagnostic(
                        diagnostic.code,
                        f"duplicate key '{key}'",
                        diagnostic.origin,
                        diagnostic.length,
                        notes=diagnostic.notes,
                    )
                ]
            )
        if self.on_warning:
            self.on_warning(diagnostic)

    def _read_merge_sources(self, event: Any, *, plain: bool) -> list[SourceMap]:
        """Read the value of the merge key (`<<`) at `event`, and return its mappings, highest precedence first.

        Source: yaml.org/type/merge.html.
        """
        value = self._value(self.next(), plain=plain)
        maps: list[Any] = (
            [value] if isinstance(value, SourceMap) else value if isinstance(value, SourceList) else [None]
        )
        if not all(isinstance(item, SourceMap) for item in maps):
            raise self._error("bad-merge", "'<<' takes a mapping or a list of mappings", event, length=2)
        self.aliases.add_merge(sum(map(len, maps)), self._origin(event))
        return maps

    @staticmethod
    def _merge(result: SourceMap, merges: list[SourceMap]) -> None:
        """Add the keys of the `<<` mappings to `result`. Its own keys win, and then those of earlier mappings."""
        own, own_origins = dict(result), dict(result.key_origins)
        result.clear()
        result.key_origins.clear()
        for merged in reversed(merges):
            result.update(merged)
            result.key_origins.update(merged.key_origins)
        result.update(own)
        result.key_origins.update(own_origins)


class _TextBuilder(_Builder):
    """Builds the same values as `_Builder`, except that unquoted numbers, dates and booleans stay text."""

    def _convert_scalar(self, event: Any, tag: str) -> Any:
        if event.tag or tag == _YAML + "null":
            return super()._convert_scalar(event, tag)
        return event.value if self.plain else self.make_text(event.value, self._origin(event))
