"""Parse INI inventories: `[group]` lists hosts, `[group:vars]` variables, and `[group:children]` child groups.

Source: Ansible user guide, "How to build your inventory", and the documentation of the `ini` inventory plugin.

Host lines are split as a shell would split them. A value is a Python literal if it can be parsed as one, and a string
otherwise.
"""

import re
import warnings
from collections.abc import Collection, Iterable
from typing import Any, cast
lazy import ast
lazy from copy import deepcopy

from pyplay.base.dataclass import replace
from pyplay.base.diagnostics.errors import InventoryError
from pyplay.base.diagnostics.model import Diagnostic, Origin
from pyplay.base.diagnostics.suggest import did_you_mean
from pyplay.base.source.combining import add_vars
from pyplay.base.source.decoding import NO_BREAK_SPACES
from pyplay.base.source.shapes import as_mapping
from pyplay.base.source.text import SourceList, SourceMap, Trusted
from pyplay.language.inventory.fragment import Fragment, GroupPart
from pyplay.language.inventory.ranges import HostRangeError, expand_host

_SECTION = re.compile(r"\[([^:\]\s]+)(?::(\w+))?\]\s*(?:#.*)?\Z")
_GROUP_NAME = re.compile(r"([^:\]\s#]+)\s*(?:#.*)?\Z")
_BARE = re.compile(r"[A-Za-z0-9_.\n-]*\n|(?:[ \t]*+[A-Za-z0-9_.-]++[ \t\r]*+\n)+")
"""Matches consecutive lines that hold only a host name, as most of a large inventory does.

The regex's first alternative covers lines without white space. It exists only because it is faster.
"""

_SECTION_KINDS = ("hosts", "vars", "children")
# A no-break space separates words before `key=`. Elsewhere inside a word it is text, as it is for ansible-core.
_INNER_SPACE = rf"(?<=\S)[{NO_BREAK_SPACES}]++(?![\s\#]|\Z|\w+=)"
_WORD = re.compile(
    rf"""\s*+(?:((?:[^\s"'\\\#]++|"(?:[^"\\]|\\.)*+"|'[^']*+'|\\.|{_INNER_SPACE})++)|(\#)|(\S))""", re.DOTALL
)
_QUOTING = re.compile(r"""["'\\\#]""")
_QUOTED = re.compile(r""""((?:[^"\\]|\\.)*+)"|'([^']*+)'|\\(.)""", re.DOTALL)
_ESCAPED = re.compile(r'\\(["\\])')
_INTEGER = re.compile(r"-?(?:0|[1-9][0-9]*)\Z")
# Matches values that need no literal parsing: dotted numbers such as IP addresses, and most text that starts with a
# letter. Such text can be a Python literal only if it has a quote, parenthesis or comment, or is in `_CONSTANTS`.
_PLAIN_TEXT = re.compile(r"""[A-Za-z_/][^'"(\#\\\n]*+\Z|[0-9]+(?:\.[0-9]+){2,}\Z""")
_CONSTANTS = {"True": True, "False": False, "None": None}
_NOT_LITERAL: Any = sentinel("_NOT_LITERAL")


def parse_ini(text: str, path: str, *, earlier: Collection[str] = (), merging: bool = False) -> Fragment:
    """Parse the INI inventory `text` from `path`. Raises InventoryError with line and column.

    `earlier` holds the names of the groups from previous sources. This file may refer to them without defining them.
    """
    return _IniReader(path, earlier, merging=merging).read(text)


def _copy_variables(variables: SourceMap) -> SourceMap:
    """Return a copy of `variables` whose lists and mappings are not shared with other hosts."""
    copied = SourceMap(variables, variables.origin, variables.key_origins)
    for key, value in variables.items():
        if isinstance(value, SourceList | SourceMap):
            copied[key] = deepcopy(value)
    return copied


class _IniReader:
    """Reads one file line by line. `pending` holds the groups that were referenced but are not defined yet."""

    def __init__(self, path: str, earlier: Collection[str], *, merging: bool) -> None:
        self.earlier = earlier
        self.path = path
        self.result = Fragment(merging=merging)
        self.result.group("all")
        self.result.group("ungrouped")
        self.pending: dict[str, tuple[str, Origin]] = {}
        self.pending_vars: dict[str, GroupPart] = {}
        self.parents: dict[str, list[tuple[str, Origin]]] = {}

    def read(self, text: str) -> Fragment:
        """Read all lines."""
        kind, name = "hosts", "ungrouped"
        part = self.result.group(name)
        number = position = 0
        while position < len(text):
            bare = _BARE.match(text, position) if kind == "hosts" else None
            if bare:
                self.result.add_hosts(bare[0].split(), part)
                number, position = number + bare[0].count("\n"), bare.end()
                continue
            end = text.find("\n", position)
            raw = text[position:] if end < 0 else text[position:end]
            number, position = number + 1, position + len(raw) + 1
            line = raw.strip()
            if not line or line[0] in "#;":
                continue
            section = _SECTION.match(line) if line[0] == "[" else None
            if section:
                name, kind = section[1], section[2] or "hosts"
                part = self.open_section(name, kind, self.place(number, raw, line), section)
            elif line[0] == "[" and line[-1] == "]":
                raise self.error(
                    "ini-section",
                    f"{line} is not a valid section",
                    self.place(number, raw, line),
                    length=len(line),
                    help="write [group], [group:vars] or [group:children], without spaces",
                )
            elif kind == "hosts":
                self.host_line(line, part, number, len(raw) - len(raw.lstrip()))
            elif kind == "vars":
                self.vars_line(line, part, number, len(raw) - len(raw.lstrip()))
            else:
                self.child_line(line, name, part, self.place(number, raw, line))
        self.check_pending()
        return self.result

    def place(self, number: int, raw: str, line: str) -> Origin:
        """Return the location at which `line` starts. `raw` is the same line before it was stripped."""
        return Origin(self.path, number, raw.index(line) + 1)

    def error(self, code: str, message: str, origin: Origin, *, length: int = 0, help: str = "") -> InventoryError:  # noqa: A002
        """Return an InventoryError for the caller to raise."""
        return InventoryError([Diagnostic(code, message, origin, length=length, help=help)])

    def open_section(self, name: str, kind: str, origin: Origin, section: re.Match[str]) -> GroupPart:
        """Start the section for the group `name`; a `:vars` section may come before its group is defined."""
        if kind not in _SECTION_KINDS:
            place = Origin(origin.path, origin.line, origin.column + section.start(2))
            hint = did_you_mean(kind, _SECTION_KINDS) or "write [group], [group:vars] or [group:children]"
            raise self.error("ini-section", f"unknown section type '{kind}'", place, length=len(kind), help=hint)
        if kind == "vars" and name not in self.result.groups:
            self.pending.setdefault(name, ("vars", origin))
            return self.pending_vars.setdefault(name, GroupPart(origin=origin))
        self.define(name, origin)
        return self.result.group(name)

    def define(self, name: str, origin: Origin) -> None:
        """Define the group `name`, and apply the `:vars` and `:children` entries that referred to it earlier."""
        if name in self.result.groups and name not in self.pending:
            return
        part = self.result.group(name, origin)
        self.pending.pop(name, None)
        earlier = self.pending_vars.pop(name, None)
        if earlier:
            self.result.groups[name] = replace(part, vars=earlier.vars, origin=earlier.origin)
        for parent, where in self.parents.pop(name, ()):
            self.result.group(parent).children[name] = where

    def host_line(self, line: str, group: GroupPart, number: int, indent: int) -> None:
        """Read `host[1:3]:22 key=value …`."""
        try:
            words = split_words(line)
        except WordSplitError as error:
            raise self.error("ini-host", str(error), Origin(self.path, number, indent + error.column)) from error
        if not words:
            return
        first, column = words[0]
        variables = self.host_vars(words, number, indent) if len(words) > 1 else None
        add = self.result.add_host
        if "[" not in first and ":" not in first:
            add(first, group, None, variables)
            return
        names, port = self.names(first, Origin(self.path, number, indent + column))
        if not variables and port is None:
            self.result.add_hosts(names, group)
            return
        for name in names:
            add(name, group, port, variables)
            if variables and len(names) > 1:
                variables = _copy_variables(variables)

    def names(self, text: str, origin: Origin) -> tuple[list[str], int | None]:
        """Return the names of the hosts that `text` expands to, and their port."""
        if text.endswith(":"):
            raise self.error(
                "ini-host",
                f"host name '{text}' ends in ':'",
                origin,
                length=len(text),
                help="a colon introduces a port, as in host:22 (is this a YAML file without .yml?)",
            )
        try:
            return expand_host(text)
        except HostRangeError as error:
            place = Origin(origin.path, origin.line, origin.column + max(text.find(error.text), 0))
            raise self.error(error.code, str(error), place, length=len(error.text)) from error

    def host_vars(self, words: list[tuple[str, int]], number: int, indent: int) -> SourceMap:
        """Parse the `key=value` words after the host name.

        Strings carry their own location. For other values, the location is stored in `key_origins`.
        """
        variables = SourceMap()
        for text, column in words[1:]:
            key, equals, value = text.partition("=")
            start = indent + column
            if not equals:
                raise self.error(
                    "ini-host",
                    "expected key=value",
                    Origin(self.path, number, start),
                    length=len(text),
                    help="write host variables as key=value, without spaces around '='; quote values that contain "
                    "spaces",
                )
            origin = Origin(self.path, number, start + len(key) + 1)
            result = parse_value(value, origin)
            variables[key] = result
            if type(result) is not Trusted:
                variables.key_origins[key] = origin
        return variables

    def vars_line(self, line: str, group: GroupPart, number: int, indent: int) -> None:
        """Read `key = value` of a `:vars` section; everything after the `=` is the value."""
        key, equals, value = line.partition("=")
        name = key.rstrip()
        if not equals:
            raise self.error(
                "ini-vars",
                "expected key=value",  # without the text, which may hold a password
                Origin(self.path, number, indent + 1),
                length=len(line),
                help="write each line of a :vars section as key=value",
            )
        text = value.strip()
        origin = Origin(self.path, number, indent + len(key) + 2 + (value.index(text) if text else 0))
        add_vars(group.vars, {name: parse_value(text, origin)}, merging=self.result.merging)
        group.vars.key_origins[name] = Origin(self.path, number, indent + 1)

    def child_line(self, line: str, parent: str, part: GroupPart, origin: Origin) -> None:
        """Read the name of a child group; it may be defined further down."""
        match = _GROUP_NAME.match(line)
        if not match:
            raise self.error("ini-children", f"'{line}' is not a valid group name", origin, length=len(line))
        child = match[1]
        if child in self.earlier:
            self.define(child, origin)
        if child in self.result.groups:
            part.children[child] = origin
        else:
            self.pending.setdefault(child, ("child", origin))
            self.parents.setdefault(child, []).append((parent, origin))

    def check_pending(self) -> None:
        """Raise InventoryError if the file refers to groups that are defined neither in it nor in an earlier source."""
        errors: list[Diagnostic] = []
        for name, (_, origin) in [item for item in self.pending.items() if item[0] in self.earlier]:
            self.define(name, origin)
        for name, (what, origin) in self.pending.items():
            defined = [group for group in self.result.groups if group not in ("all", "ungrouped")]
            hint = did_you_mean(name, defined) or f"add a section [{name}]"
            message = f"this file sets variables for the group '{name}' but does not define it"
            if what == "child":
                message = f"the child group '{name}' is not defined in this file"
            errors.append(Diagnostic("undefined-group", message, origin, length=len(name), help=hint))
        if errors:
            raise InventoryError(errors)


class WordSplitError(ValueError):
    """A line cannot be split into words. `column` is the position of the problem, counted from 1."""

    def __init__(self, message: str, column: int) -> None:
        self.column = column
        super().__init__(message)


def split_words(line: str) -> list[tuple[str, int]]:
    """Split `line` into words as a POSIX shell would. An unquoted `#` starts a comment.

    Returns each word without its quotes, and the column (from 1) where it starts.
    Raises WordSplitError for an unclosed quote or a trailing backslash.
    """
    words: list[tuple[str, int]] = []
    if line.isascii() and not _QUOTING.search(line):
        position = 0
        for text in line.split():
            position = line.index(text, position)
            words.append((text, position + 1))
            position += len(text)
        return words
    for match in _WORD.finditer(line):
        kind = match.lastindex
        if kind == 2:
            break
        if kind == 3:
            message = "the line ends with a backslash" if match[3] == "\\" else f"the quote {match[3]} is not closed"
            raise WordSplitError(message, match.start(3) + 1)
        text = match[1]
        if _QUOTING.search(text):
            text = _QUOTED.sub(_unquote, text)
        words.append((text, match.start(1) + 1))
    return words


def _unquote(match: re.Match[str]) -> str:
    if match[1] is not None:
        return _ESCAPED.sub(r"\1", match[1]) if "\\" in match[1] else match[1]
    return match[2] if match[2] is not None else match[3]


def parse_value(text: str, origin: Origin) -> Any:
    """Parse `text` as a Python literal, or else return it as a string. All strings in the result are `Trusted`.

    `1` is an int, `True` a bool, `[1, 2]` a list, and `'05'` the string 05. `yes`, `0644` and `a b` stay strings.

    Python types that YAML lacks are converted, at any depth. Tuples and sets become lists, and `1j` and `...` become
    strings. If a mapping has keys of one of these types, the whole value stays a string.
    """
    if _PLAIN_TEXT.match(text):
        bare = text.rstrip()
        return _CONSTANTS[bare] if bare in _CONSTANTS else Trusted(text, origin)
    if _INTEGER.match(text) and len(text) < 4000:  # int() rejects much longer strings
        return int(text)
    if not text:
        return Trusted(text, origin)
    value = _convert_literal(_literal(text), origin)
    return Trusted(text, origin) if value is _NOT_LITERAL else value


def _literal(text: str) -> Any:
    with warnings.catch_warnings():
        warnings.simplefilter("ignore")
        try:
            return ast.literal_eval(text)
        except ValueError, SyntaxError, TypeError, MemoryError, RecursionError:
            return _NOT_LITERAL


def _convert_literal(value: Any, origin: Origin) -> Any:
    """Convert a Python literal to playbook types. Return `_NOT_LITERAL` if a mapping has unsupported keys."""
    if isinstance(value, bytes):
        value = value.decode("utf-8", "surrogateescape")
    if isinstance(value, str):
        return Trusted(value, origin)
    if value is None or isinstance(value, int | float):
        return value
    if isinstance(value, list | tuple | set):
        items = [_convert_literal(item, origin) for item in cast("Iterable[Any]", value)]
        return _NOT_LITERAL if any(item is _NOT_LITERAL for item in items) else SourceList(items, origin)
    mapping = as_mapping(value)
    if mapping is not None:
        if not all(key is None or isinstance(key, str | int | float) for key in mapping):
            return _NOT_LITERAL
        pairs = {key: _convert_literal(item, origin) for key, item in mapping.items()}
        return _NOT_LITERAL if any(item is _NOT_LITERAL for item in pairs.values()) else SourceMap(pairs, origin)
    return _NOT_LITERAL if value is _NOT_LITERAL else Trusted("..." if value is ... else str(value), origin)
