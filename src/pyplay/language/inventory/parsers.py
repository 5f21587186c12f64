"""The built-in parsers of inventory sources, under the names that the setting `enable_plugins` uses."""

from __future__ import annotations

import os
from collections.abc import Callable
from dataclasses import replace
from itertools import islice
from typing import Any
lazy import tomllib

from pyplay.base.dataclass import dataclass
from pyplay.base.diagnostics.encodings import HEAD_SIZE
from pyplay.base.diagnostics.errors import InventoryError
from pyplay.base.diagnostics.model import Diagnostic, Origin, Severity
from pyplay.base.source import inputs, pasted
from pyplay.base.source.decoding import HASH_COMMENT, require_utf8, stray_bytes, to_utf8
from pyplay.base.source.paths import suffix
from pyplay.base.source.prefixes import BUILTIN_PREFIX, short_name
from pyplay.base.source.text import SourceMap, origin_of_key
from pyplay.base.source.yaml import load_text, read_text
from pyplay.language.collections.homes import home_hint
from pyplay.language.inventory.fragment import Fragment, check_host_count
from pyplay.language.inventory.ranges import HostRangeError, count_range_names, expand_host, is_ipv6, split_port
lazy from pyplay.language.inventory.context import ParseContext, SourceParser
lazy from pyplay.language.inventory.generator import parse_generator
lazy from pyplay.language.inventory.ini import parse_ini
lazy from pyplay.language.inventory.script import run_script
lazy from pyplay.language.inventory.tree import parse_tree
lazy from pyplay.language.inventory.trust import trusted

NO_PLUGIN_KEY = "no-plugin-key"
"""The error code for a file that is not a plugin configuration."""


@dataclass(frozen=True, slots=True)
class _FunctionParser:
    """A `SourceParser` made of two plain functions."""

    can_read: Callable[[str, ParseContext], bool]
    read: Callable[[str, ParseContext], Fragment]

    def accepts(self, source: str, context: ParseContext, /) -> bool:
        """See `SourceParser`."""
        return self.can_read(source, context)

    def parse(self, source: str, context: ParseContext, /) -> Fragment:
        """See `SourceParser`."""
        return self.read(source, context)


def find_parser(name: str, context: ParseContext) -> SourceParser | None:
    """Return the parser called `name` (with or without `ansible.builtin.`), or None if there is none."""
    short = short_name(name)
    return PARSERS.get(short) or context.find_plugin(name)


def document(path: str, context: ParseContext) -> Any:
    """Return the contents of the YAML file at `path`, read once per load. Raises PlaybookError."""
    if path not in context.documents:
        text, secret = _text(path, context)
        policy: Any = context.settings.duplicate_dict_key
        context.documents[path] = load_text(
            text, path, vault=context.vault, on_warning=context.on_warning, duplicates=policy, secret=secret
        )
    return context.documents[path]


def _text(path: str, context: ParseContext) -> tuple[str, bool]:
    """Return the text at `path`, read once per load, and whether it was encrypted. Raises PlaybookError."""
    if path not in context.texts:
        context.texts[path] = read_text(inputs.named_by_user(path), vault=context.vault)
        check_host_count(count_range_names(context.texts[path][0]))  # adding that many hosts would take long
    return context.texts[path]


def _is_host_list(source: str, _context: ParseContext) -> bool:
    return "," in source and not inputs.exists(source)


def _parse_host_list(source: str, _context: ParseContext) -> Fragment:
    """Parse a list such as `host1,host2:22,`. Ranges are not expanded."""
    result = Fragment()
    group = result.group("ungrouped")
    for text in filter(None, map(str.strip, source.split(","))):
        name, port = split_port(text)
        result.add_host(name, group, port)
    return result


def _parse_advanced_host_list(source: str, _context: ParseContext) -> Fragment:
    """Parse a list such as `host[1:10],other`, expanding ranges."""
    result = Fragment()
    group = result.group("ungrouped")
    for text in filter(None, map(str.strip, source.split(","))):
        try:
            names, port = ([text], None) if is_ipv6(text) else expand_host(text)
        except HostRangeError as error:
            raise InventoryError([Diagnostic(error.code, str(error), Origin("<host list>"))]) from error
        for name in names:
            result.add_host(name, group, port)
    return result


def _is_script(source: str, _context: ParseContext) -> bool:
    return inputs.is_file(source) and (inputs.access(source, os.X_OK) or _has_interpreter(source))


def _has_interpreter(source: str) -> bool:
    with inputs.open_bytes(source) as stream:
        return to_utf8(stream.read(HEAD_SIZE)).startswith(b"#!")


def is_program(source: str) -> bool:
    """Whether `source` is clearly a program: it is executable and starts with `#!`."""
    return inputs.is_file(source) and inputs.access(source, os.X_OK) and _has_interpreter(source)


def _parse_script(source: str, context: ParseContext) -> Fragment:
    return run_script(source, context.on_warning, vault=context.vault)


def _is_yaml(source: str, context: ParseContext) -> bool:
    """Whether `source` may be YAML or JSON, because it has a matching extension or none at all."""
    end = suffix(source)
    return _is_file(source, context) and (not end or end in context.settings.inventory_yaml_extensions)


def _is_plugin_config(source: str, context: ParseContext) -> bool:
    return inputs.is_file(source) and suffix(source) in context.settings.yaml_valid_extensions


def _parse_yaml(source: str, context: ParseContext) -> Fragment:
    data = document(source, context)
    if isinstance(data, SourceMap) and "plugin" in data:
        raise _error(
            "a file with a 'plugin' key is a plugin configuration, not an inventory",
            origin_of_key(data, "plugin", source),
        )
    return parse_tree(data, source, context.on_warning, merging=context.inventory.merging)


def _is_file(source: str, _context: ParseContext) -> bool:
    """Whether `source` is a file or something that reads like one, such as a pipe (`-i <(command)`) or /dev/null."""
    return inputs.exists(source) and not inputs.is_dir(source)


def _parse_ini(source: str, context: ParseContext) -> Fragment:
    text, _secret = _text(source, context)
    if "\0" in text:  # a binary file
        require_utf8(text, source)
    for stray in islice(stray_bytes(text, source, comment=r"^\s*;|#"), 1):
        message = "this line is not UTF-8 text; its bytes are used as they are"
        context.on_warning(replace(stray, message=message, severity=Severity.WARNING))
    for warning in (warnings := pasted.in_ini(text, source)):
        context.on_warning(warning)
    try:
        return parse_ini(text, source, earlier=context.inventory.groups, merging=context.inventory.merging)
    except InventoryError as error:
        lines = {fault.origin.line for fault in error.diagnostics if fault.origin}
        if causes := [each for each in warnings if each.origin and each.origin.line in lines]:
            raise InventoryError([replace(causes[0], severity=Severity.ERROR)]) from error
        raise


def _is_toml(source: str, _context: ParseContext) -> bool:
    return source.endswith(".toml") and inputs.is_file(source)


def _parse_toml(source: str, context: ParseContext) -> Fragment:
    text, _secret = _text(source, context)
    require_utf8(text, source, comment=HASH_COMMENT)
    try:
        data = tomllib.loads(text)
    except tomllib.TOMLDecodeError as error:
        raise _error(f"invalid TOML: {error}", Origin(source)) from error
    if "plugin" in data:
        raise _error("a file with a 'plugin' key is a plugin configuration, not an inventory", Origin(source))
    return parse_tree(
        trusted(data, Origin(source), context.vault),
        source,
        context.on_warning,
        lists=True,
        merging=context.inventory.merging,
    )


def _is_config(source: str, context: ParseContext) -> bool:
    return inputs.is_file(source) and suffix(source) in ("", ".config", *context.settings.yaml_valid_extensions)


def _parse_auto(source: str, context: ParseContext) -> Fragment:
    """Read a file that selects its plugin with `plugin:`."""
    data = document(source, context)
    name = data.get("plugin") if isinstance(data, SourceMap) else None
    if not isinstance(data, SourceMap) or name is None:
        raise InventoryError([Diagnostic(NO_PLUGIN_KEY, "the file has no 'plugin' key", Origin(source))])
    origin = origin_of_key(data, "plugin", source)
    parser = find_parser(str(name), context)
    if parser is None:
        home = home_hint("inventory", str(name))
        hint = f"{home}, unless the name is wrong: `pyplay doc -t inventory -l` lists those here" if home else ""
        raise _error(f"inventory plugin '{name}' not found", origin, hint)
    if not parser.accepts(source, context):
        hint = f"most plugins demand an ending of the file's name: see `pyplay doc -t inventory {name}`"
        raise _error(f"the inventory plugin '{name}' does not accept this file", origin, hint)
    return parser.parse(source, context)


def _config(source: str, name: str, context: ParseContext) -> SourceMap:
    """Return the configuration for the plugin `name` in the file at `source`."""
    data = document(source, context)
    if not isinstance(data, SourceMap):
        raise _error("a plugin configuration must be a mapping", Origin(source))
    plugin = str(data.get("plugin", ""))
    if plugin.removeprefix(BUILTIN_PREFIX) != name:
        raise _error(f"the file is not a configuration for '{name}'", origin_of_key(data, "plugin", source))
    return data


def _parse_generator(source: str, context: ParseContext) -> Fragment:
    return parse_generator(_config(source, "generator", context), source, context)


def _error(message: str, origin: Origin, hint: str = "") -> InventoryError:
    return InventoryError([Diagnostic("inventory-source", message, origin, help=hint)])


PARSERS: dict[str, SourceParser] = {
    "host_list": _FunctionParser(_is_host_list, _parse_host_list),
    "advanced_host_list": _FunctionParser(_is_host_list, _parse_advanced_host_list),
    "script": _FunctionParser(_is_script, _parse_script),
    "auto": _FunctionParser(_is_plugin_config, _parse_auto),
    "yaml": _FunctionParser(_is_yaml, _parse_yaml),
    "ini": _FunctionParser(_is_file, _parse_ini),
    "toml": _FunctionParser(_is_toml, _parse_toml),
    "generator": _FunctionParser(_is_config, _parse_generator),
}

SELF_MARKING_PARSERS = frozenset({"host_list", "advanced_host_list", "script", "yaml", "ini", "toml"})
"""The parsers that mark the strings they read as `Trusted` themselves, so that templates in them may be rendered.

The output of all other parsers goes through `Fragment.trust_option_values`.
"""
