"""Declarations, which tell pyplay what resources a third-party module manages.

Built-in modules report their resources themselves. For other modules, a declaration derives the resources from the
call's arguments. With `{kind: queue, identity: [name]}`, a call with `name: mail` manages the resource `queue:mail`.
Declarations go in a `resources.yml` file or in the module's OPTIONS. See `docs/internals/resources.md`.
"""

from __future__ import annotations

import posixpath
import re
from collections.abc import Callable, Collection, Iterable, Mapping, Sequence
from dataclasses import field
from itertools import product
from pathlib import Path
from typing import Any, NamedTuple

from pyplay.base.dataclass import dataclass
from pyplay.base.diagnostics.errors import PlaybookError
from pyplay.base.diagnostics.model import Origin
from pyplay.base.diagnostics.suggest import did_you_mean
from pyplay.base.source import inputs
from pyplay.base.source.decoding import to_utf8
from pyplay.base.source.shapes import JsonObject, ModuleOptions, is_list, is_map
from pyplay.base.source.text import SourceMap
from pyplay.base.source.yaml import load_file, load_text
from pyplay.ledger.resources import cloud
from pyplay.ledger.resources.entries import is_name
from pyplay.ledger.resources.model import Change, Resource, text_digest
from pyplay.ledger.resources.undo import SHAPE, is_undo_table

FILE = "resources.yml"
TOP_KEY = "pyplay_resources"
"""The top-level key of `resources.yml`. It distinguishes the file from a playbook or manifest of the same name."""

_LIKE_TOP_KEY = r"(?i:pyplay(?:[-_. ])?res+ources?)"
_THIS_MACHINE = re.compile(r"$|/|unix:|(\w+://)?(localhost|127\.0\.0\.1|::1)(:\d+)?$")


class DesiredResources(NamedTuple):
    """The resources that one call of a declared module asks for.

    Attributes:
        kind: The kind of the resources.
        names: Their identities.
        endpoint: The server that they are on. Empty for the host itself.
        present: Whether they should exist.
        attributes: The attribute values that the arguments specify.
        created: For each name, maps keys of the module's result to regular expressions. A match means that the resource
            is new.
        whole_file: The file that is the whole resource, if any.
        file: The file that contains the resources, if any.
        paths: The absolute paths among the arguments.
        link: Whether `file` is a link that the module sets.
        needs: The kind and identity of the resources that they depend on.
    """

    kind: str
    names: list[str]
    endpoint: str
    present: bool
    attributes: dict[str, Any]
    created: dict[str, dict[str, str]]
    whole_file: str
    file: str
    paths: list[str]
    link: bool
    needs: list[tuple[str, str]]


@dataclass(frozen=True, slots=True, kw_only=True)
class Declaration:
    """Describes how the arguments of one module determine its resources. See `docs/internals/resources.md`.

    The fields refer to the module's options as `NAME`, `NAME|ALIAS` or `NAME=DEFAULT`.
    """

    kind: str
    identity: Sequence[str] = ()
    each: str = ""
    lists: Sequence[str] = ()
    synonyms: Mapping[str, Sequence[Any]] = field(default_factory=dict[str, Any])
    file: str = ""
    link: Sequence[str] = ()
    whole_file: Sequence[str] = ()
    needs: Mapping[str, str | Sequence[str]] = field(default_factory=dict[str, str])
    endpoint: Sequence[str] = ()
    place: Sequence[str] = ()
    harmless: Sequence[str] | None = None
    attributes: Sequence[str] = ()
    absent: Mapping[str, Sequence[Any]] = field(default_factory=lambda: {"state": ["absent"]})
    actions: Mapping[str, Sequence[Any]] = field(default_factory=dict[str, Any])
    created: Mapping[str, str] = field(default_factory=dict[str, str])
    undo: Any = None
    by_id: Any = None
    replicated: bool = False

    def tracks_ids(self, args: ModuleOptions) -> bool:
        """Whether a call with `args` manages resources that have ids (see `cloud.py`)."""
        if not self.by_id or has_any_value(args, self.actions):
            return False
        return not any(args.get(option) for option in self.by_id.get("untracked", ()))

    def cloud_scope(self, args: ModuleOptions) -> str:
        """Return the scope in which the ids of a call are unique."""
        return ":".join(filter(None, (self.by_id["scope"], *(_option_text(args, option) for option in self.endpoint))))

    def desired_resources(self, args: ModuleOptions) -> DesiredResources | None:
        """Return the resources that a call with `args` manages, or None if it only performs an action."""
        if self.by_id or has_any_value(args, self.actions):
            return None
        endpoint, instance = self._scope(args)
        file = _option_text(args, self.file)
        if self.link:
            file = posixpath.join(*(_option_text(args, option) for option in self.link))
        single_calls = self.single_calls(args)
        if not single_calls or (self.file and not file):
            return None
        # Deleting the resource under another spelling would delete this one, too.
        spellings = product(*(_synonyms_of(args, option, values) for option, values in self.synonyms.items()))
        other_names = {name for spelling in spellings for name in self.single_calls({**args, **dict(spelling)})}
        needs = [(self.kind, name) for name in sorted(other_names.difference(single_calls))]
        if _is_path(self.only_file(args)):
            needs.append(("path", self.only_file(args)))
        for kind, options in self.needs.items():
            texts = (_option_text(args, option) for option in ([options] if isinstance(options, str) else options))
            needed = map(str.strip, ",".join(texts).split(","))
            needs += [(str(kind), name + instance) for name in needed if name]
        attributes = {_spellings(option)[0]: _option_text(args, option) for option in self.attributes}
        return DesiredResources(
            kind=self.kind,
            names=list(single_calls),
            endpoint=endpoint,
            present=not has_any_value(args, self.absent),
            attributes={name: value for name, value in attributes.items() if value},
            # A result says nothing about one of several resources, unless the patterns name it.
            created={
                name: self._signs(call) for name, call in single_calls.items() if self.lists or len(single_calls) == 1
            },
            whole_file=self.only_file(args),
            file=file,
            paths=[value for name, value in args.items() if name.endswith(("path", "src", "file")) and _is_path(value)],
            link=bool(self.link),
            needs=needs,
        )

    def single_calls(self, args: ModuleOptions) -> dict[str, ModuleOptions]:
        """Return the name of each resource of a call, and the arguments that narrow the call to that resource.

        A name has the values of `identity`, and one of `each`, joined by colons. A module that declares neither has the
        one resource "system".
        """
        each = [self.each] if self.each else []
        _, instance = self._scope(args)
        # An option that is omitted and has no default, as `objs` may be, leaves its part of the name empty.
        lists = [option for option in self.lists if "=" in option or args.get(_spelling_in(args, option)) is not None]
        calls: dict[str, ModuleOptions] = {}
        for items in product(*(_items_of(args, option) for option in (*lists, *each))):
            call = {**args, **dict(items)}
            name = ":".join(_option_text(call, option) for option in (*self.identity, *each)).strip(":")
            if name or not self.identity:
                calls[(name or "system") + instance] = call
        return calls

    def narrowed(self, args: ModuleOptions, name: str) -> ModuleOptions:
        """Return `args` with only the item of `each` that ends `name`, which may be from an earlier description."""
        _, instance = self._scope(args)
        items = _items_of(args, self.each) if self.each else []
        return {**args, **{option: item for option, item in items if name.endswith(f":{item}{instance}")}}

    def _signs(self, call: ModuleOptions) -> dict[str, str]:
        """Return `created`, with the values that `call` has for `lists` in place of their placeholders."""
        signs = dict(self.created)
        for option in self.lists:
            placeholder, value = f"{{{_spellings(option)[0]}}}", re.escape(_option_text(call, option))
            signs = {key: pattern.replace(placeholder, value) for key, pattern in signs.items()}
        return signs

    def place_digest(self, args: ModuleOptions, environment: ModuleOptions) -> str:
        """Return a short digest of the values that a call with `args` and `environment` has for `place`."""
        return text_digest(repr([_option_text({**environment, **args}, option) for option in self.place]))[:8]

    def unknown_options(self, args: ModuleOptions) -> list[str]:
        """Return the options in `args` with which a removal might affect more than the call's resources."""
        if self.harmless is None:
            return []
        identifying = (*self.identity, self.each, self.file, *self.endpoint, *self.place, *self.absent)
        known = {name for option in (*identifying, *self.attributes, *self.harmless) for name in _spellings(option)}
        return [name for name, value in args.items() if name not in known and value is not None and name[:1] != "_"]

    def settings_in(self, args: ModuleOptions) -> dict[str, Any]:
        """Return the options in `args` that say how a resource should be, and not which it is or how to reach it."""
        naming = (*self.identity, self.each, self.file, *self.endpoint, *self.place)
        excluded = {name for option in naming for name in _spellings(option)}
        given = {name: value for name, value in args.items() if value is not None and name not in excluded}
        return {name: value for name, value in given.items() if not name.startswith(("_", "login"))}

    def only_file(self, args: ModuleOptions) -> str:
        """Return the file that is the whole effect of a call with `args`, or ""."""
        if not self.whole_file or has_any_value(args, self.actions):
            return ""
        return posixpath.normpath(posixpath.join(*(_option_text(args, option) for option in self.whole_file)))

    def can_undo(self, args: ModuleOptions, changes: Collection[Resource], watched: Iterable[str] = ()) -> bool:
        """Whether `pyplay undo` can revert a call with `args` that makes `changes`, as far as those are known.

        `watched` is the setting `watched_directories`.
        """
        if has_any_value(args, self.actions):
            return False
        is_watched = self.only_file(args).startswith(tuple(posixpath.join(directory, "") for directory in watched))
        if self.file or self.link or is_watched:
            return True
        undo: Mapping[str, Any] = self.undo or {}
        is_never_alone = undo.get("only_with") and not self.created
        if is_never_alone or has_any_value(args, undo.get("unless", {})) or self.unknown_options(args):
            return False

        def can_revert(change: Resource) -> bool:
            if change.change is Change.CREATE:
                return bool(undo.get("remove"))
            before = change.before or {}
            altered = {name for name, value in (change.after or {}).items() if before.get(name) != value}
            return bool(altered) and bool(undo.get("roll_back") or altered.issubset(undo.get("restore", ())))

        if not changes:
            return bool(undo.get("remove"))
        return all(map(can_revert, changes))

    def _scope(self, args: ModuleOptions) -> tuple[str, str]:
        """Return the endpoint (the remote server that holds the resource), and a suffix for the resource's name.

        For a remote server, the suffix is empty. For a server on the host itself, the endpoint is empty instead. The
        suffix, such as `@5433`, then tells several local servers apart by the options that differ from their defaults.
        """
        values = [_option_text(args, option) for option in self.endpoint]
        if values and not _THIS_MACHINE.match(values[0]):
            return ":".join(values), ""
        others = zip(self.endpoint[1:], values[1:], strict=True)
        return "", "".join(f"@{value}" for option, value in others if value != _option_text({}, option))


class Declarations:
    """The declarations of a project, by module name."""

    def __init__(self, by_module: Mapping[str, Declaration]) -> None:
        self.by_module = by_module

    @classmethod
    def load(cls, directories: Iterable[str]) -> Declarations:
        """Read `resources.yml` from `directories`, from the user's configuration and from pyplay itself.

        The first declaration of a module wins. Raises PlaybookError.
        """
        shipped = Path(__file__).with_name(FILE)
        return cls(_declarations(load_text(shipped.read_text(), str(shipped))) | own_declarations(directories))

    def get(self, module: str) -> Declaration | None:
        """Return the declaration of `module`, if any. A module in a collection is looked up by its full name."""
        return self.by_module.get(module)


def own_declarations(directories: Iterable[str]) -> dict[str, Declaration]:
    """Return the declarations from `directories` and the user's configuration. Raises PlaybookError."""
    config = inputs.environ().get("XDG_CONFIG_HOME") or inputs.expanduser("~/.config")
    by_module: dict[str, Declaration] = {}
    for path in (f"{directory}/{FILE}" for directory in (*directories, f"{config}/pyplay")):
        if inputs.is_file(path):
            by_module = _read_declarations(path) | by_module
    return by_module


def _read_declarations(path: str) -> dict[str, Declaration]:
    """Return the declarations in a file. Another program's file has none, and need not even be one YAML document."""
    lines = to_utf8(inputs.read_bytes(path)).decode(errors="replace").splitlines()
    if not any(re.search(rf"{_LIKE_TOP_KEY}[\"']?\s*:", line) for line in lines if not line.lstrip().startswith("#")):
        return {}
    document = load_file(path)
    if not is_map(document):
        return {}
    for key in document:
        if key != TOP_KEY and re.fullmatch(_LIKE_TOP_KEY, str(key)):
            raise _error(f"{FILE} has the unknown key '{key}'", _key_origin(document, key), f"write '{TOP_KEY}'")
    return _declarations(document) if TOP_KEY in document else {}


def _declarations(document: JsonObject) -> dict[str, Declaration]:
    tables: Any = document[TOP_KEY] or {}
    if not is_map(tables):
        hint = "use each module's name as a key of that mapping"
        raise _error(f"'{TOP_KEY}' must be a mapping", _key_origin(document, TOP_KEY), hint)
    return {str(module): declaration_of(module, table, _key_origin(tables, module)) for module, table in tables.items()}


def declaration_of(module: str, table: object, origin: Origin | None = None) -> Declaration:
    """Validate the mapping `table` and return it as the declaration of `module`. Raises PlaybookError."""
    if not is_map(table) or "kind" not in table:
        hint = "write {kind: NAME, identity: [OPTION]}"
        raise _error(f"the resource declaration for {module} has no kind", origin, hint)
    for key, value in table.items():
        if key not in _SHAPES:
            hint = did_you_mean(str(key), _SHAPES) or f"the valid keys are {', '.join(_SHAPES)}"
            message = f"the resource declaration for {module} has the unknown key '{key}'"
            raise _error(message, _key_origin(table, key), hint)
        is_valid, shape = _SHAPES[key]
        if not is_valid(value):
            message = f"invalid '{key}' in the resource declaration for {module}"
            raise _error(message, _key_origin(table, key), f"write {shape}")
    if table["kind"] == "path" and "file" not in table and "link" not in table:
        raise _error(f"the path that {module} manages is not specified", origin, "add 'file: OPTION'")
    return Declaration(**table)


def _key_origin(mapping: Any, key: str) -> Origin | None:
    return mapping.key_origins.get(key) if isinstance(mapping, SourceMap) else None


def _error(message: str, origin: Origin | None, hint: str) -> PlaybookError:
    return PlaybookError.of("bad-resource", message, origin, help=hint)


def _spellings(option: str) -> list[str]:
    return option.partition("=")[0].split("|")


def _option_text(args: ModuleOptions, option: str) -> str:
    """Return the value in `args` of an `option` of the form `NAME|ALIAS=DEFAULT`. A list is joined by commas."""
    default = option.partition("=")[2]
    value = next((args[name] for name in _spellings(option) if args.get(name) is not None), default)
    return ",".join(map(_normalize, value)) if is_list(value) else _normalize(value)


def _spelling_in(args: ModuleOptions, option: str) -> str:
    return next((name for name in _spellings(option) if args.get(name) is not None), _spellings(option)[0])


def _items_of(args: ModuleOptions, option: str) -> list[tuple[str, str]]:
    """Return a pair (name of the option, value) for each item of a list, which may also be a text with commas."""
    name = _spelling_in(args, option)
    value = option.partition("=")[2] if args.get(name) is None else args[name]
    text = ",".join(map(str, value)) if is_list(value) else str(value)
    return [(name, item.strip()) for item in text.split(",") if item.strip()]


def _synonyms_of(args: ModuleOptions, option: str, values: Sequence[Any]) -> list[tuple[str, Any]]:
    """Return a pair (name of the option, value) for each value that means the same as the one in `args`."""
    name = _spelling_in(args, option)
    return [(name, value) for value in (values if has_any_value(args, {option: values}) else [args.get(name)])]


def _normalize(value: Any) -> str:
    text = str.__str__(str(value))
    return {"True": "true", "yes": "true", "False": "false", "no": "false"}.get(text, text)


def has_any_value(args: ModuleOptions, values: Mapping[str, Sequence[Any]]) -> bool:
    """Whether any option in `args` has one of the `values` that are listed for it. An unset option is empty."""
    return any(_option_text(args, option) in map(_normalize, listed) for option, listed in values.items())


def _is_path(value: Any) -> bool:
    return isinstance(value, str) and value.startswith("/")


def _is_option(value: Any) -> bool:
    return isinstance(value, str) and all(map(is_name, _spellings(value)))


def _are_options(value: Any) -> bool:
    return is_list(value) and all(map(_is_option, value))


def _are_values(value: Any) -> bool:
    return is_map(value) and all(_is_option(option) and is_list(listed) for option, listed in value.items())


def _are_needs(value: Any) -> bool:
    return is_map(value) and all(
        is_name(kind) and (_is_option(option) or _are_options(option)) for kind, option in value.items()
    )


def _are_patterns(value: Any) -> bool:
    try:
        return is_map(value) and all(isinstance(text, str) and re.compile(text) for text in value.values())
    except re.error:
        return False


_SHAPES: dict[str, tuple[Callable[[Any], bool], str]] = {
    "kind": (is_name, "a name made of letters, digits and underscores"),
    **dict.fromkeys(
        ("identity", "lists", "endpoint", "place", "harmless", "attributes", "link", "whole_file"),
        (_are_options, "a list of options, such as [name]"),
    ),
    **dict.fromkeys(("each", "file"), (_is_option, "the name of one option")),
    **dict.fromkeys(
        ("absent", "actions", "synonyms"),
        (_are_values, "a mapping of options to lists of values, such as {state: [absent]}"),
    ),
    "needs": (_are_needs, "a mapping of resource kinds to options, such as {postgresql_role: owner}"),
    "created": (_are_patterns, "a mapping of result keys to regular expressions, such as {msg: added}"),
    "replicated": (lambda value: isinstance(value, bool), "true or false"),
    "undo": (is_undo_table, SHAPE),
    "by_id": (cloud.is_by_id_table, cloud.SHAPE),
}
