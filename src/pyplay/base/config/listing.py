"""Build the output of `pyplay config list`, `dump` and `init`.

`type_` is the value of `--type`: `base`, `all` or a type of plugin. A `row` is one entry in the table of settings.
"""

from collections.abc import Iterable, Sequence
from typing import Any

lazy import yaml

from pyplay.base.config.catalogue import BASE_SETTINGS, Catalogue, SettingValue, all_rows, plain_value
from pyplay.base.config.plugin_settings import PLUGIN_TYPES, PluginOption
from pyplay.base.config.setting import Setting, SettingKind
from pyplay.base.config.settings_load import OWN_SECTION
from pyplay.remote.module_utils.no_log import MASK

ALL = "all"
BASE_TYPE = "base"
LIST_KINDS = (SettingKind.LIST, SettingKind.PATHS, SettingKind.PATH_LIST)
TYPES = {
    SettingKind.BOOL: "boolean",
    SettingKind.INT: "integer",
    SettingKind.FLOAT: "float",
    SettingKind.TEXT: "string",
    SettingKind.PATH: "path",
    SettingKind.PATHS: "pathspec",
    SettingKind.PATH_LIST: "pathlist",
    SettingKind.LIST: "list",
    SettingKind.CHOICE: "string",
    SettingKind.VERSION: "string",
}


def _types(type_: str) -> tuple[str, ...]:
    return PLUGIN_TYPES if type_ == ALL else () if type_ == BASE_TYPE else (type_,)


# -- list --------------------------------------------------------------------------------------------------------------


def describe_settings(type_: str, plugins: Sequence[PluginOption]) -> dict[str, Any]:
    """Describe each setting of `type_`: its value type, default, and the ini keys and variables that set it."""
    descriptions: dict[str, Any] = {}
    if type_ in (BASE_TYPE, ALL):
        descriptions = {row.ansible_name: _describe_setting(row) for row in BASE_SETTINGS}
        descriptions["CONFIG_FILE"] = {"default": None, "type": "path"}  # `dump` has it, and tools look it up here
    options: dict[str, Any] = {}
    for option in plugins:
        if option.type in _types(type_):
            entry = _describe_setting(option.rows[-1])
            if option.variables:
                entry["vars"] = [{"name": name} for name in option.variables]
            options.setdefault(option.type, {}).setdefault(option.plugin, {})[option.name] = entry
    return descriptions | ({"PLUGINS": options} if type_ != BASE_TYPE else {})


def _describe_setting(row: Setting) -> dict[str, Any]:
    pyplay_variables = [row.own_env] if row.own else []
    description: dict[str, Any] = {
        "name": row.name,
        "description": row.doc,
        "type": TYPES[row.kind],
        "default": plain_value(row.default),
        "env": [{"name": name} for name in (*pyplay_variables, *row.env)],
        "ini": [
            *([{"section": OWN_SECTION, "key": row.name}] if row.own else []),
            *({"section": section, "key": key} for section, key in row.ini),
        ],
    }
    if row.variables:
        description["vars"] = [{"name": name} for name in row.variables]
    if row.choices:
        description["choices"] = list(row.choices)
    if row.no_effect:
        description["without_effect"] = row.no_effect
    return description


# -- dump --------------------------------------------------------------------------------------------------------------


def dump_settings(
    catalogue: Catalogue, type_: str, plugins: Sequence[PluginOption], *, config_file: str | None, only_changed: bool
) -> list[Any]:
    """Return the name, value and origin of each setting of `type_`.

    If `only_changed` is true, settings that have their default value are skipped.
    """
    entries: list[Any] = []
    if type_ in (BASE_TYPE, ALL):
        if config_file or not only_changed:
            entries.append({"name": "CONFIG_FILE", "value": config_file, "origin": ""})
        entries = sorted(
            entries + _entries(catalogue.base(), only_changed=only_changed), key=lambda entry: entry["name"]
        )
        servers = catalogue.galaxy_servers()
        entries.append(
            {"GALAXY_SERVERS": {name: _entries(servers[name], only_changed=only_changed) for name in servers}}
        )
    for plugin_type in _types(type_):
        of_type: list[Any] = [
            {plugin: _entries(options, only_changed=only_changed)}
            for plugin, options in catalogue.plugins(plugin_type, plugins).items()
        ]
        if only_changed:
            of_type = [entry for entry in of_type if any(entry.values())]
        if type_ != ALL:
            entries += of_type
        elif of_type or not only_changed:
            entries.append({f"{plugin_type.upper()}_PLUGINS": of_type})
    return entries


def _entries(entries: Iterable[SettingValue], *, only_changed: bool) -> list[Any]:
    records: list[Any] = []
    for entry in entries:
        if entry.changed or not only_changed:
            value = MASK if entry.row.secret and entry.value else plain_value(entry.value)
            shown = {"name": entry.name, "value": value, "origin": entry.origin}
            if entry.row.no_effect and entry.changed:
                shown["without_effect"] = entry.row.no_effect
            records.append(shown)
    return records


def format_dump(entries: Sequence[Any]) -> str:
    """Format the result of `dump_settings` as `NAME(origin) = value` lines, grouped by plugin."""
    lines: list[str] = []
    for entry in entries:
        if "name" in entry:
            lines.append(_line(entry))
            continue
        for name, contents in entry.items():
            if isinstance(contents, dict):
                lines += ["", f"{name}:", "", *_server_lines(contents)]  # type: ignore[arg-type]
            elif name.endswith("_PLUGINS"):
                title = f"{name.removesuffix('_PLUGINS')}:"
                lines += ["", title, "=" * (len(title) - 1)]
                lines += [line for plugin in contents for line in _plugin_lines(plugin)]
            else:
                lines += _plugin_lines(entry)
    return "".join(f"{line}\n" for line in lines)


def _server_lines(servers: dict[str, Any]) -> list[str]:
    lines: list[str] = []
    for name, entries in servers.items():
        lines += ["", name, "=" * len(name), *map(_line, sorted(entries, key=lambda entry: entry["name"]))]
    return lines


def _plugin_lines(plugin: dict[str, Any]) -> list[str]:
    (name, entries), *_ = plugin.items()
    return ["", f"{name}:", "_" * len(name), *map(_line, entries)]


def _line(entry: Any) -> str:
    remark = f"  # no effect: {entry['without_effect']}" if "without_effect" in entry else ""
    return f"{entry['name']}({entry['origin']}) = {entry['value']}{remark}"


# -- init --------------------------------------------------------------------------------------------------------------


def default_config(form: str, type_: str, plugins: Sequence[PluginOption], *, disabled: bool) -> str:
    """Return a configuration with every setting at its default. `form` is `ini`, `env` or `vars` (YAML)."""
    rows = _rows(type_, plugins)
    if form == "ini":
        return _format_ini(rows, disabled=disabled)
    comment_mark = "#" if disabled else ""
    lines: list[str] = []
    for row in rows:
        comment = f"# {row.name}({TYPES[row.kind]}): {row.doc}"
        if form == "env" and row.env:
            lines += [comment, f"{comment_mark}{row.env[-1]}={_default_as_text(row)}", ""]
        elif form == "vars" and (row.own or row.variables):
            lines += [comment, f"{comment_mark}{(row.variables or (row.name,))[-1]}: {_default_as_yaml(row)}", ""]
    return "\n".join(lines)


def _rows(type_: str, plugins: Sequence[PluginOption]) -> list[Setting]:
    if type_ == ALL:
        return list(all_rows())
    if type_ == BASE_TYPE:
        return list(BASE_SETTINGS)
    options_of_type = [option for option in plugins if option.type == type_]
    return list({(row.name, row.env): row for option in options_of_type for row in option.rows}.values())


def _format_ini(rows: Sequence[Setting], *, disabled: bool) -> str:
    sections: dict[str, list[str]] = {}
    written: set[tuple[str, str]] = set()
    for row in rows:
        names = [*row.ini, *([(OWN_SECTION, row.name)] if row.own else [])]
        name = next((name for name in names if name not in written), None)
        if name is None:  # an earlier setting has already written this key
            continue
        written.add(name)
        comment = f"# ({TYPES[row.kind]}) {row.doc}"
        sections.setdefault(name[0], []).append(
            f"{comment}\n{';' if disabled else ''}{name[1]}={_default_as_text(row)}\n"
        )
    return "\n".join(f"[{section}]\n" + "\n".join(entries) for section, entries in sections.items())


def _default_as_text(row: Setting) -> str:
    """Return the default of a setting as it is written in a configuration file."""
    if row.default is None:
        return ""
    if row.kind in LIST_KINDS:
        return (":" if row.kind is SettingKind.PATHS else ", ").join(
            _expand_ansible_home(str(part)) for part in row.default
        )
    return _expand_ansible_home(str(row.default))


def _expand_ansible_home(text: str) -> str:
    return text.replace("{{ANSIBLE_HOME}}", "~/.ansible")


def _default_as_yaml(row: Setting) -> str:
    value = row.default
    if row.kind in LIST_KINDS and value is not None:
        value = [_expand_ansible_home(str(part)) for part in value]
    elif isinstance(value, str):
        value = _expand_ansible_home(value)
    write: Any = yaml.safe_dump
    return write(value, default_flow_style=True, width=10_000).removesuffix("\n...\n").strip()
